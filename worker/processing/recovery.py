"""Decides what happens when a batch fails. `batcher.py` carries that out.

A batch is one transaction, and none of the messages of a failed one is acknowledged. Repeating it
is safe even if only the answer to its commit was lost: the inbox then knows its commands.

Only errors of the database come here. An exception in a handler fails one command, not the batch;
`Segment.command` undoes it, or else `repetition.py` runs the batch again with savepoints. In
that mode, a value that the database refuses also fails its command directly.

| Error                                           | First time | Then, several | Then, alone |
|-------------------------------------------------|------------|---------------|-------------|
| LockTimeout, in a batch that waited for locks   | Repeat (1) | see below     | see below   |
| LockTimeout, on a whole table of aggregates     | Repeat (2) | Repeat (2)    | Repeat (2)  |
| ConcurrentWrite: a duplicate key                | Repeat     | Split         | FailCommand |
| TransactionConflict: a deadlock                 | Repeat     | Split         | Defer       |
| StaleSession: an outdated prepared statement    | Repeat     | Split         | Defer       |
| LockTimeout: on a row that cannot be skipped    | as "then"  | Split         | Defer       |
| AmbiguousDatabaseError: no privilege or table   | as "then"  | Split         | Defer       |
| StatementRefused: a value, or a constraint      | as "then"  | Split         | FailCommand |
| StatementTimeout                                | as "then"  | Split         | FailCommand |
| DatabaseTimeout: no answer within the deadline  | as "then"  | Split         | Outage      |
| any other: the database is unavailable          | Outage     | Outage        | Outage      |

(1) Skipping locked aggregates for a while. (2) Leaving out all aggregates of that kind.

The batcher adds two things. A vain wait for a busy row (`RowStillBusy`) needs no decision, since
its commands stay in their table. And `contention.py` may avert an outage that a lock would cause.

`FailCommand` counts one failed attempt; only the last attempt makes a dead letter. A command that
was too slow runs alone afterwards. `Defer` stores the command without counting an attempt.

Splitting goes on until the command at fault is alone, so the others are applied. Three rules tell
one command's trouble from an outage:

- After an outage, a test write comes before the next batch. If it succeeds and the batch still
  cannot reach the database, a command is the cause (its trigger may call another server). That
  counts as an `AmbiguousDatabaseError`.
- A statement that somebody else has cancelled is not the command's fault: it is deferred.
- If batch after batch has conflicts, no single command is the cause: it is an outage. But if they
  wait for locks and no whole table is locked, many commands need one row, and each is deferred.

It is also an outage if `Defer` or `FailCommand` cannot be stored, or if every new command is for an
aggregate whose table is locked, or if the scheduler cannot read the table of waiting commands.
Before a lock counts as an outage, the active consumer waits for it as long as parallel ones do.

In an outage the consumer keeps its messages and tries again with a backoff. After five minutes, or
when it loses the lock of the active consumer, it leaves the queue, and RabbitMQ requeues them.
"""

from dataclasses import dataclass, replace
from enum import Enum, auto
from math import log2
from typing import NamedTuple

from persistence.engine import errors
from persistence.engine.errors import PersistenceError

MIN_CONFLICTS_FOR_OUTAGE = 8


@dataclass(frozen=True)
class Repeat:
    """The decision to run a failed batch again unchanged, in a new transaction."""


@dataclass(frozen=True)
class RepeatWithoutWaiting(Repeat):
    """The decision to rerun a failed batch, skipping locked aggregates and all of `locked_kind`."""

    locked_kind: str | None = None


@dataclass(frozen=True)
class Split:
    """The decision to repeat a failed batch in halves, or in small parts after a timeout."""

    was_too_slow: bool = False


@dataclass(frozen=True)
class Defer:
    """The decision to store a command for later in its wait list, without counting an attempt."""

    error: PersistenceError


@dataclass(frozen=True)
class FailCommand:
    """The decision to count a failed attempt; after `MAX_ATTEMPTS` the command is a dead letter."""

    error: PersistenceError


@dataclass(frozen=True)
class Outage:
    """The decision to treat a failed batch as a database outage: keep its commands, and wait.

    `needs_dry_run`: a test write would not show that the outage is over. If the consumer leaves the
    queue, it runs this batch and rolls it back before it subscribes again.
    """

    error: PersistenceError
    needs_dry_run: bool = False


Recovery = Repeat | Split | Defer | FailCommand | Outage


class DatabaseState(Enum):
    WORKING = auto()
    UNAVAILABLE = auto()  # A test write must succeed before the next batch.
    WRITABLE = auto()  # It has, but the commands that met the outage are not all settled yet.


@dataclass(frozen=True)
class RecoveryState:
    """What was tried and learned about failing batches since the last successful commit.

    Attributes:
        was_repeated: The failed batch is itself a repetition.
        database: What is known of the database.
        conflicts: The number of successive batches of new commands that had an error which defers.
        max_conflicts: So many are enough to isolate a single command of the first of them.
    """

    was_repeated: bool = False
    database: DatabaseState = DatabaseState.WORKING
    conflicts: int = 0
    max_conflicts: int = MIN_CONFLICTS_FOR_OUTAGE


