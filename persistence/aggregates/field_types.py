"""Refuses a column that would give a handler another type than its field declares."""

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
from sqlalchemy.orm import Mapped, Mapper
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
from persistence.columns.custom_types import is_custom
from persistence.engine.errors import MappingError
from persistence.engine.row_encoding import POSTGRESQL_DIALECT

_JSON_CLASSES = (dict, list, str, int, float, bool, NoneType)
_EXACT_NUMBERS = {bool, int, Decimal}
WRONG_TYPE_REMEDY = (
    "Declare the type that the column gives, or give the column a type that converts it."
)
_WRONG_ENUM_REMEDY = (
    "Let it extend IntEnum or IntFlag for an integer column, or give its members texts for a text"
    " column. Or give the column a type that converts it."
)


class WrongType(NamedTuple):
    """A report of a stored value that has another type than its field declares."""

    table: str
    aggregate_id: AggregateId
    field: str
    reason: str

    @property
    def place(self) -> str:
        return f"{self.table}.{self.field}"


class ColumnField(NamedTuple):
    """The field `name` of the class `owner`, which gets its value from a mapped attribute."""

    owner: Any
    name: str
    attribute: str
    column: sa.Column[Any]


def declared_type(cls: type, name: str) -> Any:
    """Return the annotation of a field, or `Any` if it has none that can be resolved."""
    return _resolve_once(cls, name)


@cache
def _resolve_once(cls: type, name: str) -> Any:
    hint = field_type_or_any(cls, name)
    return get_args(hint)[0] if get_origin(hint) in (Mapped, Final) else hint


def may_be_none(cls: type, name: str) -> bool:
    """Tell whether a field's annotation or default allows None, or it may stay unassigned."""
    field = getattr(cls, "__dataclass_fields__", {}).get(name)
    if field is None or field.default is None or not field.init:
        return True
    return _accepts(declared_type(cls, name), NoneType)


def class_to_convert(column_type: TypeEngine[Any], hint: Any) -> type | None:
    """Return the class of a column's values, if we convert them to the type of its field."""
    declared = parse_annotation(hint).type
    if _is_enum(declared) and all(isinstance(member.value, str) for member in declared):
        stored: type = str
    elif declared is UUID:
        stored = str
    elif declared is bool or (_is_enum(declared) and issubclass(declared, int)):
        stored = int
    else:
        return None
    return stored if _loaded_class(_plain_type(column_type)) is stored else None


def _is_enum(declared: Any) -> bool:
    return isinstance(declared, type) and issubclass(declared, Enum)


def column_fields(mapper: Mapper[Any]) -> Iterator[ColumnField]:
    """Yield the fields of a mapped class and of its composites that have a column."""
    columns = dict(mapped_columns(mapper))
    for name, column in columns.items():
        yield ColumnField(mapper.class_, name, name, column)
    for composite in mapper.composites:
        kind: Any = composite.composite_class
        converts_itself = hasattr(kind, "__post_init__") and hasattr(kind, "__composite_values__")
        if converts_itself or not is_dataclass(kind):
            continue
        names = [field.name for field in fields(kind) if field.init]
        for name, attribute in zip(names, composite.props, strict=False):
            if attribute.key in columns:
                yield ColumnField(kind, name, attribute.key, columns[attribute.key])


@cache
def check_field_types(dto_class: type) -> None:
    """Raise `MappingError` if a field of a DTO or a part would get another type from its column."""
    for mapper in walk_mappers(sa.inspect(dto_class), set()):
        for field in column_fields(mapper):
            _check_field(field.owner, field.name, field.column)
            _check_shared_attribute(mapper.class_, field)


def _check_shared_attribute(cls: type, field: ColumnField) -> None:
    """Refuse a column that is converted for a composite, if its own field has another type."""
    hint = declared_type(field.owner, field.name)
    if not class_to_convert(field.column.type, hint):
        return
    if not _accepts(declared_type(cls, field.attribute), parse_annotation(hint).type):
        raise MappingError(
            f"{_describe_field(cls, field.attribute)}, and"
            f" {_describe_field(field.owner, field.name)}. They share a column, so give them one"
            " type."
        )


