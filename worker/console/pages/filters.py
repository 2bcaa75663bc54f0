"""Reads the request fields that name an aggregate, or that select dead letters."""

from collections.abc import Callable
from dataclasses import replace
from typing import Any, NamedTuple

import click

from persistence.aggregates.reference import AggregateReference
from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import DeadLetterSelection
from worker.component import Component
from worker.console.request import MAX_DATABASE_INTEGER, ConsoleRequest
from worker.operations.actions import dead_letter_selection_from_options
from worker.operations.aggregate_lookup import parse_aggregate_id, restrict_to_aggregate
from worker.runtime.exceptions import InvalidInput
from worker.runtime.units import PAST_TIME_CLICK_TYPE

# `parse_field` of a request, which raises, or `parse_filter_field`, which notes errors for a form.
FieldParser = Callable[[str, "click.ParamType[Any]"], Any]

FILTER_FIELD_TYPES: dict[str, click.ParamType[Any]] = {
    "kind": click.STRING,
    "type": click.STRING,
    "group": click.STRING,
    "text": click.STRING,
    "since": PAST_TIME_CLICK_TYPE,
    "until": PAST_TIME_CLICK_TYPE,
    "operation": click.IntRange(0, MAX_DATABASE_INTEGER),
}
# The type of the aggregate's id depends on the component, so these two are parsed apart.
AGGREGATE_FIELDS = ("aggregate", "aggregate_type")


class AggregateIdField(click.ParamType):  # type: ignore[type-arg]  # generic from click 8.4 on
    """Converts the text of a field to the aggregates that can have this id, one for each type.

    Args:
        component: The component whose aggregates are meant.
        aggregate_type: If given, only an aggregate of this type is meant.
    """

    name = "aggregate id"

    def __init__(self, component: Component, aggregate_type: str | None) -> None:
        self._component = component
        self._aggregate_type = aggregate_type

    def convert(
        self, value: str, param: click.Parameter | None, ctx: click.Context | None
    ) -> list[AggregateReference]:
        try:
            return parse_aggregate_id(self._component, value, self._aggregate_type)
        except InvalidInput as error:
            self.fail(str(error), param, ctx)


class _TypeWithoutIdField(click.ParamType):  # type: ignore[type-arg]  # generic from click 8.4 on
    """Refuses every value. A filter that ignored a type without an id would select too much."""

    name = "aggregate type"

    def convert(self, value: str, param: click.Parameter | None, ctx: click.Context | None) -> str:
        self.fail("Enter the id of the aggregate too.", param, ctx)


def parse_aggregate_filter(request: ConsoleRequest, parse: FieldParser) -> list[AggregateReference]:
    """Return the aggregates that the request's filter may mean; none without a valid id."""
    if request.field("aggregate") is None:
        parse("aggregate_type", _TypeWithoutIdField())
    field_type = AggregateIdField(request.app_state.component, request.field("aggregate_type"))
    return parse("aggregate", field_type) or []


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

    @property
    def pinned_fields(self) -> list[tuple[str, str]]:
        """The fields for an action, which select the same dead letters however late it comes."""
        times = {"since": self.selection.since, "until": self.selection.until}
        fields = [(name, text) for name, text in self.fields if name not in times]
        fields += [(name, time.isoformat()) for name, time in times.items() if time]
        return [*fields, ("up_to", str(self.selection.up_to))]

    def pinned(self, reader: DeadLetterReader) -> DeadLetterFilter:
        """Leave out the dead letters that arrive from now on, unless `up_to` has done so."""
        if self.selection.up_to is not None:
            return self
        return self._replace(selection=replace(self.selection, up_to=reader.last_id()))


def parse_dead_letter_filter(request: ConsoleRequest) -> DeadLetterFilter:
    """Parse a request's dead-letter filter. Raises `RequestError` if a field is invalid."""
    return _build_dead_letter_filter(request, request.parse_field)


def parse_dead_letter_filter_form(request: ConsoleRequest) -> DeadLetterFilter:
    """Parse the dead-letter filter of a list page, which shows errors beside the form's fields."""
    return _build_dead_letter_filter(request, request.parse_filter_field)


def _build_dead_letter_filter(request: ConsoleRequest, parse: FieldParser) -> DeadLetterFilter:
    state = request.app_state
    values = {name: parse(name, field_type) for name, field_type in FILTER_FIELD_TYPES.items()}
    if values["operation"] is not None:
        values["operation"] = state.operations.letters_of(values["operation"])
    letter_ids = tuple(request.parse_field_list("id", click.IntRange(0, MAX_DATABASE_INTEGER)))
    values["up_to"] = request.parse_int_field("up_to")
    selection = dead_letter_selection_from_options(state.read_database, letter_ids, **values)
    texts = {name: request.field(name) or "" for name in (*FILTER_FIELD_TYPES, *AGGREGATE_FIELDS)}
    if parse_aggregate_filter(request, parse):
        id_text, aggregate_type = texts["aggregate"], request.field("aggregate_type")
        selection = restrict_to_aggregate(selection, state.component, id_text, aggregate_type)
    fields = [(name, text) for name, text in texts.items() if text]
    fields += [("id", str(letter_id)) for letter_id in letter_ids]
    return DeadLetterFilter(selection, texts, fields)
