"""Inserts and updates the rows of a whole batch with few statements.

Rows are written in one of three ways:

* by COPY, for many new rows on PostgreSQL;
* as one JSON parameter, for other rows on PostgreSQL;
* one by one, if JSON cannot carry a column or a value exactly, and on SQLite, which has no round
  trips.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import lru_cache, partial
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlalchemy.sql.dml import ReturningDelete, ReturningInsert, ReturningUpdate

from persistence.engine import casts, queries, row_encoding
from persistence.engine.database import Transaction
from persistence.engine.errors import ConcurrentWrite, StatementRefused, translate_driver_errors
from persistence.engine.paging import without_index
from persistence.engine.value_checks import check_rows_before_storing

MIN_ROWS_FOR_COPY = 100  # COPY needs more round trips, and is faster only from this many rows.

# The application, or the code of its command, may have turned that off.
_WAIT_FOR_DISK = sa.literal_column(
    "CASE WHEN current_setting('synchronous_commit') <> 'remote_apply'"
    " THEN set_config('synchronous_commit', 'on', true) END",
    sa.Text,
).label("durability")

RowValues = dict[str, Any]  # values by the keys of their columns

ReturningStatement = ReturningInsert[Any] | ReturningUpdate[Any] | ReturningDelete[Any]


class TableRows(NamedTuple):
    """Rows to write to one table.

    Attributes:
        table: The table.
        rows: The rows, which all have the same columns.
        key: The columns that identify the rows to update, as for `update_rows`. If it is empty, the
            rows are inserted.
    """

    table: sa.Table
    rows: Sequence[RowValues]
    key: tuple[str, ...] = ()


class WriteStatement(NamedTuple):
    """A write statement that returns one column, with a callback for the returned values."""

    statement: ReturningStatement
    parameters: dict[str, Any]
    on_result: Callable[[Sequence[Any]], None]


class Notification(NamedTuple):
    """A PostgreSQL NOTIFY, which is delivered at the commit."""

    channel: str
    payload: str = ""


def insert_rows(transaction: Transaction, table: sa.Table, rows: Sequence[RowValues]) -> None:
    """Insert rows that all have the same columns.

    Raises:
        StatementRefused: A value cannot be stored, or the database skipped a row.
    """
    rows = check_rows_before_storing(table, rows, transaction.database.engine.name)
    column_keys = tuple(rows[0])
    can_send_in_bulk = (
        transaction.is_postgresql
        and not row_encoding.omits_column_with_python_default(table, column_keys)
        and not casts.needs_casts(table, rows)
    )
    if (
        can_send_in_bulk
        and len(rows) >= MIN_ROWS_FOR_COPY
        and row_encoding.has_no_bind_expressions(table)
    ):
        schema = transaction.connection.dialect.identifier_preparer.schema_for_object(table)
        copy, options = row_encoding.build_sql_copy_statement(table, column_keys, schema)
        values = row_encoding.rows_to_copy_tuples(table, rows)
        result = transaction.connection.exec_driver_sql(copy, values, options)
    elif can_send_in_bulk and row_encoding.can_send_rows_as_json(table):
        statement = row_encoding.build_bulk_write_from_json(table, column_keys)
        result = transaction.execute(
            statement, row_encoding.encode_rows_as_json_parameter(table, rows)
        )
    else:
        result = transaction.execute(_build_insert_of_one_row(table, column_keys), rows)
    check_affected_row_count(table, len(rows), result.rowcount)


@lru_cache(row_encoding.MAX_CACHED_STATEMENTS)
def _build_insert_of_one_row(table: sa.Table, column_keys: tuple[str, ...]) -> sa.Insert:
    custom_keys = [key for key in casts.custom_column_keys(table) if key in column_keys]
    return table.insert().values({key: casts.ordinary_parameter(table, key) for key in custom_keys})


def update_rows(
    transaction: Transaction, table: sa.Table, key: Sequence[str], rows: Sequence[RowValues]
) -> None:
    """Update rows that are identified by the columns in `key`.

    A key with the prefix `was_` is an optimistic check: with `was_status`, a row is only updated
    if its `status` still has that value.

    Raises:
        ConcurrentWrite: A row no longer has its `was_` values.
        StatementRefused: A value cannot be stored, or the database skipped a row.
    """
    can_send_in_bulk = transaction.is_postgresql and not casts.needs_casts(table, rows)
    if not (can_send_in_bulk and row_encoding.can_send_rows_as_json(table)):
        update_rows_singly(transaction, table, key, rows)
        return
    rows = check_rows_before_storing(table, rows, transaction.database.engine.name)
    statement = row_encoding.build_bulk_write_from_json(table, tuple(rows[0]), tuple(key))
    result = transaction.execute(statement, row_encoding.encode_rows_as_json_parameter(table, rows))
    check_affected_row_count(table, len(rows), result.rowcount, key)


def update_rows_singly(
    transaction: Transaction, table: sa.Table, key: Sequence[str], rows: Sequence[RowValues]
) -> None:
    """Do as `update_rows` does, with a plain statement for each row."""
    rows = check_rows_before_storing(table, rows, transaction.database.engine.name)
    update, key_parameters = _build_update_of_one_row(table, tuple(rows[0]), tuple(key))
    # SQLAlchemy would also write a key that is among the parameters.
    parameters = [
        {key_parameters.get(name, name): value for name, value in row.items()} for row in rows
    ]
    result = transaction.execute(update, parameters)
    check_affected_row_count(table, len(rows), result.rowcount, key)


@lru_cache(row_encoding.MAX_CACHED_STATEMENTS)
def _build_update_of_one_row(
    table: sa.Table, column_keys: tuple[str, ...], key: tuple[str, ...]
) -> tuple[sa.Update, dict[str, str]]:
    """Build the statement, and name the parameter of each part of the key."""
    # A name that contains the longest column key cannot clash with any column.
    longest_key = max(column_keys, key=len)
    key_parameters = {name: f"key_{longest_key}_{name}" for name in key}
    changed = [name for name in column_keys if name not in key]
    update = table.update().values(
        {name: casts.ordinary_parameter(table, name) for name in changed}
    )
    for name, parameter in key_parameters.items():
        column = row_encoding.column_for_row_key(table, name)
        update = update.where(column == sa.bindparam(parameter))
    return update, key_parameters


def check_affected_row_count(
    table: sa.Table, expected: int, affected: int, key: Sequence[str] = ()
) -> None:
    """Check that a statement has written or deleted as many rows as it was given.

    Raises:
        ConcurrentWrite: Rows are missing, and `key` includes a `was_` check.
        StatementRefused: Rows are missing for another reason.
    """
    if affected >= expected:
        return
    if any(name not in table.c for name in key):
        raise ConcurrentWrite(
            f"Another transaction has changed a row of {table.name} since it was read."
        )
    raise StatementRefused(
        f"{expected - affected} of {expected} rows of {table.name} were left out by the database:"
        " check the table's triggers, rules and row-level security policies."
    )


class InsertBuffer:
    """Base class that collects a batch's new rows for one table, until the batch is written."""

    _table: sa.Table

    def __init__(self, transaction: Transaction, component: str) -> None:
        self._transaction = transaction
        self._component_name = component
        self._rows: list[dict[str, Any]] = []

    def delete_by_ids(self, ids: Iterable[int]) -> int:
        """Delete stored rows by id, at once, and return how many were deleted."""
        conditions = (
            without_index(self._table.c.component) == self._component_name,
            queries.ColumnInListCondition(self._table.c.id),
        )
        with translate_driver_errors():
            statement = sa.delete(self._table).where(*conditions)
            return int(self._transaction.execute(statement, {"ids": list(ids)}).rowcount)

    @property
    def pending_inserts(self) -> TableRows:
        """The buffered new rows of this batch, with the table to insert them into."""
        return TableRows(self._table, self._rows)


