"""Statements for a whole batch: on PostgreSQL its rows travel together.

They are one parameter, JSON text; many new rows go by COPY. Rows with a column that JSON cannot
carry exactly go one by one, and so do all on SQLite, where no round trip is to be saved. Whichever
way a value goes, the type of its column makes it ready for the driver, as in any other statement.
"""

from collections.abc import Callable, Iterable, Sequence
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlalchemy.sql.dml import ReturningDelete, ReturningInsert, ReturningUpdate

from persistence.engine import queries, row_encoding
from persistence.engine.database import Transaction
from persistence.engine.errors import Collision, Refused, driver_errors
from persistence.engine.queries import PAGE_BYTES as PAGE_BYTES  # noqa  TEMPORARY
from persistence.engine.queries import OneOf as OneOf  # noqa  TEMPORARY
from persistence.engine.queries import by_uuid as by_uuid  # noqa  TEMPORARY
from persistence.engine.queries import own as own  # noqa  TEMPORARY
from persistence.engine.row_encoding import WAS as WAS  # noqa  TEMPORARY
from persistence.engine.row_encoding import goes_as_json as goes_as_json  # noqa  TEMPORARY
from persistence.engine.row_encoding import plain as plain  # noqa  TEMPORARY
from persistence.engine.value_checks import checked_rows

MANY = 100  # rows from which on a COPY, which takes more round trips, is faster

Row = dict[str, Any]  # values by the keys of their columns

Returning = ReturningInsert[Any] | ReturningUpdate[Any] | ReturningDelete[Any]


class Part(NamedTuple):
    """Rows of a table to insert; or to update, where they have a key as `update_rows` takes it."""

    table: sa.Table
    rows: Sequence[Row]
    key: tuple[str, ...] = ()


class Change(NamedTuple):
    """A statement that returns a column, its parameters, and what is done with the values."""

    statement: Returning
    parameters: dict[str, Any]
    take: Callable[[Sequence[Any]], None]


def insert_rows(transaction: Transaction, table: sa.Table, rows: Sequence[Row]) -> None:
    """Insert rows of the same columns. Raises `Refused` where the database leaves one out."""
    rows = checked_rows(table, rows, transaction.database.engine.name)
    names = tuple(rows[0])
    is_complete = transaction.is_postgresql and not row_encoding._has_other_defaults(table, names)
    if is_complete and len(rows) >= MANY and row_encoding._needs_no_sql(table):
        statement, options = row_encoding._copy_statement(table, names)
        result = transaction.connection.exec_driver_sql(
            statement, row_encoding._values(table, rows), options
        )
    elif is_complete and row_encoding.goes_as_json(table):
        result = transaction.execute(
            row_encoding._json_statement(table, names), row_encoding._as_json(table, rows)
        )
    else:
        result = transaction.execute(table.insert(), rows)
    require_all(table, len(rows), result.rowcount)


def update_rows(
    transaction: Transaction, table: sa.Table, key: Sequence[str], rows: Sequence[Row]
) -> None:
    """Update rows, found by their columns `key`. Raises `Refused` where one stays as it was.

    With `was_status` in the key, say, a row must still have that `status`. Else this raises
    `Collision`.
    """
    rows = checked_rows(table, rows, transaction.database.engine.name)
    names = tuple(rows[0])
    if transaction.is_postgresql and row_encoding.goes_as_json(table):
        statement = row_encoding._json_statement(table, names, tuple(key))
        result = transaction.execute(statement, row_encoding._as_json(table, rows))
    else:
        longest = max(names, key=len)
        conditions = {name: f"key_{longest}_{name}" for name in key}  # no column has such a name
        update = table.update().values({n: sa.bindparam(n) for n in names if n not in key})
        for name, parameter in conditions.items():
            update = update.where(row_encoding._column_of(table, name) == sa.bindparam(parameter))
        parameters = [row | {p: row[name] for name, p in conditions.items()} for row in rows]
        result = transaction.execute(update, parameters)
    require_all(table, len(rows), result.rowcount, key)


def require_all(table: sa.Table, rows: int, written: int, key: Sequence[str] = ()) -> None:
    """Raise `Refused` unless a statement has written, or deleted, all rows that it was given."""
    if written < rows and any(name not in table.c for name in key):
        raise Collision(f"Another transaction has changed a row of {table.name} since it was read.")
    if written < rows:
        raise Refused(
            f"{rows - written} of {rows} rows of {table.name} were left out by the database:"
            " a trigger, a rule or a policy does that in silence."
        )


class Inserts:
    """New rows of one table, gathered over a batch and written together with others."""

    _table: sa.Table

    def __init__(self, transaction: Transaction, component: str) -> None:
        self._transaction = transaction
        self._component = component
        self._rows: list[dict[str, Any]] = []

    def remove(self, ids: Iterable[int]) -> int:
        """Delete rows that other transactions have written; return how many were there."""
        conditions = self._table.c.component == self._component, queries.OneOf(self._table.c.id)
        with driver_errors():
            removal = sa.delete(self._table).where(*conditions)
            return int(self._transaction.execute(removal, {"ids": list(ids)}).rowcount)

    @property
    def new(self) -> Part:
        return Part(self._table, self._rows)
