"""A follow-up: a command that a handler schedules, in the transaction of the command it handles."""

from dataclasses import dataclass
from datetime import datetime, timedelta

from domain.messages import Command

MAX_FOLLOW_UPS_PER_COMMAND = 10_000


@dataclass(frozen=True, slots=True)
class FollowUp:
    """A command that the component sends to itself once the cause of that command is applied.

    Create it with `Change.then`. With neither `after` nor `at`, it is due at once.

    Attributes:
        command: The command to apply. Its `command_id` is replaced by a derived one.
        after: The delay, counted from the cause by the database's clock.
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
            now: The time at which its cause is applied.

        Returns:
            The due time. A time in the past counts as `now`.
        """
        if self.at is not None:
            return max(now, self.at).astimezone(now.tzinfo)
        return now + max(self.after or timedelta(0), timedelta(0))
