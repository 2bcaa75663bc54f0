"""Finds the column at fault when a type refuses a value. SQLAlchemy's error names no column."""

from collections.abc import Iterable, Mapping
from contextlib import suppress
from typing import Any

import sqlalchemy as sa

from persistence.columns import Timestamp


def mark_refusing_column(
    error: sa.exc.StatementError, tables: Iterable[sa.Table], dialect: sa.Dialect
) -> None:
    """Give the error of a write to one of these tables the attribute `refusing_column`."""
    if isinstance(error, sa.exc.DBAPIError) or not isinstance(error.params, list | tuple):
        return
    rows = [row for row in error.params if isinstance(row, Mapping)]
    for table in tables:
        for column in table.columns if table.name in str(error.statement) else ():
            values = [row[column.key] for row in rows if column.key in row]
            if not values and isinstance(column.type, Timestamp):
                values = _default_times(column)
            if _refuses_any(column, values, dialect, type(error.orig)):
                vars(error)["refusing_column"] = f"{table.name}.{column.name}"
                return


def _default_times(column: sa.Column[Any]) -> list[Any]:
    """Compute the times that SQLAlchemy fills in, since its error does not have them."""
    times = []
    for default in (column.default, column.onupdate):
        if isinstance(default, sa.ColumnDefault) and not default.is_clause_element:
            with suppress(Exception):  # The function may need the context of a statement.
                times.append(default.arg(None) if default.is_callable else default.arg)
    return times


def _refuses_any(
    column: sa.ColumnElement[Any], values: list[Any], dialect: sa.Dialect, error_class: type
) -> bool:
    convert = column.type.dialect_impl(dialect).bind_processor(dialect)
    try:
        for value in values:
            if convert:
                convert(value)
    except Exception as error:  # A project's own column type can raise anything.
        return type(error) is error_class
    return False
