"""The steps of one command on the held connection. A subclass leads one library to it."""

import os
import threading
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from functools import cache
from time import monotonic
from typing import Any

import sqlalchemy as sa
from sqlalchemy.orm import Session

from persistence.engine import errors
from persistence.engine.attendant import Watch
from persistence.engine.database import Database, is_own_engine
from persistence.held.connection import HeldConnection
from persistence.held.examination import has_writing_function, read_identity
from persistence.held.statements import Kind, read_statements
from persistence.held.transactions import Transactions

_SECOND_ENGINE_MESSAGE = (
    "The code uses a second engine for its database, or a connection that it has opened before the"
    " command. That is outside the command's transaction. Use only what the service has as"
    " `database`, or move the work to a task."
)
_IDENTITY_KEY = "ddd_component_identity"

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
        hooks: What the code has asked to be called after its commits.
        refuses_second_engine: Whether the project has named the only way to its database.
    """

    refuses_second_engine = True

    def __init__(self, database: Database, watch: Watch) -> None:
        self._watch = watch
        self.connection = HeldConnection(database, self, watch)
        self.transactions = Transactions(self.connection)
        self.hooks: list[Callable[[], object]] = []

    # The steps

    @contextmanager
    def running(self) -> Iterator[None]:
        """Lead the thread's use of the database to the held connection. Roll back at the end.

        Raises:
            Exception: What `HeldConnection.explain` makes of an exception of the block.
        """
        if self.refuses_second_engine:
            _watch_all_engines()
        with _being_current(self), self.leading():
            try:
                yield
            except Exception as error:  # Project code can raise anything.
                explained = self._explain(error)
                if explained is error:
                    raise
                raise explained.with_traceback(error.__traceback__) from None
            finally:
                self.connection.close()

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

    def close(self) -> None:  # noqa: B027 - Django has no sessions
        """Close what has taken part, after the hooks or after a failure."""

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
        sa.event.listen(sa.Engine, name, _refuse_second_engine)


def _refuse_second_engine(cursor: object, sql: str, *rest: Any) -> None:
    """Refuse a write that would outlast a rollback, and a read that would miss a commit."""
    hold = current_hold()
    context = rest[-1]
    if hold is None or context is None or not hold.refuses_second_engine:
        return
    connection: sa.Connection = context.root_connection
    if hold.is_stand_in(connection) or is_own_engine(connection.engine):
        return
    if connection.dialect.name != hold.connection.database.engine.name:
        return
    if not (hold.transactions.has_committed_write or _may_write(hold.connection.database, sql)):
        return
    if _IDENTITY_KEY not in connection.info:
        identity = read_identity(connection.connection, connection.dialect.name)
        connection.info[_IDENTITY_KEY] = identity
    hold.connection.open()
    if connection.info[_IDENTITY_KEY] == hold.connection.facts.identity:
        hold.connection.end_with(errors.NotReproducible(_SECOND_ENGINE_MESSAGE))


def _may_write(database: Database, sql: str) -> bool:
    return any(
        each.kind is Kind.OPAQUE
        or each.written_tables
        or has_writing_function(database, each.calls)
        for each in read_statements(sql)
    )
