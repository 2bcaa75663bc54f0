"""Tells whether a column gives a handler the type that its field declares."""

import logging
from collections.abc import Iterator
from dataclasses import fields, is_dataclass
from datetime import date, datetime
from decimal import Decimal
from enum import Enum
from functools import cache
from types import NoneType, UnionType
from typing import Any, Final, Literal, NamedTuple, Union, get_args, get_origin
from uuid import UUID

import sqlalchemy as sa
from sqlalchemy.orm import Mapped
from sqlalchemy.types import TypeEngine

from domain.ids import AggregateId
from domain.introspection.annotations import (
    field_type_or_any,
    parse_annotation,
    qualified_class_name,
)
from domain.type_names import with_article
from persistence.aggregates.mapping_checks import mapped_columns, walk_mappers
from persistence.columns import Choice, Duration, ExactDecimal, FiniteFloat, LiteralText, Timestamp
from persistence.engine.row_encoding import POSTGRESQL_DIALECT

_JSON_CLASSES = (dict, list, str, int, float, bool, NoneType)
# Python calls the first of each pair a subclass of the second, but they do not behave alike.
_UNFIT_SUBCLASSES = ((datetime, date), (bool, int))
WRONG_TYPE_REMEDY = (
    "Declare the type that the column gives, or give the column a type that converts it."
)


class WrongType(NamedTuple):
    """A report of a field that gets a value of another type than it declares.

    `aggregate_id` is None if that follows from the type of the column, and so holds for all rows.
    """

    table: str
    aggregate_id: AggregateId | None
    field: str
    reason: str

    @property
    def place(self) -> str:
        return f"{self.table}.{self.field}"


def declared_type(cls: type, name: str) -> Any:
    """Return the annotation of a field, or `Any` if it has none that can be resolved."""
    return _resolve_once(cls, name)


@cache
def _resolve_once(cls: type, name: str) -> Any:
    hint = field_type_or_any(cls, name)
    return get_args(hint)[0] if get_origin(hint) in (Mapped, Final) else hint


def is_convertible_text(column_type: TypeEngine[Any], hint: Any) -> bool:
    """Tell whether a column gives text, and its field declares a UUID or an enum of texts."""
    declared = parse_annotation(hint).type
    is_enum = isinstance(declared, type) and issubclass(declared, Enum)
    has_texts = is_enum and all(isinstance(member.value, str) for member in declared)
    return (declared is UUID or has_texts) and _loaded_class(_plain_type(column_type)) is str


@cache
def find_unfit_columns(dto_class: type) -> list[WrongType]:
    """Return each field of a DTO or a part that gets another type from its column."""
    problems: list[WrongType] = []
    for mapper in walk_mappers(sa.inspect(dto_class), set()):
        for name, column in mapped_columns(mapper):
            if not is_convertible_text(column.type, declared_type(mapper.class_, name)):
                problems += _check_column(mapper.class_, name, column)
        for composite in mapper.composites:  # The fields of its class are not converted.
            kind: Any = composite.composite_class
            for field, part in zip(
                fields(kind) if is_dataclass(kind) else (), composite.columns, strict=False
            ):
                problems += _check_column(kind, field.name, part)
    return problems


def _check_column(cls: type, name: str, column: sa.Column[Any]) -> Iterator[WrongType]:
    if not _gives(column.type, declared_type(cls, name)):
        reason = f"{_describe_field(cls, name)}, which its column {column.type!r} does not give."
        yield WrongType(column.table.description, None, name, reason)


def warn_of_unfit_columns(dto_class: type) -> None:
    """Log each column that gives another type. A refusal would stop projects that cope with it."""
    for problem in find_unfit_columns(dto_class):
        logging.getLogger(__name__).warning("%s %s", problem.reason, WRONG_TYPE_REMEDY)


def find_unfit_values(dto: Any, aggregate_id: AggregateId) -> Iterator[WrongType]:
    """Yield the loaded fields that have another type, as after a NULL or a `TypeDecorator`."""
    for name, column in mapped_columns(sa.inspect(type(dto))):
        loaded = type(getattr(dto, name))
        if not _accepts(declared_type(type(dto), name), loaded):
            reason = f"{_describe_field(type(dto), name)}, but gets {with_article(loaded)}."
            yield WrongType(column.table.description, aggregate_id, name, reason)


