"""Reads the request fields that name an aggregate by its id and, optionally, its type."""

from collections.abc import Callable
from typing import Any

import click

from persistence.aggregates.reference import AggregateReference
from worker.component import Component
from worker.operations.aggregate_lookup import parse_aggregate_id
from worker.runtime.exceptions import InvalidInput

# `parse_field` of a request, which raises, or `parse_filter_field`, which notes errors for a form.
FieldParser = Callable[[str, click.ParamType[Any]], Any]


class AggregateIdField(click.ParamType[list[AggregateReference]]):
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


class _TypeWithoutIdField(click.ParamType[str]):
    """Refuses every value. A filter that ignored a type without an id would select too much."""

    name = "aggregate type"

    def convert(self, value: str, param: click.Parameter | None, ctx: click.Context | None) -> str:
        self.fail("Enter the id of the aggregate too.", param, ctx)


TYPE_WITHOUT_ID_FIELD = _TypeWithoutIdField()
