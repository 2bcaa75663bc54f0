"""Finds the stored data that still belongs to an aggregate that is to be removed."""

from collections.abc import Collection, Sequence

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.errors import driver_errors
from persistence.schema.inspection import is_no_file
from persistence.tables import dead_letters, outbox, retries


def leftovers(database: Database, tables: Sequence[sa.Table], types: Collection[str]) -> list[str]:
    """Return what is there, in words. `types`: the wire names of commands and events."""
    if is_no_file(database):
        return []
    kept = retries.c.properties
    waiting = (kept[path].as_string().in_(types) for path in ("type", ("headers", "type")))
    questions: list[tuple[sa.Table, str, sa.ColumnElement[bool]]] = [
        *((table, f"rows in {table.name}", sa.literal(True)) for table in tables),
        (outbox, "events that are not published yet", outbox.c.type.in_(types)),
        (retries, "commands that wait to be tried again", sa.or_(*waiting)),
        (dead_letters, "dead letters", dead_letters.c.type.in_(types)),
    ]
    with driver_errors(), database.engine.connect() as connection:
        existing = sa.inspect(connection).get_table_names()
        return [
            words
            for table, words, condition in questions
            if table.name in existing
            and connection.scalar(sa.select(sa.select(table).where(condition).exists()))
        ]
