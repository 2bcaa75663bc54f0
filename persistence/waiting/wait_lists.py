"""Reads the first commands of many wait lists, with one index lookup each.

No statement here reads a whole list, so its cost does not depend on the number of waiting rows.
`kinds.py` explains which rows form a list.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from datetime import datetime
from functools import cache
from typing import Any, NamedTuple
from uuid import UUID

import orjson
import sqlalchemy as sa

from persistence.columns import Timestamp
from persistence.engine.database import Transaction
from persistence.engine.queries import ColumnInListCondition, limit_hidden_from_planner
from persistence.tables import JOINED_ROW_SQL, retries
from persistence.waiting.encoding import NEVER_DUE_TIMESTAMP, WAITING_COMMAND_COLUMNS, decode_row
from persistence.waiting.kinds import Dated, WaitingCommand
from persistence.waiting.lookups import is_row_of

# Returns the query for the ids of one part of the list with the given key, in their order.
SelectWaitListPartFunction = Callable[[sa.ColumnElement[Any]], sa.Select[Any]]

NOW_BIND_PARAMETER = sa.bindparam("now", type_=Timestamp)
_COMPONENT_BIND_PARAMETER = sa.bindparam("own", type_=sa.Text)
_SQL_LITERAL_ONE = sa.literal_column("1", sa.Integer)
_retries_table_alias = retries.alias("in_list")
# COALESCE hides the component from the planner. It could else choose the index of all due rows, and
# read all of them for each key.
_IS_OWN_ROW = sa.func.coalesce(
    _retries_table_alias.c.component == _COMPONENT_BIND_PARAMETER, sa.false(), type_=sa.Boolean
)
# Comparing `due_at` alone would imply the condition of `ix_retries_due`, and allow a scan of that.
_POSITION = sa.tuple_(_retries_table_alias.c.due_at, _retries_table_alias.c.id)
_END_OF_PRESENT = sa.tuple_(NOW_BIND_PARAMETER, sa.literal_column(str(2**63 - 1), sa.BigInteger))


def wait_list_query_parameters(
    component_name: str, keys: Iterable[UUID], now: datetime
) -> dict[str, Any]:
    """Return the bind parameters of every wait list query: component, aggregate ids and time."""
    return {"own": component_name, "list_keys": orjson.dumps(list(keys)).decode(), "now": now}


def select_ids_in_wait_list(key: sa.ColumnElement[Any]) -> sa.Select[Any]:
    """Build a SELECT of the ids of the commands queued in one aggregate's wait list, in order."""
    query = sa.select(_retries_table_alias.c.id).where(
        is_row_of(_COMPONENT_BIND_PARAMETER, _retries_table_alias),
        _retries_table_alias.c.line == key,
    )
    return query.order_by(_retries_table_alias.c.place, _retries_table_alias.c.id).correlate_except(
        _retries_table_alias
    )


def select_due_scheduled_ids(key: sa.ColumnElement[Any]) -> sa.Select[Any]:
    """Build a SELECT of the ids of one aggregate's scheduled commands whose date has come."""
    query = sa.select(_retries_table_alias.c.id).where(
        _retries_table_alias.c.joins == key,
        _POSITION <= _END_OF_PRESENT,
        _IS_OWN_ROW,
    )
    return query.order_by(
        _retries_table_alias.c.due_at, _retries_table_alias.c.id
    ).correlate_except(_retries_table_alias)


def select_ids_ahead_of_clock(key: sa.ColumnElement[Any]) -> sa.Select[Any]:
    """Build a SELECT of the commands that joined a list before the clock stepped back, last first.

    They have the time of joining as their date. It has not come again, but they are in the list.
    """
    query = sa.select(_retries_table_alias.c.id).where(
        _retries_table_alias.c.joins == key,
        _POSITION > _END_OF_PRESENT,
        sa.text(JOINED_ROW_SQL),
        _IS_OWN_ROW,
    )
    latest_first = query.order_by(_retries_table_alias.c.due_at.desc())
    return latest_first.correlate_except(_retries_table_alias)


