"""Find the aggregates whose commands wait for a database lock, and the sessions that hold it."""

from collections.abc import Sequence
from contextlib import suppress
from datetime import UTC, datetime
from typing import Any, NamedTuple
from uuid import UUID

import sqlalchemy as sa

from domain.ids import AggregateId
from persistence.aggregates.reference import AggregateFinder, AggregateReference, may_be_hashed_id
from persistence.engine.database import Database
from persistence.engine.errors import (
    AmbiguousDatabaseError,
    TransactionConflict,
    translate_driver_errors,
)
from persistence.engine.queries import select_filtered_by_component
from persistence.engine.sessions import APPLICATION_NAME
from persistence.stored_messages import StoredCommand
from persistence.tables import WORKER_TABLES, retries
from persistence.waiting.command import Reason
from persistence.waiting.reader import MAX_LISTED_BODY_BYTES

MAX_LISTED_WAIT_LISTS = 1000

# A reading session is listed only if another one waits for it. A session that waits itself is
# listed only if it wants an exclusive table lock, because all others queue up behind it. The
# component's own transactions are usually short, so they are listed only after two seconds.
_SELECT_LOCK_HOLDERS = sa.text("""
    WITH waits AS (SELECT pid, relation, mode FROM pg_locks WHERE NOT granted)
    SELECT pid, usename::text, application_name, xact_start, array_agg(DISTINCT relname::text),
        backend_xid::text
    FROM pg_locks JOIN pg_class ON pg_class.oid = relation JOIN pg_stat_activity USING (pid)
    WHERE database = datid AND datname = current_database() AND usename IS NOT NULL
        AND relkind IN ('r', 'p') AND relnamespace <> 'pg_catalog'::regnamespace
        AND pg_table_is_visible(relation)
        AND (mode <> 'AccessShareLock' OR relation IN (SELECT relation FROM waits))
        AND pid NOT IN (SELECT pid FROM waits WHERE mode <> 'AccessExclusiveLock')
        AND coalesce(xact_start < now() - interval '2 s', application_name NOT LIKE :ours)
    GROUP BY pid, usename, application_name, xact_start, backend_xid::text ORDER BY xact_start, pid
""").bindparams(ours=f"{APPLICATION_NAME} %")

_SELECT_KEYS_WAITING_FOR_LOCK = (
    select_filtered_by_component(retries, retries.c.line)
    .where(retries.c.reason == Reason.LOCK)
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


class LockHolder(NamedTuple):
    """A PostgreSQL session that holds locks on tables or rows.

    Attributes:
        pid: The process id of the session on the server.
        user: The database user.
        application: The session's `application_name`.
        since: When its transaction began; None if the database user may not see that.
        tables: The names of the tables in which it holds locks.
        transaction: The id of its transaction, if it has one.
    """

    pid: int
    user: str
    application: str
    since: datetime | None
    tables: list[str]
    transaction: str | None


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
    database: Database, component: str, find_aggregate: AggregateFinder | None = None
) -> list[LockBlockedWaitList]:
    """Return the wait lists that are blocked by a database lock, the longest first.

    The table has only a hash of an integer or text id, so `find_aggregate` reads such an id from
    one command of the list.
    """
    rows = database.read(_SELECT_BLOCKED_WAIT_LISTS, {"component": component})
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
    rows = database.read(query.where(retries.c.id.in_(row_ids)))
    return {row.line: find_aggregate(StoredCommand(row.body, row.properties)) for row in rows}


def find_lock_holders(
    database: Database, wait_lists: Sequence[LockBlockedWaitList]
) -> list[LockHolder]:
    """Return the sessions that block these wait lists or, if that is unknown, all lock holders."""
    if not database.is_postgresql:
        return []
    holders = [LockHolder(*row) for row in database.read(_SELECT_LOCK_HOLDERS)]
    if not wait_lists or len(holders) <= 1:
        return holders
    locked_tables = {name for holder in holders for name in holder.tables}
    transaction_ids: set[str] = set()
    for table_name in locked_tables - {table.name for table in WORKER_TABLES}:
        aggregate_ids = [
            wait_list.aggregate_id
            for wait_list in wait_lists
            if wait_list.aggregate_id is not None and wait_list.table_name in (None, table_name)
        ]
        transaction_ids |= _transactions_locking_rows(database, table_name, aggregate_ids)
    blocking_holders = [holder for holder in holders if holder.transaction in transaction_ids]
    return blocking_holders or holders


def _transactions_locking_rows(
    database: Database, table_name: str, aggregate_ids: Sequence[AggregateId]
) -> set[str]:
    """Return the ids of the transactions that last locked these aggregates' rows in one table."""
    transaction_ids: set[str] = set()
    # The whole table may be locked, or the database user may have no right to read it.
    with suppress(TransactionConflict, AmbiguousDatabaseError), translate_driver_errors():
        table = sa.Table(table_name, sa.MetaData(), autoload_with=database.engine)
        for column in table.primary_key:
            if ids := _ids_that_fit(column, aggregate_ids):
                locker = sa.literal_column("xmax::text", sa.Text)
                query = sa.select(locker).where(column.in_(ids))
                transaction_ids.update(xmax for (xmax,) in database.read(query))
    return transaction_ids


def _ids_that_fit(column: sa.Column[Any], ids: Sequence[AggregateId]) -> list[AggregateId]:
    """Return those ids that have the type of a column, so that they can be compared with it."""
    for column_type, id_type in ((sa.Uuid, UUID), (sa.Integer, int), (sa.String, str)):
        if isinstance(column.type, column_type):
            return [aggregate_id for aggregate_id in ids if isinstance(aggregate_id, id_type)]
    return []
