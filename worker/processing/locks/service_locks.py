"""Limits how long a batch waits for the rows of application services, and how long it holds them.

These rows cannot be locked beforehand, so a command meets their locks in the middle of its batch.
"""

from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from datetime import timedelta
from math import inf
from time import monotonic
from uuid import UUID

from persistence.batches.batch import Batch
from persistence.batches.service_segment import Effects
from persistence.engine.deadlock_guard import DeadlockGuard
from persistence.engine.errors import CommandLocked
from worker.component import Component
from worker.definition.entry import AggregateKindAndId
from worker.processing.decoding import DecodedMessage, MessageBatch, aggregate_of_message_type
from worker.processing.locks.lock_policy import FURTHER_LOCK_WAIT_SECONDS, LockPolicy
from worker.processing.locks.locked_commands import BusyRow, LockedCommands

# PostgreSQL keeps 64 subtransactions of a session in memory. More would slow down all sessions.
MAX_SAVEPOINTS = 50  # Each command has at least one.
MAX_HOLDING_SECONDS = 0.2  # after the first such command of a batch
BRIEF_LOCK_WAIT_SECONDS = 0.01  # after one of them has met a lock


def split_at_limit(component: Component, batch: MessageBatch) -> tuple[MessageBatch, MessageBatch]:
    """Return the commands that one transaction may take, and the rest."""
    if not component.definition.services:
        return batch, ()
    count = 0
    for position, item in enumerate(batch):
        # A waiting command is not decoded yet.
        entry = component.aggregate_for(item.command)
        entry = entry or aggregate_of_message_type(component, item.message)
        count += entry in component.definition.services
        if count > MAX_SAVEPOINTS:
            return batch[:position], batch[position:]
    return batch, ()


class ServiceLocks:
    """Sets the lock timeouts for the application services of one batch.

    Args:
        component: The component whose commands these are.
        batch: The transaction.
        policy: Its policy, whose timeout is set.
        locked_commands: Learns which commands meet locks.

    Attributes:
        ends_at: The time of `monotonic` after which the batch begins no further command.
        waited_seconds: The time of the commands that have met a lock, or had a long wait.
    """

    def __init__(
        self,
        component: Component,
        batch: Batch,
        policy: LockPolicy,
        locked_commands: LockedCommands,
    ) -> None:
        self._component = component
        self._batch = batch
        self._locked_commands = locked_commands
        # A longer one would let the application lose a deadlock.
        self._usual_timeout = policy.timeout or FURTHER_LOCK_WAIT_SECONDS
        self._timeout = policy.timeout
        self._busy_row = policy.busy_row
        self._timeout_of_commands = self._usual_timeout
        self._savepoint_count = 0
        self.ends_at = inf
        self.waited_seconds = 0.0

    @contextmanager
    def running(self, item: DecodedMessage, effects: Effects) -> Iterator[DeadlockGuard | None]:
        """Enclose a command. If it waits long for its busy row, yield the guard of that wait."""
        row = self._take_busy_row(item)
        self._set_timeout(row.wait_seconds if row else self._timeout_of_commands)
        guard = DeadlockGuard(self._batch.transaction) if row else None
        started_at = monotonic()
        try:
            with guard or nullcontext():
                yield guard
        except CommandLocked:
            self._note_lock(row, monotonic() - started_at)
            raise
        finally:  # After a rollback, the savepoint stays, and encloses those of later commands.
            self._count_savepoints(effects.savepoint_count)
        if row:
            self.waited_seconds += monotonic() - started_at
        self._note_kept_command(effects)

    def note_wait(self, item: DecodedMessage, list_key: UUID, lock: CommandLocked) -> timedelta:
        """Record that a command has to wait. Return the time until its next try."""
        assert item.command_id is not None
        seconds = self._locked_commands.note_service_timeout(
            item.command_id, list_key, self._key_of(item), lock.row_version
        )
        return timedelta(seconds=seconds)

    def end(self) -> None:
        """Let the batch's own writes wait as usual."""
        if self._timeout is not None:
            self._set_timeout(self._usual_timeout)

    def _take_busy_row(self, item: DecodedMessage) -> BusyRow | None:
        """Return the busy row for the first command only, before which no such row is held."""
        row = self._busy_row
        self._busy_row = None
        return row if row and row.aggregate == self._key_of(item) else None

    def _count_savepoints(self, count: int) -> None:
        self._savepoint_count += count
        if self._savepoint_count >= MAX_SAVEPOINTS:
            self.ends_at = -inf

    def _note_kept_command(self, effects: Effects) -> None:
        self.ends_at = min(self.ends_at, monotonic() + MAX_HOLDING_SECONDS)
        if effects.may_have_set_timeout:
            self._batch.transaction.set_lock_timeout(self._timeout_of_commands)
            self._timeout = self._timeout_of_commands

    def _note_lock(self, row: BusyRow | None, seconds: float) -> None:
        self._timeout_of_commands = BRIEF_LOCK_WAIT_SECONDS
        self._set_timeout(BRIEF_LOCK_WAIT_SECONDS)  # also for the commands of aggregates
        self.waited_seconds += seconds
        if row:
            self._locked_commands.note_vain_wait(row, seconds)

    def _set_timeout(self, timeout: float) -> None:
        if timeout != self._timeout:
            self._batch.transaction.set_lock_timeout(timeout)
            self._timeout = timeout

    def _key_of(self, item: DecodedMessage) -> AggregateKindAndId:
        assert item.command is not None
        entry = self._component.aggregate_by_command[type(item.command)]
        return entry.name, entry.key(item.command)
