"""Decides how long the next batch waits for locks, by what earlier batches have met.

`locked_commands.py` decides when a single command that has met a lock is tried again.
"""

from dataclasses import dataclass, replace
from math import inf
from time import monotonic
from typing import NamedTuple

from worker.processing.locks.locked_commands import BusyRow
from worker.runtime.logs.logger import log

SKIP_LOCKED_MODE_DURATION_SECONDS = 30.0  # after a lock was held for too long
LOCKED_TABLE_RETRY_SECONDS = 2.0
SHORT_LOCK_TIMEOUT_SECONDS = 0.1  # for the locks that cannot be skipped, such as a table's
# All commands wait with the active consumer. And in a deadlock it gives way before PostgreSQL,
# after a second, would cancel an application's transaction.
FIRST_LOCK_WAIT_SECONDS = 0.2
FURTHER_LOCK_WAIT_SECONDS = 0.35
MIN_SKIP_SECONDS = 0.5
MAX_SKIP_SECONDS = 8.0
LONG_WAITS_SECONDS = 1.0  # A batch that begins so soon after a long wait may wait long, too.
SAME_LOCK_SECONDS = 3.0  # A timeout so soon after a pause counts as one of the same lock.


class LockPolicy(NamedTuple):
    """Whether a batch waits for locked aggregates or skips them, and which tables it avoids.

    Attributes:
        waits_for_aggregates: Otherwise the commands of a locked one are stored for later.
        locked_kinds: The kinds of aggregates whose whole table is locked; it does not try these.
        timeout: The seconds that it waits for a lock. None leaves that to its session.
        busy_row: A row for which it waits longer, before it takes any other lock.
    """

    waits_for_aggregates: bool
    locked_kinds: frozenset[str] = frozenset()
    timeout: float | None = None
    busy_row: BusyRow | None = None

    @property
    def waits_long(self) -> bool:
        """Whether a lock stops all commands, so that each batch queues for it."""
        return not self.waits_for_aggregates and self.timeout is None

    @property
    def suits_lanes(self) -> bool:
        """False if several transactions would only queue for the same lock."""
        return not (self.busy_row or self.waits_long)

    def waiting_for(self, row: BusyRow) -> LockPolicy:
        """Return the policy for the commands of a busy row."""
        return self._replace(
            waits_for_aggregates=False, timeout=FURTHER_LOCK_WAIT_SECONDS, busy_row=row
        )


WAIT_FOR_LOCKS = LockPolicy(waits_for_aggregates=True)


class LongLocks:
    """Remembers recent long-held database locks, so that later batches skip them and do not wait.

    Waiting is right for the short locks of other batches. A long lock would stop all commands.
    """

    def __init__(self) -> None:
        self._skip_locked_until = -inf
        self._retry_tables_at: dict[str, float] = {}  # by kind of aggregate

    def policy(self) -> LockPolicy:
        """Return whether the next batch waits for locks, and which tables are locked."""
        now = monotonic()
        kinds = frozenset(kind for kind, at in self._retry_tables_at.items() if at > now)
        return self._policy_for_rows(now)._replace(locked_kinds=kinds)

    def _policy_for_rows(self, now: float) -> LockPolicy:
        if now >= self._skip_locked_until:
            return WAIT_FOR_LOCKS
        return LockPolicy(waits_for_aggregates=False, timeout=SHORT_LOCK_TIMEOUT_SECONDS)

    def seconds_until_table_retry(self) -> float:
        """Return the time until the next locked table is tried again; 0 if there is none."""
        now = monotonic()
        return min((at - now for at in self._retry_tables_at.values() if at > now), default=0.0)

    def note_timeout(self) -> None:
        """Record that a batch with the last policy has waited for a lock in vain."""
        self.note_long_lock()

    def note_commit(self, seconds: float) -> None:
        """Record that a batch with the last policy was committed after so many seconds."""

    def note_long_lock(self) -> None:
        self._skip_locked_until = monotonic() + SKIP_LOCKED_MODE_DURATION_SECONDS

    def note_locked_table(self, kind: str) -> None:
        now = monotonic()
        last_retry_at = self._retry_tables_at.get(kind)
        if last_retry_at is None or now > last_retry_at + SKIP_LOCKED_MODE_DURATION_SECONDS:
            log.warning("a table is locked; commands that need it wait", aggregate=kind)
        self._retry_tables_at[kind] = now + LOCKED_TABLE_RETRY_SECONDS

    def try_long_waits(self) -> bool:
        """Let batches wait longer, because a lock stops all commands. False if that is no use."""
        return False


