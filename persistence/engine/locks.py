"""One holder at a time, on this database: a lock that ends with its holder, whatever ends it."""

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

from persistence.engine.database import Database, database_file
from persistence.engine.errors import PersistenceError, driver_errors
from persistence.engine.sessions import SILENCE

LOOK_AGAIN = 0.3  # seconds between two tries of who waits
# Who may write to the folder shall neither have us change the file of a link, nor wait for a pipe.
_ITSELF = os.O_NOFOLLOW | os.O_NONBLOCK | os.O_CLOEXEC


class Lock(ABC):
    """Waits by asking again: a statement that waits would be a transaction for others to wait for.

    An index that is built concurrently, for one, waits for every transaction there is.
    """

    def acquire(self, *, wait: bool) -> bool:
        """Take the lock; without `wait`, return False where another holds it."""
        while not (taken := self._take()) and wait:
            sleep(LOOK_AGAIN)
        return taken

    @abstractmethod
    def _take(self) -> bool:
        """Take the lock if it is free, and tell whether it was."""

    @abstractmethod
    def is_held(self) -> bool:
        """Take it for a moment, shared with others who ask: who wants it for himself asks again."""

    @abstractmethod
    def release(self) -> None: ...


def lock(database: Database, connection: Connection, name: str) -> Lock:
    """Return the lock of that name. On PostgreSQL it ends with this autocommit connection."""
    if database.is_postgresql:
        return _AdvisoryLock(connection, name)
    return FileLock(Path(f"{database_file(connection)}.{name}.lock"))


class _AdvisoryLock(Lock):
    """Held by a PostgreSQL session. Its key: the first 8 bytes of the SHA-256 of its name."""

    def __init__(self, connection: Connection, name: str) -> None:
        self._connection = connection
        # The locks of PostgreSQL are the whole database's, so another schema is part of the name.
        schema = connection.scalar(select(func.current_schema()))
        full_name = name if schema in (None, "public") else f"{schema}.{name}"
        self._key = int.from_bytes(sha256(full_name.encode()).digest()[:8], signed=True)

    def is_held(self) -> bool:
        return not self._connection.scalar(select(func.pg_try_advisory_xact_lock_shared(self._key)))

    def _take(self) -> bool:
        return bool(self._connection.scalar(select(func.pg_try_advisory_lock(self._key))))

    def release(self) -> None:
        if not (self._connection.closed or self._connection.invalidated):
            self._connection.execute(select(func.pg_advisory_unlock(self._key)))


class FileLock(Lock):
    """Held by a process, on a file beside the SQLite database that nobody else can open."""

    def __init__(self, path: Path) -> None:
        self._path = path
        self._file: IO[bytes] | None = None

    def _take(self) -> bool:
        if self._file is None:
            file = os.open(self._path, os.O_WRONLY | os.O_CREAT | _ITSELF, 0o600)
            if os.fstat(file).st_uid == os.geteuid():
                os.fchmod(file, 0o600)  # earlier releases left it to the umask
            self._file = os.fdopen(file, "ab")
        return _try_flock(self._file, fcntl.LOCK_EX)

    def is_held(self) -> bool:
        if not self._path.exists():
            return False
        with os.fdopen(os.open(self._path, os.O_RDONLY | _ITSELF), "rb") as file:
            return not _try_flock(file, fcntl.LOCK_SH)

    def release(self) -> None:
        if self._file is not None:
            self._file.close()
            self._file = None


def _try_flock(file: IO[bytes], mode: int) -> bool:
    with suppress(BlockingIOError):
        fcntl.flock(file, mode | fcntl.LOCK_NB)
        return True
    return False


class LockSession:
    """A database session of its own, without transactions, that holds locks: all end together.

    Every method may raise a `PersistenceError`; the session is of no use after that.
    """

    def __init__(self, database: Database, name: str) -> None:
        self._database = database
        self._first_error: tuple[type[PersistenceError], str] | None = None
        with driver_errors():
            self._connection = database.autocommit_connection()
        self._name = name
        self._locks: dict[str, Lock] = {}

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    def close(self) -> None:
        """End the session, and release its locks."""
        # We discard the connection instead of giving it back to the pool: whatever state it is in,
        # the lock ends with it.
        with driver_errors():
            try:
                self._connection.invalidate()
                self._connection.close()
            finally:
                for each in self._locks.values():
                    each.release()

    @contextmanager
    def _asking(self) -> Iterator[None]:
        """Repeat the first error later: the driver only says that the session is of no use."""
        try:
            with driver_errors():
                yield
        except PersistenceError as error:
            if self._first_error:
                kind, message = self._first_error
                raise kind(message) from error
            # Not the error itself: its traceback would keep the rows in memory.
            self._first_error = type(error), str(error)
            raise

    def acquire(self, name: str | None = None) -> bool:
        """Take the lock, or another one; False if another session has it."""
        name = name or self._name
        with self._asking():
            if name not in self._locks:
                self._locks[name] = lock(self._database, self._connection, name)
            if not self._locks[name].acquire(wait=False):
                return False
            if self._database.is_postgresql:
                self._prepare()
            return True

    def _prepare(self) -> None:
        """Have the server end the session when our process is frozen, or its host is gone."""
        for name in ("tcp_user_timeout", "idle_session_timeout"):
            self._connection.execute(text(f"SET {name} = {SILENCE * 1000:.0f}"))
        self._connection.execute(text("SET tcp_keepalives_idle = 10"))
        self._connection.execute(text("SET tcp_keepalives_interval = 5"))

    def touch(self) -> None:
        """Run a query, so that the server does not end the session after `SILENCE`."""
        with self._asking():
            self._connection.execute(select(1))

    def listen(self, channel: str) -> None:
        """Receive the notifications of a channel from now on. SQLite has none."""
        if self._database.is_postgresql:
            name = self._connection.dialect.identifier_preparer.quote_identifier(channel)
            with self._asking():
                self._connection.execute(text(f"LISTEN {name}"))

    def fileno(self) -> int | None:
        """Return the descriptor that a notification makes readable; None for SQLite."""
        if not self._database.is_postgresql:
            return None
        with self._asking():
            return int(self._driver_connection().fileno())

    def notifications(self) -> list[str]:
        """Return the payloads of the notifications since the last call, without waiting."""
        if not self._database.is_postgresql:
            return []
        with self._asking():
            return [each.payload for each in self._driver_connection().notifies(timeout=0)]

    def _driver_connection(self) -> Any:
        return self._connection.connection.driver_connection
