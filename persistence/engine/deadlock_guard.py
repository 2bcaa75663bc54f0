"""Makes our transaction the one that gives way in a deadlock.

PostgreSQL looks for a deadlock a second after a session has begun to wait, and cancels that
session. It may be the application's, if we wait long for a row while we hold another.
"""

import logging
from contextlib import AbstractContextManager, closing
from threading import Event, Thread
from typing import Any, Self, cast

import psycopg
import sqlalchemy as sa

from persistence.engine.database import Transaction
from persistence.engine.errors import PersistenceError
from persistence.engine.sessions import PostgresConnection

POLL_SECONDS = 0.02

_FROM_CYCLE = """
    FROM (
        WITH RECURSIVE awaited (pid) AS (
            SELECT unnest(pg_blocking_pids(%(pid)s))
            UNION SELECT unnest(pg_blocking_pids(pid)) FROM awaited
        )
        SELECT pid FROM awaited WHERE pid = %(pid)s
    ) AS cycle
"""
_IS_IN_CYCLE = "SELECT true" + _FROM_CYCLE
_CANCEL_IF_IN_CYCLE = "SELECT pg_cancel_backend(pid)" + _FROM_CYCLE
# A session belongs to the user who has logged in. The role of `ALTER ROLE … SET role` may not
# cancel it.
_BECOME_LOGIN_USER = "SELECT set_config('role', 'none', %(is_local)s)"

_log = logging.getLogger(__name__)


class DeadlockGuard(AbstractContextManager["DeadlockGuard"]):
    """Cancels each statement of a block that is part of a deadlock, from a second session."""

    def __init__(self, transaction: Transaction) -> None:
        self._transaction = transaction
        self._has_ended = Event()
        self._has_found_deadlock = False
        self._thread: Thread | None = None

    def __enter__(self) -> Self:
        if self._transaction.is_postgresql:
            ((pid,),) = self._transaction.read(sa.select(sa.func.pg_backend_pid()), {})
            self._thread = Thread(target=self._watch, args=[pid], name="deadlocks", daemon=True)
            self._thread.start()
        return self

    def __exit__(self, *error: object) -> None:
        self._has_ended.set()
        if self._thread:
            self._thread.join()

    def has_caused(self, error: Exception) -> bool:
        return self._has_found_deadlock and isinstance(error, psycopg.errors.QueryCanceled)

    def _watch(self, pid: int) -> None:
        if self._has_ended.wait(POLL_SECONDS):  # The row was free.
            return
        try:
            session = cast(PostgresConnection, self._transaction.database.open_session())
            with closing(session):
                session.configure(_BECOME_LOGIN_USER)
                self._poll(session, {"pid": pid})
        except (psycopg.Error, PersistenceError) as error:
            _log.warning("A long wait for a row is not watched for deadlocks: %s", error)

    def _poll(self, session: PostgresConnection, parameters: dict[str, Any]) -> None:
        while not self._has_ended.is_set():
            if session.query_scalar(_IS_IN_CYCLE, parameters):
                self._has_found_deadlock = True  # first, since the error may come at once
                session.query_scalar(_CANCEL_IF_IN_CYCLE, parameters)
            self._has_ended.wait(POLL_SECONDS)
