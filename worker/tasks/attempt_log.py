"""Logs the recorded attempts of tasks, without a line for each failure of a provider's outage."""

from collections import Counter
from math import inf
from time import monotonic

from domain.messages import CommandID
from persistence.inbox import results
from persistence.inbox.results import CommandResult
from worker.amqp.wire import message_from_stored_command
from worker.component import Component
from worker.processing.decoding import DecodedMessage
from worker.processing.log_lines import LogLineFields, command_log_line
from worker.runtime.logger import IS_STARTED_BY_DEV, log
from worker.tasks.results import AttemptFailed, FailedForGood, FinishedAttempt, Succeeded

REPEATED_FAILURE_WARNING_INTERVAL_SECONDS = 60.0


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
                log.debug(**self._line(attempt, "task settled", ending=state))
            case _ if state == results.DUPLICATE:
                event = "a task attempt failed after it had lost its lease; this does not count"
                log.info(**self._line(attempt, event))
            case FailedForGood(kind=kind):
                log.error(**self._line(attempt, "task given up", kind=kind))
            case AttemptFailed() as failure if state == results.RETRYING:
                self._write_failure_before_retry(attempt, failure)
            case AttemptFailed(error_name=error):
                log.error(**self._line(attempt, "task attempt failed, task given up", error=error))

    def _write_failure_before_retry(self, attempt: FinishedAttempt, failure: AttemptFailed) -> None:
        line = self._line(attempt, "task attempt failed", error=failure.error_name)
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
