"""The column that stores the id of an aggregate: its type, and the order of its values."""

from typing import Any
from uuid import UUID

import sqlalchemy as sa
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.functions import FunctionElement

from domain.ids import AggregateId, AggregateIdType
from domain.introspection.keys import declared_id_type


def id_type_of_dto(dto_class: type[Any], id_column: object = None) -> AggregateIdType:
    """Return the type of a DTO's id. A UUID column takes precedence over the annotation.

    Args:
        dto_class: The class of the DTO.
        id_column: The column of its id, if the class may not be mapped yet.
    """
    mapper = sa.inspect(dto_class, raiseerr=False)
    if mapper is not None:
        id_column = mapper.columns.get("id")
    if isinstance(id_column, sa.Column) and getattr(id_column.type, "as_uuid", False):
        return UUID
    return declared_id_type(dto_class)


def in_id_order(id_column: sa.ColumnElement[Any]) -> sa.ColumnElement[Any]:
    """Return an id column for `ORDER BY` and `>`, with an order that no collation changes."""
    return _ByCodePoint(id_column) if isinstance(id_column.type, sa.String) else id_column


def id_sort_key(aggregate_id: AggregateId) -> Any:
    """Return the key that sorts ids of one type in the order of `in_id_order`."""
    # Integers sort as PostgreSQL sorts UUIDs, and faster than UUIDs do here.
    return aggregate_id.int if isinstance(aggregate_id, UUID) else aggregate_id


class _ByCodePoint(FunctionElement[str]):
    """A text column that is compared by code point."""

    inherit_cache = True
    type = sa.Text()


@compiles(_ByCodePoint)
def _compile_unchanged(element: _ByCodePoint, compiler: SQLCompiler, **options: Any) -> str:
    (column,) = element.clauses
    return compiler.process(column, **options)  # SQLite has this order by default.


@compiles(_ByCodePoint, "postgresql")
def _compile_with_collation(element: _ByCodePoint, compiler: SQLCompiler, **options: Any) -> str:
    (column,) = element.clauses
    return f'{compiler.process(column, **options)} COLLATE "C"'
