"""The places of an `AsyncTaskHandler` class, which run their attempts on the shared event loop."""

import asyncio
from collections.abc import Callable, Iterable
from functools import partial
from math import inf
from time import monotonic
from types import FrameType

from worker.definition.task_handler import TaskHandlerClass
from worker.runtime.exceptions import Quit
from worker.tasks.attempt import AsyncAttemptRunner, AttemptFailed, AttemptResult, FinishedAttempt
from worker.tasks.lifespan import Lifespan
from worker.tasks.pool import HandOver, Place, Report, RunningAttempt, TaskPool
from worker.tasks.shared_loop import Job, SharedLoop
from worker.tasks.stacks import frames_of_coroutine

# A cancelled coroutine has this time to clean up, before it counts as overdue.
CANCELLATION_SECONDS = 2.0
# No attempt can end while the loop is blocked. But its failure must be recorded within its lease.
MAX_OVERDUE_DELAY_SECONDS = 25.0
CANCELLATION_AT_STOP_SECONDS = 0.2
# The cancellation of an asyncio task reaches its call in a thread some turns of the loop later.
CANCELLATION_TURNS = 20


class CoroutinePool(TaskPool):
    """Runs the tasks of a class on the shared loop. Each place has a runner of its own.

    Attributes:
        starved_at: The monotonic time at which the loop was last found to be blocked while the
            lease of an attempt was almost over.
    """

    def __init__(
        self,
        handler: TaskHandlerClass,
        on_finish: Callable[[], None],
        create_runner: Callable[[], AsyncAttemptRunner],
        loop: SharedLoop,
    ) -> None:
        super().__init__(handler, on_finish)
        self._create_runner = create_runner
        self._loop = loop
        self.starved_at = -inf

    @property
    def free_places(self) -> int:
        return 0 if self._loop.is_blocked else super().free_places

    def _create_place(self, hand_over: HandOver) -> Place:
        return _LoopPlace(self._loop, self._create_runner(), hand_over)

    def _collect_timed_out(self) -> list[FinishedAttempt]:
        timed_out = super()._collect_timed_out()
        if timed_out and self._loop.is_blocked:
            self.starved_at = monotonic()
        return timed_out


class _LoopPlace:
    """Runs each attempt in an asyncio task of its own. Its private methods run on the loop."""

    def __init__(self, loop: SharedLoop, runner: AsyncAttemptRunner, hand_over: HandOver) -> None:
        self._loop = loop
        self._runner = runner
        self._hand_over = hand_over
        self._coroutine: object = None

    def give(self, attempt: RunningAttempt) -> None:
        self._loop.call_soon(partial(self._begin, attempt))

    def overdue_at(self, attempt: RunningAttempt) -> float:
        cancelled_at = max(attempt.times_out_at, self._loop.last_blocked_at)
        latest = attempt.times_out_at + MAX_OVERDUE_DELAY_SECONDS
        return min(cancelled_at + CANCELLATION_SECONDS, latest)

    def frames(self) -> list[FrameType]:
        return frames_of_coroutine(self._coroutine)

    def _begin(self, attempt: RunningAttempt) -> None:
        job = Job(attempt.task)
        self._coroutine = coroutine = self._run(attempt, job)
        task = self._loop.start(job, coroutine, self._runner.context)
        task.add_done_callback(partial(self._end_if_never_run, attempt, job))

    async def _run(self, attempt: RunningAttempt, job: Job) -> None:
        # At once, because a callback would wait behind all other attempts that are ready.
        self._end(attempt, job, await self._runner.run(attempt.task, attempt.started_at))

    def _end_if_never_run(self, attempt: RunningAttempt, job: Job, _task: object) -> None:
        if not job.has_ended:  # The project's code has cancelled all asyncio tasks.
            self._end(attempt, job, AttemptFailed.from_error(Quit(asyncio.CancelledError())))

    def _end(self, attempt: RunningAttempt, job: Job, result: AttemptResult) -> None:
        job.has_ended = True
        has_calls = bool(job.calls)
        self._hand_over(Report(attempt, result, is_free=not has_calls))
        if has_calls:
            _call_after_turns(CANCELLATION_TURNS, partial(self._free_after_calls, attempt, job))

    def _free_after_calls(self, attempt: RunningAttempt, job: Job) -> None:
        """Wait for the abandoned calls of an attempt, because they may still use the instance."""
        calls = [asyncio.wrap_future(call) for call in job.calls.copy() if call.is_abandoned]
        have_ended = asyncio.gather(*calls, return_exceptions=True)
        have_ended.add_done_callback(lambda _: self._hand_over(Report(attempt, None)))


def _call_after_turns(count: int, callback: Callable[[], None]) -> None:
    if count:
        asyncio.get_running_loop().call_soon(_call_after_turns, count - 1, callback)
    else:
        callback()


async def leave_after_attempts(loop: SharedLoop, lifespans: Iterable[Lifespan]) -> None:
    """Cancel the attempts that still run, and then leave the lifespans of their classes."""
    await loop.cancel_jobs(CANCELLATION_AT_STOP_SECONDS)
    await asyncio.gather(*(lifespan.leave() for lifespan in lifespans))
