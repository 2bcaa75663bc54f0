"""Building blocks for queries: by a list of ids, by component, and in pages of limited size."""

from collections.abc import Iterable
from operator import attrgetter
from typing import Any
from uuid import UUID

import sqlalchemy as sa
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.functions import FunctionElement
from sqlalchemy.types import UserDefinedType

PAGE_BYTES = 8 * 2**20  # of bodies read at a time
# Sorts UUIDs as PostgreSQL does; their own comparison is written in Python.
by_uuid = attrgetter("int")


class _IdsAsText(UserDefinedType[Any]):
    """A list of ids in PostgreSQL's words: the driver would escape each one."""

    cache_ok = True

    def bind_processor(self, dialect: sa.Dialect) -> Any:
        def text(ids: Iterable[UUID | int]) -> str:
            texts = [i.int.to_bytes(16).hex() if isinstance(i, UUID) else str(i) for i in ids]
            return "{" + ",".join(texts) + "}"

        return text


class OneOf(FunctionElement[bool]):
    """The condition that a column has one of the values of a parameter, which is a list."""

    inherit_cache = True

    def __init__(self, column: sa.ColumnElement[Any], parameter: str = "ids") -> None:
        super().__init__(column, sa.bindparam(parameter, type_=_IdsAsText()))


@compiles(OneOf)
def _compile(condition: OneOf, compiler: SQLCompiler, **options: Any) -> str:
    column, parameter = condition.clauses
    values: Any = sa.bindparam(parameter.key, expanding=True)
    return compiler.process(column.in_(values), **options)


@compiles(OneOf, "postgresql")
def _compile_for_postgresql(condition: OneOf, compiler: SQLCompiler, **options: Any) -> str:
    # For many ids the planner may read the whole table. Hiding the ids from it in a subselect, or
    # forcing generic plans, was slower.
    column, parameter = condition.clauses
    array = sa.cast(parameter, sa.ARRAY(column.type))
    return compiler.process(column == sa.any_(array), **options)


def own(table: sa.Table, *columns: Any) -> sa.Select[Any]:
    """Select columns of the rows of a component, which is a parameter."""
    return sa.select(*columns).where(table.c.component == sa.bindparam("component"))


def first_rows(
    table: sa.Table, order: sa.ColumnElement[Any], *conditions: sa.ColumnElement[bool]
) -> sa.Select[Any]:
    """Return the first rows of a component, until their bodies fill `PAGE_BYTES`; at least one."""
    query = own(table, table, order.label("position")).where(*conditions)
    rows = query.order_by(order, table.c.id).limit(sa.bindparam("limit")).subquery()
    before = sa.func.sum(sa.func.length(rows.c.body)).over(
        order_by=(rows.c.position, rows.c.id), rows=(None, -1)
    )
    sized = sa.select(rows, sa.func.coalesce(before, 0).label("before")).subquery()
    return sa.select(sized).where(sized.c.before < PAGE_BYTES).order_by("position", "id")
