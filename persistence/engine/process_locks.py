"""Named locks between processes, which are released when their holder dies.

PostgreSQL has advisory locks. With SQLite, a file beside the database is locked.
"""

import fcntl
import os
from abc import ABC, abstractmethod
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from hashlib import sha256
from pathlib import Path
from time import sleep
from typing import IO, Any, Self

from sqlalchemy import Connection, func, select, text

from persistence.engine.database import Database, sqlite_file_path
from persistence.engine.database_checks import require_own_session
from persistence.engine.errors import PersistenceError, translate_driver_errors
from persistence.engine.own_schema import schema_of
from persistence.engine.poolers import read_session_id, shared_session_error
from persistence.engine.sessions import IDLE_SESSION_TIMEOUT_SECONDS

LOCK_POLL_INTERVAL_SECONDS = 0.3
# Another user who can write to the folder must not be able to make this process change a file
# through a symbolic link, or block on a named pipe.
_LOCK_FILE_OPEN_FLAGS = os.O_NOFOLLOW | os.O_NONBLOCK | os.O_CLOEXEC
_SELECT_HOLDER = text("""
    SELECT pid FROM pg_locks JOIN pg_database ON pg_database.oid = pg_locks.database
    WHERE datname = current_database() AND locktype = 'advisory' AND granted
        AND objsubid = 1 AND (classid::bigint << 32 | objid::bigint) = :key
""")


class InterProcessLock(ABC):
    """An exclusive lock that is shared between processes.

    Waiting is done by polling. A blocked statement would be an open transaction, and CREATE INDEX
    CONCURRENTLY, for example, waits for all open transactions.
    """

    def acquire(self, *, wait: bool) -> bool:
        """Take the lock. If it is held by another process and `wait` is false, return False."""
        while not self._try_acquire():
            if not wait:
                return False
            sleep(LOCK_POLL_INTERVAL_SECONDS)
        return True

    @abstractmethod
    def _try_acquire(self) -> bool:
        """Try once to take the inter-process lock, and return whether that succeeded."""

    @abstractmethod
    def is_held(self) -> bool:
        """Tell whether another session or process holds the lock.

        The test takes the lock in shared mode for a moment. A concurrent `acquire` may fail because
        of that, and has to try again.
        """

    def holder_pid(self) -> int | None:
        """Return the process id of the PostgreSQL session that holds the lock, if one does."""
        return None

    @abstractmethod
    def release(self) -> None:
        """Release the inter-process lock, so that another process can take it."""


def create_inter_process_lock(
    database: Database, connection: Connection, name: str
) -> InterProcessLock:
    """Create the named lock, not yet acquired. On PostgreSQL, it ends with `connection`.

    The connection must be in autocommit mode.
    """
    if database.is_postgresql:
        return _AdvisoryLock(connection, name)
    return FileLock(_path_of_lock(connection, name))


def is_lock_held(database: Database, name: str) -> bool:
    """Tell whether some session or process holds a lock. May raise `PersistenceError`."""
    with translate_driver_errors(), database.autocommit_connection() as connection:
        return create_inter_process_lock(database, connection, name).is_held()


def list_file_locks(database: Database, prefix: str) -> list[str]:
    """List SQLite's lock files by their names after the prefix. PostgreSQL has no such files."""
    if database.is_postgresql:
        return []
    with translate_driver_errors(), database.autocommit_connection() as connection:
        path = _path_of_lock(connection, prefix)
        names = (each.stem for each in path.parent.iterdir() if each.suffix == path.suffix)
        return [name.removeprefix(path.stem) for name in names if name.startswith(path.stem)]


def remove_file_lock(database: Database, name: str) -> None:
    """Remove SQLite's file of a lock. No process may take that lock again."""
    if not database.is_postgresql:
        with translate_driver_errors(), database.autocommit_connection() as connection:
            _path_of_lock(connection, name).unlink(missing_ok=True)


def _path_of_lock(connection: Connection, name: str) -> Path:
    return Path(f"{sqlite_file_path(connection)}.{name}.lock")


class _AdvisoryLock(InterProcessLock):
    """A PostgreSQL advisory lock. Its key is the first 8 bytes of the SHA-256 of its name."""

    def __init__(self, connection: Connection, name: str) -> None:
        self._connection = connection
        # Advisory locks are global to a database, so the name includes any schema but `public`.
        schema = schema_of(connection) or connection.scalar(select(func.current_schema()))
        full_name = name if schema in (None, "public") else f"{schema}.{name}"
        self._key = int.from_bytes(sha256(full_name.encode()).digest()[:8], signed=True)

    def is_held(self) -> bool:
        return not self._connection.scalar(select(func.pg_try_advisory_xact_lock_shared(self._key)))

    def holder_pid(self) -> int | None:
        pid: int | None = self._connection.scalar(_SELECT_HOLDER, {"key": self._key})
        return pid

    def _try_acquire(self) -> bool:
        driver_connection: Any = self._connection.connection.driver_connection
        if driver_connection.is_shared:
            raise shared_session_error()
        return bool(self._connection.scalar(select(func.pg_try_advisory_lock(self._key))))

    def release(self) -> None:
        if not (self._connection.closed or self._connection.invalidated):
            self._connection.execute(select(func.pg_advisory_unlock(self._key)))


