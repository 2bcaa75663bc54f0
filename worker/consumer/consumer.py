"""The main loop of a consumer process: stand by, take over the queue, consume, and drain.

Begin with `Consumer.run`. From `_consume`, a batch goes to `batcher.py`, which chooses its commands
and acknowledges them, and to `worker/processing/processor.py`, which applies them.
"""

from collections import deque
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from functools import partial
from random import uniform
from time import monotonic, process_time

from persistence.engine.errors import PersistenceError
from persistence.held.examination import distrust_connections
from persistence.operations.identity import require_known_name
from persistence.processes.reports import mark_consumers_inactive
from persistence.processes.states import ProcessState
from worker.amqp.broker import Broker
from worker.amqp.declarations import subscription_queue_declaration
from worker.amqp.intake import MAX_BATCH_BYTES, Intake
from worker.amqp.topology import TopologyDeclarer, try_to_bind_subscriptions
from worker.component import Component
from worker.composition import check_service_databases
from worker.consumer.arrivals import Arrivals
from worker.consumer.batcher import Batcher
from worker.consumer.call_attendant import CallAttendant
from worker.consumer.contention import Contention
from worker.consumer.counting import ConsumerMetrics, SenderCounter
from worker.consumer.database_outage import GIVE_BACK_AFTER_SECONDS, DatabaseOutage
from worker.consumer.dead_letter_queue import DeadLetterQueue
from worker.consumer.due_listener import DueListener
from worker.consumer.foreign_queue import ForeignQueue
from worker.consumer.lock import ConsumerLock, NotActive
from worker.consumer.pending import BatchSizer, Deliveries
from worker.consumer.queue_claims import claim_queues
from worker.consumer.subscription_monitor import SubscriptionMonitor, UnmatchedEventLog
from worker.consumer.subscriptions import EventQueue, OwnQueue, QueueReader
from worker.consumer.takeover import Takeover
from worker.processing.decoding import CommandDecoder
from worker.processing.incoming import open_reader
from worker.processing.locks.lock_policy import ActiveConsumerLocks, LongLocks
from worker.processing.ownership import remember_keys
from worker.processing.processor import Processor
from worker.processing.scheduler import SchedulePlanner, Scheduler
from worker.processing.transaction import BatchResult
from worker.processing.translation import EventTranslator
from worker.runtime.declaring import Declarer
from worker.runtime.exceptions import BrokerUnavailable, StopRequested
from worker.runtime.health import Health
from worker.runtime.logs.error_records import report_failed_attempt
from worker.runtime.logs.logger import log
from worker.runtime.new_exchange import announce_new_exchange
from worker.runtime.outage import OutageRetrier
from worker.runtime.pause import Pause
from worker.runtime.stop import StopFlag

# Between two reads while `MAX_BATCH_BYTES` of messages are held.
READ_INTERVAL_WHEN_FULL_SECONDS = 0.1
DRAIN_POLL_SECONDS = 0.05
URGENT_POLL_SECONDS = 0.05
# A random time in this range, so that consumers do not act in step.
RECONNECT_DELAY_RANGE_SECONDS = (0.1, 0.5)
MAX_BRIEF_PAUSE_SECONDS = 0.3

BatchSource = Batcher | DeadLetterQueue | QueueReader


