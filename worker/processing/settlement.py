"""Carries out the decision about each command of a batch; `decisions.py` makes them."""

from domain.exceptions import DomainError
from persistence.aggregates.load_errors import AggregateLoadError
from persistence.batches.batch import Batch
from persistence.engine.errors import PersistenceError
from persistence.inbox import results
from persistence.inbox.results import CommandResult
from persistence.inbox.store import InboxEntry
from schemas.errors import Undecodable
from worker.processing.decisions import (
    Decision,
    Duplicate,
    Fail,
    FailAttempt,
    Ignore,
    Reject,
    Run,
    StartTask,
    Wait,
    fail_as_invalid,
    is_awaited_attempt,
)
from worker.processing.decoding import (
    DecodedMessage,
)
from worker.processing.failing import Failures
from worker.processing.follow_ups import InvalidFollowUp
from worker.processing.recorder import Observer, Recorder
from worker.processing.running import Runner
from worker.processing.waiting import Waits
from worker.runtime.logs.standard_logging import running_command

# In the history, the type of a foreign event whose subscription has returned a task.
START_TASK_TYPE = "StartTask"


class Settlement:
    """Carries out the decision about each command of a batch: run, store, reject or fail it."""

    def __init__(
        self,
        batch: Batch,
        recorder: Recorder,
        runner: Runner,
        failures: Failures,
        waits: Waits,
        observer: Observer | None,
    ) -> None:
        self._batch = batch
        self._recorder = recorder
        self._failures = failures
        self._observer = observer
        self.runner = runner
        self.waits = waits

    def carry_out(  # noqa: PLR0911 - one return for each decision
        self, item: DecodedMessage, entry: InboxEntry | None, decision: Decision
    ) -> CommandResult:
        """Run, store, reject or fail a command as decided; return its result.

        `entry` is the command's inbox entry.
        """
        if item.row is not None and not is_awaited_attempt(item, entry):
            # A stray copy, which no other step deletes.
            self._batch.waiting.delete_by_ids([item.row.id])
            item = item._replace(row=None)
        match decision:
            case Run():
                return self._run(item, decision.expected_version)
            case Wait():
                return self.waits.wait(item, entry, decision)
            case StartTask():
                return self._start_task(item)
            case Duplicate():
                assert entry is not None
                return self._answer_duplicate(item, entry)
            case Reject():
                return self._reject(item, decision.rejection)
            case Fail():
                return self._fail(item, entry, decision)
            case FailAttempt():
                return self._fail_attempt(item, decision)
            case Ignore():
                return results.IGNORED

    def _run(self, item: DecodedMessage, expected_version: int | None) -> CommandResult:
        """Run a command, and record it as applied, rejected, waiting or as a failed attempt."""
        running = running_command.set((item.command_id, item.message.type))
        try:
            outcome, details = self.runner.run(item, expected_version)
        except Undecodable as fault:  # from a built-in handler
            return self._fail(item, None, fail_as_invalid(fault))
        except DomainError as rejection:
            return self._reject(item, rejection)
        except PersistenceError:
            raise  # The batch has failed, not this command.
        except Exception as error:  # A bug in a handler can raise anything.
            return self._fail_attempt(item, FailAttempt(error))
        finally:
            running_command.reset(running)
        return self._recorder.record_applied(item, outcome, details)

    def _start_task(self, item: DecodedMessage) -> CommandResult:
        """Store an event's task, and record the event as applied, so that a repeat is known."""
        assert item.command is not None
        try:
            details = self.runner.start_task(item.command, item.message)
        except InvalidFollowUp as error:
            return self._fail_attempt(item, FailAttempt(error))
        event = item._replace(message=item.message._replace(type=START_TASK_TYPE))
        outcome = self._recorder.record_acceptance(item.command, event.message, version=None)
        self._recorder.record_applied(event, outcome, details)
        # The result is counted under the type of the task, which has not run yet.
        return results.RETRYING

    def _answer_duplicate(self, item: DecodedMessage, entry: InboxEntry) -> CommandResult:
        if entry.status == results.RETRYING:
            self.waits.restore_missing_row(item, entry)
        return self._recorder.record_duplicate(item, entry)

    def _reject(self, item: DecodedMessage, rejection: DomainError) -> CommandResult:
        if self._observer:
            self._observer.refused(rejection)
        if self._recorder.is_internal(item):
            return self._failures.fail_rejected(item, rejection)
        try:
            version = self.runner.version(item)
        except AggregateLoadError as error:  # The handler has rejected without loading it.
            return self._fail_attempt(item, FailAttempt(error))
        return self._recorder.record_rejected(item, rejection, version)

    def _fail(
        self, item: DecodedMessage, entry: InboxEntry | None, decision: Fail
    ) -> CommandResult:
        if self._observer:
            fault = decision.decoding_error or Undecodable(decision.kind, decision.reason)
            self._observer.refused(fault)
        return self._failures.fail(item, entry, decision)

    def _fail_attempt(self, item: DecodedMessage, decision: FailAttempt) -> CommandResult:
        if self._observer:
            self._observer.failed(decision.error)
        return self._failures.fail_attempt(item, decision)
