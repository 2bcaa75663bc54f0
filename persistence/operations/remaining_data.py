"""Finds the stored data that still belongs to an aggregate that is to be removed."""

from collections.abc import Collection, Sequence

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.errors import translate_driver_errors
from persistence.schema.inspection import is_missing_sqlite_file
from persistence.tables import dead_letters, outbox, retries


def describe_remaining_aggregate_data(
    database: Database, tables: Sequence[sa.Table], types: Collection[str]
) -> list[str]:
    """List the kinds of data still stored for an aggregate type, such as "rows in orders".

    Args:
        database: The database to search.
        tables: The aggregate's tables.
        types: The message types of its commands and events.
    """
    if is_missing_sqlite_file(database):
        return []
    type_property = retries.c.properties["type"].as_string()
    type_header = retries.c.properties["headers", "type"].as_string()
    has_waiting_type = sa.or_(type_property.in_(types), type_header.in_(types))
    searches: list[tuple[sa.Table, str, sa.ColumnElement[bool]]] = [
        *((table, f"rows in {table.name}", sa.literal(True)) for table in tables),
        (outbox, "events that are not published yet", outbox.c.type.in_(types)),
        (retries, "commands that wait to be tried again", has_waiting_type),
        (dead_letters, "dead letters", dead_letters.c.type.in_(types)),
    ]
    found = []
    with translate_driver_errors(), database.engine.connect() as connection:
        existing_tables = sa.inspect(connection).get_table_names()
        for table, description, condition in searches:
            has_row = sa.select(sa.select(table).where(condition).exists())
            if table.name in existing_tables and connection.scalar(has_row):
                found.append(description)
    return found