class Consumer:
    """Takes commands from the queue, applies them in batches, and acknowledges them.

    One consumer of a queue is active at a time. The others stand by, connected to the broker.

    Args:
        component: The component whose commands are applied.
        stop: Set when the process is asked to end.
        health: Where the process reports its state.
    """

    def __init__(self, component: Component, stop: StopFlag, health: Health) -> None:
        settings = component.settings
        database = component.database
        pause = Pause(stop, health)
        self._component = component
        self._settings = settings
        self._stop = stop
        self._health = health
        self._pause = pause

        on_missing_exchange = partial(
            announce_new_exchange, settings.open_database, settings.component_name
        )
        self._topology = TopologyDeclarer(settings, "queue", on_missing_exchange)
        self._declarer = Declarer(is_needed=component.definition.declares_again)
        self._retry_broker = OutageRetrier(
            health.broker_outage,
            BrokerUnavailable,
            # Messages for a queue that is not declared again are lost, so it tries more often.
            partial(_pause_briefly, pause) if self._declarer.is_needed else pause,
        )
        self._is_after_broker_outage = False
        self._has_been_connected = False
        self._lock = ConsumerLock(settings, pause)
        self._takeover = Takeover(settings, database, self._lock, health, pause)

        self._decoder = CommandDecoder(component.codec, settings.max_message_bytes)
        self._attendant = CallAttendant(settings, pause, self._lock, stop, health.activity)
        self._processor = Processor(
            component,
            health.activity,
            pause.keep_alive_if_due,
            self._attendant,
            component.lane_count,
        )
        self._sizer = BatchSizer(settings.batch_size, settings.batch_seconds)
        self._known_locks = ActiveConsumerLocks() if settings.keeps_order else LongLocks()
        self._translator = EventTranslator(component, UnmatchedEventLog())
        self._event_sizer = BatchSizer(settings.batch_size, settings.batch_seconds)
        connect_for_dead_letters = partial(self._connect, "backstop")  # the connection's name
        incoming = open_reader(database, settings.component_name, settings.max_message_bytes)
        self._dead_letter_queue = DeadLetterQueue(
            settings, self._processor, incoming, connect_for_dead_letters, self._new_deliveries
        )
        self._database_outage = DatabaseOutage(database, self._processor, health, pause)
        self._senders = SenderCounter(database, settings.component_name, health.metrics)
        self._event_queues = self._list_event_queues()
        self._readers = deque[QueueReader]()  # of these queues, while this consumer is active
        self._metrics = ConsumerMetrics(database, health)
        if component.lane_count > 1:
            self._metrics.export_lanes(component.lane_count)
        elif (settings.lanes or 1) > component.definition.lanes:
            log.warning("the variable LANES is ignored, because component.py declares no LANES")
        if settings.shard_keys:
            schedules = component.definition.schedules
            self._metrics.export_skipped_commands(schedule.name for schedule in schedules)

    def run(self) -> None:
        """Consume commands until asked to stop, then finish those that were already delivered.

        Raises:
            UnsuitableDatabase: At the start, if the component cannot work with this database.
        """
        with suppress(StopRequested):  # raised by a wait that a stop has ended
            self._database_outage.wait_until_usable(self._component.definition.mappings)
            self._database_outage(partial(remember_keys, self._component))
            database, name = self._component.database, self._settings.component_name
            self._database_outage(partial(require_known_name, database, name))
            self._database_outage(partial(check_service_databases, self._component))
            while not self._stop:
                broker = self._retry_broker(self._connect_and_declare)
                self._consume_on_one_connection(broker)
                self._has_been_connected = True
                if not self._stop:
                    self._pause(uniform(*RECONNECT_DELAY_RANGE_SECONDS))  # noqa: S311 - not a secret
        log.info("stopped")

    def _consume_on_one_connection(self, broker: Broker) -> None:
        """Consume on one broker connection until a stop, or until it or the lock is lost."""
        self._health.record_connection(broker)
        self._attendant.note_connection(broker)
        if self._has_been_connected or self._is_after_broker_outage:
            self._declarer.note_reconnect()
        try:
            with broker:
                self._become_active(broker)
                with self._open_intake(broker) as intake:
                    self._consume_and_drain(broker, intake)
        except BrokerUnavailable as error:
            self._retry_broker.record_failure(error)
        except NotActive as reason:
            log.warning("gave back what was delivered", reason=str(reason))
        finally:
            self._health.set_serving(False)
            self._lock.release()  # Another consumer may still reach the broker.

    # Standing by and taking over

    def _become_active(self, broker: Broker) -> None:
        """Wait for the active consumer's lock, then until the last one's messages are requeued."""
        self._health.set_standby(connected=True)
        with self._pause.polling_connection(broker.step, holds_messages=False):
            self._database_outage.wait_until_active(partial(self._take_lock, broker))
            self._takeover.wait_for_queue(broker, after_outage=self._is_after_broker_outage)
            self._mark_previous_consumer_inactive()
            # Messages that came without the lock would go back, nearer to their delivery limit.
            self._lock.request_check()
            self._lock.ensure_held()
        # The database may have restarted meanwhile, and a dead connection would repeat a call.
        distrust_connections(self._component.database)

    def _take_lock(self, broker: Broker) -> bool:
        """Try to take the active consumer's lock, and then check that incoming rows can be taken.

        Otherwise the messages behind a locked row would come and go, up to their delivery limit.
        """
        if not self._takeover.take_lock(broker):
            return False
        settings = self._settings
        # A parallel consumer may never take a row, so it checks only after an outage of its own.
        if settings.keeps_order or self._database_outage.seconds:
            database = self._component.database
            reader = open_reader(database, settings.component_name, settings.max_message_bytes)
            reader.check_first_rows(settings.batch_size)
        return True

    def _mark_previous_consumer_inactive(self) -> None:
        """Mark the previous consumer as inactive, and read which commands made consumers hang."""
        database = self._component.database
        name = self._settings.component_name
        try:
            if self._settings.keeps_order:
                mark_consumers_inactive(database, name)
            self._health.activity.load_earlier_timeouts(database, name)
        except PersistenceError as error:  # Commands can be applied all the same.
            log.warning("the table of processes cannot be used", error=str(error))

    # Consuming and draining

    def _consume_and_drain(self, broker: Broker, intake: Intake) -> None:
        scheduler = self._new_scheduler()
        batcher = self._new_batcher(intake, scheduler)
        try:
            with self._reading_subscribed_events(broker, scheduler):
                listener = DueListener(broker, self._lock, scheduler.wake_up)
                with closing(listener):
                    self._consume(broker, intake, batcher, scheduler, listener)
                self._drain(intake, batcher)
        except StopRequested:
            if batcher.unsettled or self._dead_letter_queue.unsettled:
                log.info("what was not settled goes back to the queue")
            raise

    def _consume(
        self,
        broker: Broker,
        intake: Intake,
        batcher: Batcher,
        scheduler: Scheduler,
        listener: DueListener,
    ) -> None:
        """Wait for commands and run them in batches, in a loop, until a stop is requested."""
        self._health.set_serving(True)
        log.info("consuming", queue=self._settings.command_queue)
        while not self._stop:
            listener.read()
            self._wait_for_work(broker, intake, batcher)
            self._run_batch(batcher)
            if self._readers:
                self._run_event_batches(scheduler)
            self._run_batch(self._dead_letter_queue)
            self._set_not_ready_if_tables_locked(batcher)
        self._health.set_serving(False)

    def _run_event_batches(self, scheduler: Scheduler) -> None:
        """Give each queue of events its turn, beginning with the one that has waited longest."""
        for _ in range(len(self._readers)):
            # Wait lists that have just grown are served before foreign events can add to them.
            if scheduler.owes_rows:
                return
            reader = self._readers[0]
            self._readers.rotate(-1)
            self._run_batch(reader)
            while reader.is_urgent:
                self._pause.wait_for_data(min(reader.seconds_until_work, URGENT_POLL_SECONDS))
                self._run_batch(reader)

    def _run_batch(self, source: BatchSource) -> bool:
        """Run the next batch of commands, events or dead letters; tell whether any was settled.

        No error of the database ends the process: this waits a moment, and returns False.

        Raises:
            NotActive: The lock is lost, or the outage has lasted too long.
            BrokerUnavailable: The connection to the broker is lost.
            StopRequested: The time to drain is over.
        """
        outage = self._database_outage
        self._lock.ensure_held()
        started_at = monotonic()
        cpu_seconds_before = process_time()
        with self._reporting_errors():
            try:
                result = source.step()
            except PersistenceError as error:
                self._back_off(source, error)
                return False
            if result:
                cpu_seconds = process_time() - cpu_seconds_before
                self._count_batch(result, monotonic() - started_at, cpu_seconds)
        if outage.seconds and (result or not source.unsettled):
            outage.note_success(source)
        if not outage.seconds:
            self._senders.write_if_due()  # also when idle, to store the last counts
        return bool(result)

    @contextmanager
    def _reporting_errors(self) -> Iterator[None]:
        """Report the failures that the block commits, also if it cannot acknowledge them."""
        errors = self._processor.unreported_errors
        try:
            yield
            if errors:
                self._pause.wait_for_data(0)  # This sends the acknowledgements.
            while errors:
                report_failed_attempt(errors.popleft())
                self._pause.keep_alive_if_due()  # A tracker takes its time.
        finally:
            while errors:
                report_failed_attempt(errors.popleft())

    def _back_off(self, source: BatchSource, error: PersistenceError) -> None:
        outage = self._database_outage
        self._lock.request_check()
        pause_seconds = outage.note_failure(error, source, source.batch_for_dry_run)
        if outage.seconds > GIVE_BACK_AFTER_SECONDS:
            raise NotActive("cannot write to the database") from error
        self._pause(pause_seconds)

    def _count_batch(self, result: BatchResult, seconds: float, cpu_seconds: float) -> None:
        self._health.activity.note_batch(seconds, cpu_seconds)
        self._metrics.count_settled(result, seconds)
        self._senders.count(command for command, _ in result.settled)
        log.debug("batch", commands=len(result.settled), seconds=round(seconds, 4), **result.counts)

    def _wait_for_work(self, broker: Broker, intake: Intake, batcher: Batcher) -> None:
        """Wait for a message or a due command, then read all messages that have arrived.

        So batches grow with the load, and no command waits for a batch to fill.
        """
        message_count = len(intake)
        seconds = min(batcher.seconds_until_work, self._dead_letter_queue.seconds_until_work)
        for reader in self._readers:
            seconds = min(seconds, reader.seconds_until_work)
        if self._is_buffer_full(intake):
            # The held commands may be blocked for long. Keep reading, slowly, so that others pass.
            seconds = min(seconds, READ_INTERVAL_WHEN_FULL_SECONDS)
        # This runs `_poll_broker`, in which pika passes each delivery to `intake`.
        self._pause.wait_for_data(seconds)
        while (
            message_count < len(intake) < self._sizer.size
            and intake.unacknowledged_bytes < MAX_BATCH_BYTES
        ):
            message_count = len(intake)
            broker.step(0)

    def _poll_broker(self, broker: Broker, intake: Intake, seconds: float) -> None:
        """Send and receive on all connections. Every pause does this while the queue is read."""
        self._dead_letter_queue.serve(broker)
        if self._is_buffer_full(intake):  # One I/O loop reads all connections.
            intake.read_once_and_sleep(seconds)
        else:
            intake.wait(seconds)

    def _is_buffer_full(self, intake: Intake) -> bool:
        """Tell whether so many bytes of commands or events are held that reading must slow down."""
        if any(reader.unacknowledged_bytes >= MAX_BATCH_BYTES for reader in self._readers):
            return True
        return intake.unacknowledged_bytes >= MAX_BATCH_BYTES

    def _set_not_ready_if_tables_locked(self, batcher: Batcher) -> None:
        if self._database_outage.seconds:  # An outage reports its own reason.
            return
        if batcher.is_blocked_by_locked_tables:
            self._health.report_problem(ProcessState.TABLE_LOCKED)
        else:
            self._health.clear_problem()

    def _drain(self, intake: Intake, batcher: Batcher) -> None:
        """At shutdown, stop taking messages and finish the commands that were already delivered."""
        log.info("draining", commands=len(intake))
        self._dead_letter_queue.stop()
        batcher.stop()
        intake.stop(cancel=not self._settings.keeps_order)
        for reader in self._readers:
            reader.stop()
        sources: list[BatchSource] = [batcher, self._dead_letter_queue, *self._readers]
        self._pause.wait_for_data(0)  # A receipt that is still in the socket would seem overdue.
        while any(source.unsettled for source in sources):
            self._stop.raise_if_drain_is_over()
            has_settled = [self._run_batch(source) for source in sources]
            self._pause.wait_for_data(0 if any(has_settled) else DRAIN_POLL_SECONDS)
        self._senders.write()
        intake.flush_acknowledgements()
        for reader in self._readers:
            reader.finish_draining()

    # Connections, and the objects that last as long as one subscription

    def _connect_and_declare(self) -> Broker:
        """Connect, and bind first: publishers may begin as soon as this process is ready."""
        bindings = self._component.definition.bindings
        if bindings and self._settings.declare:
            queue = subscription_queue_declaration(self._settings.component_name)
            # If that queue does not answer, only this connection is lost, and commands go on.
            with self._connect("bindings") as binder:
                self._declare(binder)
                try_to_bind_subscriptions(binder, self._settings, queue, bindings)
        broker = self._connect("consumer")
        with broker.close_on_error():
            self._declare(broker)
        self._is_after_broker_outage = self._retry_broker.seconds > 0
        return broker

    def _declare(self, broker: Broker) -> None:
        claim_queues(broker, self._settings, self._component.definition.bindings)
        self._topology.declare(broker)

    def _connect(self, role: str, beside: Broker | None = None) -> Broker:
        settings = self._settings
        name = f"{settings.component_name} {role}"
        url = beside.node_url if beside else settings.amqp_url
        return Broker(
            url,
            name,
            settings.heartbeat,
            primary=beside,
            while_waiting=self._pause.report_alive_and_check_stop,
        )

    @contextmanager
    def _open_intake(self, broker: Broker) -> Iterator[Intake]:
        """Subscribe to the command queue, and drop the connection when the block ends.

        After a cancel or an orderly close, RabbitMQ would serve the next consumer before it
        requeues our deliveries.
        """
        settings = self._settings
        try:
            intake = Intake(
                broker,
                settings.command_queue,
                settings.prefetch_count,
                settings.correlation_headers,
            )
            with (
                self._health.activity.subscribed(intake),
                self._pause.polling_connection(partial(self._poll_broker, broker, intake)),
                closing(self._dead_letter_queue),
            ):
                yield intake
        finally:
            broker.drop_connection()

    @contextmanager
    def _reading_subscribed_events(self, broker: Broker, scheduler: Scheduler) -> Iterator[None]:
        """Read the queues of events during the block, if the component has any."""
        connect = partial(self._connect, "subscriptions")
        create_batcher = partial(self._new_event_batcher, scheduler)
        for queue in self._event_queues:
            reader = QueueReader(self._component, queue, broker, connect, create_batcher)
            self._readers.append(reader)
        try:
            yield
        finally:
            while self._readers:
                self._readers.pop().close()

    def _list_event_queues(self) -> list[EventQueue]:
        """Return the queues that the subscriptions read, and have the process report on them."""
        component = self._component
        bindings = component.definition.bindings
        own = OwnQueue(self._settings, bindings)
        foreign = [
            ForeignQueue(
                component, name, self._health.activity, self._database_outage, self._declarer
            )
            for name in component.definition.foreign_queues
        ]
        SubscriptionMonitor(component, self._translator.counts, own, foreign).register(self._health)
        return [own, *foreign] if bindings else [*foreign]

    def _new_scheduler(self) -> Scheduler:
        database = self._component.database
        name = self._settings.component_name
        planner = SchedulePlanner(self._component)
        is_in_charge = self._lock.acquire_waiting_commands
        return Scheduler(database, name, is_in_charge, planner.store_next_runs)

    def _new_batcher(self, intake: Intake, scheduler: Scheduler) -> Batcher:
        heartbeat = self._pause.keep_alive_if_due
        arrivals = Arrivals(
            self._component, intake, self._health.activity, heartbeat, self._takes_incoming_commands
        )
        return Batcher(
            self._component,
            self._processor,
            arrivals,
            scheduler,
            self._sizer,
            self._new_contention(),
        )

    def _takes_incoming_commands(self) -> bool:
        """Tell whether this is the active consumer, or the parallel one with waiting commands."""
        return self._settings.keeps_order or self._lock.acquire_waiting_commands()

    def _new_event_batcher(self, scheduler: Scheduler, intake: Intake) -> Batcher:
        heartbeat = self._pause.keep_alive_if_due
        deliveries = Deliveries(intake, self._translator, self._health.activity, heartbeat)
        return Batcher(
            self._component,
            self._processor,
            deliveries,
            scheduler,
            self._event_sizer,
            self._new_contention(),
            takes_waiting_commands=False,
        )

    def _new_contention(self) -> Contention:
        return Contention(self._component, self._known_locks, self._processor.locked_commands)

    def _new_deliveries(self, intake: Intake) -> Deliveries:
        return Deliveries(
            intake, self._decoder, self._health.activity, self._pause.keep_alive_if_due
        )


def _pause_briefly(pause: Pause, seconds: float) -> None:
    pause(min(seconds, MAX_BRIEF_PAUSE_SECONDS))
