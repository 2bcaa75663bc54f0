"""The five steps of a batch's transaction: lock, read, settle, write and commit."""

from collections import Counter, deque
from collections.abc import Iterator, Sequence, Set
from contextlib import AbstractContextManager, contextmanager, nullcontext
from dataclasses import dataclass, field, replace
from datetime import datetime
from functools import cached_property, partial
from itertools import filterfalse
from logging import DEBUG
from time import monotonic
from typing import NamedTuple
from uuid import UUID

from persistence.batches.batch import Batch
from persistence.batches.proof.catalogue import Catalogue
from persistence.batches.proof.doubts import Verdict
from persistence.batches.segment import Savepoints
from persistence.engine import errors
from persistence.engine.load_meter import LoadMeter
from persistence.inbox.results import DEAD, DUPLICATE, FAILED, RETRYING, CommandResult
from persistence.inbox.store import InboxEntry
from persistence.waiting.kinds import WaitingCommand
from worker.component import Component
from worker.definition.entry import AggregateKindAndId
from worker.dispatch import Dispatcher, Heartbeat
from worker.processing import decisions
from worker.processing.calls import Surroundings
from worker.processing.decisions import (
    BatchContext,
    Decide,
    Decision,
    Run,
    decide_command,
)
from worker.processing.decoding import DecodedMessage, MessageBatch
from worker.processing.event_repeats import delete_letters_of_repeats, replaces_failed_event
from worker.processing.failing import Failures
from worker.processing.locks.busy_rows import wait_for_busy_row, watch_holders
from worker.processing.locks.lock_policy import (
    LockPolicy,
)
from worker.processing.locks.locked_commands import LockedCommands
from worker.processing.log_lines import FailureLog, command_log_line
from worker.processing.ownership import foreign_reference_finder
from worker.processing.recorder import Observer, Recorder
from worker.processing.repetition import Plan, Planner
from worker.processing.running import Runner
from worker.processing.segmenting import Segmenter
from worker.processing.settlement import Settlement
from worker.processing.wait_lists import WaitLists, wait_list_key
from worker.processing.waiting import Waits
from worker.runtime.activity import Activity, CommandDetails, RunningCommand
from worker.runtime.logs.error_records import FailedAttempt
from worker.runtime.logs.logger import log
from worker.runtime.sentry import CommandScopes

# Each keeps its exception until the commit, and with it the local variables of its handler.
MAX_FAILURES_PER_BATCH = 100
# A longer commit may be the work of deferred triggers, and not a queue of other commits.
MAX_COMMIT_QUEUE_SECONDS = 1.0
_NO_SPAN = nullcontext()
_FIRST_PLAN = Plan()


