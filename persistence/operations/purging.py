"""Dead letters as people handle them: looked at in pages, thrown away, brought from elsewhere."""

from collections.abc import Iterator

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.errors import TooSlow
from persistence.operations.groups import Selection
from persistence.tables import dead_letters

PURGED_PAGE = 2000  # letters looked at in one transaction of a purge

_id, _body = dead_letters.c.id, dead_letters.c.body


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
