"""Keeps a project's code from ending the transaction of a batch, by any way to its connection."""

import sqlite3
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from functools import partial
from typing import Any, NoReturn, Self

import psycopg

from persistence.engine import control_statements
from persistence.engine.database import Transaction
from persistence.engine.errors import StatementRefused

_COMMIT_MESSAGE = (
    "A handler or a listener must not commit, roll back or close its connection, which other"
    " commands share. Remove that call: the worker commits, and an exception undoes the command."
    " Give code that commits a session of its own: `Session(bind=session.connection(),"
    ' join_transaction_mode="create_savepoint")`.'
)

# Gets the SQL of a statement, its cursor, and the function that executes it.
StatementRunner = Callable[[str, Any, Callable[[], None]], None]


class CommitGuard:
    """Refuses each commit and rollback, until the transaction stops intercepting statements.

    Args:
        transaction: The transaction of the batch.
        is_flushing: Tells whether a rollback is the ORM's answer to a failed flush, which may pass.
    """

    def __init__(self, transaction: Transaction, is_flushing: Callable[[], bool]) -> None:
        self._transaction = transaction
        self._is_flushing = is_flushing
        self._error: RuntimeError | None = None
        self._protected_savepoint: Any = None
        self._has_lost_savepoint = False

    def raise_if_refused(self) -> None:
        """Raise the error again: code that has caught it may have dropped or repeated writes."""
        error, self._error = self._error, None
        if error is None:
            return
        if self._transaction.was_ended or self._has_lost_savepoint:
            # SQLAlchemy does not know that its transaction or its savepoint is still open.
            self._transaction.connection.invalidate()
            raise StatementRefused(_COMMIT_MESSAGE) from None
        raise error from None

    def check_sql(self, sql: str) -> None:
        statements = control_statements.split_statements(sql)
        if any(map(control_statements.begins_or_ends_transaction, statements)):
            self._refuse()

    @contextmanager
    def protecting_savepoint(self) -> Iterator[None]:
        """Keep the current savepoint, which undoes a command, from being ended in a block."""
        self._protected_savepoint = self._transaction.connection.get_nested_transaction()
        try:
            yield
        finally:
            self._protected_savepoint = None

    def check_end_of_savepoint(self, name: str) -> None:
        protected = self._protected_savepoint
        if protected and name == protected._savepoint and not self._is_flushing():
            self._has_lost_savepoint = True
            self._refuse()

    def guard_methods(self) -> None:
        """Guard the methods of SQLAlchemy's connection, and of the driver's."""
        transaction = self._transaction
        refusals = dict.fromkeys(("commit", "rollback", "close"), self._refuse)
        transaction.add_guard(replacing_attributes(transaction.connection, refusals))
        roll_back = partial(self._roll_back, transaction.driver.rollback)
        guards = {"commit": self._refuse, "rollback": roll_back}
        transaction.add_guard(replacing_attributes(transaction.driver, guards))

    def guard_psycopg(
        self, driver: psycopg.Connection[Any], run: StatementRunner, begin: Callable[..., object]
    ) -> None:
        """Pass the statements of the driver's further cursors to `run`, which checks them.

        `begin` takes the place of the driver's `transaction`.
        """
        guards = {"cursor_factory": partial(_WatchedCursor, run=run), "transaction": begin}
        self._transaction.add_guard(replacing_attributes(driver, guards))

    def guard_sqlite(self, driver: sqlite3.Connection, notice: Callable[[str], None]) -> None:
        """Guard the driver's statements, `with` and `executescript`. `notice` gets all SQL."""
        self._transaction.add_guard(_calling_back(driver, self._authorize, notice))

    def _authorize(self, action: int, *_: object) -> int:
        if action != sqlite3.SQLITE_TRANSACTION or self._is_flushing():
            return sqlite3.SQLITE_OK
        self._error = RuntimeError(_COMMIT_MESSAGE)
        return sqlite3.SQLITE_DENY

    def _roll_back(self, roll_back: Callable[[], None]) -> None:
        if not self._is_flushing():
            self._refuse()
        roll_back()

    def _refuse(self) -> NoReturn:
        self._error = RuntimeError(_COMMIT_MESSAGE)
        raise self._error


class _WatchedCursor(psycopg.Cursor[Any]):
    def __init__(self, connection: Any, *, run: StatementRunner, **options: Any) -> None:
        super().__init__(connection, **options)
        self._run = run

    def execute(self, query: Any, *arguments: Any, **options: Any) -> Self:
        self._pass_on(super().execute, query, *arguments, **options)
        return self

    def executemany(self, query: Any, *arguments: Any, **options: Any) -> None:
        self._pass_on(super().executemany, query, *arguments, **options)

    @contextmanager
    def copy(self, statement: Any, *arguments: Any, **options: Any) -> Iterator[psycopg.Copy]:
        with super().copy(statement, *arguments, **options) as copy:
            yield copy
        self._pass_on(lambda _: None, statement)  # Only now has the cursor counted its rows.

    def _pass_on(self, method: Any, query: Any, *arguments: Any, **options: Any) -> None:
        sql = query.as_string(self) if isinstance(query, psycopg.sql.Composable) else query
        text = sql.decode() if isinstance(sql, bytes) else str(sql)
        self._run(text, self, partial(method, query, *arguments, **options))


@contextmanager
def _calling_back(
    driver: sqlite3.Connection, authorize: Callable[..., int], notice: Callable[[str], None]
) -> Iterator[None]:
    driver.set_authorizer(authorize)
    driver.set_trace_callback(notice)
    yield
    with suppress(sqlite3.ProgrammingError):  # It is closed already.
        driver.set_authorizer(None)
        driver.set_trace_callback(None)


@contextmanager
def replacing_attributes(target: object, replacements: Mapping[str, object]) -> Iterator[None]:
    attributes = vars(target)
    earlier = {name: attributes[name] for name in replacements if name in attributes}
    attributes.update(replacements)
    try:
        yield
    finally:
        for name in replacements:
            del attributes[name]
        attributes.update(earlier)