def plan_writes(
    transaction: Transaction,
    writes: Iterable[WriteStatement | TableRows],
    notifications: Sequence[Notification],
) -> Iterator[Callable[[], None]]:
    """Yield functions that run a batch's database writes in few statements; call them in order.

    On PostgreSQL, all small writes share one statement. Large inserts come last. No update or
    delete sees a row that these writes insert.

    Args:
        transaction: The transaction to write in.
        writes: The statements and rows to write. No row may need a cast.
        notifications: What to send on PostgreSQL.
    """
    small_writes: list[WriteStatement | TableRows] = []
    separate_inserts = []
    for write in writes:
        if isinstance(write, WriteStatement):
            small_writes.append(write)
        elif not write.rows:
            continue
        elif (
            (len(write.rows) < MIN_ROWS_FOR_COPY or transaction.is_borrowed)
            and transaction.is_postgresql
            and row_encoding.can_send_rows_as_json(write.table)
        ):
            small_writes.append(write)
        elif write.key:
            yield partial(update_rows, transaction, write.table, write.key, write.rows)
        else:
            separate_inserts.append(partial(insert_rows, transaction, write.table, write.rows))
    yield partial(_execute_writes_combined_if_possible, transaction, small_writes, notifications)
    yield from separate_inserts


def _execute_writes_combined_if_possible(
    transaction: Transaction,
    writes: Iterable[WriteStatement | TableRows],
    notifications: Sequence[Notification],
) -> None:
    """Run small database writes: as one statement with NOTIFY on PostgreSQL, singly on SQLite."""
    changes = [
        _build_write_statement_for_rows(*write) if isinstance(write, TableRows) else write
        for write in writes
    ]
    if not transaction.is_postgresql:
        for change in changes:
            result = transaction.execute(change.statement, change.parameters)
            change.on_result(result.scalars().all())
    elif changes or notifications:
        parameters: dict[str, Any] = {}
        for number, (channel, payload) in enumerate(notifications):
            parameters |= {f"channel_{number}": channel, f"payload_{number}": payload}
        for change in changes:
            parameters |= change.parameters
        statements = tuple(change.statement for change in changes)
        combined = _combine_statements_as_ctes(
            statements, len(notifications), transaction.is_borrowed
        )
        row = transaction.execute(combined, parameters).one()
        for change, returned_values in zip(changes, row, strict=False):
            change.on_result(returned_values or [])