@dataclass(frozen=True)
class BatchResult:
    """What one transaction has done with a batch. It is true if any command was settled.

    Attributes:
        settled: The commands that need no further step now, each with its result. They have ended,
            or are stored to wait. Their messages can be acknowledged.
        unfinished: The commands that a later transaction must settle.
        failed: Those of them that have met an error of the database. Each needs a batch of its own.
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
    failed: MessageBatch = ()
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

    def with_rest(self, rest: MessageBatch) -> BatchResult:
        """Add further commands to the unfinished ones."""
        return replace(self, unfinished=[*self.unfinished, *rest]) if rest else self


@dataclass(frozen=True)
class RunHandlers:
    """The ordinary mode of a transaction: it locks the aggregates, and runs the handlers.

    Attributes:
        lock_policy: How long it waits for locks.
        decide: Decides about each command.
        observer: Lets a test see how a command ends.
    """

    lock_policy: LockPolicy
    decide: Decide = decide_command
    observer: Observer | None = None


class DryRun(RunHandlers):
    """The same, but nothing is committed."""


@dataclass(frozen=True)
class RecordOnly:
    """The mode that only stores what `decide` says. It locks no aggregate, and runs no handler.

    Attributes:
        decide: Decides about each command, but never for `Run`.
        lock_timeout: The seconds that it waits for a lock. None leaves that to its session.
        observer: Lets a test see how a command ends.
        has_aggregates: False if all commands are of application services, so no factory is needed.
    """

    decide: Decide
    lock_timeout: float | None = None
    observer: Observer | None = None
    has_aggregates: bool = True


Mode = RunHandlers | RecordOnly


@dataclass
class Shared:
    """What all transactions of a `Processor` share. That class describes most of it.

    A lane has a copy, with its own `running`, `heartbeat`, `catalogue` and `sentry_scopes`.

    Attributes:
        running: Where other threads see the command of this one.
        planner: Knows and learns which shortcuts are safe.
        catalogue: The facts about tables that proofs use.
        max_seconds: After this time, a batch begins no further command.
        spoilt_command_ids: The commands of application services whose connection has failed once.
        surroundings: What the calls of callbacks need of the process.
        lane_count: How many transactions may be running now, with this one.
    """

    component: Component
    activity: Activity
    running: RunningCommand
    heartbeat: Heartbeat
    planner: Planner
    catalogue: Catalogue
    locked_commands: LockedCommands
    unreported_errors: deque[FailedAttempt]
    max_seconds: float
    surroundings: Surroundings = field(default_factory=Surroundings)
    sentry_scopes: CommandScopes = field(default_factory=CommandScopes)
    spoilt_command_ids: set[UUID | None] = field(default_factory=set)
    lane_count: int = 1


def create_catalogue(component: Component) -> Catalogue:
    dto_classes = {mapping.dto for mapping in component.definition.mappings}
    return Catalogue(dto_classes, component.definition.harmless_triggers)


class Locked(NamedTuple):
    """The result of `lock`.

    Attributes:
        items: The commands whose rows are locked, or which have none.
        skipped_rows: The waiting commands whose rows others have locked.
        has_several: Whether the aggregates of more than one command were loaded.
        dispatcher: The handlers.
        locked_by_others: The aggregates that were skipped.
        locked_at: The time of `monotonic` at which the aggregates were locked.
        waited_seconds: The time for a busy row.
    """

    items: MessageBatch
    skipped_rows: MessageBatch
    has_several: bool
    dispatcher: Dispatcher
    locked_by_others: Set[AggregateKindAndId]
    locked_at: float
    waited_seconds: float


class Read(NamedTuple):
    """The result of `read`: the commands to settle, and the facts on which they are decided."""

    locked: Locked
    items: MessageBatch
    blocked_duplicates: MessageBatch
    wait_lists: WaitLists
    context: BatchContext


class Settled(NamedTuple):
    """The result of `settle`. It counts only if the batch is committed."""

    result: BatchResult
    settlement: Settlement
    failure_log: FailureLog
    locked_at: float


def run_transaction(
    shared: Shared, mode: Mode, items: MessageBatch, plan: Plan = _FIRST_PLAN
) -> BatchResult:
    """Settle commands in one transaction of our own connection. Raises `PersistenceError`."""
    with shared.component.open_batch(shared.heartbeat) as batch:
        if shared.lane_count > 1:
            batch.leave_notifications_to_attendant()
        transaction = BatchTransaction(shared, batch, mode, plan)
        with transaction.watching(items):
            locked = transaction.lock(items)
            read = transaction.read(locked)
            settled = transaction.settle(read)
            written = transaction.write(settled)
        return transaction.commit(written)


class BatchTransaction:
    """The five steps of one batch. Each takes the result of the one before it.

    Args:
        shared: What outlives the transaction.
        batch: The transaction, in which nothing has been done yet.
        mode: What is done with the commands.
        plan: Which shortcuts their handlers take.
    """

    def __init__(self, shared: Shared, batch: Batch, mode: Mode, plan: Plan = _FIRST_PLAN) -> None:
        self._shared = shared
        self._component = shared.component
        self._batch = batch
        self._mode = mode
        self._plan = plan
        self._observer = mode.observer
        self._logs_commands = mode.observer is None and log.is_enabled_for(DEBUG)
        may_take_fewer = plan.size > 1 and shared.planner.forecasts.max_aggregates > 1
        is_in_lane = shared.lane_count > 1
        self._meter = LoadMeter(has_limit=may_take_fewer or is_in_lane, share=1 / shared.lane_count)
        self._times_handlers = shared.component.lane_count > 1
        self._segmenter: Segmenter | None = None

    @contextmanager
    def watching(self, items: MessageBatch) -> Iterator[None]:
        """Enclose the steps before the commit, and look for a reason to commit alone.

        Raises:
            SmallerBatchRequired: There is one, and it is too late for that.
        """
        if isinstance(self._mode, RecordOnly):
            yield
            return
        other_connections = self._batch.other_connections
        may_be_repeated = len(items) > 1 or self._plan.savepoints is Savepoints.NONE
        try:
            with other_connections.watching(may_interrupt=may_be_repeated):
                yield
        except BaseException as error:  # The project may turn an interruption into anything.
            if isinstance(error, errors.SmallerBatchRequired):
                # Single commands confirm no facts, so a remedy in the database would go unseen.
                self._shared.catalogue.forget()
            if other_connections.has_interrupted or isinstance(error, errors.PersistenceError):
                self._judge_transaction(items)
            raise
        self._judge_transaction(items)

    def _judge_transaction(self, items: MessageBatch) -> None:
        forecasts = self._shared.planner.forecasts
        doubt = self._batch.find_reason_to_commit_alone()
        if doubt is None:
            return
        for item in self._segmenter.active_items if self._segmenter else items:
            forecasts.note_doubts(item, [doubt])
        other_connections = self._batch.other_connections
        if len(items) <= 1 and not other_connections.has_interrupted:
            return
        if other_connections.are_used:
            other_connections.prepare_repetition()
        if other_connections.has_interrupted:
            raise errors.OtherConnectionUsed(doubt.reason) from None
        raise errors.SmallerBatchRequired(doubt.reason) from None

    def lock(self, items: MessageBatch) -> Locked:
        """Lock and load the aggregates, then lock the rows of waiting and incoming commands."""
        batch = self._batch
        match self._mode:
            case RunHandlers(lock_policy=policy):
                batch.segment.savepoints = self._plan.savepoints
                # First, since the project's factories may take locks.
                waited_seconds = self._wait_if_busy(items, policy)
                long_wait_seconds = self._component.database.lock_wait_seconds
                batch.transaction.limit_lock_waits(long_wait_seconds)
                dispatcher = self._component.handlers(batch, self._shared.heartbeat)
                if len(items) > 1:
                    batch.require_shared_transaction()
                batch.transaction.limit_lock_waits(policy.timeout or long_wait_seconds)
                with batch.transaction.measuring(self._meter):
                    locked_by_others = self._lock_aggregates(dispatcher, policy, items)
            case RecordOnly(lock_timeout=timeout) as mode:
                if timeout:
                    batch.transaction.set_lock_timeout(timeout)
                waited_seconds = 0.0
                dispatcher = self._create_dispatcher_for_versions(mode)
                locked_by_others = set()
        locked_at = monotonic()
        remaining, skipped_rows = _lock_waiting_rows(batch, items)
        return Locked(
            items=_lock_incoming_rows(batch, remaining),
            skipped_rows=skipped_rows,
            has_several=len(items) > 1,
            dispatcher=dispatcher,
            locked_by_others=locked_by_others,
            locked_at=locked_at,
            waited_seconds=waited_seconds,
        )

    def read(self, locked: Locked) -> Read:
        """Read the inbox and the wait lists, which now show what the locks' holders committed."""
        now = self._batch.fix_time()
        # Most such transactions write nothing, and then need neither BEGIN nor COMMIT.
        is_recording = isinstance(self._mode, RecordOnly) and not self._mode.has_aggregates
        with self._batch.transaction.without_begin() if is_recording else nullcontext():
            wait_lists = self._read_inbox_and_wait_lists(locked, now)
        items, blocked_duplicates = _lock_rows_of_duplicates(self._batch, locked.items)
        context = _build_context(self._component, now)
        return Read(locked, items, blocked_duplicates, wait_lists, context)

    def settle(self, read: Read) -> Settled:
        """Decide about each command and carry that out, as far as the batch's limits allow."""
        failure_log = FailureLog(self._component)
        settlement = self._create_settlement(read, failure_log)
        segmenter = self._segmenter = self._divide(read)
        settled = []
        with showing_commands(self._shared, read.items):
            for position, item in enumerate(self._within_limits(read, failure_log)):
                if segmenter:
                    segmenter.begin_command(position)  # may write what earlier commands have done
                # Outside the proof, to which a new scope would be a changed context variable.
                with command_span(self._component, item), self._sentry_scope(item):
                    entry, decision = self._decide(item, read)
                    started_at = monotonic()
                    result = settlement.carry_out(item, entry, decision)  # may call the handler
                    if self._times_handlers and isinstance(decision, Run):
                        self._shared.planner.forecasts.note_time(item, monotonic() - started_at)
                if segmenter:
                    segmenter.end_command(position)
                settled.append((item, result))
                self._log_settled(item, result)
        self._watch_holders(read.wait_lists)
        batch_result = build_result(read, settlement, settled, read.items[len(settled) :])
        return Settled(batch_result, settlement, failure_log, read.locked.locked_at)

    def write(self, settled: Settled) -> Settled:
        """Write the aggregates, the inbox, the outbox, waiting commands and dead letters."""
        batch = self._batch
        result = settled.result
        with settled.settlement.runner.checking_follow_up_ids():
            batch.write()
        # Only now, because a dead letter may have copied its body from there.
        batch.incoming.delete(item.incoming.id for item, _ in result.settled if item.incoming)
        if self._component.definition.subscriptions:
            delete_letters_of_repeats(batch, _new_commands(result))
        if settled.settlement.waits.met_lock:
            self._shared.activity.note_lock_wait(settled.locked_at)
        return settled._replace(result=replace(result, next_due_at=batch.waiting.next_due_at))

    def commit(self, written: Settled) -> BatchResult:
        """Commit, unless this is a dry run, and return what has become of the commands."""
        result = written.result
        if isinstance(self._mode, DryRun):
            return result
        started_at = monotonic()
        self._batch.commit()
        seconds = min(monotonic() - started_at, MAX_COMMIT_QUEUE_SECONDS)
        self._note_commit(written)
        self._report_commit(written)
        return replace(result, waited_seconds=result.waited_seconds + seconds)

    # Parts of `lock` and `read`

    def _wait_if_busy(self, items: MessageBatch, policy: LockPolicy) -> float:
        """Wait for the first command's row if that is busy, and return the seconds."""
        if not policy.busy_row:
            return 0.0
        started_at = monotonic()
        wait_for_busy_row(self._component, self._batch, policy.busy_row, items[0].command)
        return monotonic() - started_at

    def _create_dispatcher_for_versions(self, mode: RecordOnly) -> Dispatcher:
        """Create the handlers that tell the versions of rejected commands."""
        if mode.has_aggregates:
            return self._component.handlers(self._batch, self._shared.heartbeat)
        return Dispatcher.without_handlers(self._component.settings, self._batch)

    def _lock_aggregates(
        self, dispatcher: Dispatcher, policy: LockPolicy, items: MessageBatch
    ) -> set[AggregateKindAndId]:
        """Lock and load the aggregates in the order of their ids; return the skipped ones."""
        max_attempts = self._component.settings.max_attempts
        commands = [
            item.command
            for item in items
            # Loading its aggregate may be what has crashed the processes.
            if item.command and not decisions.has_crashed_too_often(item, max_attempts)
        ]
        return dispatcher.lock(
            commands, wait=policy.waits_for_aggregates, skipped_kinds=policy.locked_kinds
        )

    def _read_inbox_and_wait_lists(self, locked: Locked, now: datetime) -> WaitLists:
        """Read the batch's inbox entries, and return the wait lists of its aggregates."""
        batch = self._batch
        command_ids = {item.command_id for item in locked.items if item.command_id}
        keys = {key for item in locked.items if (key := wait_list_key(self._component, item))}
        row_ids = [item.row.id for item in locked.items if item.row]
        # One round trip finds the lists that have other rows, and loads `batch.inbox`.
        keys_with_list = batch.waiting.find_lists_and_read_inbox(
            keys, now, batch.inbox, command_ids, ignored_row_ids=row_ids
        )
        heads = batch.list_heads(keys_with_list, row_ids, now) if keys_with_list else {}
        locked_commands = self._shared.locked_commands
        return WaitLists(
            self._component, batch.waiting, heads, locked.locked_by_others, locked_commands, now
        )

    # Parts of `settle`

    def _create_settlement(self, read: Read, failure_log: FailureLog) -> Settlement:
        batch = self._batch
        component = self._component
        activity = self._shared.activity
        dispatcher = read.locked.dispatcher
        recorder = Recorder(batch, component)
        runner = Runner(batch, component, dispatcher, recorder, self._observer)
        failures = Failures(batch, component, recorder, read.wait_lists, failure_log, activity)
        waits = Waits(batch, recorder, read.wait_lists, failure_log, activity)
        return Settlement(batch, recorder, runner, failures, waits, self._observer)

    def _divide(self, read: Read) -> Segmenter | None:
        """Prepare the segments, if several handlers may run."""
        mode = self._mode
        if not (isinstance(mode, RunHandlers) and read.locked.has_several):
            return None
        self._batch.require_proofs(self._shared.catalogue)
        self._batch.segment.note_locks()
        dispatcher = read.locked.dispatcher
        load = partial(self._lock_aggregates, dispatcher, mode.lock_policy)
        forecasts = self._shared.planner.forecasts
        return Segmenter(self._batch, dispatcher, read.items, self._plan, forecasts, load)

    def _within_limits(self, read: Read, failure_log: FailureLog) -> Iterator[DecodedMessage]:
        """Yield the commands until the batch's time is up, or too many of them have failed."""
        shared = self._shared
        deadline = monotonic() + shared.max_seconds
        for item in read.items:
            shared.heartbeat()
            shared.running.begin(item.command_id)
            yield item
            if monotonic() > deadline or len(failure_log.errors) >= MAX_FAILURES_PER_BATCH:
                return

    def _sentry_scope(self, item: DecodedMessage) -> AbstractContextManager[None]:
        if isinstance(self._mode, RunHandlers):
            return self._shared.sentry_scopes.begin(item.command_id)
        return self._shared.sentry_scopes.resume(item.command_id)

    def _decide(self, item: DecodedMessage, read: Read) -> tuple[InboxEntry | None, Decision]:
        """Return a command's inbox entry, and the decision about the command."""
        inbox = self._batch.inbox
        entry = inbox.get(item.command_id)
        if entry and replaces_failed_event(item, entry, inbox, self._component.codec):
            inbox.discard(entry.command_id)
            entry = None
        decision = self._mode.decide(item, entry, read.wait_lists.state_of(item), read.context)
        return entry, decision

    def _log_settled(self, item: DecodedMessage, result: CommandResult) -> None:
        if self._logs_commands:
            log.debug(**command_log_line(self._component, item, "command settled", ending=result))

    def _watch_holders(self, wait_lists: WaitLists) -> None:
        """Find out whether the rows that commands have long been waiting for are busy."""
        skipped = wait_lists.watched
        if skipped and isinstance(self._mode, RunHandlers):
            kinds = self._mode.lock_policy.locked_kinds
            watch_holders(
                self._component, self._batch, skipped, kinds, self._shared.locked_commands
            )

    # Parts of `commit`

    def _note_commit(self, written: Settled) -> None:
        """Forget what was known of the ended commands, and tell the planner."""
        shared = self._shared
        settled = written.result.settled
        for item, result in settled if shared.locked_commands else ():
            if item.row and result != RETRYING:
                shared.locked_commands.forget(item.command_id)
        row_ids = {item.row.id for item, _ in settled if item.row}
        shared.activity.crash_counts.forget(row_ids - written.settlement.waits.kept_row_ids)
        is_light = self._batch.segment.savepoints is Savepoints.LIGHT
        needed_light = is_light and self._batch.needed_savepoints
        shared.planner.note_commit(len(settled), needed_savepoints=needed_light)
        if isinstance(self._mode, RunHandlers):
            self._teach_forecasts([item for item, _ in settled])

    def _teach_forecasts(self, items: MessageBatch) -> None:
        forecasts = self._shared.planner.forecasts
        if self._segmenter is None and self._batch.find_reason_to_commit_alone() is None:
            # These verdicts keep a type from the proof, so it gets another chance after a while.
            for item in items:
                forecasts.count_command(item, [Verdict.COMMITS_ALONE, Verdict.SEES_TIME])
        forecasts.note_commit(items, has_room_for_twice=self._meter.has_room_for_twice)

    def _report_commit(self, written: Settled) -> None:
        """Write the log lines that had to wait for the commit."""
        failure_log = written.failure_log
        failure_log.write()
        self._shared.unreported_errors.extend(failure_log.errors)
        failure_log.errors.clear()  # Their tracebacks would keep the batch in a cycle.


