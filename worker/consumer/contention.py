"""Advises the batcher on the locks of other transactions, and learns from each of its batches.

`worker/processing/locks/__init__.py` has the kinds of locks, and the home of each rule.
"""

from dataclasses import dataclass
from datetime import timedelta
from math import inf
from time import monotonic

from persistence.engine.errors import (
    LockTimeout,
    PersistenceError,
    TransactionConflict,
)
from persistence.engine.server import is_any_table_locked
from persistence.inbox.results import RETRYING
from persistence.waiting.kinds import Reason
from worker.component import Component
from worker.consumer.pending import (
    WAITING_COMMAND_BATCH_TARGET_SECONDS,
    ChosenBatch,
)
from worker.processing.decoding import DecodedMessage, MessageBatch
from worker.processing.headers import read_schema_version
from worker.processing.locks.lock_policy import LockPolicy, LongLocks
from worker.processing.locks.locked_commands import BusyRow, LockedCommands
from worker.processing.transaction import BatchResult

# A batch of waiting commands that takes longer than this has probably waited for a lock.
SLOW_BATCH_SECONDS = 2 * WAITING_COMMAND_BATCH_TARGET_SECONDS
BLOCKED_DUPLICATE_RETRY_SECONDS = 1.0
# For so long, commands that cannot share a transaction queue for their busy row one after another.
BUSY_ROW_TURN_SECONDS = 5.0


class Contention:
    """All that one batcher knows about locks.

    Args:
        component: The component whose commands these are.
        locks: The long locks that batches have met. They outlive the subscription.
        locked_commands: The commands that wait for locks. They outlive it, too.

    Attributes:
        blocked_duplicates: The messages that are held because their original's row is locked.
        busy_row: The row that the pending waiting commands were read for, if any.
    """

    def __init__(
        self, component: Component, locks: LongLocks, locked_commands: LockedCommands
    ) -> None:
        self._component = component
        self._locks = locks
        self._locked_commands = locked_commands
        self._long_waits = _LongWaits()
        self._turn_ends_at = 0.0
        self.blocked_duplicates = BlockedDuplicates()
        self.busy_row: BusyRow | None = None

    # Before a batch

    def policy(self) -> LockPolicy:
        """Return whether a batch would now wait for locks, and which tables are locked."""
        return self._locks.policy()

    def begin_batch(self) -> LockPolicy:
        """Return the `policy` of the batch that is chosen next."""
        policy = self.policy()
        if not policy.waits_long:
            self._long_waits = _LongWaits()
        return policy

    def seconds_until_table_retry(self) -> float:
        return self._locks.seconds_until_table_retry()

    def needs_locked_table(self, policy: LockPolicy, item: DecodedMessage) -> bool:
        """Tell whether the table of a new command's own aggregate is locked.

        Such a command stays unacknowledged, so that the backlog stays in the queue. An incoming
        command becomes a waiting one instead, because all later rows would wait for it.
        """
        if not policy.locked_kinds or item.incoming:
            return False
        # By the type: a message of which its class made no command must keep its place, too.
        version = read_schema_version(item.message.command_headers) or 1
        owner = self._component.aggregate_for_type(item.message.type or "", version)
        return owner is not None and owner.name in policy.locked_kinds

    def choose_busy_row(self) -> BusyRow | None:
        """Return the row whose commands are read next. It takes turns with all other commands."""
        self.busy_row = None if self.busy_row else self._locked_commands.take_busy_row()
        self._turn_ends_at = monotonic() + BUSY_ROW_TURN_SECONDS
        return self.busy_row

    def needs_own_batch(self, item: DecodedMessage) -> bool:
        """Tell whether a waiting command must not share its transaction."""
        if self._long_waits.are_shared and not self.busy_row:  # One wait serves them all.
            return False
        # If the lock stays, a batch would hold many aggregates, and each part would wait again.
        return _has_met_timeout(item)

    # After a commit

    def note_duration(
        self, batch: ChosenBatch, result: BatchResult, seconds: float
    ) -> float | None:
        """Learn from the time of a batch that has been committed at its first try.

        Returns:
            The part of it that fewer commands would have shortened. None if the batch has done
            nothing from which to tell.
        """
        policy = batch.lock_policy
        if policy.waits_long and _has_ended_commands(result):
            self._long_waits.note_batch(seconds)
        if policy.waits_long and batch.are_waiting and self._long_waits.has_queued(batch.commands):
            return self._note_long_wait(result, seconds)
        # Neither the usual time of waiting commands nor that of a busy row prolongs long waits.
        is_slow = seconds > SLOW_BATCH_SECONDS and not policy.busy_row
        if is_slow or not batch.are_waiting:
            self._locks.note_commit(seconds)
        return seconds - result.waited_seconds if result else None

    def _note_long_wait(self, result: BatchResult, seconds: float) -> float | None:
        self._locks.note_commit(seconds)
        if not _has_ended_commands(result):
            return None
        self._long_waits.are_shared = True
        return 0.0  # Such batches are to be short, but fewer commands would queue just as long.

    def note_result(self, batch: ChosenBatch, result: BatchResult, seconds: float) -> None:
        """Learn which locks a batch has met or got. It has taken `seconds`, with any recovery."""
        if not batch.are_waiting:
            self.blocked_duplicates.add(result.blocked_duplicates)
        if result.met_long_lock:
            self._locks.note_long_lock()
        busy_row = batch.lock_policy.busy_row
        if busy_row and result and not result.counts[RETRYING]:
            self._locked_commands.note_wait(busy_row, seconds)

    def ends_turn_of_busy_row(self, batch: ChosenBatch, result: BatchResult) -> bool:
        """Tell whether the other commands that were read for a busy row must wait for its next."""
        if not (batch.lock_policy.busy_row and (result or result.skipped_rows)):
            return False
        has_ended_all = len(result.settled) - result.counts[RETRYING] == len(batch.commands)
        return not has_ended_all or monotonic() > self._turn_ends_at

    # After a failure

    def note_failure(self, batch: ChosenBatch, error: PersistenceError, seconds: float) -> None:
        busy_row = batch.lock_policy.busy_row
        if busy_row and isinstance(error, TransactionConflict):
            self._locked_commands.note_vain_wait(busy_row, seconds)
        elif isinstance(error, LockTimeout):
            self._locks.note_timeout()

    def note_locked_table(self, kind: str) -> None:
        self._locks.note_locked_table(kind)

    def note_deferral(self, item: DecodedMessage) -> timedelta:
        """Record that a lock has made a command wait. Return the time until its next try."""
        return timedelta(seconds=self._locked_commands.note_deferral(item.command_id))

    def try_long_waits(self) -> bool:
        """Let batches wait longer, because a lock stops all commands. False if that is no use."""
        return self._locks.try_long_waits()

    def are_only_rows_locked(self) -> bool:
        try:
            return not is_any_table_locked(self._component.database)
        except PersistenceError:  # Then it is an outage in any case.
            return False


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


