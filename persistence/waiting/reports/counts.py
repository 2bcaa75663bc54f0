"""Counts the waiting commands and tasks, without reading all that are planned or due.

All counts by state, reason, type or cause come from `count_rows`.
"""

from collections import Counter
from collections.abc import Iterable, Sequence
from datetime import datetime, timedelta
from typing import Any, NamedTuple

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.queries import (
    MAX_ROWS_PARAMETER,
    count_parameters,
    select_filtered_by_component,
)
from persistence.fingerprint import ERROR_SAMPLE_SIZE, most_frequent_error
from persistence.inbox.joins import awaited_since, awaits_attempt
from persistence.tables import retries
from persistence.waiting.encoding import ATTEMPT_TIMES, IS_UNDATED, LIST_KEY, MESSAGE_TYPE
from persistence.waiting.kinds import Reason, place_at, time_of_place
from persistence.waiting.reports.agendas import Part, due_deadlines_part, read_agendas, undated_part
from persistence.waiting.reports.states import (
    IS_FAILING_COMMAND,
    IS_FAILING_TASK,
    WaitState,
    overdue_seconds,
    start_of_wait,
    state_at,
)
from persistence.waiting.wait_lists import NOW_BIND_PARAMETER

MAX_MEASURED_DEADLINES = 10_000  # The size of the bodies of further due ones is extrapolated.
MAX_GROUPS = 10_000  # Each wording of an error is a group, so only the largest ones are read.

SELECT_AWAITED_DEADLINE_OR_TASK = sa.select(retries.c.id).where(
    awaits_attempt(retries), retries.c.reason.in_((Reason.DATE, Reason.TASK))
)

# Reading the rows of a million due deadlines takes seconds. So they are counted as the difference
# of two counts that indexes answer.
_HAS_PASSED = retries.c.due_at <= NOW_BIND_PARAMETER
_due_undated_count = (
    select_filtered_by_component(retries, sa.func.count())
    .where(IS_UNDATED, _HAS_PASSED.is_(sa.true()))
    .correlate(None)
    .scalar_subquery()
)
_due_rows = (
    select_filtered_by_component(retries, retries.c.due_at)
    .where(_HAS_PASSED)
    .order_by(retries.c.due_at)
    .limit(_due_undated_count + MAX_ROWS_PARAMETER)
    .subquery()
)
_SELECT_DUE_DEADLINE_COUNT = sa.select(sa.func.count() - _due_undated_count).select_from(_due_rows)
_SELECT_FIRST_DUE_TIME = select_filtered_by_component(retries, sa.func.min(retries.c.due_at))
_SELECT_EARLIEST_WAIT = select_filtered_by_component(
    retries, sa.func.min(awaited_since(retries)), sa.func.min(ATTEMPT_TIMES)
).where(IS_UNDATED)


def count_rows(
    database: Database,
    part: Part,
    *,
    by: Sequence[sa.Label[Any]],
    totals: Sequence[sa.Label[Any]],
    minima: Sequence[sa.Label[Any]],
) -> Sequence[Any]:
    """Group a part's rows, the largest group first. A sample's rows count with their weight.

    Each result has the number of `commands`, the values of `by`, the sums of `totals`, and the
    lowest values of `minima`, in this order and under their labels.
    """
    columns = part.select(*by, *totals, *minima).c
    keys = [columns[each.name] for each in by]
    commands = (sa.func.count() * part.weight).label("commands")
    query = sa.select(commands, *keys)
    for each in totals:
        total = sa.func.sum(sa.cast(columns[each.name], sa.Integer)) * part.weight
        query = query.add_columns(total.label(each.name))
    for each in minima:
        query = query.add_columns(sa.func.min(columns[each.name]).label(each.name))
    query = query.group_by(*keys).order_by(commands.desc(), *keys)
    return database.read_by_index(query.limit(MAX_GROUPS))


class StateCount(NamedTuple):
    """The waiting commands with one reason and one state, or such tasks of one type.

    Attributes:
        failing: The number of tasks whose latest attempt has failed.
        failing_since: The earliest first attempt among these.
    """

    commands: int
    task_type: str | None
    reason: str
    state: WaitState
    body_bytes: int
    failing: int
    failing_since: datetime | None


def count_states(database: Database, parts: Iterable[Part], now: datetime) -> list[StateCount]:
    """Count the rows of these parts in each state."""
    keys = retries.c.task_type.label("type"), retries.c.reason.label("reason")
    state = state_at(now).label("state")
    totals = sa.func.length(retries.c.body).label("bytes"), IS_FAILING_TASK.label("failing")
    since = sa.case((IS_FAILING_TASK, retries.c.task_began_at)).label("since")
    return [
        StateCount(*row)._replace(state=WaitState(row.state))
        for part in parts
        for row in count_rows(database, part, by=[*keys, state], totals=totals, minima=[since])
    ]


def extrapolate(counts: Sequence[StateCount], total: int) -> list[StateCount]:
    """Scale the numbers and sizes of the first due rows to those of all that are due."""
    examined = sum(each.commands for each in counts)
    return [
        each._replace(
            commands=each.commands * total // examined,
            body_bytes=each.body_bytes * total // examined,
        )
        for each in counts
    ]


def total_by_state(counts: Iterable[StateCount]) -> Counter[WaitState]:
    """Add up the commands in each state."""
    return sum((Counter({each.state: each.commands}) for each in counts), Counter())


