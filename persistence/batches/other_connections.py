"""Notices that a project uses another connection during a batch, before the statement runs.

That statement misses what earlier commands have done, so the batch is repeated. It is stopped if it
may write, since it would then run twice. A query may run: an exception would leave a project's
cache half filled.
"""

import threading
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from functools import cache, partial
from typing import Any

import sqlalchemy as sa
from sqlalchemy.orm import Session

from persistence.aggregates.orm_session import UnitOfWorkSession
from persistence.engine.database import Transaction
from persistence.engine.django_connections import connections_of_django, wrapping_statements
from persistence.engine.statements import is_known_function
from persistence.held.statements import Kind, Statement, read_statements

_CALLS_OF_NEW_ENGINE = frozenset({"current_schema", "database", "version"})


class _Thread(threading.local):
    watch: OtherConnections | None = None


_thread = _Thread()


class Interrupted(BaseException):
    """Stops a command, which then runs again.

    It is no `Exception`: a project would take that for a fault, and might cache a fallback.
    """


class OtherConnections:
    """What the thread of a batch does beside its transaction, by SQLAlchemy or Django.

    Attributes:
        are_used: A statement has run there, or was stopped.
        may_have_written: It was not known to be a query.
    """

    def __init__(self, transaction: Transaction) -> None:
        self._transaction = transaction
        self._stops_writes = False
        self._repairs: dict[object, Callable[[], None]] = {}
        self.are_used = False
        self.may_have_written = False

    @property
    def has_interrupted(self) -> bool:
        return self.may_have_written and self._stops_writes

    @contextmanager
    def watching(self, *, stops_writes: bool) -> Iterator[None]:
        """Notice their statements during a block."""
        _listen_to_sqlalchemy()
        self._stops_writes = stops_writes
        with ExitStack() as stack:
            stack.callback(setattr, _thread, "watch", _thread.watch)
            _thread.watch = self
            for connection in connections_of_django():
                was_open = connection.connection is not None
                wrapper = partial(self._execute_for_django, connection, was_open)
                stack.enter_context(wrapping_statements(connection, wrapper))
            yield

    def prepare_repetition(self) -> None:
        """Have the sessions and connections of that block forget it."""
        for repair in self._repairs.values():
            repair()

    def note_statement(self, connection: sa.Connection, sql: str) -> None:
        if not self._transaction.runs_on(connection):
            self._note_use(sql)

    def note_session(self, session: Session) -> None:
        if not self._transaction.runs_on(session.bind):
            # Otherwise it would keep new and stale objects, or refuse all work after its flush.
            self._repairs[session] = session.rollback

    def _execute_for_django(
        self, connection: Any, was_open: bool, execute: Callable[..., object], sql: Any, *rest: Any
    ) -> object:
        if not was_open:  # The statement may be a part of the connection's setup.
            self._repairs[connection] = connection.close
        self._note_use(str(sql))
        return execute(sql, *rest)

    def _note_use(self, sql: str) -> None:
        self.are_used = True
        if all(map(_only_reads, read_statements(sql))):
            return
        self.may_have_written = True
        if self._stops_writes:
            raise Interrupted


def _only_reads(statement: Statement) -> bool:
    if statement.kind is not Kind.QUERY:
        return statement.kind in (Kind.HARMLESS, Kind.BEGIN)
    has_unknown_call = not all(map(is_known_function, statement.calls - _CALLS_OF_NEW_ENGINE))
    return not (statement.written_tables or statement.has_effect or has_unknown_call)


@cache
def _listen_to_sqlalchemy() -> None:
    for name in ("do_execute", "do_executemany", "do_execute_no_params"):
        sa.event.listen(sa.Engine, name, _note_statement)
    sa.event.listen(sa.Engine, "handle_error", _keep_connection)
    # A session may have begun before the batch, or get no connection in it.
    for name in ("after_transaction_create", "after_attach", "before_flush"):
        sa.event.listen(Session, name, _note_session)


def _note_statement(_cursor: object, sql: str, *rest: Any) -> None:
    context = rest[-1]
    if _thread.watch and context:
        _thread.watch.note_statement(context.root_connection, sql)


def _note_session(session: Session, *_: object) -> None:
    if _thread.watch and type(session) is not UnitOfWorkSession:
        _thread.watch.note_session(session)


def _keep_connection(context: sa.ExceptionContext) -> None:
    """Keep SQLAlchemy from closing the connection, and with it a database in memory."""
    if isinstance(context.original_exception, Interrupted):
        context.is_disconnect = False
