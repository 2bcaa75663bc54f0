"""The lock by which other task processes see that this one lives, even if it is frozen."""

from contextlib import suppress

from persistence.engine.database import Database
from persistence.engine.errors import PersistenceError
from persistence.engine.process_locks import LockSession, remove_file_lock
from worker.runtime.outage import OutageTracker

# The collection of garbage must not release a lock while threads of its process still run tasks.
_unreleased: set[LifeLock] = set()


class LifeLock:
    """Holds a lock in a session of its own. While that fails, only the reports show life.

    The session that listens would not do. Once unread notifications had filled its socket, it would
    either end, or keep PostgreSQL from removing deleted rows.

    Args:
        database: A pool for that session alone.
        name: The name of the lock.
    """

    def __init__(self, database: Database, name: str) -> None:
        self._database = database
        self._name = name
        self._session: LockSession | None = None
        self._is_held = False
        _unreleased.add(self)
        self._outage = OutageTracker(
            "the lock of this task process", "is not held", "is held again"
        )

    def renew(self) -> None:
        """Take the lock, unless its session still has it."""
        try:
            if self._session:
                self._session.keep_alive()
        except PersistenceError:
            self._close_session()
        if self._is_held:
            return
        try:
            self._session = self._session or LockSession(self._database, self._name)
            self._is_held = self._session.acquire_for_life()
        except PersistenceError as error:
            self._outage.record_failure(error)
            self._close_session()
        else:
            self._outage.record_recovery()

    def release(self) -> None:
        """Give up the lock for good."""
        _unreleased.discard(self)
        self._close_session()
        with suppress(PersistenceError):  # Another process then removes the file.
            remove_file_lock(self._database, self._name)

    def _close_session(self) -> None:
        session = self._session
        self._session = None
        self._is_held = False
        if session is not None:
            with suppress(PersistenceError):  # The session is lost already.
                session.close()
