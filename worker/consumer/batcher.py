"""Forms each batch from the queue or the table of waiting commands, and acknowledges it.

A batch has either new commands or *waiting* ones, which are rows of the table. While both sources
have work, each gets half of the time. Commands of either kind are *pending* while they are in
memory and not yet settled.

`recovery.py` decides what follows a failed batch, and this module carries that out.
"""

from dataclasses import dataclass
from datetime import timedelta
from math import inf
from time import monotonic
from typing import NoReturn
from uuid import UUID

from persistence.engine.errors import (
    DatabaseUnavailable,
    LockTimeout,
    PersistenceError,
    RowStillBusy,
    StatementTimeout,
    TransactionConflict,
)
from persistence.engine.server import is_any_table_locked
from persistence.inbox.results import RETRYING
from persistence.waiting.kinds import Reason
from persistence.write_probe import check_database_writable
from worker.component import Component
from worker.consumer.pending import BatchSizer, BlockedDuplicates, Deliveries, PendingCommands
from worker.processing import decisions, recovery
from worker.processing.decoding import DecodedMessage, MessageBatch
from worker.processing.headers import read_schema_version
from worker.processing.locks.lock_policy import LockPolicy, LongLocks
from worker.processing.locks.locked_commands import BusyRow
from worker.processing.processor import Processor
from worker.processing.recovery import DatabaseState
from worker.processing.scheduler import Scheduler
from worker.processing.transaction import BatchResult
from worker.runtime.logs.logger import log

# A new command waits for about so long while waiting ones are due.
WAITING_COMMAND_BATCH_TARGET_SECONDS = 0.2
# A batch of waiting commands that takes longer than this has probably waited for a lock.
SLOW_BATCH_SECONDS = 2 * WAITING_COMMAND_BATCH_TARGET_SECONDS
# The server cancels our statements at 0.9 of the deadline, so an earlier end has another cause.
EARLY_FAILURE_FRACTION_OF_DB_TIMEOUT = 0.8


@dataclass
class _LongWaits:
    """The state of the batches since they began to wait long for a lock.

    Attributes:
        are_shared: Waiting commands have got their lock, so further ones may queue together.
        fastest_seconds: The time of the fastest batch that has ended a command.
    """

    are_shared: bool = False
    fastest_seconds: float = inf

    def note_batch(self, seconds: float) -> None:
        self.fastest_seconds = min(self.fastest_seconds, seconds)

    def has_queued(self, waiting_batch: MessageBatch) -> bool:
        """Guess whether a lock has taken the time of a batch, and not the work of its commands."""
        were_all_slow = self.fastest_seconds > SLOW_BATCH_SECONDS
        return were_all_slow or any(map(_has_met_timeout, waiting_batch))


