"""Read large tables piece by piece, with bounded memory and without a long transaction."""

import json
from collections.abc import Iterator, Sequence
from typing import Any

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.lookups import ByKey

MAX_ROWS_PER_BATCH = 200  # rows that are read together with their bodies
BATCH_BYTES = 16 * 2**20  # total size of the bodies in a batch, unless a single body is larger
IDS_PER_PAGE = 5000  # rows per query if only ids and other small columns are read


def read_query_in_pages(
    database: Database,
    query: sa.Select[*tuple[Any, ...]],
    page_size: int,
    *key_columns: sa.Column[Any] | sa.Label[Any],
    descending: bool = False,
) -> Iterator[Sequence[Any]]:
    """Yield the rows of a query in pages, ordered by a unique key that the query selects."""
    order = [column.desc() if descending else column for column in key_columns]
    page_query = query.order_by(*order).limit(page_size)
    key = sa.tuple_(*key_columns)
    rows = database.read_by_index(page_query)
    while rows:
        yield rows
        last_key = sa.tuple_(
            *(sa.literal(getattr(rows[-1], column.name), column.type) for column in key_columns)
        )
        is_on_later_page = key < last_key if descending else key > last_key
        rows = database.read_by_index(page_query.where(is_on_later_page))


def batch_ids_by_body_size[RowId](
    database: Database,
    ids: Sequence[RowId],
    id_column: sa.Column[Any],
    *conditions: sa.ColumnElement[bool],
) -> Iterator[list[RowId]]:
    """Split ids, in order, into batches with at most `BATCH_BYTES` of message bodies."""
    size_query = sa.select(id_column, sa.func.length(id_column.table.c.body))
    for start in range(0, len(ids), MAX_ROWS_PER_BATCH):
        page = ids[start : start + MAX_ROWS_PER_BATCH]
        is_in_page = ByKey(id_column.table, id_column.in_(page), *conditions)
        body_sizes = dict(map(tuple, database.read(size_query.where(is_in_page))))
        batch: list[RowId] = []
        batch_bytes = 0
        for row_id in page:
            body_size = body_sizes.get(row_id, 0)
            if batch and batch_bytes + body_size > BATCH_BYTES:
                yield batch
                batch = []
                batch_bytes = 0
            batch.append(row_id)
            batch_bytes += body_size
        yield batch


def build_id_in_list_condition(
    dialect: sa.Dialect, id_column: sa.Column[int], ids: list[int]
) -> sa.ColumnElement[bool]:
    """Return the condition `id IN ids` with a single parameter, so that any number of ids fits."""
    if dialect.name == "postgresql":
        return id_column == sa.any_(sa.literal(ids, sa.ARRAY(sa.BigInteger)))
    elements = sa.func.json_each(json.dumps(ids)).table_valued("value")
    return id_column.in_(sa.select(elements.c.value))


def without_index(column: sa.Column[str]) -> sa.ColumnElement[str]:
    """Return an expression equal to a text column, for which its indexes cannot be used."""
    return column.concat("")


def prevent_index_use_on_sqlite(
    dialect: sa.Dialect, column: sa.Column[str]
) -> sa.ColumnElement[str]:
    """Return an expression equal to the column, for which SQLite cannot use the column's index.

    SQLite would prefer that index to the one that fits the ORDER BY, and sort all rows.
    """
    if dialect.name == "sqlite":
        return without_index(column)
    return column
