"""The waiting follow-ups of a test, and the checks of `advance`, which applies them."""

from dataclasses import dataclass
from datetime import datetime, timedelta
from uuid import UUID

from domain.messages import Command

MAX_CHAIN_LENGTH_WITHOUT_DELAY = 1_000
MAX_COMMANDS_PER_ADVANCE = 100_000


@dataclass(frozen=True)
class WaitingFollowUp:
    """A follow-up that a test has caused: a command that is not applied yet, or an open task.

    Attributes:
        command: The command as it was read back from its message, with its derived `command_id`.
        due_at: The time from which it can be applied, by the clock of the test.
        cause_id: The `command_id` of its parent. For a task that a subscription
            has returned, its own id.
    """

    command: Command
    due_at: datetime
    cause_id: UUID


class BlockedTask(WaitingFollowUp):
    """A task that waits for an earlier one with its ordering key."""


def time_after(now: datetime, by: timedelta, method: str) -> datetime:
    """Return the time to which a method moves the clock, or refuse a `by` that is no duration."""
    if not isinstance(by, timedelta):
        raise TypeError(f"`{method}` needs a timedelta, not {type(by).__name__}.")
    if by < timedelta(0):
        raise ValueError(f"`{method}` cannot move the clock back. Pass a timedelta of 0 or more.")
    return now + by


class EndlessFollowUpGuard:
    """Fails a test whose follow-ups keep causing others during one call of `advance`."""

    def __init__(self) -> None:
        self._command_count = 0
        self._now: datetime | None = None
        self._chain_length_by_command_id: dict[UUID | None, int] = {}

    def count(
        self, name: str, command_id: UUID | None, cause_id: UUID | None, now: datetime
    ) -> None:
        """Count a command that is about to be applied, and raise if a limit is exceeded."""
        if now != self._now:
            self._now = now
            self._chain_length_by_command_id.clear()
        lengths = self._chain_length_by_command_id
        chain_length = 1 if cause_id is None else lengths.get(cause_id, 0) + 1
        lengths[command_id] = chain_length
        self._command_count += 1
        if chain_length > MAX_CHAIN_LENGTH_WITHOUT_DELAY:
            raise AssertionError(
                f"The follow-up {name} seems to cause itself for ever:"
                f" {MAX_CHAIN_LENGTH_WITHOUT_DELAY:,} follow-ups have caused each other without"
                " a delay. Let its handler end the chain, or pass `after` to `then`."
            )
        if self._command_count > MAX_COMMANDS_PER_ADVANCE:
            raise AssertionError(
                f"One call of `advance` has applied {MAX_COMMANDS_PER_ADVANCE:,} commands, and"
                f" {name} is still due. Check whether it causes itself for ever, or advance the"
                " clock in smaller steps."
            )
