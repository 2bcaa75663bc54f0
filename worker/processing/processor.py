"""Applies, defers or dead-letters a batch of commands in one database transaction.

Begin with `Processor._run_transaction`, which has the five steps of that transaction.
"""

from collections import Counter, deque
from collections.abc import Iterator, Sequence, Set
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from dataclasses import dataclass, field, replace
from datetime import datetime
from functools import cached_property, partial
from itertools import filterfalse
from logging import DEBUG
from time import monotonic
from uuid import UUID

from persistence.batches.proof.catalogue import Catalogue
from persistence.batches.segment import Savepoints
from persistence.engine.errors import PersistenceError
from persistence.inbox.results import RETRYING, CommandResult
from persistence.unit_of_work import UnitOfWork, batch_of
from persistence.waiting.crash_counts import postpone_command_in_case_of_crash
from persistence.waiting.kinds import WaitingCommand
from worker.component import Component
from worker.definition.aggregate import AggregateKindAndId
from worker.dispatch import Dispatcher, Heartbeat, noop_heartbeat
from worker.processing import decisions
from worker.processing.attempts import retry_delay
from worker.processing.decisions import (
    BatchContext,
    Decide,
    Wait,
)
from worker.processing.decoding import CommandDecoder, DecodedMessage, MessageBatch, NotDecoded
from worker.processing.locks.busy_rows import wait_for_busy_row, watch_holders
from worker.processing.locks.lock_policy import (
    SHORT_LOCK_TIMEOUT_SECONDS,
    WAIT_FOR_LOCKS,
    LockPolicy,
)
from worker.processing.locks.locked_commands import LockedCommands
from worker.processing.log_lines import command_log_line
from worker.processing.mistakes import MistakeReporter
from worker.processing.ownership import foreign_reference_finder
from worker.processing.repetition import Plan, Planner, Segmenter
from worker.processing.settlement import Observer, Settlement
from worker.processing.translation import replaces_failed_event
from worker.processing.wait_lists import WaitLists, wait_list_key
from worker.runtime.activity import Activity, CommandDetails
from worker.runtime.logs.error_records import FailedAttempt
from worker.runtime.logs.logger import log

# Each keeps its exception until the commit, and with it the local variables of its handler.
MAX_FAILURES_PER_BATCH = 100
# A longer commit may be the work of deferred triggers, and not a queue of other commits.
MAX_COMMIT_QUEUE_SECONDS = 1.0
_NO_SPAN = nullcontext()


@dataclass(frozen=True)
class BatchResult:
    """What one transaction has done with a batch. It is true if any command was settled.

    Attributes:
        settled: The commands that need no further step now, each with its result. They have ended,
            or are stored to wait. Their messages can be acknowledged.
        unfinished: The commands for which there was no time, or which follow too many failures.
        skipped_rows: The waiting commands that were skipped because others have locked their rows.
        blocked_duplicates: Messages that were skipped because they ask for the outcome of a
            waiting command whose row others have locked.
        joined_ready_lists: How many commands have joined each wait list that was ready.
        next_due_at: The earliest time at which a waiting command is due because of this batch.
        met_long_lock: A command has been waiting for the same lock for long.
        left_to_other_shards: How many commands of each schedule were skipped for their owners.
        waited_seconds: The time for a busy row and for the commit, which fewer commands would have
            taken too.
    """

    settled: Sequence[tuple[DecodedMessage, CommandResult]] = ()
    unfinished: MessageBatch = ()
    skipped_rows: MessageBatch = ()
    blocked_duplicates: MessageBatch = ()
    joined_ready_lists: Counter[UUID] = field(default_factory=Counter)
    next_due_at: datetime | None = None
    met_long_lock: bool = False
    left_to_other_shards: Counter[str] = field(default_factory=Counter)
    waited_seconds: float = 0.0

    def __bool__(self) -> bool:
        return bool(self.settled)

    @cached_property
    def counts(self) -> Counter[str]:
        """The number of settled commands for each result."""
        return Counter([result for _, result in self.settled])