class Batcher:
    """Chooses the commands of each batch, has the processor apply them, and acknowledges them.

    Args:
        component: The component whose commands these are.
        processor: Runs the transactions.
        deliveries: The source of new commands.
        scheduler: The source of waiting commands. It learns what each batch has done to wait lists.
        sizer: Chooses the size of batches of new commands. It outlives the subscription.
        locks: The long locks that were met. They outlive the subscription, too.
        takes_waiting_commands: False if another batcher takes them from the same scheduler.

    Attributes:
        batch_for_dry_run: After an outage, the commands that show by a dry run that it is over.
    """

    def __init__(
        self,
        component: Component,
        processor: Processor,
        deliveries: Deliveries,
        scheduler: Scheduler,
        sizer: BatchSizer,
        locks: LongLocks,
        *,
        takes_waiting_commands: bool = True,
    ) -> None:
        settings = component.settings
        self._component = component
        self._processor = processor
        self._deliveries = deliveries
        self._scheduler = scheduler
        self._takes_waiting_commands = takes_waiting_commands
        self._locks = locks
        self._locked_commands = processor.locked_commands
        self._busy_row: BusyRow | None = None  # if the pending waiting commands are for one
        self._long_waits = _LongWaits()
        self._early_end_seconds = EARLY_FAILURE_FRACTION_OF_DB_TIMEOUT * settings.database_deadline
        self._max_seconds_of_failure = settings.batch_seconds
        slow_command_ids: set[UUID | None] = set()
        waiting_seconds = min(WAITING_COMMAND_BATCH_TARGET_SECONDS, settings.batch_seconds)
        waiting_sizer = BatchSizer(settings.batch_size, waiting_seconds)
        self._from_queue = PendingCommands(sizer, slow_command_ids)
        self._from_waiting = PendingCommands(waiting_sizer, slow_command_ids)
        self._blocked_duplicates = BlockedDuplicates()
        self._recovering: PendingCommands | None = None
        self._waiting_lead_seconds = 0.0  # how much more time they have had than the queue
        self._tried = recovery.RecoveryState()
        self.batch_for_dry_run: MessageBatch = ()

    @property
    def unsettled(self) -> bool:
        """Whether commands have been delivered or taken that are not settled yet."""
        return self._has_pending_commands or bool(self._deliveries or self._blocked_duplicates)

    @property
    def seconds_until_work(self) -> float:
        """The seconds for which the consumer may sleep before another batch has to run."""
        policy = self._locks.policy()
        if self._from_waiting or self._queue_has_work(policy):
            return 0.0
        waits = [
            self._scheduler.seconds_until_work if self._takes_waiting_commands else inf,
            self._deliveries.seconds_until_poll,
            self._blocked_duplicates.seconds_until_retry,
        ]
        if self._from_queue:
            waits.append(self._locks.seconds_until_table_retry())
        return min(waits)

    @property
    def is_blocked_by_locked_tables(self) -> bool:
        """Whether there are new commands, and all of them need a table that is locked."""
        return bool(self._from_queue) and not self._queue_has_work(self._locks.policy())

    @property
    def _has_pending_commands(self) -> bool:
        return bool(self._from_queue or self._from_waiting)

    def stop(self) -> None:
        """Stop taking waiting and incoming commands, for a shutdown. They stay in their tables."""
        self._scheduler.stop()
        self._deliveries.stop()
        self._from_waiting.clear()

    def step(self) -> BatchResult:
        """Apply the next batch, and acknowledge it.

        The result lists only what was committed. Other commands stay pending for a later step.

        Raises:
            PersistenceError: There is an outage. All commands are kept for the next step.
        """
        if self._tried.database is DatabaseState.UNAVAILABLE:
            check_database_writable(self._component.database)
            self._tried = recovery.after_test_write(self._tried)
        self._scheduler.begin()
        self._deliveries.poll_if_due()
        self._from_queue.extend(self._blocked_duplicates.take_due())
        policy = self._locks.policy()
        if not policy.waits_long:
            self._long_waits = _LongWaits()
        pending = self._choose_pending(policy)
        if pending is None:
            return BatchResult()
        # Wait lists that have just grown are served before new commands, or they would never empty.
        # That counts as time of the queue.
        is_time_of_waiting = pending is self._from_waiting and not self._scheduler.owes_rows
        started_at = monotonic()
        result = BatchResult()
        try:
            take = self._take_new if pending is self._from_queue else self._take_waiting
            batch = take(policy)
            if batch and pending is self._from_waiting and self._busy_row:
                result = self._apply_with_busy_row(batch, policy, self._busy_row)
            elif batch:
                result = self._apply(pending, batch, policy)
        finally:  # A failure counts too, or a source that keeps failing would keep its turn.
            seconds = monotonic() - started_at
            if not result:  # But a timeout must not give the other source a long turn.
                seconds = min(seconds, self._max_seconds_of_failure)
            self._waiting_lead_seconds += seconds if is_time_of_waiting else -seconds
        return result

    # Choosing the next batch

    def _choose_pending(self, policy: LockPolicy) -> PendingCommands | None:
        queue_has_work = self._queue_has_work(policy)
        may_be_due = self._takes_waiting_commands and self._scheduler.seconds_until_work == 0
        waiting_has_work = bool(self._from_waiting) or may_be_due
        if not (queue_has_work and waiting_has_work):
            self._waiting_lead_seconds = 0.0  # Time that one source does not need is not saved up.
            if queue_has_work:
                return self._from_queue
            return self._from_waiting if waiting_has_work else None
        if self._recovering:  # A recovery is not interrupted while it has commands left.
            return self._recovering
        if self._deliveries.is_urgent:
            return self._from_queue
        if self._scheduler.owes_rows or self._waiting_lead_seconds < 0:
            return self._from_waiting
        return self._from_queue

    def _queue_has_work(self, policy: LockPolicy) -> bool:
        if self._deliveries:
            return True
        return any(not self._is_command_table_locked(item, policy) for item in self._from_queue)

    def _is_command_table_locked(self, item: DecodedMessage, policy: LockPolicy) -> bool:
        """Tell whether the table of a new command's own aggregate is locked.

        Such a command stays unacknowledged, so that the backlog stays in the queue. An incoming
        command becomes a waiting one instead, because all later rows would wait for it.
        """
        if not policy.locked_kinds or item.incoming:
            return False
        # By the type: a message of which its class made no command must keep its place, too.
        version = read_schema_version(item.message.headers) or 1
        owner = self._component.aggregate_for_type(item.message.type or "", version)
        return owner is not None and owner.name in policy.locked_kinds

    def _take_new(self, policy: LockPolicy) -> MessageBatch:
        pending = self._from_queue
        if policy.locked_kinds:
            pending.extend(self._deliveries.take(pending.sizer.size))
            return pending.next_batch(lambda item: self._is_command_table_locked(item, policy))
        if not pending:
            pending.extend(self._deliveries.take(pending.sizer.size))
        return pending.next_batch()

    def _take_waiting(self, policy: LockPolicy) -> MessageBatch:
        pending = self._from_waiting
        self._processor.lower_crash_counts()  # A count that is left would look like a crash.
        if self._scheduler.owes_rows and not self._busy_row:
            pending.clear()  # They are still in the table, and may be among the owed rows.
        if not pending:
            pending.extend(self._read_waiting(pending.sizer.size))
        if self._long_waits.are_shared and not self._busy_row:  # One wait serves them all.
            return pending.next_batch()
        # If the lock stays, a batch would hold many aggregates, and each part would wait again.
        return pending.next_batch(runs_alone=_has_met_timeout)

    def _read_waiting(self, limit: int) -> MessageBatch:
        # Busy rows and all other waiting commands take turns.
        self._busy_row = None if self._busy_row else self._locked_commands.take_busy_row()
        if self._busy_row:
            return self._scheduler.take_list(self._busy_row.list_key, limit)
        if self._scheduler.owes_rows:
            return self._scheduler.take_owed(limit)
        return self._scheduler.take_due(limit)

    # Running it

    def _apply(
        self, pending: PendingCommands, batch: MessageBatch, policy: LockPolicy
    ) -> BatchResult:
        started_at = monotonic()
        try:
            if batch[0].is_suspected_poison:
                result = self._defer_suspects(batch)
            else:
                result = self._processor.apply(batch, policy)
        except PersistenceError as error:
            return self._recover(pending, batch, policy, error, monotonic() - started_at)
        seconds = monotonic() - started_at
        if policy.waits_long and _has_ended_commands(result):
            self._long_waits.note_batch(seconds)
        may_have_queued = policy.waits_long and pending is self._from_waiting
        if may_have_queued and self._long_waits.has_queued(batch):
            self._note_long_wait(result, seconds)
        else:
            self._note_duration(pending, result, seconds)
        self._acknowledge_and_note(pending, result)
        self._tried = recovery.after_commit(
            self._tried, has_pending_commands=self._has_pending_commands
        )
        return result

    def _note_long_wait(self, result: BatchResult, seconds: float) -> None:
        """Note a batch of waiting commands that has queued for their lock."""
        self._locks.note_commit(seconds)
        if _has_ended_commands(result):
            self._long_waits.are_shared = True
            # Such batches are to be short, but fewer commands would queue just as long.
            self._from_waiting.sizer.note_duration(len(result.settled), seconds=0.0)

    def _note_duration(self, pending: PendingCommands, result: BatchResult, seconds: float) -> None:
        # Neither the usual time of waiting commands nor that of a busy row prolongs long waits.
        is_slow = seconds > SLOW_BATCH_SECONDS and not self._busy_row
        if pending is self._from_queue or is_slow:
            self._locks.note_commit(seconds)
        if result:
            pending.sizer.note_duration(len(result.settled), seconds - result.waited_seconds)

    def _apply_with_busy_row(
        self, batch: MessageBatch, policy: LockPolicy, row: BusyRow
    ) -> BatchResult:
        """Apply waiting commands of one list, after a longer wait for the row that they need."""
        started_at = monotonic()
        result = self._apply(self._from_waiting, batch, policy.waiting_for(row))
        if result or result.skipped_rows:
            self._from_waiting.clear()  # The rest stays in the table, until its next turn.
        if result and not result.counts[RETRYING]:
            self._locked_commands.note_wait(row, monotonic() - started_at)
        return result

    def _defer_suspects(self, batch: MessageBatch) -> BatchResult:
        """Store messages that have returned to the queue twice, before any is applied again.

        So none reaches the queue's delivery limit, and crash counts can find the one at fault.
        """
        log.warning(
            "stored redelivered commands that may have crashed a consumer", commands=len(batch)
        )
        wait = decisions.wait_as_suspected_poison(self._component.database.now())
        return self._processor.defer(batch, wait)

    def _acknowledge_and_note(self, pending: PendingCommands, result: BatchResult) -> None:
        """Acknowledge a committed batch's messages; update the scheduler and the known locks."""
        if pending is self._from_queue:
            self._deliveries.acknowledge([item for item, _ in result.settled])
            self._blocked_duplicates.add(result.blocked_duplicates)
        pending.put_back(result.unfinished)
        self._scheduler.note_result(result)
        if result.met_long_lock:
            self._locks.note_long_lock()
        self._recovering = None
        self.batch_for_dry_run = ()

    # When it fails

    def _recover(
        self,
        pending: PendingCommands,
        batch: MessageBatch,
        policy: LockPolicy,
        error: PersistenceError,
        seconds: float,
    ) -> BatchResult:
        if policy.busy_row and isinstance(error, TransactionConflict):
            self._locked_commands.note_vain_wait(policy.busy_row, seconds)
        elif isinstance(error, LockTimeout):
            self._locks.note_timeout()
        if isinstance(error, RowStillBusy):
            pending.clear()  # They are still in the table.
            return BatchResult()
        failed = recovery.FailedBatch(
            error,
            size=len(batch),
            has_waiting_commands=pending is self._from_waiting,
            waited_for_locks=policy.waits,
            ended_before_deadline=seconds < self._early_end_seconds,
        )
        decision, self._tried = recovery.decide(failed, self._tried)
        self._recovering = pending
        match decision:
            case recovery.Defer():
                return self._defer(pending, batch, decision.error)
            case recovery.FailCommand():
                return self._fail_attempt(pending, batch, decision.error)
            case recovery.Outage(error=LockTimeout()) if self._locks.try_long_waits():
                pending.put_back(batch)
                self._tried = recovery.RecoveryState()
            case recovery.Outage(error=LockTimeout()) if self._are_only_rows_locked():
                self._tried = recovery.RecoveryState()
                return self._defer(pending, batch, decision.error)
            case recovery.Outage():
                pending.put_back(batch)
                self._raise_outage(decision.error, batch if decision.needs_dry_run else ())
            case recovery.RepeatWithoutWaiting(locked_kind=str(kind)):
                pending.put_back(batch)
                self._skip_locked_table(kind, error)
            case recovery.Repeat():
                pending.put_back(batch)
            case recovery.Split(was_too_slow=True):
                pending.put_back(batch)
                pending.sizer.split_into_parts(len(batch), seconds)
            case recovery.Split():
                pending.put_back(batch)
                pending.sizer.halve(len(batch))
        return BatchResult()

    def _are_only_rows_locked(self) -> bool:
        try:
            return not is_any_table_locked(self._component.database)
        except PersistenceError:  # Then it is an outage in any case.
            return False

    def _skip_locked_table(self, kind: str, error: PersistenceError) -> None:
        self._locks.note_locked_table(kind)
        # The lock may last, and the other source may not need the table.
        self._recovering = None
        if self.is_blocked_by_locked_tables and not self._locks.try_long_waits():
            self._raise_outage(error, batch_for_dry_run=[next(iter(self._from_queue))])

    def _defer(
        self, pending: PendingCommands, batch: MessageBatch, error: PersistenceError
    ) -> BatchResult:
        database = self._component.database
        try:
            if self._tried.database is not DatabaseState.WRITABLE:
                # If no command can be written, this one is not to blame.
                check_database_writable(database)
            wait = self._wait_after(error, batch[0])
            result = self._processor.defer(batch, wait)
        except PersistenceError as second_error:
            pending.put_back(batch)
            self._raise_outage(DatabaseUnavailable(str(second_error)), batch)
        self._acknowledge_and_note(pending, result)
        self._tried = recovery.after_deferral(
            self._tried, has_pending_commands=self._has_pending_commands
        )
        return result

    def _wait_after(self, error: PersistenceError, item: DecodedMessage) -> decisions.Wait:
        now = self._component.database.now()
        if not isinstance(error, LockTimeout):
            return decisions.wait_after_database_error(error, now)
        seconds = self._locked_commands.note_deferral(item.command_id)
        return decisions.wait_after_database_error(error, now, timedelta(seconds=seconds))

    def _fail_attempt(
        self, pending: PendingCommands, batch: MessageBatch, error: PersistenceError
    ) -> BatchResult:
        if isinstance(error, StatementTimeout):
            pending.note_slow_command(batch[0])
        try:
            result = self._processor.fail_attempt(batch, error)
        except PersistenceError as second_error:
            pending.put_back(batch)  # Not even the failure can be stored, so the message is kept.
            reason = f"a refused command cannot be stored: {second_error}"
            self._raise_outage(DatabaseUnavailable(reason), batch)
        self._acknowledge_and_note(pending, result)
        self._tried = recovery.after_commit(
            self._tried, has_pending_commands=self._has_pending_commands
        )
        return result

    def _raise_outage(self, error: PersistenceError, batch_for_dry_run: MessageBatch) -> NoReturn:
        self.batch_for_dry_run = batch_for_dry_run
        self._tried = recovery.after_outage(self._tried)
        raise error


def _has_ended_commands(result: BatchResult) -> bool:
    """Tell whether a batch has done more than store its commands for later."""
    return len(result.settled) > result.counts[RETRYING]


def _has_met_timeout(item: DecodedMessage) -> bool:
    """Tell whether a command waits for a lock that a batch cannot skip."""
    return item.row is not None and item.row.reason == Reason.LOCK and item.row.error is not None
