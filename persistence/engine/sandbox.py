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

from persistence.engine.database import Database


@contextmanager
def open_sandbox(database: Database) -> Iterator["Sandbox"]:
    """Lead all engines with the database's URL into one transaction, which is rolled back."""
    connect = sa.Engine.raw_connection
    initialized = WeakSet([database.engine])

    def connect_inside(engine: sa.Engine) -> sa.PoolProxiedConnection:
        if engine.url != database.engine.url:
            return connect(engine)
        if engine not in initialized:  # A dialect learns about the server from a real connection.
            connect(engine).close()
            initialized.add(engine)
        return pool.connect()

    with closing(connect(database.engine)) as connection:
        sandbox = Sandbox(connection.driver_connection)
        pool = sa.NullPool(partial(_NestedConnection, sandbox))
        if not database.is_postgresql:
            sandbox.session.execute("BEGIN IMMEDIATE")
        with patch.object(sa.Engine, "raw_connection", connect_inside):
            yield sandbox


class Sandbox:
    """The savepoints of the transaction that `open_sandbox` has begun.

    Attributes:
        session: The driver's connection.
        transactions: The savepoints that stand for open transactions, the newest last.
    """

    def __init__(self, session: Any) -> None:
        self.session = session
        self.transactions: list[str] = []
        self._numbers = count()

    @contextmanager
    def undoing(self) -> Iterator[None]:
        """Undo all that is committed in a block."""
        # The rollback of a transaction that was left open would remove this savepoint.
        self.transactions.clear()
        name = self._set_savepoint()
        try:
            yield
        finally:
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
        if not isinstance(self.session, sqlite3.Connection):
            self.session.execute("SET CONSTRAINTS ALL IMMEDIATE; SET CONSTRAINTS ALL DEFERRED")
        elif self.session.execute("PRAGMA foreign_key_check").fetchall():
            raise sqlite3.IntegrityError("FOREIGN KEY constraint failed")


class _NestedConnection:
    """Stands for a driver's connection. Each of its transactions is a savepoint of the sandbox."""

    autocommit = False  # SQLAlchemy sets it on PostgreSQL.

    def __init__(self, sandbox: Sandbox) -> None:
        self._sandbox = sandbox
        self._savepoint = ""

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
        if self._savepoint not in self._sandbox.transactions:
            self._savepoint = self._sandbox.begin()

    def commit(self) -> None:
        if self._savepoint in self._sandbox.transactions:
            self._sandbox.commit(self._savepoint)

    def rollback(self) -> None:
        if self._savepoint in self._sandbox.transactions:
            self._sandbox.roll_back(self._savepoint)

    close = rollback


class _SQLiteCursor(sqlite3.Cursor):
    """Turns the statement with which a transaction begins on SQLite into a savepoint."""

    def __init__(self, session: sqlite3.Connection, nested: _NestedConnection) -> None:
        super().__init__(session)
        self._nested = nested

    def execute(self, sql: str, parameters: Any = (), /) -> "_SQLiteCursor":
        if sql.startswith("BEGIN"):
            self._nested.begin()
            return self
        return super().execute(sql, parameters)
