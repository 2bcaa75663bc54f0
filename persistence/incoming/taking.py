"""The statements by which a consumer finds, reads and deletes incoming commands.

Rows are taken in the order of their ids. A command that is sent after another's commit gets a
higher id, and no query sees it without that other one.
"""

from collections.abc import Collection, Iterable, Sequence
from functools import cache
from typing import Any
from uuid import UUID

import sqlalchemy as sa

from persistence.engine.bulk import WriteStatement, check_affected_row_count
from persistence.engine.database import Database, Transaction
from persistence.engine.errors import translate_driver_errors
from persistence.engine.marks import SELECT_OPEN_WRITERS, LowWaterMark
from persistence.engine.own_schema import qualify
from persistence.engine.queries import (
    ColumnInListCondition,
)
from persistence.incoming.rows import (
    IS_OWN_ROW,
    IncomingRow,
    ids_of_first_page,
    may_mention,
    row_columns,
    select_first_rows,
    select_whole_body,
)
from persistence.tables import incoming_commands

MAX_SEARCHED_ROWS = 1000  # No index finds the id of a command.

_columns = incoming_commands.c


class IncomingReader:
    """Finds and reads a component's incoming commands. Methods may raise `PersistenceError`.

    Args:
        database: The component's database.
        component_name: The name under which its rows are stored.
        max_body_bytes: A body is read whole up to this size.
    """

    def __init__(self, database: Database, component_name: str, max_body_bytes: int) -> None:
        self._database = database
        self._component_name = component_name
        self._max_body_bytes = max_body_bytes
        self._mark = LowWaterMark(self._find_open_writers)

    def last_id(self) -> int | None:
        """Return the highest id among the committed rows, or None if there is no row."""
        # That query has no mark, so in an empty table it would pass all deleted rows.
        if not self._read_first(1):
            return None
        rows = self._read(_SELECT_LAST_ID)
        return rows[0].id if rows else None

    def may_hold(self, command_id: UUID, last_id: int) -> bool:
        """Tell whether a row up to `last_id` has this id, or whether too many are left to tell."""
        rows = [row for row in self._read_first(MAX_SEARCHED_ROWS + 1) if row.id <= last_id]
        ids = ids_of_first_page(rows[:MAX_SEARCHED_ROWS])
        if len(ids) < len(rows):
            return True
        is_match = may_mention(command_id, self._max_body_bytes)
        query = sa.select(_columns.id).where(ColumnInListCondition(_columns.id), is_match)
        return bool(ids and self._read(query, ids=ids))

    def take(self, limit: int, last_id: int) -> list[IncomingRow] | None:
        """Read the first rows up to `last_id`, as many as a batch holds, and count a delivery.

        Returns:
            None if no such row is left. An empty list if the first ones have just been deleted.
        """
        ids = ids_of_first_page(row for row in self._read_first(limit) if row.id <= last_id)
        if not ids:
            return None
        is_postgresql = self._database.is_postgresql
        statement = _build_reading(self._max_body_bytes, is_postgresql)
        with translate_driver_errors(), self._database.autocommit_connection() as connection:
            if not is_postgresql:  # With RETURNING, SQLite would hold a body four times.
                connection.execute(_COUNT_DELIVERY, {"ids": ids})
            results = connection.execute(statement, {"ids": ids}).all()
        return sorted(map(IncomingRow._make, results))

    def check_first_rows(self, limit: int) -> None:
        """Raise the error that `take` would meet, such as that of a lock. Nothing is changed."""
        ids = [row.id for row in self._read_first(limit)]
        if ids:
            with translate_driver_errors(), Transaction(self._database) as transaction:
                IncomingStore(transaction, self._component_name).lock(ids)

    def _read_first(self, limit: int) -> Sequence[Any]:
        query = select_first_rows(self._database.is_postgresql)
        return self._mark.read_and_advance(lambda mark: self._read(query, limit=limit, mark=mark))

    def _find_open_writers(self) -> set[str]:
        if not self._database.is_postgresql:
            return set()  # SQLite has one writer at a time, so ids are committed in order.
        table = qualify(incoming_commands.name, self._database.engine.dialect)
        return {writer for (writer,) in self._read(SELECT_OPEN_WRITERS, table=table)}

    def _read(self, query: sa.Executable, **parameters: object) -> Sequence[Any]:
        parameters["own"] = self._component_name
        return self._database.read_without_transaction(query, parameters)


class IncomingStore:
    """Locks and deletes rows in a transaction. Methods may raise `PersistenceError`."""

    def __init__(self, transaction: Transaction, component_name: str) -> None:
        self._transaction = transaction
        self._component_name = component_name
        self._locked_ids: set[int] = set()

    def lock(self, row_ids: Collection[int]) -> set[int]:
        """Lock rows, and return the ids of those that still exist.

        It waits for a row that another transaction holds. Later rows would else overtake it.
        """
        rows = self._transaction.read(_LOCK_ROWS, {"ids": list(row_ids)})
        self._locked_ids = {row.id for row in rows}
        return self._locked_ids

    def select_body(self, row_id: int) -> sa.Select[Any]:
        """Build the query for the whole body of a row."""
        return select_whole_body(row_id, self._transaction.is_postgresql)

    def delete(self, row_ids: Iterable[int]) -> None:
        """Delete those of the rows that `lock` has found."""
        ids = self._locked_ids.intersection(row_ids)
        if ids:
            with translate_driver_errors():
                result = self._transaction.execute(_DELETE_ROWS, {"ids": list(ids)})
            check_affected_row_count(incoming_commands, len(ids), result.rowcount)

    def deletion_of(self, row_id: int) -> WriteStatement:
        """Build the write that deletes a row which is not locked. It fails if the row is gone."""

        def check_count(deleted: Sequence[int]) -> None:
            check_affected_row_count(incoming_commands, 1, len(deleted))

        return WriteStatement(_DELETE_ROW, {"incoming_id": row_id}, check_count)


@cache
def _build_reading(max_body_bytes: int, is_postgresql: bool) -> sa.Executable:
    """Build the statement that reads rows. On PostgreSQL, it also counts their delivery."""
    columns = row_columns(max_body_bytes, is_postgresql)
    if not is_postgresql:
        return sa.select(*columns).where(ColumnInListCondition(_columns.id))
    # A count need not survive a crash of the server.
    commits_lazily = sa.func.set_config("synchronous_commit", "off", True) == "off"
    return _COUNT_DELIVERY.where(commits_lazily).returning(*columns)


_COUNT_DELIVERY = (
    incoming_commands.update()
    .where(ColumnInListCondition(_columns.id))
    .values(deliveries=_columns.deliveries + 1)
)
_SELECT_LAST_ID = (
    sa.select(_columns.id)
    .where(IS_OWN_ROW)
    .order_by(_columns.component.desc(), _columns.id.desc())
    .limit(sa.literal_column("1", sa.Integer))
)
_LOCK_ROWS = (
    sa.select(_columns.id)
    .where(ColumnInListCondition(_columns.id))
    .order_by(_columns.id)
    .with_for_update()
)
_DELETE_ROWS = incoming_commands.delete().where(ColumnInListCondition(_columns.id))
_DELETE_ROW = (
    incoming_commands.delete()
    .where(_columns.id == sa.bindparam("incoming_id"))
    .returning(_columns.id)
)