class BlockedDuplicates:
    """Holds duplicate commands for a later retry, while the original's stored row is locked.

    Their `reply_to` cannot be stored yet, so they stay unacknowledged. They change no aggregate, so
    later commands may pass them.
    """

    def __init__(self) -> None:
        self._items: list[DecodedMessage] = []
        self._retry_at = 0.0

    def __len__(self) -> int:
        return len(self._items)

    @property
    def seconds_until_retry(self) -> float:
        return max(0.0, self._retry_at - monotonic()) if self._items else inf

    def add(self, items: MessageBatch) -> None:
        if not self._items:
            self._retry_at = monotonic() + BLOCKED_DUPLICATE_RETRY_SECONDS
        self._items += items

    def take_due(self) -> MessageBatch:
        """Remove and return all blocked duplicate commands once their retry time has come."""
        if self.seconds_until_retry > 0:
            return ()
        items = self._items
        self._items = []
        return items


def _has_ended_commands(result: BatchResult) -> bool:
    """Tell whether a batch has done more than store its commands for later."""
    return len(result.settled) > result.counts[RETRYING]


def _has_met_timeout(item: DecodedMessage) -> bool:
    """Tell whether a command may wait for a lock that a batch cannot skip.

    Only such a lock stores an error. One that an earlier attempt has left looks the same.
    """
    return item.row is not None and item.row.reason == Reason.LOCK and item.row.error is not None
