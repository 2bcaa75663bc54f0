"""Reads foreign events from a queue, and applies their commands in batches.

`QueueReader` does that for the component's own queue of subscriptions and for each foreign queue.
They differ in how they are taken over, which `OwnQueue` and `ForeignQueue` know.
"""

from collections.abc import Callable, Sequence
from dataclasses import replace
from time import monotonic
from typing import Protocol

from persistence.engine.errors import PersistenceError
from persistence.write_probe import check_database_writable
from worker.amqp.bindings import RENEW_BINDINGS_INTERVAL_SECONDS, Binding, BindingRenewer
from worker.amqp.broker import Broker
from worker.amqp.declarations import (
    Declaration,
    subscription_queue_declaration,
    subscription_token_name,
)
from worker.amqp.intake import EventIntake, Intake
from worker.amqp.token import Token
from worker.amqp.topology import declare_one
from worker.component import Component
from worker.consumer.batcher import Batcher
from worker.consumer.side_connection import SideConnection
from worker.consumer.takeover import POLL_INTERVAL_SECONDS, Predecessors, QueueWait, judge_occupancy
from worker.processing.decoding import MessageBatch
from worker.processing.transaction import BatchResult
from worker.runtime.exceptions import BrokerUnavailable
from worker.runtime.logs.logger import log
from worker.runtime.outage import Backoff, LoggedErrors
from worker.settings import Settings

MAX_RECONNECT_DELAY_SECONDS = 10.0
MAX_DATABASE_RETRY_DELAY_SECONDS = 5.0


class EventQueue(Protocol):
    """A queue with foreign events. Its methods that take a connection may raise its loss."""

    name: str
    loss_event: str  # the log event for a queue that cannot be read

    def begin(self) -> None:
        """Note that this consumer has become the active one."""

    def end(self) -> None:
        """Note that it is no longer."""

    def tend(self, broker: Broker) -> None:
        """Declare and bind the queue, if that is due."""

    def subscribe_if_free(self, broker: Broker) -> EventIntake | None:
        """Subscribe, unless another consumer may still hold messages. Never wait for that."""

    def note_drained(self, intake: EventIntake) -> None:
        """Note that all events are acknowledged, and that the connection is about to be dropped."""

    def note_error(self, error: BrokerUnavailable) -> None:
        """Note why the queue cannot be read. This may raise a clearer error."""

    def forget_connection(self) -> None:
        """Note that the connection has ended."""


class QueueReader:
    """Reads a queue of events on a connection of its own. Its loss stops no commands.

    Nor does a database error that only the events meet, such as a lock on their aggregate's table.
    They stay unacknowledged then, and are tried again after a backoff.

    Args:
        component: The component whose subscriptions these are.
        queue: The queue to read.
        main: The connection of the command queue. Its I/O loop serves the second one too.
        connect: Begins to open a second connection beside the given one, without waiting.
        create_batcher: Returns the batcher that applies the events of one connection.
    """

    batch_for_dry_run: MessageBatch = ()  # No event may keep the process from taking commands.

    def __init__(
        self,
        component: Component,
        queue: EventQueue,
        main: Broker,
        connect: Callable[[Broker], Broker],
        create_batcher: Callable[[Intake], Batcher],
    ) -> None:
        self._settings = component.settings
        self._database = component.database
        self._main = main
        self._create_batcher = create_batcher
        self._queue = queue
        self._connection = SideConnection(
            connect,
            Backoff(0.5, MAX_RECONNECT_DELAY_SECONDS),
            queue=self._queue.name,
            loss_event=queue.loss_event,
            on_loss=self._drop_connection,
        )
        # These two last as long as one connection.
        self._intake: EventIntake | None = None
        self._batcher: Batcher | None = None
        self._retry_batch_at = 0.0
        self._batch_backoff = Backoff(0.1, MAX_DATABASE_RETRY_DELAY_SECONDS)
        self._logged_refusals = LoggedErrors()
        queue.begin()

    @property
    def unsettled(self) -> bool:
        """Whether events have been delivered that can be settled now."""
        batcher = self._batcher
        if batcher is None or monotonic() < self._retry_batch_at or self._is_receipt_overdue:
            return False
        return batcher.unsettled and not batcher.is_blocked_by_locked_tables

    @property
    def unacknowledged_bytes(self) -> int:
        """The approximate memory that the delivered events occupy."""
        return 0 if self._intake is None else self._intake.unacknowledged_bytes

    @property
    def is_urgent(self) -> bool:
        """Whether no other batch may run, because its crash could make the broker drop events."""
        if self._intake is None:
            return False
        if self._intake.awaits_first_deliveries:
            return True
        return self._intake.holds_first_suspects and self.seconds_until_work <= 0

    @property
    def seconds_until_work(self) -> float:
        """The seconds for which the consumer may sleep before `step` has something to do."""
        until_reconnect = self._connection.seconds_until_reconnect
        if until_reconnect is not None:
            return until_reconnect
        if self._batcher is None or self._is_receipt_overdue:
            return POLL_INTERVAL_SECONDS
        return max(self._batcher.seconds_until_work, self._retry_batch_at - monotonic())

    @property
    def _is_receipt_overdue(self) -> bool:
        return self._intake is not None and self._intake.is_receipt_overdue

    def step(self) -> BatchResult:
        """Tend the connection, and run the next batch of events.

        Raises:
            PersistenceError: There is an outage. All events are kept for the next step.
        """
        result = BatchResult()
        with self._connection.handling_loss():
            if not self._connection.is_stopped:
                self._try_to_read()
            intake, batcher = self._intake, self._batcher
            if intake is None or batcher is None or monotonic() < self._retry_batch_at:
                return result
            # Without ids, a crash doubles each batch until the queue has its acknowledgement.
            if intake.await_receipt():
                result = self._run_batch(batcher)
            if any(item.has_random_id for item, _ in result.settled):
                intake.send_acknowledgements()
        return result

    def stop(self) -> None:
        """Take no more events from the queue. Those that were delivered can still be settled."""
        self._connection.stop()
        with self._connection.handling_loss():
            if self._intake is not None:
                self._intake.stop(cancel=not self._settings.keeps_order)

    def finish_draining(self) -> None:
        """Wait until the queue has received the last acknowledgements of an orderly stop."""
        with self._connection.handling_loss():
            # The poll raises a loss, after which pika would refuse the channel's use.
            if self._intake is not None and self._connection.poll(self._main):
                self._intake.flush_acknowledgements()
                self._queue.note_drained(self._intake)

    def close(self) -> None:
        """Leave the queue. Unacknowledged events return to it."""
        self._drop_connection()
        self._queue.end()

    def _drop_connection(self) -> None:
        self._intake = None
        self._batcher = None
        self._queue.forget_connection()
        self._connection.drop()

    def _try_to_read(self) -> None:
        try:
            if broker := self._connection.poll(self._main):
                self._subscribe_and_read(broker)
        except BrokerUnavailable as error:
            self._queue.note_error(error)
            raise

    def _subscribe_and_read(self, broker: Broker) -> None:
        self._queue.tend(broker)
        if self._intake is None:
            self._subscribe_if_free(broker)
        if self._intake is not None:
            self._intake.read_arrived(self._settings.batch_size)

    def _subscribe_if_free(self, broker: Broker) -> None:
        self._intake = self._queue.subscribe_if_free(broker)
        if self._intake is not None:
            self._batcher = self._create_batcher(self._intake)
            self._connection.forget_losses()
            log.info("reading subscribed events", queue=self._queue.name)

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


