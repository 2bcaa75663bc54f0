"""Combines the small writes of a batch into one statement, to save round trips to PostgreSQL."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cache, partial
from typing import Any

import sqlalchemy as sa

from persistence.engine import row_encoding
from persistence.engine.bulk import (
    MIN_ROWS_FOR_COPY,
    ReturningStatement,
    RowValuesByColumn,
    TableRowsToWrite,
    WriteStatementWithCallback,
    check_affected_row_count,
    insert_rows,
    update_rows,
)
from persistence.engine.database import Transaction


def plan_combined_database_writes(
    transaction: Transaction,
    writes: Iterable[WriteStatementWithCallback | TableRowsToWrite],
    channel: str,
    payload: str,
) -> Iterator[Callable[[], None]]:
    """Yield functions that run a batch's database writes in few statements; call them in order.

    On PostgreSQL, all small writes share one statement. Large inserts come last. No update or
    delete sees a row that these writes insert.

    Args:
        transaction: The transaction to write in.
        writes: The statements and rows to write.
        channel: The PostgreSQL channel to notify.
        payload: The payload of the notification. If it is empty, none is sent.
    """
    small_writes: list[WriteStatementWithCallback | TableRowsToWrite] = []
    separate_inserts = []
    for write in writes:
        if isinstance(write, WriteStatementWithCallback):
            small_writes.append(write)
        elif not write.rows:
            continue
        elif (
            len(write.rows) < MIN_ROWS_FOR_COPY
            and transaction.is_postgresql
            and row_encoding.can_send_rows_as_json(write.table)
        ):
            small_writes.append(write)
        elif write.key:
            yield partial(update_rows, transaction, write.table, write.key, write.rows)
        else:
            separate_inserts.append(partial(insert_rows, transaction, write.table, write.rows))
    yield partial(_execute_writes_combined_if_possible, transaction, small_writes, channel, payload)
    yield from separate_inserts


def _execute_writes_combined_if_possible(
    transaction: Transaction,
    writes: Iterable[WriteStatementWithCallback | TableRowsToWrite],
    channel: str,
    payload: str,
) -> None:
    """Run small database writes: as one statement with NOTIFY on PostgreSQL, singly on SQLite."""
    changes = [
        _build_write_statement_for_rows(*write) if isinstance(write, TableRowsToWrite) else write
        for write in writes
    ]
    if not transaction.is_postgresql:
        for change in changes:
            result = transaction.execute(change.statement, change.parameters)
            change.on_result(result.scalars().all())
    elif changes or payload:
        parameters = {"channel": channel, "news": payload}
        for change in changes:
            parameters |= change.parameters
        statements = tuple(change.statement for change in changes)
        combined = _combine_statements_as_ctes(statements, notifies=bool(payload))
        row = transaction.execute(combined, parameters).one()
        for change, returned_values in zip(changes, row, strict=False):
            change.on_result(returned_values or [])


@cache
def _combine_statements_as_ctes(
    statements: tuple[ReturningStatement, ...], *, notifies: bool
) -> sa.Select[Any]:
    """Build a SELECT that runs each statement as a CTE, and returns an array for each."""
    ctes = [statement.cte(f"part_{number}") for number, statement in enumerate(statements)]
    columns: list[Any] = [sa.select(sa.func.array_agg(*cte.c)).scalar_subquery() for cte in ctes]
    if notifies:
        columns.append(sa.func.pg_notify(sa.bindparam("channel"), sa.bindparam("news")))
    return sa.select(*columns)


def _build_write_statement_for_rows(
    table: sa.Table, rows: Sequence[RowValuesByColumn], key: tuple[str, ...]
) -> WriteStatementWithCallback:
    """Build the INSERT or UPDATE for rows, with a callback that checks the written row count."""
    statement = _build_countable_write_statement(table, tuple(rows[0]), key)
    parameters = row_encoding.encode_rows_as_json_parameter(table, rows)

    def check_count(returned_values: Sequence[Any]) -> None:
        check_affected_row_count(table, len(rows), len(returned_values), key)

    return WriteStatementWithCallback(statement, parameters, check_count)


@cache
def _build_countable_write_statement(
    table: sa.Table, column_keys: tuple[str, ...], key: tuple[str, ...]
) -> ReturningStatement:
    """Build an INSERT or UPDATE that returns 1 for each written row, so they can be counted."""
    one = sa.literal_column("1", sa.Integer).label("one")
    return row_encoding.build_bulk_write_from_json(table, column_keys, key).returning(one)
