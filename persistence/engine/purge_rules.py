"""Rules and statements for deleting rows whose retention period has passed."""

from datetime import timedelta
from typing import Any, NamedTuple

import sqlalchemy as sa

from persistence.engine.marks import EARLIEST_TIME
from persistence.inbox.results import RETRYING
from persistence.tables import inbox

# An operation that has reported no progress for this long counts as abandoned.
OPERATION_ABANDONED_AFTER = timedelta(minutes=2)
# Beyond this difference, one of two clocks must be wrong.
MAX_CLOCK_DIFFERENCE = timedelta(hours=1)
_FINISHED_COMMAND_CONDITION = sa.and_(
    inbox.c.component == sa.bindparam("own"),
    inbox.c.status != RETRYING,
    inbox.c.recorded_at >= sa.bindparam("since", EARLIEST_TIME),
)
# The times of the oldest finished command and of the newest row in the inbox.
SELECT_INBOX_TIME_SPAN = sa.select(
    sa.select(sa.func.min(inbox.c.recorded_at))
    .where(_FINISHED_COMMAND_CONDITION)
    .scalar_subquery(),
    # The newest row may be any component's, because only its time matters.
    sa.select(sa.func.max(inbox.c.recorded_at)).scalar_subquery(),
)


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


_SELECT_EXPIRED_COMMAND_IDS = (
    sa.select(inbox.c.command_id)
    .where(_FINISHED_COMMAND_CONDITION, inbox.c.recorded_at < sa.bindparam("border"))
    .order_by(inbox.c.recorded_at)
    .limit(sa.bindparam("limit"))
)
DELETE_EXPIRED_COMMANDS = (
    inbox.delete()
    .where(
        inbox.c.component == sa.bindparam("own"),
        inbox.c.command_id.in_(_SELECT_EXPIRED_COMMAND_IDS),
    )
    .returning(inbox.c.recorded_at)
)
INBOX_PURGE_RULE = PurgeRule((DELETE_EXPIRED_COMMANDS,), initial_mark=EARLIEST_TIME)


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


class WrongClockSuspicion(NamedTuple):
    """A sign that the system clock is wrong, which postpones the purge of old inbox rows.

    Attributes:
        reason: The explanation for the log.
        is_temporary: Whether the purge goes ahead anyway after a while.
    """

    reason: str
    is_temporary: bool
