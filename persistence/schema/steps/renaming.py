"""Migration steps that keep data from being lost when a field or an aggregate is renamed."""

import sqlalchemy as sa
from alembic import op

from domain.ids import aggregate_uuid
from persistence.schema.steps.rows import (
    MigrationStopped,
    count_rows,
    lock_table_against_writes,
    quote_sql_identifier,
)
from persistence.table_derivation import plural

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
            " added. If the field was renamed, remove this step and the steps for both columns,"
            " and use `op.alter_column(..., new_column_name=...)` as the comment in this migration"
            " shows. If the values may go, remove only this step"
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

    Let the older release finish its waiting commands first. With integer or text ids, new commands
    would overtake any that still wait under the old name.

    Args:
        old: The former `name` of the entry, or the table name that followed from it.
        new: The new `name` of the entry.
    """
    name = _removed_aggregates_table.c.aggregate_type
    old_names = [old, *_removed_aggregate_types_for_table(old)]
    _rehash_removed_ids(old_names, new)
    op.get_bind().execute(
        sa.update(_removed_aggregates_table).where(name.in_(old_names)).values({name: new})
    )


def _rehash_removed_ids(old_names: list[str], new_name: str) -> None:
    """Recompute the keys of removed integer and text ids, whose hash includes the type's name."""
    connection = op.get_bind()
    removed = sa.table(
        "removed",
        sa.column("aggregate_type", sa.Text),
        sa.column("aggregate_id", sa.Uuid),
        sa.column("integer_id", sa.BigInteger),
        sa.column("text_id", sa.Text),
    )
    stored_columns = {column["name"] for column in sa.inspect(connection).get_columns("removed")}
    has_old_name = sa.or_(*(removed.c.aggregate_type == name for name in old_names))
    for id_column in (removed.c.integer_id, removed.c.text_id):
        if id_column.name not in stored_columns:
            continue  # The component's migration that adds the column may not have run yet.
        query = sa.select(removed.c.aggregate_id, id_column)
        rows = connection.execute(query.where(has_old_name, id_column.is_not(None)))
        keys = [
            {"old_key": old_key, "new_key": aggregate_uuid(new_name, aggregate_id)}
            for old_key, aggregate_id in rows
        ]
        if keys:
            is_row = removed.c.aggregate_id == sa.bindparam("old_key")
            update = removed.update().where(is_row, has_old_name)
            connection.execute(update.values(aggregate_id=sa.bindparam("new_key")), keys)


def _removed_aggregate_types_for_table(table: str) -> list[str]:
    """Return the type names of removed aggregates whose plural is the given table name."""
    names = op.get_bind().scalars(sa.select(_removed_aggregates_table.c.aggregate_type).distinct())
    return [name for name in names if plural(name) == table]
