"""Count a component's tasks by type and state, for the metrics, `doctor` and the console."""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from datetime import datetime

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.fingerprint import ERROR_SAMPLE_SIZE, most_frequent_error
from persistence.processes.reports import PROCESS_GONE_AFTER_SECONDS, read_task_process_silence
from persistence.tables import retries
from persistence.waiting.kinds import Reason
from persistence.waiting.reports.agendas import Agenda, Part, read_agendas
from persistence.waiting.reports.counts import StateCount, count_states, extrapolate, total_by_state
from persistence.waiting.reports.states import WaitState, overdue_seconds
from persistence.waiting.tasks.pauses import paused_time, read_paused_types, read_pauses

# An index counts due and blocked tasks. Their failures and sizes are read from this many rows.
MAX_EXAMINED_DUE_TASKS = 20_000


@dataclass(frozen=True)
class TaskTypeStatus:
    """The unfinished tasks of one type. The field names are keys of the console's JSON API.

    Attributes:
        type: The public name, such as `task.Charge`.
        total: The number of tasks in all states: the next four, `paused` and `blocked`.
        due: The number of tasks that wait for a free thread.
        running: The number of tasks whose lease has not ended; 0 if all task processes are gone.
        retrying: The number of tasks that wait for the time of their next attempt.
        scheduled: The number of planned tasks, which only wait for their date.
        overdue: The seconds for which the oldest due task has been due; 0 if none is due.
        failing: The number of tasks, in any state, whose latest attempt has failed.
        failing_since: The time of the earliest first attempt among these.
        paused_seconds: For how long the type has been paused since then.
        error: Their most frequent error. It can contain text from message bodies.
        body_bytes: The size of all bodies; extrapolated if not all tasks were examined.
        is_estimate: Whether `scheduled`, and so `total`, is estimated.
        paused: The number of tasks that would be due if the type were not paused.
        paused_at: Since when the type is paused, if it is.
        due_period: The seconds between the due times of the oldest and the newest due task.
        blocked: The number of tasks that wait for an earlier one with their ordering key.
    """

    type: str
    total: int = 0
    due: int = 0
    running: int = 0
    retrying: int = 0
    scheduled: int = 0
    overdue: float = 0.0
    failing: int = 0
    failing_since: datetime | None = None
    error: str | None = None
    body_bytes: int = 0
    is_estimate: bool = False
    paused: int = 0
    paused_at: datetime | None = None
    due_period: float = 0.0
    paused_seconds: float = 0.0
    blocked: int = 0

    @property
    def count_by_state(self) -> dict[WaitState, int]:
        """The number of tasks in each state."""
        return {
            WaitState.DUE: self.due,
            WaitState.RUNNING: self.running,
            WaitState.RETRYING: self.retrying,
            WaitState.BLOCKED: self.blocked,
            WaitState.PLANNED: self.scheduled,
            WaitState.PAUSED: self.paused,
        }


def read_task_status(database: Database, component_name: str) -> list[TaskTypeStatus]:
    """Count the tasks of each type that has any or is paused, sorted by type.

    Raises:
        PersistenceError: The database cannot be read.
    """
    paused_at_by_type = read_paused_types(database, component_name)
    status_by_type = {
        task_type: TaskTypeStatus(task_type, paused_at=paused_at)
        for task_type, paused_at in paused_at_by_type.items()
    }
    for agenda in read_agendas(database, component_name, Reason.TASK, database.now()):
        status = _read_status_of_type(agenda, paused_at_by_type.get(agenda.type))
        if status.running:
            status = _due_if_abandoned(status, read_task_process_silence(database, component_name))
        if status.total:  # The last task of a type may just have ended.
            status_by_type[agenda.type] = status
    return [status_by_type[task_type] for task_type in sorted(status_by_type)]


def _due_if_abandoned(status: TaskTypeStatus, silent_seconds: float) -> TaskTypeStatus:
    """Count running tasks as due if all task processes are gone: their leases may last a day."""
    if silent_seconds <= PROCESS_GONE_AFTER_SECONDS:
        return status
    if status.paused_at:
        return replace(status, running=0, paused=status.paused + status.running)
    overdue = max(status.overdue, silent_seconds)
    return replace(status, running=0, due=status.due + status.running, overdue=overdue)


def _read_status_of_type(agenda: Agenda, paused_at: datetime | None) -> TaskTypeStatus:
    database, now = agenda.database, agenda.now
    due_time = agenda.due.capped().select(retries.c.task_due_at).c.task_due_at
    count_due = sa.select(sa.func.count(), sa.func.min(due_time), sa.func.max(due_time))
    ((due_count, first_due_at, last_due_at),) = database.read_by_index(count_due)

    first_due = agenda.due.earliest(MAX_EXAMINED_DUE_TASKS)
    not_due = [part.capped() for part in agenda.upcoming + agenda.sample]
    counts = extrapolate(count_states(database, [first_due], now), due_count)
    counts += count_states(database, not_due, now)
    counts += _count_blocked(agenda)
    by_state = total_by_state(counts)
    is_due = by_state[WaitState.DUE] > 0
    failing = sum(each.failing for each in counts)
    failing_since = min(filter(None, (each.failing_since for each in counts)), default=None)
    pauses = read_pauses(database, agenda.component_name, agenda.type) if failing_since else []
    return TaskTypeStatus(
        type=agenda.type,
        total=by_state.total(),
        due=by_state[WaitState.DUE],
        running=by_state[WaitState.RUNNING],
        retrying=by_state[WaitState.RETRYING],
        blocked=by_state[WaitState.BLOCKED],
        scheduled=by_state[WaitState.PLANNED],
        paused=by_state[WaitState.PAUSED],
        overdue=overdue_seconds(first_due_at, now) if is_due else 0.0,
        due_period=(last_due_at - first_due_at).total_seconds() if is_due else 0.0,
        failing=failing,
        failing_since=failing_since,
        paused_at=paused_at,
        paused_seconds=paused_time(pauses, failing_since or now, now).total_seconds(),
        error=_read_most_frequent_error(database, [first_due, *not_due]) if failing else None,
        body_bytes=sum(each.body_bytes for each in counts),
        is_estimate=agenda.is_long,
    )


def _count_blocked(agenda: Agenda) -> list[StateCount]:
    blocked = agenda.blocked.capped().select(retries.c.task_due_at)
    ((total,),) = agenda.database.read_by_index(sa.select(sa.func.count()).select_from(blocked))
    if not total:
        return []
    first = agenda.blocked.earliest(MAX_EXAMINED_DUE_TASKS)
    return extrapolate(count_states(agenda.database, [first], agenda.now), total)


def _read_most_frequent_error(database: Database, parts: Iterable[Part]) -> str | None:
    tasks = sa.union_all(*(sa.select(part.select(retries.c.error)) for part in parts)).subquery()
    query = sa.select(tasks).where(tasks.c.error.is_not(None)).limit(ERROR_SAMPLE_SIZE)
    return most_frequent_error([error for (error,) in database.read_by_index(query)])
