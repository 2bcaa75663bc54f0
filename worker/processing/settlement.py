"""Carries out the decision about each command of a batch; `decisions.py` makes them."""

from datetime import datetime
from uuid import UUID

from domain.exceptions import DomainError
from domain.messages import RunSchedule
from domain.plain_errors import rejection_code
from persistence.aggregates.load_errors import AggregateLoadError
from persistence.dead_letters.store import DEAD_LETTER_KIND_REJECTED
from persistence.engine.errors import PersistenceError
from persistence.inbox import results
from persistence.inbox.results import CommandResult
from persistence.inbox.store import InboxEntry
from persistence.unit_of_work import UnitOfWork
from persistence.waiting.kinds import (
    CommandAttempt,
    Dated,
    InList,
    NewWaitingCommand,
    Reason,
    WaitingCommand,
    place_at,
)
from schemas.errors import Undecodable
from worker.amqp.wire import to_storable_text
from worker.component import Component
from worker.dispatch import Dispatcher
from worker.processing import attempts, dead_letters, error_texts, log_lines, older_releases
from worker.processing.builtin import BuiltinCommand, BuiltinHandlers
from worker.processing.decisions import (
    Decision,
    Duplicate,
    Fail,
    FailAttempt,
    Ignore,
    Reject,
    Run,
    Wait,
    fail_as_invalid,
    is_awaited_attempt,
)
from worker.processing.decoding import FAILURE_KIND_CRASH, DecodedMessage
from worker.processing.handler_runner import HandlerRunner
from worker.processing.inspection import aggregate_id_in_body, aggregate_of_message_type
from worker.processing.recorder import Recorder
from worker.processing.wait_lists import WaitLists
from worker.runtime.activity import Activity

# No batch of another consumer holds a lock for so long.
LONG_LOCK_MICROSECONDS = 10_000_000


