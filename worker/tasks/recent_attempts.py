"""Counts a task process's attempts of the last minute, for its row in the table of processes."""

from collections import Counter, defaultdict
from collections.abc import Iterable
from threading import Lock
from time import monotonic

from persistence.engine.database import Database
from persistence.processes.task_reports import RECENT_SECONDS, AttemptReport, AttemptReports
from worker.tasks.attempt import AttemptResult, Deferred, Succeeded

# The first few attempts of a process must not look like a high rate.
MIN_SECONDS_FOR_MEAN = 10

_Counts = Counter[tuple[str, str]]  # by the type of the task, and by the field of the report


class RecentAttempts:
    """The main thread adds attempts, and another one reads the report."""

    def __init__(self, database: Database, task_types: Iterable[str]) -> None:
        self._database = database
        self._last_success_at: dict[str, float | None] = dict.fromkeys(task_types)
        self._counts_by_second: dict[int, _Counts] = defaultdict(Counter)
        self._started_at = monotonic()
        self._lock = Lock()

    def add(self, task_type: str, result: AttemptResult) -> None:
        with self._lock:
            self._counts_by_second[int(monotonic())][task_type, _field_that_counts(result)] += 1
        if isinstance(result, Succeeded):
            self._last_success_at[task_type] = self._database.last_known_time().timestamp()

    def report(self) -> AttemptReports:
        """Return an entry for each type that this process can run."""
        now = monotonic()
        with self._lock:
            for second in list(self._counts_by_second):
                if second < now - RECENT_SECONDS:
                    del self._counts_by_second[second]
            counts = sum(self._counts_by_second.values(), _Counts())
        seconds = min(max(now - self._started_at, MIN_SECONDS_FOR_MEAN), RECENT_SECONDS)
        return {
            name: AttemptReport(
                succeeded=counts[name, "succeeded"] / seconds,
                failed=counts[name, "failed"] / seconds,
                deferred=counts[name, "deferred"] / seconds,
                last_success_at=last_success_at,
            )
            for name, last_success_at in self._last_success_at.items()
        }


def _field_that_counts(result: AttemptResult) -> str:
    if isinstance(result, Succeeded):
        return "succeeded"
    return "deferred" if isinstance(result, Deferred) else "failed"
