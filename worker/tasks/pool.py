"""The places in which one task handler class runs attempts, and the timeouts of these.

A *place* runs one attempt at a time, with an instance of the class that it keeps. It is a thread
(`threads.py`), or a share of the event loop (`coroutines.py`).
"""

from abc import ABC, abstractmethod
from collections import OrderedDict, deque
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from itertools import takewhile
from math import inf
from queue import SimpleQueue
from time import monotonic
from types import FrameType
from typing import NamedTuple, Protocol

from persistence.waiting.tasks.claims import ClaimedTask
from worker.definition.task_handler import TaskHandlerClass
from worker.runtime.exceptions import TaskTimeout
from worker.runtime.logs.logger import log
from worker.tasks.attempt import AttemptFailed, AttemptResult, FinishedAttempt, Succeeded
from worker.tasks.stacks import format_frames, traceback_of


class Place(Protocol):
    """Runs one attempt after another. The main thread calls these methods."""

    def give(self, attempt: RunningAttempt) -> None:
        """Begin an attempt. The place must have reported that it is free."""

    def overdue_at(self, attempt: RunningAttempt) -> float:
        """Return the monotonic time at which an attempt that has not ended is overdue."""

    def frames(self) -> list[FrameType]:
        """Return the stack of the present attempt, the innermost frame last."""


@dataclass(eq=False)
class RunningAttempt:
    """An attempt that occupies a place. Its times are those of `monotonic`."""

    task: ClaimedTask
    place: Place
    started_at: float
    times_out_at: float


class Report(NamedTuple):
    """A message from a place to its pool: an attempt has a result, the place is free, or both."""

    attempt: RunningAttempt
    result: AttemptResult | None
    is_free: bool = True


HandOver = Callable[[Report], None]


