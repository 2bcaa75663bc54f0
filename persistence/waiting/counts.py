"""Counts the waiting commands by reason, state and failure, without reading all deadlines."""

from collections import Counter
from datetime import UTC, datetime, timedelta
from typing import Any, NamedTuple

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.queries import (
    MAX_ROWS_PARAMETER,
    count_parameters,
    select_counted_rows,
    select_filtered_by_component,
)
from persistence.fingerprint import ERROR_SAMPLE_SIZE, most_frequent_error
from persistence.inbox.joins import awaited_since, awaits_attempt
from persistence.tables import retries
from persistence.waiting.encoding import ATTEMPT_TIMES, IS_TASK, IS_UNDATED, LIST_KEY, MESSAGE_TYPE
from persistence.waiting.kinds import Reason, place_at
from persistence.waiting.states import (
    IS_FAILING_COMMAND,
    WaitState,
    overdue_seconds,
    start_of_wait,
    state_at,
)
from persistence.waiting.wait_lists import NOW_BIND_PARAMETER

MAX_MEASURED_DEADLINES = 10_000  # the size of the bodies of further ones is extrapolated

SELECT_AWAITED_DEADLINE_OR_TASK = sa.select(retries.c.id).where(
    awaits_attempt(retries), retries.c.reason.in_((Reason.DATE, Reason.TASK))
)

_select_rows = select_counted_rows(
    retries,
    retries.c.reason,
    state_at(NOW_BIND_PARAMETER).label("state"),
    sa.func.length(retries.c.body).label("body_size"),
)
_undated = _select_rows.where(IS_UNDATED).subquery()
_SELECT_UNDATED = sa.select(
    _undated.c.reason, _undated.c.state, sa.func.count(), sa.func.sum(_undated.c.body_size)
).group_by(_undated.c.reason, _undated.c.state)


def _count(*conditions: sa.ColumnElement[bool]) -> sa.ScalarSelect[int]:
    query = select_filtered_by_component(retries, sa.func.count()).where(*conditions)
    return query.correlate(None).scalar_subquery()


def _select_count_without(
    others: sa.ColumnElement[int], *conditions: sa.ColumnElement[bool]
) -> sa.Select[Any]:
    rows = select_filtered_by_component(retries, retries.c.component).where(*conditions)
    counted = rows.limit(others + MAX_ROWS_PARAMETER).subquery()
    return sa.select(sa.func.count() - others).select_from(counted)


# There may be millions of deadlines, and no index has their reason. Reading their rows takes
# seconds, so they are counted as the difference of counts that indexes answer. `IS TRUE` keeps the
# count of the undated rows on their own index.
_HAS_PASSED = retries.c.due_at <= NOW_BIND_PARAMETER
_SELECT_DEADLINE_COUNT = _select_count_without(_count(IS_UNDATED) + _count(IS_TASK))
_SELECT_DUE_DEADLINE_COUNT = _select_count_without(
    _count(IS_UNDATED, _HAS_PASSED.is_(sa.true())), _HAS_PASSED
)
_deadlines = (
    _select_rows.where(retries.c.reason == Reason.DATE).order_by(retries.c.due_at).subquery()
)
_SELECT_DEADLINE_SAMPLE = sa.select(
    sa.func.count().label("rows"),
    sa.func.sum(_deadlines.c.body_size).label("body_bytes"),
    sa.func.count().filter(_deadlines.c.state == WaitState.RETRYING).label("retrying"),
)
_SELECT_FIRST_DUE_TIME = select_filtered_by_component(retries, sa.func.min(retries.c.due_at))
_SELECT_EARLIEST_WAIT = select_filtered_by_component(
    retries, sa.func.min(awaited_since(retries)), sa.func.min(ATTEMPT_TIMES)
).where(IS_UNDATED)


class WaitingCounts(NamedTuple):
    """The commands that wait for a consumer. `read_task_status` counts the tasks.

    Attributes:
        by_reason: Their number, by the reason for waiting.
        bytes_by_reason: The size of their bodies.
        by_state: The number of those whose rows have told their state: all but the deadlines that
            are planned or due.
    """

    by_reason: Counter[str]
    bytes_by_reason: Counter[str]
    by_state: Counter[WaitState]


def count_waiting_commands(database: Database, component_name: str) -> WaitingCounts:
    """Count the commands that wait for a consumer."""
    parameters = count_parameters(component_name) | {"now": database.now()}
    counts = _count_deadlines(database, parameters)
    for reason, state, count, body_bytes in database.read(_SELECT_UNDATED, parameters):
        counts.by_reason[reason] += count
        counts.by_state[WaitState(state)] += count
        counts.bytes_by_reason[reason] += int(body_bytes)
    return counts


def _count_deadlines(database: Database, parameters: dict[str, Any]) -> WaitingCounts:
    counts = WaitingCounts(Counter(), Counter(), Counter())
    ((total,),) = database.read(_SELECT_DEADLINE_COUNT, parameters)
    if total <= 0:
        return counts
    sample_size = min(total, MAX_MEASURED_DEADLINES)
    (sample,) = database.read(_SELECT_DEADLINE_SAMPLE, parameters | {"max_rows": sample_size})
    if not sample.rows:
        return counts  # The last one has ended between the two queries.
    counts.by_reason[Reason.DATE] = total
    counts.bytes_by_reason[Reason.DATE] = int(sample.body_bytes) * total // sample.rows
    # A run of a schedule keeps this reason after it has crashed its process.
    counts.by_state[WaitState.RETRYING] = sample.retrying
    return counts


def count_by_state(
    database: Database, component_name: str, counts: WaitingCounts
) -> dict[WaitState, int]:
    """Divide the counted commands among the states. This reads an index of the due deadlines."""
    by_state = counts.by_state.copy()
    deadlines = counts.by_reason.total() - by_state.total()
    if deadlines:
        parameters = count_parameters(component_name) | {"now": database.now()}
        ((due,),) = database.read(_SELECT_DUE_DEADLINE_COUNT, parameters)
        due = min(due, deadlines)  # It is a moment newer, and the states must still add up.
        by_state[WaitState.DUE] += due
        by_state[WaitState.PLANNED] += deadlines - due
    return {state: by_state[state] for state in WaitState}


def read_overdue_seconds(database: Database, component_name: str) -> float | None:
    """Return how long the next command for a consumer is overdue; None if nothing waits."""
    ((due_at,),) = database.read(_SELECT_FIRST_DUE_TIME, {"component": component_name})
    return overdue_seconds(due_at, database.now()) if due_at else None


def read_longest_wait_seconds(database: Database, component_name: str) -> float | None:
    """Return the seconds that the oldest command has waited. Deadlines and tasks do not count."""
    ((recorded_at, attempt_times),) = database.read(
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
    .order_by(retries.c.id.desc())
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
    types = database.read(_SELECT_FAILED_BY_TYPE, parameters)
    if not types:
        return FailingCommands({})
    ((blocked,),) = database.read(_SELECT_BLOCKED_COUNT, parameters)
    errors = [row.error for row in database.read(_SELECT_LATEST_ERRORS, parameters)]
    first_place = min(row.first_place or 0 for row in types)
    is_time = first_place >= _MIN_PLACE_MICROSECONDS
    return FailingCommands(
        count_by_type={row.type or "without a type": row.commands for row in types},
        new=sum(row.new for row in types),
        blocked=int(blocked or 0),
        error=most_frequent_error(errors),
        since=datetime.fromtimestamp(first_place / 1e6, UTC) if is_time else None,
    )
