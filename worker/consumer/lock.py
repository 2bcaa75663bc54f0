"""The database locks that elect the active consumer, and the consumer that runs stored commands."""

from contextlib import suppress
from hashlib import sha256
from time import monotonic

from persistence.engine.errors import PersistenceError
from persistence.engine.process_locks import LockSession
from persistence.engine.sessions import IDLE_SESSION_TIMEOUT_SECONDS
from persistence.waiting.store import due_command_notify_channel
from worker.runtime.logs.logger import log
from worker.runtime.pause import Pause
from worker.settings import Settings

LOCK_POLL_SECONDS = 0.2
WAITING_COMMANDS_LOCK_POLL_SECONDS = 2.0
# The server ends a session that holds a lock and is idle for too long.
LOCK_CHECKS_PER_IDLE_TIMEOUT = 3
# One refusal proves no successor: a standby tests the lock, and our own lost session may have it.
REFUSALS_UNTIL_GIVING_UP = 5


class NotActive(Exception):
    """The consumer must give its deliveries back to the queue: another one may be active."""


class ConsumerLock:
    """Holds a consumer's two locks, in one database session that is used for nothing else.

    The lock of the queue makes a consumer the active one, so that commands keep their order. With
    `SINGLE_ACTIVE_CONSUMER=false` it is not used, and every consumer is active. The second lock
    chooses the one consumer of the component that also takes the waiting commands.
    """

    def __init__(self, settings: Settings, pause: Pause) -> None:
        self._settings = settings
        self._pause = pause
        # The pool that the batches use may close its sessions at any time, and a lock with them.
        self._database = settings.open_database(connections=1)
        queue_name = settings.command_queue.encode(errors="surrogateescape")
        queue_digest = sha256(queue_name).hexdigest()[:8]
        self._queue_lock_name = f"{settings.component_name}.consumer.{queue_digest}"
        self._waiting_lock_name = f"{settings.component_name}.waiting"
        self._session: LockSession | None = None
        self._has_queue_lock = False
        self._has_waiting_lock = False
        self._next_check_at = 0.0  # These times are those of `monotonic`.
        self._next_waiting_attempt_at = 0.0

    @property
    def listening_session(self) -> LockSession | None:
        """The database session that listens for due commands; None without the lock for them."""
        return self._session if self._has_waiting_lock else None

    @property
    def is_ours(self) -> bool:
        """Whether this consumer had the lock of the queue when it last asked."""
        return self._has_queue_lock

    def is_held_by_another(self) -> bool:
        """Tell whether another consumer has the lock of the queue, without taking it.

        Raises:
            PersistenceError: The session is lost.
        """
        try:
            return self._open_session().is_held_by_another()
        except PersistenceError:
            self.release()
            raise

    def acquire(self) -> bool:
        """Take the database lock that makes this the active consumer, or check that it is held.

        Returns:
            False if another consumer has it. The session stays open for the next attempt.

        Raises:
            PersistenceError: The session is lost, and its locks with it.
        """
        keeps_order = self._settings.keeps_order
        try:
            if keeps_order and not self._has_queue_lock:
                self._has_queue_lock = self._open_session().acquire()
                if not self._has_queue_lock:
                    return False
            elif self._session:
                self._session.keep_alive()
        except PersistenceError:
            self.release()
            if keeps_order:  # Otherwise only the waiting commands pass to another consumer.
                raise
        timeout_seconds = min(self._settings.heartbeat, IDLE_SESSION_TIMEOUT_SECONDS)
        self._next_check_at = monotonic() + timeout_seconds / LOCK_CHECKS_PER_IDLE_TIMEOUT
        return True

    def acquire_waiting_commands(self) -> bool:
        """Try to take the lock for running stored waiting commands; tell whether it is held.

        Raises:
            PersistenceError: The session is lost.
        """
        if self._has_waiting_lock or monotonic() < self._next_waiting_attempt_at:
            return self._has_waiting_lock
        self._next_waiting_attempt_at = monotonic() + WAITING_COMMANDS_LOCK_POLL_SECONDS
        session = self._open_session()
        if session.acquire(self._waiting_lock_name):
            session.listen(due_command_notify_channel(self._settings.component_name))
            self._has_waiting_lock = True
        return self._has_waiting_lock

    def ensure_held(self) -> None:
        """Verify, at intervals, that the active consumer's lock is held. Call before each batch.

        A lost lock is requested again for one heartbeat, during which the consumer keeps its
        deliveries. Standbys leave the lock free while this consumer is on the queue.

        Raises:
            NotActive: Another consumer has the lock, or the database stays away.
        """
        if monotonic() < self._next_check_at:
            return
        give_up_at = monotonic() + self._settings.heartbeat
        is_loss_logged = False
        refusals = 0
        while refusals < REFUSALS_UNTIL_GIVING_UP:
            try:
                if self.acquire():
                    return
                refusals += 1
            except PersistenceError as error:
                if not is_loss_logged:
                    log.warning("lost the lock of the active consumer", error=str(error))
                    is_loss_logged = True
                if monotonic() > give_up_at:
                    raise NotActive("the database is away") from error
            self._pause(LOCK_POLL_SECONDS)
        raise NotActive("another consumer is active")

    def renew_if_due(self) -> None:
        """Keep the lock's session alive, by one try. `ensure_held` deals with a loss."""
        if monotonic() >= self._next_check_at:
            with suppress(PersistenceError):
                self.acquire()

    def request_check(self) -> None:
        """Make the next `ensure_held` verify the consumer lock at once, after a database error."""
        self._next_check_at = 0.0

    def release(self) -> None:
        """Close the database session, releasing the queue lock and the waiting-commands lock."""
        session = self._session
        self._session = None
        self._has_queue_lock = False
        self._has_waiting_lock = False
        self._next_waiting_attempt_at = 0.0
        if session:
            with suppress(PersistenceError):  # The server may have ended it already.
                session.close()

    def _open_session(self) -> LockSession:
        if self._session is None:
            self._session = LockSession(self._database, self._queue_lock_name)
        return self._session
