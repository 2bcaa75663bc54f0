"""Decides what follows a failed attempt of a task. These functions read and change nothing."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta

from persistence.waiting.task_claims import UNKNOWN_RESULT_NOTICE
from worker.processing.attempts import retry_delay
from worker.processing.decoding import FAILURE_KIND_CRASH
from worker.tasks.attempt import FailedForGood

# A task that merely ran beside one that kills its process can reach a crash count of 2.
MIN_CRASHES_FOR_DEAD_LETTER = 3


@dataclass(frozen=True, slots=True)
class Retry:
    """The decision to make another attempt at `due_at`."""

    due_at: datetime


@dataclass(frozen=True, slots=True)
class GiveUp:
    """The decision to make the task a dead letter."""


def decide_after_failed_attempt(
    now: datetime,
    began_at: datetime,
    retry_for: timedelta,
    failed_attempts: int,
    retry_delays: Sequence[float],
) -> Retry | GiveUp:
    """Decide whether a task gets another attempt. The last one is made when `retry_for` ends.

    Args:
        now: The time by the database's clock.
        began_at: The time of the task's first attempt.
        retry_for: How long the task is retried from then on.
        failed_attempts: The number of failed attempts, including this one.
        retry_delays: The setting `RETRY_DELAYS`.
    """
    time_left = retry_for - (now - began_at)
    if time_left <= timedelta(0):
        return GiveUp()
    delay = retry_delay(failed_attempts, retry_delays)
    return Retry(now + min(delay, time_left))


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
