"""Pure functions that decide the next step after a failed or deferred attempt."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta

from persistence.waiting.tasks.claims import UNKNOWN_RESULT_NOTICE
from worker.processing.attempts import retry_delay
from worker.processing.decoding import FAILURE_KIND_CRASH
from worker.tasks.attempt import FailedForGood

# A task that merely ran beside one that kills its process can reach a crash count of 2.
MIN_CRASHES_FOR_DEAD_LETTER = 3


@dataclass(frozen=True, slots=True)
class Retry:
    """The decision to make another attempt at `due_at`, and whether none may follow that."""

    due_at: datetime
    is_last: bool = False


@dataclass(frozen=True, slots=True)
class GiveUp:
    """The decision to make the task a dead letter."""


def decide_after_failed_attempt(
    now: datetime, time_left: timedelta, failed_attempts: int, retry_delays: Sequence[float]
) -> Retry | GiveUp:
    """Decide whether a task gets another attempt. The last one is made when `retry_for` ends.

    Args:
        now: The time by the database's clock.
        time_left: The rest of `retry_for`.
        failed_attempts: The number of failed attempts, including this one.
        retry_delays: The setting `RETRY_DELAYS`.
    """
    if time_left <= timedelta(0):
        return GiveUp()
    delay = retry_delay(failed_attempts, retry_delays)
    return Retry(now + min(delay, time_left))


def decide_after_deferral(now: datetime, time_left: timedelta, after: timedelta) -> Retry:
    """Decide on the attempt that `RetryLater` has asked for. Its time is never shortened."""
    return Retry(now + after, is_last=after > time_left)


def with_unknown_result_notice(reason: str) -> str:
    """Add to the reason of a dead letter that the task's work may have been done."""
    if reason.endswith(UNKNOWN_RESULT_NOTICE):
        return reason
    return f"{reason.rstrip('.')}. {UNKNOWN_RESULT_NOTICE}"


def failure_after_crashes(crash_count: int, max_attempts: int) -> FailedForGood | None:
    """Return the failure of a task that has ended too many processes; None if it may run."""
    if crash_count < max(MIN_CRASHES_FOR_DEAD_LETTER, max_attempts):
        return None
    reason = f"The process died {crash_count} times while it ran this task."
    return FailedForGood(FAILURE_KIND_CRASH, with_unknown_result_notice(reason))
