"""Decides when a command that has met a lock is tried again, and which one may wait longer.

Such a command waits in its list, and each further try takes time from all others. So the tries
become rarer as the lock lasts, and as more commands wait.

A *busy* row is never free, because one transaction passes it on to the next. Short waits may never
get it. So its commands get a batch of their own, which queues for that row before any other lock.
A row that stays with one transaction is not busy: waiting for it would only delay other commands.
"""

from collections import OrderedDict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from math import inf
from threading import RLock
from time import monotonic
from typing import NamedTuple
from uuid import UUID

from worker.definition.entry import AggregateKindAndId

FIRST_LOCK_RETRY_SECONDS = 0.05
LOCK_RETRY_SECONDS = 2.0
MAX_DELAY_SHARE = 0.25
# The rough cost of one try: of a skipped row, and of a wait until the timeout.
SKIP_COST_SECONDS = 0.0005
TIMEOUT_COST_SECONDS = 0.3
# A try in vain is paid for by so many times as much other work. With the short waits of ordinary
# batches, locks that last for hours then take less than a tenth of the time.
PAUSE_FACTOR = 25
FORGET_AFTER_SECONDS = 60.0  # beyond the time of a command's next try
WATCH_HOLDERS_AFTER_SECONDS = 1.0
FIRST_BUSY_ROW_WAIT_SECONDS = 2.0
MAX_BUSY_ROW_WAIT_SECONDS = 5.0
# A row's first wait need not wait until so much of other rows' waits in vain is paid for.
MAX_UNPAID_SECONDS = 150.0

# The transaction that has locked each aggregate's row, or None if the database does not tell.
Holders = Mapping[AggregateKindAndId, str | None]


class SkippedCommand(NamedTuple):
    """The first command of a wait list, and those of its aggregates that others have locked."""

    list_key: UUID
    aggregates: Sequence[AggregateKindAndId]


class BusyRow(NamedTuple):
    """A busy row, and the commands that need it.

    Attributes:
        list_key: The wait list of the commands.
        command_id: The command that has found the row busy.
        aggregate: The aggregate to wait for.
        wait_seconds: For how long.
        was_missed: Whether a longer wait of that command has been in vain before.
    """

    list_key: UUID
    command_id: UUID
    aggregate: AggregateKindAndId
    wait_seconds: float
    was_missed: bool = False


@dataclass(slots=True)
class _LockedCommand:
    since: float
    forget_at: float = inf
    cost_seconds: float = 0.0
    holders: Holders = field(default_factory=dict)
    vain_wait_count: int = 0


def lock_retry_delay(locked_seconds: float, round_seconds: float) -> float:
    """Return the seconds until a command's next try, if one try of all commands takes so long.

    The delay grows beyond the usual one only if the tries are costly. It stays a share of the time
    that the lock has lasted, because the command may be late by that much.
    """
    usual = min(max(FIRST_LOCK_RETRY_SECONDS, locked_seconds), LOCK_RETRY_SECONDS)
    thrifty = min(PAUSE_FACTOR * round_seconds, MAX_DELAY_SHARE * locked_seconds)
    return max(usual, thrifty)


def may_have_changed_hands(before: Holders, now: Holders) -> bool:
    """Tell whether each row that is locked now may have had another holder before."""
    if not now.keys() <= before.keys():
        return False
    return all(holder is None or holder != before[row] for row, holder in now.items())


