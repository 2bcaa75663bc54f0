"""A waiting command and its kinds: how it waits, why it waits, and where it comes from.

The *wait list* of an aggregate consists of its commands that are `InList`, ordered by place,
followed by its `Dated` commands whose date has come, ordered by date. The key of a list is the
`aggregate_uuid` of its aggregate.
"""

from dataclasses import dataclass
from datetime import UTC, datetime
from enum import IntEnum, StrEnum
from typing import Any, NamedTuple
from uuid import UUID

from persistence.stored_messages import StoredCommand

# The error of a waiting command that was stored because its consumer exited.
INTERRUPTED_COMMAND_ERROR = "a consumer exited while this command was unacknowledged"

# How a command waits


class InList(NamedTuple):
    """It has a place in the wait list of its aggregate, and later commands wait for it.

    Attributes:
        key: The key of the list.
        place: The time, in microseconds, from which the command could be applied.
        due_at: The time of its next attempt. It has none while it only waits for its turn.
    """

    key: UUID
    place: int
    due_at: datetime | None


class Dated(NamedTuple):
    """It waits for a date, and delays no other command until then.

    One that waits for its turn, or was replayed, has the time of joining as its date. It stays in
    the list if the clock steps back.

    Attributes:
        key: The key of the list that it joins then; None if the command has no aggregate.
        due_at: The date.
    """

    key: UUID | None
    due_at: datetime


class TaskWait(NamedTuple):
    """It is a task, and waits for a task process. No consumer takes it, and it is in no list.

    Attributes:
        due_at: The time from which it can be claimed. During an attempt, the end of the lease.
        lease_id: The id of the latest claim, until the result of that attempt is recorded.
        began_at: When it was first claimed.
        is_blocked: Whether it waits for an earlier task with its ordering key.
        place: The time, in microseconds, for which it was stored.
    """

    due_at: datetime
    lease_id: UUID | None = None
    began_at: datetime | None = None
    is_blocked: bool = False
    place: int = 0

    def is_running(self, now: datetime) -> bool:
        return self.lease_id is not None and self.due_at > now


WaitKind = InList | Dated | TaskWait


class Reason(StrEnum):
    """Why a command waits. The values are stored, and are labels of metrics.

    A new reason also needs a text in worker/operations/waiting.py, a case in `states.py`, and an
    entry in docs/reference/waiting-commands.md.
    """

    LOCK = "lock"
    ATTEMPT = "attempt"
    DATE = "date"
    TURN = "turn"
    TASK = "task"


# Where a command comes from


@dataclass(frozen=True, slots=True)
class FromSender:
    """Another program has published it. The component itself creates all other commands."""


@dataclass(frozen=True, slots=True)
class FromCommand:
    """It is a follow-up of the command or task `cause_id`, which is None if that is unreadable."""

    cause_id: UUID | None


@dataclass(frozen=True, slots=True)
class FromSchedule:
    """It is a run of the schedule with this name."""

    name: str


@dataclass(frozen=True, slots=True)
class FromEvent:
    """It is a foreign event that was published here, or the command that was made of one.

    `queue` is the foreign queue that has delivered it, or None for the queue of subscriptions.
    """

    exchange: str
    routing_key: str
    queue: str | None = None


Origin = FromSender | FromCommand | FromSchedule | FromEvent

FROM_SENDER = FromSender()


# The command


class CommandAttempt(NamedTuple):
    """An attempt to apply a command.

    Attributes:
        number: Its number, as in the inbox. It goes on counting after a replay.
        first: The number from which `MAX_ATTEMPTS` counts.
        history: The times at which attempts were made.
    """

    number: int
    first: int
    history: list[str]

    @property
    def counted_attempts(self) -> int:
        """The number of attempts that count towards `MAX_ATTEMPTS`, including this one."""
        return self.number - self.first + 1

    def next_attempt(self) -> CommandAttempt:
        return self._replace(number=self.number + 1)


class LastAttempt(IntEnum):
    """Whether a task becomes a dead letter if its next attempt fails or defers. It is stored."""

    NO = 0  # A failure is retried as long as `retry_for` lasts.
    YES = 1  # It has no time left, as after a replay of many.
    # After a `RetryLater` beyond `retry_for`. An early retry or a pause may leave time over.
    IF_TIME_IS_OVER = 2


class ReplyAddress(NamedTuple):
    """Where a sender wants the outcome of a command."""

    reply_to: str | None
    correlation_id: str | None


class NewWaitingCommand(NamedTuple):
    """A command to be stored. The method of `WaitingCommandStore` decides how it waits."""

    message: StoredCommand
    command_id: UUID | None = None
    attempt: int | None = None
    error: str | None = None
    crash_count: int = 0
    reply_addresses: tuple[ReplyAddress, ...] = ()


class WaitingCommand(NamedTuple):
    """A command that is stored to be applied later. Its message, with the origin, is read apart.

    Attributes:
        id: The id of its row.
        command_id: With `attempt`, it matches the inbox. If not, the row counts as a duplicate.
        attempt: The number of the attempt that it waits for.
        wait: How it waits.
        reason: A `Reason`, or one that only another release knows.
        error: The error of the previous attempt, in one line.
        crash_count: How many processes have started to apply it, and have not finished.
        reply_addresses: Those of duplicates that had asked for its outcome when it was read.
    """

    id: int
    command_id: UUID | None
    attempt: int | None
    wait: WaitKind
    reason: str | None
    error: str | None = None
    crash_count: int = 0
    reply_addresses: tuple[ReplyAddress, ...] = ()

    @property
    def list_key(self) -> UUID | None:
        """The key of the wait list that it is in, or that it joins at its date."""
        return None if isinstance(self.wait, TaskWait) else self.wait.key

    @property
    def position(self) -> tuple[int, Any, int]:
        """The sort key that orders the commands within one wait list."""
        if isinstance(self.wait, InList):
            return 0, self.wait.place, self.id
        return 1, self.wait.due_at, self.id

    def was_moved(self, stored_due_at: datetime) -> bool:
        """Tell whether an operator has changed its date since it was read."""
        # A command with a crash count is postponed by the consumer itself, just before it runs.
        is_movable = isinstance(self.wait, Dated) and not self.crash_count
        return is_movable and stored_due_at != self.wait.due_at

    def is_ready(self, now: datetime) -> bool:
        """Tell whether it may run as soon as it is first in its wait list."""
        if self.wait.due_at is None or self.wait.due_at <= now:
            return True
        return self.reason == Reason.LOCK and self.error is None and not self.crash_count


def place_at(moment: datetime) -> int:
    """Return the place in a wait list that stands for this time."""
    return int(moment.timestamp() * 1_000_000)


def time_of_place(place: int) -> datetime:
    return datetime.fromtimestamp(place / 1_000_000, UTC)