class Settlement:
    """Carries out the decision about each command of a batch: run, store, reject or dead-letter it.

    Attributes:
        handler_runner: Runs the command handlers.
        failures: The log lines to write once the batch is committed.
        kept_row_ids: The rows of this batch that stay in the table.
        met_long_lock: A command has been waiting for the same lock for long.
    """

    def __init__(
        self,
        unit: UnitOfWork,
        component: Component,
        handlers: Dispatcher,
        wait_lists: WaitLists,
        now: datetime,
        activity: Activity,
    ) -> None:
        self._unit = unit
        self._component = component
        self._settings = component.settings
        self._handlers = handlers
        self._wait_lists = wait_lists
        self._now = now
        self._hung_command_ids = activity.previously_hung_commands
        self._handler_timeouts = activity.handler_timeouts
        self._recorder = Recorder(unit, component)
        self._builtin = BuiltinHandlers(unit, component, self._recorder)
        self.handler_runner = HandlerRunner(unit, component, handlers, self._recorder.outcomes, now)
        self.failures = log_lines.FailureLog(component)
        self.kept_row_ids: set[int] = set()
        self.met_lock = False
        self.met_long_lock = False

    def carry_out(  # noqa: PLR0911 - one return for each decision
        self, item: DecodedMessage, entry: InboxEntry | None, decision: Decision
    ) -> CommandResult:
        """Run, store, reject or fail a command as decided; return its result.

        `entry` is the command's inbox entry.
        """
        if item.row is not None and not is_awaited_attempt(item, entry):
            # A stray copy, which no other step deletes.
            self._unit.waiting.delete_by_ids([item.row.id])
            item = item._replace(row=None)
        match decision:
            case Run():
                return self._run_command_and_record_result(item, decision.expected_version)
            case Wait():
                return self._store_as_waiting_command(item, entry, decision)
            case Duplicate():
                assert entry is not None
                return self._answer_duplicate_command(item, entry)
            case Reject():
                return self._reject_command(item, decision.rejection)
            case Fail():
                return self._dead_letter_command(item, entry, decision)
            case FailAttempt():
                return self._schedule_retry_or_dead_letter(item, decision.error)
            case Ignore():
                return results.IGNORED

    def _run_command_and_record_result(
        self, item: DecodedMessage, expected_version: int | None
    ) -> CommandResult:
        """Call a command's handler, and record it as applied, rejected or as a failed attempt."""
        command = item.command
        assert command is not None
        try:
            if isinstance(command, BuiltinCommand):
                outcome = self._builtin.handle(command, item.message)
            elif isinstance(command, RunSchedule):
                outcome = self.handler_runner.run_schedule(command, item.message)
            else:
                outcome = self.handler_runner.run(command, item.message, expected_version)
        except Undecodable as fault:  # from a built-in handler
            return self._dead_letter_command(item, None, fail_as_invalid(fault))
        except DomainError as rejection:
            return self._reject_command(item, rejection)
        except PersistenceError:
            raise  # The batch has failed, not this command.
        except Exception as error:  # A bug in a handler can raise anything.
            return self._schedule_retry_or_dead_letter(item, error)
        return self._recorder.record_applied(item, outcome)

    def _answer_duplicate_command(self, item: DecodedMessage, entry: InboxEntry) -> CommandResult:
        """Reply to a duplicate command, and restore the waiting original's row if it is gone."""
        if entry.status == results.RETRYING:
            key = self._wait_lists.key_of(item)
            if (
                older_releases.restore_missing_waiting_command(
                    self._unit, item, entry, key, self._now
                )
                and key
            ):
                self._wait_lists.note_dated_row(key)
                self._wait_lists.block(key)
        return self._recorder.record_duplicate(item, entry)

    def _reject_command(self, item: DecodedMessage, rejection: DomainError) -> CommandResult:
        if self._recorder.is_internal(item):
            return self._dead_letter_rejected_internal_command(item, rejection)
        try:
            version = self._handlers.version(item.command)
        except AggregateLoadError as error:  # The handler has rejected without loading it.
            return self._schedule_retry_or_dead_letter(item, error)
        return self._recorder.record_rejected(item, rejection, version)

    def _dead_letter_rejected_internal_command(
        self, item: DecodedMessage, rejection: DomainError
    ) -> CommandResult:
        """Make a dead letter of a rejected internal command, since no sender would hear of it."""
        code = rejection_code(rejection)
        reason = to_storable_text(f"{code}: {to_storable_text(rejection)}")
        attempt = attempts.current_attempt(item.message, self._unit.inbox.get(item.command_id))
        self.failures.add("internal command rejected", item, attempt.number, code)
        dead_letter = dead_letters.build_dead_letter(
            item, DEAD_LETTER_KIND_REJECTED, reason, attempts=attempt.history
        )
        return self._recorder.record_failed(item, dead_letter)

    def _dead_letter_command(
        self, item: DecodedMessage, entry: InboxEntry | None, decision: Fail
    ) -> CommandResult:
        if decision.decoding_error:
            return self._recorder.record_failed(
                item, dead_letters.build_undecodable_dead_letter(item, decision.decoding_error)
            )
        reason = decision.reason
        timeouts = self._handler_timeouts.get(item.command_id) if item.command_id else None
        if decision.kind == FAILURE_KIND_CRASH and timeouts:
            dead_letter = dead_letters.build_timeout_dead_letter(item, timeouts)
            attempt = entry.attempt if entry else 1
            self.failures.add("command given up", item, attempt, dead_letter.reason)
            return self._recorder.record_failed(item, dead_letter, dead_letter.reason)
        if decision.kind in (FAILURE_KIND_CRASH, "expired"):
            self.failures.add("command given up", item, entry.attempt if entry else 1, reason)
        owner = aggregate_of_message_type(self._component, item.message)
        if decision.kind == FAILURE_KIND_CRASH and item.crash_count and owner:
            aggregate_id = aggregate_id_in_body(self._component, item.message)
            reason += (
                f" The cause is its class, its handler, or loading aggregate {aggregate_id} from"
                f" {owner.mapping.table.name}."
            )
        dead_letter = dead_letters.build_dead_letter(item, decision.kind, reason)
        return self._recorder.record_failed(item, dead_letter, decision.reason)

    def _schedule_retry_or_dead_letter(
        self, item: DecodedMessage, error: Exception
    ) -> CommandResult:
        """Store the command for its next attempt, or fail it after `MAX_ATTEMPTS`."""
        attempt = attempts.current_attempt(item.message, self._unit.inbox.get(item.command_id))
        self.failures.add_traceback(item, error)
        if attempt.counted_attempts >= self._settings.max_attempts:
            return self._dead_letter_after_last_attempt(item, attempt, error)
        due_at = self._unit.now() + attempts.retry_delay(
            attempt.counted_attempts, self._settings.retry_delays
        )
        summary = error_texts.error_summary_without_message(error)
        self.failures.add(
            "attempt failed", item, attempt.number, summary, next_at=due_at.isoformat()
        )
        reason = error_texts.masked_error_class_and_message(error)
        frames = error_texts.traceback_without_messages(error)
        description = error_texts.describe_failed_attempt(reason, frames)
        new = self._recorder.record_waiting(item, attempt.next_attempt(), description)
        if self._settings.ordered_retries:
            self._put_first(item, new, due_at, Reason.ATTEMPT)
        else:
            self._unit.waiting.append_at(new, self._wait_lists.key_of(item), due_at, Reason.ATTEMPT)
        return results.RETRYING

    def _dead_letter_after_last_attempt(
        self, item: DecodedMessage, attempt: CommandAttempt, error: Exception
    ) -> CommandResult:
        summary = error_texts.error_summary_without_message(error)
        self.failures.add("attempt failed, command given up", item, attempt.number, summary)
        if isinstance(error, Undecodable):  # Its type or a field is still unknown.
            dead_letter = dead_letters.build_dead_letter(
                item, error.kind, error.reason, errors=error.errors, attempts=attempt.history
            )
            return self._recorder.record_failed(item, dead_letter)
        reason = error_texts.masked_error_class_and_message(error)
        dead_letter = dead_letters.build_dead_letter(
            item, "failed", reason, attempts=attempt.history, error=error
        )
        public_reason = f"It could not be applied; attempts: {attempt.counted_attempts}."
        return self._recorder.record_failed(item, dead_letter, public_reason)

    def _store_as_waiting_command(
        self, item: DecodedMessage, entry: InboxEntry | None, wait: Wait
    ) -> CommandResult:
        """Store a command that cannot run yet as a waiting command, or keep its existing row."""
        self.met_lock |= wait.reason == Reason.LOCK
        match item.row:
            case WaitingCommand(wait=InList() as in_list):
                self._keep_in_list(item, item.row, in_list, wait)
            case WaitingCommand(wait=Dated(key=UUID() as key)) if wait.reason == Reason.TURN:
                # The scheduler gives it a place, in order with the other dated commands.
                self.kept_row_ids.add(item.row.id)
                self._wait_lists.note_dated_row(key)
            case _:
                self._store_new_row(item, entry, wait)
        return results.RETRYING

    def _store_new_row(self, item: DecodedMessage, entry: InboxEntry | None, wait: Wait) -> None:
        attempt = attempts.uncounted_attempt(item.message, entry)
        new = self._recorder.record_waiting(item, attempt, wait.error)
        # If its handler has hung before, it runs alone, like a command that has crashed a process.
        if item.is_suspected_poison and item.command_id in self._hung_command_ids:
            new = new._replace(crash_count=1)
        if wait.due_at is None:
            self._append(item, new)
        elif wait.reason == Reason.DATE:
            self._unit.waiting.schedule(new, self._wait_lists.key_of(item), wait.due_at)
        elif wait.reason == Reason.TASK:
            self._unit.waiting.schedule_task(new, wait.due_at)
        else:
            self._put_first(item, new, wait.due_at, wait.reason)
        if wait.reason == Reason.LOCK:  # One log line is enough for the whole list.
            why = wait.error or "another transaction has locked its aggregate"
            self.failures.add("a command waits for a lock", item, attempt.number, why)

    def _keep_in_list(
        self, item: DecodedMessage, row: WaitingCommand, in_list: InList, wait: Wait
    ) -> None:
        """Keep a stored command in its wait list, updating its due time but counting no attempt."""
        self.kept_row_ids.add(row.id)
        if row.crash_count or (in_list.due_at, row.reason) != (wait.due_at, wait.reason):
            self._unit.waiting.postpone(row, wait.due_at, wait.reason, wait.error)
        if wait.error and wait.reason == Reason.LOCK and row.reason != Reason.LOCK:
            self.failures.add("a command waits for a lock", item, row.attempt or 1, wait.error)
        if wait.reason != Reason.TURN:
            self._wait_lists.block(in_list.key)
        if wait.reason == row.reason == Reason.LOCK:
            self.met_long_lock |= place_at(self._now) - in_list.place > LONG_LOCK_MICROSECONDS

    def _put_first(
        self, item: DecodedMessage, new: NewWaitingCommand, due_at: datetime, reason: Reason
    ) -> None:
        """Store a command so that the later ones of its aggregate, if it has one, wait too."""
        key = self._wait_lists.key_of(item)
        if key is None:
            self._unit.waiting.append_at(new, None, due_at, reason)
            return
        self._wait_lists.block(key)
        place = item.row.wait.place if item.row and isinstance(item.row.wait, InList) else None
        self._unit.waiting.put_first(new, key, due_at, reason, place)

    def _append(self, item: DecodedMessage, new: NewWaitingCommand) -> None:
        """Store a command as the last one of its aggregate's wait list."""
        key = self._wait_lists.key_of(item)
        assert key is not None
        self._wait_lists.note_join(item, key)
        if self._wait_lists.ends_with_dated_rows(key):
            due_at = self._wait_lists.date_for_last_row(key)
            self._unit.waiting.append_at(new, key, due_at, Reason.TURN)
        else:
            self._unit.waiting.append(new, key)
