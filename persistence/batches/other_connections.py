"""Notices that a project uses another connection during a batch, before the statement runs.

The batch is then repeated with that command alone. The statement is stopped if it may write, since
it would run twice, or if it would miss an earlier command's write. Any other may run: an exception
would leave a project's cache half filled.
"""

import logging
import re
import threading
from collections.abc import Callable, Iterator, Set
from contextlib import ExitStack, contextmanager
from functools import cache, partial
from typing import Any

import sqlalchemy as sa
from sqlalchemy.orm import Session

from persistence.aggregates.orm_session import UnitOfWorkSession
from persistence.engine.control_statements import bare_words
from persistence.engine.database import Transaction
from persistence.engine.django_connections import connections_of_django, wrapping_statements
from persistence.engine.statements import Name, is_known_function
from persistence.held.statements import Kind, Statement, read_statements

_CALLS_OF_NEW_ENGINE = frozenset({"current_schema", "database", "version"})
# Another kind of database may quote its tables in a way that `read_statements` does not know.
_WRITE_PATTERN = re.compile(r"\b(insert|update|delete|merge|into)\b|^\s*replace\b")

_log = logging.getLogger(__name__)


class _Thread(threading.local):
    watch: OtherConnections | None = None


_thread = _Thread()


class Interrupted(BaseException):
    """Stops a command, which then runs again.

    It is no `Exception`: a project would take that for a fault, and might cache a fallback.
    """


class OtherConnections:
    """Watches the other connections of SQLAlchemy and Django in the thread of a batch.

    Args:
        transaction: That of the batch.
        written_tables: A live view of those that its earlier commands have written.

    Attributes:
        has_interrupted: A statement was stopped.
        are_used: A statement has run there, or was stopped.
        may_have_written: One was not known to be a query.
    """

    def __init__(self, transaction: Transaction, written_tables: Set[Name]) -> None:
        self._transaction = transaction
        self._written_tables = written_tables
        self._may_interrupt = False
        self._repairs: dict[object, Callable[[], None]] = {}
        self.are_used = False
        self.may_have_written = False
        self.has_interrupted = False

    @contextmanager
    def watching(self, *, may_interrupt: bool) -> Iterator[None]:
        """Notice their statements during a block."""
        _listen_to_sqlalchemy()
        self._may_interrupt = may_interrupt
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
            try:
                repair()
            except Exception as error:  # Its connection is lost, and has nothing to roll back.
                _log.debug("Another connection could not be reset: %s", type(error).__name__)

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
        statements = read_statements(sql)
        may_write = not all(map(_only_reads, statements)) or _WRITE_PATTERN.search(bare_words(sql))
        self.may_have_written |= bool(may_write)
        if self._may_interrupt and (may_write or any(map(self._would_miss_write, statements))):
            self.has_interrupted = True
            raise Interrupted

    def _would_miss_write(self, query: Statement) -> bool:
        written = {bare_words(f'"{name}"') for _, name in self._written_tables}
        return not written.isdisjoint(query.read_names or ())


def _only_reads(statement: Statement) -> bool:
    if statement.kind is not Kind.QUERY:
        return statement.kind in (Kind.HARMLESS, Kind.BEGIN)
    has_unknown_call = not all(map(is_known_function, statement.calls - _CALLS_OF_NEW_ENGINE))
    return not (statement.has_effect or has_unknown_call)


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
