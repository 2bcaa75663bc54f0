"""Counts the waiting commands by reason, state and failure, without reading all deadlines."""

from collections import Counter
from collections.abc import Iterable
from datetime import UTC, datetime, timedelta
from typing import NamedTuple

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.queries import (
    MAX_ROWS_PARAMETER,
    count_parameters,
    limit_hidden_from_planner,
    select_filtered_by_component,
)
from persistence.fingerprint import ERROR_SAMPLE_SIZE, most_frequent_error
from persistence.inbox.joins import awaited_since, awaits_attempt
from persistence.tables import retries
from persistence.waiting.agendas import Part, read_agendas, undated_part
from persistence.waiting.encoding import ATTEMPT_TIMES, IS_UNDATED, LIST_KEY, MESSAGE_TYPE
from persistence.waiting.kinds import Reason, place_at
from persistence.waiting.states import (
    IS_FAILING_COMMAND,
    WaitState,
    overdue_seconds,
    start_of_wait,
    state_at,
)
from persistence.waiting.wait_lists import NOW_BIND_PARAMETER

MAX_MEASURED_DEADLINES = 10_000  # The size of the bodies of further due ones is extrapolated.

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
_measured_deadlines = (
    select_filtered_by_component(retries, sa.func.length(retries.c.body).label("body_size"))
    .where(_HAS_PASSED, retries.c.reason == Reason.DATE)
    .order_by(retries.c.due_at)
    .limit(limit_hidden_from_planner("limit"))
    .subquery()
)
_SELECT_MEAN_DUE_DEADLINE_SIZE = sa.select(sa.func.avg(_measured_deadlines.c.body_size))
_SELECT_FIRST_DUE_TIME = select_filtered_by_component(retries, sa.func.min(retries.c.due_at))
_SELECT_EARLIEST_WAIT = select_filtered_by_component(
    retries, sa.func.min(awaited_since(retries)), sa.func.min(ATTEMPT_TIMES)
).where(IS_UNDATED)


class WaitingCounts(NamedTuple):
    """The commands that wait for a consumer.

    Attributes:
        by_reason: Their number, by the reason for waiting.
        bytes_by_reason: The size of their bodies.
        by_state: Their number in each state.
        is_estimate: Whether the number of planned ones is estimated.
    """

    by_reason: Counter[str]
    bytes_by_reason: Counter[str]
    by_state: Counter[WaitState]
    is_estimate: bool = False

    def add(self, reason: str, state: WaitState, count: int, body_bytes: int) -> None:
        self.by_reason[reason] += count
        self.by_state[state] += count
        self.bytes_by_reason[reason] += body_bytes


def count_waiting_commands(database: Database, component_name: str) -> WaitingCounts:
    """Count the commands that wait for a consumer. `read_task_status` counts the tasks."""
    now = database.now()
    agendas = list(read_agendas(database, component_name, Reason.DATE, now))
    parts = [part for agenda in agendas for part in agenda.upcoming + agenda.sample]
    counts = _count_parts(database, [undated_part(component_name), *parts], now)
    if agendas:
        _add_due_deadlines(counts, database, component_name, now)
    return counts._replace(is_estimate=any(agenda.is_long for agenda in agendas))


def _count_parts(database: Database, parts: Iterable[Part], now: datetime) -> WaitingCounts:
    counts = WaitingCounts(Counter(), Counter(), Counter())
    for part in parts:
        body_size = sa.func.length(retries.c.body).label("body_size")
        rows = part.select_counted(retries.c.reason, state_at(now).label("state"), body_size)
        query = sa.select(
            rows.c.reason, rows.c.state, sa.func.count(), sa.func.sum(rows.c.body_size)
        )
        for reason, state, count, body_bytes in database.read_by_index(
            query.group_by(rows.c.reason, rows.c.state)
        ):
            counts.add(reason, WaitState(state), count * part.weight, int(body_bytes) * part.weight)
    return counts


def _add_due_deadlines(
    counts: WaitingCounts, database: Database, component_name: str, now: datetime
) -> None:
    parameters = count_parameters(component_name) | {"now": now}
    ((count,),) = database.read_by_index(_SELECT_DUE_DEADLINE_COUNT, parameters)
    if count > 0:
        parameters["limit"] = min(count, MAX_MEASURED_DEADLINES)
        ((mean_size,),) = database.read_by_index(_SELECT_MEAN_DUE_DEADLINE_SIZE, parameters)
        counts.add(Reason.DATE, WaitState.DUE, count, round(count * (mean_size or 0)))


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
    select_filtered_by_component(
        retries,
        MESSAGE_TYPE.label("type"),
        retries.c.place,
    )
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
        since=datetime.fromtimestamp(first_place / 1e6, UTC) if is_time else None,
    )
