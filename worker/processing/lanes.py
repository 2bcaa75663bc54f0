"""Runs the jobs of one batch in *lanes*: threads, of which each has one transaction at a time.

The main thread serves the broker until all lanes have ended. A batch for one lane needs no thread.
`runs.py` applies the runs of aggregates, and `jobs.py` those of application services.
"""

import decimal
from collections import Counter
from collections.abc import Callable, Sequence
from concurrent.futures import FIRST_EXCEPTION, Future, wait
from contextvars import copy_context
from dataclasses import replace
from functools import partial
from math import inf
from queue import SimpleQueue
from threading import Thread
from time import monotonic
from typing import Protocol

from persistence.engine.errors import DatabaseUnavailable, PersistenceError
from worker.processing.job_queue import Job, JobQueue
from worker.processing.transaction import (
    MAX_FAILURES_PER_BATCH,
    BatchResult,
    Shared,
    create_catalogue,
)
from worker.runtime.activity import RunningCommand
from worker.runtime.logs.logger import log
from worker.runtime.sentry import CommandScopes

POLL_SECONDS = 0.2
# Fewer would pay for a transaction more often. More would hold the rows that lanes share longer.
SLOW_COMMANDS_IN_RUN = 8
FEWER_LANES_SECONDS = 30.0
SMALLER_RUNS_SECONDS = 10.0
# Lanes keep colliding if they wait for each other's locks so much more than that share of the time.
USUAL_COLLISION_SHARE = 0.1
MAX_FURTHER_COLLISION_SECONDS = 1.0


class TooLargeForLane(PersistenceError):
    """The aggregates of a run need more than its lane's share of the memory."""


_SHORTAGES = (DatabaseUnavailable, TooLargeForLane)


class _Aborted(Exception):
    """Ends a lane, because the main thread has to leave the batch."""


