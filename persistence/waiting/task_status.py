"""Count a component's tasks by type and state, for the metrics, `doctor` and the console."""

from dataclasses import dataclass
from datetime import datetime
from typing import Any

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.queries import select_filtered_by_component
from persistence.fingerprint import (
    ERROR_SAMPLE_SIZE,
    most_frequent_error,
)
from persistence.tables import retries
from persistence.waiting.encoding import IS_TASK
from persistence.waiting.states import IS_FAILING_TASK, WaitState, overdue_seconds, state_at
from persistence.waiting.wait_lists import NOW_BIND_PARAMETER

# An index counts all tasks and the due ones. Anything else is read from the rows themselves: from
# this many due tasks of each type, and from as many that are not due. Later ones count as planned.
MAX_EXAMINED_TASKS = 20_000

_IS_DUE = retries.c.task_due_at <= NOW_BIND_PARAMETER
_SELECT_TOTALS_BY_TYPE = (
    select_filtered_by_component(
        retries,
        retries.c.task_type,
        sa.func.count().label("total"),
        sa.func.count().filter(_IS_DUE).label("due"),
        sa.func.min(retries.c.task_due_at).label("first_due_at"),
    )
    .where(IS_TASK)
    .group_by(retries.c.task_type)
    .order_by(retries.c.task_type)
)


def _select_earliest_tasks(condition: sa.ColumnElement[bool]) -> sa.Select[Any]:
    """Build a query for the earliest `max_rows` tasks of one type that meet a condition."""
    query = select_filtered_by_component(
        retries,
        state_at(NOW_BIND_PARAMETER).label("state"),
        IS_FAILING_TASK.label("is_failing"),
        retries.c.error,
        retries.c.task_began_at,
        sa.func.length(retries.c.body).label("body_size"),
    ).where(retries.c.task_type == sa.bindparam("type"), condition)
    earliest = query.order_by(retries.c.task_due_at).limit(
        sa.bindparam("max_rows", type_=sa.Integer)
    )
    return sa.select(earliest.subquery())


_examined = sa.union_all(
    _select_earliest_tasks(~_IS_DUE), _select_earliest_tasks(_IS_DUE)
).subquery()
_SELECT_DETAILS = sa.select(
    sa.func.count().label("examined"),
    sa.func.count().filter(_examined.c.state == WaitState.RUNNING).label("running"),
    sa.func.count().filter(_examined.c.state == WaitState.RETRYING).label("retrying"),
    sa.func.count().filter(_examined.c.is_failing).label("failing"),
    sa.func.min(sa.case((_examined.c.is_failing, _examined.c.task_began_at))).label(
        "failing_since"
    ),
    sa.func.sum(_examined.c.body_size).label("body_bytes"),
)
_SELECT_ERRORS = sa.select(_examined.c.error).where(_examined.c.is_failing).limit(ERROR_SAMPLE_SIZE)


@dataclass(frozen=True)
class TaskTypeStatus:
    """The unfinished tasks of one type. The field names are keys of the console's JSON API.

    Attributes:
        type: The public name, such as `task.Charge`.
        total: The number of tasks in all states: the sum of the next four.
        due: The number of tasks that wait for a free thread.
        running: The number of tasks whose lease has not ended.
        retrying: The number of tasks that wait for the time of their next attempt.
        scheduled: The number of planned tasks, which only wait for their date.
        overdue: The seconds for which the oldest due task has been due; 0 if none is due.
        failing: The number of tasks, in any state, whose latest attempt has failed.
        failing_since: The time of the earliest first attempt among these.
        error: Their most frequent error. It can contain text from message bodies.
        body_bytes: The size of all bodies; extrapolated if not all tasks were examined.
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

    @property
    def count_by_state(self) -> dict[WaitState, int]:
        """The number of tasks in each state."""
        return {
            WaitState.DUE: self.due,
            WaitState.RUNNING: self.running,
            WaitState.RETRYING: self.retrying,
            WaitState.PLANNED: self.scheduled,
        }


def read_task_status(database: Database, component_name: str) -> list[TaskTypeStatus]:
    """Count the tasks of each type that has any, sorted by type. May raise `PersistenceError`."""
    now = database.now()
    parameters = {"component": component_name, "now": now, "max_rows": MAX_EXAMINED_TASKS}
    statuses = []
    for totals in database.read(_SELECT_TOTALS_BY_TYPE, parameters):
        type_parameters = parameters | {"type": totals.task_type}
        (details,) = database.read(_SELECT_DETAILS, type_parameters)
        if not details.examined:
            continue  # The last task has ended between the two queries.
        error_rows = database.read(_SELECT_ERRORS, type_parameters) if details.failing else []
        # The details are a moment newer than the totals, and the states must still add up.
        not_due = totals.total - totals.due
        running = min(details.running, not_due)
        retrying = min(details.retrying, not_due - running)
        status = TaskTypeStatus(
            type=totals.task_type,
            total=totals.total,
            due=totals.due,
            running=running,
            retrying=retrying,
            scheduled=not_due - running - retrying,
            overdue=overdue_seconds(totals.first_due_at, now),
            failing=details.failing,
            failing_since=details.failing_since,
            error=most_frequent_error([row.error for row in error_rows]),
            body_bytes=int(details.body_bytes) * totals.total // details.examined,
        )
        statuses.append(status)
    return statuses
