"""Forms each batch from the queue or the table of waiting commands, and acknowledges it.

A batch has either new commands or *waiting* ones, which are rows of the table. While both sources
have work, each gets half of the time. Commands of either kind are *pending* while they are in
memory and not yet settled.

Begin with `Batcher.step`. `contention.py` advises it on locks. `recovery.py` decides what follows a
failed batch, and this module carries that out.
"""

from collections.abc import Callable
from functools import partial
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
)
from persistence.inbox.results import RETRYING
from persistence.write_probe import check_database_writable
from worker.component import Component
from worker.consumer.contention import Contention
from worker.consumer.pending import (
    WAITING_COMMAND_BATCH_TARGET_SECONDS,
    BatchSizer,
    ChosenBatch,
    Deliveries,
    PendingCommands,
)
from worker.processing import decisions, recovery
from worker.processing.decoding import DecodedMessage, MessageBatch
from worker.processing.locks.lock_policy import LockPolicy
from worker.processing.processor import Processor
from worker.processing.recovery import DatabaseState
from worker.processing.scheduler import Scheduler
from worker.processing.transaction import BatchResult
from worker.runtime.logs.logger import log

# The server cancels our statements at 0.9 of the deadline, so an earlier end has another cause.
EARLY_FAILURE_FRACTION_OF_DB_TIMEOUT = 0.8


