"""List the aggregates of one kind, filtered by equal fields and paged by id."""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, fields
from decimal import Decimal
from enum import Enum
from typing import Any, Literal, get_args, get_origin

from domain.ids import AggregateId
from domain.introspection.annotations import parse_annotation
from persistence.aggregates.field_types import declared_type
from persistence.aggregates.listing import (
    UnfitFilter,
    ViewFields,
    ViewPageReader,
    is_stored_as_json,
)
from persistence.aggregates.load_errors import AggregateLoadFailure
from persistence.config.masking import mask_secrets
from persistence.engine.database import Database
from persistence.engine.errors import ErrorWithRemedy, StatementTimeout
from persistence.schema.number_check import install_number_column_check
from schemas.fields.base import Field
from schemas.fields.foreign_values import ForeignDecimal, ForeignEnum, ForeignLiteral
from schemas.fields.scalar_types import SCALAR_TYPES
from schemas.fields.text import Text
from worker.definition.aggregate import Aggregate
from worker.operations.drafts import parse_json_or_keep_text
from worker.runtime.exceptions import InvalidInput
from worker.runtime.showing import json_text

Filters = Sequence[tuple[str, str]]  # the name of each field, and the text of its value


class SlowFilter(ErrorWithRemedy):
    """The database has not found a page of matching aggregates within its deadline."""


@dataclass(frozen=True)
class ListedAggregate:
    """An aggregate with either the fields of its view, or the reason why they are unreadable.

    Attributes:
        id: The id of the aggregate.
        view: The fields of its view; None if they cannot be read.
        error: Why they cannot be read.
    """

    id: AggregateId
    view: ViewFields | None = None
    error: str | None = None


@dataclass(frozen=True)
class AggregatePage:
    """A page of the list. The field names are keys of the JSON output.

    Attributes:
        type: The type of the aggregates.
        aggregates: The aggregates on this page.
        next_after: The id after which the next page begins, for `--after`; None on the last page.
    """

    type: str
    aggregates: list[ListedAggregate]
    next_after: AggregateId | None


def list_aggregates(
    aggregate: Aggregate, database: Database, filters: Filters, after: str | None, limit: int
) -> AggregatePage:
    """Return a page of the aggregates that match all filters.

    The page contains stored values. The caller checks roles and writes the audit log.

    Args:
        aggregate: The kind of aggregate.
        database: A pool for reading views. Its deadline limits the search.
        filters: Values are written as for `send`. An empty one finds None, and the empty text.
        after: The id at which the previous page has ended.
        limit: The size of a page.

    Raises:
        InvalidInput: A field, a value or the id is invalid.
        PersistenceError: The database fails. It is a `SlowFilter` if an index may be missing.
    """
    values = _parse_filters(aggregate, filters)
    after_id = None if after is None else _parse_id(aggregate, after)
    install_number_column_check(database)
    reader = ViewPageReader(database, aggregate.mapping, aggregate.view)
    try:
        views = reader.read(values, after_id, limit + 1)
    except UnfitFilter as error:
        raise InvalidInput(str(error)) from None
    except StatementTimeout:
        if not values:
            raise
        raise SlowFilter("The search took too long.", _advise_index(aggregate, filters)) from None
    rows = [_describe(aggregate_id, view) for aggregate_id, view in views.items()][:limit]
    return AggregatePage(aggregate.name, rows, rows[-1].id if len(views) > limit else None)


def list_audit_parameters(aggregate: Aggregate, filters: Filters) -> dict[str, object]:
    """Return the parameters for the audit and the log. They have neither values nor results."""
    parameters: dict[str, object] = {"aggregate_type": aggregate.name}
    if filters:
        parameters["fields"] = [name for name, _ in filters]
    return parameters


