"""The metrics of a task process, and its load in the table of processes."""

from collections.abc import Callable, Sequence
from time import monotonic

from persistence.inbox.results import CommandResult
from worker.runtime.health import ProcessHealth
from worker.tasks.attempt_log import AttemptLog
from worker.tasks.pool import TaskThreadPool
from worker.tasks.results import FinishedAttempt

_ATTEMPT_BUCKETS_SECONDS = (0.01, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 1800)


class TaskReporter:
    """Counts and logs the recorded attempts, and exports the use of each class's threads."""

    def __init__(
        self,
        health: ProcessHealth,
        attempt_log: AttemptLog,
        pools: Sequence[TaskThreadPool],
        task_types: Sequence[str],
    ) -> None:
        metrics = health.metrics
        self._metrics = metrics
        self._activity = health.activity
        self._attempt_log = attempt_log
        self._pools = pools
        self._busy_share = 0.0
        self._load_noted_at = monotonic()
        self._attempt_seconds = metrics.create_histogram(
            "task_seconds",
            "Duration of the attempts of tasks.",
            _ATTEMPT_BUCKETS_SECONDS,
            type=task_types,
        )

        def add_gauge(name: str, description: str, read: Callable[[TaskThreadPool], int]) -> None:
            metrics.add_callback_gauge(
                name, description, lambda: {pool.name: read(pool) for pool in pools}, "handler"
            )

        add_gauge("task_threads", "Threads of a task handler class.", lambda pool: pool.size)
        add_gauge("task_threads_busy", "Threads that run a task.", lambda pool: pool.busy_threads)
        add_gauge(
            "task_threads_overdue",
            "Threads whose task has exceeded its timeout.",
            lambda pool: pool.overdue_threads,
        )

    def report(self, attempt: FinishedAttempt, state: CommandResult) -> None:
        """Count and log an attempt whose result is committed, with its task's state afterwards."""
        task = attempt.task
        self._metrics.count_commands(task.type, state, 1)
        if attempt.seconds:
            self._attempt_seconds.labels(task.type).observe(attempt.seconds)
        self._metrics.summary.add({state: 1}, attempt.seconds)
        self._attempt_log.write(attempt, state)

    def note_load(self, unrecorded_count: int) -> None:
        """Update the load that the table of processes shows. Call it when the threads' use changes.

        The process holds its running tasks and its unrecorded results. It is as busy as the
        handler class with the greatest share of threads in use, because that one limits it.
        """
        now = monotonic()
        running_count = sum(pool.busy_threads for pool in self._pools)
        busy_seconds = self._busy_share * (now - self._load_noted_at)
        self._activity.note_task_load(running_count + unrecorded_count, busy_seconds)
        self._busy_share = max((pool.busy_threads / pool.size for pool in self._pools), default=0.0)
        self._load_noted_at = now
