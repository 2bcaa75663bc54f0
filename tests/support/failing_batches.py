"""A batch loop whose batches fail with the database errors that a test chooses."""

from collections import Counter
from collections.abc import Callable
from typing import Any
from uuid import UUID, uuid4

from persistence.engine.database import Database
from persistence.engine.errors import LockTimeout, PersistenceError, StatementRefused
from persistence.tables import retries
from tests.support.batch_loops import LoopParts
from tests.support.component import component, rows
from tests.support.intake import FakeIntake
from tests.support.messages import CREATE, UPDATE, create, message
from worker.amqp.intake import Delivery
from worker.consumer.pending import BatchSizer
from worker.processing.decisions import Wait
from worker.processing.decoding import MessageBatch
from worker.processing.locks.lock_policy import WAIT_FOR_LOCKS, LockPolicy, LongLocks
from worker.processing.processor import Processor
from worker.processing.transaction import BatchResult
from worker.runtime.activity import Activity

# Called with the delivery tags of a batch before it runs. It raises to make the batch fail.
Objection = Callable[[list[int]], None]

IN_AN_HOUR = {"x-delay": 3_600_000}
REFUSED = StatementRefused("value too long")
LOCKED = LockTimeout("lock timeout")


class FailingBatchLoop:
    """Delivers commands to a batch loop, and records the batches that it tries.

    Attributes:
        tags: The delivery tag of each command. It also names the command once that waits as a row.
        tried: The tags of each batch.
        waited: For each batch, whether it waited for locks.
        takes_waiting: Off at first, so that no test depends on when a row becomes due.
    """

    def __init__(self, database: Database) -> None:
        self.component = component(database)
        self.intake = FakeIntake()
        self.sizer = BatchSizer(50, 10)
        self.locks = LongLocks()
        self.activity = Activity()
        self.results: Counter[str] = Counter()
        self.tags: dict[UUID, int] = {}
        self.tried: list[list[int]] = []
        self.waited: list[bool] = []
        self.objection: Objection = fine
        self.takes_waiting = False
        self.connect()

    def connect(self) -> None:
        """Build the loop for a new subscription of the same process."""
        before_batch = self._before_batch

        class FailingProcessor(Processor):
            def apply(
                self, batch: MessageBatch, lock_policy: LockPolicy = WAIT_FOR_LOCKS
            ) -> BatchResult:
                before_batch(batch, lock_policy)
                return super().apply(batch, lock_policy)

            def defer(self, batch: MessageBatch, wait: Wait) -> BatchResult:
                if batch[0].is_suspected_poison:
                    before_batch(batch, WAIT_FOR_LOCKS)
                return super().defer(batch, wait)

        parts = LoopParts(
            self.component,
            takes_waiting=lambda: self.takes_waiting,
            intake=self.intake,
            sizer=self.sizer,
            locks=self.locks,
            activity=self.activity,
            processor_class=FailingProcessor,
        )
        self.scheduler = parts.scheduler
        self.loop = parts.loop
        self.loop._early_end_seconds = 0.0  # `TooSlow` is our own timeout, however soon it comes.

    def deliver(
        self, body: dict[str, str], *, is_suspected_poison: bool = False, **more: Any
    ) -> None:
        tag = len(self.tags) + 1
        kind = UPDATE if "value" in body else CREATE
        self.intake.waiting.append(Delivery(tag, is_suspected_poison, message(kind, body, **more)))
        self.tags[UUID(body["command_id"])] = tag

    def settle(self, count: int, objection: Objection, steps: int = 200) -> Counter[str]:
        """Deliver `count` commands that create things, and `go_on`."""
        for _ in range(count):
            self.deliver(create(uuid4()))
        return self.go_on(objection, steps)

    def go_on(self, objection: Objection, steps: int = 200) -> Counter[str]:
        """Run up to `steps` steps, and return all results so far. An outage raises its error."""
        self.objection = objection
        for _ in range(steps):
            if not self.loop.seconds_until_work:
                self.results += self.loop.step().counts
        return self.results

    def make_all_due(self, starts: int = 0) -> None:
        """Make all waiting commands due, with this crash count, and have the loop take them."""
        database = self.component.database
        with database.engine.begin() as connection:
            connection.execute(retries.update().values(starts=starts, due_at=database.now()))
        self.takes_waiting = True
        self.scheduler.wake_up()

    def reasons(self) -> list[str]:
        """Return why the commands wait, in the order in which they were stored."""
        return [row["reason"] for row in rows(self.component.database, retries)]

    def _before_batch(self, batch: MessageBatch, lock_policy: LockPolicy) -> None:
        tags = [self.tags[item.command_id] for item in batch if item.command_id]
        self.tried.append(tags)
        self.waited.append(lock_policy.waits_for_aggregates)
        self.objection(tags)


def fine(tags: list[int]) -> None:
    """Let every batch run."""


def raising(error: Exception, times: int) -> Objection:
    """Fail the first few batches."""
    left = [error] * times

    def object_to(tags: list[int]) -> None:
        if left:
            raise left.pop()

    return object_to


def objecting(error: PersistenceError, *bad_tags: int) -> Objection:
    """Fail every batch that has one of these deliveries."""

    def object_to(tags: list[int]) -> None:
        if set(bad_tags) & set(tags):
            raise error

    return object_to


def larger_than(size: int, error: PersistenceError) -> Objection:
    """Fail every batch that has more than `size` commands."""

    def object_to(tags: list[int]) -> None:
        if len(tags) > size:
            raise error

    return object_to


def locked_table(kind: str) -> Objection:
    """Fail every batch as the database does if the table of these aggregates is locked."""

    def object_to(tags: list[int]) -> None:
        error = LockTimeout("lock timeout")
        error.aggregate_type = kind
        raise error

    return object_to