def _lock_waiting_rows(batch: Batch, items: MessageBatch) -> tuple[MessageBatch, MessageBatch]:
    """Lock the rows of waiting commands; return the commands to settle, and the skipped ones.

    A command is in neither if it has been moved, cancelled or settled since its row was read.
    """
    row_ids = [item.row.id for item in items if item.row]
    if not row_ids:
        return items, ()
    locks = batch.waiting.lock(row_ids)

    def is_locked_as_read(row: WaitingCommand) -> bool:
        return row.id in locks.locked and not row.was_moved(locks.locked[row.id])

    to_settle = [item for item in items if item.row is None or is_locked_as_read(item.row)]
    skipped = [item for item in items if item.row and item.row.id in locks.held_by_others]
    return to_settle, skipped


def _lock_incoming_rows(batch: Batch, items: MessageBatch) -> MessageBatch:
    """Lock the rows of incoming commands, and have those ignored whose rows are gone.

    Such a command was erased, or was settled by a transaction whose commit seemed to fail.
    """
    row_ids = [item.incoming.id for item in items if item.incoming]
    if not row_ids:
        return items
    gone_ids = set(row_ids) - batch.incoming.lock(row_ids)
    return [
        item._replace(command=None, error=None)
        if item.incoming and item.incoming.id in gone_ids
        else item
        for item in items
    ]


