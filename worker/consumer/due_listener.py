"""Wakes the consumer when another process makes a waiting command due. Only on PostgreSQL."""

import os
from collections.abc import Callable

from persistence.engine.errors import PersistenceError
from persistence.engine.process_locks import LockSession
from worker.amqp.broker import Broker
from worker.consumer.lock import ConsumerLock
from worker.runtime.logs.logger import log


class DueListener:
    """Listens for PostgreSQL notifications that a stored command is due, and wakes the consumer.

    Args:
        broker: The connection whose wait a notification ends.
        lock: Has the session that listens. It replaces a session that is lost.
        wake_up: Called when commands may have become due.
    """

    def __init__(self, broker: Broker, lock: ConsumerLock, wake_up: Callable[[], None]) -> None:
        self._broker = broker
        self._lock = lock
        self._wake_up = wake_up
        self._session: LockSession | None = None
        self._descriptor: int | None = None

    def read(self) -> None:
        """Read pending PostgreSQL notifications without blocking; wake the scheduler if any came.

        Call this before each wait. The driver may have received a notification together with the
        answer to a query, and the socket does not become readable for it again.
        """
        try:
            self._watch_session_socket(self._lock.listening_session)
            if self._session and self._descriptor is not None and self._session.notifications():
                self._wake_up()
        except PersistenceError as error:
            log.debug("cannot read notifications", error=str(error))
            self.close()  # The socket of a lost session is always readable.
            self._lock.request_check()

    def close(self) -> None:
        """Stop watching the database session's socket for notifications."""
        if self._descriptor is not None:
            self._broker.unwatch(self._descriptor)
            os.close(self._descriptor)
            self._descriptor = None

    def _watch_session_socket(self, session: LockSession | None) -> None:
        if session is self._session:
            return
        self.close()
        self._session = session
        self._wake_up()  # Notifications were missed, or the lock must be taken again.
        descriptor = session.fileno() if session else None
        if descriptor is not None:
            # The driver closes its descriptor when a query fails, and the number is then reused.
            # A duplicate stays valid until it has been removed from the broker's loop.
            self._descriptor = os.dup(descriptor)
            self._broker.watch(self._descriptor, self.read)