def count_waiting_commands(
    database: Database, component_name: str
) -> tuple[list[StateCount], bool]:
    """Count all but the tasks, and tell whether the number of planned ones is estimated."""
    now = database.now()
    agendas = list(read_agendas(database, component_name, Reason.DATE, now))
    parts = [undated_part(component_name)]
    parts += (part for agenda in agendas for part in agenda.upcoming + agenda.sample)
    counts = count_states(database, map(Part.capped, parts), now)
    if agendas:
        counts += _count_due_deadlines(database, component_name, now)
    return counts, any(agenda.is_long for agenda in agendas)


def _count_due_deadlines(
    database: Database, component_name: str, now: datetime
) -> list[StateCount]:
    parameters = count_parameters(component_name) | {"now": now}
    ((total,),) = database.read_by_index(_SELECT_DUE_DEADLINE_COUNT, parameters)
    if total <= 0:
        return []
    first = due_deadlines_part(component_name, now).earliest(min(total, MAX_MEASURED_DEADLINES))
    return extrapolate(count_states(database, [first], now), total)


def read_overdue_seconds(database: Database, component_name: str) -> float | None:
    """Return how long the next command for a consumer is overdue; None if nothing waits."""
    ((due_at,),) = database.read_by_index(_SELECT_FIRST_DUE_TIME, {"component": component_name})
    return overdue_seconds(due_at, database.now()) if due_at else None


def read_longest_wait_seconds(database: Database, component_name: str) -> float | None:
    """Return the seconds that the oldest command has waited. Deadlines and tasks do not count."""
    ((recorded_at, attempt_times),) = database.read_by_index(
        _SELECT_EARLIEST_WAIT, {"component": component_name}
    )
    if recorded_at is None:
        return None
    return (database.now() - start_of_wait(recorded_at, attempt_times)).total_seconds()


# A smaller `place` is not a time, but the id of a row that a migration has converted.
_MIN_PLACE_MICROSECONDS = 10**15

_failed_rows = (
    select_filtered_by_component(retries, MESSAGE_TYPE.label("type"), retries.c.place)
    .where(IS_UNDATED, IS_FAILING_COMMAND)
    .limit(MAX_ROWS_PARAMETER)
    .subquery()
)
_SELECT_FAILED_BY_TYPE = (
    sa.select(
        _failed_rows.c.type,
        sa.func.count().label("commands"),
        sa.func.count().filter(_failed_rows.c.place > sa.bindparam("minute")).label("new"),
        sa.func.min(_failed_rows.c.place).label("first_place"),
    )
    .group_by(_failed_rows.c.type)
    .order_by(sa.func.count().desc(), _failed_rows.c.type)
)

_undated_rows = (
    select_filtered_by_component(
        retries,
        LIST_KEY.label("wait_list"),
        sa.case((IS_FAILING_COMMAND, 1), else_=0).label("has_failed"),
    )
    .where(IS_UNDATED)
    .limit(MAX_ROWS_PARAMETER)
    .subquery()
)
_failed_in_wait_list = sa.func.sum(_undated_rows.c.has_failed)
_blocked_wait_lists = (
    sa.select((sa.func.count() - _failed_in_wait_list).label("blocked"))
    .where(_undated_rows.c.wait_list.is_not(None))
    .group_by(_undated_rows.c.wait_list)
    .having(_failed_in_wait_list > 0)
    .subquery()
)
_SELECT_BLOCKED_COUNT = sa.select(sa.func.sum(_blocked_wait_lists.c.blocked))

_SELECT_LATEST_ERRORS = (
    select_filtered_by_component(retries, retries.c.error)
    .where(IS_UNDATED, IS_FAILING_COMMAND)
    .order_by((retries.c.id + 0).desc())  # By the primary key, it would read all deadlines.
    .limit(ERROR_SAMPLE_SIZE)
)


class FailingCommands(NamedTuple):
    """The commands that wait for a retry after a failed attempt. Tasks do not count.

    Attributes:
        count_by_type: Their number by message type, the most frequent type first.
        new: The number of those that began to wait in the last minute.
        blocked: The number of other commands in their wait lists.
        error: The most frequent error of the latest ones. It can contain text from senders.
        since: When the oldest of them began to wait, if that is known.
    """

    count_by_type: dict[str, int]
    new: int = 0
    blocked: int = 0
    error: str | None = None
    since: datetime | None = None

    @property
    def total(self) -> int:
        """The number of failing commands of all types."""
        return sum(self.count_by_type.values())


def read_failing_commands(database: Database, component_name: str) -> FailingCommands:
    """Summarize the failing commands of a component. May raise `PersistenceError`."""
    minute_ago = place_at(database.now() - timedelta(minutes=1))
    parameters = count_parameters(component_name) | {"minute": minute_ago}
    types = database.read_by_index(_SELECT_FAILED_BY_TYPE, parameters)
    if not types:
        return FailingCommands({})
    ((blocked,),) = database.read_by_index(_SELECT_BLOCKED_COUNT, parameters)
    errors = [row.error for row in database.read_by_index(_SELECT_LATEST_ERRORS, parameters)]
    first_place = min(row.first_place or 0 for row in types)
    is_time = first_place >= _MIN_PLACE_MICROSECONDS
    return FailingCommands(
        count_by_type={row.type or "without a type": row.commands for row in types},
        new=sum(row.new for row in types),
        blocked=int(blocked or 0),
        error=most_frequent_error(errors),
        since=time_of_place(first_place) if is_time else None,
    )
