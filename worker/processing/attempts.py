"""Functions that number the attempts to apply a command, and compute the delay of a retry."""

from collections.abc import Sequence
from datetime import timedelta
from random import uniform
from typing import NamedTuple

from persistence.inbox.store import InboxEntry
from worker.amqp.wire import (
    ATTEMPT_NUMBER_HEADER,
    FIRST_COUNTED_ATTEMPT_HEADER,
    RETRY_HISTORY_HEADER,
    ReceivedMessage,
    utc_now_iso,
)

# The size of headers is limited, so only the times of the first and the latest attempts are kept.
FIRST_ATTEMPT_TIMESTAMPS_KEPT = 3
LATEST_ATTEMPT_TIMESTAMPS_KEPT = 7
MAX_JITTER_FACTOR = 1.25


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

    @property
    def headers(self) -> dict[str, object]:
        """The headers that are stored with a command that waits for this attempt."""
        history = " ".join(self.history)
        return {
            ATTEMPT_NUMBER_HEADER: self.number,
            FIRST_COUNTED_ATTEMPT_HEADER: self.first,
            RETRY_HISTORY_HEADER: history,
        }

    def next_attempt(self) -> "CommandAttempt":
        return self._replace(number=self.number + 1)


def current_attempt(message: ReceivedMessage, entry: InboxEntry | None) -> CommandAttempt:
    """Return the number and history of a command's present attempt, from inbox and headers."""
    if entry is None:  # Then the headers do not count: a sender may have set them.
        return CommandAttempt(1, 1, [utc_now_iso()])
    first = message.headers.get(FIRST_COUNTED_ATTEMPT_HEADER)
    if not (isinstance(first, int) and first <= entry.attempt):
        first = 1
    times = [*str(message.headers.get(RETRY_HISTORY_HEADER) or "").split(), utc_now_iso()]
    latest = times[FIRST_ATTEMPT_TIMESTAMPS_KEPT:][-LATEST_ATTEMPT_TIMESTAMPS_KEPT:]
    return CommandAttempt(entry.attempt, first, [*times[:FIRST_ATTEMPT_TIMESTAMPS_KEPT], *latest])


def uncounted_attempt_for_deferral(
    message: ReceivedMessage, entry: InboxEntry | None
) -> CommandAttempt:
    """Return the attempt record of a postponed command; it does not count to `MAX_ATTEMPTS`."""
    if entry is None:
        return CommandAttempt(1, 1, [])
    # It gets a new number all the same, so that a copy of its old row is recognized as one.
    number, first, history = current_attempt(message, entry)
    return CommandAttempt(number + 1, first + 1, history[:-1])


def retry_delay_after_attempts(tries: int, retry_delays: Sequence[float]) -> timedelta:
    """Return the delay before a command's next retry, with jitter. The last delay repeats."""
    seconds = retry_delays[min(tries, len(retry_delays)) - 1]
    return timedelta(seconds=seconds * uniform(1, MAX_JITTER_FACTOR))  # noqa: S311 - no secret
