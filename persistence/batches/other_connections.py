"""Notices that a project uses another connection during a batch, before the statement runs.

That statement would miss what earlier commands have done, and a repetition would run it again.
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
    """

    def __init__(self, transaction: Transaction) -> None:
        self._transaction = transaction
        self._interrupts = False
        self._repairs: dict[object, Callable[[], None]] = {}
        self.are_used = False

    @property
    def has_interrupted(self) -> bool:
        return self.are_used and self._interrupts

    @contextmanager
    def watching(self, *, interrupts: bool) -> Iterator[None]:
        """Notice their statements during a block. With `interrupts`, let none of them run."""
        _listen_to_sqlalchemy()
        self._interrupts = interrupts
        with ExitStack() as stack:
            stack.callback(self._repair)
            stack.callback(setattr, _thread, "watch", _thread.watch)
            _thread.watch = self
            for connection in connections_of_django():
                was_open = connection.connection is not None
                wrapper = partial(self._execute_for_django, connection, was_open)
                stack.enter_context(wrapping_statements(connection, wrapper))
            yield

    def note_statement(self, connection: sa.Connection) -> None:
        if not self._transaction.runs_on(connection):
            self._note_use()

    def note_session(self, session: Session) -> None:
        if not (isinstance(session, UnitOfWorkSession) or self._transaction.runs_on(session.bind)):
            # Otherwise it would keep the command's objects, or refuse all work after its flush.
            self._repairs[session] = session.rollback

    def _execute_for_django(
        self, connection: Any, was_open: bool, execute: Callable[..., object], *arguments: Any
    ) -> object:
        if not was_open:  # The statement may be a part of the connection's setup.
            self._repairs[connection] = connection.close
        self._note_use()
        return execute(*arguments)

    def _note_use(self) -> None:
        self.are_used = True
        if self._interrupts:
            raise Interrupted

    def _repair(self) -> None:
        for repair in self._repairs.values() if self.has_interrupted else ():
            repair()
        self._repairs.clear()


@cache
def _listen_to_sqlalchemy() -> None:
    for name in ("do_execute", "do_executemany", "do_execute_no_params"):
        sa.event.listen(sa.Engine, name, _note_statement)
    sa.event.listen(sa.Engine, "handle_error", _keep_connection)
    sa.event.listen(Session, "after_begin", _note_session)
    sa.event.listen(Session, "before_flush", _note_session)  # It may have begun long ago.


def _note_statement(*arguments: Any) -> None:
    context = arguments[-1]
    if _thread.watch and context:
        _thread.watch.note_statement(context.root_connection)


def _note_session(session: Session, *_: object) -> None:
    if _thread.watch:
        _thread.watch.note_session(session)


def _keep_connection(context: sa.ExceptionContext) -> None:
    """Keep SQLAlchemy from closing the connection, and with it a database in memory."""
    if isinstance(context.original_exception, Interrupted):
        context.is_disconnect = False
