"""Records a failure: stores the command for its next attempt, or makes a dead letter of it."""

from collections.abc import Sequence

from domain.exceptions import DomainError
from domain.plain_errors import rejection_code
from persistence.batches.batch import Batch
from persistence.dead_letters.store import DEAD_LETTER_KIND_REJECTED, DEAD_LETTER_KIND_REUSED_ID
from persistence.inbox import results
from persistence.inbox.encoding import Answer
from persistence.inbox.results import CommandResult
from persistence.inbox.store import InboxEntry
from persistence.waiting.kinds import (
    CommandAttempt,
    Reason,
)
from schemas.errors import Undecodable
from worker.amqp.wire import to_storable_text
from worker.component import Component
from worker.definition.aggregate import Aggregate
from worker.processing import (
    attempts,
    failure_texts,
)
from worker.processing.decisions import (
    Fail,
    FailAttempt,
)
from worker.processing.decoding import (
    FAILURE_KIND_CRASH,
    DecodedMessage,
    aggregate_id_in_body,
    aggregate_of_message_type,
)
from worker.processing.log_lines import FailureLog, pointers_to_error
from worker.processing.recorder import Recorder
from worker.processing.wait_lists import WaitLists
from worker.runtime.activity import Activity
from worker.runtime.exceptions import GivenUp


class Failures:
    """Records the failed attempts and the dead letters of one batch."""

    def __init__(
        self,
        batch: Batch,
        component: Component,
        recorder: Recorder,
        wait_lists: WaitLists,
        failure_log: FailureLog,
        activity: Activity,
    ) -> None:
        self._batch = batch
        self._component = component
        self._settings = component.settings
        self._recorder = recorder
        self._wait_lists = wait_lists
        self._failure_log = failure_log
        self._handler_timeouts = activity.handler_timeouts

    def fail_rejected(self, item: DecodedMessage, rejection: DomainError) -> CommandResult:
        return record_rejection(item, rejection, self._batch, self._recorder, self._failure_log)

    def fail(self, item: DecodedMessage, entry: InboxEntry | None, decision: Fail) -> CommandResult:
        """Make a dead letter of a command that gets no further attempt."""
        if item.event and decision.kind == DEAD_LETTER_KIND_REUSED_ID:
            # Only the event can be translated again, with another id.
            item = item._replace(message=item.event.message, command=None)
        error = _error_to_report(decision)
        if error is not None:
            self._failure_log.add_error(item, error, self._current_attempt(item), is_last=True)
        if decision.decoding_error:
            return self._recorder.record_failed(
                item, failure_texts.build_undecodable_dead_letter(item, decision.decoding_error)
            )
        reason = decision.reason
        timeouts = self._handler_timeouts.get(item.command_id) if item.command_id else None
        if decision.kind == FAILURE_KIND_CRASH and timeouts:
            dead_letter = failure_texts.build_timeout_dead_letter(item, timeouts)
            attempt = entry.attempt if entry else 1
            self._failure_log.add("command given up", item, attempt, dead_letter.reason)
            return self._recorder.record_failed(item, dead_letter, dead_letter.reason)
        if decision.kind in (FAILURE_KIND_CRASH, "expired"):
            self._failure_log.add("command given up", item, entry.attempt if entry else 1, reason)
        owner = aggregate_of_message_type(self._component, item.message)
        if (
            decision.kind == FAILURE_KIND_CRASH
            and item.crash_count
            and isinstance(owner, Aggregate)
        ):
            aggregate_id = aggregate_id_in_body(self._component, item.message)
            reason += (
                f" The cause is its class, its handler, or loading aggregate {aggregate_id} from"
                f" {owner.mapping.table.name}."
            )
        dead_letter = failure_texts.build_dead_letter(item, decision.kind, reason)
        return self._recorder.record_failed(item, dead_letter, decision.reason)

    def fail_attempt(self, item: DecodedMessage, decision: FailAttempt) -> CommandResult:
        """Store the command for its next attempt, or fail it after `MAX_ATTEMPTS`."""
        error = decision.error
        attempt = self._current_attempt(item)
        self._failure_log.add_traceback(item, error)
        is_last = decision.is_final or attempt.counted_attempts >= self._settings.max_attempts
        self._failure_log.add_error(item, error, attempt, is_last=is_last)
        if is_last:
            return self._fail_last_attempt(item, attempt, error)
        due_at = self._batch.now() + attempts.retry_delay(
            attempt.counted_attempts, self._settings.retry_delays
        )
        summary = failure_texts.error_summary_without_message(error)
        pointers = pointers_to_error(error, item.command_id)
        self._failure_log.add(
            "attempt failed", item, attempt.number, summary, next_at=due_at.isoformat(), **pointers
        )
        reason = failure_texts.masked_error_class_and_message(error)
        frames = failure_texts.traceback_without_messages(error)
        description = failure_texts.describe_failed_attempt(reason, frames)
        new = self._recorder.record_waiting(item, attempt.next_attempt(), description)
        if self._settings.ordered_retries:
            self._wait_lists.put_first(item, new, due_at, Reason.ATTEMPT)
        else:
            self._batch.waiting.append_at(
                new, self._wait_lists.key_of(item), due_at, Reason.ATTEMPT
            )
        return results.RETRYING

    def _fail_last_attempt(
        self, item: DecodedMessage, attempt: CommandAttempt, error: Exception
    ) -> CommandResult:
        summary = failure_texts.error_summary_without_message(error)
        pointers = pointers_to_error(error, item.command_id)
        self._failure_log.add(
            "attempt failed, command given up", item, attempt.number, summary, **pointers
        )
        if isinstance(error, Undecodable):  # Its type or a field is still unknown.
            dead_letter = failure_texts.build_dead_letter(
                item, error.kind, error.reason, errors=error.errors, attempts=attempt.history
            )
            return self._recorder.record_failed(item, dead_letter)
        reason = failure_texts.masked_error_class_and_message(error)
        dead_letter = failure_texts.build_dead_letter(
            item, "failed", reason, attempts=attempt.history, error=error
        )
        public_reason = f"It could not be applied; attempts: {attempt.counted_attempts}."
        return self._recorder.record_failed(item, dead_letter, public_reason)

    def _current_attempt(self, item: DecodedMessage) -> CommandAttempt:
        return attempts.current_attempt(item.message, self._batch.inbox.get(item.command_id))


def record_rejection(
    item: DecodedMessage,
    rejection: DomainError,
    batch: Batch,
    recorder: Recorder,
    failure_log: FailureLog,
    answers: Sequence[Answer] = (),
) -> CommandResult:
    """Make a dead letter of a rejected internal command, since no sender would hear of it."""
    code = rejection_code(rejection)
    reason = to_storable_text(f"{code}: {to_storable_text(rejection)}")
    attempt = attempts.current_attempt(item.message, batch.inbox.get(item.command_id))
    if item.message.callback_command:
        event = "a callback has not acknowledged its message"
    else:
        event = "internal command rejected"
    pointers = pointers_to_error(None, item.command_id)
    failure_log.add(event, item, attempt.number, code, **pointers)
    failure_log.add_error(item, rejection, attempt, is_last=True)
    dead_letter = failure_texts.build_dead_letter(
        item, DEAD_LETTER_KIND_REJECTED, reason, attempts=attempt.history
    )
    return recorder.record_failed(item, dead_letter, answers=answers)


def _error_to_report(decision: Fail) -> BaseException | None:
    """Return why a command fails at once, if the project's code is to blame and not the message."""
    if decision.kind == FAILURE_KIND_CRASH:
        return GivenUp(decision.reason)
    return decision.decoding_error.bug if decision.decoding_error else None
