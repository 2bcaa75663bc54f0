"""Records finished attempts of tasks, in one transaction with their follow-ups."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import timedelta
from typing import NamedTuple
from uuid import UUID

from domain.messages import CommandAccepted, CommandID
from persistence.batches.batch import Batch
from persistence.dead_letters.store import DEAD_LETTER_KIND_WRONG_SHARD, DeadLetter
from persistence.inbox import results
from persistence.inbox.encoding import Details, Subject
from persistence.inbox.results import CommandResult
from persistence.inbox.store import InboxEntry
from persistence.waiting.encoding import encode_headers
from persistence.waiting.kinds import (
    CommandAttempt,
    LastAttempt,
    NewWaitingCommand,
    TaskWait,
    WaitingCommand,
)
from persistence.waiting.tasks.claims import ClaimedTask
from persistence.waiting.tasks.pauses import paused_time
from worker.amqp.wire import message_from_stored_command
from worker.component import Component
from worker.definition.retry_later import RetryLater
from worker.processing.attempts import current_attempt, uncounted_attempt
from worker.processing.decoding import DecodedMessage
from worker.processing.failure_texts import describe_failed_attempt
from worker.processing.follow_ups import InvalidFollowUp, store_follow_ups
from worker.processing.recorder import Recorder
from worker.tasks.attempt import AttemptFailed, Deferred, FailedForGood, FinishedAttempt, Succeeded
from worker.tasks.decisions import (
    Retry,
    decide_after_deferral,
    decide_after_failed_attempt,
    with_unknown_result_notice,
)
from worker.tasks.giving_up import build_give_up_task, give_up_task_id


class RecordedAttempts(NamedTuple):
    """What became of finished attempts.

    Attributes:
        settled: The recorded attempts, each with the task's state afterwards. `duplicate` means
            that the result does not count: the task has ended, or another attempt has its lease.
        postponed: The attempts whose rows another transaction has locked.
    """

    settled: list[tuple[FinishedAttempt, CommandResult]]
    postponed: list[FinishedAttempt]


def record_attempts(component: Component, attempts: Sequence[FinishedAttempt]) -> RecordedAttempts:
    """Record the results of attempts in one transaction.

    Raises:
        PersistenceError: Nothing was committed, or that is unknown. The call can be repeated.
    """
    recorded = RecordedAttempts([], [])
    with component.open_batch() as batch:
        task_ids = {attempt.task.command_id for attempt in attempts}
        locked, held_by_others = batch.tasks.lock(task_ids)
        # Read after the locks, to see what their previous holders have committed.
        batch.inbox.read([*task_ids, *_follow_up_ids(attempts)])
        recorder = _AttemptRecorder(batch, component, locked)
        for attempt in attempts:
            if attempt.task.command_id in held_by_others:
                recorded.postponed.append(attempt)
            else:
                checked = recorder.refuse_known_follow_ups(attempt)
                recorded.settled.append((checked, recorder.record(checked)))
        batch.commit()
    return recorded


def _follow_up_ids(attempts: Sequence[FinishedAttempt]) -> list[UUID]:
    successes = (each.result for each in attempts if isinstance(each.result, Succeeded))
    return [follow_up.command_id for success in successes for follow_up in success.follow_ups]


def _runs_elsewhere(task: ClaimedTask, row: WaitingCommand) -> bool:
    return isinstance(row.wait, TaskWait) and row.wait.lease_id not in (None, task.lease_id)


class _AttemptRecorder:
    """Records attempts in a batch that has locked the rows of their tasks."""

    def __init__(
        self, batch: Batch, component: Component, locked: dict[UUID, WaitingCommand]
    ) -> None:
        self._batch = batch
        self._component = component
        self._locked = locked
        self._commands = Recorder(batch, component)

    def record(self, attempt: FinishedAttempt) -> CommandResult:
        """Record one attempt, and return the state of its task afterwards.

        A success counts as long as the task waits. A failure counts only under its own lease,
        because a later attempt may be running.
        """
        task = attempt.task
        locked = self._locked.get(task.command_id)
        entry = self._batch.inbox.get(task.command_id)
        if locked is None:
            return results.DUPLICATE
        if entry and entry.status != results.RETRYING:
            # A row that has outlived its task would be claimed again after each lease.
            self._batch.waiting.delete_rows_of_command(task.command_id)
            return results.DUPLICATE
        message = message_from_stored_command(task.message)
        digest = entry.digest if entry else ""
        item = DecodedMessage(message, CommandID(task.command_id), digest, row=locked)

        result = attempt.result
        if not isinstance(result, Succeeded):
            return self._record_under_lease(item, task, result)
        if task.has_key and _runs_elsewhere(task, locked):
            return results.DUPLICATE  # The next task of its key must wait for that attempt.
        return self._record_success(item, result)

    def _record_under_lease(
        self,
        item: DecodedMessage,
        task: ClaimedTask,
        result: Deferred | AttemptFailed | FailedForGood,
    ) -> CommandResult:
        locked = self._locked[task.command_id]
        entry = self._batch.inbox.get(task.command_id)
        wait = locked.wait
        if not isinstance(wait, TaskWait) or wait.lease_id != task.lease_id:
            return results.DUPLICATE
        self._locked[task.command_id] = locked._replace(wait=wait._replace(lease_id=None))
        if isinstance(result, FailedForGood):
            # An earlier attempt may have done the work that this one refuses.
            if task.crash_count or (entry and entry.attempt > 1):
                result = replace(result, reason=with_unknown_result_notice(result.reason))
            return self._record_dead_letter(item, result)
        if isinstance(result, Deferred):
            return self._defer_or_give_up(item, wait, result)
        return self._retry_or_give_up(item, wait, result)

    def refuse_known_follow_ups(self, attempt: FinishedAttempt) -> FinishedAttempt:
        """Turn a success into a failure if the task waits and a follow-up's id is taken."""
        entry = self._batch.inbox.get(attempt.task.command_id)
        has_ended = entry is not None and entry.status != results.RETRYING
        if has_ended or not isinstance(attempt.result, Succeeded):
            return attempt
        for follow_up in attempt.result.follow_ups:
            if self._batch.inbox.get(follow_up.command_id):
                error = InvalidFollowUp(
                    f"The inbox already has the follow-up {follow_up.command_id}."
                )
                return attempt._replace(result=AttemptFailed.from_error(error))
        return attempt

    def _record_success(self, item: DecodedMessage, success: Succeeded) -> CommandResult:
        assert item.command_id is not None
        now = self._batch.now()
        # The result may have waited in memory. The consumer looks only for recent due times.
        follow_ups = [each._replace(due_at=max(each.due_at, now)) for each in success.follow_ups]
        subject = self._commands.subject_of(item)
        follow_up_ids = store_follow_ups(self._batch, self._component, follow_ups, subject)
        event = CommandAccepted(command_id=item.command_id, command_type=item.message.type or "")
        outcome = self._commands.encode_outcome(event, item.message)
        self._batch.waiting.delete_rows_of_command(item.command_id)  # even without an inbox entry
        return self._commands.record_applied(item, outcome, Details(follow_up_ids=follow_up_ids))

    def _retry_or_give_up(
        self, item: DecodedMessage, wait: TaskWait, failure: AttemptFailed
    ) -> CommandResult:
        attempt = current_attempt(item.message, self._batch.inbox.get(item.command_id))
        decision = decide_after_failed_attempt(
            self._batch.now(),
            self._time_left(item, wait),
            attempt.counted_attempts,
            self._component.settings.retry_delays,
        )
        if not isinstance(decision, Retry):
            return self._give_up(item, failure)
        error = describe_failed_attempt(failure.reason, failure.loggable_traceback)
        self._schedule(item, attempt.next_attempt(), decision, error)
        return results.RETRYING

    def _defer_or_give_up(
        self, item: DecodedMessage, wait: TaskWait, deferred: Deferred
    ) -> CommandResult:
        time_left = self._time_left(item, wait)
        may_be_last = item.message.retry_headers.last_attempt is not LastAttempt.NO
        if may_be_last and time_left <= timedelta(0):
            return self._give_up(item, AttemptFailed.from_error(RetryLater(deferred.after)))
        attempt = uncounted_attempt(item.message, self._batch.inbox.get(item.command_id))
        retry = decide_after_deferral(self._batch.now(), time_left, deferred.after)
        self._schedule(item, attempt, retry, error=None)
        return results.DEFERRED

    def _time_left(self, item: DecodedMessage, wait: TaskWait) -> timedelta:
        """Return the rest of `retry_for`. The time in which the type was paused does not count."""
        if item.message.retry_headers.last_attempt is LastAttempt.YES:
            return timedelta(0)
        task_type = item.message.type or ""
        now = self._batch.now()
        began_at = wait.began_at or now
        used = now - began_at - paused_time(self._batch.tasks.pauses(task_type), began_at, now)
        return self._component.handler_by_task_type[task_type].retry_for - used

    def _schedule(
        self, item: DecodedMessage, attempt: CommandAttempt, retry: Retry, error: str | None
    ) -> None:
        assert item.command_id is not None
        number = attempt.number
        self._await_attempt(item, number, self._commands.subject_of(item))
        locked = self._locked[item.command_id]
        last = LastAttempt.IF_TIME_IS_OVER if retry.is_last else LastAttempt.NO
        headers = encode_headers(attempt=attempt, last_attempt=last)
        if error is None and locked.error:
            headers |= encode_headers(earlier_error=locked.error)
        message = item.message.to_stored_command(**headers)
        self._batch.tasks.schedule_retry(locked.id, message, number, retry.due_at, error)
        self._locked[item.command_id] = locked._replace(attempt=number)

    def _await_attempt(self, task: DecodedMessage, number: int, subject: Subject | None) -> None:
        assert task.command_id is not None
        entry = InboxEntry(task.command_id, task.digest, results.RETRYING, number)
        self._batch.inbox.record(entry._replace(type=task.message.type or "", subject=subject))

    def _give_up(self, item: DecodedMessage, last: AttemptFailed) -> CommandResult:
        reason = with_unknown_result_notice(last.reason)
        failure = FailedForGood("failed", reason, last.traceback, is_readable=last.is_readable)
        return self._record_dead_letter(item, failure)

    def _record_dead_letter(self, item: DecodedMessage, failure: FailedForGood) -> CommandResult:
        assert item.command_id is not None
        attempt = current_attempt(item.message, self._batch.inbox.get(item.command_id))
        # A result for another shard proves that the work was done, so nothing is given up.
        may_give_up = failure.is_readable and failure.kind != DEAD_LETTER_KIND_WRONG_SHARD
        is_given_up = may_give_up and self._store_give_up_task(item, failure.reason)
        dead_letter = DeadLetter(
            kind=failure.kind,
            reason=failure.reason,
            errors=dict(failure.errors),
            command=item.message.to_stored_command(**encode_headers(is_given_up=is_given_up)),
            command_id=item.command_id,
            type=item.message.type,
            traceback=failure.traceback,
            attempts=attempt.history,
        )
        self._batch.waiting.delete_rows_of_command(item.command_id)  # even without an inbox entry
        return self._commands.record_failed(item, dead_letter)

    def _store_give_up_task(self, item: DecodedMessage, reason: str) -> bool:
        """Store the task that calls `@on_give_up`, if one is needed. Tell whether one is."""
        assert item.command_id is not None
        task = build_give_up_task(self._component, item.message, item.command_id, reason)
        if task is None:
            return False
        task_id = give_up_task_id(item.command_id)
        if not self._batch.inbox.stored_ids_among([task_id]):  # An export may have been edited.
            message = task.message.to_stored_command()
            stored = task._replace(command_id=CommandID(task_id))
            self._await_attempt(stored, 1, self._commands.subject_of(item))
            new = NewWaitingCommand(message, task_id, attempt=1)
            self._batch.waiting.schedule_task(new, self._batch.now())
        return True
