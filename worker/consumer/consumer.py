"""The process that takes commands from the queue."""

from collections.abc import Iterator
from contextlib import closing, contextmanager
from functools import partial
from random import uniform
from time import monotonic, thread_time

from persistence.engine import errors
from persistence.operations.processes import end_term, hung_commands
from worker.amqp.broker import Broker
from worker.amqp.channels import BATCH_BYTES, Intake
from worker.amqp.topology import Topology
from worker.component import Component
from worker.consumer.active import ActiveLock, NotActive
from worker.consumer.batch import BatchProcessor
from worker.consumer.batch_loop import BatchLoop
from worker.consumer.batch_size import BatchSizer
from worker.consumer.counting import Counting, Senders
from worker.consumer.database_outage import DatabaseOutage
from worker.consumer.dead_letter_queue import DeadLetterQueue
from worker.consumer.decoding import Decoder
from worker.consumer.deliveries import Deliveries
from worker.consumer.locks import KnownLocks
from worker.consumer.scheduler import Scheduler
from worker.runtime.exceptions import BrokerUnavailable, Stopped
from worker.runtime.health import Health
from worker.runtime.logs import log
from worker.runtime.stop import Patience, Pause, StopFlag

THROTTLED_READ_SECONDS = 0.1  # seconds between two reads while `BATCH_BYTES` are held
# Seconds of database outage after which we give deliveries back. The broker has a timeout of its
# own, after which it would end the channel of a consumer that acknowledges nothing.
GIVE_BACK_AFTER = 300.0

_ALL_WAIT = "every command waits for a lock, or for what the database refuses"


