"""Tells a query for due rows where to start, so that it skips the rows that were deleted.

While a snapshot is held, as by a backup, PostgreSQL keeps each deleted row in its indexes. A query
for the earliest due row would read all of them. So it starts at the first row that it found last
time. But a row can be committed after later ones have been read, so it also looks back: far and
often while that is cheap, and sparingly while a snapshot is held.
"""

from datetime import datetime, timedelta
from math import inf
from time import monotonic
from typing import Any, NamedTuple

import sqlalchemy as sa

from persistence.columns import Timestamp
from persistence.engine.database import Database
from persistence.engine.errors import AmbiguousDatabaseError
from persistence.engine.marks import EARLIEST_TIME, FULL_SCAN_PAUSE_TO_DURATION_RATIO
from persistence.engine.server import read_oldest_snapshot
from persistence.tables import retries

# Without a snapshot, each query looks this far back, and reads from the beginning this often.
LOOK_BACK = timedelta(seconds=10)
FULL_SCAN_SECONDS = 0.5
# With one, a query looks back by each of these periods once in that period. So it reads a row only
# twice for each, and a row that is late waits at most eight times as long again.
LOOK_BACKS_UNDER_SNAPSHOT = (timedelta(seconds=0.25), timedelta(seconds=2), timedelta(seconds=16))
# The pause between full scans then grows with the work that leaves deleted rows behind.
FULL_SCAN_SECONDS_PER_BATCH = 0.05
MAX_FULL_SCAN_SECONDS = 60.0
SNAPSHOT_CHECK_SECONDS = 0.5
# If no row is due, the position follows the clock at this distance.
IDLE_LAG = timedelta(seconds=1)


class Position(NamedTuple):
    """A place in an index of due times. Many rows may share one time."""

    time: datetime
    row_id: int = 0

    def as_parameters(self, suffix: str = "") -> dict[str, Any]:
        """Return the parameters of the condition that `starts_at` builds."""
        return {f"start_time{suffix}": self.time, f"start_id{suffix}": self.row_id}


BEGINNING = Position(EARLIEST_TIME)


def starts_at(time: sa.Column[Any], suffix: str = "") -> sa.ColumnElement[bool]:
    """Build the condition that a row is at a `Position`, or behind it."""
    start_time = sa.bindparam(f"start_time{suffix}", type_=Timestamp)
    start_id = sa.bindparam(f"start_id{suffix}", type_=sa.BigInteger)
    return sa.tuple_(time, retries.c.id) >= sa.tuple_(start_time, start_id)


class DueScan:
    """Chooses the start of each query for the due commands, or for the due tasks of one type.

    Attributes:
        position: The last query has found no row before it.
    """

    def __init__(self, snapshot: SnapshotWatch) -> None:
        self.position = BEGINNING
        self._snapshot = snapshot
        self._looked_back_at = dict.fromkeys(LOOK_BACKS_UNDER_SNAPSHOT, EARLIEST_TIME)
        self._full_scan_began_at = -inf
        self._full_scan_seconds = 0.0
        self._is_in_full_scan = False
        self._is_busy = False  # The last query has found a due row.

    def begin(self, now: datetime) -> Position:
        """Return the start of the next query. May raise `PersistenceError`."""
        if self._is_busy:  # Otherwise `end` checks, so that a row that has just come need not wait.
            self._snapshot.check_if_due()
        self._is_in_full_scan = monotonic() >= self._full_scan_began_at + self._full_scan_pause()
        if self._is_in_full_scan:
            self._full_scan_began_at = monotonic()
            self._looked_back_at = dict.fromkeys(self._looked_back_at, now)
            return BEGINNING
        since = self._look_back(now) if self._snapshot.is_held else now - LOOK_BACK
        return min(self.position, Position(since))

    def end(self, first: Position | None, now: datetime, *, has_skipped_rows: bool = False) -> None:
        """Note the first row that the query has found. May raise `PersistenceError`.

        The position never passes a skipped row.
        """
        if self._is_in_full_scan:
            self._full_scan_seconds = monotonic() - self._full_scan_began_at
        if first and first.time <= now:
            self._is_busy = True
            self._snapshot.note_work()
        else:
            self._is_busy = False
            self._snapshot.check_if_due()
            first = max(self.position, Position(now - IDLE_LAG))
        self.position = min(self.position, first) if has_skipped_rows else first

    def _full_scan_pause(self) -> float:
        seconds = FULL_SCAN_SECONDS + FULL_SCAN_SECONDS_PER_BATCH * self._snapshot.batch_count
        seconds = min(seconds, MAX_FULL_SCAN_SECONDS)
        return max(seconds, FULL_SCAN_PAUSE_TO_DURATION_RATIO * self._full_scan_seconds)

    def _look_back(self, now: datetime) -> datetime:
        since = now
        for period, last_time in self._looked_back_at.items():
            if not last_time <= now < last_time + period:  # The clock may have stepped back.
                since = min(since, min(last_time, now) - period)
                self._looked_back_at[period] = now
        return since


class SnapshotWatch:
    """Finds out whether a snapshot is held. It asks only while that matters: while rows are due.

    Attributes:
        is_held: What the last check has found.
        batch_count: How many queries have found due rows while the present snapshot was held.
    """

    def __init__(self, database: Database) -> None:
        self._database = database
        self._check_at = 0.0 if database.is_postgresql else inf
        self._has_worked = False
        self._oldest: str | None = None
        self.is_held = False
        self.batch_count = 0

    def note_work(self) -> None:
        self._has_worked = True
        if self.is_held:
            self.batch_count += 1

    def check_if_due(self) -> None:
        if monotonic() >= self._check_at and (self._has_worked or self.is_held):
            self._check()

    def _check(self) -> None:
        self._check_at = monotonic() + SNAPSHOT_CHECK_SECONDS
        self._has_worked = False
        try:
            oldest = read_oldest_snapshot(self._database)
        except AmbiguousDatabaseError:
            # The right to read these views was revoked. That costs only time.
            oldest = None
            self._check_at = inf
        self.is_held = oldest is not None and oldest == self._oldest
        self._oldest = oldest
        if not self.is_held:
            self.batch_count = 0
