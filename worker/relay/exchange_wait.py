"""Tells the relay when it may publish to an exchange that was missing a moment ago."""

from abc import ABC, abstractmethod
from collections.abc import Callable
from math import inf
from time import monotonic

from persistence.outbox.publications import Obstacle
from persistence.relay_session import RelaySession
from worker.amqp.bindings import RENEW_BINDINGS_INTERVAL_SECONDS
from worker.amqp.broker import Broker
from worker.amqp.declarations import foreign_exchange
from worker.amqp.topology import inspect_declaration
from worker.runtime.logs.logger import log

CHECK_INTERVAL_SECONDS = 1.0
PAUSE_BETWEEN_PAGES_SECONDS = 0.001
# An exchange that was declared again has no bindings, and would drop every message.
WAIT_FOR_BINDINGS_SECONDS = RENEW_BINDINGS_INTERVAL_SECONDS + 2.0


class ExchangeWait(ABC):
    """Holds messages back until their exchange exists, and its subscribers could bind to it.

    Those for other destinations go on meanwhile.

    Attributes:
        is_foreign: Whether another system declares the exchange.
    """

    _log_event: str

    def __init__(self, name: str, *, is_foreign: bool = True) -> None:
        self.is_foreign = is_foreign
        self._name = name
        self._may_be_missing = False
        self._is_logged = False
        self._ends_at = -inf

    @abstractmethod
    def begin_term(self, broker: Broker, session: RelaySession) -> None:
        """Begin to wait if the exchange may have been missing before this relay became leader."""

    def begin(self) -> None:
        """Begin to wait, because the exchange is missing, or may have been until a moment ago."""
        self._may_be_missing = True

    def seconds_left(self, broker: Broker, session: RelaySession) -> float:
        """Return the seconds after which to ask again, or 0 if messages may be read now."""
        if self._may_be_missing:
            if self._is_missing(broker, session):
                return CHECK_INTERVAL_SECONDS
            self._may_be_missing = False
            self._ends_at = monotonic() + WAIT_FOR_BINDINGS_SECONDS
        return max(0.0, self._ends_at - monotonic())

    def holds_back(self, session: RelaySession) -> bool:
        """Tell whether the messages that the session has just read must wait, and begin that."""
        return False

    def _is_missing(self, broker: Broker, session: RelaySession) -> bool:
        # If the broker forbids this check, the relay publishes. A failure restarts the wait.
        is_missing = inspect_declaration(broker, foreign_exchange(self._name)).exists is False
        if is_missing and not self._is_logged:
            log.warning(self._log_event, exchange=self._name)
        self._is_logged = is_missing
        return is_missing


class EventExchangeWait(ExchangeWait):
    """The wait for the event exchange, which any process of the component may create."""

    _log_event = "events wait for their missing exchange"

    def begin_term(self, broker: Broker, session: RelaySession) -> None:
        if self.is_foreign:
            self.begin()

    def holds_back(self, session: RelaySession) -> bool:
        # Another process may have created the exchange, or this one before a restart.
        age = session.seconds_since_exchange_was_missing()
        if age is None:
            return False
        seconds_left = WAIT_FOR_BINDINGS_SECONDS - abs(age)  # A clock may step back.
        self._ends_at = monotonic() + seconds_left
        return seconds_left > 0


class PublicationExchangeWait(ExchangeWait):
    """The wait for an entry of `PUBLICATION_EXCHANGES`. It outlasts the term of a relay.

    The exchange may come back without its bindings. So before the wait ends, the publications that
    have waited are stored as mandatory, which also holds for the next relay.
    """

    _log_event = "publications wait for their missing exchange"

    def __init__(self, name: str, on_missing: Callable[[], None] = lambda: None) -> None:
        super().__init__(name)
        self._on_missing = on_missing
        self._optional_above_id: int | None = None  # None if none is left to make mandatory

    @property
    def bindings_due_at(self) -> float:
        """The `monotonic` time until which the exchange may still lack bindings, after a wait.

        A relay that has no right to look for the exchange may have published just as it appeared.
        """
        return self._ends_at + WAIT_FOR_BINDINGS_SECONDS

    def begin(self) -> None:
        super().begin()
        self._optional_above_id = 0

    def seconds_left(self, broker: Broker, session: RelaySession) -> float:
        seconds = super().seconds_left(broker, session)
        if seconds or self._optional_above_id is None:
            return seconds
        self._optional_above_id = session.make_mandatory(self._name, self._optional_above_id)
        return PAUSE_BETWEEN_PAGES_SECONDS

    def begin_term(self, broker: Broker, session: RelaySession) -> None:
        if self._is_missing(broker, session) or session.was_exchange_missing(self._name):
            self.begin()

    def _is_missing(self, broker: Broker, session: RelaySession) -> bool:
        is_missing = super()._is_missing(broker, session)
        if is_missing:
            self._on_missing()
            session.record_obstacle(self._name, Obstacle.MISSING)
        return is_missing