def _lock_rows_of_duplicates(
    batch: Batch, items: MessageBatch
) -> tuple[MessageBatch, MessageBatch]:
    """Lock the rows in which duplicates of waiting commands will store their `reply_to`.

    Return the commands to settle, and the duplicates whose rows others have locked.
    """
    asking = (item for item in items if item.message.reply_to and item.row is None)
    entries = (batch.inbox.get(item.command_id) for item in asking)
    command_ids = {entry.command_id for entry in entries if entry and entry.status == RETRYING}
    held_ids = batch.waiting.lock_commands(command_ids) if command_ids else None
    if not held_ids:
        return items, ()

    def is_blocked(item: DecodedMessage) -> bool:
        return item.command_id in held_ids and item.incoming is None

    return list(filterfalse(is_blocked, items)), list(filter(is_blocked, items))


def build_result(
    read: Read,
    settlement: Settlement,
    settled: Sequence[tuple[DecodedMessage, CommandResult]],
    unfinished: MessageBatch,
) -> BatchResult:
    locked = read.locked
    return BatchResult(
        settled,
        unfinished=unfinished,
        skipped_rows=locked.skipped_rows,
        blocked_duplicates=read.blocked_duplicates,
        joined_ready_lists=read.wait_lists.joined_ready_lists,
        met_long_lock=settlement.waits.met_long_lock,
        left_to_other_shards=settlement.runner.left_to_other_shards,
        waited_seconds=locked.waited_seconds,
    )


