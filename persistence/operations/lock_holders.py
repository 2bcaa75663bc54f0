"""Finds the PostgreSQL sessions that hold the locks for which commands wait."""

from collections.abc import Sequence
from contextlib import suppress
from datetime import datetime
from typing import Any, NamedTuple
from uuid import UUID

import sqlalchemy as sa

from domain.ids import AggregateId
from persistence.engine.database import Database
from persistence.engine.errors import (
    AmbiguousDatabaseError,
    TransactionConflict,
    translate_driver_errors,
)
from persistence.engine.sessions import APPLICATION_NAME
from persistence.mapping import id_column_names
from persistence.tables import WORKER_TABLES
from persistence.waiting.reports.lock_waits import LockBlockedWaitList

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
        AND (pg_table_is_visible(relation) OR relnamespace = to_regnamespace(quote_ident(:schema)))
        AND (mode <> 'AccessShareLock' OR relation IN (SELECT relation FROM waits))
        AND pid NOT IN (SELECT pid FROM waits WHERE mode <> 'AccessExclusiveLock')
        AND coalesce(xact_start < now() - interval '2 s', application_name NOT LIKE :ours)
    GROUP BY pid, usename, application_name, xact_start, backend_xid::text ORDER BY xact_start, pid
""").bindparams(ours=f"{APPLICATION_NAME} %")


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


def find_lock_holders(
    database: Database, wait_lists: Sequence[LockBlockedWaitList]
) -> list[LockHolder]:
    """Return the sessions that block these wait lists or, if that is unknown, all lock holders."""
    if not database.is_postgresql:
        return []
    rows = database.read(_SELECT_LOCK_HOLDERS, {"schema": database.schema})
    holders = [LockHolder(*row) for row in rows]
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
        id_names = id_column_names(table_name) or table.primary_key.columns.keys()
        for column in (each for each in table.c if each.name in id_names):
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
