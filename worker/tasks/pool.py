"""The threads of one task handler class, and the timeouts of their attempts."""

import sys
import threading
import traceback
from collections import deque
from collections.abc import Callable
from concurrent.futures import Future
from dataclasses import dataclass
from datetime import timedelta
from math import inf
from queue import Empty, SimpleQueue
from time import monotonic
from types import FrameType, TracebackType

from persistence.config.masking import mask_secrets
from persistence.waiting.task_claims import ClaimedTask
from worker.amqp.wire import to_storable_text
from worker.processing.error_texts import MAX_TRACEBACK_BYTES
from worker.runtime.exceptions import TaskTimeout
from worker.runtime.logger import log
from worker.tasks.attempt import (
    AttemptFailed,
    AttemptResult,
    AttemptRunner,
    FinishedAttempt,
    Succeeded,
)

# A cancelled coroutine has this time to clean up, before its thread counts as overdue.
CANCELLATION_SECONDS = 2.0


class _TaskThread:
    """A thread that runs one attempt after another, with a runner of its own."""

    def __init__(
        self,
        name: str,
        create_runner: Callable[[], AttemptRunner],
        on_result: Callable[["_RunningAttempt", AttemptResult], None],
    ) -> None:
        self._create_runner = create_runner
        self._on_result = on_result
        self._runner: AttemptRunner | None = None
        self._next_attempt = Future[_RunningAttempt]()
        self._thread = threading.Thread(target=self._run_forever, name=name, daemon=True)
        self._thread.start()

    @property
    def cancels_at(self) -> float:
        return self._runner.cancels_at if self._runner else -inf

    @property
    def frame(self) -> FrameType | None:
        """The place at which the thread is now."""
        return sys._current_frames().get(self._thread.ident or 0)

    def give(self, attempt: "_RunningAttempt") -> None:
        """Let it run an attempt. The result of the previous one must have arrived."""
        self._next_attempt.set_result(attempt)

    def _run_forever(self) -> None:
        self._runner = self._create_runner()
        while True:
            attempt = self._runner.wait_for(self._next_attempt)
            self._next_attempt = Future()
            self._on_result(attempt, self._runner.run(attempt.task))


@dataclass(eq=False)
class _RunningAttempt:
    task: ClaimedTask
    thread: _TaskThread
    started_at: float  # by `monotonic`
    times_out_at: float
    is_overdue: bool = False

    @property
    def overdue_at(self) -> float:
        cancels_at = self.thread.cancels_at
        is_coroutine = cancels_at >= self.times_out_at  # An earlier time is an earlier attempt's.
        return cancels_at + CANCELLATION_SECONDS if is_coroutine else self.times_out_at


