"""Lets a test undo commits: the transactions on its database become savepoints of a single one."""

import sqlite3
from collections.abc import Iterator
from contextlib import closing, contextmanager
from functools import partial
from itertools import count
from typing import Any
from unittest.mock import patch
from weakref import WeakSet

import sqlalchemy as sa
from sqlalchemy.engine.default import DefaultExecutionContext

from persistence.engine.database import Database
from persistence.held.django import is_django_connection
from persistence.held.engines import engine_of, is_held
from persistence.held.hold import current_hold
from persistence.held.transactions import CHECK_DEFERRED_CONSTRAINTS


@contextmanager
def open_sandbox(database: Database) -> Iterator[Sandbox]:
    """Lead all engines with the database's URL into one transaction, which is rolled back."""
    with closing(database.engine.raw_connection()) as connection:
        if isinstance(connection.driver_connection, _NestedConnection):
            raise RuntimeError("Calls of `explore` cannot be nested.")  # noqa: TRY004 - not a TypeError
        with (
            closing(Sandbox(connection.driver_connection)) as sandbox,
            _leading_engines_into(sandbox, database.engine.url),
        ):
            yield sandbox


def would_lead(database: Database, source: Any) -> bool:
    """Tell whether a database's sandbox would take the `database` of an application service."""
    if source is None:
        return True
    return not is_django_connection(source) and _is_for_sandbox(engine_of(source), database.url)


def _is_for_sandbox(engine: sa.Engine, url: sa.URL) -> bool:
    has_same_driver = engine.driver == url.get_driver_name()
    return has_same_driver and engine.url.set(drivername=url.drivername) == url


@contextmanager
def _leading_engines_into(sandbox: Sandbox, url: sa.URL) -> Iterator[None]:
    pool = sa.NullPool(partial(_NestedConnection, sandbox))
    connect = sa.Engine.raw_connection
    create_cursor = DefaultExecutionContext.create_cursor
    initialized = WeakSet[sa.Engine]()

    def connect_inside(engine: sa.Engine) -> sa.PoolProxiedConnection:
        if is_held(engine) or not _is_for_sandbox(engine, url):
            return connect(engine)
        if engine not in initialized:  # A dialect learns about the server from a real connection.
            with patch.object(DefaultExecutionContext, "create_cursor", create_cursor):
                connect(engine).close()
            initialized.add(engine)
        return pool.connect()

    def create_cursor_inside(context: DefaultExecutionContext) -> Any:
        connection = context.root_connection
        is_inside = isinstance(connection.connection.dbapi_connection, _NestedConnection)
        if not (is_inside or current_hold()) and _is_for_sandbox(connection.engine, url):
            raise RuntimeError(
                "This session or connection was opened before `explore`, so it would not see the"
                " steps. Close it first, or open another one inside `check`."
            )
        return create_cursor(context)

    with (
        patch.object(sa.Engine, "raw_connection", connect_inside),
        patch.object(DefaultExecutionContext, "create_cursor", create_cursor_inside),
    ):
        yield


class Sandbox:
    """Begins a transaction on a driver's connection, and keeps its savepoints.

    Attributes:
        transactions: The savepoints that stand for open transactions, the newest last.
    """

    def __init__(self, session: Any) -> None:
        self._session = session
        self.transactions: list[str] = []
        self._numbers = count()
        if isinstance(session, sqlite3.Connection):
            session.execute("BEGIN IMMEDIATE")

    @property
    def session(self) -> Any:
        """The driver's connection."""
        if self._session is None:
            raise RuntimeError(
                "This session or connection was opened during `explore`, which has ended. Close it"
                " before you use it again."
            )
        return self._session

    def close(self) -> None:
        """Stop using the driver's connection. Its pool rolls the transaction back."""
        self.transactions.clear()
        self._session = None

    @contextmanager
    def undoing(self) -> Iterator[None]:
        """Undo all that is committed in a block. After an exception, only `close` may follow."""
        # The rollback of a transaction that was left open would remove this savepoint.
        self.transactions.clear()
        name = self._set_savepoint()
        yield
        self.transactions.clear()
        self.session.execute(f"ROLLBACK TO {name}")
        self.session.execute(f"RELEASE {name}")

    def begin(self) -> str:
        name = self._set_savepoint()
        self.transactions.append(name)
        return name

    def commit(self, name: str) -> None:
        self._check_deferred_constraints()
        self._release(name)

    def roll_back(self, name: str) -> None:
        self.session.execute(f"ROLLBACK TO {name}")
        self._release(name)

    def _set_savepoint(self) -> str:
        name = f"sandbox_{next(self._numbers)}"
        self.session.execute(f"SAVEPOINT {name}")
        return name

    def _release(self, name: str) -> None:
        self.session.execute(f"RELEASE {name}")
        del self.transactions[self.transactions.index(name) :]

    def _check_deferred_constraints(self) -> None:
        if isinstance(self.session, sqlite3.Connection):
            if self.session.execute("PRAGMA foreign_key_check").fetchall():
                raise sqlite3.IntegrityError("FOREIGN KEY constraint failed")
            return
        self.session.execute(CHECK_DEFERRED_CONSTRAINTS)


class _NestedConnection:
    """Stands for a driver's connection. Each of its transactions is a savepoint of the sandbox."""

    autocommit = False  # SQLAlchemy sets it on PostgreSQL.

    def __init__(self, sandbox: Sandbox) -> None:
        self._sandbox = sandbox
        self._savepoint = ""
        if isinstance(sandbox.session, sqlite3.Connection):
            self.isolation_level = ""  # sqlite3's default

    @property
    def in_transaction(self) -> bool:
        return self._savepoint in self._sandbox.transactions

    def __getattr__(self, name: str) -> Any:
        return getattr(self._sandbox.session, name)

    def cursor(self, *arguments: Any, **options: Any) -> Any:
        session = self._sandbox.session
        if isinstance(session, sqlite3.Connection):
            return session.cursor(partial(_SQLiteCursor, nested=self))
        if not self.autocommit:
            self.begin()
        return session.cursor(*arguments, **options)

    def begin(self) -> None:
        if not self.in_transaction:
            self._savepoint = self._sandbox.begin()

    def commit(self) -> None:
        if self.in_transaction:
            self._sandbox.commit(self._savepoint)

    def rollback(self) -> None:
        if self.in_transaction:
            self._sandbox.roll_back(self._savepoint)

    close = rollback


class _SQLiteCursor(sqlite3.Cursor):
    """Turns the statement with which a transaction begins on SQLite into a savepoint."""

    def __init__(self, session: sqlite3.Connection, nested: _NestedConnection) -> None:
        super().__init__(session)
        self._nested = nested

    def execute(self, sql: str, parameters: Any = (), /) -> _SQLiteCursor:
        if sql.startswith("BEGIN"):
            self._nested.begin()
            return self
        return super().execute(sql, parameters)
