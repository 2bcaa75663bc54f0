"""Find the aggregates whose commands wait for a database lock, and the sessions that hold it."""

from collections.abc import Sequence
from contextlib import suppress
from datetime import UTC, datetime
from typing import NamedTuple
from uuid import UUID

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.errors import (
    AmbiguousDatabaseError,
    TransactionConflict,
    translate_driver_errors,
)
from persistence.engine.queries import select_filtered_by_component
from persistence.engine.sessions import APPLICATION_NAME
from persistence.messages import retries as waiting
from persistence.tables import WORKER_TABLES, retries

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

_SELECT_AGGREGATE_IDS_WAITING_FOR_LOCK = (
    select_filtered_by_component(retries, retries.c.line)
    .where(retries.c.reason == waiting.WAITS_FOR_LOCK)
    .correlate(None)
)
_SELECT_BLOCKED_WAIT_LISTS = (
    select_filtered_by_component(
        retries, retries.c.line, sa.func.count(), sa.func.min(retries.c.place)
    )
    .where(retries.c.line.in_(_SELECT_AGGREGATE_IDS_WAITING_FOR_LOCK))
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
    """An aggregate whose commands wait for a database lock, with their number and start time."""

    aggregate_id: UUID
    commands: int
    since: datetime


def find_blocked_wait_lists(database: Database, component: str) -> list[LockBlockedWaitList]:
    """Return the wait lists that are blocked by a database lock, the longest first."""
    rows = database.read(_SELECT_BLOCKED_WAIT_LISTS, {"component": component})
    return [
        LockBlockedWaitList(
            aggregate_id, count, datetime.fromtimestamp((microseconds or 0) / 1e6, UTC)
        )
        for aggregate_id, count, microseconds in rows
    ]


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
    aggregate_ids = [wait_list.aggregate_id for wait_list in wait_lists]
    transaction_ids: set[str] = set()
    for table_name in locked_tables - {table.name for table in WORKER_TABLES}:
        transaction_ids |= _transactions_locking_rows(database, table_name, aggregate_ids)
    blocking_holders = [holder for holder in holders if holder.transaction in transaction_ids]
    return blocking_holders or holders


def _transactions_locking_rows(
    database: Database, table_name: str, aggregate_ids: Sequence[UUID]
) -> set[str]:
    """Return the ids of the transactions that last locked these aggregates' rows in one table."""
    transaction_ids: set[str] = set()
    # The whole table may be locked, or the database user may have no right to read it.
    with suppress(TransactionConflict, AmbiguousDatabaseError), translate_driver_errors():
        table = sa.Table(table_name, sa.MetaData(), autoload_with=database.engine)
        for column in table.primary_key:
            if isinstance(column.type, sa.Uuid):
                locker = sa.literal_column("xmax::text", sa.Text)
                query = sa.select(locker).where(column.in_(aggregate_ids))
                transaction_ids.update(xmax for (xmax,) in database.read(query))
    return transaction_ids