@lru_cache(row_encoding.MAX_CACHED_STATEMENTS)
def _combine_statements_as_ctes(
    statements: tuple[ReturningStatement, ...], notification_count: int, is_borrowed: bool
) -> sa.Select[Any]:
    """Build a SELECT that runs each statement as a CTE, and returns an array for each."""
    ctes = [statement.cte(f"part_{number}") for number, statement in enumerate(statements)]
    columns: list[Any] = [sa.select(sa.func.array_agg(*cte.c)).scalar_subquery() for cte in ctes]
    for number in range(notification_count):
        channel = sa.bindparam(f"channel_{number}", type_=sa.Text)
        payload = sa.bindparam(f"payload_{number}", type_=sa.Text)
        columns.append(sa.func.pg_notify(channel, payload))
    if is_borrowed:
        columns.append(_WAIT_FOR_DISK)
    return sa.select(*columns)


def _build_write_statement_for_rows(
    table: sa.Table, rows: Sequence[RowValues], key: tuple[str, ...]
) -> WriteStatement:
    """Build the INSERT or UPDATE for rows, with a callback that checks the written row count."""
    statement = _build_countable_write_statement(table, tuple(rows[0]), key)
    parameters = row_encoding.encode_rows_as_json_parameter(table, rows)

    def check_count(returned_values: Sequence[Any]) -> None:
        check_affected_row_count(table, len(rows), len(returned_values), key)

    return WriteStatement(statement, parameters, check_count)


@lru_cache(row_encoding.MAX_CACHED_STATEMENTS)
def _build_countable_write_statement(
    table: sa.Table, column_keys: tuple[str, ...], key: tuple[str, ...]
) -> ReturningStatement:
    """Build an INSERT or UPDATE that returns 1 for each written row, so they can be counted."""
    one = sa.literal_column("1", sa.Integer).label("one")
    return row_encoding.build_bulk_write_from_json(table, column_keys, key).returning(one)
