"""The feed that passes events from the event exchange to the open pages of live events."""

from collections import deque
from collections.abc import Sequence
from dataclasses import dataclass, field
from threading import Event, Lock, Thread

from domain.ids import AggregateId
from persistence.config.masking import mask_secrets
from persistence.engine.errors import PersistenceError
from persistence.inbox.encoding import Subject
from persistence.inbox.history import HistoryReader
from persistence.waiting.reports.reader import MAX_LISTED_BODY_BYTES
from worker.operations import events as events_module
from worker.runtime.exceptions import BrokerUnavailable
from worker.settings import Settings

MAX_BUFFERED_EVENTS_PER_BROWSER_TAB = 50  # For each page. A person cannot read more at a time.
MAX_LIVE_EVENT_LISTENERS = 50
BROKER_POLL_SECONDS = 0.5
RECONNECT_DELAY_SECONDS = 2
THREAD_JOIN_TIMEOUT_SECONDS = 5.0


@dataclass(eq=False)
class LiveEventPageBuffer:
    """The filter and the buffer of unsent events for one browser tab that watches live events.

    Attributes:
        types: The event types to keep. Empty for all types.
        aggregate: If given, keep only the events of the aggregate with this id.
        correlation: If given, keep only the events with this correlation id.
        aggregate_type: If given, that aggregate must be of this type.
        inbox: Tells the aggregate of an outcome that names none, such as a rejection.
        events: The latest events that have not been sent to the page yet.
        dropped_count: The number of events that were dropped because the buffer was full.
        broker_error: A message for the user while the broker is unavailable, otherwise None.
        database_error: The same, if `inbox` has failed for the latest events.
        sent_trouble: The message that the page shows at present, if any.
    """

    types: tuple[str, ...] = ()
    aggregate: AggregateId | None = None
    correlation: str | None = None
    aggregate_type: str | None = None
    inbox: HistoryReader | None = None
    events: deque[events_module.ReceivedOrStoredEvent] = field(
        default_factory=lambda: deque(maxlen=MAX_BUFFERED_EVENTS_PER_BROWSER_TAB)
    )
    dropped_count: int = 0
    broker_error: str | None = None
    database_error: str | None = None
    sent_trouble: str | None = None

    def buffer_matching(self, events: Sequence[events_module.ReceivedOrStoredEvent]) -> None:
        """Buffer those of these events that match the filter."""
        subjects: Sequence[Subject | None] = [None] * len(events)
        if self.inbox and self.aggregate is not None:
            try:
                subjects = events_module.find_subjects_of_outcomes(self.inbox, events)
                self.database_error = None
            except PersistenceError as error:
                reason = mask_secrets(str(error))
                self.database_error = f"Rejections may be missing; the database failed: {reason}"
        for event, subject in zip(events, subjects, strict=True):
            self.buffer_if_matching(event, subject)

    def buffer_if_matching(
        self, event: events_module.ReceivedOrStoredEvent, subject: Subject | None = None
    ) -> None:
        """Buffer an event if it matches the filter. A large body is replaced by `null`."""
        if not events_module.event_matches_filters(
            event, self.types, self.aggregate, self.correlation, self.aggregate_type, subject
        ):
            return
        if len(self.events) == MAX_BUFFERED_EVENTS_PER_BROWSER_TAB:
            self.dropped_count += 1
        if len(event.body) > MAX_LISTED_BODY_BYTES:
            # The JSON parser accepts text as well as bytes.
            event = event._replace(body="null")  # type: ignore[arg-type]
        self.events.append(event)


class LiveEventFeed:
    """Consumes the event exchange in a thread, and passes each event to all listeners.

    The thread and its broker connection exist only while there is a listener.
    """

    def __init__(self, settings: Settings, event_types: Sequence[str] = ()) -> None:
        self._settings = settings
        self._event_types = event_types
        # The set is replaced, never changed, so that the thread can iterate without the lock.
        self._listeners: set[LiveEventPageBuffer] = set()
        self._lock = Lock()
        self.closed = Event()
        self.thread: Thread | None = None

    def add_listener(self, listener: LiveEventPageBuffer) -> bool:
        """Subscribe a browser page to live events. Return False if the feed is full or closed."""
        with self._lock:
            if len(self._listeners) >= MAX_LIVE_EVENT_LISTENERS or self.closed.is_set():
                return False
            self._listeners = self._listeners | {listener}
            if self.thread is None:
                self.thread = Thread(target=self._run, name="live", daemon=True)
                self.thread.start()
        return True

    def remove_listener(self, listener: LiveEventPageBuffer) -> None:
        """Unsubscribe a browser page from the feed of live events."""
        with self._lock:
            self._listeners = self._listeners - {listener}

    def close(self) -> None:
        """Stop consuming events, and wait a few seconds for the thread to end."""
        self.closed.set()
        thread = self.thread  # The thread resets the attribute when it ends.
        if thread:
            thread.join(THREAD_JOIN_TIMEOUT_SECONDS)

    def _run(self) -> None:
        """Consume events until no listener is left, and reconnect after broker failures."""
        while True:
            with self._lock:
                if not self._listeners or self.closed.is_set():
                    self.thread = None
                    return
            try:
                self._consume_while_listeners_remain()
            except BrokerUnavailable as error:
                reason = mask_secrets(str(error))
                self._set_broker_error(f"Cannot connect to RabbitMQ; retrying: {reason}")
                self.closed.wait(RECONNECT_DELAY_SECONDS)

    def _consume_while_listeners_remain(self) -> None:
        """Connect to the broker, and consume events until the last listener has left."""
        received: list[events_module.ReceivedOrStoredEvent] = []
        with self._settings.open_broker("console") as broker:
            events_module.listen_to_events(
                broker, self._settings, self._event_types, received.append
            )
            self._set_broker_error(None)
            while self._listeners and not self.closed.is_set():
                broker.step(BROKER_POLL_SECONDS)
                if received:
                    self._dispatch_to_listeners(received)
                    received.clear()

    def _set_broker_error(self, message: str | None) -> None:
        for listener in self._listeners:
            listener.broker_error = message

    def _dispatch_to_listeners(self, events: Sequence[events_module.ReceivedOrStoredEvent]) -> None:
        for listener in self._listeners:
            listener.buffer_matching(events)
