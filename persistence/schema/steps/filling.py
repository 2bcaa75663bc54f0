"""Migration steps that give existing rows a value for a new or newly required column."""

from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import Any

import sqlalchemy as sa
from alembic import op

from persistence.columns import metadata
from persistence.schema.column_types import ColumnType, column_types_differ
from persistence.schema.defaults import (
    DefaultValueFactory,
    default_factory_of_column,
    stored_value_as_text,
)
from persistence.schema.steps.altering import SqlDefault, read_column_definition, redefine_column
from persistence.schema.steps.retyping import with_timezone_aware_type
from persistence.schema.steps.rows import (
    MigrationStopped,
    count_rows,
    lock_table_against_writes,
    quote_sql_identifier,
    recompute_column_values,
)


def fill_column(table: str, column: str, column_type: ColumnType, value: Callable[[], Any]) -> None:
    """Give a value to each row in which a column is NULL.

    Args:
        table: The name of the table.
        column: The name of the column.
        column_type: The type of the column, by which the values are written.
        value: Called once for each row, such as `lambda: "black"` or `uuid4`.

    Raises:
        MigrationStopped: A value cannot be stored exactly.
    """
    source = sa.column(column, sa.types.NULLTYPE)
    written_as = with_timezone_aware_type(column_type)
    recompute_column_values(table, source, column, written_as, lambda _: value(), source.is_(None))


def fill_with_class_default(
    table: str,
    column: str,
    column_type: ColumnType,
    *,
    nullable: bool,
    sql_default: SqlDefault | None = None,
) -> None:
    """Fill a new column in a migration by calling its field's `default_factory` for each row.

    This is for factories whose results differ, such as `uuid4` or `date.today`. A factory that
    reads the clock gives the rows the time of the migration. The class is looked up when the
    migration runs, and is needed only if the table has rows. For `SqlDefault.FROM_CLASS`, its
    column's type always converts the default, and so needs its settings, such as a key.

    Args:
        table: The name of the table.
        column: The name of the column, which has been added as nullable.
        column_type: The type of the column.
        nullable: Whether the column allows NULL afterwards.
        sql_default: The default for rows that workers of an older release insert. Without one,
            such a row gets NULL if the column is nullable. Otherwise the command fails.

    Raises:
        MigrationStopped: The table has rows, and the class no longer has this field and default.
    """
    lock_table_against_writes(table)
    if count_rows(table, f"{quote_sql_identifier(column)} IS NULL"):
        field = _find_field(table, column, column_type)
        if field is None:
            raise MigrationStopped(
                f"{table}.{column} needs the default of its field, but the class has changed since"
                " this migration was written. Before this step, add"
                f' `steps.fill_column("{table}", "{column}", TYPE, lambda: VALUE)`'
            )
        fill_column(table, column, field.column_type, field.factory)
    if sql_default is SqlDefault.FROM_CLASS:
        field = _find_field(table, column, column_type)
        default = field.sql_literal() if field else None
    else:
        default = sql_default.sql() if sql_default else None
    definition = read_column_definition(table, column)
    redefine_column(table, column, replace(definition, nullable=nullable, default=default))


@dataclass(frozen=True)
class _FieldWithDefault:
    column_type: ColumnType
    factory: DefaultValueFactory

    def sql_literal(self) -> str | None:
        value = self.factory()
        if value is None:
            return None
        text = stored_value_as_text(self.column_type, value, op.get_bind().dialect)
        escaped = text.replace("'", "''")
        return f"'{escaped}'"


def _find_field(table: str, column: str, column_type: ColumnType) -> _FieldWithDefault | None:
    """Return the field of a column, if the class still has it, with this type and a default."""
    present = metadata.tables[table].c.get(column) if table in metadata.tables else None
    if present is None or column_types_differ(column_type, present.type):
        return None
    factory = default_factory_of_column(present)
    return _FieldWithDefault(present.type, factory) if factory else None


def set_nullable(table: str, column: str, nullable: bool) -> None:
    """Allow or forbid NULL in a column.

    Before you forbid NULL, give the rows a value by `fill_column`, or by an `UPDATE` in
    `op.execute`. An older release cannot create aggregates if a new column is required and has no
    default. So for a rolling update, add the field with a default, and remove the default from the
    class one release later.

    Args:
        table: The name of the table.
        column: The name of the column.
        nullable: Whether the column allows NULL afterwards.

    Raises:
        MigrationStopped: NULL is to be forbidden, and a row has no value.
    """
    lock_table_against_writes(table)
    definition = read_column_definition(table, column)
    if not nullable and (count := count_rows(table, f"{quote_sql_identifier(column)} IS NULL")):
        raise MigrationStopped(
            f"{table}.{column} is required, but {count} row(s) have no value for it. Before this"
            f' step, add `steps.fill_column("{table}", "{column}", TYPE, lambda: VALUE)`'
        )
    if definition.nullable != nullable:
        redefine_column(table, column, replace(definition, nullable=nullable))
