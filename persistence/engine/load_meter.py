"""Measures the raw rows of a batch's aggregates, before they become objects of many times that."""

import sqlite3
from itertools import repeat
from operator import length_hint
from typing import Any

from persistence.engine.errors import TooMuchLoaded

MAX_LOADED_BYTES = 8_000_000
_BYTES_OF_ROW = 200  # Even a tiny child row becomes an object of the ORM.


class LoadMeter:
    """Adds up the results of queries.

    Args:
        has_limit: Whether to raise `TooMuchLoaded` above its share of `MAX_LOADED_BYTES`.
        share: Less than 1 if other transactions run at the same time.
    """

    def __init__(self, *, has_limit: bool, share: float = 1) -> None:
        self._max_bytes = share * MAX_LOADED_BYTES
        self._has_limit = has_limit
        self._byte_count = 0

    @property
    def has_room_for_twice(self) -> bool:
        return 2 * self._byte_count < self._max_bytes

    def measure(self, cursor: Any) -> None:
        """Take the cursor of a statement whose rows are not fetched yet."""
        if isinstance(cursor, sqlite3.Cursor):
            cursor.row_factory = self._measure_sqlite_row
            return
        try:
            self._measure_postgresql_result(cursor.pgresult)
        except TooMuchLoaded:
            # The error's traceback would keep the rows in memory during the next attempts.
            cursor.pgresult.clear()
            raise

    def _measure_postgresql_result(self, result: Any) -> None:
        self._add(_BYTES_OF_ROW * result.ntuples)
        for column in range(result.nfields):
            if result.fsize(column) < 0:  # Its values vary in length.
                values = map(result.get_value, range(result.ntuples), repeat(column))
                self._add(sum(map(length_hint, values)))

    def _measure_sqlite_row(self, _cursor: object, row: tuple[Any, ...]) -> tuple[Any, ...]:
        self._add(_BYTES_OF_ROW + sum(map(length_hint, row)))
        return row

    def _add(self, byte_count: int) -> None:
        self._byte_count += byte_count
        if self._has_limit and self._byte_count > self._max_bytes:
            raise TooMuchLoaded("The aggregates of the batch are too large.")
