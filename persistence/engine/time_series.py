"""Counts the recent rows of a table per time interval, for the console's charts."""

from collections import Counter, defaultdict
from datetime import timedelta
from typing import Any, NamedTuple

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.paging import prevent_index_use_on_sqlite

MAX_CHARTED_ROWS = 100_000  # only this many of a table's latest rows are counted


class TimeSeries(NamedTuple):
    """The time column of a table, and the expression by which its counts are split."""

    time: sa.Column[Any]
    category: sa.ColumnElement[Any]


def count_per_interval(
    database: Database,
    component: str,
    series: TimeSeries,
    interval_seconds: float,
    interval_count: int,
) -> dict[int, Counter[str]]:
    """Count the rows of a series by category, in each of the latest time intervals.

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
