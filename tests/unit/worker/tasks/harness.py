"""Store, claim and record one task in the test's process, by a clock that the test moves."""

from contextvars import Context
from datetime import timedelta
from functools import cache, partial
from typing import Any
from uuid import uuid4

from persistence.engine.database import Database
from persistence.tables import dead_letters, retries
from persistence.waiting.leases import Lease
from persistence.waiting.tasks.claims import ClaimedTask, TaskClaimer
from tests.sample import with_tasks
from tests.support.component import rows, settings
from tests.support.messages import MAX_BYTES, message
from tests.support.waiting import wait_for
from worker import on_give_up
from worker.composition import compose
from worker.processing.decoding import CommandDecoder
from worker.processing.processor import Processor
from worker.tasks.attempt import AsyncAttemptRunner, AttemptResult, FinishedAttempt
from worker.tasks.coroutines import CoroutinePool
from worker.tasks.lifespan import Lifespan
from worker.tasks.recording import record_attempts
from worker.tasks.shared_loop import SharedLoop

CHARGE = "task.Charge"
BOOKING_ID = 7
LEASE = timedelta(minutes=1)


class Payments(with_tasks.Payments):
    @on_give_up(with_tasks.Charge)
    def decline(self, task: with_tasks.Charge, reason: str) -> with_tasks.Decline:
        return with_tasks.Decline(booking_id=task.booking_id)


class TaskHarness:
    """A component in which one `Charge` is due. Failed attempts wait 10, and then 100 seconds."""

    def __init__(self, database: Database) -> None:
        self.database = database
        self.now = database.now()
        database.last_known_time = lambda: self.now
        with_tasks.make_table(database.engine)
        url = database.url.render_as_string(hide_password=False)
        self.component = compose(settings(url), with_tasks.AGGREGATES, task_handlers=[Payments])
        self.component.database.dispose()
        self.component.database = database
        self.retry_for = Payments.retry_for
        book = message("booking.Book", {"command_id": str(uuid4()), "booking_id": BOOKING_ID})
        decoded = CommandDecoder(self.component.codec, MAX_BYTES).decode(book)
        Processor(self.component).apply([decoded])

    def claim(self) -> ClaimedTask:
        """Move the clock to the task's due time, unless that has passed, and begin an attempt."""
        self.now = max(self.now, self.task()["task_due_at"])
        lease = Lease(uuid4(), self.now + LEASE)
        (task,) = TaskClaimer(self.database, "tests").claim(CHARGE, 1, lease, with_suspects=True)
        return task

    def record(self, task: ClaimedTask, result: AttemptResult) -> str:
        """Record an attempt, and return the state of its task afterwards."""
        ((_, state),) = record_attempts(self.component, [FinishedAttempt(task, result)]).settled
        return state

    def attempt(self, result: AttemptResult) -> str:
        return self.record(self.claim(), result)

    def task(self) -> dict[str, Any] | None:
        """Return the task's row; None if it has ended."""
        waiting = (row for row in rows(self.database, retries) if row["task_type"] == CHARGE)
        return next(waiting, None)

    def is_given_up(self) -> bool:
        """Return whether a task waits that calls the method under `@on_give_up`."""
        return f"{CHARGE}:give-up" in [row["task_type"] for row in rows(self.database, retries)]

    def due_in(self) -> timedelta:
        return self.task()["task_due_at"] - self.now

    def dead_letters(self) -> list[tuple[str, str]]:
        return [(row["kind"], row["reason"]) for row in rows(self.database, dead_letters)]


shared_loop = cache(partial(SharedLoop, place_count=1))


class LoopPlaces:
    """The pool of an `AsyncTaskHandler` class, with its lifespan."""

    def __init__(self, component, handler, create_handler=None):
        loop = shared_loop()
        self.lifespan = Lifespan(handler, component.settings.team, Context())
        create_handler = create_handler or partial(handler, None, None)
        create_runner = partial(AsyncAttemptRunner, component, create_handler, self.lifespan)
        self.pool = CoroutinePool(handler, lambda: None, create_runner, loop)

    def results(self, count: int = 1) -> list[AttemptResult]:
        """Wait for the results of so many attempts."""
        finished = []
        wait_for(lambda: finished.extend(self.pool.collect()) or len(finished) >= count, "results")
        return [attempt.result for attempt in finished]

    def attempt(self, task: ClaimedTask) -> AttemptResult:
        self.pool.start(task)
        (result,) = self.results()
        return result

    def leave(self) -> None:
        shared_loop().submit(self.lifespan.leave()).result(60)
