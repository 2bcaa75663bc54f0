"""The states of a waiting command, and what "overdue" means. All figures use these definitions."""

from datetime import datetime
from enum import StrEnum

import sqlalchemy as sa

from persistence.tables import retries
from persistence.waiting.encoding import (
    ATTEMPT_TIMES,
    IS_BLOCKED_TASK,
    IS_REPLAYED,
    IS_TASK,
    NEXT_TIME,
)
from persistence.waiting.kinds import Reason
from persistence.waiting.tasks.pauses import IS_PAUSED_TASK

# The first start without a result may be the fault of another command in the same batch.
MIN_STARTS_OF_POISON_MESSAGE = 2
IS_POISON_MESSAGE = ~IS_TASK & (retries.c.starts >= MIN_STARTS_OF_POISON_MESSAGE)
# The two kinds of rows that `has_failed` finds, and that have an error to show. The figures of
# "failing" commands and tasks count these.
IS_FAILING_COMMAND = (retries.c.reason == Reason.ATTEMPT) & retries.c.error.is_not(None)
IS_FAILING_TASK = IS_TASK & retries.c.error.is_not(None)
# A task whose latest attempt has raised `RetryLater`. Earlier failures no longer count.
_IS_DEFERRED_TASK = sa.and_(
    retries.c.task_began_at.is_not(None), retries.c.error.is_(None), retries.c.starts == 0
)

_Time = datetime | sa.BindParameter[datetime]


class WaitState(StrEnum):
    """The one state that a waiting command or task is in.

    Attributes:
        DUE: Its time has come, also that of a retry. It waits for a consumer or a free thread.
        RUNNING: It is a task that a process has claimed, and whose lease has not ended.
        RETRYING: It has failed, and the time of its next attempt has not come.
        BLOCKED: It waits for a lock, an earlier command of its aggregate, or a task with its key.
        PLANNED: It only waits for its date, which may be the one that `RetryLater` has given.
        PAUSED: It is a task whose time has come, and whose type an operator has paused.
    """

    DUE = "due"
    RUNNING = "running"
    RETRYING = "retrying"
    BLOCKED = "blocked"
    PLANNED = "planned"
    PAUSED = "paused"


def state_at(now: _Time) -> sa.ColumnElement[str]:
    """Build the SQL expression for the `WaitState` of a row. The first case that fits wins."""
    has_date = sa.or_(retries.c.reason == Reason.DATE, retries.c.reason == Reason.TASK)
    return sa.case(
        (is_running_task(now), WaitState.RUNNING.value),
        ((retries.c.reason == Reason.LOCK) | IS_BLOCKED_TASK, WaitState.BLOCKED.value),
        ((retries.c.task_due_at <= now) & IS_PAUSED_TASK, WaitState.PAUSED.value),
        (now >= NEXT_TIME, WaitState.DUE.value),
        (retries.c.reason == Reason.TURN, WaitState.BLOCKED.value),
        (has_failed(now), WaitState.RETRYING.value),
        (has_date, WaitState.PLANNED.value),
        else_=WaitState.BLOCKED.value,  # for a reason that only another release knows
    )


def overdue_seconds(due_at: datetime | None, now: datetime) -> float:
    """Return how long a command is overdue: the time since it was due, by the database's clock.

    Several commands are as overdue as the earliest. One that waits for its turn has no due time.
    """
    return max(0.0, (now - due_at).total_seconds()) if due_at else 0.0


def is_running_task(now: _Time) -> sa.ColumnElement[bool]:
    """Build the condition that a row is a task whose lease has not ended."""
    return IS_TASK & retries.c.task_lease.is_not(None) & (retries.c.task_due_at > now)


def has_failed(now: _Time) -> sa.ColumnElement[bool]:
    """Build the condition that an earlier attempt has failed, whatever the state is now.

    `--failed` selects by this. It holds for a command that was moved since, or whose next attempt
    is blocked or running. It also holds if its process has died, if its lease has run out, or if it
    was replayed from a dead letter. It does not hold for a first attempt, nor after `RetryLater`.
    """
    # A claim raises the crash count, and each result resets it. So a count beyond that of the
    # running attempt shows that a process has died, or that a lease has run out.
    has_lost_attempt = retries.c.starts > sa.case((is_running_task(now), 1), else_=0)
    # These headers remain when a lock or an earlier command blocks the next attempt.
    has_earlier_attempts = ((retries.c.attempt > 1) & ATTEMPT_TIMES.is_not(None)) | IS_REPLAYED
    return sa.or_(
        retries.c.reason == Reason.ATTEMPT,
        IS_POISON_MESSAGE,
        IS_FAILING_TASK,
        IS_TASK & has_lost_attempt,
        (retries.c.reason != Reason.DATE) & ~_IS_DEFERRED_TASK & has_earlier_attempts,
    )


def start_of_wait(recorded_at: datetime, attempt_times: str | None) -> datetime:
    """Return the time of the first failed attempt or, without one, when the command was stored."""
    first_time = (attempt_times or "").partition(" ")[0]
    try:
        return min(recorded_at, datetime.fromisoformat(first_time))
    except ValueError, TypeError:  # No attempt has failed, or the header is not a time in UTC.
        return recorded_at
