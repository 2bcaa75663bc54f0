"""Count which senders use which version of which command type."""

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import Row, select
from sqlalchemy.dialects import postgresql, sqlite

from persistence.engine.database import Database
from persistence.engine.purge_rules import small_table_purge_rule
from persistence.search.person_search import PersonSearch
from persistence.search.personal_data import DeletableData
from persistence.tables import senders

OVERFLOW_SENDERS_LABEL = "(others)"
UNNAMED_SENDER_LABEL = "(says no name)"

# One statement deletes all expired rows: the table is small, because a process tracks few senders.
SENDER_COUNTS_PURGE_RULE = small_table_purge_rule(senders.c.last_seen)


class _SenderCounts(DeletableData):
    """Finds the senders that match, but not the labels that stand for unnamed ones."""

    def _has_value(self, row: Row[Any], search: PersonSearch) -> bool:
        is_label = row.sender in (OVERFLOW_SENDERS_LABEL, UNNAMED_SENDER_LABEL)
        return not is_label and search.is_in_sender(row.sender)


SENDER_PERSONAL_DATA = _SenderCounts(senders)


class SenderCountKey(NamedTuple):
    """The key under which commands are counted: message type, schema version and sender's name."""

    type: str
    version: int
    sender: str


def add_sender_counts(
    database: Database, component_name: str, counts: Mapping[SenderCountKey, int], now: datetime
) -> None:
    """Add to the senders' command counts in one transaction. May raise `PersistenceError`."""
    shared_values = {"component": component_name, "first_seen": now, "last_seen": now}
    # Write the rows in a fixed order, so that two processes cannot deadlock.
    rows = [
        {**shared_values, **sender._asdict(), "commands": count}
        for sender, count in sorted(counts.items())
    ]
    dialect = postgresql if database.is_postgresql else sqlite
    insert = dialect.insert(senders)
    upsert = insert.on_conflict_do_update(
        index_elements=list(senders.primary_key),
        set_={
            "last_seen": insert.excluded.last_seen,
            "commands": senders.c.commands + insert.excluded.commands,
        },
    )
    database.write(upsert, rows)


def read_sender_counts(database: Database, component_name: str) -> Sequence[Any]:
    """Return the component's rows of the table `senders`, ordered by type, version and sender."""
    columns = [column for column in senders.c if column.name != "component"]
    query = select(*columns).where(senders.c.component == component_name)
    return database.read(query.order_by(*senders.primary_key))
