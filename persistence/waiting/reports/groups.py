"""Groups waiting commands by their cause: type, reason and error."""

from collections.abc import Iterable, Iterator
from datetime import datetime
from enum import StrEnum
from functools import lru_cache
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Label, case, true

from persistence.engine.database import Database
from persistence.fingerprint import hash_dead_letter_cause
from persistence.inbox.joins import awaited_since
from persistence.tables import retries
from persistence.waiting.encoding import (
    ATTEMPT_TIMES,
    IS_BLOCKED_TASK,
    IS_FOLLOW_UP,
    MESSAGE_TYPE,
    NEXT_TIME,
)
from persistence.waiting.kinds import Reason
from persistence.waiting.reports.agendas import Agenda, Part
from persistence.waiting.reports.counts import MAX_GROUPS, count_rows
from persistence.waiting.reports.states import (
    IS_POISON_MESSAGE,
    WaitState,
    has_failed,
    start_of_wait,
    state_at,
)

POISON_MESSAGE_ERROR = "its handler hangs or crashes the consumer"
# The stored error is the same for a poison message and for the commands that were queued behind it.
SHOWN_ERROR = case((IS_POISON_MESSAGE, POISON_MESSAGE_ERROR), else_=retries.c.error).label("error")


class _Progress(StrEnum):
    """What keeps groups apart. Unlike a `WaitState`, it stays while a command is retried."""

    FAILED = "failed"  # It waits for another attempt.
    PLANNED = "planned"  # It only waits for a date that has not come.
    PENDING = "pending"  # Its first attempt is due, running or blocked.


class WaitingCommandGroup(NamedTuple):
    """A summary of the waiting commands that share a message type, a reason and a similar error.

    Commands that are only planned never share a group with others.

    Poison messages form a group of their own, from their second start on. The fields are the keys
    of `waiting groups --json`.

    Attributes:
        id: The hash of the cause.
        type: The message type.
        reason: Why the commands wait: `lock`, `attempt`, `date`, `turn` or `task`.
        error: The most frequent wording of their error.
        commands: The number of commands.
        since: When the first of them began to wait.
        follow_ups: How many of the commands are follow-ups.
        due: How many of the commands have reached their due time. Running and paused tasks do not
            count.
        failed: How many of the commands have failed, and wait for another attempt.
        planned: How many of the commands only wait for a date that has not come: all or none.
        is_estimate: Whether the commands were too many to be read. Their number is then estimated,
            and `since` and `follow_ups` come from a sample.
        paused: How many of the commands are tasks that would be due if their type were not paused.
        blocked: How many of the commands are tasks that wait for an earlier one of their key.
    """

    id: str
    type: str | None
    reason: str
    error: str | None
    commands: int
    since: datetime
    follow_ups: int = 0
    due: int = 0
    failed: int = 0
    planned: int = 0
    is_estimate: bool = False
    paused: int = 0
    blocked: int = 0


def read_groups(
    database: Database, parts: Iterable[Part], now: datetime
) -> list[WaitingCommandGroup]:
    """Group the commands in these parts by cause: problems first, and then by their number."""
    wordings = [group for part in parts for group in _read_wordings(database, part, now)]
    groups: dict[str, WaitingCommandGroup] = {}
    for wording in sorted(wordings, key=lambda group: -group.commands):
        known = groups.get(wording.id)
        groups[wording.id] = _merge(known, wording) if known else wording
    return sorted(groups.values(), key=_display_order)


def _read_wordings(database: Database, part: Part, now: datetime) -> Iterator[WaitingCommandGroup]:
    """Yield a group for each cause, and for each wording of its error."""
    totals = (
        IS_FOLLOW_UP.label("follow_ups"),
        (now >= NEXT_TIME).label("reached"),
        (state_at(now) == WaitState.PAUSED).label("paused"),
        IS_BLOCKED_TASK.is_(true()).label("blocked"),
    )
    times = awaited_since(retries).label("recorded_at"), ATTEMPT_TIMES.label("attempt_times")
    for row in count_rows(database, part, by=cause_columns(now), totals=totals, minima=times):
        yield WaitingCommandGroup(
            id=hash_cause(row.error, row.type, row.reason, row.progress),
            type=row.type,
            reason=row.reason,
            error=row.error,
            commands=row.commands,
            since=start_of_wait(row.recorded_at, row.attempt_times),
            follow_ups=row.follow_ups,
            due=row.reached - row.paused,
            paused=row.paused,
            blocked=row.blocked,
            failed=row.commands if row.progress == _Progress.FAILED else 0,
            planned=row.commands if row.progress == _Progress.PLANNED else 0,
        )


def _merge(group: WaitingCommandGroup, other: WaitingCommandGroup) -> WaitingCommandGroup:
    return group._replace(
        commands=group.commands + other.commands,
        since=min(group.since, other.since),
        follow_ups=group.follow_ups + other.follow_ups,
        due=group.due + other.due,
        paused=group.paused + other.paused,
        blocked=group.blocked + other.blocked,
        failed=group.failed + other.failed,
        planned=group.planned + other.planned,
    )


def _display_order(group: WaitingCommandGroup) -> tuple[bool, bool, int]:
    """Return a sort key: groups with an error first, those that are only planned last."""
    return bool(group.planned), not group.error, -group.commands


def _progress_at(now: datetime) -> ColumnElement[str]:
    return case(
        (has_failed(now), _Progress.FAILED.value),
        (state_at(now) == WaitState.PLANNED, _Progress.PLANNED.value),
        else_=_Progress.PENDING.value,
    )


def cause_columns(now: datetime) -> tuple[Label[Any], ...]:
    """Return the columns whose values are the arguments of `hash_cause`."""
    progress = _progress_at(now).label("progress")
    return SHOWN_ERROR, MESSAGE_TYPE.label("type"), retries.c.reason.label("reason"), progress


@lru_cache(MAX_GROUPS)
def hash_cause(error: str | None, message_type: str | None, reason: str, progress: str) -> str:
    """Return the hash that waiting commands with the same cause share."""
    has_date = reason in (Reason.DATE, Reason.TASK)
    if has_date and not error and progress != _Progress.PLANNED:
        error = progress  # Nothing else tells these commands from those that are only planned.
    return hash_dead_letter_cause(reason, message_type, error or "", None)


def group_of_pending_tasks(task_type: str) -> str:
    """Return the id of the group of those tasks of a type whose first attempt is due or running."""
    return hash_cause(None, task_type, Reason.TASK, _Progress.PENDING.value)


def group_of_planned(agenda: Agenda) -> str:
    """Return the id of the group of an agenda's planned commands."""
    return hash_cause(None, agenda.type or None, agenda.reason, _Progress.PLANNED.value)
