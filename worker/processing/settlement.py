"""Carries out the decision about each command of a batch; `decisions.py` makes them."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import datetime
from functools import partial
from typing import NamedTuple, Protocol
from uuid import UUID

from domain.context import CommandContext
from domain.exceptions import DomainError, VersionConflict
from domain.follow_ups import FollowUp
from domain.messages import Command, CommandAccepted, Event, RunSchedule
from domain.plain_errors import rejection_code
from persistence.aggregates.identity_map import SavedEvent
from persistence.aggregates.load_errors import AggregateLoadError
from persistence.batches.batch import Batch
from persistence.batches.segment import Savepoints
from persistence.batches.service_segment import ServiceSegment
from persistence.dead_letters.store import DEAD_LETTER_KIND_REJECTED
from persistence.engine.errors import (
    CommandLocked,
    ConcurrentWrite,
    PersistenceError,
    SavepointsRequired,
)
from persistence.inbox import results
from persistence.inbox.encoding import NO_DETAILS, Details
from persistence.inbox.results import CommandResult
from persistence.inbox.store import InboxEntry
from persistence.outbox.publications import EncodedPublication
from persistence.stored_messages import OutgoingMessage
from persistence.waiting.kinds import (
    CommandAttempt,
    Dated,
    InList,
    Reason,
    WaitingCommand,
    place_at,
)
from schemas.errors import Undecodable
from worker.amqp.wire import ReceivedMessage, to_storable_text
from worker.component import Component
from worker.definition.advice import Advice
from worker.definition.aggregate import Aggregate
from worker.definition.schedule import find_schedule_of_run
from worker.dispatch import Dispatcher, ProjectCodeGuard
from worker.processing import (
    attempts,
    failure_texts,
    log_lines,
    mistakes,
    older_releases,
    ownership,
)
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
from worker.processing.decoding import (
    FAILURE_KIND_CRASH,
    DecodedMessage,
    aggregate_id_in_body,
    aggregate_of_message_type,
)
from worker.processing.follow_ups import (
    EncodedFollowUp,
    FollowUpEncoder,
    InvalidFollowUp,
    store_follow_ups,
)
from worker.processing.headers import build_context
from worker.processing.locks.service_locks import ServiceLocks
from worker.processing.publications import PublicationEncoder
from worker.processing.recorder import EncodedEvents, Recorder
from worker.processing.subjects import subject_of_command
from worker.processing.wait_lists import WaitLists
from worker.runtime.activity import Activity
from worker.runtime.exceptions import GivenUp
from worker.runtime.logs.logger import log
from worker.runtime.logs.standard_logging import running_command

# No batch of another consumer holds a lock for so long.
LONG_LOCK_MICROSECONDS = 10_000_000


class Observer(Protocol):
    """Learns how a command ends, before that is recorded. An exception rolls the batch back."""

    def applied(self, events: list[Event]) -> None:
        """Take the events that a command's handler has returned, with its outcome first."""

    def refused(self, error: DomainError | Undecodable) -> None:
        """Take the reason why a command is rejected, or becomes a dead letter at once."""

    def failed(self, error: Exception) -> None:
        """Take the exception that has ended an attempt."""


class _Consequences(NamedTuple):
    """The follow-ups and publications of a command: its handler's, and those of the reactions."""

    follow_ups: Sequence[EncodedFollowUp] = ()
    publications: Sequence[EncodedPublication] = ()


_NO_CONSEQUENCES = _Consequences()


@dataclass(slots=True)
class _Handled:
    """What a command has done, ready to be recorded.

    Attributes:
        events: The events that its handler has returned, with the outcome first.
        version: The version of its aggregate afterwards.
        consequences: Its follow-ups and publications.
        published: The events to publish. Without any, the outcome is `CommandAccepted`.
        private_events: Those that only the history stores.
    """

    events: list[Event]
    version: int | None
    consequences: _Consequences
    published: EncodedEvents | None = None
    private_events: Sequence[OutgoingMessage] = ()


