"""A follow-up: a command that a handler schedules, in the transaction of the command it handles."""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any

from domain.messages import Command
from domain.publication import Publication

MAX_FOLLOW_UPS_PER_COMMAND = 10_000


@dataclass(frozen=True, slots=True)
class FollowUp:
    """A command that the component sends to itself once another one, its parent, is applied.

    Create it with `Change.then`. A reaction, the method of a task and the function of a schedule
    return it in place of a command. With neither `after` nor `at`, or with a time in the past, it
    is due at once. It can be late, because it needs a running consumer, which also serves the
    queue. It is early only if an operator makes it so.

    It inherits the correlation id of its parent, or the parent's `command_id` if that has none. It
    also inherits the trace and the headers in `CORRELATION_HEADERS`, but not `reply_to`,
    `expected-version` or a date.

    The attempt of the parent fails if the follow-up cannot be encoded and read back: for example,
    if a value is outside the limits of its field or would be rounded, or if the body exceeds
    `MAX_MESSAGE_BYTES`. It also fails if the parent has more than 10,000 follow-ups, including
    those of reactions.

    Nothing limits the length of a chain. A follow-up that adds itself for ever does not stop the
    queue, but shares the consumer's time with the commands from the queue.

    Attributes:
        command: A task, or a command of any aggregate of this component, and so not `CancelCommand`
            or `SendSnapshot`. Its `command_id` is replaced by a derived one.
        after: The delay, counted from the parent by the database's clock.
        at: The time at which it is due, with a time zone.

    Raises:
        TypeError: An attribute has the wrong type.
        ValueError: Both `after` and `at` are given, or `at` has no time zone.
    """

    command: Command
    after: timedelta | None = None
    at: datetime | None = None

    def __post_init__(self) -> None:
        if not isinstance(self.command, Command):
            raise TypeError(
                f"A follow-up must be an instance of a Command, not {type(self.command).__name__}."
            )
        subject = f"The follow-up {type(self.command).__name__}"
        if not isinstance(self.after, timedelta | None):
            raise TypeError(f"{subject} needs a timedelta as `after`.")
        if not isinstance(self.at, datetime | None):
            raise TypeError(f"{subject} needs a datetime as `at`.")
        if self.after is not None and self.at is not None:
            raise ValueError(f"{subject} has both `after` and `at`. Give only one of them.")
        if self.at is not None and self.at.utcoffset() is None:
            raise ValueError(f"{subject} has a time without a time zone as `at`.")

    def due_at(self, now: datetime) -> datetime:
        """Compute when the follow-up is due.

        Args:
            now: The time at which its parent is applied.

        Returns:
            The due time. A time in the past counts as `now`.
        """
        if self.at is not None:
            return max(now, self.at).astimezone(now.tzinfo)
        return now + max(self.after or timedelta(0), timedelta(0))


def as_list(result: object) -> list[Any]:
    """Convert the result of a function that may return None, one value or several."""
    if result is None:
        return []
    return list(result) if isinstance(result, list | tuple | Iterator) else [result]


def follow_ups_from_result(
    result: object, source: str, expected: str = "None, a command or a list of commands"
) -> list[FollowUp]:
    """Convert the return value of a task's method or a schedule's function to follow-ups.

    Args:
        result: `None`, a command, or a list of commands. A `FollowUp` can stand for a command.
        source: The name of the function, for the error message.
        expected: Its possible results, for the same message.

    Raises:
        TypeError: The result is something else.
    """
    items = as_list(result)
    for item in items:
        if isinstance(item, Publication):
            raise TypeError(
                f"{source} has returned a publication, which only a command handler or a reaction"
                " can. Return a command, and let its handler publish."
            )
        if not isinstance(item, Command | FollowUp):
            raise TypeError(
                f"{source} must return {expected}, but has returned a value of the type"
                f" {type(item).__name__}."
            )
    return [item if isinstance(item, FollowUp) else FollowUp(item) for item in items]
