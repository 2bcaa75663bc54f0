"""Checks that a DTO fits its tables, and has its values checked before they are written."""

from collections.abc import Iterator
from dataclasses import fields, is_dataclass
from decimal import Decimal
from functools import cache
from typing import Any
from uuid import UUID

import sqlalchemy as sa
from sqlalchemy.dialects.sqlite import dialect as sqlite
from sqlalchemy.exc import SQLAlchemyError
from sqlalchemy.orm import Mapper
from sqlalchemy.orm.attributes import instance_state
from sqlalchemy.orm.exc import UnmappedClassError

from domain.introspection.annotations import (
    parse_annotation,
    qualified_class_name,
    resolve_field_annotation,
)
from persistence.aggregates.id_columns import id_type_of_dto
from persistence.columns import FiniteFloat, metadata
from persistence.engine.errors import MappingError
from persistence.engine.row_encoding import unwrap_type_decorators
from persistence.engine.statements import is_expression
from persistence.engine.time_zones import has_local_zone
from persistence.engine.value_checks import (
    enable_column_value_check,
    get_value_check_of_column,
    is_plain_numeric,
)

_EXACT_COLLATIONS = (None, "C", "POSIX", "BINARY")
_EXACT_DECIMAL_ADVICE = "use Decimal and a column ExactDecimal(digits, places)"


@cache
def check_dto_table_mapping(dto_class: type[Any]) -> None:
    """Raise `MappingError` if a DTO's fields and columns do not match, or would round numbers."""
    root: Mapper[Any] | None = sa.inspect(dto_class, raiseerr=False)
    if root is None:
        raise MappingError(f"{dto_class.__qualname__} is not mapped to a table")
    dto_name = qualified_class_name(dto_class)
    try:
        root.registry.configure(cascade=True)
    except SQLAlchemyError as error:  # A relationship is invalid.
        is_unmapped = isinstance(error, UnmappedClassError)
        hint = ": name it in `parts` of its Mapping" if is_unmapped else ""
        raise MappingError(f"{dto_name} cannot be mapped: {error.args[0]}{hint}") from error
    for name in ("id", "version"):
        if name not in root.attrs:
            raise MappingError(f"{dto_name} has no column {name!r}, which every aggregate has")
    _check_id_column(dto_class, root.column_attrs["id"].columns[0].type)
    _check_foreign_id_is_unique(dto_class, root.base_mapper.column_attrs["id"].columns[0])
    for mapper in walk_mappers(root, set()):
        _check_columns_have_fields(mapper, is_part=mapper is not root)
        for name, column in mapped_columns(mapper):
            _check_column_does_not_round(mapper.class_, name, column)


def _check_id_column(dto_class: type[Any], column_type: Any) -> None:
    """Raise `MappingError` unless the id's column holds the DTO's type of id exactly."""
    kept = f"{qualified_class_name(dto_class)}.id is kept as {column_type!r}"
    id_type = id_type_of_dto(dto_class)
    is_text_or_integer = isinstance(column_type, sa.String | sa.Integer)
    if id_type is UUID and (is_text_or_integer or not getattr(column_type, "as_uuid", True)):
        raise MappingError(
            f"{kept}, and no UUID finds it: use Uuid, or declare the id as the column has it"
        )
    if id_type is int and not isinstance(column_type, sa.Integer):
        raise MappingError(f"{kept}, and no int finds it: use BigInteger")
    if id_type is str and not _compares_text_exactly(column_type):
        raise MappingError(f"{kept}, which does not compare text exactly: use Text")


def _check_foreign_id_is_unique(dto_class: type[Any], column: Any) -> None:
    """Raise `MappingError` if several rows of a table that others migrate can have one id."""
    table = column.table
    if table.metadata is metadata:
        return
    keys = [table.primary_key, *(index for index in table.indexes if index.unique)]
    keys += [each for each in table.constraints if isinstance(each, sa.UniqueConstraint)]
    if all(key.columns.keys() != [column.key] for key in keys):
        raise MappingError(
            f"{qualified_class_name(dto_class)}.id is kept in {column}, which is not unique by"
            " itself: name a unique column in `properties`"
        )


def _compares_text_exactly(column_type: Any) -> bool:
    """Tell whether a column type is text that is neither padded nor compared without case."""
    is_plain_text = type(column_type) in (
        sa.Text,
        sa.TEXT,
        sa.String,
        sa.VARCHAR,
        sa.Unicode,
        sa.UnicodeText,
    )
    return is_plain_text and column_type.collation in _EXACT_COLLATIONS