class Settlement:
    """Carries out the decision about each command of a batch: run, store, reject or dead-letter it.

    Attributes:
        failure_log: The log lines to write once the batch is committed.
        advices: The warnings about the project's code, for the same moment.
        kept_row_ids: The rows of this batch that stay in the table.
        met_lock: A command has to wait for a lock.
        met_long_lock: A command has been waiting for the same lock for long.
        left_to_other_shards: How many commands of each schedule were skipped for their owners.
    """

    def __init__(
        self,
        batch: Batch,
        component: Component,
        dispatcher: Dispatcher,
        wait_lists: WaitLists,
        now: datetime,
        activity: Activity,
        observer: Observer | None = None,
        service_locks: ServiceLocks | None = None,
    ) -> None:
        self._batch = batch
        self._component = component
        self._settings = component.settings
        self._dispatcher = dispatcher
        self._wait_lists = wait_lists
        self._now = now
        self._observer = observer
        self._service_locks = service_locks
        self._service_commands = component.definition.service_commands
        self._reactions = component.definition.reactions
        self._private_kinds = component.definition.private_kinds
        self._hung_command_ids = activity.previously_hung_commands
        self._handler_timeouts = activity.handler_timeouts
        self._recorder = Recorder(batch, component)
        self._guard = ProjectCodeGuard()
        self._has_unchecked_follow_ups = False
        self.failure_log = log_lines.FailureLog(component)
        self.advices: list[Advice] = []
        self.kept_row_ids: set[int] = set()
        self.met_lock = False
        self.met_long_lock = False
        self.left_to_other_shards = Counter[str]()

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
                return self._wait(item, entry, decision)
            case Duplicate():
                assert entry is not None
                return self._answer_duplicate(item, entry)
            case Reject():
                return self._reject(item, decision.rejection)
            case Fail():
                return self._fail(item, entry, decision)
            case FailAttempt():
                return self._fail_attempt(item, decision.error)
            case Ignore():
                return results.IGNORED

    @contextmanager
    def checking_follow_up_ids(self) -> Iterator[None]:
        """Enclose the batch's write, in which the inbox's primary key refuses a known id.

        Raises:
            SavepointsRequired: That may have been a follow-up's. In a batch with savepoints, each
                command looks up its own follow-ups, so that only their cause fails.
        """
        try:
            yield
        except ConcurrentWrite as error:
            if self._has_unchecked_follow_ups:
                raise SavepointsRequired("The inbox may know the id of a follow-up.") from error
            raise

    # Running a command

    def _run(self, item: DecodedMessage, expected_version: int | None) -> CommandResult:
        """Call a command's handler, and record it as applied, rejected or as a failed attempt."""
        command = item.command
        assert command is not None
        details = NO_DETAILS
        running = running_command.set((item.command_id, item.message.type))
        try:
            if isinstance(command, BuiltinCommand):
                builtin = BuiltinHandlers(self._batch, self._component, self._recorder)
                outcome = builtin.handle(command, item.message)
            elif isinstance(command, RunSchedule):
                outcome, details = self._run_schedule(command, item.message)
            elif type(command) in self._service_commands:
                handled = self._run_service(command, item, expected_version)
                outcome, details = self._record(command, item.message, handled)
            else:
                handled = self._run_handler(command, item, expected_version)
                outcome, details = self._record(command, item.message, handled)
        except Undecodable as fault:  # from a built-in handler
            return self._fail(item, None, fail_as_invalid(fault))
        except DomainError as rejection:
            return self._reject(item, rejection)
        except CommandLocked as lock:
            return self._wait_for_lock(item, lock)
        except PersistenceError:
            raise  # The batch has failed, not this command.
        except Exception as error:  # A bug in a handler can raise anything.
            return self._fail_attempt(item, error)
        finally:
            running_command.reset(running)
        return self._recorder.record_applied(item, outcome, details)

    def _run_handler(
        self, command: Command, item: DecodedMessage, expected_version: int | None
    ) -> _Handled:
        """Call a command's handler and the reactions, and return what they have done.

        A command that raises leaves nothing behind, and one that returns `unchanged()` leaves only
        its follow-ups and publications.
        """
        if expected_version is not None:
            self._require_version(command, expected_version)
        batch = self._batch
        # The command is undone if anything in the block raises, also the encoding of its events.
        with batch.segment.command(partial(self._context_of, item)), self._guard:
            events = self._dispatcher.handle(command)  # The project's handler runs here.
            version = self._dispatcher.version(command)
            saved = batch.segment.saved_events
            ownership.require_own_changes(self._component, saved)
            consequences = self._collect_consequences(command, item.message, saved)
            is_unchanged = type(events[0]) is CommandAccepted
            self._note_mistakes(item.message, is_unchanged=is_unchanged)
            if not is_unchanged:
                return self._encode(command, item.message, events, saved, version, consequences)
            _require_nothing_saved(saved)
            batch.segment.discard_command()
        return _Handled(events, self._dispatcher.version(command), consequences)

    def _run_service(
        self, command: Command, item: DecodedMessage, expected_version: int | None
    ) -> _Handled:
        """Do the same for an application service. It keeps its SQL unless it raises."""
        if expected_version is not None:
            raise VersionConflict(
                "An application service has no versions. Leave out expected-version."
            )
        segment = self._batch.segment
        assert isinstance(segment, ServiceSegment)
        assert self._service_locks is not None
        with (
            self._service_locks.running(item, segment.effects) as deadlock_guard,
            segment.service_command(partial(self._context_of, item), deadlock_guard),
            self._guard,
        ):
            events = self._dispatcher.handle(command)  # The project's handler runs here.
            segment.write_command()
            saved = segment.saved_events
            consequences = self._collect_consequences(command, item.message, saved)
            if not saved:
                return _Handled(events, None, consequences)
            return self._encode(command, item.message, events, saved, None, consequences)

    def _encode(
        self,
        command: Command,
        message: ReceivedMessage,
        events: list[Event],
        saved: Sequence[SavedEvent],
        version: int | None,
        consequences: _Consequences,
    ) -> _Handled:
        """Encode the events that a command has saved. The first published one is its outcome."""
        if not (self._private_kinds and self._has_private(saved)):
            published = self._recorder.encode_events(saved, events[0], message, version)
            return _Handled(events, version, consequences, published)
        public, private = self._set_private_events_aside(saved, message)
        ordered = _with_outcome_first(events, public, command, message)
        if not public:
            return _Handled(ordered, version, consequences, private_events=private)
        published = self._recorder.encode_events(public, ordered[0], message, version)
        return _Handled(ordered, version, consequences, published, private)

    def _record(
        self, command: Command, message: ReceivedMessage, handled: _Handled
    ) -> tuple[OutgoingMessage, Details]:
        """Add a command's events and consequences to the batch. Return what the inbox keeps."""
        further_events: Sequence[OutgoingMessage] = ()
        if handled.published is None:
            outcome = self._recorder.record_acceptance(command, message, handled.version)
        else:
            outcome = handled.published.outcome
            further_events = self._recorder.record_events(handled.published)
        follow_ups, publications = handled.consequences
        for publication in publications:
            self._batch.publications.add(publication, self._now)
        details = NO_DETAILS
        if follow_ups or further_events or handled.private_events:
            subject = subject_of_command(self._component, command)
            ids = store_follow_ups(self._batch, self._component, follow_ups, subject)
            details = Details(further_events, ids, private_events=handled.private_events)
        if self._observer:
            self._observer.applied(handled.events)
        return outcome, details

    def _note_mistakes(self, message: ReceivedMessage, *, is_unchanged: bool) -> None:
        segment = self._batch.segment
        for stray in segment.stray_attributes():
            self.advices.append(mistakes.stray_attribute(stray))
        if is_unchanged and segment.has_command_written():
            self.advices.append(mistakes.undone_write(message.type))
        if segment.has_command_committed():
            self.advices.append(mistakes.early_commit(message.type))

    def _require_version(self, command: Command, expected_version: int) -> None:
        version = self._dispatcher.version(command)
        if version != expected_version:
            raise VersionConflict(f"The version is {version}, not {expected_version}.")

    def _collect_consequences(
        self, command: Command, message: ReceivedMessage, events: Sequence[SavedEvent]
    ) -> _Consequences:
        """Call the reactions to a command's events, and encode their results and its handler's."""
        segment = self._batch.segment
        if not (self._reactions or segment.follow_ups or segment.publications):
            return _NO_CONSEQUENCES
        results = {reaction.name: reaction.answer(events) for reaction in self._reactions}
        commands = {name: each.follow_ups for name, each in results.items() if each.follow_ups}
        answers = {name: each.publications for name, each in results.items() if each.publications}
        publications: Sequence[EncodedPublication] = ()
        if segment.publications or answers:
            encoder = PublicationEncoder(
                self._component, command, message.correlation_id, self._now
            )
            publications = encoder.encode(segment.publications, answers, events)
        follow_ups: Sequence[EncodedFollowUp] = ()
        if segment.follow_ups or commands:
            follow_ups = self._encode_follow_ups(segment.follow_ups, command, message, commands)
        return _Consequences(follow_ups, publications)

    def _has_private(self, events: Sequence[SavedEvent]) -> bool:
        return any(saved.aggregate_type in self._private_kinds for saved in events)

    def _set_private_events_aside(
        self, events: Sequence[SavedEvent], message: ReceivedMessage
    ) -> tuple[list[SavedEvent], list[OutgoingMessage]]:
        """Return the events to publish, and the private ones as the history stores them."""
        published = []
        private = []
        for saved in events:
            if saved.aggregate_type in self._private_kinds:
                private.append(self._recorder.encode_private_event(saved, message))
            else:
                published.append(saved)
        return published, private

    def _context_of(self, item: DecodedMessage) -> CommandContext:
        number = self._current_attempt(item).counted_attempts
        return build_context(self._settings, item.message, item.command_id, number)

    def _current_attempt(self, item: DecodedMessage) -> CommandAttempt:
        return attempts.current_attempt(item.message, self._batch.inbox.get(item.command_id))

    def _run_schedule(
        self, run: RunSchedule, message: ReceivedMessage
    ) -> tuple[OutgoingMessage, Details]:
        """Call a schedule's function, add its follow-ups to the batch, and return the outcome."""
        schedule = find_schedule_of_run(self._component.definition.schedules, run)
        follow_ups: Sequence[EncodedFollowUp] = ()
        if schedule is None:
            log.info(
                "skipped a run that no schedule plans any more",
                schedule=run.schedule,
                planned_at=run.planned_at.isoformat(),
            )
        else:
            with self._guard:
                call = partial(schedule.follow_ups, run.planned_at)
                returned = call()
                kept = ownership.keep_scheduled(self._component, returned, call_again=call)
                follow_ups = self._encode_follow_ups(kept, run, message)
            self.left_to_other_shards[schedule.name] += len(returned) - len(kept)
        follow_up_ids = store_follow_ups(self._batch, self._component, follow_ups, subject=None)
        outcome = self._recorder.record_acceptance(run, message, version=None)
        return outcome, Details(follow_up_ids=follow_up_ids)

    def _encode_follow_ups(
        self,
        returned: Sequence[FollowUp],
        command: Command,
        message: ReceivedMessage,
        by_reaction: Mapping[str, Sequence[FollowUp]] | None = None,
    ) -> list[EncodedFollowUp]:
        """Encode the follow-ups of the current command; fail it if one has a known id."""
        batch = self._batch
        encoder = FollowUpEncoder(self._component)
        follow_ups = encoder.encode(returned, command, message, self._now, by_reaction)
        ids = [follow_up.command_id for follow_up in follow_ups]
        known_ids = {command_id for command_id in ids if batch.inbox.get(command_id)}
        if batch.segment.savepoints is Savepoints.FULL:
            known_ids |= batch.inbox.stored_ids_among(ids)
        else:
            self._has_unchecked_follow_ups = True
        if known_ids:
            raise InvalidFollowUp(
                f"The inbox already has the follow-up {min(known_ids)}. This command was applied"
                " before, and INBOX_RETENTION_DAYS has removed its own entry since."
            )
        return follow_ups

    # Duplicates, rejections and failures

    def _answer_duplicate(self, item: DecodedMessage, entry: InboxEntry) -> CommandResult:
        """Reply to a duplicate command, and restore the waiting original's row if it is gone."""
        if entry.status == results.RETRYING:
            key = self._wait_lists.key_of(item)
            if (
                older_releases.restore_missing_waiting_command(
                    self._batch, item, entry, key, self._now
                )
                and key
            ):
                self._wait_lists.note_dated_row(key)
                self._wait_lists.block(key)
        return self._recorder.record_duplicate(item, entry)

    def _reject(self, item: DecodedMessage, rejection: DomainError) -> CommandResult:
        if self._observer:
            self._observer.refused(rejection)
        if self._recorder.is_internal(item):
            return self._fail_rejected(item, rejection)
        try:
            version = self._dispatcher.version(item.command)
        except AggregateLoadError as error:  # The handler has rejected without loading it.
            return self._fail_attempt(item, error)
        return self._recorder.record_rejected(item, rejection, version)

    def _fail_rejected(self, item: DecodedMessage, rejection: DomainError) -> CommandResult:
        """Make a dead letter of a rejected internal command, since no sender would hear of it."""
        code = rejection_code(rejection)
        reason = to_storable_text(f"{code}: {to_storable_text(rejection)}")
        attempt = self._current_attempt(item)
        self.failure_log.add("internal command rejected", item, attempt.number, code)
        self.failure_log.add_error(item, rejection, attempt, is_last=True)
        dead_letter = failure_texts.build_dead_letter(
            item, DEAD_LETTER_KIND_REJECTED, reason, attempts=attempt.history
        )
        return self._recorder.record_failed(item, dead_letter)

    def _fail(
        self, item: DecodedMessage, entry: InboxEntry | None, decision: Fail
    ) -> CommandResult:
        if self._observer:
            fault = decision.decoding_error or Undecodable(decision.kind, decision.reason)
            self._observer.refused(fault)
        error = _error_to_report(decision)
        if error is not None:
            self.failure_log.add_error(item, error, self._current_attempt(item), is_last=True)
        if decision.decoding_error:
            return self._recorder.record_failed(
                item, failure_texts.build_undecodable_dead_letter(item, decision.decoding_error)
            )
        reason = decision.reason
        timeouts = self._handler_timeouts.get(item.command_id) if item.command_id else None
        if decision.kind == FAILURE_KIND_CRASH and timeouts:
            dead_letter = failure_texts.build_timeout_dead_letter(item, timeouts)
            attempt = entry.attempt if entry else 1
            self.failure_log.add("command given up", item, attempt, dead_letter.reason)
            return self._recorder.record_failed(item, dead_letter, dead_letter.reason)
        if decision.kind in (FAILURE_KIND_CRASH, "expired"):
            self.failure_log.add("command given up", item, entry.attempt if entry else 1, reason)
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

    def _fail_attempt(self, item: DecodedMessage, error: Exception) -> CommandResult:
        """Store the command for its next attempt, or fail it after `MAX_ATTEMPTS`."""
        if self._observer:
            self._observer.failed(error)
        attempt = self._current_attempt(item)
        self.failure_log.add_traceback(item, error)
        is_last = attempt.counted_attempts >= self._settings.max_attempts
        self.failure_log.add_error(item, error, attempt, is_last=is_last)
        if is_last:
            return self._fail_last_attempt(item, attempt, error)
        due_at = self._batch.now() + attempts.retry_delay(
            attempt.counted_attempts, self._settings.retry_delays
        )
        summary = failure_texts.error_summary_without_message(error)
        self.failure_log.add(
            "attempt failed", item, attempt.number, summary, next_at=due_at.isoformat()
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
        self.failure_log.add("attempt failed, command given up", item, attempt.number, summary)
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

    # Waiting

    def _wait(self, item: DecodedMessage, entry: InboxEntry | None, wait: Wait) -> CommandResult:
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

    def _wait_for_lock(self, item: DecodedMessage, lock: CommandLocked) -> CommandResult:
        key = self._wait_lists.key_of(item)
        assert key is not None
        assert self._service_locks is not None
        delay = self._service_locks.note_wait(item, key, lock)
        wait = Wait(Reason.LOCK, self._batch.now() + delay, logged_error=str(lock))
        return self._wait(item, self._batch.inbox.get(item.command_id), wait)

    def _store_new_row(self, item: DecodedMessage, entry: InboxEntry | None, wait: Wait) -> None:
        attempt = attempts.uncounted_attempt(item.message, entry)
        new = self._recorder.record_waiting(item, attempt, wait.error)
        # If its handler has hung before, it runs alone, like a command that has crashed a process.
        if item.is_suspected_poison and item.command_id in self._hung_command_ids:
            new = new._replace(crash_count=1)
        if wait.due_at is None:
            self._wait_lists.append(item, new)
        elif wait.reason == Reason.DATE:
            self._batch.waiting.schedule(new, self._wait_lists.key_of(item), wait.due_at)
        elif wait.reason == Reason.TASK:
            self._batch.waiting.schedule_task(new, wait.due_at)
        else:
            self._wait_lists.put_first(item, new, wait.due_at, wait.reason)
        self._log_wait(item, attempt.number, wait)

    def _log_wait(self, item: DecodedMessage, attempt: int, wait: Wait) -> None:
        """Log why the database keeps a command waiting. One line is enough for the whole list."""
        if wait.reason == Reason.LOCK:
            why = wait.logged_error or "another transaction has locked its aggregate"
            self.failure_log.add("a command waits for a lock", item, attempt, why)
        elif wait.logged_error:
            self.failure_log.add("the database refuses a command", item, attempt, wait.logged_error)

    def _keep_in_list(
        self, item: DecodedMessage, row: WaitingCommand, in_list: InList, wait: Wait
    ) -> None:
        """Keep a stored command in its wait list, updating its due time but counting no attempt."""
        self.kept_row_ids.add(row.id)
        is_new_error = wait.logged_error and (wait.reason, wait.error) != (row.reason, row.error)
        if row.crash_count or (in_list.due_at, row.reason) != (wait.due_at, wait.reason):
            self._batch.waiting.postpone(row, wait.due_at, wait.reason, wait.error)
        if is_new_error:
            self._log_wait(item, row.attempt or 1, wait)
        if wait.reason != Reason.TURN:
            self._wait_lists.block(in_list.key)
        if wait.reason == row.reason == Reason.LOCK:
            self.met_long_lock |= place_at(self._now) - in_list.place > LONG_LOCK_MICROSECONDS


def _require_nothing_saved(events: Sequence[SavedEvent]) -> None:
    if events:
        raise TypeError("The handler has saved an aggregate, but returned `unchanged()`.")


def _with_outcome_first(
    returned: Sequence[Event],
    published: Sequence[SavedEvent],
    command: Command,
    message: ReceivedMessage,
) -> list[Event]:
    """Put a command's first published event, or else `CommandAccepted`, before the others."""
    saved_events = [saved.event for saved in published]
    if not saved_events:
        accepted = CommandAccepted(command_id=command.command_id, command_type=message.type or "")
        return [accepted, *returned]
    of_handler = [event for event in returned if event in saved_events]
    # If the handler has returned none of the saved events, they are those of listeners.
    outcome = (of_handler or saved_events)[0]
    return [outcome, *(event for event in returned if event is not outcome)]


def _error_to_report(decision: Fail) -> BaseException | None:
    """Return why a command fails at once, if the project's code is to blame and not the message."""
    if decision.kind == FAILURE_KIND_CRASH:
        return GivenUp(decision.reason)
    return decision.decoding_error.bug if decision.decoding_error else None
