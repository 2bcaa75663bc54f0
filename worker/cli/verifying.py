"""`worker verify`, and the short check that `migrate` makes."""

import sys
from collections.abc import Sequence
from typing import Any

import click

from persistence.engine.database import Database
from persistence.engine.errors import PersistenceError
from persistence.schema.number_check import check_number_columns
from worker.aggregate_entry import Aggregate
from worker.cli.common import is_for_people
from worker.cli.resources import prepare, reading
from worker.cli.shared_options import option
from worker.composition import aggregates_of_environment, compose
from worker.runtime.logs import log
from worker.runtime.showing import counted, harmless, json_text
from worker.verification import check_all, check_sample, describe


def verify(names: tuple[str, ...]) -> None:
    settings = prepare()
    aggregates = _named(compose(settings).aggregates, names)
    checked = 0
    faulty = 0
    output = _Output()
    with reading(settings) as (database, _):
        check_number_columns(database)
        for aggregate in aggregates:
            for page in check_all(aggregate, database):
                checked += page.aggregate_count
                faulty += len({problem.aggregate_id for problem in page.problems})
                for problem in page.problems:
                    output.add(describe(aggregate, problem))
    output.finish()
    summary = f"Checked {counted(checked, 'aggregate')}"
    if not faulty:
        click.echo(f"{summary}: no problems.", err=True)
        return
    click.echo(f"{summary}: problems in {faulty:,}. See docs/changing-classes.md.", err=True)
    sys.exit(1)


def warn_about_stored_aggregates(database: Database) -> None:
    """Log a warning for each kind of problem that a check of a few seconds finds."""
    try:
        warnings = check_sample(aggregates_of_environment(), database)
    except PersistenceError as error:
        log.warning("stored aggregates could not be checked", error=str(error))
        return
    for warning in warnings:
        log.warning(
            "stored aggregates do not fit their classes",
            problem=warning.sentence,
            remedy=warning.remedy,
        )


def _named(aggregates: Sequence[Aggregate], names: Sequence[str]) -> list[Aggregate]:
    """Return the aggregates with these names, or all if there is no name."""
    known = [aggregate.name for aggregate in aggregates]
    for name in names:
        if name not in known:
            raise click.UsageError(
                f"There is no aggregate {name!r}. Choose from: {', '.join(known)}."
            )
    return [aggregate for aggregate in aggregates if not names or aggregate.name in names]


class _Output:
    """Prints each problem at once, so that a long list needs no memory."""

    def __init__(self) -> None:
        self._is_array = bool(option("as_json"))
        self._is_for_people = is_for_people()
        self._is_empty = True

    def add(self, problem: dict[str, Any]) -> None:
        if self._is_for_people:
            place = ".".join(filter(None, (problem["table"], problem["field"])))
            click.echo(harmless(f"{problem['id']}  {place}  {problem['reason']}"))
        elif self._is_array:
            separator = "[" if self._is_empty else ","
            click.echo(f"{separator}\n  {json_text(problem)}", nl=False)
        else:
            click.echo(json_text(problem))
        self._is_empty = False

    def finish(self) -> None:
        if self._is_array:
            click.echo("[]" if self._is_empty else "\n]")
