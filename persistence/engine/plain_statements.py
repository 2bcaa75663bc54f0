"""Recognises the commonest statements of handlers, which SQLAlchemy can run by a shorter way.

Its public descriptions of a statement take longer than the shortcut saves. So this reads private
attributes, and leaves a statement alone unless they are exactly as expected.
"""

from functools import lru_cache
from typing import Any

import sqlalchemy as sa

from persistence.engine.bulk import RowValues
from persistence.engine.row_encoding import MAX_CACHED_STATEMENTS

# Each further clause or option adds an attribute.
_ATTRIBUTES_OF_PLAIN_INSERT = {"table", "_values", "_propagate_attrs"}


def split_plain_insert(statement: Any) -> tuple[sa.Insert, RowValues] | None:
    """Split `insert(table).values(…)` into a reusable statement and its values, or return None.

    SQLAlchemy computes the cache key of a reused statement only once.
    """
    if type(statement) is not sa.Insert or not isinstance(statement.table, sa.Table):
        return None
    attributes = vars(statement)
    if "_values" not in attributes or not attributes.keys() <= _ATTRIBUTES_OF_PLAIN_INSERT:
        return None
    values = {}
    for column, parameter in attributes["_values"].items():
        is_plain_value = type(parameter) is sa.BindParameter and vars(parameter).get("_is_crud")
        if not (
            is_plain_value
            and (isinstance(column, str) or statement.table.c.contains_column(column))
        ):
            return None
        values[column if isinstance(column, str) else column.key] = parameter.value
    insert, column_keys = _build_insert(statement.table)
    # Among the parameters of an execution, SQLAlchemy would ignore a misspelt column.
    return (insert, values) if values.keys() <= column_keys else None


def selects_only_columns(statement: Any) -> bool:
    """Tell whether a statement is a `select` that returns no ORM object."""
    if type(statement) is not sa.Select:
        return False
    columns = vars(statement).get("_raw_columns", [None])
    return all(isinstance(column, sa.ColumnElement) for column in columns)


@lru_cache(MAX_CACHED_STATEMENTS)
def _build_insert(table: sa.Table) -> tuple[sa.Insert, frozenset[str]]:
    """Return the INSERT without values and without the ORM's marks, and its columns' keys."""
    return table._deannotate().insert(), frozenset(table.columns.keys())
