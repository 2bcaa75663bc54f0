"""The form in which each subject offers the statements that delete its expired rows."""

from typing import Any, NamedTuple

import sqlalchemy as sa

from persistence.engine.marks import EARLIEST_TIME


class PurgeRule(NamedTuple):
    """Describes how the expired rows of one table are deleted, a limited number at a time.

    Attributes:
        statements: The statements to run in order. The last one deletes, and returns each row's id
            or time; the highest becomes the next mark. They get the parameters `own` (the
            component), `since` (the mark), `border` (the time before which rows have expired),
            `lately` (the time before which a silent operation counts as abandoned) and `limit`.
        initial_mark: The value of `since` for a scan of the whole table.
        limit: The maximum number of rows to delete at a time.
        on_postgresql: The statements to run instead on PostgreSQL, if they differ.
    """

    statements: tuple[Any, ...]
    initial_mark: Any = 0
    limit: int = 1000
    on_postgresql: tuple[Any, ...] = ()


def small_table_purge_rule(time_column: sa.Column[Any]) -> PurgeRule:
    """Build a rule that deletes all expired rows of a small table in one statement."""
    conditions = (
        time_column.table.c.component == sa.bindparam("own"),
        time_column < sa.bindparam("border"),
    )
    return PurgeRule(
        (time_column.table.delete().where(*conditions).returning(time_column),),
        initial_mark=EARLIEST_TIME,
    )


def select_expired_ids(table: sa.Table, time_column: sa.Column[Any]) -> sa.Select[Any]:
    """Build a SELECT of the ids of the next rows to purge, whose retention period has passed."""
    # Ids rise roughly with time, so the query need not read more rows than it may delete.
    conditions = table.c.component == sa.bindparam("own"), table.c.id > sa.bindparam("since")
    query = (
        sa.select(table.c.id, time_column.label("moment")).where(*conditions).order_by(table.c.id)
    )
    first_rows = query.limit(sa.bindparam("limit")).subquery()
    return sa.select(first_rows.c.id).where(first_rows.c.moment < sa.bindparam("border"))
