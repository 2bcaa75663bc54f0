"""What the database server says of itself, and what waits for the component.

Every function here may raise a `PersistenceError`.
"""

from collections import Counter, defaultdict
from datetime import timedelta
from typing import Any

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.operations.groups import by_another_index
from persistence.tables import dead_letters, inbox

PAST = 100_000  # rows of a table, the latest, that tell of the past
ENDED, DIED = (inbox.c.recorded_at, inbox.c.status), (dead_letters.c.died_at, dead_letters.c.kind)


def past(
    database: Database, component: str, of: tuple[Any, Any], step: float, steps: int
) -> dict[int, Counter[str]]:
    """Count what `ENDED` or `DIED` so many steps ago, by status (`retrying`, too) or kind."""
    (time, kind), now = of, database.now()
    of_component = by_another_index(database.engine.dialect, time.table.c.component) == component
    lately = of_component, time > now - timedelta(seconds=step * steps)
    latest = sa.select(time, kind).where(*lately).order_by(time.desc()).limit(PAST).subquery().c
    ago = sa.func.floor((now.timestamp() - sa.extract("epoch", latest[0])) / step)
    counted: dict[int, Counter[str]] = defaultdict(Counter)
    counts = sa.select(ago, latest[1], sa.func.count()).group_by(ago, latest[1])
    for place, name, count in map(tuple, database.read(counts)):
        counted[min(max(int(place), 0), steps - 1)][name] += count
    return counted