def _without_ignored(part: SelectWaitListPartFunction) -> SelectWaitListPartFunction:
    """Leave out the rows that the bind parameter `ignored` lists."""
    return lambda key: part(key).where(~ColumnInListCondition(_retries_table_alias.c.id, "ignored"))


_PARTS_WITHOUT_IGNORED = [
    _without_ignored(part)
    for part in (select_ids_in_wait_list, select_due_scheduled_ids, select_ids_ahead_of_clock)
]


def first_id_subquery(rows: sa.Select[Any]) -> sa.ColumnElement[Any]:
    """Build a scalar subquery for the first id that a query finds, or NULL."""
    # Not EXISTS: PostgreSQL may turn that into a join that reads the whole table.
    return rows.limit(_SQL_LITERAL_ONE).scalar_subquery()


def _wait_list_keys_as_sql_table(
    is_postgresql: bool,
) -> tuple[sa.FromClause, sa.ColumnElement[Any]]:
    """Expand the JSON bind parameter of aggregate ids into a SQL table and its UUID column."""
    text = sa.bindparam("list_keys", type_=sa.Text)
    if is_postgresql:
        as_json = sa.cast(text, sa.JSON)
        table = sa.func.json_array_elements_text(as_json).table_valued("value", name="list_keys")
        return table, sa.cast(table.c.value, sa.Uuid)
    table = sa.func.json_each(text).table_valued("value", name="list_keys")
    return table, sa.func.replace(table.c.value, "-", "", type_=sa.Uuid)


@cache
def select_keys_with_wait_list(is_postgresql: bool) -> sa.Select[Any]:
    """Build a SELECT of the given aggregate ids that have waiting rows besides `ignored`."""
    return _select_keys_with_rows(*_wait_list_keys_as_sql_table(is_postgresql))


@cache
def select_only_key_with_wait_list(is_postgresql: bool) -> sa.Select[Any]:
    """Build the same SELECT for at most one id. PostgreSQL reuses its plan.

    It expects 100 ids in the other. Once the table has grown a little, that plan seems far more
    expensive than the earlier ones, and so it is made anew for each query.
    """
    table, key = _wait_list_keys_as_sql_table(is_postgresql)
    only = sa.select(key.label("key")).select_from(table).limit(_SQL_LITERAL_ONE).subquery()
    return _select_keys_with_rows(only, only.c.key)


def _select_keys_with_rows(table: sa.FromClause, key: sa.ColumnElement[Any]) -> sa.Select[Any]:
    first = sa.func.coalesce(*(first_id_subquery(part(key)) for part in _PARTS_WITHOUT_IGNORED))
    return sa.select(key).select_from(table).where(first.is_not(None))


def select_first_rows_per_wait_list(
    part: SelectWaitListPartFunction, columns: Sequence[Any], *, is_postgresql: bool
) -> sa.Select[Any]:
    """Build a SELECT of the first `rows_per_list` commands that `part` finds in each wait list."""
    table, key = _wait_list_keys_as_sql_table(is_postgresql)
    first_ids = part(key).limit(limit_hidden_from_planner("rows_per_list"))
    if not is_postgresql:
        return sa.select(*columns).select_from(table.join(retries, retries.c.id.in_(first_ids)))
    chosen = first_ids.lateral("chosen")
    all_ids = sa.select(chosen.c.id).select_from(table.join(chosen, sa.true()))
    # As an array, the ids are looked up in the primary key whatever the statistics say.
    id_array = sa.func.array(all_ids.correlate(None).scalar_subquery())
    return sa.select(*columns).where(retries.c.id == sa.any_(id_array))


def make_wait_list_heads_due(
    transaction: Transaction, component_name: str, keys: Iterable[UUID]
) -> None:
    """Make the first command of each wait list due now, if it only waited for earlier commands."""
    parameters = wait_list_query_parameters(component_name, keys, transaction.database.now())
    statement = _build_update_making_heads_due(transaction.is_postgresql)
    transaction.execute(statement, parameters | {"rows_per_list": 1})


