"""Reads the first waiting command of each aggregate's wait list, ignoring the current batch."""

from collections import defaultdict
from collections.abc import Iterable
from datetime import datetime
from functools import cache
from typing import Any, NamedTuple
from uuid import UUID

import sqlalchemy as sa

from persistence.engine.database import Transaction
from persistence.engine.queries import ColumnInListCondition
from persistence.waiting import wait_lists
from persistence.waiting.store import (
    WAITING_COMMAND_COLUMNS,
    WaitingCommandRow,
    waiting_row_from_result,
)


class WaitListHead(NamedTuple):
    """The beginning and the end of a wait list.

    Attributes:
        first: Its first command.
        has_dated_rows: Whether it ends with dated rows.
        last_date: None of those has a later date. It is the present, unless the clock stepped back.
    """

    first: WaitingCommandRow
    has_dated_rows: bool
    last_date: datetime


def read_wait_list_heads(
    transaction: Transaction,
    component: str,
    keys: Iterable[UUID],
    ignored_row_ids: Iterable[int],
    now: datetime,
) -> dict[UUID, WaitListHead]:
    """Return the first waiting command of each of these wait lists, apart from ignored rows."""
    parameters = wait_lists.wait_list_query_parameters(component, keys, now)
    parameters |= {"ignored": list(ignored_row_ids), "rows_per_list": 1}
    results = transaction.read(_select_wait_list_heads(transaction.is_postgresql), parameters)
    rows_by_key: dict[Any, list[WaitingCommandRow]] = defaultdict(list)
    for row in map(waiting_row_from_result, results):
        rows_by_key[row.list_key].append(row)
    heads = {}
    for key, rows in rows_by_key.items():
        first = min(rows, key=lambda row: row.position)
        dates = [row.due_at for row in rows if row.joins]
        heads[key] = WaitListHead(first, has_dated_rows=bool(dates), last_date=max([now, *dates]))
    return heads


@cache
def _select_wait_list_heads(is_postgresql: bool) -> sa.Executable:
    def first_of(part: wait_lists.SelectWaitListPartFunction) -> sa.Select[Any]:
        def not_ignored(key: sa.ColumnElement[Any]) -> sa.Select[Any]:
            rows = part(key)
            return rows.where(~ColumnInListCondition(rows.selected_columns.id, "ignored"))

        return wait_lists.select_first_rows_per_wait_list(
            not_ignored, WAITING_COMMAND_COLUMNS, is_postgresql=is_postgresql
        )

    return sa.union_all(
        first_of(wait_lists.select_ids_in_wait_list),
        first_of(wait_lists.select_due_scheduled_ids),
        first_of(wait_lists.select_ids_ahead_of_clock),
    )