class FileLock(InterProcessLock):
    """A lock for SQLite: `flock` on a file beside the database, which only its owner can open."""

    def __init__(self, path: Path) -> None:
        self._path = path
        self._file: IO[bytes] | None = None

    def _try_acquire(self) -> bool:
        if self._file is None:
            descriptor = os.open(
                self._path, os.O_WRONLY | os.O_CREAT | _LOCK_FILE_OPEN_FLAGS, 0o600
            )
            if os.fstat(descriptor).st_uid == os.geteuid():
                os.fchmod(descriptor, 0o600)  # An existing file may have another mode.
            self._file = os.fdopen(descriptor, "ab")
        return _try_flock(self._file, fcntl.LOCK_EX)

    def is_held(self) -> bool:
        try:
            descriptor = os.open(self._path, os.O_RDONLY | _LOCK_FILE_OPEN_FLAGS)
        except FileNotFoundError:
            return False
        with os.fdopen(descriptor, "rb") as file:
            return not _try_flock(file, fcntl.LOCK_SH)

    def release(self) -> None:
        if self._file is not None:
            self._file.close()
            self._file = None


def _try_flock(file: IO[bytes], mode: int) -> bool:
    """Lock a file without blocking, and tell whether that succeeded."""
    with suppress(BlockingIOError):
        fcntl.flock(file, mode | fcntl.LOCK_NB)
        return True
    return False


class LockSession:
    """A dedicated autocommit connection that holds locks. Closing it releases all of them.

    Every method may raise a `PersistenceError`. The session cannot be used after that.
    """

    def __init__(self, database: Database, name: str) -> None:
        self._database = database
        self._first_error: tuple[type[PersistenceError], str] | None = None
        with translate_driver_errors():
            self._connection = database.autocommit_connection()
        self._name = name
        self._locks: dict[str, InterProcessLock] = {}
        self._session_id: int | None = None  # on PostgreSQL, once it is known to be ours

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    def close(self) -> None:
        """Close the database connection, which releases all locks that it holds."""
        # Discard the connection instead of returning it to the pool. That releases its locks,
        # whatever state it is in.
        with translate_driver_errors():
            try:
                self._connection.invalidate()
                self._connection.close()
            finally:
                for item in self._locks.values():
                    item.release()

    @contextmanager
    def _translating_errors(self) -> Iterator[None]:
        """Translate driver errors, and report the session's first error for all later ones.

        After a failure, the driver only says that the connection is closed, which hides the cause.
        """
        try:
            with translate_driver_errors():
                yield
        except PersistenceError as error:
            if self._first_error:
                error_class, message = self._first_error
                raise error_class(message) from error
            # Do not keep the exception: its traceback would keep rows in memory.
            self._first_error = type(error), str(error)
            raise

    def acquire(self, name: str | None = None) -> bool:
        """Try to take a named lock, by default the connection's own; return False if held."""
        with self._translating_errors():
            if not self._lock(name or self._name).acquire(wait=False):
                return False
            if self._database.is_postgresql:
                self._require_same_session()
                self._configure_session()
            return True

    def acquire_for_life(self) -> bool:
        """Do as `acquire`, but keep the lock while the process is frozen and its host answers."""
        is_acquired = self.acquire()
        if is_acquired and self._database.is_postgresql:
            with self._translating_errors():
                self._connection.execute(text("SET idle_session_timeout = 0"))
                self._connection.execute(text("SET tcp_user_timeout = '25s'"))
        return is_acquired

    def is_held_by_another(self) -> bool:
        """Tell whether another session holds the connection's own lock."""
        with self._translating_errors():
            return self._lock(self._name).is_held()

    def _lock(self, name: str) -> InterProcessLock:
        self._require_own_session()
        if name not in self._locks:
            self._locks[name] = create_inter_process_lock(self._database, self._connection, name)
        return self._locks[name]

    def _require_own_session(self) -> None:
        if self._database.is_postgresql and self._session_id is None:
            self._session_id = require_own_session(self._connection)

    def _require_same_session(self) -> None:
        """Raise if a pooler has replaced the session that has the locks: its mode can change."""
        if read_session_id(self._driver_connection()) != self._session_id:
            raise shared_session_error()

    def _configure_session(self) -> None:
        """Make the server end the session if this process freezes or its host disappears."""
        for name in ("tcp_user_timeout", "idle_session_timeout"):
            self._connection.execute(
                text(f"SET {name} = {IDLE_SESSION_TIMEOUT_SECONDS * 1000:.0f}")
            )
        self._connection.execute(text("SET tcp_keepalives_idle = 10"))
        self._connection.execute(text("SET tcp_keepalives_interval = 5"))

    def keep_alive(self) -> None:
        """Keep the server from ending the idle session, and check that it is still the same."""
        with self._translating_errors():
            if self._session_id is None:
                self._connection.execute(select(1))
            else:
                self._require_same_session()

    def listen(self, channel: str) -> None:
        """Start to LISTEN on a PostgreSQL notification channel. Do nothing on SQLite."""
        if self._database.is_postgresql:
            name = self._connection.dialect.identifier_preparer.quote_identifier(channel)
            with self._translating_errors():
                self._require_own_session()
                self._connection.execute(text(f"LISTEN {name}"))

    def fileno(self) -> int | None:
        """Return the socket descriptor that a PostgreSQL NOTIFY makes readable; None on SQLite."""
        if not self._database.is_postgresql:
            return None
        with self._translating_errors():
            return int(self._driver_connection().fileno())

    def notifications(self) -> list[str]:
        """Return the payloads of the PostgreSQL notifications received since the last call."""
        if not self._database.is_postgresql:
            return []
        with self._translating_errors():
            return [item.payload for item in self._driver_connection().notifies(timeout=0)]

    def _driver_connection(self) -> Any:
        return self._connection.connection.driver_connection
