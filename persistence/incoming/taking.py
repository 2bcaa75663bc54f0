"""The statements by which a consumer finds, reads and deletes incoming commands.

Rows are taken in the order of their ids. A command that is sent after another's commit gets a
higher id, and no query sees it without that other one.
"""

from collections.abc import Collection, Iterable, Sequence
from functools import cache
from typing import Any, NamedTuple

import sqlalchemy as sa

from persistence.engine.bulk import check_affected_row_count
from persistence.engine.database import Database, Transaction
from persistence.engine.errors import translate_driver_errors
from persistence.engine.marks import SELECT_OPEN_WRITERS, LowWaterMark
from persistence.engine.own_schema import qualify
from persistence.engine.queries import (
    MAX_QUERY_PAGE_BYTES,
    ColumnInListCondition,
    limit_hidden_from_planner,
)
from persistence.tables import incoming_commands

# A value may have a gigabyte, so only the beginning of each column is read.
MAX_TYPE_BYTES = 1024
MAX_HEADERS_BYTES = 128 * 1024  # as much as fits into a frame of RabbitMQ
_MAX_VALUE_BYTES = 2**30

_columns = incoming_commands.c


class IncomingRow(NamedTuple):
    """An incoming command, as its sender has written it. Nothing in it is checked yet.

    Attributes:
        id: The id of its row.
        type: The public name of the command.
        body: The JSON body, or the beginning of one that is too large.
        body_bytes: The size of the whole body.
        headers: The JSON of its headers, if it has any.
        deliveries: How often consumers have taken it, including this time.
    """

    id: int
    type: bytes
    body: bytes
    body_bytes: int
    headers: bytes | None
    deliveries: int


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
        self._max_body_bytes = min(max_body_bytes, _MAX_VALUE_BYTES)
        self._mark = LowWaterMark(self._find_open_writers)

    def last_id(self) -> int | None:
        """Return the highest id among the committed rows, or None if there is no row."""
        # That query has no mark, so in an empty table it would pass all deleted rows.
        if not self._read_first(1):
            return None
        rows = self._read(_SELECT_LAST_ID)
        return rows[0].id if rows else None

    def take(self, limit: int, last_id: int) -> list[IncomingRow] | None:
        """Read the first rows up to `last_id`, as many as a batch holds, and count a delivery.

        Returns:
            None if no such row is left. An empty list if the first ones have just been deleted.
        """
        ids = []
        total_bytes = 0
        for row_id, row_bytes in self._read_first(limit):
            if row_id > last_id or total_bytes >= MAX_QUERY_PAGE_BYTES:
                break
            ids.append(row_id)
            total_bytes += row_bytes
        if not ids:
            return None
        statement = _build_delivery(self._database.is_postgresql)
        parameters = {"ids": ids, "max_body_bytes": self._max_body_bytes}
        with translate_driver_errors(), self._database.autocommit_connection() as connection:
            results = connection.execute(statement, parameters).all()
        return sorted(map(IncomingRow._make, results))

    def check_first_rows(self, limit: int) -> None:
        """Raise the error that `take` would meet, such as that of a lock. Nothing is changed."""
        ids = [row.id for row in self._read_first(limit)]
        if ids:
            with translate_driver_errors(), Transaction(self._database) as transaction:
                IncomingStore(transaction).lock(ids)

    def _read_first(self, limit: int) -> Sequence[Any]:
        query = _select_first_rows(self._database.is_postgresql)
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
    """Locks and deletes the rows of a batch. Methods may raise `PersistenceError`."""

    def __init__(self, transaction: Transaction) -> None:
        self._transaction = transaction
        self._locked_ids: set[int] = set()

    def lock(self, row_ids: Collection[int]) -> set[int]:
        """Lock rows, and return the ids of those that still exist.

        It waits for a row that another transaction holds. Later rows would else overtake it.
        """
        rows = self._transaction.read(_LOCK_ROWS, {"ids": list(row_ids)})
        self._locked_ids = {row.id for row in rows}
        return self._locked_ids

    def delete(self, row_ids: Iterable[int]) -> None:
        """Delete those of the rows that `lock` has found."""
        ids = self._locked_ids.intersection(row_ids)
        if ids:
            with translate_driver_errors():
                result = self._transaction.execute(_DELETE_ROWS, {"ids": list(ids)})
            check_affected_row_count(incoming_commands, len(ids), result.rowcount)


def _size(column: sa.ColumnElement[str], is_postgresql: bool) -> sa.ColumnElement[int]:
    if is_postgresql:
        return sa.func.octet_length(column)  # This does not read the value.
    return sa.func.length(sa.cast(column, sa.LargeBinary))


def _beginning(
    column: sa.ColumnElement[str], size: sa.ColumnElement[int], is_postgresql: bool
) -> sa.ColumnElement[bytes]:
    """Build an expression for the first bytes of a column: at least `size`, if it has so many."""
    one = sa.literal_column("1", sa.Integer)
    if is_postgresql:
        return sa.func.convert_to(sa.func.substr(column, one, size), sa.literal_column("'UTF8'"))
    # SQLite keeps whatever it is given, also text that is not UTF-8.
    as_bytes = sa.cast(column, sa.LargeBinary)
    return sa.func.coalesce(sa.func.substr(as_bytes, one, size), as_bytes)  # An empty one is NULL.


# With `component = …`, the primary key would have the right order too. The planner might scan it,
# and pass all rows of other components.
_own = sa.bindparam("own", type_=sa.Text)
_IS_OWN_ROW = _columns.component.between(_own, _own)


@cache
def _select_first_rows(is_postgresql: bool) -> sa.Executable:
    header_bytes = sa.func.coalesce(_size(_columns.headers, is_postgresql), sa.literal_column("0"))
    mark = sa.tuple_(_own, sa.bindparam("mark", type_=sa.BigInteger))
    return (
        sa.select(_columns.id, _size(_columns.body, is_postgresql) + header_bytes)
        .where(sa.tuple_(_columns.component, _columns.id) > mark, _columns.component <= _own)
        .order_by(_columns.component, _columns.id)
        .limit(limit_hidden_from_planner("limit"))
    )


@cache
def _build_delivery(is_postgresql: bool) -> sa.Executable:
    statement = incoming_commands.update().where(ColumnInListCondition(_columns.id))
    if is_postgresql:  # A count need not survive a crash of the server.
        statement = statement.where(sa.func.set_config("synchronous_commit", "off", True) == "off")
    max_body_bytes = sa.bindparam("max_body_bytes", type_=sa.Integer)
    return statement.values(deliveries=_columns.deliveries + 1).returning(
        _columns.id,
        _beginning(_columns.type, sa.literal(MAX_TYPE_BYTES), is_postgresql),
        _beginning(_columns.body, max_body_bytes, is_postgresql),
        _size(_columns.body, is_postgresql),
        _beginning(_columns.headers, sa.literal(MAX_HEADERS_BYTES), is_postgresql),
        _columns.deliveries,
    )


_SELECT_LAST_ID = (
    sa.select(_columns.id)
    .where(_IS_OWN_ROW)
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
