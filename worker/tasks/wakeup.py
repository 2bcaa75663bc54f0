"""Lets the main thread of a task process sleep until a thread finishes or a task becomes due."""

import os
import selectors
from contextlib import suppress
from time import monotonic

from persistence.engine.database import Database
from persistence.engine.errors import PersistenceError
from persistence.engine.process_locks import LockSession
from persistence.waiting.store import due_task_notify_channel
from worker.runtime.logs.logger import log

SESSION_CHECK_INTERVAL_SECONDS = 5.0
_PIPE_READ_BYTES = 4096


class Wakeup:
    """Waits for a signal from a thread, or for a notification from PostgreSQL.

    Notifications only save time. While their session is lost, the process finds tasks by polling.

    Args:
        database: A pool for the listening session alone.
        component_name: The name under which the component's rows are stored.
    """

    def __init__(self, database: Database, component_name: str) -> None:
        self._database = database
        self._channel = due_task_notify_channel(component_name)
        self._read_descriptor, self._write_descriptor = os.pipe()
        os.set_blocking(self._write_descriptor, False)
        # It is kept, because it needs a descriptor, and tasks may use up all.
        self._selector = selectors.DefaultSelector()
        self._session: LockSession | None = None
        self._next_check_at = 0.0
        self._is_signalled = False

    def signal(self) -> None:
        """End the present or the next wait. Any thread may call this."""
        if self._is_signalled:  # A write releases the GIL, which costs a switch of threads.
            return
        self._is_signalled = True
        with suppress(BlockingIOError):  # The pipe is full, so the wait ends anyway.
            os.write(self._write_descriptor, b".")

    def wait(self, seconds: float) -> list[str]:
        """Wait for a signal, a notification or the timeout. Return the notifications' payloads."""
        try:
            return self._wait_and_read(seconds)
        except PersistenceError as error:
            log.debug("cannot listen for tasks", error=str(error))
            self.stop_listening()
            return []

    def stop_listening(self) -> None:
        """Close the listening session. A later wait opens a new one."""
        session = self._session
        self._session = None
        if session is not None:
            with suppress(PersistenceError):  # The session is lost already.
                session.close()

    def _wait_and_read(self, seconds: float) -> list[str]:
        if self._database.is_postgresql and monotonic() >= self._next_check_at:
            self._next_check_at = monotonic() + SESSION_CHECK_INTERVAL_SECONDS
            self._check_or_open_session()
            return []  # A notification may have been missed, or have come with a query's answer.
        session = self._session
        descriptor = session.fileno() if session else None
        descriptors = [each for each in (self._read_descriptor, descriptor) if each is not None]
        readable = self._select(descriptors, seconds)
        if self._read_descriptor in readable:
            os.read(self._read_descriptor, _PIPE_READ_BYTES)
            self._is_signalled = False
        return session.notifications() if session and descriptor in readable else []

    def _select(self, descriptors: list[int], seconds: float) -> set[int]:
        for descriptor in descriptors:
            self._selector.register(descriptor, selectors.EVENT_READ)
        try:
            return {key.fd for key, _ in self._selector.select(seconds)}
        finally:
            for descriptor in descriptors:
                self._selector.unregister(descriptor)

    def _check_or_open_session(self) -> None:
        if self._session is None:
            self._session = LockSession(self._database, self._channel)
            self._session.listen(self._channel)
        else:
            self._session.keep_alive()
