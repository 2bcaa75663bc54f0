"""Commands as people ask for them: those that wait, and what the tables know of all others."""

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import select
from sqlalchemy.dialects import postgresql, sqlite

from persistence.engine.database import Database
from persistence.relay import all_old_rows
from persistence.tables import senders

OLD_SENDERS = all_old_rows(senders.c.last_seen)  # at once: a process tells only a few apart


class Sender(NamedTuple):
    type: str
    version: int
    sender: str


def add_senders(
    database: Database, component: str, counts: Mapping[Sender, int], now: datetime
) -> None:
    """Add so many commands of each, in one transaction. Raises a `PersistenceError`."""
    seen = {"component": component, "first_seen": now, "last_seen": now}
    ordered = sorted(counts.items())  # so that two cannot deadlock
    rows = [{**seen, **sender._asdict(), "commands": commands} for sender, commands in ordered]
    insert = (postgresql if database.is_postgresql else sqlite).insert(senders)
    all_together = senders.c.commands + insert.excluded.commands
    counting = insert.on_conflict_do_update(
        index_elements=list(senders.primary_key),
        set_={"last_seen": insert.excluded.last_seen, "commands": all_together},
    )
    database.write(counting, rows)


def seen_senders(database: Database, component: str) -> Sequence[Any]:
    columns = [column for column in senders.c if column.name != "component"]
    query = select(*columns).where(senders.c.component == component)
    return database.read(query.order_by(*senders.primary_key))
