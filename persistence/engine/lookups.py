"""Conditions for look-ups by id that leave PostgreSQL no way to scan an index.

If the statistics say that a table or a component has no rows, all ways through an index seem to
cost the same, and the planner takes any. So a wrong way must be closed, not just made expensive.
maintainers/decisions/0053-look-ups-by-id.md has the rules.
"""

from collections.abc import Mapping
from typing import Any

import sqlalchemy as sa
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.functions import FunctionElement


class ByKey(FunctionElement[bool]):
    """Conditions on the columns of one index, all of which the search in that index must use.

    Up to version 16, PostgreSQL may search by the first column alone if a later one is compared
    with a list. It never does so inside an OR, so it gets an alternative that no row meets.

    Sort or aggregate the rows in an outer query. Else an index that has their order may be scanned.
    """

    inherit_cache = True

    def __init__(self, table: sa.Table, *conditions: sa.ColumnElement[bool]) -> None:
        never = table.primary_key.columns[0].is_(None)
        super().__init__(sa.and_(*conditions), never)


@compiles(ByKey)
def _compile_plainly(key: ByKey, compiler: SQLCompiler, **options: Any) -> str:
    conditions, _never = key.clauses
    return f"({compiler.process(conditions, **options)})"


@compiles(ByKey, "postgresql")
def _compile_with_alternative(key: ByKey, compiler: SQLCompiler, **options: Any) -> str:
    return f"({compiler.process(sa.or_(*key.clauses), **options)})"


def has_listed_key(
    table: sa.Table, values: Mapping[str, sa.ColumnElement[Any]]
) -> sa.ColumnElement[bool]:
    """Build PostgreSQL's look-up of keys, given the column of another query for each key column."""
    conditions = []
    for name, column in values.items():
        listed = sa.select(column).correlate(None).scalar_subquery()
        conditions.append(table.c[name] == sa.any_(sa.func.array(listed)))
    return ByKey(table, *conditions) if len(conditions) > 1 else conditions[0]
