"""Converts an enumeration, a UUID or a `bool` that its column stores as a text or an integer.

The column keeps its type, because an application's model or a project's SQL may use it too.
"""

from enum import Enum
from functools import cache
from typing import Any

import sqlalchemy as sa
from sqlalchemy.orm import Mapper
from sqlalchemy.types import TypeEngine

from domain.introspection.annotations import parse_annotation
from persistence.aggregates.field_types import (
    check_enum_field,
    class_to_convert,
    column_fields,
    declared_type,
)
from persistence.aggregates.mapping_checks import walk_mappers

_UUID_LENGTH_WITHOUT_DASHES = 32


class Conversion(sa.TypeDecorator[Any]):
    """A column's type that takes and gives values of the class `kind`, instead of `stored`."""

    impl = sa.Text
    cache_ok = True

    def __init__(self, column_type: TypeEngine[Any], stored: type, kind: type[Any]) -> None:
        super().__init__()
        self.impl = self.impl_instance = self.column_type = column_type  # type: ignore[assignment]  # of this instance
        self.stored = stored
        self.kind = kind

    def from_stored(self, value: Any) -> Any:
        """Convert a value to the declared type. Raise `ValueError` if it stands for none."""
        if not isinstance(value, self.stored):
            return value
        typed = self.kind(value)
        # An application may write -1, which a `bool` or an `IntFlag` would change.
        return value if self.stored is int and typed != value else typed

    def to_stored(self, value: Any) -> Any:
        """Convert a value for its column. One of another type is left to the column's check."""
        typed = self.from_stored(value)
        if not isinstance(typed, self.kind):
            return value
        if isinstance(typed, Enum):
            return typed.value
        if isinstance(typed, bool):
            return int(typed)
        has_dashes = getattr(self.column_type, "length", None) != _UUID_LENGTH_WITHOUT_DASHES
        return str(typed) if has_dashes else typed.hex

    def process_bind_param(self, value: Any, dialect: sa.Dialect) -> Any:
        return self.to_stored(value) if isinstance(value, self.kind) else value

    def process_result_value(self, value: Any, dialect: sa.Dialect) -> Any:
        return self.from_stored(value)


def _conversion(cls: type, name: str, column: sa.ColumnElement[Any]) -> Conversion | None:
    hint = declared_type(cls, name)
    stored = class_to_convert(column.type, hint)
    if stored is None:
        return None
    return Conversion(column.type, stored, parse_annotation(hint).type)


def as_declared(cls: type, name: str, column: sa.ColumnElement[Any]) -> sa.ColumnElement[Any]:
    """Return the expression that reads a column for a field of a DTO or a view.

    Raises:
        MappingError: The field declares an enumeration, and would get no member of it.
    """
    check_enum_field(cls, name, column)
    conversion = _conversion(cls, name, column)
    return column if conversion is None else sa.type_coerce(column, conversion)


@cache
def converted_fields(mapper: Mapper[Any]) -> dict[str, Conversion]:
    """Return the attributes of a mapped class that are converted, by name."""
    return {
        field.attribute: conversion
        for field in column_fields(mapper)
        if (conversion := _conversion(field.owner, field.name, field.column))
    }


@cache
def enable_conversions(dto_class: type) -> None:
    """Have the ORM convert the fields of a DTO and its parts. A flush sees the stored values."""
    for mapper in walk_mappers(sa.inspect(dto_class), set()):
        if not converted_fields(mapper) or sa.event.contains(mapper, "after_delete", _after_write):
            continue
        for event in ("load", "refresh"):
            # First, because another listener builds the composites from these values.
            sa.event.listen(mapper, event, _after_load, insert=True)
        for operation in ("insert", "update", "delete"):
            sa.event.listen(mapper, f"before_{operation}", _before_write)
            sa.event.listen(mapper, f"after_{operation}", _after_write)


def convert_fields(values: dict[str, Any], fields: dict[str, Conversion]) -> None:
    """Give the attributes of a DTO the types that their fields declare."""
    for name, conversion in fields.items():
        if name in values:
            values[name] = conversion.from_stored(values[name])


def _after_load(dto: Any, *_: Any) -> None:
    state = sa.inspect(dto)
    fields = converted_fields(state.mapper)
    # A key must find its row again, although a UUID has several spellings.
    for name, conversion in fields.items():
        if type(state.dict.get(name)) is conversion.stored:
            state.info[name] = state.dict[name]
    convert_fields(state.dict, fields)


def _before_write(mapper: Mapper[Any], connection: sa.Connection, dto: Any) -> None:
    state = sa.inspect(dto)
    # The ORM writes the attributes that differ between the two.
    for values in (state.dict, state.committed_state):
        for name, conversion in converted_fields(mapper).items():
            if name in values:
                loaded = state.info.get(name)
                is_as_loaded = conversion.from_stored(loaded) == values[name]
                values[name] = loaded if is_as_loaded else conversion.to_stored(values[name])


def _after_write(mapper: Mapper[Any], connection: sa.Connection, dto: Any) -> None:
    _after_load(dto)