class LockedCommands:
    """Remembers the commands that wait for locks. Their rows do not tell since when, or for what.

    Lanes share it. Only the main thread, between batches, takes busy rows.

    Args:
        max_wait_seconds: The longest wait for a lock that the deadline of statements allows.
    """

    def __init__(self, max_wait_seconds: float) -> None:
        self._max_wait_seconds = min(max_wait_seconds, MAX_BUSY_ROW_WAIT_SECONDS)
        self._commands = OrderedDict[UUID | None, _LockedCommand]()  # by their last tries
        self._round_seconds = 0.0  # the sum of their costs
        self._busy_rows: dict[UUID, BusyRow] = {}  # by the key of the wait list
        self._no_waits_until = -inf
        self._paid_at = -inf  # when other work will have made up for all waits in vain
        self._mutex = RLock()  # for `_commands` and their costs

    def __bool__(self) -> bool:
        return bool(self._commands)

    def note_skip(self, command_id: UUID | None) -> float:
        """Record that a command's aggregate was skipped. Return the seconds until its next try."""
        return self._note_try(command_id, SKIP_COST_SECONDS)

    def note_deferral(self, command_id: UUID | None) -> float:
        """Record that a command has met a lock that cannot be skipped. Return its delay."""
        return max(LOCK_RETRY_SECONDS, self._note_try(command_id, TIMEOUT_COST_SECONDS))

    def note_service_timeout(
        self, command_id: UUID, list_key: UUID, key: AggregateKindAndId, holder: str | None
    ) -> float:
        """Record that the SQL of an application service has met a lock. Return its delay.

        Nobody knows its row, so the command's key stands for that.
        """
        delay = self._note_try(command_id, TIMEOUT_COST_SECONDS)
        if self.is_watched(command_id):
            self.note_holders(command_id, list_key, {key: holder})
        return delay

    def _note_try(self, command_id: UUID | None, cost_seconds: float) -> float:
        with self._mutex:
            now = monotonic()
            command = self._commands.setdefault(command_id, _LockedCommand(since=now))
            self._commands.move_to_end(command_id)
            self._round_seconds += cost_seconds - command.cost_seconds
            command.cost_seconds = cost_seconds
            delay = lock_retry_delay(now - command.since, self._round_seconds)
            command.forget_at = now + 2 * delay + FORGET_AFTER_SECONDS
            self._forget_absent_commands(now)
        return delay

    def _forget_absent_commands(self, now: float) -> None:
        """Forget those that have not come back, because they were cancelled, for example."""
        oldest_id = next(iter(self._commands))
        while self._commands[oldest_id].forget_at < now:
            self.forget(oldest_id)
            oldest_id = next(iter(self._commands))

    def forget(self, command_id: UUID | None) -> None:
        """Record that a command no longer waits for a lock."""
        with self._mutex:
            if command := self._commands.pop(command_id, None):
                self._round_seconds -= command.cost_seconds

    # Busy rows

    def is_watched(self, command_id: UUID | None) -> bool:
        """Tell whether a skipped command has waited so long that its rows may be busy."""
        return monotonic() - self._commands[command_id].since > WATCH_HOLDERS_AFTER_SECONDS

    def note_holders(self, command_id: UUID, list_key: UUID, holders: Holders) -> None:
        """Record who has locked the rows of a skipped command, and so find out if they are busy."""
        command = self._commands[command_id]
        if may_have_changed_hands(command.holders, holders):
            self._busy_rows[list_key] = self._choose_row(command_id, list_key, list(holders))
        elif command.holders:  # The first look proves nothing.
            self._busy_rows.pop(list_key, None)
        command.holders = holders

    def _choose_row(
        self, command_id: UUID, list_key: UUID, aggregates: Sequence[AggregateKindAndId]
    ) -> BusyRow:
        vain_wait_count = self._commands[command_id].vain_wait_count
        # Only one row can be the first, so they take turns.
        aggregate = aggregates[vain_wait_count % len(aggregates)]
        if vain_wait_count:
            return BusyRow(list_key, command_id, aggregate, self._max_wait_seconds, was_missed=True)
        wait_seconds = min(FIRST_BUSY_ROW_WAIT_SECONDS, self._max_wait_seconds)
        return BusyRow(list_key, command_id, aggregate, wait_seconds)

    def take_busy_row(self) -> BusyRow | None:
        """Return the row that the next batch is to wait for, if it is time for one."""
        now = monotonic()
        if now < self._no_waits_until or self._paid_at > now + MAX_UNPAID_SECONDS:
            return None
        for row in self._busy_rows.values():
            if self._paid_at <= now or not row.was_missed:
                return self._busy_rows.pop(row.list_key)
        return None

    def note_wait(self, row: BusyRow, seconds: float) -> None:
        """Record a batch that has got its busy row. After as much other work, its list goes on."""
        self._no_waits_until = monotonic() + seconds
        self._busy_rows[row.list_key] = row._replace(was_missed=False)

    def note_vain_wait(self, row: BusyRow, seconds: float) -> None:
        """Record a batch that has waited for a busy row, and has met a timeout."""
        now = monotonic()
        self._no_waits_until = now + seconds
        self._paid_at = max(self._paid_at, now) + PAUSE_FACTOR * seconds
        self._busy_rows.pop(row.list_key, None)
        if command := self._commands.get(row.command_id):
            command.vain_wait_count += 1
