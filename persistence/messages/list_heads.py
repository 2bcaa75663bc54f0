"""Reads which waiting commands outside a batch are first in the wait lists that it touches."""

from collections.abc import Iterable
from datetime import datetime
from functools import cache
from typing import Any, NamedTuple
from uuid import UUID

import sqlalchemy as sa

from persistence.engine.database import Transaction
from persistence.engine.queries import OneOf
from persistence.messages import wait_lists
from persistence.messages.retries import ROW_COLUMNS, WaitingRow, waiting_row_from


class ListHead(NamedTuple):
    """The first row of a wait list, and whether the list ends with dated rows."""

    first: WaitingRow
    has_dated_rows: bool


def read_list_heads(
    transaction: Transaction,
    component: str,
    keys: Iterable[UUID],
    ignored_row_ids: Iterable[int],
    now: datetime,
) -> dict[UUID, ListHead]:
    """Return the head of each list that has other rows than the ignored ones."""
    parameters = wait_lists.list_parameters(component, keys, now)
    parameters |= {"ignored": list(ignored_row_ids), "rows_per_list": 1}
    results = transaction.read(_statement(transaction.is_postgresql), parameters)
    rows = [waiting_row_from(result) for result in results]
    heads = {row.joins: ListHead(row, has_dated_rows=True) for row in rows if row.joins}
    for row in rows:
        if row.line:
            heads[row.line] = ListHead(row, has_dated_rows=row.line in heads)
    return heads


@cache
def _statement(is_postgresql: bool) -> sa.Executable:
    def first_of(part: wait_lists.ListPart) -> sa.Select[Any]:
        def not_ignored(key: sa.ColumnElement[Any]) -> sa.Select[Any]:
            rows = part(key)
            return rows.where(~OneOf(rows.selected_columns.id, "ignored"))

        return wait_lists.first_rows_of_lists(not_ignored, ROW_COLUMNS, is_postgresql=is_postgresql)

    return sa.union_all(first_of(wait_lists.line_rows), first_of(wait_lists.due_dated_rows))
