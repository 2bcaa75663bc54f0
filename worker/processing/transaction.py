"""The five steps of a batch's transaction: lock, read, settle, write and commit."""

from collections import Counter, deque
from collections.abc import Iterator, Sequence, Set
from contextlib import AbstractContextManager, nullcontext
from dataclasses import dataclass, field
from datetime import datetime
from functools import cached_property, partial
from itertools import filterfalse
from logging import DEBUG
from time import monotonic
from uuid import UUID

from persistence.batches.batch import Batch
from persistence.batches.proof.catalogue import Catalogue
from persistence.batches.segment import Savepoints
from persistence.batches.service_segment import ServiceSegment
from persistence.inbox.results import RETRYING, CommandResult
from persistence.waiting.kinds import WaitingCommand
from worker.component import Component
from worker.definition.entry import AggregateKindAndId
from worker.dispatch import Dispatcher, Heartbeat
from worker.processing import decisions
from worker.processing.decisions import (
    BatchContext,
    Decide,
    decide_command,
)
from worker.processing.decoding import DecodedMessage, MessageBatch
from worker.processing.failing import Failures
from worker.processing.locks.busy_rows import wait_for_busy_row, watch_holders
from worker.processing.locks.lock_policy import (
    LockPolicy,
)
from worker.processing.locks.locked_commands import LockedCommands
from worker.processing.locks.service_locks import ServiceLocks
from worker.processing.log_lines import FailureLog, command_log_line
from worker.processing.mistakes import MistakeReporter
from worker.processing.ownership import foreign_reference_finder
from worker.processing.recorder import Observer, Recorder
from worker.processing.repetition import Plan, Planner, Segmenter
from worker.processing.running import Runner
from worker.processing.settlement import Settlement
from worker.processing.translation import replaces_failed_event
from worker.processing.wait_lists import WaitLists, wait_list_key
from worker.processing.waiting import Waits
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
    """

    decide: Decide
    lock_timeout: float | None = None


Mode = RunHandlers | RecordOnly


@dataclass
class Shared:
    """What all transactions of a `Processor` share. That class describes most of it.

    Attributes:
        planner: Knows and learns which shortcuts are safe.
        catalogue: The facts about tables that proofs use.
        max_seconds: After this time, a batch begins no further command.
    """

    component: Component
    activity: Activity
    heartbeat: Heartbeat
    mistakes: MistakeReporter
    planner: Planner
    catalogue: Catalogue
    locked_commands: LockedCommands
    unreported_errors: deque[FailedAttempt]
    max_seconds: float


class BatchTransaction:
    """The transaction of one batch. Call each of its five steps once, in their order.

    Args:
        shared: What outlives the transaction.
        batch: The unit of work, in which nothing has been done yet.
        items: The commands.
        mode: What is done with them.
        plan: Which shortcuts their handlers take.
    """

    # The steps set these for those that follow.
    _dispatcher: Dispatcher
    _locked_at: float
    _wait_lists: WaitLists
    _context: BatchContext
    _settlement: Settlement

    def __init__(
        self, shared: Shared, batch: Batch, items: MessageBatch, mode: Mode, plan: Plan
    ) -> None:
        self._shared = shared
        self._component = shared.component
        self._batch = batch
        self._mode = mode
        self._plan = plan
        self._observer = mode.observer if isinstance(mode, RunHandlers) else None
        self._has_several = len(items) > 1
        self._items = items  # Commands leave it if their rows cannot be locked.
        self._locked_by_others: Set[AggregateKindAndId] = frozenset()
        self._skipped_rows: MessageBatch = ()
        self._blocked_duplicates: MessageBatch = ()
        self._settled: list[tuple[DecodedMessage, CommandResult]] = []
        self._waited_seconds = 0.0
        self._failure_log = FailureLog(shared.component)
        self._service_locks: ServiceLocks | None = None

    def lock(self) -> None:
        """Lock and load the aggregates, then lock the rows of waiting and incoming commands."""
        match self._mode:
            case RunHandlers(lock_policy=policy):
                self._batch.segment.savepoints = self._plan.savepoints
                self._wait_if_busy(policy)  # first, since the project's factories may take locks
                self._prepare_services(policy)
                self._create_handlers()
                if policy.timeout:
                    self._batch.transaction.set_lock_timeout(policy.timeout)
                self._locked_by_others = self._lock_aggregates(self._items, policy)
            case RecordOnly(lock_timeout=timeout):
                if timeout:
                    self._batch.transaction.set_lock_timeout(timeout)
                self._create_handlers()  # They tell the versions of rejected commands.
        self._locked_at = monotonic()
        items, self._skipped_rows = _lock_waiting_rows(self._batch, self._items)
        self._items = _lock_incoming_rows(self._batch, items)

    def read(self) -> None:
        """Read the inbox and the wait lists, which now show what the locks' holders committed."""
        now = self._batch.fix_time()
        self._wait_lists = self._read_inbox_and_wait_lists(now)
        self._items, self._blocked_duplicates = _lock_rows_of_duplicates(self._batch, self._items)
        self._context = _build_context(self._component, now)

    def settle(self) -> None:
        """Decide about each command and carry that out, as far as the batch's limits allow."""
        activity = self._shared.activity
        self._settlement = self._create_settlement()
        segmenter = self._divide()
        is_logged = self._observer is None and log.is_enabled_for(DEBUG)
        with showing_commands(self._component, activity, self._items):
            for position, item in enumerate(self._within_limits()):
                if segmenter:
                    segmenter.begin_command(position)  # may write what earlier commands have done
                with self._command_span(item):
                    result = self._settle_command(item)
                if segmenter:
                    segmenter.end_command(position)
                self._settled.append((item, result))
                if is_logged:
                    self._log_settled(item, result)
        if self._service_locks:
            self._service_locks.end()
            self._waited_seconds += self._service_locks.waited_seconds
        self._watch_holders()

    def write(self) -> None:
        """Write the aggregates, the inbox, the outbox, waiting commands and dead letters."""
        self._batch.incoming.delete(item.incoming.id for item, _ in self._settled if item.incoming)
        with self._settlement.runner.checking_follow_up_ids():
            self._batch.write()
        if self._settlement.waits.met_lock:
            self._shared.activity.note_lock_wait(self._locked_at)

    def commit(self) -> BatchResult:
        """Commit, unless this is a dry run, and return what has become of the commands."""
        if not isinstance(self._mode, DryRun):
            started_at = monotonic()
            self._batch.commit()
            self._waited_seconds += min(monotonic() - started_at, MAX_COMMIT_QUEUE_SECONDS)
            self._note_commit()
            self._report_commit()
        return BatchResult(
            self._settled,
            unfinished=self._items[len(self._settled) :],
            skipped_rows=self._skipped_rows,
            blocked_duplicates=self._blocked_duplicates,
            joined_ready_lists=self._wait_lists.joined_ready_lists,
            next_due_at=self._batch.waiting.next_due_at,
            met_long_lock=self._settlement.waits.met_long_lock,
            left_to_other_shards=self._settlement.runner.left_to_other_shards,
            waited_seconds=self._waited_seconds,
        )

    # Parts of `lock` and `read`

    def _wait_if_busy(self, policy: LockPolicy) -> None:
        if policy.busy_row:
            started_at = monotonic()
            wait_for_busy_row(self._component, self._batch, policy.busy_row, self._items[0].command)
            self._waited_seconds += monotonic() - started_at

    def _prepare_services(self, policy: LockPolicy) -> None:
        service_commands = self._component.definition.service_commands
        if not service_commands:
            return
        locked_commands = self._shared.locked_commands
        self._service_locks = ServiceLocks(self._component, self._batch, policy, locked_commands)
        # One command has no `Segmenter`, so that no factory is called twice for it.
        if len(self._items) == 1 and type(self._items[0].command) in service_commands:
            self._batch.begin_next_segment(ServiceSegment)

    def _create_handlers(self) -> None:
        self._dispatcher = self._component.handlers(self._batch, self._shared.heartbeat)

    def _lock_aggregates(self, items: MessageBatch, policy: LockPolicy) -> set[AggregateKindAndId]:
        """Lock and load the aggregates in the order of their ids; return the skipped ones."""
        max_attempts = self._component.settings.max_attempts
        commands = [
            item.command
            for item in items
            # Loading its aggregate may be what has crashed the processes.
            if item.command and not decisions.has_crashed_too_often(item, max_attempts)
        ]
        return self._dispatcher.lock(
            commands, wait=policy.waits_for_aggregates, skipped_kinds=policy.locked_kinds
        )

    def _read_inbox_and_wait_lists(self, now: datetime) -> WaitLists:
        """Read the batch's inbox entries, and return the wait lists of its aggregates."""
        batch = self._batch
        command_ids = {item.command_id for item in self._items if item.command_id}
        keys = {key for item in self._items if (key := wait_list_key(self._component, item))}
        row_ids = [item.row.id for item in self._items if item.row]
        # One round trip finds the lists that have other rows, and loads `batch.inbox`.
        keys_with_list = batch.waiting.find_lists_and_read_inbox(
            keys, now, batch.inbox, command_ids, ignored_row_ids=row_ids
        )
        heads = batch.list_heads(keys_with_list, row_ids, now) if keys_with_list else {}
        locked_commands = self._shared.locked_commands
        return WaitLists(
            self._component, batch.waiting, heads, self._locked_by_others, locked_commands, now
        )

    # Parts of `settle`

    def _create_settlement(self) -> Settlement:
        batch, component, activity = self._batch, self._component, self._shared.activity
        recorder = Recorder(batch, component)
        runner = Runner(
            batch, component, self._dispatcher, recorder, self._service_locks, self._observer
        )
        failures = Failures(
            batch, component, recorder, self._wait_lists, self._failure_log, activity
        )
        waits = Waits(
            batch, recorder, self._wait_lists, self._failure_log, activity, self._service_locks
        )
        return Settlement(batch, recorder, runner, failures, waits, self._observer)

    def _divide(self) -> Segmenter | None:
        """Prepare the segments, if several handlers may run."""
        mode = self._mode
        if not (isinstance(mode, RunHandlers) and self._has_several):
            return None
        if self._plan.savepoints is not Savepoints.FULL:
            self._batch.require_proofs(self._shared.catalogue)
        self._batch.segment.note_locks()
        load = partial(self._lock_aggregates, policy=mode.lock_policy)
        planner = self._shared.planner
        return Segmenter(self._batch, self._dispatcher, self._items, self._plan, planner, load)

    def _within_limits(self) -> Iterator[DecodedMessage]:
        """Yield the commands until the batch's time is up, or too many of them have failed."""
        shared = self._shared
        errors = self._failure_log.errors
        deadline = monotonic() + shared.max_seconds
        for item in self._items:
            shared.heartbeat()
            shared.activity.begin_command(item.command_id)
            yield item
            if self._service_locks:
                deadline = min(deadline, self._service_locks.ends_at)
            if monotonic() > deadline or len(errors) >= MAX_FAILURES_PER_BATCH:
                return

    def _command_span(self, item: DecodedMessage) -> AbstractContextManager[object]:
        tracing = self._component.tracing
        if not tracing.is_enabled:  # Even an empty span takes time.
            return _NO_SPAN
        queue = self._component.settings.command_queue
        return tracing.command_span(queue, item.message.headers, item.message.message_id)

    def _settle_command(self, item: DecodedMessage) -> CommandResult:
        inbox = self._batch.inbox
        entry = inbox.get(item.command_id)
        if entry and replaces_failed_event(item, entry, inbox, self._component.codec):
            inbox.discard(entry.command_id)
            entry = None
        decision = self._mode.decide(item, entry, self._wait_lists.state_of(item), self._context)
        return self._settlement.carry_out(item, entry, decision)  # may call the handler

    def _log_settled(self, item: DecodedMessage, result: CommandResult) -> None:
        log.debug(**command_log_line(self._component, item, "command settled", ending=result))

    def _watch_holders(self) -> None:
        """Find out whether the rows that commands have long been waiting for are busy."""
        skipped = self._wait_lists.watched
        if skipped and isinstance(self._mode, RunHandlers):
            kinds = self._mode.lock_policy.locked_kinds
            watch_holders(
                self._component, self._batch, skipped, kinds, self._shared.locked_commands
            )

    # Parts of `commit`

    def _note_commit(self) -> None:
        """Forget what was known of the ended commands, and tell the planner."""
        shared = self._shared
        for item, result in self._settled if shared.locked_commands else ():
            if item.row and result != RETRYING:
                shared.locked_commands.forget(item.command_id)
        row_ids = {item.row.id for item, _ in self._settled if item.row}
        shared.activity.crash_counts.forget(row_ids - self._settlement.waits.kept_row_ids)
        needed_light = (
            self._batch.needed_savepoints and self._batch.segment.savepoints is Savepoints.LIGHT
        )
        shared.planner.note_commit(len(self._settled), needed_savepoints=needed_light)

    def _report_commit(self) -> None:
        """Write the log lines and warnings that had to wait for the commit."""
        failure_log = self._failure_log
        failure_log.write()
        self._shared.mistakes.report(self._settlement.runner.advices)
        self._shared.unreported_errors.extend(failure_log.errors)
        failure_log.errors.clear()  # Their tracebacks would keep the batch in a cycle.
        for lost in self._batch.lost_parts:
            log.warning("a changed value lost parts that its class does not know", **lost._asdict())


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


def _build_context(component: Component, now: datetime) -> BatchContext:
    return BatchContext(
        now,
        component.settings.max_attempts,
        component.settings.keeps_order,
        component.why_not_allowed,
        component.codec.internal_command_types,
        foreign_reference_finder(component),
    )


def showing_commands(
    component: Component, activity: Activity, batch: MessageBatch
) -> AbstractContextManager[None]:
    """Let other threads describe the command of a batch that is running in the block."""

    def describe() -> CommandDetails:
        command_id = activity.command
        item = next((each for each in batch if each.command_id == command_id), None)
        if item is None:
            return CommandDetails()
        owner = component.aggregate_for(item.command)
        aggregate_id = component.aggregate_id(item.command)
        if owner is None or aggregate_id is None:
            return CommandDetails(item.message.type)
        return CommandDetails(item.message.type, owner.name, str(aggregate_id))

    return activity.running_commands(describe)
