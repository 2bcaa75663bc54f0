"""Dead letters as people handle them: looked at in pages, thrown away, brought from elsewhere."""

from collections.abc import Iterator, Sequence
from typing import Any, TypeVar

import sqlalchemy as sa

from persistence.engine.database import Database

PAGE = 200  # letters read at a time
BATCH_BYTES = 16 * 2**20  # of their bodies, unless a single one has more
Id = TypeVar("Id")


def pages(
    database: Database, query: sa.Select[Any], size: int, *key: sa.Column[Any] | sa.Label[Any]
) -> Iterator[Sequence[Any]]:
    """Give the rows of a query in the order of a key, which they have, at most `size` at a time."""
    page = query.order_by(*key).limit(size)
    rows = database.read(page)
    while rows:
        yield rows
        last = (sa.literal(getattr(rows[-1], column.name), column.type) for column in key)
        rows = database.read(page.where(sa.tuple_(*key) > sa.tuple_(*last)))


def in_batches(
    database: Database, ids: Sequence[Id], key: sa.Column[Any], *conditions: sa.ColumnElement[bool]
) -> Iterator[list[Id]]:
    """Give the ids in their order, so many at a time as memory can hold the bodies of."""
    sizes = sa.select(key, sa.func.length(key.table.c.body)).where(*conditions)
    for start in range(0, len(ids), PAGE):
        page = ids[start : start + PAGE]
        size_of = dict(map(tuple, database.read(sizes.where(key.in_(page)))))
        batch: list[Id] = []
        batch_bytes = 0
        for id in page:
            batch_bytes += (size := size_of.get(id, 0))
            if batch and batch_bytes > BATCH_BYTES:
                yield batch
                batch, batch_bytes = [], size
            batch.append(id)
        yield batch