class TaskPool:
    """Runs the tasks of one handler class in threads. Only the main thread calls its methods.

    A thread cannot be killed. One that exceeds the timeout keeps its slot until it returns.

    Args:
        name: The name of the handler class.
        size: The number of threads. They start when they are first needed.
        timeout: How long an attempt may take.
        create_runner: Called once in each thread.
        on_finish: Called in a thread when it has a result for `collect`.
    """

    def __init__(
        self,
        name: str,
        size: int,
        timeout: timedelta,
        create_runner: Callable[[], AttemptRunner],
        on_finish: Callable[[], None],
    ) -> None:
        self.name = name
        self.size = size
        self.timeout = timeout
        self._create_runner = create_runner
        self._on_finish = on_finish
        self._stuck_since: float | None = None
        self._running: set[_RunningAttempt] = set()
        self._idle_threads = deque[_TaskThread]()
        self._finished = SimpleQueue[tuple[_RunningAttempt, AttemptResult, float]]()

    @property
    def busy_threads(self) -> int:
        """The number of threads that run an attempt. Other threads may read this."""
        return len(self._running)

    @property
    def free_threads(self) -> int:
        return self.size - self.busy_threads

    @property
    def overdue_threads(self) -> int:
        """The number of threads that have exceeded the timeout. Other threads may read this."""
        return sum(attempt.is_overdue for attempt in list(self._running))

    @property
    def pending_tasks(self) -> list[ClaimedTask]:
        """The tasks that are running and have not timed out."""
        return [attempt.task for attempt in self._running if not attempt.is_overdue]

    @property
    def deadlines(self) -> list[float]:
        """The monotonic times at which the running attempts become overdue, unless they are."""
        return [attempt.overdue_at for attempt in self._running if not attempt.is_overdue]

    @property
    def timeouts(self) -> list[float]:
        """The monotonic times at which the timeouts of these attempts end."""
        return [attempt.times_out_at for attempt in self._running if not attempt.is_overdue]

    @property
    def stuck_since(self) -> float | None:
        """The monotonic time since which all threads are overdue; None if one is not."""
        return self._stuck_since

    def start(self, task: ClaimedTask) -> None:
        """Hand a task to a free thread."""
        thread = self._idle_threads.popleft() if self._idle_threads else self._start_thread()
        now = monotonic()
        attempt = _RunningAttempt(task, thread, now, now + self.timeout.total_seconds())
        self._running.add(attempt)
        thread.give(attempt)

    def collect(self) -> list[FinishedAttempt]:
        """Return the attempts that have finished or timed out since the last call."""
        attempts = self._collect_returned() + self._collect_timed_out()
        if self.overdue_threads < self.size:
            self._stuck_since = None
        elif self._stuck_since is None:
            self._stuck_since = monotonic()
            log.error("all threads of a task handler hang", handler=self.name)
        return attempts

    def _collect_returned(self) -> list[FinishedAttempt]:
        finished: list[FinishedAttempt] = []
        while True:
            try:
                attempt, result, seconds = self._finished.get_nowait()
            except Empty:
                return finished
            self._running.remove(attempt)
            self._idle_threads.append(attempt.thread)
            # An overdue attempt has counted as failed already, but a late success still counts.
            if isinstance(result, Succeeded) or not attempt.is_overdue:
                finished.append(FinishedAttempt(attempt.task, result, seconds))

    def _collect_timed_out(self) -> list[FinishedAttempt]:
        seconds = self.timeout.total_seconds()
        now = monotonic()
        timed_out = []
        for attempt in self._running:
            if not attempt.is_overdue and attempt.overdue_at <= now:
                attempt.is_overdue = True
                failure = _timeout_at(attempt.thread.frame, seconds)
                timed_out.append(FinishedAttempt(attempt.task, failure, seconds))
        return timed_out

    def _start_thread(self) -> _TaskThread:
        name = f"{self.name}-{len(self._running) + 1}"
        return _TaskThread(name, self._create_runner, self._hand_over)

    def _hand_over(self, attempt: _RunningAttempt, result: AttemptResult) -> None:
        """Pass a result from its thread to the main thread."""
        self._finished.put((attempt, result, monotonic() - attempt.started_at))
        self._on_finish()


def _timeout_at(frame: FrameType | None, seconds: float) -> AttemptFailed:
    """Return the failure of a thread that is stuck at this place."""
    error = TaskTimeout(seconds).with_traceback(_traceback_to(frame))
    stack = _format_stack(frame) if frame else None
    return AttemptFailed("TaskTimeout", f"TaskTimeout: {error}", stack, stack, error=error)


def _traceback_to(frame: FrameType | None) -> TracebackType | None:
    result = None
    while frame:
        result = TracebackType(result, frame, frame.f_lasti, frame.f_lineno or 0)
        frame = frame.f_back
    return result


def _format_stack(frame: FrameType) -> str:
    """Return the place at which a thread is stuck, in the form of a traceback."""
    stack = "".join(traceback.format_stack(frame))[-MAX_TRACEBACK_BYTES:]
    text = f"Traceback (most recent call last):\n{stack}TaskTimeout\n"
    return mask_secrets(to_storable_text(text, max_bytes=sys.maxsize))
