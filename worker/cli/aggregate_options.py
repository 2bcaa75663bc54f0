"""Reads the options `--aggregate` and `--aggregate-type`, which name one aggregate."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import click

from persistence.aggregates.reference import AggregateReference
from persistence.dead_letters.selection import DeadLetterSelection
from persistence.engine.database import Database
from worker.component import Component
from worker.composition import compose
from worker.operations.actions import dead_letter_selection_from_options
from worker.operations.aggregate_lookup import parse_aggregate_id, restrict_to_aggregate
from worker.runtime.exceptions import InvalidInput
from worker.runtime.showing import escape_line
from worker.settings import read_settings


@contextmanager
def invalid_input_as_usage_error() -> Iterator[None]:
    """Report a wrong id or kind of aggregate like any other wrong argument, with exit status 2."""
    try:
        yield
    except InvalidInput as error:
        raise click.UsageError(escape_line(str(error))) from error


def require_id_with_type(id_text: str | None, aggregate_type: str | None) -> None:
    """Raise a usage error if `--aggregate-type` is given without `--aggregate`."""
    if id_text is None and aggregate_type is not None:
        raise click.UsageError("--aggregate-type requires --aggregate.")


def selected_aggregates(
    component: Component, id_text: str | None, aggregate_type: str | None
) -> list[AggregateReference] | None:
    """Return the aggregates that the options name, or None if they are not given."""
    require_id_with_type(id_text, aggregate_type)
    if id_text is None:
        return None
    with invalid_input_as_usage_error():
        return parse_aggregate_id(component, id_text, aggregate_type)


def select_dead_letters(
    database: Database,
    ids: tuple[int, ...] = (),
    *,
    aggregate: str | None,
    aggregate_type: str | None,
    **filters: Any,
) -> DeadLetterSelection:
    """Build a selection of dead letters from the options that the `dead` commands share."""
    require_id_with_type(aggregate, aggregate_type)
    selection = dead_letter_selection_from_options(database, ids, **filters)
    if aggregate is None:
        return selection
    component = compose(read_settings())
    with invalid_input_as_usage_error():
        return restrict_to_aggregate(selection, component, aggregate, aggregate_type)