class TaskPool(ABC):
    """Runs the tasks of one handler class. Only the main thread calls its methods.

    Neither a thread nor a coroutine can be killed. One that exceeds the timeout keeps its place
    until it returns. Places are created when they are first needed.

    An attempt of a task with an ordering key has no result while any code of it runs, because the
    next attempt or the next task could then begin.

    Args:
        handler: The handler class.
        on_finish: Called in another thread when there is something for `collect`.
    """

    def __init__(self, handler: TaskHandlerClass, on_finish: Callable[[], None]) -> None:
        self.name = handler.__qualname__
        self.size = handler.concurrency
        self.timeout = handler.timeout
        self._on_finish = on_finish
        self._stuck_since: float | None = None
        self._idle_places = deque[Place]()
        self._reports = SimpleQueue[tuple[Report, float]]()
        # Each running attempt is in one of these two. The first is in the order of the timeouts.
        self._in_time = OrderedDict[RunningAttempt, None]()
        self._overdue: set[RunningAttempt] = set()
        self._pending: set[RunningAttempt] = set()  # without a result so far, such as a timeout
        self._pending_suspects: set[RunningAttempt] = set()
        self._withheld: dict[RunningAttempt, AttemptResult | None] = {}

    @property
    def busy_places(self) -> int:
        """The number of places that run an attempt. Other threads may read this."""
        return len(self._in_time) + len(self._overdue)

    @property
    def free_places(self) -> int:
        """The number of attempts that can begin now."""
        return self.size - self.busy_places

    @property
    def overdue_places(self) -> int:
        """The number of places whose attempt is overdue. Other threads may read this."""
        return len(self._overdue)

    @property
    def pending_tasks(self) -> list[ClaimedTask]:
        """The tasks that are running, and whose attempts have not failed by a timeout."""
        return [attempt.task for attempt in self._pending]

    @property
    def overdue_keyed_attempts(self) -> set[RunningAttempt]:
        """The overdue attempts that keep their lease, because their task has an ordering key."""
        return self._overdue & self._pending

    @property
    def runs_suspect(self) -> bool:
        """Whether one of the pending tasks is suspected of killing its process."""
        return bool(self._pending_suspects)

    @property
    def next_deadline(self) -> float:
        """The monotonic time before which no attempt becomes overdue."""
        now = monotonic()
        deadline = inf
        for attempt in self._in_time:
            if attempt.times_out_at > now:
                return min(deadline, attempt.times_out_at)
            deadline = min(deadline, attempt.place.overdue_at(attempt))
        return deadline

    @property
    def timeouts(self) -> list[float]:
        """The monotonic times at which the timeouts of the pending tasks end, unless overdue."""
        return [attempt.times_out_at for attempt in self._pending - self._overdue]

    @property
    def stuck_since(self) -> float | None:
        """The monotonic time since which all places are overdue; None if one is not."""
        return self._stuck_since

    def start(self, task: ClaimedTask) -> None:
        """Hand a task to a free place."""
        places = self._idle_places
        place = places.popleft() if places else self._create_place(self._hand_over)
        now = monotonic()
        attempt = RunningAttempt(task, place, now, now + self.timeout.total_seconds())
        self._in_time[attempt] = None
        self._pending.add(attempt)
        if task.is_suspect:
            self._pending_suspects.add(attempt)
        place.give(attempt)

    def collect(self) -> list[FinishedAttempt]:
        """Return the attempts that have finished or timed out since the last call."""
        attempts = self._collect_returned() + self._collect_timed_out()
        if self.overdue_places < self.size:
            self._stuck_since = None
        elif self._stuck_since is None:
            self._stuck_since = monotonic()
            log.error("all threads of a task handler hang", handler=self.name)
        return attempts

    @abstractmethod
    def _create_place(self, hand_over: HandOver) -> Place:
        """Return a new place, which sends its reports to `hand_over`."""

    def _hand_over(self, report: Report) -> None:
        """Pass a report from the thread of its place to the main thread."""
        self._reports.put((report, monotonic() - report.attempt.started_at))
        self._on_finish()

    def _collect_returned(self) -> list[FinishedAttempt]:
        finished: list[FinishedAttempt] = []
        while not self._reports.empty():
            (attempt, result, is_free), seconds = self._reports.get()
            if attempt.task.has_key and not is_free:
                self._withheld[attempt] = result
                continue
            result = self._withheld.pop(attempt, result)
            was_pending = self._end_pending(attempt)
            # An overdue attempt has counted as failed already, but a late success still counts.
            if result is not None and (was_pending or isinstance(result, Succeeded)):
                finished.append(FinishedAttempt(attempt.task, result, seconds))
            if is_free:
                self._in_time.pop(attempt, None)
                self._overdue.discard(attempt)
                self._idle_places.append(attempt.place)
        return finished

    def _collect_timed_out(self) -> list[FinishedAttempt]:
        seconds = self.timeout.total_seconds()
        timed_out = []
        for attempt in self._find_newly_overdue():
            del self._in_time[attempt]
            self._overdue.add(attempt)
            if attempt.task.has_key:
                _log_overdue(attempt)
            elif self._end_pending(attempt):
                failure = _timeout_at(attempt.place.frames(), seconds)
                timed_out.append(FinishedAttempt(attempt.task, failure, seconds))
        return timed_out

    def _find_newly_overdue(self) -> list[RunningAttempt]:
        now = monotonic()
        late = takewhile(lambda attempt: attempt.times_out_at <= now, self._in_time)
        return [attempt for attempt in late if attempt.place.overdue_at(attempt) <= now]

    def _end_pending(self, attempt: RunningAttempt) -> bool:
        """Note that an attempt has a result or a timeout. Tell whether it had neither before."""
        was_pending = attempt in self._pending
        self._pending.discard(attempt)
        self._pending_suspects.discard(attempt)
        return was_pending


def _log_overdue(attempt: RunningAttempt) -> None:
    log.error(
        "a task has exceeded its timeout, and holds its ordering key",
        command=str(attempt.task.command_id),
        type=attempt.task.type,
        stack=format_frames(attempt.place.frames()),
    )


def _timeout_at(frames: Sequence[FrameType], seconds: float) -> AttemptFailed:
    """Return the failure of an attempt that is stuck in these frames."""
    error = TaskTimeout(seconds).with_traceback(traceback_of(frames))
    stack = f"{format_frames(frames)}TaskTimeout\n" if frames else None
    return AttemptFailed("TaskTimeout", f"TaskTimeout: {error}", stack, stack, error=error)
