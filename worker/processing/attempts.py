"""Functions that number the attempts to apply a command, and compute the delay of a retry."""

from collections.abc import Sequence
from datetime import timedelta
from random import uniform

from persistence.inbox.store import InboxEntry
from persistence.waiting.encoding import RetryHeaders
from persistence.waiting.kinds import CommandAttempt
from worker.amqp.wire import ReceivedMessage, utc_now_iso

# The size of headers is limited, so only the times of the first and the latest attempts are kept.
FIRST_ATTEMPT_TIMESTAMPS_KEPT = 3
LATEST_ATTEMPT_TIMESTAMPS_KEPT = 7
MAX_JITTER_FACTOR = 1.25


def current_attempt(message: ReceivedMessage, entry: InboxEntry | None) -> CommandAttempt:
    """Return the number and history of a command's present attempt, from inbox and headers."""
    if entry is None:  # Then the headers do not count: a sender may have set them.
        return CommandAttempt(1, 1, [utc_now_iso()])
    stored = RetryHeaders(message.headers).attempt(entry.attempt)
    times = [*stored.history, utc_now_iso()]
    latest = times[FIRST_ATTEMPT_TIMESTAMPS_KEPT:][-LATEST_ATTEMPT_TIMESTAMPS_KEPT:]
    return stored._replace(history=[*times[:FIRST_ATTEMPT_TIMESTAMPS_KEPT], *latest])


def uncounted_attempt(message: ReceivedMessage, entry: InboxEntry | None) -> CommandAttempt:
    """Return the attempt record of a postponed command; it does not count to `MAX_ATTEMPTS`."""
    if entry is None:
        return CommandAttempt(1, 1, [])
    # It gets a new number all the same, so that a copy of its old row is recognized as one.
    number, first, history = current_attempt(message, entry)
    return CommandAttempt(number + 1, first + 1, history[:-1])


def retry_delay(tries: int, retry_delays: Sequence[float]) -> timedelta:
    """Return the delay before a command's next retry, with jitter. The last delay repeats."""
    seconds = retry_delays[min(tries, len(retry_delays)) - 1]
    return timedelta(seconds=seconds * uniform(1, MAX_JITTER_FACTOR))  # noqa: S311 - no secret
