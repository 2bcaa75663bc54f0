"""Dead letters as people handle them: looked at in pages, thrown away, brought from elsewhere."""

from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime
from itertools import chain, islice
from typing import Any, TypeVar

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.errors import TooSlow, driver_errors
from persistence.engine.locks import lock
from persistence.messages.dead_letters import MAX_BODY_BYTES, DeadLetterView, view, words
from persistence.messages.outbox import ORIGIN_HEADER
from persistence.operations.groups import Selection
from persistence.tables import dead_letters

PAGE = 200  # letters read at a time
BATCH_BYTES = 16 * 2**20  # of their bodies, unless a single one has more
PURGED_PAGE = 2000  # letters looked at in one transaction of a purge
_KEYS = 5000  # letters of which only the place in the order is read at a time

_id, _body = dead_letters.c.id, dead_letters.c.body
_glimpse = sa.func.substr(_body, 1, MAX_BODY_BYTES, type_=sa.LargeBinary).label("body")
_IN_LISTS = [_glimpse if column.name == "body" else column for column in dead_letters.c]
_ORIGIN = dead_letters.c.properties[("headers", ORIGIN_HEADER)].as_string().label("origin")
Id = TypeVar("Id")
Letters = list[DeadLetterView]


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


class DeadLetterViews:
    def __init__(self, database: Database, component: str) -> None:
        self._database = database
        self._component = component

    def newest(self, chosen: Selection, limit: int, before: int | None = None) -> Letters:
        """Return the newest letters `before` an id; of large bodies only the beginning."""
        query = self._of(chosen, *_IN_LISTS).order_by(_id.desc()).limit(limit)
        return self._read(query if before is None else query.where(_id < before))

    def oldest(self, chosen: Selection, limit: int, after: int | None = None) -> Letters:
        query = self._of(chosen, *_IN_LISTS).where(_id > (after or 0))
        return self._read(query.order_by(_id).limit(limit))

    def find(self, letter_id: int) -> DeadLetterView | None:
        return next(self.these([letter_id]), None)

    def these(self, ids: Sequence[int]) -> Iterator[DeadLetterView]:
        for batch in self.batches(ids):
            yield from self._read(self._of(Selection(ids=tuple(batch)), dead_letters).order_by(_id))

    def batches(self, ids: Sequence[int]) -> Iterator[list[int]]:
        return in_batches(self._database, ids, _id)

    def walk(self, chosen: Selection) -> Iterator[DeadLetterView]:
        for page in pages(self._database, self._of(chosen, _id), _KEYS, _id):
            yield from self.these([row.id for row in page])

    def count(self, chosen: Selection) -> int:
        return int(self._database.read(self._of(chosen, sa.func.count()))[0][0])

    def last(self) -> int:
        """Return the id of the newest letter, 0 where there is none."""
        return self._database.read(self._of(Selection(), sa.func.max(_id)))[0][0] or 0

    def in_order(self, chosen: Selection) -> list[int]:
        """Return the ids in the order in which the commands were first tried."""
        columns = _id, _ORIGIN, dead_letters.c.attempts, dead_letters.c.died_at
        letters = chain.from_iterable(pages(self._database, self._of(chosen, *columns), _KEYS, _id))
        places = sorted((_place(letter.origin, letter), letter.id) for letter in letters)
        return [letter_id for _, letter_id in places]

    def _of(self, chosen: Selection, *columns: Any) -> sa.Select[Any]:
        conditions = chosen.conditions(self._component, self._database.engine.dialect)
        return sa.select(*columns).select_from(dead_letters).where(*conditions)

    def _read(self, query: sa.Select[Any]) -> Letters:
        return [view(row) for row in self._database.read(query)]


def origin(letter: DeadLetterView) -> str:
    """Return the place of the letter's command in the order, for a header of what is sent again."""
    headers = letter.properties.get("headers")
    header = headers.get(ORIGIN_HEADER) if isinstance(headers, dict) else None
    time, letter_id = _place(header, letter)
    return f"{time.isoformat()} {letter_id}"


def _place(header: object, letter: Any) -> tuple[datetime, int]:
    """Return its place among commands: by its first attempt, and by the first of its letters."""
    time, _, number = str(header).partition(" ")
    for text, place in ((time, number), *((attempt, "") for attempt in letter.attempts[:1])):
        try:
            first = datetime.fromisoformat(text)
            place_id = int(place or letter.id)
        except ValueError:  # a sender can write anything into a header
            continue
        if first.tzinfo:
            return first, place_id
    return letter.died_at, letter.id


def bites(database: Database, component: str, chosen: Selection) -> Iterator[int]:
    """Remove these letters; give how many went in each transaction.

    Each looks at one page of the table, a smaller one after it was too slow for the deadline.
    Raises a `PersistenceError`; what was committed by then is gone.
    """
    conditions = chosen.conditions(component, database.engine.dialect)
    size, last = PURGED_PAGE, 0
    while ids := database.read(sa.select(_id).where(_id > last).order_by(_id).limit(size)):
        of_page = dead_letters.delete().where(_id.between(ids[0].id, ids[-1].id), *conditions)
        try:
            yield database.write(of_page)
            last = ids[-1].id
        except TooSlow:
            if (size := size // 4) == 0:
                raise


def import_letters(
    database: Database, component: str, letters: Iterable[DeadLetterView]
) -> tuple[int, int]:
    """Store the letters that are not there yet, each under a new id; return how many, of how many.

    A letter is there where one of the component died at the same moment with the same body. One
    import works at a time.
    """
    stored = seen = 0
    remaining = iter(letters)
    with driver_errors(), database.autocommit_connection() as connection:
        turn = lock(database, connection, f"{component} import")
        turn.acquire(wait=True)
        try:
            while batch := list(islice(remaining, 200)):
                with database.engine.begin() as writing:
                    stored += sum(_store_if_new(writing, component, letter) for letter in batch)
                seen += len(batch)
        finally:
            turn.release()
    return stored, seen


def _store_if_new(connection: sa.Connection, component: str, letter: DeadLetterView) -> bool:
    names = {column.name for column in dead_letters.c} - {"id", "component", "fingerprint"}
    row = {name: getattr(letter, name) for name in names} | words(letter) | {"component": component}
    identity = "component", "died_at", "kind", "command_id", "body"
    same = sa.select(_id).where(*(dead_letters.c[name] == row[name] for name in identity)).limit(1)
    if connection.execute(same).first():
        return False
    connection.execute(dead_letters.insert(), row)
    return True
