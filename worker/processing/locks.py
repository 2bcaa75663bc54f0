"""Tracks long database locks, to decide whether batches wait for locked aggregates or skip them."""

from time import monotonic
from typing import NamedTuple

from worker.runtime.logger import log

SKIP_LOCKED_MODE_DURATION_SECONDS = 30.0  # after a lock was held for too long
LOCKED_TABLE_RETRY_SECONDS = 2.0


class BatchLockWaitPolicy(NamedTuple):
    """Whether a batch waits for locked aggregates or skips them, and which tables it avoids.

    Attributes:
        waits: It waits for a locked aggregate. Otherwise its commands are stored for later.
        locked_kinds: The kinds of aggregates whose whole table is locked; it does not try these.
    """

    waits: bool
    locked_kinds: frozenset[str] = frozenset()


WAIT_FOR_LOCKS_POLICY = BatchLockWaitPolicy(waits=True)


class LongLockTracker:
    """Remembers recent long-held database locks, so that later batches skip them and do not wait.

    Waiting is right for the short locks of other batches. A long lock would stop all commands.
    """

    def __init__(self) -> None:
        self._skip_locked_until = 0.0
        self._retry_tables_at: dict[str, float] = {}  # by kind of aggregate

    def policy(self) -> BatchLockWaitPolicy:
        """Return whether the next batch waits for locks, and which tables are locked."""
        now = monotonic()
        kinds = frozenset(kind for kind, at in self._retry_tables_at.items() if at > now)
        return BatchLockWaitPolicy(waits=now >= self._skip_locked_until, locked_kinds=kinds)

    def seconds_until_table_retry(self) -> float:
        """Return the time until the next locked table is tried again; 0 if there is none."""
        now = monotonic()
        return min((at - now for at in self._retry_tables_at.values() if at > now), default=0.0)

    def note_long_lock(self) -> None:
        self._skip_locked_until = monotonic() + SKIP_LOCKED_MODE_DURATION_SECONDS

    def note_locked_table(self, kind: str) -> None:
        now = monotonic()
        last_retry_at = self._retry_tables_at.get(kind)
        if last_retry_at is None or now > last_retry_at + SKIP_LOCKED_MODE_DURATION_SECONDS:
            log.warning("a table is locked; commands that need it wait", aggregate=kind)
        self._retry_tables_at[kind] = now + LOCKED_TABLE_RETRY_SECONDS
