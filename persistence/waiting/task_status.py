"""Count a component's tasks by type and state, for the metrics, `doctor` and the console."""

from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.queries import limit_hidden_from_planner
from persistence.fingerprint import ERROR_SAMPLE_SIZE, most_frequent_error
from persistence.tables import retries
from persistence.waiting.agendas import Agenda, Part, read_agendas
from persistence.waiting.kinds import Reason
from persistence.waiting.states import IS_FAILING_TASK, WaitState, overdue_seconds, state_at
from persistence.waiting.task_pauses import paused_time, read_paused_types, read_pauses

# An index counts the due tasks of a type. Their failures and sizes are read from this many rows.
MAX_EXAMINED_DUE_TASKS = 20_000


@dataclass(frozen=True)
class TaskTypeStatus:
    """The unfinished tasks of one type. The field names are keys of the console's JSON API.

    Attributes:
        type: The public name, such as `task.Charge`.
        total: The number of tasks in all states: the sum of the next four and of `paused`.
        due: The number of tasks that wait for a free thread.
        running: The number of tasks whose lease has not ended.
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

    @property
    def count_by_state(self) -> dict[WaitState, int]:
        """The number of tasks in each state."""
        return {
            WaitState.DUE: self.due,
            WaitState.RUNNING: self.running,
            WaitState.RETRYING: self.retrying,
            WaitState.PLANNED: self.scheduled,
            WaitState.PAUSED: self.paused,
        }


def read_task_status(database: Database, component_name: str) -> list[TaskTypeStatus]:
    """Count the tasks of each type that has any or is paused, sorted by type.

    Raises:
        PersistenceError: The database cannot be read.
    """
    agendas = read_agendas(database, component_name, Reason.TASK, database.now())
    statuses = map(_read_status_of_type, agendas)
    # The last task of a type may just have ended.
    status_by_type = {status.type: status for status in statuses if status.total}
    for task_type, paused_at in read_paused_types(database, component_name).items():
        status = status_by_type.get(task_type, TaskTypeStatus(task_type))
        status_by_type[task_type] = replace(
            status, due=0, overdue=0.0, due_period=0.0, paused=status.due, paused_at=paused_at
        )
    return [status_by_type[task_type] for task_type in sorted(status_by_type)]


def _read_status_of_type(agenda: Agenda) -> TaskTypeStatus:
    """Count the tasks of one type as if it were not paused."""
    database = agenda.database
    due_time = agenda.due.select_counted(retries.c.task_due_at).c.task_due_at
    count_due = sa.select(sa.func.count(), sa.func.min(due_time), sa.func.max(due_time))
    ((due, first_due_at, last_due_at),) = database.read_by_index(count_due)

    tasks = _select_examined_tasks(agenda)
    parameters = {"limit": MAX_EXAMINED_DUE_TASKS}
    rows = database.read_by_index(_select_figures_by_state(tasks), parameters)
    counts = {WaitState(row.state): int(row.tasks) for row in rows} | {WaitState.DUE: due}
    failing = sum(row.failing for row in rows)
    select_errors = sa.select(tasks.c.error).where(tasks.c.is_failing).limit(ERROR_SAMPLE_SIZE)
    error_rows = database.read_by_index(select_errors, parameters) if failing else []
    failing_since = min(filter(None, (row.failing_since for row in rows)), default=None)
    pauses = read_pauses(database, agenda.component_name, agenda.type) if failing_since else []
    return TaskTypeStatus(
        type=agenda.type,
        total=sum(counts.values()),
        due=due,
        running=counts.get(WaitState.RUNNING, 0),
        retrying=counts.get(WaitState.RETRYING, 0),
        scheduled=counts.get(WaitState.PLANNED, 0),
        overdue=overdue_seconds(first_due_at, agenda.now),
        due_period=(last_due_at - first_due_at).total_seconds() if due else 0.0,
        failing=failing,
        failing_since=failing_since,
        paused_seconds=paused_time(pauses, failing_since or agenda.now, agenda.now).total_seconds(),
        error=most_frequent_error([row.error for row in error_rows]),
        body_bytes=sum(int(row.bytes) * counts[row.state] // int(row.tasks) for row in rows),
        is_estimate=agenda.is_long,
    )


def _select_examined_tasks(agenda: Agenda) -> sa.Subquery:
    """Build a subquery for the first due tasks, and for all that stand for those that are not."""

    def columns(part: Part, state: sa.ColumnElement[str]) -> tuple[Any, ...]:
        return (
            state.label("state"),
            IS_FAILING_TASK.label("is_failing"),
            retries.c.error,
            retries.c.task_began_at,
            sa.func.length(retries.c.body).label("body_size"),
            sa.literal(part.weight).label("weight"),
        )

    due = sa.select(*columns(agenda.due, sa.literal(WaitState.DUE.value)))
    due = due.where(agenda.due.condition)
    first_due = due.order_by(retries.c.task_due_at).limit(limit_hidden_from_planner("limit"))
    not_due = [
        part.select_counted(*columns(part, state_at(agenda.now)))
        for part in agenda.upcoming + agenda.sample
    ]
    return sa.union_all(*map(sa.select, [first_due.subquery(), *not_due])).subquery()


def _select_figures_by_state(tasks: sa.Subquery) -> sa.Select[Any]:
    failing_since = sa.case((tasks.c.is_failing, tasks.c.task_began_at))
    return sa.select(
        tasks.c.state,
        sa.func.sum(tasks.c.weight).label("tasks"),
        sa.func.sum(sa.cast(tasks.c.body_size, sa.BigInteger) * tasks.c.weight).label("bytes"),
        sa.func.count().filter(tasks.c.is_failing).label("failing"),
        sa.func.min(failing_since).label("failing_since"),
    ).group_by(tasks.c.state)