class Processor:
    """Processes each batch of commands in one transaction: all of it is committed, or nothing.

    Each operation returns the results of the commands, or raises a `PersistenceError`. Then nothing
    was committed, or it is unknown whether the commit succeeded, and the batch can be repeated. The
    caller acknowledges the messages.

    Args:
        component: The component whose commands these are.
        activity: Where other threads see what the process is doing.
        heartbeat: Called between steps, each of which may be slow. It may raise to end the batch.
        mistakes: Gets the warnings about the project's code.

    Attributes:
        locked_commands: What is known of the commands that wait for locks.
        unreported_errors: The committed failed attempts. The caller takes them out, and reports
            them after its acknowledgement.
    """

    def __init__(
        self,
        component: Component,
        activity: Activity | None = None,
        heartbeat: Heartbeat = noop_heartbeat,
        mistakes: MistakeReporter | None = None,
    ) -> None:
        self._component = component
        self._settings = component.settings
        self._activity = activity or Activity()
        self._heartbeat = heartbeat
        self._mistakes = mistakes or MistakeReporter()
        self._decoder = CommandDecoder(component.codec, component.settings.max_message_bytes)
        self._max_seconds = component.settings.batch_seconds
        self._planner = Planner()
        dto_classes = {mapping.dto for mapping in component.definition.mappings}
        self._catalogue = Catalogue(dto_classes, component.definition.harmless_triggers)
        self.locked_commands = LockedCommands(component.settings.database_deadline / 3)
        self.unreported_errors = deque[FailedAttempt]()

    # Operations

    def apply(self, batch: MessageBatch, lock_policy: LockPolicy = WAIT_FOR_LOCKS) -> BatchResult:
        """Run the handlers of a batch of commands and commit. A failing one affects no other."""
        with self._counting_crashes(batch) as decoded, self._batch_span(batch):
            return self._run_with_handlers(decoded, lock_policy)

    def dry_run(self, batch: MessageBatch) -> BatchResult:
        """Apply commands and roll back, to learn whether the database would take them."""
        with self._counting_crashes(batch) as decoded, self._batch_span(batch):
            return self._run_with_handlers(decoded, WAIT_FOR_LOCKS, is_dry_run=True)

    def apply_at_once(self, item: DecodedMessage, observer: Observer) -> BatchResult:
        """Apply a decoded command for a test, ahead of any that wait for its aggregate."""
        decide = decisions.decide_ahead_of_list
        with self._unit_of_work() as unit:
            unit.use_savepoints()  # Otherwise the handler might have to run a second time.
            return self._run_transaction(unit, [item], decide, WAIT_FOR_LOCKS, observer=observer)

    def defer(self, batch: MessageBatch, wait: Wait) -> BatchResult:
        """Store commands in the wait lists of their aggregates, without running any."""
        decide = partial(decisions.decide_deferred, wait=wait)
        with self._counting_crashes(batch) as decoded, self._unit_of_work() as unit:
            return self._run_transaction(unit, decoded, decide)

    def fail_attempt(self, batch: MessageBatch, error: Exception) -> BatchResult:
        """Count a failed attempt for commands whose changes the database has refused."""
        decide = partial(decisions.decide_refused, error=error)
        with self._counting_crashes(batch) as decoded, self._unit_of_work() as unit:
            return self._run_transaction(unit, decoded, decide)

    def fail(self, batch: MessageBatch) -> BatchResult:
        """Make dead letters of commands from the broker's dead-letter queue."""
        decide = partial(decisions.decide_dead_lettered, command_queue=self._settings.command_queue)
        with self._unit_of_work() as unit:
            unit.set_lock_timeout(SHORT_LOCK_TIMEOUT_SECONDS)  # Commands would wait meanwhile.
            return self._run_transaction(unit, batch, decide)

    def is_stored(self, batch: MessageBatch) -> bool:
        """Tell whether the inbox knows all commands of a batch."""
        command_ids = {item.command_id for item in batch if item.command_id}
        with self._component.unit_of_work() as unit:
            return len(unit.inbox.stored_ids_among(command_ids)) == len(command_ids)

    def lower_crash_counts(self) -> None:
        """Undo the precautionary increments of commands' crash counts that are still stored."""
        self._activity.crash_counts.lower_counts(self._component.database)

    # The transaction

    def _run_with_handlers(
        self, batch: MessageBatch, lock_policy: LockPolicy, *, is_dry_run: bool = False
    ) -> BatchResult:
        """Run the transaction with the handlers, as often as `repetition.py` decides."""

        def run(plan: Plan) -> BatchResult:
            with self._unit_of_work() as unit:
                unit.savepoints = plan.savepoints
                # Before the project's factories are called, since they may take locks.
                waited_seconds = self._wait_if_busy(unit, batch, lock_policy)
                decide = decisions.decide_command
                result = self._run_transaction(
                    unit, batch, decide, lock_policy, is_dry_run, plan=plan
                )
                if waited_seconds:
                    return replace(result, waited_seconds=result.waited_seconds + waited_seconds)
                return result

        return self._planner.run(batch, run)

    def _run_transaction(
        self,
        unit: UnitOfWork,
        batch: MessageBatch,
        decide: Decide,
        lock_policy: LockPolicy | None = None,
        is_dry_run: bool = False,
        observer: Observer | None = None,
        plan: Plan | None = None,
    ) -> BatchResult:
        """Settle a batch in a unit of work.

        Ordinarily, `decide` is `decisions.decide_command`. The other operations run no handler,
        so they pass no `lock_policy` and no `plan`, and lock no aggregate.
        """
        dispatcher = self._component.handlers(unit, self._heartbeat)  # new for each transaction
        has_several = len(batch) > 1

        # 1. Lock and load the aggregates, then lock the rows of waiting and incoming commands.
        locked_by_others: Set[AggregateKindAndId] = frozenset()
        if lock_policy is not None:
            if lock_policy.timeout:
                unit.set_lock_timeout(lock_policy.timeout)
            locked_by_others = self._lock_aggregates(dispatcher, batch, lock_policy)
        started_at = monotonic()
        batch, skipped_rows = self._lock_waiting_rows(unit, batch)
        batch = self._lock_incoming_rows(unit, batch)

        # 2. Read the inbox and the wait lists, which now show what the locks' holders committed.
        now = unit.fix_batch_time()
        wait_lists = self._read_inbox_and_wait_lists(unit, batch, locked_by_others, now)
        batch, blocked_duplicates = self._lock_rows_of_duplicates(unit, batch)

        # 3. Decide about each command and carry that out, as far as the batch's time allows.
        settlement = Settlement(
            unit, self._component, dispatcher, wait_lists, now, self._activity, observer
        )
        segmenter = None
        if plan and lock_policy and has_several:
            segmenter = self._divide(unit, dispatcher, batch, plan, lock_policy)
        context = self._context(now)
        codec = self._component.codec
        is_logged = observer is None and log.is_enabled_for(DEBUG)
        settled: list[tuple[DecodedMessage, CommandResult]] = []
        with self._activity.running_commands(partial(self._describe_running_command, batch)):
            for position, item in enumerate(self._within_limits(batch, settlement.failures.errors)):
                if segmenter:
                    segmenter.begin_command(position)  # may write what earlier commands have done
                with self._command_span(item):
                    entry = unit.inbox.get(item.command_id)
                    if entry and replaces_failed_event(item, entry, unit.inbox, codec):
                        unit.inbox.discard(entry.command_id)
                        entry = None
                    decision = decide(item, entry, wait_lists.state_of(item), context)
                    result = settlement.carry_out(item, entry, decision)  # may call the handler
                if segmenter:
                    segmenter.end_command(position)
                settled.append((item, result))
                if is_logged:
                    self._log_settled(item, result)
        if lock_policy and wait_lists.watched:
            self._watch_holders(unit, wait_lists, lock_policy)

        # 4. Write the aggregates, the inbox, the outbox, waiting commands and dead letters.
        unit.incoming.delete(item.incoming.id for item, _ in settled if item.incoming)
        with settlement.checking_follow_up_ids():
            unit.write()
        if settlement.met_lock:
            self._activity.note_lock_wait(started_at)

        # 5. Commit.
        commit_seconds = 0.0
        if not is_dry_run:
            commit_seconds = self._commit(unit)
            self._after_commit(unit, settlement, settled)

        return BatchResult(
            settled,
            unfinished=batch[len(settled) :],
            skipped_rows=skipped_rows,
            blocked_duplicates=blocked_duplicates,
            joined_ready_lists=wait_lists.joined_ready_lists,
            next_due_at=unit.waiting.next_due_at,
            met_long_lock=settlement.met_long_lock,
            left_to_other_shards=settlement.left_to_other_shards,
            waited_seconds=min(commit_seconds, MAX_COMMIT_QUEUE_SECONDS),
        )

    # Steps

    def _wait_if_busy(self, unit: UnitOfWork, batch: MessageBatch, policy: LockPolicy) -> float:
        """Lock the busy row of a batch that has one, and return the seconds that this has taken."""
        if policy.busy_row is None:
            return 0.0
        started_at = monotonic()
        wait_for_busy_row(self._component, unit, policy.busy_row, batch[0].command)
        return monotonic() - started_at

    def _watch_holders(self, unit: UnitOfWork, wait_lists: WaitLists, policy: LockPolicy) -> None:
        skipped = wait_lists.watched
        watch_holders(self._component, unit, skipped, policy.locked_kinds, self.locked_commands)

    def _divide(
        self,
        unit: UnitOfWork,
        dispatcher: Dispatcher,
        batch: MessageBatch,
        plan: Plan,
        lock_policy: LockPolicy,
    ) -> Segmenter:
        """Prepare a batch of several commands to run in segments."""
        if plan.savepoints is not Savepoints.FULL:
            batch_of(unit).require_proofs(self._catalogue)
        load = partial(self._lock_aggregates, dispatcher, policy=lock_policy)
        return Segmenter(unit, dispatcher, batch, plan, self._planner, load)

    def _lock_aggregates(
        self, dispatcher: Dispatcher, batch: MessageBatch, policy: LockPolicy
    ) -> set[AggregateKindAndId]:
        """Lock and load the aggregates in the order of their ids; return the skipped ones."""
        max_attempts = self._settings.max_attempts
        commands = [
            item.command
            for item in batch
            # Loading its aggregate may be what has crashed the processes.
            if item.command and not decisions.has_crashed_too_often(item, max_attempts)
        ]
        return dispatcher.lock(commands, wait=policy.waits, skipped_kinds=policy.locked_kinds)

    def _lock_waiting_rows(
        self, unit: UnitOfWork, batch: MessageBatch
    ) -> tuple[MessageBatch, MessageBatch]:
        """Lock the rows of waiting commands; return the commands to settle, and the skipped ones.

        A command is in neither if it has been moved, cancelled or settled since its row was read.
        """
        row_ids = [item.row.id for item in batch if item.row]
        if not row_ids:
            return batch, ()
        locks = unit.waiting.lock(row_ids)

        def is_locked_as_read(row: WaitingCommand) -> bool:
            return row.id in locks.locked and not row.was_moved(locks.locked[row.id])

        to_settle = [item for item in batch if item.row is None or is_locked_as_read(item.row)]
        skipped = [item for item in batch if item.row and item.row.id in locks.held_by_others]
        return to_settle, skipped

    def _lock_incoming_rows(self, unit: UnitOfWork, batch: MessageBatch) -> MessageBatch:
        """Lock the rows of incoming commands, and have those ignored whose rows are gone.

        Such a command was erased, or was settled by a transaction whose commit seemed to fail.
        """
        row_ids = [item.incoming.id for item in batch if item.incoming]
        if not row_ids:
            return batch
        gone_ids = set(row_ids) - unit.incoming.lock(row_ids)
        return [
            item._replace(command=None, error=None)
            if item.incoming and item.incoming.id in gone_ids
            else item
            for item in batch
        ]

    def _lock_rows_of_duplicates(
        self, unit: UnitOfWork, batch: MessageBatch
    ) -> tuple[MessageBatch, MessageBatch]:
        """Lock the rows in which duplicates of waiting commands will store their `reply_to`.

        Return the commands to settle, and the duplicates whose rows others have locked.
        """
        asking = (item for item in batch if item.message.reply_to and item.row is None)
        entries = (unit.inbox.get(item.command_id) for item in asking)
        command_ids = {entry.command_id for entry in entries if entry and entry.status == RETRYING}
        held_ids = unit.waiting.lock_commands(command_ids) if command_ids else None
        if not held_ids:
            return batch, ()

        def is_blocked(item: DecodedMessage) -> bool:
            return item.command_id in held_ids and item.incoming is None

        return list(filterfalse(is_blocked, batch)), list(filter(is_blocked, batch))

    def _read_inbox_and_wait_lists(
        self,
        unit: UnitOfWork,
        batch: MessageBatch,
        locked_by_others: Set[AggregateKindAndId],
        now: datetime,
    ) -> WaitLists:
        """Read a batch's inbox entries, and return the wait lists of its aggregates."""
        command_ids = {item.command_id for item in batch if item.command_id}
        keys = {key for item in batch if (key := wait_list_key(self._component, item))}
        row_ids = [item.row.id for item in batch if item.row]
        # One round trip finds the lists that have other rows, and loads `unit.inbox`.
        keys_with_list = unit.waiting.find_lists_and_read_inbox(
            keys, now, unit.inbox, command_ids, ignored_row_ids=row_ids
        )
        heads = unit.list_heads(keys_with_list, row_ids, now) if keys_with_list else {}
        return WaitLists(
            self._component, unit.waiting, heads, locked_by_others, self.locked_commands, now
        )

    def _context(self, now: datetime) -> BatchContext:
        return BatchContext(
            now,
            self._settings.max_attempts,
            self._settings.keeps_order,
            self._component.why_not_allowed,
            self._component.codec.internal_command_types,
            foreign_reference_finder(self._component),
        )

    def _within_limits(
        self, batch: MessageBatch, errors: Sequence[FailedAttempt]
    ) -> Iterator[DecodedMessage]:
        """Yield a batch's commands until its time is up, or `errors` has grown too long.

        Other threads are shown which command runs.
        """
        deadline = monotonic() + self._max_seconds
        for item in batch:
            self._heartbeat()
            self._activity.begin_command(item.command_id)
            yield item
            if monotonic() > deadline or len(errors) >= MAX_FAILURES_PER_BATCH:
                return

    def _batch_span(self, batch: MessageBatch) -> AbstractContextManager[object]:
        headers = (item.message.headers for item in batch)
        return self._component.tracing.batch_span(self._settings.command_queue, headers)

    def _command_span(self, item: DecodedMessage) -> AbstractContextManager[object]:
        tracing = self._component.tracing
        if not tracing.is_enabled:  # Even an empty span takes time.
            return _NO_SPAN
        queue = self._settings.command_queue
        return tracing.command_span(queue, item.message.headers, item.message.message_id)

    def _log_settled(self, item: DecodedMessage, result: CommandResult) -> None:
        log.debug(**command_log_line(self._component, item, "command settled", ending=result))

    def _describe_running_command(self, batch: MessageBatch) -> CommandDetails:
        """Return the type and the aggregate of the running command. Another thread calls this."""
        command_id = self._activity.command
        item = next((each for each in batch if each.command_id == command_id), None)
        if item is None:
            return CommandDetails()
        owner = self._component.aggregate_for(item.command)
        aggregate_id = self._component.aggregate_id(item.command)
        if owner is None or aggregate_id is None:
            return CommandDetails(item.message.type)
        return CommandDetails(item.message.type, owner.name, str(aggregate_id))

    def _commit(self, unit: UnitOfWork) -> float:
        """Commit, and return the seconds that this has taken."""
        started_at = monotonic()
        unit.commit()
        return monotonic() - started_at

    def _after_commit(
        self,
        unit: UnitOfWork,
        settlement: Settlement,
        settled: Sequence[tuple[DecodedMessage, CommandResult]],
    ) -> None:
        """Forget what was known of the ended commands, tell the planner, and write log lines."""
        for item, result in settled if self.locked_commands else ():
            if item.row and result != RETRYING:
                self.locked_commands.forget(item.command_id)
        row_ids = {item.row.id for item, _ in settled if item.row}
        self._activity.crash_counts.forget(row_ids - settlement.kept_row_ids)
        needed_light = unit.needed_savepoints and unit.savepoints is Savepoints.LIGHT
        self._planner.note_commit(len(settled), needed_savepoints=needed_light)
        settlement.failures.write()
        self._mistakes.report(settlement.advices)
        self.unreported_errors += settlement.failures.errors
        settlement.failures.errors.clear()  # Their tracebacks would keep the batch in a cycle.
        for lost in unit.lost_parts():
            log.warning("a changed value lost parts that its class does not know", **lost._asdict())

    @contextmanager
    def _counting_crashes(self, batch: MessageBatch) -> Iterator[MessageBatch]:
        """Raise the crash counts of waiting commands, decode them, and lower the counts at the end.

        If the process dies in between, the increment stays and so records the crash. New commands
        pass unchanged: `Deliveries` has decoded them.
        """
        database = self._component.database
        rows = [item.row for item in batch if item.row]
        self.lower_crash_counts()
        try:
            for row in rows:
                if row.crash_count:  # The delay grows slowly, since a restart takes time, too.
                    delay = retry_delay(max(1, row.crash_count // 2), self._settings.retry_delays)
                    postpone_command_in_case_of_crash(database, row.id, database.now() + delay)
            if rows:
                self._activity.crash_counts.raise_counts(database, [row.id for row in rows])
            yield self._decode_rows(batch) if rows else batch
        finally:
            with suppress(PersistenceError):  # They are lowered before the next batch then.
                self.lower_crash_counts()

    def _decode_rows(self, batch: MessageBatch) -> MessageBatch:
        # The watchdog names the command if its class hangs.
        with self._activity.running_commands(partial(self._describe_running_command, batch)):
            return [self._decode_row(item) for item in batch]

    def _decode_row(self, item: DecodedMessage) -> DecodedMessage:
        """Decode a waiting command, unless that may be what has ended too many processes."""
        is_given_up = decisions.has_crashed_too_often(item, self._settings.max_attempts)
        if is_given_up or not isinstance(item.error, NotDecoded):
            return item
        self._heartbeat()
        self._activity.begin_command(item.command_id)
        return self._decoder.finish_decoding(item)

    def _unit_of_work(self) -> UnitOfWork:
        return self._component.unit_of_work(self._heartbeat)
