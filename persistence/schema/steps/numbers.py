"""The migration step that changes an integer or decimal column's type, precision or scale."""

import re
from dataclasses import replace
from decimal import Decimal
from fractions import Fraction
from math import ceil, floor

import sqlalchemy as sa

from persistence.columns.decimals import ScaledIntegerDecimalType
from persistence.engine.row_encoding import unwrap_type_decorators
from persistence.schema.column_types import (
    ColumnType,
    NumberFormat,
    exact_number_format_of_type,
    number_format,
)
from persistence.schema.steps.altering import read_column_definition, redefine_column
from persistence.schema.steps.rows import (
    MigrationStopped,
    count_rows,
    is_sqlite,
    lock_table_against_writes,
    quote_sql_identifier,
)

_INT64_DIGITS = 19  # of a 64-bit integer
_SQL_NUMBER_LITERAL_PATTERN = re.compile(r"\(?'?(-?\d+(?:\.\d+)?)'?\)?(?:::[\w ]+)?")


def change_number(table: str, column: str, *, old: ColumnType, new: ColumnType) -> None:
    """Change the type of an integer or decimal column, and keep every value.

    The column's default is converted too, or dropped if it does not fit the new type.
    The table is locked while the step runs. `digits` includes the places, so more places with the
    same `digits` leave less room before the decimal point.

    On PostgreSQL, an older release can work with a wider decimal column. Stop it before you narrow
    a column, or change between `int` and `Decimal`: a process checks its columns only at the
    start, and PostgreSQL rounds the values that it writes.

    SQLite stores a decimal as an integer count of its smallest unit, such as cents. If the places
    change while an older release runs, that release stops reading and writing, and its commands
    wait. The step does not convert a `CHECK` constraint that compares the column with a number
    other than 0.

    Args:
        table: The name of the table.
        column: The name of the column.
        old: The present type: an integer type or `ExactDecimal`. It gives the stored places on
            SQLite if the column is a `BIGINT`, which does not record them. `new migration` takes
            them from the earlier migrations. Correct `old` if the stored integers have another
            unit, for example because you have multiplied them in SQL.
        new: The new type: an integer type or `ExactDecimal`.

    Raises:
        MigrationStopped: A stored value would be rounded, or is too large for the new type.
    """
    old_format = number_format(old)
    new_format = exact_number_format_of_type(new)
    if old_format is None or new_format is None:
        raise MigrationStopped(
            f"{table}.{column}: change_number takes integers and ExactDecimal; use convert_column"
        )
    lock_table_against_writes(table)
    definition = read_column_definition(table, column)
    name = quote_sql_identifier(column)
    if is_sqlite():
        recorded = re.fullmatch(r"DECIMAL_INT\(\d+, ?(\d+)\)", definition.type)
        stored_places = int(recorded[1]) if recorded else old_format.places
        factor = Fraction(10) ** (new_format.places - stored_places)
        misfit = _sqlite_value_does_not_fit_sql(name, factor, new_format)
        values = f"{name} * {factor.numerator} / {factor.denominator}"
        if isinstance(unwrap_type_decorators(new), sa.Integer) and (stored_places or recorded):
            # A release that still has the decimal would take a BIGINT for its own column.
            new = new.with_variant(ScaledIntegerDecimalType(_INT64_DIGITS, 0), "sqlite")
    else:
        factor = Fraction(10) ** new_format.places
        misfit = _postgresql_value_does_not_fit_sql(name, new_format)
        values = None
    if count := count_rows(table, misfit):
        raise MigrationStopped(
            f"{table}.{column} cannot be converted: {count} stored value(s) would be rounded or are"
            " too large for the new type. Choose a wider type, or correct these values first"
        )
    default = _rescale_column_default(definition.default, factor, new_format, f"{table}.{column}")
    redefine_column(table, column, replace(definition.with_type(new), default=default), values)


def _sqlite_value_does_not_fit_sql(name: str, factor: Fraction, new: NumberFormat) -> str:
    """Return a SQLite condition that matches numbers which the new type would round or not hold."""
    limits = NumberFormat.of_integer(64)
    lowest = max(ceil(new.lowest / factor), limits.lowest)
    highest = min(floor(new.highest / factor), limits.highest)
    return (
        f"typeof({name}) NOT IN ('integer', 'null') OR {name} % {factor.denominator} <> 0"
        f" OR {name} NOT BETWEEN {lowest} AND {highest}"
    )


def _postgresql_value_does_not_fit_sql(name: str, new: NumberFormat) -> str:
    units = f"{name}::numeric * {10**new.places}"
    return f"{units} <> trunc({units}) OR {units} NOT BETWEEN {new.lowest} AND {new.highest}"


def _rescale_column_default(
    default: str | None, factor: Fraction, new: NumberFormat, place: str
) -> str | None:
    """Convert a column's SQL default to a new number type; return None if it does not fit."""
    if default is None:
        return None
    constant = _SQL_NUMBER_LITERAL_PATTERN.fullmatch(default)
    if constant is None:
        if is_sqlite() and factor != 1:
            raise MigrationStopped(f"The default of {place} is not a number: drop it first")
        return default
    units = Fraction(constant[1]) * factor
    if units.denominator != 1 or not new.lowest <= units <= new.highest:
        return None
    return str(units) if is_sqlite() else format(Decimal(f"{int(units)}E-{new.places}"), "f")
