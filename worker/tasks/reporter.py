"""Reports the attempts of a task process in its metrics, its log and the table of processes."""

from collections import Counter
from collections.abc import Callable, Sequence
from logging import DEBUG
from math import inf
from time import monotonic

from domain.messages import CommandID
from persistence.engine.errors import DatabaseUnavailable
from persistence.inbox import results
from persistence.inbox.results import CommandResult
from worker.amqp.wire import message_from_stored_command
from worker.component import Component
from worker.processing.decoding import DecodedMessage
from worker.processing.log_lines import LogLineFields, command_log_line, pointers_to_error
from worker.runtime.exceptions import GivenUp
from worker.runtime.health import Health
from worker.runtime.logs.error_records import FailedAttempt, report_failed_attempt
from worker.runtime.logs.logger import IS_STARTED_BY_DEV, log
from worker.tasks.attempt import (
    AttemptFailed,
    Deferred,
    FailedForGood,
    FinishedAttempt,
    Succeeded,
    attempt_number,
)
from worker.tasks.pool import TaskPool
from worker.tasks.recent_attempts import RecentAttempts

REPEATED_FAILURE_WARNING_INTERVAL_SECONDS = 60.0

_ATTEMPT_BUCKETS_SECONDS = (0.01, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 1800)


class AttemptLog:
    """Writes the log lines about attempts. Only under `dev` do they have the messages of errors.

    For each type of task and class of error, one failed attempt a minute is a warning with a
    traceback. The others have the level debug, and the next warning gives their number as
    `similar`. Each task that is given up is an error.
    """

    def __init__(self, component: Component) -> None:
        self._component = component
        # Both by the type of the task and the class of the error.
        self._warned_at: dict[tuple[str, str], float] = {}
        self._failures_since_warning = Counter[tuple[str, str]]()

    def write(self, attempt: FinishedAttempt, state: CommandResult) -> None:
        """Log an attempt whose result is committed, with its task's state afterwards."""
        match attempt.result:
            case Succeeded() if state == results.DUPLICATE:
                event = "a task succeeded after it had ended; its result is dropped"
                log.warning(**self._line(attempt, event))
            case Succeeded():
                if log.is_enabled_for(DEBUG):
                    log.debug(**self._line(attempt, "task settled", ending=state))
            case _ if state == results.DUPLICATE:
                event = "a task attempt failed after it had lost its lease; this does not count"
                log.info(**self._line(attempt, event))
            case Deferred(after=after) if state == results.DEFERRED:
                log.debug(**self._line(attempt, "task deferred", seconds=after.total_seconds()))
            case Deferred():
                log.error(**self._line(attempt, "task given up", kind="failed"))
            case FailedForGood(kind=kind):
                log.error(**self._line(attempt, "task given up", kind=kind))
            case AttemptFailed() as failure if state == results.RETRYING:
                self._write_failure_before_retry(attempt, failure)
            case AttemptFailed() as failure:
                fields = _error_fields(attempt, failure)
                log.error(**self._line(attempt, "task attempt failed, task given up", **fields))

    def _write_failure_before_retry(self, attempt: FinishedAttempt, failure: AttemptFailed) -> None:
        line = self._line(attempt, "task attempt failed", **_error_fields(attempt, failure))
        traceback = failure.traceback if IS_STARTED_BY_DEV else failure.loggable_traceback
        key = attempt.task.type, failure.error_name
        now = monotonic()
        if now - self._warned_at.get(key, -inf) < REPEATED_FAILURE_WARNING_INTERVAL_SECONDS:
            self._failures_since_warning[key] += 1
            log.debug(**line, traceback=traceback)
            return
        self._warned_at[key] = now
        log.warning(**line, traceback=traceback, similar=self._failures_since_warning.pop(key, 0))

    def _line(self, attempt: FinishedAttempt, event: str, **fields: object) -> LogLineFields:
        message = message_from_stored_command(attempt.task.message)
        item = DecodedMessage(message, CommandID(attempt.task.command_id), "")
        return command_log_line(self._component, item, event, **fields)


