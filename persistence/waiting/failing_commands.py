"""Count the commands that wait for a retry after a failure, and those blocked behind them."""

from datetime import UTC, datetime, timedelta
from typing import NamedTuple

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.queries import (
    MAX_ROWS_PARAMETER,
    count_parameters,
    select_filtered_by_component,
)
from persistence.fingerprint import ERROR_SAMPLE_SIZE, most_frequent_error
from persistence.tables import retries
from persistence.waiting.encoding import IS_UNDATED, LIST_KEY, MESSAGE_TYPE
from persistence.waiting.kinds import place_at
from persistence.waiting.states import IS_FAILING_COMMAND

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


def read_failing_commands(database: Database, component: str) -> FailingCommands:
    """Summarize the failing commands of a component. May raise `PersistenceError`."""
    minute_ago = place_at(database.now() - timedelta(minutes=1))
    parameters = count_parameters(component) | {"minute": minute_ago}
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