class FailedBatch(NamedTuple):
    """The facts about a batch whose transaction failed, from which its recovery is decided.

    Attributes:
        error: The error of the database.
        size: The number of its commands.
        has_waiting_commands: They came from the table of waiting commands, not from the queue.
        waited_for_locks: It waited for locked aggregates instead of skipping them.
        ended_before_deadline: It failed so early that our own timeout cannot be the cause.
    """

    error: PersistenceError
    size: int
    has_waiting_commands: bool = False
    waited_for_locks: bool = True
    ended_before_deadline: bool = False


_ERRORS_FROM_CONCURRENT_TRANSACTIONS = (
    errors.ConcurrentWrite,
    errors.TransactionConflict,
    errors.StaleSession,
)
_ERRORS_THAT_DEFER_COMMAND = (
    errors.TransactionConflict,
    errors.StaleSession,
    errors.LockTimeout,
    errors.AmbiguousDatabaseError,
)
_ERRORS_THAT_FAIL_COMMAND = (
    errors.ConcurrentWrite,
    errors.StatementRefused,
    errors.StatementTimeout,
)
_DATABASE_TIMEOUT_ERRORS = (errors.StatementTimeout, errors.DatabaseTimeout)


def decide(batch: FailedBatch, tried: RecoveryState) -> tuple[Recovery, RecoveryState]:
    """Decide how to recover from a failed batch: repeat, split, defer, fail, or wait out an outage.

    Return that decision and the new state of the recovery.
    """
    error = _reclassify_error(batch.error, tried.database)
    # `kind` is set if the lock was met while aggregates were being locked. If the batch skipped
    # locked rows and timed out there all the same, their whole table is locked.
    if isinstance(error, errors.LockTimeout) and (batch.waited_for_locks or error.aggregate_type):
        locked_kind = None if batch.waited_for_locks else error.aggregate_type
        return RepeatWithoutWaiting(locked_kind), replace(tried, was_repeated=True)
    if type(error) in _ERRORS_FROM_CONCURRENT_TRANSACTIONS and not tried.was_repeated:
        return Repeat(), replace(tried, was_repeated=True)

    tried = replace(tried, was_repeated=False)
    is_alone = batch.size == 1
    was_cancelled = (
        is_alone and type(error) is errors.StatementTimeout and batch.ended_before_deadline
    )
    if type(error) in _ERRORS_THAT_DEFER_COMMAND or was_cancelled:
        return _decide_recovery_from_conflict(batch, error, tried)
    if type(error) in _ERRORS_THAT_FAIL_COMMAND and is_alone:
        return FailCommand(error), tried
    if type(error) in (*_ERRORS_THAT_FAIL_COMMAND, errors.DatabaseTimeout) and not is_alone:
        return Split(was_too_slow=type(error) in _DATABASE_TIMEOUT_ERRORS), tried
    # No dry run: the batch may have a command that never passes, and would block the queue.
    return Outage(error), after_outage(tried)


def after_outage(tried: RecoveryState) -> RecoveryState:
    return replace(tried, database=DatabaseState.UNAVAILABLE)


def after_test_write(tried: RecoveryState) -> RecoveryState:
    return replace(tried, database=DatabaseState.WRITABLE)


def after_commit(tried: RecoveryState, *, has_pending_commands: bool) -> RecoveryState:
    """Return a fresh recovery state after a batch was committed.

    The database's state is kept while commands are pending: one may have caused the outage.
    """
    return RecoveryState(database=tried.database if has_pending_commands else DatabaseState.WORKING)


def after_deferral(tried: RecoveryState, *, has_pending_commands: bool) -> RecoveryState:
    """Return the recovery state after a command was deferred.

    Conflicts go on being counted. After an outage, a new test write is required.
    """
    was_away = has_pending_commands and tried.database is not DatabaseState.WORKING
    database = DatabaseState.UNAVAILABLE if was_away else DatabaseState.WORKING
    return replace(tried, was_repeated=False, database=database)


def _reclassify_error(error: PersistenceError, database: DatabaseState) -> PersistenceError:
    seems_away = (
        isinstance(error, errors.DatabaseUnavailable) and type(error) is not errors.StatementTimeout
    )
    if seems_away and database is DatabaseState.WRITABLE:
        return errors.AmbiguousDatabaseError(str(error))
    return error


def _decide_recovery_from_conflict(
    batch: FailedBatch, error: PersistenceError, tried: RecoveryState
) -> tuple[Recovery, RecoveryState]:
    # Waiting commands do not count: one may fail again and again, with no other batch between.
    if not batch.has_waiting_commands:
        if tried.conflicts == 0:
            steps_to_isolate = int(2 * log2(batch.size))
            tried = replace(tried, max_conflicts=max(MIN_CONFLICTS_FOR_OUTAGE, steps_to_isolate))
        tried = replace(tried, conflicts=tried.conflicts + 1)
    if batch.size > 1:
        return Split(), tried
    if tried.conflicts > tried.max_conflicts and not batch.has_waiting_commands:
        return Outage(error, needs_dry_run=True), after_outage(tried)
    return Defer(error), tried
