"""Finds out whether a connection pooler shares a PostgreSQL session with other programs.

These queries only read, because whatever they changed would stay behind in such a session.
"""

from contextlib import closing
from typing import Any

from persistence.engine.errors import NoAnswer, UnsuitableDatabase

_ROUNDS = 20
_FULL_POOL_SECONDS = 1.0


def is_shared(connection: Any) -> bool:
    """Tell whether a driver's connection gets another session, or another one gets its own."""
    session_id = read_session_id(connection)
    if session_id == connection.info.backend_pid:  # A pooler announces an id that it has made up.
        return False
    # A pooler hands out the session that was used last, or the one that has been idle the longest.
    # A round detects both, unless other clients come between its queries.
    with closing(_connect_again(connection)) as other:
        for _ in range(_ROUNDS):
            if _read_id_unless_pool_is_full(other) == session_id:
                return True
            if {read_session_id(connection), read_session_id(connection)} != {session_id}:
                return True
    return False


def _connect_again(connection: Any) -> Any:
    other = type(connection).connect(connection.info.dsn, password=connection.info.password or None)
    other.deadline = _FULL_POOL_SECONDS
    return other


def _read_id_unless_pool_is_full(other: Any) -> int | None:
    try:
        return None if other.closed else read_session_id(other)
    except NoAnswer:  # A pooler that shares sessions would have offered our idle one.
        return None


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