class Batcher:
    """Chooses the commands of each batch, has the processor apply them, and acknowledges them.

    Args:
        component: The component whose commands these are.
        processor: Runs the transactions.
        deliveries: The source of new commands.
        scheduler: The source of waiting commands. It learns what each batch has done to wait lists.
        sizer: Chooses the size of batches of new commands. It outlives the subscription.
        contention: Advises on locks before a batch, and learns from it afterwards.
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
        contention: Contention,
        *,
        takes_waiting_commands: bool = True,
    ) -> None:
        settings = component.settings
        self._component = component
        self._processor = processor
        self._deliveries = deliveries
        self._scheduler = scheduler
        self._takes_waiting_commands = takes_waiting_commands
        self._contention = contention
        self._early_end_seconds = EARLY_FAILURE_FRACTION_OF_DB_TIMEOUT * settings.database_deadline
        self._max_seconds_of_failure = settings.batch_seconds
        isolated_ids: set[UUID | None] = set()
        waiting_seconds = min(WAITING_COMMAND_BATCH_TARGET_SECONDS, settings.batch_seconds)
        waiting_sizer = BatchSizer(settings.batch_size, waiting_seconds)
        self._from_queue = PendingCommands(sizer, isolated_ids)
        self._from_waiting = PendingCommands(waiting_sizer, isolated_ids)
        self._are_pending_owed = False  # about those of `_from_waiting`
        self._recovering: PendingCommands | None = None
        self._waiting_lead_seconds = 0.0  # how much more time they have had than the queue
        self._tried = recovery.RecoveryState()
        self.batch_for_dry_run: MessageBatch = ()

    @property
    def unsettled(self) -> bool:
        """Whether commands have been delivered or taken that are not settled yet."""
        blocked = self._contention.blocked_duplicates
        return self._has_pending_commands or bool(self._deliveries or blocked)

    @property
    def seconds_until_work(self) -> float:
        """The seconds for which the consumer may sleep before another batch has to run."""
        policy = self._contention.policy()
        if self._from_waiting or self._queue_has_work(policy):
            return 0.0
        waits = [
            self._scheduler.seconds_until_work if self._takes_waiting_commands else inf,
            self._deliveries.seconds_until_poll,
            self._contention.blocked_duplicates.seconds_until_retry,
        ]
        if self._from_queue:
            waits.append(self._contention.seconds_until_table_retry())
        return min(waits)

    @property
    def is_blocked_by_locked_tables(self) -> bool:
        """Whether there are new commands, and all of them need a table that is locked."""
        return bool(self._from_queue) and not self._queue_has_work(self._contention.policy())

    @property
    def _has_pending_commands(self) -> bool:
        return bool(self._from_queue or self._from_waiting)

    def stop(self) -> None:
        """Stop taking waiting and incoming commands, for a shutdown. They stay in their tables."""
        self._scheduler.stop()
        self._deliveries.stop()
        self._from_waiting.clear()

    def step(self) -> BatchResult:
        """Choose the next batch, apply it, and acknowledge it.

        The result lists only what was committed. Other commands stay pending for a later step.

        Raises:
            PersistenceError: There is an outage. All commands are kept for the next step.
        """
        self._test_write_after_outage()
        self._look_for_work()
        policy = self._contention.begin_batch()
        source = self._choose_source(policy)
        if source is None:
            return BatchResult()
        # Wait lists that have just grown are served before new commands, or they would never empty.
        # That counts as time of the queue.
        is_time_of_waiting = source is self._from_waiting and not self._scheduler.owes_rows
        started_at = monotonic()
        result = BatchResult()
        try:
            batch = self._choose(source, policy)
            result = self._apply(batch)
            self._acknowledge(batch, result)
        finally:  # A failure counts too, or a source that keeps failing would keep its turn.
            seconds = monotonic() - started_at
            if not result:  # But a timeout must not give the other source a long turn.
                seconds = min(seconds, self._max_seconds_of_failure)
            self._waiting_lead_seconds += seconds if is_time_of_waiting else -seconds
        return result

    # Choose

    def _look_for_work(self) -> None:
        self._scheduler.begin()
        self._deliveries.poll_if_due()
        self._from_queue.extend(self._contention.blocked_duplicates.take_due())

    def _choose_source(self, policy: LockPolicy) -> PendingCommands | None:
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
        needs_locked_table = partial(self._contention.needs_locked_table, policy)
        return not all(map(needs_locked_table, self._from_queue))

    def _choose(self, source: PendingCommands, policy: LockPolicy) -> ChosenBatch:
        if source is self._from_queue:
            return ChosenBatch(self._take_new(policy), source, False, policy)
        self._fill_from_table()
        busy_row = self._contention.busy_row
        own_policy = policy.waiting_for(busy_row) if busy_row else policy
        admission = self._processor.open_admission(source.upcoming, own_policy)
        commands = source.next_batch(admission, runs_alone=self._contention.needs_own_batch)
        return ChosenBatch(commands, source, True, own_policy)

    def _take_new(self, policy: LockPolicy) -> MessageBatch:
        pending = self._from_queue
        if policy.locked_kinds or not pending:
            pending.extend(self._deliveries.take(pending.sizer.size))
        admission = self._processor.open_admission(pending.upcoming, policy)
        if policy.locked_kinds:
            return pending.next_batch(
                admission, partial(self._contention.needs_locked_table, policy)
            )
        return pending.next_batch(admission)

    def _fill_from_table(self) -> None:
        pending = self._from_waiting
        self._processor.lower_crash_counts()  # A count that is left would look like a crash.
        if self._scheduler.owes_rows and not (self._contention.busy_row or self._are_pending_owed):
            pending.clear()  # They are still in the table, and may be among the owed rows.
        if not pending:
            self._are_pending_owed = self._scheduler.owes_rows
            pending.extend(self._read_waiting(pending.sizer.size))

    def _read_waiting(self, limit: int) -> MessageBatch:
        if busy_row := self._contention.choose_busy_row():
            return self._scheduler.take_list(busy_row.list_key, limit)
        if self._scheduler.owes_rows:
            return self._scheduler.take_owed(limit)
        return self._scheduler.take_due(limit)

    # Apply

    def _apply(self, batch: ChosenBatch) -> BatchResult:
        """Have a batch committed, or else recover. The result is empty if nothing was committed."""
        if not batch.commands:
            return BatchResult()
        started_at = monotonic()
        try:
            if batch.commands[0].is_suspected_poison:
                result = self._defer_suspects(batch.commands)
            else:
                result = self._processor.apply(batch.commands, batch.lock_policy)
        except PersistenceError as error:
            result = self._recover(batch, error, monotonic() - started_at)
        else:
            self._adjust_size(batch, result, monotonic() - started_at)
            self._note_commit(batch, result, recovery.after_commit)
        self._contention.note_result(batch, result, monotonic() - started_at)
        if self._contention.ends_turn_of_busy_row(batch, result):
            batch.source.clear()  # The rest stays in the table, until its next turn.
        elif batch.are_waiting and batch.source:
            # Each might take a transaction, only to wait again.
            batch.source.drop_followers(item for item, end in result.settled if end == RETRYING)
        return result

    def _defer_suspects(self, commands: MessageBatch) -> BatchResult:
        """Store messages that have returned to their queue too often, before any is applied again.

        So none reaches the queue's delivery limit, and crash counts can find the one at fault.
        """
        wait = decisions.wait_as_suspected_poison(self._component.database.now())
        result = self._processor.defer(commands, wait)
        log.warning(
            "stored redelivered commands that may have crashed a consumer",
            commands=len(result.settled),
        )
        return result

    def _adjust_size(self, batch: ChosenBatch, result: BatchResult, seconds: float) -> None:
        working_seconds = self._contention.note_duration(batch, result, seconds)
        if working_seconds is not None:
            batch.source.sizer.note_duration(len(result.settled), working_seconds)

    def _note_commit(
        self,
        batch: ChosenBatch,
        result: BatchResult,
        next_state: Callable[..., recovery.RecoveryState],
    ) -> None:
        """Put the unfinished commands back, and end the batch's recovery."""
        batch.source.put_back(result.unfinished)
        for item in result.failed:  # Only alone can its error reach `recovery.py`.
            batch.source.isolate(item)
        self._recovering = None
        self.batch_for_dry_run = ()
        self._tried = next_state(self._tried, has_pending_commands=self._has_pending_commands)

    # Acknowledge

    def _acknowledge(self, batch: ChosenBatch, result: BatchResult) -> None:
        """Acknowledge the messages of the settled commands, and tell the scheduler."""
        if not batch.are_waiting:
            self._deliveries.acknowledge([item for item, _ in result.settled])
        self._scheduler.note_result(result)

    # When a batch fails

    def _test_write_after_outage(self) -> None:
        if self._tried.database is DatabaseState.UNAVAILABLE:
            check_database_writable(self._component.database)
            self._tried = recovery.after_test_write(self._tried)

    def _recover(self, batch: ChosenBatch, error: PersistenceError, seconds: float) -> BatchResult:
        commands = batch.commands
        source = batch.source
        self._contention.note_failure(batch, error, seconds)
        if isinstance(error, RowStillBusy):
            source.clear()  # They are still in the table.
            return BatchResult()
        failed = recovery.FailedBatch(
            error,
            size=len(commands),
            has_waiting_commands=batch.are_waiting,
            waited_for_locks=batch.lock_policy.waits_for_aggregates,
            ended_before_deadline=seconds < self._early_end_seconds,
        )
        decision, self._tried = recovery.decide(failed, self._tried)
        self._recovering = source
        match decision:
            case recovery.Defer():
                return self._defer(batch, decision.error)
            case recovery.FailCommand():
                return self._fail_attempt(batch, decision.error)
            case recovery.Outage(error=LockTimeout()) if self._contention.try_long_waits():
                source.put_back(commands)
                self._tried = recovery.RecoveryState()
            case recovery.Outage(error=LockTimeout()) if self._contention.are_only_rows_locked():
                self._tried = recovery.RecoveryState()
                return self._defer(batch, decision.error)
            case recovery.Outage():
                source.put_back(commands)
                self._raise_outage(decision.error, commands if decision.needs_dry_run else ())
            case recovery.RepeatWithoutWaiting(locked_kind=str(kind)):
                source.put_back(commands)
                self._skip_locked_table(kind, error)
            case recovery.Repeat():  # After a lock timeout, `note_failure` has changed the policy.
                source.put_back(commands)
            case recovery.Split(was_too_slow=True):
                source.put_back(commands)
                source.sizer.split_into_parts(len(commands), seconds)
            case recovery.Split():
                source.put_back(commands)
                source.sizer.halve(len(commands))
        return BatchResult()

    def _skip_locked_table(self, kind: str, error: PersistenceError) -> None:
        self._contention.note_locked_table(kind)
        # The lock may last, and the other source may not need the table.
        self._recovering = None
        if self.is_blocked_by_locked_tables and not self._contention.try_long_waits():
            self._raise_outage(error, batch_for_dry_run=[next(iter(self._from_queue))])

    def _defer(self, batch: ChosenBatch, error: PersistenceError) -> BatchResult:
        try:
            if self._tried.database is not DatabaseState.WRITABLE:
                # If no command can be written, this one is not to blame.
                check_database_writable(self._component.database)
            wait = self._wait_after(error, batch.commands[0])
            result = self._processor.defer(batch.commands, wait)
        except PersistenceError as second_error:
            batch.source.put_back(batch.commands)
            self._raise_outage(DatabaseUnavailable(str(second_error)), batch.commands)
        self._note_commit(batch, result, recovery.after_deferral)
        return result

    def _wait_after(self, error: PersistenceError, item: DecodedMessage) -> decisions.Wait:
        now = self._component.database.now()
        if not isinstance(error, LockTimeout):
            return decisions.wait_after_database_error(error, now)
        return decisions.wait_after_database_error(error, now, self._contention.note_deferral(item))

    def _fail_attempt(self, batch: ChosenBatch, error: PersistenceError) -> BatchResult:
        if isinstance(error, StatementTimeout):
            batch.source.isolate(batch.commands[0])
        try:
            result = self._processor.fail_attempt(batch.commands, error)
        except PersistenceError as second_error:
            # Not even the failure can be stored, so the message is kept.
            batch.source.put_back(batch.commands)
            reason = f"a refused command cannot be stored: {second_error}"
            self._raise_outage(DatabaseUnavailable(reason), batch.commands)
        self._note_commit(batch, result, recovery.after_commit)
        return result

    def _raise_outage(self, error: PersistenceError, batch_for_dry_run: MessageBatch) -> NoReturn:
        self.batch_for_dry_run = batch_for_dry_run
        self._tried = recovery.after_outage(self._tried)
        raise error
