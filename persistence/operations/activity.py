"""Count recent commands and dead letters per time interval, for the console's charts."""

from collections import Counter, defaultdict
from datetime import timedelta
from typing import Any

import sqlalchemy as sa

from domain.ids import derive_command_id
from persistence.engine.database import Database
from persistence.engine.paging import prevent_index_use_on_sqlite
from persistence.inbox.results import RETRYING
from persistence.tables import dead_letters, inbox, retries
from persistence.waiting.command import Reason
from persistence.waiting.store import RETRY_TO_INBOX_JOIN_CONDITION

MAX_CHARTED_ROWS = 100_000  # only this many of a table's latest rows are counted

SCHEDULED = "scheduled"  # replaces the status `retrying` of a task, or of a deadline

# The offset makes PostgreSQL look up each key, instead of reading all waiting commands.
_IS_DEADLINE_OR_TASK_CONDITION = sa.exists(
    sa.select(retries.c.id)
    .where(RETRY_TO_INBOX_JOIN_CONDITION, retries.c.reason.in_((Reason.DATE, Reason.TASK)))
    .correlate(inbox)
    .offset(0)
)
# Derived command ids end with a marker. It spares the look-up for deadlines, which can be many.
_DERIVED_ID_ENDING = derive_command_id().hex[-8:]
_IS_UNTRIED_FOLLOW_UP_CONDITION = (inbox.c.attempt == 1) & sa.cast(
    inbox.c.command_id, sa.Text
).endswith(_DERIVED_ID_ENDING)
_COMMAND_STATUS = sa.case(
    (inbox.c.status != RETRYING, inbox.c.status),
    (_IS_UNTRIED_FOLLOW_UP_CONDITION, SCHEDULED),
    (_IS_DEADLINE_OR_TASK_CONDITION, SCHEDULED),
    else_=inbox.c.status,
).label("status")

# The series that can be counted: a time column, and the column by which the counts are split.
COMMAND_TIME_AND_STATUS_COLUMNS = (inbox.c.recorded_at, _COMMAND_STATUS)
DEAD_LETTER_TIME_AND_KIND_COLUMNS = (dead_letters.c.died_at, dead_letters.c.kind)


def count_per_interval(
    database: Database,
    component: str,
    series: tuple[Any, Any],
    interval_seconds: float,
    interval_count: int,
) -> dict[int, Counter[str]]:
    """Count commands by status, or dead letters by kind, in each of the latest time intervals.

    Returns:
        The counts by the number of the interval; 0 is the latest one.
    """
    time_column, category_column = series
    now = database.now()
    component_column = prevent_index_use_on_sqlite(
        database.engine.dialect, time_column.table.c.component
    )
    start = now - timedelta(seconds=interval_seconds * interval_count)
    latest_rows = (
        sa.select(time_column, category_column)
        .where(component_column == component, time_column > start)
        .order_by(time_column.desc())
        .limit(MAX_CHARTED_ROWS)
        .subquery()
    )
    row_time, row_category = latest_rows.c
    age_seconds = now.timestamp() - sa.extract("epoch", row_time)
    interval = sa.func.floor(age_seconds / interval_seconds)
    query = sa.select(interval, row_category, sa.func.count()).group_by(interval, row_category)
    counts: dict[int, Counter[str]] = defaultdict(Counter)
    for intervals_ago, category, count in map(tuple, database.read(query)):
        index = min(max(int(intervals_ago), 0), interval_count - 1)
        counts[index][category] += count
    return counts
