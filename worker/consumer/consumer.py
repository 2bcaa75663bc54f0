"""The process that takes commands from the queue."""

from collections import deque
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from functools import partial
from random import uniform
from time import monotonic, thread_time

from persistence.engine import errors
from persistence.operations.processes import end_term, hung_commands
from persistence.unit_of_work import require_write
from worker.amqp.broker import Broker
from worker.amqp.channels import BATCH_BYTES, Intake
from worker.amqp.topology import Topology
from worker.component import Component
from worker.consumer.active import LOOK, ActiveLock, NotActive
from worker.consumer.batches import Batches, Locks, Pace
from worker.consumer.counting import Counting, Senders
from worker.consumer.dead_letter_queue import DeadLetterQueue
from worker.consumer.steps import Processor
from worker.consumer.waiting import Batch, Due
from worker.runtime.exceptions import BrokerUnavailable, Stopped
from worker.runtime.health import Health, require_schema
from worker.runtime.logs import log
from worker.runtime.stop import Patience, Pause, StopFlag

BREATH = 0.1  # seconds between two reads while `BATCH_BYTES` are held
# Seconds of database outage after which we give deliveries back. The broker has a timeout of its
# own, after which it would end the channel of a consumer that acknowledges nothing.
GIVE_BACK_AFTER = 300.0

_ALL_WAIT = "every command waits for a lock, or for what the database refuses"
REMEMBERED = 16  # batches that failed in an outage, to be rehearsed before more are taken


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
        self._pace = Pace(settings.batch_size, settings.batch_seconds)
        self._locks = Locks()
        self._senders = Senders(component.database, settings.component_name, health.metrics)
        self._pause = Pause(stop, health)
        component.alive = self._pause.between
        component.activity = health.activity
        self._topology = Topology(settings, "queue")
        self._dead_letter_queue = DeadLetterQueue(component, partial(self._connect, "backstop"))
        self._patience_with_broker = Patience("the broker", BrokerUnavailable, self._pause)
        health.broker_outage = self._patience_with_broker
        self._is_after_outage = False  # of the broker
        self._active = ActiveLock(settings, self._pause)
        self._storage = Storage(component, health, self._pause, self._active)
        self._counting = Counting(component.database, health)

    def run(self) -> None:
        """Consume until the stop flag is set, then drain. Raises `Unsuitable` at the start."""
        try:
            self._storage.begin()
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
                    self._storage.wait()
                    self._active.wait_for_queue(broker, after_outage=self._is_after_outage)
                    self._begin_term()
                with self._subscribed(broker) as intake:
                    due = Due(self._component, self._active)
                    batches = Batches(self._component, intake, self._pace, self._locks, due)
                    self._consume(broker, intake, batches)
        except BrokerUnavailable as error:
            self._patience_with_broker.lost(error)
        except NotActive as reason:
            log.warning("gave back what was delivered", reason=str(reason))
        finally:
            self._health.working(False)
            self._active.release()  # another consumer may still reach the broker
        if not self._stop:
            self._pause(uniform(0.1, 0.5))  # noqa: S311 - consumers should not reconnect together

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

    def _consume(self, broker: Broker, intake: Intake, commands: Batches) -> None:
        self._health.working(True)
        log.info("consuming", queue=self._settings.command_queue)
        try:
            while not self._stop:
                self._gather(broker, intake, commands)
                self._work(commands)
                self._work(self._dead_letter_queue)
                if not self._storage.seconds:
                    self._health.trouble = _ALL_WAIT if commands.all_wait else None
            self._health.working(False)
            self._drain(intake, commands)
        except Stopped:
            if commands.unsettled or self._dead_letter_queue.unsettled:
                log.info("what was not settled goes back to the queue")
            raise

    def _gather(self, broker: Broker, intake: Intake, commands: Batches) -> None:
        """Wait for a delivery, then read all that have arrived: batches grow with the load."""
        arrived = len(intake)
        idle = min(commands.idle, self._dead_letter_queue.idle)
        # The commands that are held may have to wait for long. Others should not wait with them, so
        # we still read a little.
        self._pause.moment(idle if intake.bytes < BATCH_BYTES else min(BREATH, idle))
        while arrived < len(intake) < self._pace.size and intake.bytes < BATCH_BYTES:
            arrived = len(intake)
            broker.step(0)

    def _work(self, batches: Batches | DeadLetterQueue) -> bool:
        """Settle a batch, and tell whether any command was settled; wait if the database is away.

        Waiting may raise `Stopped` and `BrokerUnavailable`.
        """
        self._active.keep()
        started, computed = monotonic(), thread_time()
        try:
            endings = batches.step()
        except errors.PersistenceError as error:  # No error of the database ends the process.
            self._active.doubt()
            seconds = self._storage.away(error, batches, batches.failed)
            if self._storage.seconds > GIVE_BACK_AFTER:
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
        if self._storage.seconds and (endings or not batches.unsettled):
            self._storage.passed(batches)
        if not self._storage.seconds:
            self._senders.write_if_due()  # also when idle, to store the last ones
        return bool(endings)

    def _drain(self, intake: Intake, commands: Batches) -> None:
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


class Storage(Patience):
    """Tracks an outage of the database, from the first batch that fails until one succeeds."""

    def __init__(
        self, component: Component, health: Health, pause: Pause, active: ActiveLock
    ) -> None:
        handled = (errors.StorageUnavailable, errors.Conflict, errors.Collision, errors.Refused)
        super().__init__("the database", handled, pause)
        self._database = component.database
        self._processor = Processor(component)
        self._health = health
        self._active = active
        self._failing: set[object] = set()
        self._failed: deque[Batch] = deque(maxlen=REMEMBERED)

    def begin(self) -> None:
        """Return when work can begin. Raises `Unsuitable`, `DatabaseBehind` included."""
        self(self._begin)

    def _begin(self) -> None:
        require_schema(self._database)
        require_write(self._database)

    def wait(self) -> None:
        """Return when we are active and a rehearsal succeeds, whatever errors come before."""
        self(self._try)

    def _try(self) -> None:
        try:
            while not self._active.acquire():
                self.back()
                self._wait(LOOK)
            require_write(self._database)
            if self._failed:  # repeat one on a new session, another each time, and roll it back
                self._failed.rotate(-1)
                # With these the database refuses only this batch: a test write has just succeeded.
                with suppress(errors.Refused, errors.Collision, errors.TooSlow):
                    self._processor.apply(self._failed[-1], is_rehearsal=True)
        except errors.Unsuitable as error:
            # Only at the start does an unsuitable database end the process.
            raise errors.StorageUnavailable(str(error)) from error

    def lost(self, error: Exception) -> None:
        self._health.trouble = f"the database does not take our work: {error}"
        super().lost(error)

    def away(self, error: errors.PersistenceError, worker: object, failed: Batch = ()) -> float:
        """Note that `worker` cannot do its work; return how many seconds to wait.

        After a long outage, `failed` batches are rehearsed before more commands are taken.
        """
        self._failing.add(worker)
        if failed and failed not in self._failed:
            self._failed.append(failed)
        self.lost(error)
        return self.next_pause()

    def passed(self, worker: object) -> None:
        """Note that `worker` could do its work, or has none left."""
        self._failing.discard(worker)
        if not self._failing:
            self.back()

    def back(self) -> None:
        self._failing.clear()
        self._failed.clear()
        self._health.trouble = None
        super().back()
