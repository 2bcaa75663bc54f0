"""Tells the relay when it may publish to an event exchange that was missing a moment ago."""

from time import monotonic

from persistence.relay_session import RelaySession
from worker.amqp.bindings import RENEW_BINDINGS_INTERVAL_SECONDS
from worker.amqp.broker import Broker
from worker.amqp.declarations import foreign_exchange
from worker.amqp.topology import inspect_declaration
from worker.runtime.logs.logger import log

CHECK_INTERVAL_SECONDS = 1.0
# An exchange that was declared again has no bindings, and would drop every event.
WAIT_FOR_BINDINGS_SECONDS = RENEW_BINDINGS_INTERVAL_SECONDS + 2.0


class ExchangeWait:
    """Holds events back until their exchange exists, and its subscribers could bind to it.

    Replies go on meanwhile.
    """

    def __init__(self, name: str) -> None:
        self._name = name
        self._may_be_missing = False
        self._is_logged = False
        self._ends_at = 0.0

    def begin(self) -> None:
        """Begin to wait, because the exchange is missing, or may have been until a moment ago."""
        self._may_be_missing = True

    def seconds_left(self, broker: Broker) -> float:
        """Return the seconds after which to ask again, or 0 if events may be read now."""
        if self._may_be_missing:
            if self._is_missing(broker):
                return CHECK_INTERVAL_SECONDS
            self._may_be_missing = False
            self._ends_at = monotonic() + WAIT_FOR_BINDINGS_SECONDS
        return max(0.0, self._ends_at - monotonic())

    def holds_back(self, session: RelaySession) -> bool:
        """Tell whether the events that the session has just read must wait, and begin that wait.

        They must if another process has created the exchange, or this one before a restart.
        """
        age = session.seconds_since_exchange_was_missing()
        if age is None:
            return False
        seconds_left = WAIT_FOR_BINDINGS_SECONDS - abs(age)  # A clock may step back.
        self._ends_at = monotonic() + seconds_left
        return seconds_left > 0

    def _is_missing(self, broker: Broker) -> bool:
        # If the broker forbids this check, the relay publishes. A failure restarts the wait.
        is_missing = inspect_declaration(broker, foreign_exchange(self._name)).exists is False
        if is_missing and not self._is_logged:
            log.warning("events wait for their missing exchange", exchange=self._name)
        self._is_logged = is_missing
        return is_missing
