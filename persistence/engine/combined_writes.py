"""Combines the small writes of a batch into one statement, to save round trips to PostgreSQL."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cache, partial
from typing import Any

import sqlalchemy as sa

from persistence.engine import row_encoding
from persistence.engine.bulk import (
    MANY,
    Change,
    Part,
    Returning,
    Row,
    insert_rows,
    require_all,
    update_rows,
)
from persistence.engine.database import Transaction


def steps_to_write(
    transaction: Transaction, writes: Iterable[Change | Part], channel: str, news: str
) -> Iterator[Callable[[], None]]:
    """Yield the steps that write all this: on PostgreSQL one for what is few, and the news.

    New rows come last, and no change finds one of them.
    """
    few: list[Change | Part] = []
    inserts = []
    for write in writes:
        if isinstance(write, Change):
            few.append(write)
        elif not write.rows:
            continue
        elif (
            len(write.rows) < MANY
            and transaction.is_postgresql
            and row_encoding.goes_as_json(write.table)
        ):
            few.append(write)
        elif write.key:
            yield partial(update_rows, transaction, write.table, write.key, write.rows)
        else:
            inserts.append(partial(insert_rows, transaction, write.table, write.rows))
    yield partial(_write_few, transaction, few, channel, news)
    yield from inserts


def _write_few(
    transaction: Transaction, writes: Iterable[Change | Part], channel: str, news: str
) -> None:
    changes = [_change(*each) if isinstance(each, Part) else each for each in writes]
    parameters = {"channel": channel, "news": news}
    if not transaction.is_postgresql:
        for change in changes:
            change.take(transaction.execute(change.statement, change.parameters).scalars().all())
    elif changes or news:
        for change in changes:
            parameters |= change.parameters
        statement = _together(tuple(change.statement for change in changes), notifies=bool(news))
        row = transaction.execute(statement, parameters).one()
        for change, returned in zip(changes, row, strict=False):
            change.take(returned or [])


@cache
def _together(statements: tuple[Returning, ...], *, notifies: bool) -> sa.Select[Any]:
    parts = [statement.cte(f"part_{number}") for number, statement in enumerate(statements)]
    returned = [sa.select(sa.func.array_agg(*part.c)).scalar_subquery() for part in parts]
    notify = sa.func.pg_notify(sa.bindparam("channel"), sa.bindparam("news"))
    return sa.select(*returned, *([notify] if notifies else []))


def _change(table: sa.Table, rows: Sequence[Row], key: tuple[str, ...]) -> Change:
    statement = _returning(table, tuple(rows[0]), key)
    parameter = row_encoding._as_json(table, rows)
    return Change(statement, parameter, lambda ones: require_all(table, len(rows), len(ones), key))


@cache
def _returning(table: sa.Table, names: tuple[str, ...], key: tuple[str, ...]) -> Returning:
    one = sa.literal_column("1", sa.Integer).label("one")
    return row_encoding._json_statement(table, names, key).returning(one)
