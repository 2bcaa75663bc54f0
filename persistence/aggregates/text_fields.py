"""Converts an enumeration or a UUID that a field declares, and that its column stores as text.

The column keeps its type, because an application's model or a project's SQL may use it too.
"""

from enum import Enum
from functools import cache
from typing import Any
from uuid import UUID

import sqlalchemy as sa
from sqlalchemy.orm import Mapper
from sqlalchemy.types import TypeEngine

from domain.introspection.annotations import parse_annotation
from persistence.aggregates.field_types import declared_type, is_convertible_text
from persistence.aggregates.mapping_checks import mapped_columns, walk_mappers

_UUID_LENGTH_WITHOUT_DASHES = 32


class TypedText(sa.TypeDecorator[Any]):
    """A text column's type that takes and gives members of an enumeration, or UUIDs."""

    impl = sa.Text
    cache_ok = True

    def __init__(self, text_type: TypeEngine[Any], kind: type[Enum] | type[UUID]) -> None:
        super().__init__()
        self.impl = self.impl_instance = self.text_type = text_type  # type: ignore[assignment]  # of this instance
        self.kind = kind

    def from_text(self, value: Any) -> Any:
        """Convert a text to the declared type. Raise `ValueError` if it stands for no value."""
        return self.kind(value) if type(value) is str else value

    def to_text(self, value: Any) -> Any:
        """Convert a value to its text. One of another type is left to the column's check."""
        typed = self.from_text(value)
        if not isinstance(typed, self.kind):
            return value
        if isinstance(typed, Enum):
            return typed.value
        has_dashes = getattr(self.text_type, "length", None) != _UUID_LENGTH_WITHOUT_DASHES
        return str(typed) if has_dashes else typed.hex

    def process_bind_param(self, value: Any, dialect: sa.Dialect) -> Any:
        return self.to_text(value) if isinstance(value, self.kind) else value

    def process_result_value(self, value: Any, dialect: sa.Dialect) -> Any:
        return self.from_text(value)


def _typed_text(cls: type, name: str, column: sa.ColumnElement[Any]) -> TypedText | None:
    hint = declared_type(cls, name)
    if not is_convertible_text(column.type, hint):
        return None
    return TypedText(column.type, parse_annotation(hint).type)


def as_declared(cls: type, name: str, column: sa.ColumnElement[Any]) -> sa.ColumnElement[Any]:
    """Return the expression that reads a column for a field of a DTO or a view."""
    typed_text = _typed_text(cls, name, column)
    return column if typed_text is None else sa.type_coerce(column, typed_text)


@cache
def text_fields(mapper: Mapper[Any]) -> dict[str, TypedText]:
    """Return the fields of a mapped class that are converted, by name."""
    columns = mapped_columns(mapper)
    types = {name: _typed_text(mapper.class_, name, column) for name, column in columns}
    return {name: typed_text for name, typed_text in types.items() if typed_text is not None}


@cache
def enable_text_conversions(dto_class: type) -> None:
    """Have the ORM convert the fields of a DTO and its parts. They are text only in a flush."""
    for mapper in walk_mappers(sa.inspect(dto_class), set()):
        if not text_fields(mapper) or sa.event.contains(mapper, "after_delete", _after_write):
            continue
        for event in ("load", "refresh"):
            sa.event.listen(mapper, event, _after_load)
        for operation in ("insert", "update", "delete"):
            sa.event.listen(mapper, f"before_{operation}", _before_write)
            sa.event.listen(mapper, f"after_{operation}", _after_write)


def convert_texts(values: dict[str, Any], fields: dict[str, TypedText]) -> None:
    """Replace the texts among the attributes of a DTO by values of the declared types."""
    for name, typed_text in fields.items():
        if name in values:
            values[name] = typed_text.from_text(values[name])


def _after_load(dto: Any, *_: Any) -> None:
    state = sa.inspect(dto)
    fields = text_fields(state.mapper)
    # A key must find its row again, although a UUID has several spellings.
    for name in fields:
        if type(state.dict.get(name)) is str:
            state.info[name] = state.dict[name]
    convert_texts(state.dict, fields)


def _before_write(mapper: Mapper[Any], connection: sa.Connection, dto: Any) -> None:
    state = sa.inspect(dto)
    # The ORM writes the attributes that differ between the two.
    for values in (state.dict, state.committed_state):
        for name, typed_text in text_fields(mapper).items():
            if name in values:
                loaded = state.info.get(name)
                is_as_loaded = typed_text.from_text(loaded) == values[name]
                values[name] = loaded if is_as_loaded else typed_text.to_text(values[name])


def _after_write(mapper: Mapper[Any], connection: sa.Connection, dto: Any) -> None:
    _after_load(dto)