class Consumer:
    """Takes the commands that have arrived, applies them in one transaction, acknowledges them.

    One consumer of a queue is active at a time, the others stand by, connected to the broker.
    """

    def __init__(self, component: Component, stop: StopFlag, health: Health) -> None:
        settings = component.settings
        self._component = component
        self._settings = settings
        self._stop = stop
        self._health = health
        self._sizer = BatchSizer(settings.batch_size, settings.batch_seconds)
        self._locks = KnownLocks()
        self._senders = Senders(component.database, settings.component_name, health.metrics)
        self._pause = Pause(stop, health)
        self._decoder = Decoder(component.codec, settings.max_message_bytes)
        self._processor = BatchProcessor(component, health.activity, self._pause.between)
        self._topology = Topology(settings, "queue")
        self._dead_letter_queue = DeadLetterQueue(
            settings, self._processor, partial(self._connect, "backstop"), self._deliveries_of
        )
        self._patience_with_broker = Patience("the broker", BrokerUnavailable, self._pause)
        health.broker_outage = self._patience_with_broker
        self._is_after_outage = False  # of the broker
        self._active = ActiveLock(settings, self._pause)
        self._database_outage = DatabaseOutage(
            component.database, self._processor, health, self._pause, self._active
        )
        self._counting = Counting(component.database, health)

    def run(self) -> None:
        """Consume until the stop flag is set, then drain. Raises `Unsuitable` at the start."""
        try:
            self._database_outage.wait_until_usable()
            while not self._stop:
                self._serve(self._patience_with_broker(self._open))
        except Stopped:
            pass  # a stop was requested during a wait
        log.info("stopped")

    def _open(self) -> Broker:
        broker = self._connect("consumer")
        with broker.unless_ready():
            self._topology.declare(broker)
        self._is_after_outage = self._patience_with_broker.seconds > 0
        return broker

    def _connect(self, role: str, beside: Broker | None = None) -> Broker:
        settings, name = self._settings, f"{self._settings.component_name} {role}"
        url = beside.node if beside else settings.amqp_url
        return Broker(url, name, settings.heartbeat, beside=beside, alive=self._pause.look)

    def _serve(self, broker: Broker) -> None:
        """Stand by, then consume until a connection or the lock is lost."""
        self._health.connected(broker)
        try:
            with broker:
                self._health.standing_by(connected=True)
                with self._pause.serving(broker.step, holds=False):
                    self._database_outage.wait_until_active()
                    self._active.wait_for_queue(broker, after_outage=self._is_after_outage)
                    self._begin_term()
                with self._subscribed(broker) as intake:
                    self._consume(broker, intake, self._batch_loop(intake))
        except BrokerUnavailable as error:
            self._patience_with_broker.lost(error)
        except NotActive as reason:
            log.warning("gave back what was delivered", reason=str(reason))
        finally:
            self._health.working(False)
            self._active.release()  # another consumer may still reach the broker
        if not self._stop:
            self._pause(uniform(0.1, 0.5))  # noqa: S311 - consumers should not reconnect together

    def _batch_loop(self, intake: Intake) -> BatchLoop:
        component = self._component
        name = self._settings.component_name
        scheduler = Scheduler(component.database, name, self._decoder, self._active.takes_waiting)
        deliveries = self._deliveries_of(intake)
        return BatchLoop(
            component, self._processor, deliveries, scheduler, self._sizer, self._locks
        )

    def _deliveries_of(self, intake: Intake) -> Deliveries:
        return Deliveries(intake, self._decoder, self._health.activity, self._pause.between)

    def _begin_term(self) -> None:
        database, name = self._component.database, self._settings.component_name
        try:
            if self._settings.keeps_order:
                end_term(database, name)
            self._health.activity.hanging = hung_commands(database, name)
        except errors.PersistenceError as error:  # commands can be applied all the same
            log.warning("the table of processes cannot be used", error=str(error))

    @contextmanager
    def _subscribed(self, broker: Broker) -> Iterator[Intake]:
        """Take deliveries while the block lasts. Whatever ends it, the connection is dropped."""
        settings = self._settings
        queue, prefetch = settings.command_queue, settings.prefetch_count
        try:
            intake = Intake(broker, queue, prefetch, settings.correlation_headers)
            self._counting.intake = intake

            def keep_alive(seconds: float) -> None:
                self._dead_letter_queue.serve(broker)
                intake.wait(seconds)

            with self._pause.serving(keep_alive), closing(self._dead_letter_queue):
                yield intake
        finally:
            self._counting.intake = None
            broker.break_off()

    def _consume(self, broker: Broker, intake: Intake, commands: BatchLoop) -> None:
        self._health.working(True)
        log.info("consuming", queue=self._settings.command_queue)
        try:
            while not self._stop:
                self._gather(broker, intake, commands)
                self._work(commands)
                self._work(self._dead_letter_queue)
                if not self._database_outage.seconds:
                    self._health.trouble = (
                        _ALL_WAIT if commands.is_blocked_by_locked_tables else None
                    )
            self._health.working(False)
            self._drain(intake, commands)
        except Stopped:
            if commands.unsettled or self._dead_letter_queue.unsettled:
                log.info("what was not settled goes back to the queue")
            raise

    def _gather(self, broker: Broker, intake: Intake, commands: BatchLoop) -> None:
        """Wait for a delivery, then read all that have arrived: batches grow with the load."""
        arrived = len(intake)
        idle = min(commands.seconds_until_work, self._dead_letter_queue.seconds_until_work)
        # The commands that are held may have to wait for long. Others should not wait with them, so
        # we still read a little.
        self._pause.moment(
            idle if intake.bytes < BATCH_BYTES else min(THROTTLED_READ_SECONDS, idle)
        )
        while arrived < len(intake) < self._sizer.size and intake.bytes < BATCH_BYTES:
            arrived = len(intake)
            broker.step(0)

    def _work(self, batches: BatchLoop | DeadLetterQueue) -> bool:
        """Settle a batch, and tell whether any command was settled; wait if the database is away.

        Waiting may raise `Stopped` and `BrokerUnavailable`.
        """
        self._active.keep()
        started, computed = monotonic(), thread_time()
        try:
            endings = batches.step()
        except errors.PersistenceError as error:  # No error of the database ends the process.
            self._active.doubt()
            seconds = self._database_outage.note_failure(error, batches, batches.batch_for_dry_run)
            if self._database_outage.seconds > GIVE_BACK_AFTER:
                raise NotActive("the database does not take our work") from error
            self._pause(seconds)
            return False
        if endings:
            seconds = monotonic() - started
            self._health.activity.busy += seconds
            self._health.activity.computed += thread_time() - computed
            self._counting.settled(endings, seconds)
            self._senders.hear(received for received, _ in endings.settled)
            log.debug("batch", commands=endings.total(), seconds=round(seconds, 4), **endings)
        if self._database_outage.seconds and (endings or not batches.unsettled):
            self._database_outage.note_success(batches)
        if not self._database_outage.seconds:
            self._senders.write_if_due()  # also when idle, to store the last ones
        return bool(endings)

    def _drain(self, intake: Intake, commands: BatchLoop) -> None:
        """Settle the commands that were delivered, and take no more."""
        log.info("draining", commands=len(intake))
        self._dead_letter_queue.stop()
        commands.stop()
        intake.stop(cancel=not self._settings.keeps_order)
        while commands.unsettled or self._dead_letter_queue.unsettled:
            self._stop.check()
            settled = self._work(commands), self._work(self._dead_letter_queue)
            self._pause.moment(0 if any(settled) else 0.05)
        self._senders.write()
        intake.finish()
