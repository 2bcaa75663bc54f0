"""Reads the request fields that select dead letters."""

from typing import Any, NamedTuple

import click

from persistence.operations.selection import DeadLetterSelection
from worker.console.request import MAX_DATABASE_INTEGER, ConsoleRequest
from worker.operations.actions import dead_letter_selection_from_options
from worker.runtime.time_options import DURATION_OR_TIME_CLICK_TYPE

FILTER_FIELD_TYPES: dict[str, click.ParamType[Any]] = {
    "kind": click.STRING,
    "type": click.STRING,
    "group": click.STRING,
    "text": click.STRING,
    "aggregate": click.UUID,
    "since": DURATION_OR_TIME_CLICK_TYPE,
    "until": DURATION_OR_TIME_CLICK_TYPE,
}


class DeadLetterFilter(NamedTuple):
    """The dead-letter filter of an HTTP request, both parsed and as the user typed it.

    Attributes:
        selection: The parsed filter, for database queries.
        texts: The text of every filter field as the user typed it, for refilling the form.
        fields: The non-empty fields as pairs of name and text, for links that keep the filter.
    """

    selection: DeadLetterSelection
    texts: dict[str, str]
    fields: list[tuple[str, str]]


def parse_dead_letter_filter(request: ConsoleRequest) -> DeadLetterFilter:
    """Parse a request's dead-letter filter. Raises `RequestError` if a field is invalid."""
    values = {
        name: request.parse_field(name, field_type)
        for name, field_type in FILTER_FIELD_TYPES.items()
    }
    return _build_dead_letter_filter(request, values)


def parse_dead_letter_filter_form(request: ConsoleRequest) -> DeadLetterFilter:
    """Parse the dead-letter filter of a list page, which shows errors beside the form's fields."""
    values = {
        name: request.parse_filter_field(name, field_type)
        for name, field_type in FILTER_FIELD_TYPES.items()
    }
    return _build_dead_letter_filter(request, values)


def _build_dead_letter_filter(request: ConsoleRequest, values: dict[str, Any]) -> DeadLetterFilter:
    letter_ids = tuple(request.parse_field_list("id", click.IntRange(0, MAX_DATABASE_INTEGER)))
    selection = dead_letter_selection_from_options(
        request.app_state.read_database, letter_ids, **values
    )
    texts = {name: request.field(name) or "" for name in FILTER_FIELD_TYPES}
    fields = [(name, text) for name, text in texts.items() if text]
    fields += [("id", str(letter_id)) for letter_id in letter_ids]
    return DeadLetterFilter(selection, texts, fields)
