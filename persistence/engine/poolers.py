"""Finds out whether a connection pooler shares a PostgreSQL session with other programs.

These queries change nothing, because a change would stay behind in such a session.
"""

from concurrent.futures import Executor, ThreadPoolExecutor, wait
from contextlib import closing
from typing import Any

from persistence.engine.errors import NoAnswer, UnsuitableDatabase

_ROUND_COUNT = 20
_ANSWER_SECONDS = 0.15  # After this time, a query counts as queued in the pooler.
_GIVE_UP_SECONDS = 0.7
# RDS Proxy shares a session until its client sets something, and then keeps it for that client.
# `set_config` counts even if it is local to the transaction, which `SET LOCAL` does not.
_PIN_SESSION_SQL = """
    SELECT pg_backend_pid(), set_config('lock_timeout', current_setting('lock_timeout'), true)
"""


def pin_session(connection: Any) -> int:
    """Ask a pooler to keep the session for a driver's connection, and return the session's id."""
    return int(connection.query_scalar(_PIN_SESSION_SQL))


def is_shared(connection: Any, session_id: int) -> bool:
    """Tell whether a driver's connection gets another session, or another one gets its own."""
    if session_id == connection.info.backend_pid:  # A pooler announces an id that it has made up.
        return False
    # A pooler hands out the session that was used last, or the one that has been idle the longest.
    # A round detects both, unless other clients come between its queries.
    with closing(_connect_again(connection)) as other, ThreadPoolExecutor(1) as thread:
        for _ in range(_ROUND_COUNT):
            verdict = _compare_sessions(connection, session_id, other, thread)
            if verdict is not None:
                return verdict
    return False


def _connect_again(connection: Any) -> Any:
    other = type(connection).connect(connection.info.dsn, password=connection.info.password or None)
    other.deadline = _GIVE_UP_SECONDS
    return other


def _compare_sessions(own: Any, session_id: int, other: Any, thread: Executor) -> bool | None:
    """Ask both connections for their session. Return whether ours is shared, if that shows."""
    asked = thread.submit(read_session_id, other)
    wait([asked], _ANSWER_SECONDS)
    if {read_session_id(own), read_session_id(own)} != {session_id}:
        return True
    has_overtaken = not wait([asked], _ANSWER_SECONDS).done
    try:
        return True if asked.result() == session_id else None
    except NoAnswer:  # The pool is full. Only a connection with its own session skips the queue.
        return not has_overtaken


def read_session_id(connection: Any) -> int:
    """Return the id of the server process that answers a driver's connection now."""
    return int(connection.query_scalar("SELECT pg_backend_pid()"))


def shared_session_error() -> UnsuitableDatabase:
    return UnsuitableDatabase(
        "The database is behind a pooler that gives each transaction another session (PgBouncer"
        " with pool_mode transaction or statement): locks and prepared statements need a fixed"
        " session.",
        "Set pool_mode = session, or connect to PostgreSQL itself.",
    )
