"""Finds the column at fault when a type refuses a value. SQLAlchemy's error names no column."""

from collections.abc import Iterable, Mapping
from typing import Any

import sqlalchemy as sa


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
            if _refuses_any(column, values, dialect, type(error.orig)):
                vars(error)["refusing_column"] = f"{table.name}.{column.name}"
                return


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
