"""The threads of one task handler class, and the timeouts of their attempts."""

import sys
import threading
import traceback
from collections.abc import Callable
from dataclasses import dataclass
from datetime import timedelta
from math import inf
from queue import Empty, SimpleQueue
from time import monotonic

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


@dataclass(eq=False)
class _RunningAttempt:
    task: ClaimedTask
    started_at: float  # by `monotonic`
    times_out_at: float
    # The thread that runs it sets these two.
    thread_id: int | None = None
    runner: AttemptRunner | None = None
    is_overdue: bool = False

    @property
    def overdue_at(self) -> float:
        cancels_at = self.runner.cancels_at if self.runner else -inf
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
        self._thread_count = 0
        self._stuck_since: float | None = None
        self._running: set[_RunningAttempt] = set()
        self._to_run = SimpleQueue[_RunningAttempt]()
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
        now = monotonic()
        attempt = _RunningAttempt(task, now, now + self.timeout.total_seconds())
        self._running.add(attempt)
        if self._thread_count < len(self._running):
            self._thread_count += 1
            thread_name = f"{self.name}-{self._thread_count}"
            threading.Thread(target=self._run_forever, name=thread_name, daemon=True).start()
        self._to_run.put(attempt)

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
                reason = f"TaskTimeout: {TaskTimeout(seconds)}"
                stack = _format_stack(attempt.thread_id)
                failure = AttemptFailed("TaskTimeout", reason, stack, loggable_traceback=stack)
                timed_out.append(FinishedAttempt(attempt.task, failure, seconds))
        return timed_out

    def _run_forever(self) -> None:
        runner = self._create_runner()
        while True:
            attempt = self._to_run.get()
            attempt.thread_id = threading.get_ident()
            attempt.runner = runner
            result = runner.run(attempt.task)
            self._finished.put((attempt, result, monotonic() - attempt.started_at))
            self._on_finish()


def _format_stack(thread_id: int | None) -> str | None:
    """Return the place at which a thread is stuck, in the form of a traceback."""
    frame = sys._current_frames().get(thread_id) if thread_id else None
    if frame is None:
        return None
    stack = "".join(traceback.format_stack(frame))[-MAX_TRACEBACK_BYTES:]
    text = f"Traceback (most recent call last):\n{stack}TaskTimeout\n"
    return mask_secrets(to_storable_text(text, max_bytes=sys.maxsize))
