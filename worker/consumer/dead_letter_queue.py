"""Consumes the broker's dead-letter queue, and stores its messages as dead letters."""

from collections.abc import Callable
from math import inf
from time import monotonic
from uuid import UUID

from persistence.engine import errors
from persistence.incoming.taking import IncomingReader
from worker.amqp.broker import Broker
from worker.amqp.declarations import dead_letter_queue_name
from worker.amqp.intake import Intake
from worker.consumer.pending import Deliveries
from worker.consumer.side_connection import SideConnection
from worker.processing.decoding import MessageBatch
from worker.processing.processor import Processor
from worker.processing.transaction import BatchResult
from worker.runtime.logs.logger import log
from worker.runtime.outage import Backoff, LoggedErrors
from worker.settings import Settings

MAX_RECONNECT_DELAY_SECONDS = 60.0
MAX_DATABASE_RETRY_DELAY_SECONDS = 5.0
INCOMING_CHECK_INTERVAL_SECONDS = 0.05
# After these errors commands may still be applied, so they are no reason for an outage.
_DATABASE_ERRORS_CAUSED_BY_MESSAGE = (
    errors.StatementRefused,
    errors.ConcurrentWrite,
    errors.TransactionConflict,
    errors.AmbiguousDatabaseError,
    errors.StatementTimeout,
)


class DeadLetterQueue:
    """Moves messages from the broker's dead-letter queue to the database, on its own connection.

    No command from this queue is ever applied, or stored to be applied later. If the database
    refuses its dead letter, the message stays unacknowledged and is tried again.

    A message waits while it may be the repeat of an incoming command. That would fail with it, as
    long as the inbox does not know their id.

    Args:
        settings: The component's settings.
        processor: Runs the transactions.
        incoming: Finds the incoming commands.
        connect: Begins to open a second connection beside the given one, without waiting.
        deliveries_of: Returns the decoding source for a subscription.
    """

    batch_for_dry_run: MessageBatch = ()

    def __init__(
        self,
        settings: Settings,
        processor: Processor,
        incoming: IncomingReader,
        connect: Callable[[Broker], Broker],
        deliveries_of: Callable[[Intake], Deliveries],
    ) -> None:
        self._settings = settings
        self._processor = processor
        self._incoming = incoming
        self._deliveries_of = deliveries_of
        self._queue = dead_letter_queue_name(settings)
        self._connection = SideConnection(
            connect,
            Backoff(1.0, MAX_RECONNECT_DELAY_SECONDS),
            queue=self._queue,
            loss_event="cannot take from the backstop queue",
            on_loss=self.close,
        )
        self._intake: Intake | None = None
        self._taken: MessageBatch = ()
        self._last_row_id: int | None = None  # the last one that the taken message waits for
        self._is_stopped = False
        self._store_at = 0.0
        self._store_backoff = Backoff(0.05, MAX_DATABASE_RETRY_DELAY_SECONDS)
        self._logged_refusals = LoggedErrors()

    @property
    def unsettled(self) -> bool:
        """Whether a message from the dead-letter queue has arrived and can be stored now."""
        return self.seconds_until_work == 0

    @property
    def seconds_until_work(self) -> float:
        if not (self._taken or self._intake):
            return inf
        return max(0.0, self._store_at - monotonic())

    def serve(self, main: Broker) -> None:
        """Connect and subscribe to the dead-letter queue as needed; `main` keeps that alive."""
        with self._connection.handling_loss():
            broker = self._connection.poll(main)
            if broker and self._intake is None:
                kept = self._settings.correlation_headers
                self._intake = Intake(broker, self._queue, 1, kept)

    def step(self) -> BatchResult:
        """Store the dead-letter queue's next message; raise `PersistenceError` in an outage."""
        if self._intake is None or not self.unsettled:
            return BatchResult()
        with self._connection.handling_loss():
            return self._store_and_ack_next_message(self._intake)
        return BatchResult()

    def _store_and_ack_next_message(self, intake: Intake) -> BatchResult:
        deliveries = self._deliveries_of(intake)
        batch = self._taken or deliveries.take(1)
        if self._intake is not intake:  # A heartbeat has found the connection lost.
            return BatchResult()
        self._taken = batch
        if self._may_repeat_incoming(batch[0].command_id):
            # A consumer that drains leaves the rows, and so this message, to the next one.
            delay = inf if self._is_stopped else INCOMING_CHECK_INTERVAL_SECONDS
            self._store_at = monotonic() + delay
            return BatchResult()
        result = self._store_dead_letter(batch)
        if not result:
            self._store_at = monotonic() + self._store_backoff.next_delay()
            return result
        self._store_backoff.reset()
        self._logged_refusals.clear()
        if self._intake is intake:  # Otherwise the broker delivers the message again.
            self._taken = ()
            deliveries.acknowledge(batch)
        return result

    def _may_repeat_incoming(self, command_id: UUID | None) -> bool:
        if command_id is None:
            return False
        # Later rows do not count, or a steady backlog would hold the message for ever.
        last_id = self._last_row_id or self._incoming.last_id()
        may_repeat = last_id is not None and self._incoming.may_hold(command_id, last_id)
        self._last_row_id = last_id if may_repeat else None
        return may_repeat

    def _store_dead_letter(self, batch: MessageBatch) -> BatchResult:
        """Store a message as a dead letter; return an empty result if the database refuses it."""
        try:
            return self._processor.fail(batch)
        except _DATABASE_ERRORS_CAUSED_BY_MESSAGE as error:
            if self._logged_refusals.add_if_new(str(error)):
                log.error("cannot store a dead letter", queue=self._queue, error=str(error))
            return BatchResult()

    def stop(self) -> None:
        """Stop consuming the dead-letter queue; delivered messages may still be stored."""
        self._is_stopped = True
        with self._connection.handling_loss():
            if self._intake:
                self._intake.stop()
        self._connection.stop()

    def close(self) -> None:
        """Close the dead-letter queue's connection; unacknowledged messages return to the queue."""
        self._intake = None
        self._taken = ()
        self._last_row_id = None
        self._connection.close()