def _describe_field(cls: type, name: str) -> str:
    declared = parse_annotation(declared_type(cls, name)).type
    shown = declared.__qualname__ if isinstance(declared, type) else declared
    return f"{qualified_class_name(cls)}.{name} is declared as {shown}"


def _gives(column_type: TypeEngine[Any], hint: Any) -> bool:
    """Tell whether the values of a column fit an annotation, as far as its type shows that."""
    plain = _plain_type(column_type)
    if isinstance(plain, sa.JSON):
        return _fits_json(hint)
    if isinstance(plain, sa.ARRAY):
        return any(_gives_array(plain, each) for each in _alternatives(hint))
    loaded = _loaded_class(plain)
    return loaded is object or _accepts(hint, loaded)


def _gives_array(array: sa.ARRAY[Any], declared: Any) -> bool:
    items = [each for each in get_args(declared) if each is not ...]
    fits_items = all(_gives(array.item_type, each) or _gives(array, each) for each in items)
    return fits_items and _accepts(declared, tuple if array.as_tuple else list)


def _fits_json(hint: Any) -> bool:
    return all(map(_is_json_type, _alternatives(hint)))


def _is_json_type(declared: Any) -> bool:
    arguments = () if get_origin(declared) is Literal else get_args(declared)
    if arguments and _accepts(declared, dict) and not _accepts(arguments[0], str):
        return False  # All keys come back as text.
    is_json = any(_accepts(declared, each) for each in _JSON_CLASSES)
    return is_json and all(map(_fits_json, arguments))


def _plain_type(column_type: TypeEngine[Any]) -> TypeEngine[Any]:
    """Return a column's type on PostgreSQL, without the decorators that keep a value's class."""
    plain = column_type.dialect_impl(POSTGRESQL_DIALECT)
    while isinstance(plain, sa.TypeDecorator) and _keeps_class(plain):
        plain = plain.impl_instance
    return plain


def _keeps_class(decorator: sa.TypeDecorator[Any]) -> bool:
    methods = ("process_result_value", "result_processor")
    converts = any(
        getattr(type(decorator), name) is not getattr(sa.TypeDecorator, name) for name in methods
    )
    return not converts or isinstance(decorator, Duration | FiniteFloat | LiteralText | Timestamp)


def _loaded_class(plain: TypeEngine[Any]) -> type[Any]:
    """Return the class of a column's values, or `object` if only the values can tell."""
    if isinstance(plain, Choice):
        return plain.members
    if isinstance(plain, ExactDecimal):
        return Decimal
    try:
        return object if isinstance(plain, sa.TypeDecorator) else plain.python_type
    except NotImplementedError:  # A library's type need not name its class.
        return object


def _alternatives(hint: Any) -> Iterator[Any]:
    """Yield the plain types that an annotation allows: one, or those of a union."""
    parsed = parse_annotation(hint)
    if parsed.is_optional:
        yield NoneType
    if get_origin(parsed.type) in (Union, UnionType):
        for member in get_args(parsed.type):
            yield from _alternatives(member)
    else:
        yield parsed.type


def _accepts(hint: Any, loaded: type[Any]) -> bool:
    """Tell whether an annotation allows values of a class. Their items are not looked at."""
    return any(_is_subclass(loaded, declared) for declared in _alternatives(hint))


def _is_subclass(loaded: type[Any], declared: Any) -> bool:
    origin = get_origin(declared) or declared
    if origin is Literal:
        return any(type(value) is loaded for value in get_args(declared))
    if origin is Any or (loaded, origin) == (int, float):
        return True
    try:
        return issubclass(loaded, origin) and (loaded, origin) not in _UNFIT_SUBCLASSES
    except TypeError:  # a `TypedDict`, a protocol or a type variable
        return issubclass(loaded, dict) or not hasattr(origin, "__total__")