class Limit:
    """A number that trouble halves, until there has been none for some seconds."""

    def __init__(self, usual: int, seconds: float) -> None:
        self._usual = usual
        self._seconds = seconds
        self._lowered = usual
        self._lowered_until = -inf

    def get(self) -> int:
        return self._lowered if monotonic() < self._lowered_until else self._usual

    def halve(self, used: int) -> None:
        self._lowered = max(1, used // 2)
        self._lowered_until = monotonic() + self._seconds


class RunApplier[J: Job](Protocol):
    """Applies the runs of one batch. All lanes share it."""

    def apply(self, shared: Shared, run: Sequence[J]) -> BatchResult:
        """Settle the first commands of a run. May raise `PersistenceError`."""

    def frees_keys(self, result: BatchResult) -> bool:
        """Tell whether this batch may go on with the keys of a run."""


class Round[J: Job]:
    """The work of all lanes on one batch.

    Attributes:
        late_jobs: Those of the runs that have failed too late to be repeated as single commands.
    """

    def __init__(self, shared: Shared, queue: JobQueue[J], applier: RunApplier[J]) -> None:
        self._queue = queue
        self._applier = applier
        self._ends_at = monotonic() + shared.max_seconds
        self._results: list[BatchResult] = []
        self._failed: list[tuple[J, PersistenceError]] = []  # each in a run by itself
        self._errors: list[PersistenceError] = []
        self.late_jobs: list[J] = []

    def find_shortage(self) -> PersistenceError | None:
        """Return the error of a lane that has got no connection, or too little memory."""
        errors = [error for _, error in self._failed]
        return next((each for each in errors if type(each) in _SHORTAGES), None)

    def work(self, shared: Shared) -> None:
        """Apply runs in this thread, as far as the batch's limits allow."""
        try:
            while run := self._queue.take():
                with shared.running.being_busy():
                    shared.heartbeat()
                    self._apply(shared, run)
                has_many_failures = len(shared.unreported_errors) >= MAX_FAILURES_PER_BATCH
                if has_many_failures or monotonic() > self._ends_at:
                    return
        finally:
            self._queue.close()

    def _apply(self, shared: Shared, run: list[J]) -> None:
        try:
            result = self._applier.apply(shared, run)
        except PersistenceError as error:
            self._errors.append(error)
            if len(run) == 1:
                self._failed.append((run[0], error))
                self._queue.close()
            elif monotonic() > self._ends_at:
                self.late_jobs.extend(run)
            self._queue.give_back(run, [replace(job, is_alone=True) for job in run])
            return
        self._results.append(result)
        if self._applier.frees_keys(result):
            # A transaction may have replaced an item, but never its message.
            left = {id(item.message) for item in result.unfinished}
            self._queue.give_back(run, [job for job in run if id(job.item.message) in left])
        else:
            self._queue.keep_keys()

    def result(self, earlier: BatchResult, later: Sequence[Job] = ()) -> BatchResult:
        """Combine the results of all runs with an earlier one. The `later` jobs stay unfinished.

        Raises:
            PersistenceError: The database has failed, and no command was settled.
        """
        results = [earlier, *self._results]
        errors = [error for error in self._errors if not isinstance(error, TooLargeForLane)]
        if errors and not any(results):
            raise errors[-1]
        if errors and (self._failed or self.late_jobs):
            # The others must be acknowledged first. A lasting error comes again.
            log.warning("a batch ends early", error=str(errors[-1]))
        left: list[Job] = [*self._queue.remaining, *later]
        left.sort(key=lambda job: job.position)
        return BatchResult(
            settled=[each for result in results for each in result.settled],
            unfinished=[job.item for job in left],
            failed=[job.item for job, _ in self._failed],
            skipped_rows=[each for result in results for each in result.skipped_rows],
            blocked_duplicates=[each for result in results for each in result.blocked_duplicates],
            joined_ready_lists=_add([result.joined_ready_lists for result in results]),
            next_due_at=min(filter(None, (each.next_due_at for each in results)), default=None),
            met_long_lock=any(result.met_long_lock for result in results),
            left_to_other_shards=_add([result.left_to_other_shards for result in results]),
            waited_seconds=sum(result.waited_seconds for result in results),
        )


def _add[T](counters: Sequence[Counter[T]]) -> Counter[T]:
    return sum(filter(None, counters), Counter())


class _Lane:
    """A thread with its own catalogue and running command.

    It lives as long as its process, since a project may keep a connection for each thread.
    """

    def __init__(self, number: int, shared: Shared) -> None:
        thread = Thread(target=self._serve, name=f"lane {number}", daemon=True)
        self.running = RunningCommand(thread)
        self.catalogue = create_catalogue(shared.component)
        self._requests = SimpleQueue[tuple[Callable[[], None], Future[None]]]()
        thread.start()

    def submit(self, work: Callable[[], None]) -> Future[None]:
        """Have a function called with a copy of this thread's context variables."""
        variables = copy_context()
        variables.run(decimal.setcontext, decimal.getcontext().copy())  # That object is mutable.
        future = Future[None]()
        self._requests.put((partial(variables.run, work), future))
        return future

    def _serve(self) -> None:
        while True:
            _fulfil(*self._requests.get())


def _fulfil(work: Callable[[], None], future: Future[None]) -> None:
    try:
        work()
    # Any uncaught error would leave the main thread waiting forever. That thread raises it again.
    except BaseException as error:  # Project code can raise anything.
        future.set_exception(error)
    else:
        future.set_result(None)


class Lanes:
    """The lanes of a consumer. Each starts when it is first needed.

    Attributes:
        run_size: How many slow commands a run of aggregates may have.
    """

    def __init__(self, shared: Shared, count: int) -> None:
        self._count = Limit(count, FEWER_LANES_SECONDS)
        self.run_size = Limit(SLOW_COMMANDS_IN_RUN, SMALLER_RUNS_SECONDS)
        self._shared = shared
        self._lanes: list[_Lane] = []
        self._has_shown_life = False
        self._is_aborted = False
        self._further_collision_seconds = 0.0
        self._has_reported_collisions = False

    @property
    def count(self) -> int:
        """How many the next batch may use."""
        return self._count.get()

    def run[J: Job](self, round_: Round[J], lane_count: int) -> None:
        """Let so many lanes work on a batch, and wait for all of them."""
        if lane_count <= 1:
            round_.work(self._shared)
            return
        while len(self._lanes) < lane_count:
            self._lanes.append(_Lane(len(self._lanes) + 1, self._shared))
            self._shared.activity.add_lane(self._lanes[-1].running)
        busy_seconds = self._shared.activity.lane_seconds
        collision_seconds = self._shared.component.database.attendant.collision_seconds
        self._run_in_threads(round_.work, self._lanes[:lane_count])
        self._note_collisions(
            self._shared.activity.lane_seconds - busy_seconds,
            self._shared.component.database.attendant.collision_seconds - collision_seconds,
        )
        if shortage := round_.find_shortage():
            self._count.halve(self.count)
            self._shared.component.database.dispose()  # Others may need those connections.
            log.warning("fewer lanes run for a while", lanes=self.count, because=str(shortage))

    def _run_in_threads(self, work: Callable[[Shared], None], lanes: Sequence[_Lane]) -> None:
        self._is_aborted = False
        futures = [lane.submit(partial(work, self._share_with(lane, len(lanes)))) for lane in lanes]
        try:
            self._serve_broker(futures)
        finally:  # No lane may run when the consumer gives up its lock.
            self._is_aborted = True
            wait(futures)

    def _serve_broker(self, futures: Sequence[Future[None]]) -> None:
        while True:
            ended, running = wait(futures, POLL_SECONDS, FIRST_EXCEPTION)
            for future in ended:
                future.result()
            if not running:
                return
            # A lane that hangs is soon the only one. The watchdog must see no life then.
            if self._has_shown_life:
                self._has_shown_life = False
                with self._shared.surroundings.using_broker():
                    self._shared.heartbeat()

    def _share_with(self, lane: _Lane, lane_count: int) -> Shared:
        return replace(
            self._shared,
            running=lane.running,
            heartbeat=partial(self._note_life, lane),
            catalogue=lane.catalogue,
            sentry_scopes=CommandScopes(),
            lane_count=lane_count,
        )

    def _note_life(self, lane: _Lane) -> None:
        if self._is_aborted:
            raise _Aborted
        lane.running.note_life()
        self._has_shown_life = True

    def _note_collisions(self, busy_seconds: float, collision_seconds: float) -> None:
        further_seconds = collision_seconds - USUAL_COLLISION_SHARE * busy_seconds
        self._further_collision_seconds = max(0, self._further_collision_seconds + further_seconds)
        keep_colliding = self._further_collision_seconds > MAX_FURTHER_COLLISION_SECONDS
        if keep_colliding and not self._has_reported_collisions:
            self._has_reported_collisions = True
            log.warning(
                "lanes keep waiting for each other's locks",
                remedy="Name the shared row in `others`, write it last, or lower LANES.",
            )
