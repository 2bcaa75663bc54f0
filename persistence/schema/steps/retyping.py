"""The migration step that changes a column's type, converting values with a Python function."""

from collections.abc import Callable
from dataclasses import replace
from typing import Any

import sqlalchemy as sa
from alembic import op

from persistence.columns import Timestamp
from persistence.schema.column_types import ColumnType, content_kind_of_text_column
from persistence.schema.steps.altering import read_column_definition, redefine_column
from persistence.schema.steps.rows import (
    MigrationStopped,
    check_deferred_constraints,
    quote_sql_identifier,
    recompute_column_values,
    run_sql,
)

_CONVERSION_TEMP_COLUMN = "_converted_value"


def convert_column(
    table: str,
    column: str,
    *,
    old: ColumnType,
    new: ColumnType,
    convert: Callable[[Any], Any] | None,
) -> None:
    """Change the type of a column, and convert each value in Python.

    NULL stays NULL. Indexes and constraints stay. The column's default is dropped, because it is a
    value of the old type.

    Args:
        table: The name of the table.
        column: The name of the column.
        old: The present type, by which the values are read.
        new: The new type, by which the results are written.
        convert: Returns the new value for an old one. Enums and value objects are text here: the
            member's value, or JSON. If the text stays the same, pass `str`. With None, the step
            stops and asks for a function, even if the table is empty.

    Raises:
        MigrationStopped: There is no function, it has raised, or a result cannot be stored exactly.
            In the last two cases, the message names the row.

    Example:
        ```python
        steps.convert_column(
            "orders", "due", old=steps.TextOf("str"), new=sa.Date(), convert=date.fromisoformat
        )
        ```
    """
    if convert is None:
        raise MigrationStopped(
            f"The type of {table}.{column} has changed, and its values need converting. In this"
            " migration, replace `convert=None` by a function that returns the new value for an old"
            f" one, such as {_example_of_conversion(old, new)}"
        )
    definition = replace(read_column_definition(table, column), default=None)
    check_deferred_constraints(table)
    op.add_column(table, sa.Column(_CONVERSION_TEMP_COLUMN, new))
    source = sa.column(column, with_timezone_aware_type(old))
    recompute_column_values(
        table,
        source,
        _CONVERSION_TEMP_COLUMN,
        with_timezone_aware_type(new),
        convert,
        source.is_not(None),
    )
    redefine_column(table, column, definition.with_type(new), _CONVERSION_TEMP_COLUMN)
    run_sql(f"ALTER TABLE {quote_sql_identifier(table)} DROP COLUMN {_CONVERSION_TEMP_COLUMN}")


def _example_of_conversion(old: ColumnType, new: ColumnType) -> str:
    # With `str`, the text "12.50" would become a number, and a JSON string would keep its quotes.
    match content_kind_of_text_column(old), content_kind_of_text_column(new):
        case "str" | "enum" | None, "JsonValue":
            return "`convert=json.dumps`, unless the old values are the text of JSON already"
        case "JsonValue", "str" | "enum":
            return "`convert=json.loads` if all values are texts"
    return "`convert=date.fromisoformat`, or `convert=str` to keep the text"


def with_timezone_aware_type(column_type: ColumnType) -> ColumnType:
    """Replace a zoned `DateTime` column type by `Timestamp`, so that SQLite keeps the time zone."""
    is_timestamp = isinstance(column_type, sa.DateTime) and column_type.timezone
    return Timestamp() if is_timestamp else column_type