def filter_fields(aggregate: Aggregate) -> dict[str, Field[Any]]:
    """Return the view's fields that can be filters, each with the schema field for its values."""
    types = {
        field.name: parse_annotation(declared_type(aggregate.view, field.name)).type
        for field in fields(aggregate.view)
        if not is_stored_as_json(aggregate.mapping.column(field.name))
    }
    types["id"] = aggregate.id_type
    return {name: field for name, kind in types.items() if (field := _schema_field(kind))}


def text_filter_names(aggregate: Aggregate) -> list[str]:
    """Return the fields in which any text can be looked up, apart from the id."""
    candidates = filter_fields(aggregate).items()
    return [name for name, field in candidates if isinstance(field, Text) and name != "id"]


def _schema_field(kind: Any) -> Field[Any] | None:
    if kind is Decimal:  # The other field needs digits and places, which only a column may have.
        return ForeignDecimal()
    with suppress(TypeError):  # The choices may have no form in JSON.
        if kind in SCALAR_TYPES:
            return SCALAR_TYPES[kind].own()
        if get_origin(kind) is Literal:
            return ForeignLiteral(get_args(kind))
        if isinstance(kind, type) and issubclass(kind, Enum):
            return ForeignEnum(kind)
    return None


def _parse_filters(aggregate: Aggregate, filters: Filters) -> dict[str, list[Any]]:
    schema_fields = filter_fields(aggregate)
    values = {}
    for name, text in filters:
        if name not in schema_fields:
            problem = _explain_unusable_field(aggregate, name)
            raise InvalidInput(f"{problem} Choose from: {', '.join(schema_fields)}.")
        if name in values:
            raise InvalidInput(f"{name} is given twice. A field can equal only one value.")
        values[name] = _matching_values(name, schema_fields[name], text)
    return values


def _explain_unusable_field(aggregate: Aggregate, name: str) -> str:
    if not name:
        return "A value needs a field."
    if name in {field.name for field in fields(aggregate.view)}:
        return (
            f"{name} cannot be a filter, because it is no simple value such as a text or a number."
        )
    return f"The view of {aggregate.name} has no field {name!r}."


def _matching_values(name: str, field: Field[Any], text: str) -> list[Any]:
    if not text:
        return [None, ""] if isinstance(field, Text) else [None]
    try:
        return [_read_value(name, field, text)]
    except InvalidInput:
        return [_read_value(name, field, parse_json_or_keep_text(text))]


def _read_value[T](name: str, field: Field[T], value: object) -> T:
    try:
        return field.from_wire(value)
    except Exception as error:  # The field's refusal, or any error of a project's enumeration.
        raise InvalidInput(f"{name}: {error}") from None


def _parse_id(aggregate: Aggregate, text: str) -> AggregateId:
    # Another writer may have stored a text that no command can have as its id.
    if aggregate.id_type is str:
        return _read_value("after", Text(), text)
    try:
        return aggregate.parse_id(text)
    except ValueError as error:
        raise InvalidInput(f"after: {error}") from None


def _describe(
    aggregate_id: AggregateId, view: ViewFields | AggregateLoadFailure
) -> ListedAggregate:
    if isinstance(view, AggregateLoadFailure):
        reason = mask_secrets(f"Cannot load {view.place}: {view.cause}")
        return ListedAggregate(aggregate_id, error=reason)
    try:
        json_text(view)
    except (TypeError, ValueError) as error:  # A project's column type can give any value.
        return ListedAggregate(aggregate_id, error=f"Cannot write its fields as JSON: {error}")
    return ListedAggregate(aggregate_id, view)


def _advise_index(aggregate: Aggregate, filters: Filters) -> str:
    mapping = aggregate.mapping
    names = [name for name, _ in filters if name != "id"]
    columns = ", ".join(mapping.column(name).name for name in (*names, "id"))
    index = f"an index on {mapping.table.name} ({columns})"
    if mapping.is_foreign:
        return f"Add {index}, in the application that migrates this table."
    return f"Add {index}. See docs/reference/queries.md#add-an-index."
