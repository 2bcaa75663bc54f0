"""`verify`: checks that stored aggregates fit their classes. `migrate` checks a sample."""

import sys
from collections.abc import Sequence
from typing import Any

import click

from persistence.engine.database import Database
from persistence.engine.errors import PersistenceError
from persistence.schema.number_check import check_columns_keep_numbers_exact
from worker.cli import printing
from worker.cli.resources import load_settings_and_logging, open_read_only_database
from worker.cli.shared_options import is_json_requested
from worker.component import Component
from worker.composition import compose, import_aggregate_definitions
from worker.definition.aggregate import Aggregate
from worker.operations.verification import (
    aggregate_problem_to_json,
    spot_check_stored_aggregates,
    verify_all_stored_aggregates,
)
from worker.runtime.logs.logger import log
from worker.runtime.showing import escape_line, json_text
from worker.runtime.units import format_count_with_noun
from worker.tooling.contract.stored_commands import count_undecodable_waiting_commands


def verify_stored_aggregates(names: tuple[str, ...]) -> None:
    """Load the stored aggregates, print each problem, and exit with status 1 if there is any.

    Also warn of waiting commands, such as deadlines, that the current classes cannot read. They do
    not change the status, because a rollback leaves such commands too.
    """
    settings = load_settings_and_logging()
    component = compose(settings)
    aggregates = _select_aggregate_types_by_name(component.aggregates, names)
    checked_count = 0
    faulty_count = 0
    printer = _AggregateProblemPrinter()
    with open_read_only_database(settings) as (database, _):
        check_columns_keep_numbers_exact(database)
        for aggregate in aggregates:
            for page in verify_all_stored_aggregates(aggregate, database, settings.shard_keys):
                checked_count += page.aggregate_count
                faulty_count += len({problem.aggregate_id for problem in page.problems})
                for problem in page.problems:
                    printer.add(aggregate_problem_to_json(aggregate, problem))
        printer.finish()
        _warn_about_unreadable_commands(component, database)
    summary = f"Checked {format_count_with_noun(checked_count, 'aggregate')}"
    if not faulty_count:
        click.echo(f"{summary}: no problems.", err=True)
        return
    pages = "docs/how-to/change-a-class.md"
    if settings.shard_keys:
        pages += " and docs/how-to/shards.md"
    click.echo(f"{summary}: problems in {faulty_count:,}. See {pages}.", err=True)
    sys.exit(1)


def _warn_about_unreadable_commands(component: Component, database: Database) -> None:
    try:
        counts = count_undecodable_waiting_commands(component, database)
    except PersistenceError as error:
        log.warning("waiting commands could not be checked", error=str(error))
        return
    for description, count in counts.items():
        click.echo(escape_line(f"warning: {count} {description}"), err=True)
    if counts:
        click.echo(
            "Each fails when it is due. Keep its version readable by a schema with an upcaster: see"
            " docs/how-to/change-a-message.md.",
            err=True,
        )


def warn_about_invalid_stored_aggregates(database: Database) -> None:
    """Spot-check that stored aggregates fit their classes, and log each kind of problem."""
    try:
        warnings = spot_check_stored_aggregates(import_aggregate_definitions(), database)
    except PersistenceError as error:
        log.warning("stored aggregates could not be checked", error=str(error))
        return
    for warning in warnings:
        log.warning(
            "stored aggregates do not fit their classes",
            problem=warning.sentence,
            remedy=warning.remedy,
        )


def _select_aggregate_types_by_name(
    aggregates: Sequence[Aggregate], names: Sequence[str]
) -> list[Aggregate]:
    """Return the aggregate definitions with the given names, or all if no name is given."""
    known_names = [aggregate.name for aggregate in aggregates]
    for name in names:
        if name not in known_names:
            raise click.UsageError(
                f"There is no aggregate {name!r}. Choose from: {', '.join(known_names)}."
            )
    return [aggregate for aggregate in aggregates if not names or aggregate.name in names]


class _AggregateProblemPrinter:
    """Prints each problem of a stored aggregate immediately, so that none is kept in memory."""

    def __init__(self) -> None:
        self._is_json_array = is_json_requested()
        self._is_human_output = printing.is_human_output()
        self._is_empty = True

    def add(self, problem: dict[str, Any]) -> None:
        if self._is_human_output:
            column = ".".join(filter(None, (problem["table"], problem["field"])))
            click.echo(escape_line(f"{problem['id']}  {column}  {problem['reason']}"))
        elif self._is_json_array:
            separator = "[" if self._is_empty else ","
            click.echo(f"{separator}\n  {json_text(problem)}", nl=False)
        else:
            click.echo(json_text(problem))
        self._is_empty = False

    def finish(self) -> None:
        """Print the closing bracket of the list of problems, if the output is a JSON array."""
        if self._is_json_array:
            click.echo("[]" if self._is_empty else "\n]")
