"""Tells whether a command has changed rows by its own SQL, and not by a repository."""

import sqlite3
from collections.abc import Callable
from typing import Any

_WRITE_STATUSES = ("INSERT", "UPDATE", "DELETE", "MERGE")


class OwnWrites:
    """Follows the statements and savepoints of one command.

    On PostgreSQL, it misses a write inside a query, as by a function.
    """

    def __init__(self) -> None:
        self._has_changed_rows = False
        self._before_savepoint: dict[str, bool] = {}
        self._sqlite: sqlite3.Connection | None = None  # until its statement has ended
        self._sqlite_change_count = 0

    def has_changed_rows(self) -> bool:
        self.end_statement()
        return self._has_changed_rows

    def run(self, execute: Callable[[], None], cursor: Any) -> None:
        """Execute a statement that may write."""
        if isinstance(cursor, sqlite3.Cursor):
            self._sqlite_change_count = cursor.connection.total_changes
            execute()
            self._sqlite = cursor.connection  # not after an error: its triggers' rows are gone
            return
        execute()
        if cursor.rowcount > 0 and (cursor.statusmessage or "").startswith(_WRITE_STATUSES):
            self.note_change()

    def end_statement(self) -> None:
        """Look at the last statement. With RETURNING, SQLite counts its rows once they are read."""
        if self._sqlite and self._sqlite.total_changes > self._sqlite_change_count:
            self.note_change()
        self._sqlite = None

    def note_change(self) -> None:
        self._has_changed_rows = True

    def note_savepoint(self, name: str) -> None:
        self._before_savepoint[name] = self._has_changed_rows

    def note_rollback(self, name: str) -> None:
        self._has_changed_rows = self._before_savepoint.get(name, False)
