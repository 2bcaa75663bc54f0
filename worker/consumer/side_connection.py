"""A second connection to the broker, whose loss stops no commands."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from time import monotonic

from worker.amqp.broker import Broker
from worker.runtime.exceptions import BrokerUnavailable, TopologyMismatch
from worker.runtime.logs.logger import log
from worker.runtime.outage import Backoff, LoggedErrors

STABLE_AFTER_SECONDS = 60.0  # The loss of a connection that has lasted so long is a new outage.


class SideConnection:
    """Connects beside the connection of the command queue, and again after each loss.

    Args:
        connect: Begins to open a connection beside the given one, without waiting.
        backoff: The delays before reconnecting.
        queue: The queue that is read, for the log.
        loss_event: The log event for a loss.
        on_loss: Calls `close` or `drop`, and forgets the deliveries, whose tags are invalid now.
    """

    def __init__(
        self,
        connect: Callable[[Broker], Broker],
        backoff: Backoff,
        *,
        queue: str,
        loss_event: str,
        on_loss: Callable[[], None],
    ) -> None:
        self._connect = connect
        self._backoff = backoff
        self._queue = queue
        self._loss_event = loss_event
        self._on_loss = on_loss
        self._broker: Broker | None = None
        self._connect_at = 0.0
        self._logged_losses = LoggedErrors()
        self.is_stopped = False

    @property
    def seconds_until_reconnect(self) -> float | None:
        """How soon `poll` must handle a loss or connect; None while there is a connection."""
        if self._broker is None:
            return max(0.0, self._connect_at - monotonic())
        return 0.0 if self._broker.lost else None

    def poll(self, main: Broker) -> Broker | None:
        """Begin to connect if that is due, and return the connection if it is open.

        Raises:
            BrokerUnavailable: The connection is lost.
        """
        if self._broker is None:
            if not self.is_stopped and monotonic() >= self._connect_at:
                self._broker = self._connect(main)
            return None
        if self._broker.lost:
            raise self._broker.lost
        return self._broker if self._broker.is_open else None

    @contextmanager
    def handling_loss(self) -> Iterator[None]:
        """Catch the loss of the connection, log its reason once, and reconnect later.

        If it was the main connection that was lost, its next use raises again.
        """
        try:
            yield
        except (BrokerUnavailable, TopologyMismatch) as error:
            self._on_loss()
            if monotonic() > self._connect_at + STABLE_AFTER_SECONDS:
                self.forget_losses()
            if self._logged_losses.add_if_new(str(error)):
                log.error(self._loss_event, queue=self._queue, error=str(error))
            self._connect_at = monotonic() + self._backoff.next_delay()

    def forget_losses(self) -> None:
        """Log the next loss whatever its reason, and reconnect after the shortest delay."""
        self._backoff.reset()
        self._logged_losses.clear()

    def stop(self) -> None:
        """Open no further connection. The present one stays."""
        self.is_stopped = True

    def close(self) -> None:
        """Close the connection. Its deliveries return to the queue, but may be overtaken."""
        broker = self._broker
        self._broker = None
        if broker:
            broker.close()

    def drop(self) -> None:
        """Drop the connection, so that the broker requeues its deliveries in their order."""
        if self._broker:
            self._broker.drop_connection()
        self.close()  # in case that it was still opening
