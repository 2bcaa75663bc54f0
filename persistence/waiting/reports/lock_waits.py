"""Finds the aggregates whose commands wait for a database lock."""

from collections.abc import Sequence
from datetime import UTC, datetime
from typing import NamedTuple
from uuid import UUID

import sqlalchemy as sa

from domain.ids import AggregateId
from persistence.aggregates.reference import AggregateFinder, AggregateReference, may_be_hashed_id
from persistence.engine.database import Database
from persistence.engine.queries import select_filtered_by_component
from persistence.stored_messages import StoredCommand
from persistence.tables import retries
from persistence.waiting.encoding import IS_UNDATED
from persistence.waiting.kinds import Reason
from persistence.waiting.reports.reader import MAX_LISTED_BODY_BYTES

MAX_LISTED_WAIT_LISTS = 1000


_SELECT_KEYS_WAITING_FOR_LOCK = (
    select_filtered_by_component(retries, retries.c.line)
    .where(IS_UNDATED, retries.c.reason == Reason.LOCK)
    .correlate(None)
)
_ID_IF_BODY_IS_SMALL = sa.case(
    (sa.func.length(retries.c.body) <= MAX_LISTED_BODY_BYTES, retries.c.id)
)
_SELECT_BLOCKED_WAIT_LISTS = (
    select_filtered_by_component(
        retries,
        retries.c.line,
        sa.func.count(),
        sa.func.min(retries.c.place),
        sa.func.min(_ID_IF_BODY_IS_SMALL),
    )
    .where(retries.c.line.in_(_SELECT_KEYS_WAITING_FOR_LOCK))
    .group_by(retries.c.line)
    .order_by(sa.func.count().desc())
    .limit(MAX_LISTED_WAIT_LISTS)
)


class LockBlockedWaitList(NamedTuple):
    """An aggregate whose commands wait for a database lock.

    Attributes:
        aggregate_id: The id of the aggregate, or None if it could not be read from a command.
        commands: The number of its waiting commands.
        since: When the first of them began to wait.
        aggregate_type: The kind of the aggregate. Only integer and text ids come with it.
        table_name: The table of that kind.
    """

    aggregate_id: AggregateId | None
    commands: int
    since: datetime
    aggregate_type: str | None = None
    table_name: str | None = None


def find_blocked_wait_lists(
    database: Database, component_name: str, find_aggregate: AggregateFinder | None = None
) -> list[LockBlockedWaitList]:
    """Return the wait lists that are blocked by a database lock, the longest first.

    The table has only a hash of an integer or text id, so `find_aggregate` reads such an id from
    one command of the list.
    """
    rows = database.read_by_index(_SELECT_BLOCKED_WAIT_LISTS, {"component": component_name})
    aggregates: dict[UUID, AggregateReference | None] = {}
    if find_aggregate:
        row_ids = [row_id for key, *_, row_id in rows if row_id and may_be_hashed_id(key)]
        aggregates = _aggregates_by_key(database, row_ids, find_aggregate)
    wait_lists = []
    for key, count, microseconds, _ in rows:
        since = datetime.fromtimestamp((microseconds or 0) / 1e6, UTC)
        if aggregate := aggregates.get(key):
            wait_list = LockBlockedWaitList(
                aggregate.id, count, since, aggregate.type, aggregate.table_name
            )
        else:
            wait_list = LockBlockedWaitList(None if may_be_hashed_id(key) else key, count, since)
        wait_lists.append(wait_list)
    return wait_lists


def _aggregates_by_key(
    database: Database, row_ids: Sequence[int], find_aggregate: AggregateFinder
) -> dict[UUID, AggregateReference | None]:
    """Return the aggregates of these waiting commands, by the keys of their wait lists."""
    if not row_ids:
        return {}
    query = sa.select(retries.c.line, retries.c.body, retries.c.properties)
    rows = database.read_by_index(query.where(retries.c.id.in_(row_ids)))
    return {row.line: find_aggregate(StoredCommand(row.body, row.properties)) for row in rows}