def check_enum_field(cls: type, name: str, column: sa.ColumnElement[Any]) -> None:
    """Raise `MappingError` if a field of a view declares an enumeration, and gets no member."""
    declared = parse_annotation(declared_type(cls, name)).type
    if _is_enum(declared) and not hasattr(cls, "__post_init__"):  # That may convert it.
        _check_field(cls, name, column)


def _check_field(cls: type, name: str, column: sa.ColumnElement[Any]) -> None:
    hint = declared_type(cls, name)
    if class_to_convert(column.type, hint) or _gives(column.type, hint):
        return
    remedy = WRONG_TYPE_REMEDY
    if _is_enum(parse_annotation(hint).type):
        remedy = _WRONG_ENUM_REMEDY
    raise MappingError(
        f"{_describe_field(cls, name)}, which its column {column.type!r} does not give. {remedy}"
    )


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
    if declared is Decimal:  # One with a fraction would come back as a float.
        return False
    arguments = () if get_origin(declared) is Literal else get_args(declared)
    if arguments and _accepts(declared, dict) and not _accepts(arguments[0], str):
        return False  # All keys come back as text.
    is_json = any(_accepts(declared, each) for each in _JSON_CLASSES)
    return is_json and all(map(_fits_json, arguments))


def _plain_type(column_type: TypeEngine[Any]) -> TypeEngine[Any]:
    """Return a column's type on PostgreSQL, without the decorators that keep a value's class."""
    if is_custom(column_type) and _reads_by_own_code(type(column_type)):
        return sa.types.NULLTYPE
    plain = column_type.dialect_impl(POSTGRESQL_DIALECT)
    while isinstance(plain, sa.TypeDecorator) and _keeps_class(plain):
        plain = plain.impl_instance
    return plain


def _reads_by_own_code(type_class: type[TypeEngine[Any]]) -> bool:
    methods = (type_class.result_processor, type_class.column_expression)
    return not all(method.__module__.startswith("sqlalchemy.") for method in methods)


def _keeps_class(decorator: sa.TypeDecorator[Any]) -> bool:
    methods = ("process_result_value", "result_processor")
    converts = any(
        getattr(type(decorator), name) is not getattr(sa.TypeDecorator, name) for name in methods
    )
    return not converts or isinstance(decorator, Duration | FiniteFloat | LiteralText | Timestamp)


def _loaded_class(plain: TypeEngine[Any]) -> type[Any]:
    """Return the class of a column's values, or `object` if only the values can tell."""
    if isinstance(plain, sa.types.NullType):
        return object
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
    return any(_can_stand_for(loaded, declared) for declared in _alternatives(hint))


def _can_stand_for(loaded: type[Any], declared: Any) -> bool:
    """Tell whether a loaded value compares as one of the declared type would."""
    origin = get_origin(declared) or declared
    if origin is Literal:
        return any(issubclass(loaded, type(value)) for value in get_args(declared))
    if origin is Any or (loaded, origin) == (int, float) or {loaded, origin} <= _EXACT_NUMBERS:
        return True
    if {loaded, origin} == {date, datetime}:  # One extends the other, but they are never equal.
        return False
    try:
        return issubclass(loaded, origin) or _only_marks(origin, loaded)
    except TypeError:  # a `TypedDict`, a protocol or a type variable
        return issubclass(loaded, dict) or not hasattr(origin, "__total__")


def _only_marks(declared: Any, loaded: Any) -> bool:
    """Tell whether a class has no values of its own, as `class Email(str)` or `EmailStr` has."""
    if NoneType in (declared, loaded) or _is_enum(declared) or is_dataclass(declared):
        return False
    equality = declared.__eq__
    if issubclass(declared, loaded):
        return equality is loaded.__eq__
    return hasattr(declared, "__get_pydantic_core_schema__") and equality is object.__eq__