# The states of the active consumer. Their times are those of `monotonic`.


@dataclass(frozen=True)
class Calm:
    """No batch has met a lock lately. Batches wait briefly."""


@dataclass(frozen=True)
class Skipping:
    """Batches have been meeting locks `since`. They skip locked aggregates `until`."""

    since: float
    until: float
    timeout: float = FURTHER_LOCK_WAIT_SECONDS  # for the locks that cannot be skipped


@dataclass(frozen=True)
class Queuing:
    """Batches wait again after a pause, and a little longer, since the lock may have a queue."""

    since: float
    until: float


@dataclass(frozen=True)
class WaitingLong:
    """A lock stops all commands anyway, so batches wait as long as those of parallel consumers."""

    since: float
    until: float


LockState = Calm | Skipping | Queuing | WaitingLong


def policy_in(state: LockState) -> LockPolicy:
    match state:
        case Calm():
            return LockPolicy(waits_for_aggregates=True, timeout=FIRST_LOCK_WAIT_SECONDS)
        case Skipping():
            return LockPolicy(waits_for_aggregates=False, timeout=state.timeout)
        case Queuing():
            return LockPolicy(waits_for_aggregates=True, timeout=FURTHER_LOCK_WAIT_SECONDS)
        case WaitingLong():
            return LockPolicy(waits_for_aggregates=False, timeout=None)


def state_at(state: LockState, now: float) -> LockState:
    """Return the state that follows from the passing of time."""
    if isinstance(state, Calm) or now < state.until:
        return state
    if isinstance(state, Skipping):
        return state_at(Queuing(state.since, until=state.until + SAME_LOCK_SECONDS), now)
    return Calm()


def after_timeout(state: LockState, now: float) -> LockState:
    """Return the state after a batch has waited in vain. The pauses grow while that goes on."""
    match state:
        case Calm():
            return Skipping(since=now, until=now + MIN_SKIP_SECONDS)
        case Queuing():
            pause = min(max(MIN_SKIP_SECONDS, now - state.since), MAX_SKIP_SECONDS)
            return Skipping(state.since, until=now + pause)
        case Skipping():  # The batch is split now, and each part may meet the same lock.
            return replace(state, timeout=SHORT_LOCK_TIMEOUT_SECONDS)
        case WaitingLong():
            return Calm()


def after_batch(state: LockState, now: float, seconds: float) -> LockState:
    """Return the state after a batch that has taken so long. A slow one prolongs long waits."""
    if not isinstance(state, WaitingLong) or seconds <= FIRST_LOCK_WAIT_SECONDS:
        return state
    # A large batch is slow without any lock, so there has to be an end.
    end = state.since + SKIP_LOCKED_MODE_DURATION_SECONDS
    return replace(state, until=min(now + LONG_WAITS_SECONDS, end))


class ActiveConsumerLocks(LongLocks):
    """Keeps the `LockState` of the active consumer, which meets only other programs' locks."""

    def __init__(self) -> None:
        super().__init__()
        self._state: LockState = Calm()
        self._no_long_waits_until = -inf  # They were in vain, and timeouts have gone on since.

    def _policy_for_rows(self, now: float) -> LockPolicy:
        self._state = state_at(self._state, now)
        return policy_in(self._state)

    def note_timeout(self) -> None:
        now = monotonic()
        if isinstance(self._state, WaitingLong) or now < self._no_long_waits_until:
            self._no_long_waits_until = now + SKIP_LOCKED_MODE_DURATION_SECONDS
        self._state = after_timeout(self._state, now)

    def note_commit(self, seconds: float) -> None:
        self._state = after_batch(self._state, monotonic(), seconds)

    def note_long_lock(self) -> None:
        """Do nothing: a command that has waited for long needs a batch that queues."""

    def try_long_waits(self) -> bool:
        now = monotonic()
        if now < self._no_long_waits_until:
            return False
        self._state = WaitingLong(since=now, until=now + LONG_WAITS_SECONDS)
        self._retry_tables_at = dict.fromkeys(self._retry_tables_at, now)
        return True
