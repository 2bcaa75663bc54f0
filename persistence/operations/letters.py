"""Dead letters as people handle them: looked at in pages, thrown away, brought from elsewhere."""

from collections.abc import Iterator, Sequence
from datetime import datetime
from itertools import chain
from typing import Any

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.messages.dead_letters import MAX_BODY_BYTES, DeadLetterView, view
from persistence.messages.outbox import ORIGIN_HEADER
from persistence.operations.groups import Selection
from persistence.operations.paging import in_batches, pages
from persistence.tables import dead_letters

_KEYS = 5000  # letters of which only the place in the order is read at a time

_id, _body = dead_letters.c.id, dead_letters.c.body
_glimpse = sa.func.substr(_body, 1, MAX_BODY_BYTES, type_=sa.LargeBinary).label("body")
_IN_LISTS = [_glimpse if column.name == "body" else column for column in dead_letters.c]
_ORIGIN = dead_letters.c.properties[("headers", ORIGIN_HEADER)].as_string().label("origin")
Letters = list[DeadLetterView]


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


from persistence.operations.paging import BATCH_BYTES as BATCH_BYTES  # noqa  TEMPORARY
from persistence.operations.paging import PAGE as PAGE  # noqa  TEMPORARY
from persistence.operations.purging import PURGED_PAGE as PURGED_PAGE  # noqa  TEMPORARY
from persistence.operations.purging import bites as bites  # noqa  TEMPORARY
from persistence.operations.importing import import_letters as import_letters  # noqa  TEMPORARY
from persistence.operations.paging import in_batches as in_batches  # noqa  TEMPORARY
from persistence.operations.paging import pages as pages  # noqa  TEMPORARY