def _new_commands(result: BatchResult) -> MessageBatch:
    """Return the valid commands that have got an inbox entry of their own.

    A callback's message that has failed is left out: its own dead letter would pass for a repeat.
    """
    return [
        item
        for item, ending in result.settled
        if item.command
        and ending not in (DUPLICATE, DEAD)
        and not (ending == FAILED and item.message.callback_command)
    ]


def _build_context(component: Component, now: datetime) -> BatchContext:
    return BatchContext(
        now,
        component.settings.max_attempts,
        component.settings.keeps_order,
        component.why_not_allowed,
        component.codec.internal_command_types,
        foreign_reference_finder(component),
    )


def command_span(component: Component, item: DecodedMessage) -> AbstractContextManager[object]:
    tracing = component.tracing
    if not tracing.is_enabled:  # Even an empty span takes time.
        return _NO_SPAN
    queue = component.settings.command_queue
    return tracing.command_span(queue, item.message.headers, item.message.message_id)


def showing_commands(shared: Shared, batch: MessageBatch) -> AbstractContextManager[None]:
    """Let other threads describe the command of a batch that is running in the block."""
    component = shared.component

    def describe() -> CommandDetails:
        command_id = shared.running.command_id
        item = next((each for each in batch if each.command_id == command_id), None)
        if item is None:
            return CommandDetails()
        owner = component.aggregate_for(item.command)
        aggregate_id = component.aggregate_id(item.command)
        if owner is None or aggregate_id is None:
            return CommandDetails(item.message.type)
        return CommandDetails(item.message.type, owner.name, str(aggregate_id))

    return shared.running.showing(describe)