class OwnQueue:
    """The component's queue of subscriptions, which it declares, binds and takes over."""

    loss_event = "cannot read the queue of subscriptions"

    def __init__(self, settings: Settings, bindings: Sequence[Binding]) -> None:
        self._settings = settings
        self._bindings = bindings
        self._declaration = subscription_queue_declaration(settings.component_name)
        self._setup: _QueueSetup | None = None
        self._is_active = False
        self.name = self._declaration.name

    @property
    def refused_bindings(self) -> set[Binding] | None:
        """The bindings whose exchange is missing or forbidden; None on standby. Thread-safe."""
        setup = self._setup
        if setup:
            return setup.refused_bindings
        return set() if self._is_active else None

    def begin(self) -> None:
        self._is_active = True

    def end(self) -> None:
        self._is_active = False

    def tend(self, broker: Broker) -> None:
        if self._setup is None:
            declare_one(broker, self._settings, self._declaration)
            self._setup = _QueueSetup(broker, self._settings, self._declaration, self._bindings)
        self._setup.renew_bindings_if_due()

    def subscribe_if_free(self, broker: Broker) -> EventIntake | None:
        if self._setup is None or not self._setup.may_subscribe():
            return None
        return EventIntake(broker, self.name, self._settings.prefetch_count)

    def note_drained(self, intake: EventIntake) -> None:
        """Do nothing: the token tells the successor."""

    def note_error(self, error: BrokerUnavailable) -> None:
        """Do nothing: the doctor asks the broker about this queue."""

    def forget_connection(self) -> None:
        self._setup = None


class _QueueSetup:
    """Binds the queue and takes it over, on one connection, in short steps between the batches."""

    def __init__(
        self, broker: Broker, settings: Settings, queue: Declaration, bindings: Sequence[Binding]
    ) -> None:
        self._settings = settings
        self._renewer = BindingRenewer(broker, queue.name, bindings)
        self._wait = QueueWait(broker, queue, subscription_token_name(queue), settings.heartbeat)
        self._renew_at = 0.0
        self._poll_at = 0.0

    @property
    def refused_bindings(self) -> set[Binding]:
        return set(self._renewer.refusals)

    def renew_bindings_if_due(self) -> None:
        if self._settings.declare and monotonic() >= self._renew_at:
            self._renew_at = monotonic() + RENEW_BINDINGS_INTERVAL_SECONDS
            self._renewer.renew()

    def may_subscribe(self) -> bool:
        """Ask the broker, at intervals, whether the previous consumer's deliveries are back."""
        if not self._settings.keeps_order:
            return True
        if monotonic() < self._poll_at:
            return False
        self._poll_at = monotonic() + POLL_INTERVAL_SECONDS
        seen = self._wait.observe(Predecessors.ALL_USE_TOKENS)
        # A taken token is not waited for. RabbitMQ 4.3 keeps those of a lost node, and the wait for
        # the command queue has covered that case: the previous consumer had both on one node.
        if seen.token is Token.TAKEN:
            seen = replace(seen, token=Token.REFUSED)
        return self._wait.is_over(judge_occupancy(seen))
