"""Applies the commands of foreign events in batches of their own, beside the command queue."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from math import inf
from time import monotonic

from persistence.engine.errors import PersistenceError
from persistence.write_probe import check_database_writable
from worker.amqp.bindings import Binding
from worker.amqp.broker import Broker
from worker.amqp.intake import Intake
from worker.component import Component
from worker.consumer.batcher import Batcher
from worker.consumer.subscriptions.connection import SubscriptionConnection
from worker.processing.decoding import MessageBatch
from worker.processing.processor import BatchResult
from worker.runtime.exceptions import BrokerUnavailable, TopologyMismatch
from worker.runtime.logger import log
from worker.runtime.outage import Backoff, LoggedErrors

MAX_RECONNECT_DELAY_SECONDS = 10.0
MAX_DATABASE_RETRY_DELAY_SECONDS = 5.0


class SubscriptionConsumer:
    """Reads the queue of subscriptions on a connection of its own, whose loss stops no commands.

    Nor does a database error that only the events meet, such as a lock on their aggregate's table.
    They stay unacknowledged then, and are tried again after a backoff.

    Args:
        component: The component whose subscriptions these are.
        connect: Begins to open a second connection beside that of the command queue.
        create_batcher: Returns the loop that applies the events of one connection.
    """

    batch_for_dry_run: MessageBatch = ()  # No event may keep the process from taking commands.

    def __init__(
        self,
        component: Component,
        connect: Callable[[], Broker],
        create_batcher: Callable[[Intake], Batcher],
    ) -> None:
        self._settings = component.settings
        self._database = component.database
        self._bindings = component.definition.bindings
        self._connect = connect
        self._create_batcher = create_batcher
        self._connection: SubscriptionConnection | None = None
        self._batcher: Batcher | None = None
        self._connect_at = 0.0
        self._reconnect_backoff = Backoff(0.5, MAX_RECONNECT_DELAY_SECONDS)
        self._logged_losses = LoggedErrors()
        self._retry_batch_at = 0.0
        self._batch_backoff = Backoff(0.1, MAX_DATABASE_RETRY_DELAY_SECONDS)
        self._logged_refusals = LoggedErrors()
        self._is_stopped = False

    @property
    def unsettled(self) -> bool:
        """Whether events have been delivered that can be settled now."""
        batcher = self._batcher
        if batcher is None or monotonic() < self._retry_batch_at:
            return False
        return batcher.unsettled and not batcher.is_blocked_by_locked_tables

    @property
    def unacknowledged_bytes(self) -> int:
        """The approximate memory that the delivered events occupy."""
        intake = self._connection.intake if self._connection else None
        return 0 if intake is None else intake.unacknowledged_bytes

    @property
    def refused_bindings(self) -> set[Binding]:
        """The bindings whose exchange is missing or forbidden. Other threads may read this."""
        connection = self._connection
        return connection.refused_bindings if connection else set()

    @property
    def seconds_until_work(self) -> float:
        """The seconds for which the consumer may sleep before `step` has something to do."""
        if self._connection is None:
            return max(0.0, self._connect_at - monotonic())
        until_batch = self._batcher.seconds_until_work if self._batcher else inf
        until_batch = max(until_batch, self._retry_batch_at - monotonic())
        return min(until_batch, self._connection.seconds_until_next_step)

    def step(self) -> BatchResult:
        """Tend the connection, and run the next batch of events.

        Raises:
            PersistenceError: There is an outage. All events are kept for the next step.
        """
        with self._handling_connection_loss():
            if not self._is_stopped:
                self._advance_connection()
            if self._batcher is not None and monotonic() >= self._retry_batch_at:
                return self._run_batch(self._batcher)
        return BatchResult()

    def stop(self) -> None:
        """Take no more events from the queue. Those that were delivered can still be settled."""
        self._is_stopped = True
        with self._handling_connection_loss():
            if self._connection and self._connection.intake is not None:
                self._connection.intake.stop(cancel=not self._settings.keeps_order)

    def flush_acknowledgements(self) -> None:
        """Wait until the queue has received all acknowledgements."""
        with self._handling_connection_loss():
            if self._connection and self._connection.intake is not None:
                self._connection.intake.flush_acknowledgements()

    def close(self) -> None:
        """Drop the connection. Unacknowledged events return to the queue."""
        connection = self._connection
        self._connection = None
        self._batcher = None
        if connection:
            connection.drop()

    def _advance_connection(self) -> None:
        if self._connection is None:
            if monotonic() < self._connect_at:
                return
            self._connection = SubscriptionConnection(
                self._connect(), self._settings, self._bindings
            )
        self._connection.advance()
        intake = self._connection.intake
        if intake is None:
            return
        if self._batcher is None:
            self._batcher = self._create_batcher(intake)
            self._reconnect_backoff.reset()
            self._logged_losses.clear()
        intake.read_arrived(self._settings.batch_size)

    def _run_batch(self, batcher: Batcher) -> BatchResult:
        """Run the next batch. Raise a `PersistenceError` only if commands would meet it too."""
        try:
            result = batcher.step()
        except PersistenceError as error:
            if not batcher.batch_for_dry_run:
                raise
            # The batcher suspects these events. That is right if a test write succeeds.
            check_database_writable(self._database)
            if self._logged_refusals.add_if_new(str(error)):
                log.warning("subscribed events wait for the database", error=str(error))
            self._retry_batch_at = monotonic() + self._batch_backoff.next_delay()
            return BatchResult()
        if result:
            self._batch_backoff.reset()
            self._logged_refusals.clear()
        return result

    @contextmanager
    def _handling_connection_loss(self) -> Iterator[None]:
        """Catch the loss of the connection: drop it, log the reason once, and reconnect later.

        If it was the command connection that was lost, its next use raises again.
        """
        try:
            yield
        except (BrokerUnavailable, TopologyMismatch) as error:
            self.close()
            if self._logged_losses.add_if_new(str(error)):
                log.error("cannot read the queue of subscriptions", error=str(error))
            self._connect_at = monotonic() + self._reconnect_backoff.next_delay()
