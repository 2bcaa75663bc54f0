"""The feed of live events."""

from collections import deque
from dataclasses import dataclass, field
from threading import Event, Lock, Thread
from uuid import UUID

from persistence.config.masking import without_secrets
from persistence.operations.commands import SMALL
from worker.amqp.channels import tail
from worker.console.sampling import LEAVE
from worker.operations import sending
from worker.runtime.exceptions import BrokerUnavailable
from worker.settings import Settings

KEPT = 50  # events that wait for a page, the latest: nobody reads more at a time
LISTENERS = 50  # at a time


@dataclass(eq=False)
class Listener:
    """A page that looks. `missed`: how many events it was too slow for."""

    types: tuple[str, ...] = ()
    aggregate: UUID | None = None
    correlation: str | None = None
    events: deque[sending.Event] = field(default_factory=lambda: deque(maxlen=KEPT))
    missed: int = 0
    trouble: str | None = None

    def hear(self, event: sending.Event) -> None:
        if sending.is_of_interest(event, self.types, self.aggregate, self.correlation):
            self.missed += len(self.events) == KEPT
            if len(event.body) > SMALL:
                event = event._replace(body="null")  # type: ignore[arg-type]  # JSON as text, too
            self.events.append(event)


class Live:
    """Listens at the event exchange while somebody looks, and only then."""

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self._listeners: set[Listener] = set()
        self._lock = Lock()
        self.closed = Event()
        self.thread: Thread | None = None

    def join(self, listener: Listener) -> bool:
        """Let a page hear; False if there are too many."""
        with self._lock:
            if len(self._listeners) >= LISTENERS or self.closed.is_set():
                return False
            self._listeners = self._listeners | {listener}
            if self.thread is None:
                self.thread = Thread(target=self._run, name="live", daemon=True)
                self.thread.start()
        return True

    def leave(self, listener: Listener) -> None:
        with self._lock:
            self._listeners = self._listeners - {listener}

    def close(self) -> None:
        self.closed.set()
        if thread := self.thread:
            thread.join(LEAVE)

    def _run(self) -> None:
        while True:
            with self._lock:
                if not self._listeners or self.closed.is_set():
                    self.thread = None
                    return
            try:
                with self._settings.open_broker("console") as broker:
                    tail(broker, self._settings.event_exchange, self._hear)
                    self._tell(None)
                    while self._listeners and not self.closed.is_set():
                        broker.step(0.5)
            except BrokerUnavailable as error:
                self._tell(f"The broker is away, and asked again: {without_secrets(str(error))}")
                self.closed.wait(2)

    def _tell(self, trouble: str | None) -> None:
        for listener in self._listeners:
            listener.trouble = trouble

    def _hear(self, event: sending.Event) -> None:
        for listener in self._listeners:
            listener.hear(event)
