"""Migration steps that keep data from being lost when a field or an aggregate is renamed."""

import sqlalchemy as sa
from alembic import op

from persistence.mapping import plural
from persistence.schema.steps.rows import (
    MigrationStopped,
    count_rows,
    lock_table_against_writes,
    quote_sql_identifier,
)

_removed_aggregates_table = sa.table("removed", sa.column("aggregate_type", sa.Text()))


def stop_if_values(table: str, column: str) -> None:
    """Stop the migration if a column that it would drop, but may have been renamed, has values.

    Args:
        table: The name of the table.
        column: The name of the column that the migration is about to drop.

    Raises:
        MigrationStopped: The column is not NULL in some row.
    """
    lock_table_against_writes(table)
    exists = any(one["name"] == column for one in sa.inspect(op.get_bind()).get_columns(table))
    if exists and (count := count_rows(table, f"{quote_sql_identifier(column)} IS NOT NULL")):
        raise MigrationStopped(
            f"{table}.{column} would be dropped with {count} value(s), while another column is"
            " added. If the field was renamed, use `op.alter_column(..., new_column_name=...)` as"
            " the comment in this migration shows. If the values may go, delete this step"
        )


def stop_if_rows(table: str) -> None:
    """Stop the migration if the table of an aggregate that may have been renamed still has data.

    Args:
        table: The name of the table that no aggregate uses any more.

    Raises:
        MigrationStopped: The table has rows, or versions of its removed aggregates are stored.
    """
    has_rows = False
    if sa.inspect(op.get_bind()).has_table(table):
        lock_table_against_writes(table)
        has_rows = count_rows(table, "1 = 1") > 0
    if has_rows or _removed_aggregate_types_for_table(table):
        raise MigrationStopped(
            f"The data of {table} would be left behind: no aggregate uses that table any more, and"
            " a new one is created. If the aggregate was renamed, use `op.rename_table` and"
            " `steps.rename_aggregate` as the comment in this migration shows. If not, delete this"
            " step"
        )


def rename_aggregate(old: str, new: str) -> None:
    """Rename an aggregate type in the table that keeps the last versions of removed aggregates.

    Without them, an aggregate that is created again would repeat version numbers. The aggregate's
    own table is renamed by `op.rename_table`.

    Args:
        old: The former `name` of the entry, or the table name that followed from it.
        new: The new `name` of the entry.
    """
    name = _removed_aggregates_table.c.aggregate_type
    old_names = [old, *_removed_aggregate_types_for_table(old)]
    op.get_bind().execute(
        sa.update(_removed_aggregates_table).where(name.in_(old_names)).values({name: new})
    )


def _removed_aggregate_types_for_table(table: str) -> list[str]:
    """Return the type names of removed aggregates whose plural is the given table name."""
    names = op.get_bind().scalars(sa.select(_removed_aggregates_table.c.aggregate_type).distinct())
    return [name for name in names if plural(name) == table]
