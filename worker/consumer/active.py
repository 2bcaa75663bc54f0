"""The lock of the active consumer: it alone takes commands, and the others stand by."""

from contextlib import suppress
from hashlib import sha256
from time import monotonic

from persistence.engine.errors import PersistenceError
from persistence.engine.locks import LockSession
from persistence.engine.sessions import SILENCE
from worker.amqp.broker import Broker
from worker.amqp.declarations import Declaration
from worker.amqp.topology import see
from worker.runtime.logs import log
from worker.runtime.stop import Pause
from worker.settings import Settings

LOOK = 0.2  # seconds between two looks at the lock, or at the queue
ASK_AGAIN = 2.0  # seconds between two tries to take the waiting commands
UNSEEN = 2.0  # seconds for what no look at the queue tells


class NotActive(Exception):
    """Another consumer may be active by now: what was delivered has to go back to the queue."""


class ActiveLock:
    """Decides which consumer of a queue is active, so that commands keep their order.

    With `SINGLE_ACTIVE_CONSUMER=false`, every consumer is active. Another lock decides which one of
    the component also takes the waiting commands.
    """

    def __init__(self, settings: Settings, pause: Pause) -> None:
        self._settings = settings
        self._pause = pause
        # Not the sessions of the batches: their pool may close them at any time.
        self._database = settings.open_database(connections=1)
        queue = sha256(settings.command_queue.encode(errors="surrogateescape")).hexdigest()[:8]
        self._name = f"{settings.component_name}.consumer.{queue}"
        self._waiting = f"{settings.component_name}.waiting"
        self._session: LockSession | None = None
        self._takes_waiting = False
        self._ask_at = 0.0
        self._touch_at = 0.0

    def acquire(self) -> bool:
        """Take the lock, or check that we still have it; False if another consumer has it."""
        keeps_order = self._settings.keeps_order
        try:
            if self._session:
                self._session.touch()
            elif keeps_order:
                self._session = LockSession(self._database, self._name)
                if not self._session.acquire():
                    self.release()
                    return False
        except PersistenceError:
            self.release()
            if keeps_order:  # else only the waiting commands go to another consumer
                raise
        self._touch_at = monotonic() + min(self._settings.heartbeat, SILENCE) / 3
        return True

    def takes_waiting(self) -> bool:
        """Tell whether this consumer takes the waiting commands. Raises a `PersistenceError`."""
        if self._takes_waiting or monotonic() < self._ask_at:
            return self._takes_waiting
        self._ask_at = monotonic() + ASK_AGAIN
        if self._session is None:
            self._session = LockSession(self._database, self._waiting)
        self._takes_waiting = self._session.acquire(self._waiting)
        if not (self._takes_waiting or self._settings.keeps_order):
            self.release()
        return self._takes_waiting

    def keep(self) -> None:
        """Call this before each batch: it raises `NotActive` if the lock is lost.

        After a short outage, the lock is usually free: we take it again, and keep the deliveries.
        """
        if monotonic() < self._touch_at:
            return
        until, is_lost = monotonic() + self._settings.heartbeat, False
        while True:
            try:
                if self.acquire():
                    return
                raise NotActive("another consumer is active")
            except PersistenceError as error:
                if not is_lost:
                    log.warning("lost the lock of the active consumer", error=str(error))
                is_lost = True
                if monotonic() > until:
                    raise NotActive("the database is away") from error
            self._pause(LOOK)

    def doubt(self) -> None:
        """Have the lock checked before the next batch: the database has just failed."""
        self._touch_at = 0.0

    def release(self) -> None:
        session, self._session = self._session, None
        self._takes_waiting = False
        if session:
            with suppress(PersistenceError):  # it may have ended already
                session.__exit__()

    def wait_for_queue(self, broker: Broker, *, after_outage: bool) -> None:
        """Return when the queue has no other consumer, so that all it held is in its place again.

        A consumer of an older release may stay, so we wait for three heartbeats at most.
        """
        settings = self._settings
        if not settings.keeps_order:
            return
        queue = Declaration("queue", settings.command_queue, {})
        if after_outage:  # a broker that has just started puts what it had delivered back by then
            self._pause(UNSEEN)
        until = monotonic() + 3 * settings.heartbeat
        while monotonic() < until:
            seen = see(broker, queue)
            if not seen.consumers:
                self._pause(UNSEEN if seen.exists is None else 0)
                return
            self.keep()
            self._pause(LOOK)
        log.warning("another consumer stays on the queue: the order is not certain")