def _check_column_does_not_round(dto_class: type[Any], name: str, column: sa.Column[Any]) -> None:
    """Raise `MappingError` if the column would round the numbers of the attribute `name`."""
    place = f"{qualified_class_name(dto_class)}.{name}"
    stored_as = unwrap_type_decorators(column.type.dialect_impl(sqlite()))
    may_round = isinstance(stored_as, sa.Numeric | sa.Float)
    field = getattr(dto_class, "__dataclass_fields__", {}).get(name)
    if field is not None and may_round and column.table.metadata is not metadata:
        _check_foreign_number_column(dto_class, name, column)
        return
    if field is None:  # such as a column of a composite
        is_float = isinstance(column.type, FiniteFloat)
    elif may_round:
        is_float = parse_annotation(resolve_field_annotation(dto_class, name)).type is float
    else:  # annotations stay unresolved: a table that is written in full does not need them
        is_float = field.type in (float, float | None, "float", "float | None")
    declared = unwrap_type_decorators(column.type)
    holds_floats = isinstance(declared, sa.Double) and not declared.asdecimal
    if is_float and not holds_floats:
        raise MappingError(
            f"{place} is a float, and is kept as {column.type!r}: use a column FiniteFloat, or"
            " for amounts Decimal and a column ExactDecimal(digits, places)"
        )
    if may_round and not is_float:
        kept = f"{place} is kept as {column.type!r}"
        raise MappingError(f"{kept}, which a database may round: {_EXACT_DECIMAL_ADVICE}")


def _check_foreign_number_column(dto_class: type[Any], name: str, column: sa.Column[Any]) -> None:
    """Raise `MappingError` if a column that others migrate would round the numbers of its field.

    It needs none of our types. The start compares it with the database.
    """
    field_type = parse_annotation(resolve_field_annotation(dto_class, name)).type
    declared: Any = unwrap_type_decorators(column.type)
    gives_decimals = getattr(declared, "asdecimal", False)
    if is_plain_numeric(column.type):
        is_decorated = declared is not column.type
        is_exact = gives_decimals and (field_type is Decimal or is_decorated)
        is_exact = is_exact and field_type is not float
    else:
        has_double_precision = type(declared) in (sa.Float, sa.FLOAT) and not declared.precision
        is_double = isinstance(declared, sa.Double) or has_double_precision
        is_exact = field_type is float and is_double and not gives_decimals
    if not is_exact:
        raise MappingError(
            f"{qualified_class_name(dto_class)}.{name} is kept as {column.type!r}, which may round"
            " it: a Numeric column needs a Decimal, and a float needs double precision"
        )


def _check_columns_have_fields(mapper: Mapper[Any], *, is_part: bool) -> None:
    """Raise `MappingError` if a mapped column has no field in the dataclass."""
    if not is_dataclass(mapper.class_):
        return  # Only a dataclass declares its fields.
    dto_name = qualified_class_name(mapper.class_)
    names = {field.name for field in fields(mapper.class_)}
    if mapper.composites or mapper.inherits or mapper.polymorphic_on is not None:
        return  # Columns and fields do not correspond one to one.
    may_have_foreign_keys = is_part or mapper.relationships
    for name, column in mapped_columns(mapper):
        is_set_by_database = column.computed is not None or (
            may_have_foreign_keys and column.foreign_keys
        )
        if name not in names and not is_set_by_database:
            raise MappingError(
                f"{dto_name} has no field {name!r} for a column of {mapper.local_table}"
            )


def mapped_columns(mapper: Mapper[Any]) -> Iterator[tuple[str, sa.Column[Any]]]:
    """Yield each attribute that is stored in a column of a table, with that column."""
    for attribute in mapper.column_attrs:
        if isinstance(column := attribute.columns[0], sa.Column):
            yield attribute.key, column


def walk_mappers(mapper: Mapper[Any], seen: set[Mapper[Any]]) -> Iterator[Mapper[Any]]:
    """Yield an ORM mapper and, recursively, those of its related classes and subclasses, once.

    Raises:
        MappingError: A relationship cannot be loaded together with its aggregate.
    """
    if mapper in seen:
        return
    seen.add(mapper)
    yield mapper
    for relationship in mapper.relationships:
        if relationship.lazy in ("dynamic", "write_only"):
            raise MappingError(
                f"{qualified_class_name(mapper.class_)}.{relationship.key} is read later"
                f" (lazy={relationship.lazy!r}); an aggregate is loaded whole: leave that out"
            )
        yield from walk_mappers(relationship.mapper, seen)
    for subclass in mapper.self_and_descendants:
        yield from walk_mappers(subclass, seen)


@cache
def enable_value_checks_before_write(dto_class: type[Any]) -> None:
    """Register checks that validate each column of a DTO and its child objects before a write."""
    for mapper in walk_mappers(sa.inspect(dto_class), set()):
        for name, column in mapped_columns(mapper):
            enable_column_value_check(column, f"{qualified_class_name(mapper.class_)}.{name}")
        for event in ("before_insert", "before_update"):
            if not sa.event.contains(mapper, event, _check_orm_values_before_write):
                sa.event.listen(mapper, event, _check_orm_values_before_write)


def _check_orm_values_before_write(
    mapper: Mapper[Any], connection: sa.Connection, dto: object
) -> None:
    """Check the values that the ORM is about to write. May raise `StatementRefused`."""
    values = vars(dto)
    state = instance_state(dto)
    assigned = state.committed_state if state.persistent else values
    converts_utc = has_local_zone(connection)
    for name, column in _columns_by_field(mapper).items():
        if name not in values or name not in assigned:
            continue
        check = get_value_check_of_column(
            column, connection.dialect.name, converts_utc=converts_utc
        )
        if check and not is_expression(values[name]):
            values[name] = check.apply(values[name])


@cache
def _columns_by_field(mapper: Mapper[Any]) -> dict[str, sa.Column[Any]]:
    return dict(mapped_columns(mapper))
