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
from worker.tasks.attempt import (
    AttemptFailed,
    AttemptResult,
    AttemptRunner,
    FinishedAttempt,
    Succeeded,
)


@dataclass(eq=False)
class _RunningAttempt:
    task: ClaimedTask
    started_at: float  # by `monotonic`
    thread_id: int | None = None  # set by the thread that runs it
    is_overdue: bool = False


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
    def next_timeout_at(self) -> float:
        """The monotonic time at which the next attempt times out; infinite if none can."""
        starts = (attempt.started_at for attempt in self._running if not attempt.is_overdue)
        return min(starts, default=inf) + self.timeout.total_seconds()

    def start(self, task: ClaimedTask) -> None:
        """Hand a task to a free thread."""
        attempt = _RunningAttempt(task, monotonic())
        self._running.add(attempt)
        if self._thread_count < len(self._running):
            self._thread_count += 1
            thread_name = f"{self.name}-{self._thread_count}"
            threading.Thread(target=self._run_forever, name=thread_name, daemon=True).start()
        self._to_run.put(attempt)

    def collect(self) -> list[FinishedAttempt]:
        """Return the attempts that have finished or timed out since the last call."""
        return self._collect_returned() + self._collect_timed_out()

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
        started_before = monotonic() - seconds
        timed_out = []
        for attempt in self._running:
            if not attempt.is_overdue and attempt.started_at <= started_before:
                attempt.is_overdue = True
                reason = f"TaskTimeout: The attempt timed out after {seconds:g} s."
                stack = _format_stack(attempt.thread_id)
                failure = AttemptFailed("TaskTimeout", reason, stack, loggable_traceback=stack)
                timed_out.append(FinishedAttempt(attempt.task, failure, seconds))
        return timed_out

    def _run_forever(self) -> None:
        runner = self._create_runner()
        while True:
            attempt = self._to_run.get()
            attempt.thread_id = threading.get_ident()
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
