"""Tells whether a command has changed rows by its own SQL, and not by a repository."""

import re
import sqlite3
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from typing import Any, LiteralString
from weakref import WeakKeyDictionary

import psycopg
from psycopg.rows import scalar_row

from persistence.engine.control_statements import SAVEPOINT_PATTERN

_WRITE_STATUSES = ("INSERT", "UPDATE", "DELETE", "MERGE", "TRUNCATE")
_PLAIN_WRITE_PATTERN = re.compile(r"\s*(insert|update|delete|merge)\b[^;]*;?\s*")
_COPY_IN_PATTERN = re.compile(r"\s*COPY\b.*\bFROM\s+STDIN\b", re.IGNORECASE | re.DOTALL)
_WORD_PATTERN = re.compile(r"\w+")
_WORDS_OF_WRITES = ("insert", "set", "delete", "do")

# PostgreSQL also counts rows that were rolled back. So a function that swallows a violation of a
# constraint is left out: it may have tried an insert only to learn that the row exists.
_SELECT_WRITING_FUNCTIONS = r"""
    SELECT array_agg(lower(proname))
    FROM pg_catalog.pg_proc JOIN pg_catalog.pg_language AS language ON language.oid = prolang
    WHERE provolatile = 'v' AND lanname NOT IN ('c', 'internal')
        AND prosrc !~* '\mwhen\s[\w\s]*(_violation|''23\d{3})(?![^;]*\mraise\s+exception)'
        AND prosrc !~* '\mwhen\s+others\M(?!.*\mraise\s*(;|exception))'
"""
_COUNT_CHANGED_ROWS = """
    SELECT sum(pg_stat_get_xact_tuples_inserted(oid) + pg_stat_get_xact_tuples_updated(oid)
        + pg_stat_get_xact_tuples_deleted(oid))
    FROM pg_catalog.pg_class
    WHERE relkind = 'r' AND relpersistence <> 't' AND relnamespace <> 'pg_catalog'::regnamespace
"""

_writing_words = WeakKeyDictionary[psycopg.Connection[Any], set[str]]()


class OwnWrites:
    """Follows the statements and savepoints of one command."""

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
        if cursor.rowcount and (cursor.statusmessage or "").startswith(_WRITE_STATUSES):
            self.note_change()

    def run_text(self, sql: str, execute: Callable[[], None], cursor: Any) -> None:
        """Do the same, and also find a write that PostgreSQL's answer hides, as in a function."""
        if self._has_changed_rows or not _may_hide_write(sql, cursor.connection):
            self.run(execute, cursor)
            return
        earlier_count = _select_value(cursor.connection, _COUNT_CHANGED_ROWS)
        self.run(execute, cursor)
        if _select_value(cursor.connection, _COUNT_CHANGED_ROWS) != earlier_count:
            self.note_change()

    def begin_sqlite_statement(self, connection: sqlite3.Connection) -> None:
        """Follow a statement that the project runs on the driver."""
        if self._sqlite is None:
            self._sqlite = connection
            self._sqlite_change_count = connection.total_changes

    def end_statement(self) -> None:
        """Look at the last statement. With RETURNING, SQLite counts its rows once they are read."""
        if self._sqlite and self._sqlite.total_changes > self._sqlite_change_count:
            self.note_change()
        self._sqlite = None

    def note_statement_of_driver(self, sql: str, row_count: int = 0) -> None:
        """Follow a savepoint or a COPY that has not passed SQLAlchemy."""
        if row_count and _COPY_IN_PATTERN.match(sql):
            self.note_change()
        savepoint = SAVEPOINT_PATTERN.match(sql)
        has_further_statement = ";" in sql.rstrip("; \n")
        if not savepoint or savepoint["release"] or has_further_statement:
            return
        self.end_statement()
        name = savepoint["name"].lower()
        if not savepoint["rollback"]:
            self.note_savepoint(name)
        elif name in self._before_savepoint:
            self.note_rollback(name)

    @contextmanager
    def following_block(
        self, block: AbstractContextManager[psycopg.Transaction]
    ) -> Iterator[psycopg.Transaction]:
        """Enter a `transaction()` of psycopg, and forget its writes if it is rolled back."""
        had_changed_rows = self._has_changed_rows
        is_kept = False
        try:
            with block as savepoint:
                yield savepoint
                is_kept = not savepoint.force_rollback
        finally:
            if not is_kept:
                self._has_changed_rows = had_changed_rows

    def note_change(self) -> None:
        self._has_changed_rows = True

    def note_savepoint(self, name: str) -> None:
        self._before_savepoint[name] = self._has_changed_rows

    def note_rollback(self, name: str) -> None:
        self._has_changed_rows = self._before_savepoint.get(name, False)


def _may_hide_write(sql: str, connection: Any) -> bool:
    """Tell whether a statement is worth the two round trips that count its rows."""
    sql = sql.lower()
    if isinstance(connection, sqlite3.Connection) or _PLAIN_WRITE_PATTERN.fullmatch(sql):
        return False
    if connection not in _writing_words:
        functions = _select_value(connection, _SELECT_WRITING_FUNCTIONS) or ()
        _writing_words[connection] = {*functions, *_WORDS_OF_WRITES}
    return not _writing_words[connection].isdisjoint(_WORD_PATTERN.findall(sql))


def _select_value(connection: psycopg.Connection[Any], query: LiteralString) -> Any:
    with psycopg.Cursor(connection, row_factory=scalar_row) as cursor:
        return cursor.execute(query).fetchone()
