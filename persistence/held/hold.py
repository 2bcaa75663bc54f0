"""The steps of one command on the held connection. A subclass leads one library to it."""

import os
import threading
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from functools import cache
from time import monotonic
from typing import Any

import sqlalchemy as sa
from sqlalchemy.orm import Session

from persistence.engine import errors
from persistence.engine.attendant import Watch
from persistence.engine.database import Database, is_own_engine
from persistence.held.connection import HeldConnection
from persistence.held.examination import Terms
from persistence.held.second_connections import SecondConnections
from persistence.held.transactions import Transactions

_thread = threading.local()


def current_hold() -> Hold | None:
    """Return the hold of the command that this thread runs."""
    return getattr(_thread, "hold", None)


@contextmanager
def _being_current(hold: Hold | None) -> Iterator[None]:
    earlier = current_hold()
    _thread.hold = hold
    try:
        yield
    finally:
        _thread.hold = earlier


# A child has connections of its own.
os.register_at_fork(after_in_child=lambda: setattr(_thread, "hold", None))


class Hold(ABC):
    """One command's use of an application's database.

    Attributes:
        connection: The real connection.
        transactions: Those of the code.
        second_connections: The check of the code's other connections.
        hooks: What the code has asked to be called after its commits.
        has_named_database: Whether the project has named the only way to its database.
        django_alias: The name of the connection, if it is one of Django.
    """

    has_named_database = True
    django_alias: str | None = None

    def __init__(self, database: Database, watch: Watch, terms: Terms) -> None:
        self._watch = watch
        self._terms = terms
        self.connection = HeldConnection(database, self, watch, terms)
        self.transactions = Transactions(self.connection)
        self.second_connections = SecondConnections(self.connection, self.transactions)
        self.hooks: list[Callable[[], object]] = []

    # The steps

    @contextmanager
    def running(self) -> Iterator[None]:
        """Lead the thread's use of the database to the held connection. Roll back at the end.

        Raises:
            Exception: What `HeldConnection.explain` makes of an exception of the block.
        """
        with _being_current(self), self.leading(), self._watching_second_connections():
            try:
                yield
            except Exception as error:  # Project code can raise anything.
                explained = self._explain(error)
                if explained is error:
                    raise
                raise explained.with_traceback(error.__traceback__) from None
            finally:
                self.connection.close()

    def _watching_second_connections(self) -> AbstractContextManager[None]:
        if not self.has_named_database:
            return nullcontext()
        _watch_all_engines()
        return self.second_connections.watching_django(self.django_alias)

    def flush(self) -> None:
        """Write the objects of `self.session`."""
        self.connection.raise_if_ended()
        if self.connection.has_failed_statement:
            raise describe_ignored_error()

    def end_code(self) -> None:
        """Commit `self.session`, and make sure that the code has left nothing open."""
        self.transactions.end()

    @contextmanager
    def finishing(self, seconds: float) -> Iterator[None]:
        """Enclose our own statement, and then commit. The database must answer within the time."""
        self._watch.ends_at = monotonic() + seconds
        try:
            yield
        except Exception as error:  # Each driver has its own classes.
            raise self.connection.explain_own_error(error) from None
        self.connection.raise_if_ended()
        self.connection.commit()

    @abstractmethod
    def close(self) -> None:
        """Close the command's sessions or pooled connection, after its hooks or a failure."""

    def _explain(self, error: Exception) -> Exception:
        explained = self.connection.explain(error)
        if isinstance(explained, errors.DatabaseUnavailable):
            self.connection.is_spoilt = True
            self.connection.distrust_all()
        return explained

    # For each library

    @property
    @abstractmethod
    def session(self) -> Session:
        """The handler's `self.session`."""

    @property
    @abstractmethod
    def dialect_name(self) -> str:
        """The kind of the application's database, as SQLAlchemy calls it."""

    @property
    @abstractmethod
    def serves_repositories(self) -> bool:
        """Whether the connection loads values as our own do."""

    @abstractmethod
    def leading(self) -> AbstractContextManager[None]:
        """Give the thread stand-ins for its connections during a block."""

    def check_out(self) -> Any:
        with _being_current(None):  # The application's hooks get the real connection.
            return self.take_connection()

    @abstractmethod
    def take_connection(self) -> Any:
        """Return a real connection of the driver."""

    @abstractmethod
    def give_back(self, *, is_spoilt: bool) -> None:
        """Return that connection to the application."""

    def is_stand_in(self, connection: sa.Connection) -> bool:
        """Tell whether a connection of SQLAlchemy leads to the held one."""
        return False


def describe_ignored_error() -> errors.StatementRefused:
    return errors.StatementRefused(
        "A statement has failed, and the handler has gone on. Call `session.rollback()` first, or"
        " run the statement inside `with session.begin_nested():`."
    )


@cache
def _watch_all_engines() -> None:
    for name in ("do_execute", "do_executemany", "do_execute_no_params"):
        sa.event.listen(sa.Engine, name, _check_engine)


def _check_engine(cursor: object, sql: str, *rest: Any) -> None:
    hold = current_hold()
    context = rest[-1]
    if hold is None or context is None or not hold.has_named_database:
        return
    connection: sa.Connection = context.root_connection
    if hold.is_stand_in(connection) or is_own_engine(connection.engine):
        return
    if hold.second_connections.needs_held_connection(sql, connection.dialect.name):
        hold.second_connections.refuse_same_database(connection.connection, connection.info)