@cache
def _build_update_making_heads_due(is_postgresql: bool) -> sa.Update:
    firsts = select_first_rows_per_wait_list(
        select_ids_in_wait_list, [retries.c.id], is_postgresql=is_postgresql
    )
    # `IS TRUE` keeps the plan on the primary key.
    waits_for_turn = (retries.c.due_at == NEVER_DUE_TIMESTAMP).is_(sa.true())
    stalled = firsts.where(waits_for_turn).with_for_update(skip_locked=True)
    return (
        retries.update()
        .where(row_id_in_subquery(stalled, is_postgresql))
        .values(due_at=NOW_BIND_PARAMETER)
    )


def row_id_in_subquery(ids: sa.Select[Any], is_postgresql: bool) -> sa.ColumnElement[bool]:
    """Build the SQL condition that a waiting command's row id is among a subquery's results."""
    ids = ids.correlate(None)
    if is_postgresql:
        return retries.c.id == sa.any_(sa.func.array(ids.scalar_subquery()))
    return retries.c.id.in_(ids)


def select_wait_list_keys(limit: int) -> sa.Select[Any]:
    """Build a skip scan for the aggregate ids that have a wait list, from the id `start` on."""

    def first_key(condition: sa.ColumnElement[bool]) -> sa.ColumnElement[Any]:
        query = sa.select(_retries_table_alias.c.line).where(
            is_row_of(_COMPONENT_BIND_PARAMETER, _retries_table_alias), condition
        )
        return (
            query.order_by(_retries_table_alias.c.line)
            .limit(_SQL_LITERAL_ONE)
            .correlate_except(_retries_table_alias)
            .scalar_subquery()
        )

    start = first_key(_retries_table_alias.c.line >= sa.bindparam("start", type_=sa.Uuid))
    keys = sa.select(start.label("line")).cte("lines", recursive=True)
    following = sa.select(first_key(_retries_table_alias.c.line > keys.c.line)).where(
        keys.c.line.is_not(None)
    )
    keys = keys.union_all(following)
    return sa.select(keys.c.line).where(keys.c.line.is_not(None)).limit(limit)


class WaitListHead(NamedTuple):
    """The beginning and the end of a wait list.

    Attributes:
        first: Its first command.
        has_dated_rows: Whether it ends with dated rows.
        last_date: None of those has a later date. It is the present, unless the clock stepped back.
    """

    first: WaitingCommand
    has_dated_rows: bool
    last_date: datetime


def read_wait_list_heads(
    transaction: Transaction,
    component_name: str,
    keys: Iterable[UUID],
    ignored_row_ids: Iterable[int],
    now: datetime,
) -> dict[UUID, WaitListHead]:
    """Return the first waiting command of each of these wait lists, apart from ignored rows."""
    parameters = wait_list_query_parameters(component_name, keys, now)
    parameters |= {"ignored": list(ignored_row_ids), "rows_per_list": 1}
    results = transaction.read(_select_wait_list_heads(transaction.is_postgresql), parameters)
    rows_by_key: dict[Any, list[WaitingCommand]] = defaultdict(list)
    for row in map(decode_row, results):
        rows_by_key[row.list_key].append(row)
    heads = {}
    for key, rows in rows_by_key.items():
        first = min(rows, key=lambda row: row.position)
        dates = [row.wait.due_at for row in rows if isinstance(row.wait, Dated)]
        heads[key] = WaitListHead(first, has_dated_rows=bool(dates), last_date=max([now, *dates]))
    return heads


@cache
def _select_wait_list_heads(is_postgresql: bool) -> sa.Executable:
    firsts = (
        select_first_rows_per_wait_list(part, WAITING_COMMAND_COLUMNS, is_postgresql=is_postgresql)
        for part in _PARTS_WITHOUT_IGNORED
    )
    return sa.union_all(*firsts)
