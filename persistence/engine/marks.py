"""Low-water marks, which let a query for the oldest rows skip rows that were deleted.

While any transaction is open, PostgreSQL keeps the rows that were deleted since it began. A query
for the oldest row would read all of them, unless it starts at a mark.
"""

from collections.abc import Callable, Sequence
from datetime import UTC, datetime
from time import monotonic
from typing import Any, TypeVar

import sqlalchemy as sa

# A full scan ignores the mark. The pause between two of them is at least this long, and at least
# this multiple of the time that the last one took.
FULL_SCAN_INTERVAL_SECONDS = 5.0
FULL_SCAN_PAUSE_TO_DURATION_RATIO = 20
MIN_IDS_TO_ADVANCE_LOW_WATER_MARK = 2000  # A mark of ids is only raised by this many ids or more.
EARLIEST_TIME = datetime(1, 1, 1, tzinfo=UTC)  # the initial value of a mark of times

# The open transactions that have written to `table`, on PostgreSQL. A writer locks the table before
# it draws an id, and holds the lock until it ends.
SELECT_OPEN_WRITERS = sa.text(
    "SELECT virtualtransaction FROM pg_locks WHERE relation = CAST(:table AS regclass)"
    " AND database = (SELECT oid FROM pg_database WHERE datname = current_database())"
    " AND mode = 'RowExclusiveLock'"
)

Result = TypeVar("Result")


class ScanStart[Value]:
    """The id or time (`value`) at which a query for a table's oldest rows starts to scan."""

    def __init__(self, lowest: Value) -> None:
        self.value = self._lowest = lowest
        self._next_full_scan_at = 0.0

    def scan(self, read: Callable[[Value], Result]) -> Result:
        """Run the query `read` from the saved position, or from the start if a full scan is due."""
        started_at = monotonic()
        if started_at < self._next_full_scan_at:
            return read(self.value)
        result = read(self._lowest)
        ended_at = monotonic()
        self._next_full_scan_at = ended_at + max(
            FULL_SCAN_INTERVAL_SECONDS, FULL_SCAN_PAUSE_TO_DURATION_RATIO * (ended_at - started_at)
        )
        return result


class LowWaterMark(ScanStart[int]):
    """A self-advancing scan start id, which stays below every present or future id of a table.

    A lower id may be committed after a higher one. So the mark rises to the lowest id found only
    after all transactions that were writing at that time have ended, and another query has found no
    lower id. The periodic full scan finds any id that is below the mark nevertheless.
    """

    def __init__(self, open_writers: Callable[[], set[str]]) -> None:
        """Start the scan at id 0. `open_writers` lists the transactions that write to the table."""
        super().__init__(0)
        self._open_writers = open_writers
        self._candidate_mark: int | None = None
        self._awaited_writers: set[str] = set()

    def read_and_advance(self, read: Callable[[int], Sequence[Any]]) -> Sequence[Any]:
        """Fetch the rows above the low-water mark with `read`, and move the mark when it is safe.

        The rows must have an `id`, and be sorted by it.
        """
        rows = self.scan(read)
        below_first_id = rows[0].id - 1 if rows else None
        if below_first_id is not None and below_first_id < self.value:
            # A full scan has found a row below the mark.
            self.value = below_first_id
            self._candidate_mark = None
        elif self._candidate_mark is None:
            if (
                below_first_id is not None
                and below_first_id - self.value >= MIN_IDS_TO_ADVANCE_LOW_WATER_MARK
            ):
                self._awaited_writers = self._open_writers()
                self._candidate_mark = below_first_id
        elif self._awaited_writers:
            # When all of them have ended, the next query decides.
            self._awaited_writers &= self._open_writers()
        else:
            self.value = self._candidate_mark
            if below_first_id is not None:
                self.value = min(self.value, below_first_id)
            self._candidate_mark = None
        return rows