def _error_fields(attempt: FinishedAttempt, failure: AttemptFailed) -> LogLineFields:
    pointers = pointers_to_error(failure.error, attempt.task.command_id)
    return {"error": failure.error_name, **pointers}


class TaskReporter:
    """Counts and logs the recorded attempts, and exports the use of each class's places."""

    def __init__(self, component: Component, health: Health, pools: Sequence[TaskPool]) -> None:
        metrics = health.metrics
        self._metrics = metrics
        self._activity = health.activity
        self._attempt_log = AttemptLog(component)
        self._task_types = list(component.handler_by_task_type)
        self._recent = RecentAttempts(component.database, self._task_types)
        health.activity.report_tasks_with(self._recent.report)
        for task_type in self._task_types:
            metrics.count_commands(task_type, results.DEFERRED, 0)
        self._pools = pools
        self._busy_share = 0.0
        self._load_noted_at = monotonic()
        self._attempt_seconds = metrics.create_histogram(
            "task_seconds",
            "Duration of the attempts of tasks.",
            _ATTEMPT_BUCKETS_SECONDS,
            type=self._task_types,
        )

        def add_gauge(name: str, description: str, read: Callable[[TaskPool], int]) -> None:
            metrics.add_callback_gauge(
                name, description, lambda: {pool.name: read(pool) for pool in pools}, "handler"
            )

        add_gauge("task_threads", "Threads of a task handler class.", lambda pool: pool.size)
        add_gauge("task_threads_busy", "Threads that run a task.", lambda pool: pool.busy_places)
        add_gauge(
            "task_threads_overdue",
            "Threads whose task has exceeded its timeout.",
            lambda pool: pool.overdue_places,
        )

    def export_throttling(self, is_throttled: Callable[[str], bool]) -> None:
        """Export for each type whether its rate limit holds it back."""
        self._metrics.add_callback_gauge(
            "task_throttled",
            "1 while the rate limit allows no claim of this type.",
            lambda: {task_type: is_throttled(task_type) for task_type in self._task_types},
            "type",
        )

    def report(self, attempt: FinishedAttempt, state: CommandResult) -> None:
        """Count and log an attempt whose result is committed, with its task's state afterwards."""
        task = attempt.task
        self._metrics.count_commands(task.type, state, 1)
        if attempt.seconds:
            self._attempt_seconds.labels(task.type).observe(attempt.seconds)
        self._metrics.summary.add({state: 1}, attempt.seconds)
        self._recent.add(task.type, attempt.result)
        self._attempt_log.write(attempt, state)
        if error := _error_to_report(attempt, state):
            number = attempt_number(message_from_stored_command(task.message))
            is_last = state == results.FAILED
            report_failed_attempt(FailedAttempt(error, task.command_id, task.type, number, is_last))

    def note_load(self, unrecorded_count: int) -> None:
        """Update the load that the table of processes shows. Call it when the places' use changes.

        The process holds its running tasks and its unrecorded results. It is as busy as the
        handler class with the greatest share of places in use, because that one limits it.
        """
        now = monotonic()
        running_count = sum(pool.busy_places for pool in self._pools)
        busy_seconds = self._busy_share * (now - self._load_noted_at)
        self._activity.note_task_load(running_count + unrecorded_count, busy_seconds)
        self._busy_share = max((pool.busy_places / pool.size for pool in self._pools), default=0.0)
        self._load_noted_at = now


def _error_to_report(attempt: FinishedAttempt, state: CommandResult) -> BaseException | None:
    match attempt.result:
        case AttemptFailed(error=DatabaseUnavailable()) if state != results.FAILED:
            return None  # It has read the database during an outage.
        case AttemptFailed() | FailedForGood() as failure:
            return failure.error or GivenUp(failure.reason)
        case Deferred() if state == results.FAILED:
            return GivenUp("The task was still being deferred when `retry_for` ended.")
    return None
