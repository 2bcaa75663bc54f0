"""Finds the stored data that still belongs to an aggregate that is to be removed."""

from collections.abc import Collection, Sequence
from typing import Any

import sqlalchemy as sa

from persistence.dead_letters.reader import select_dead_letters_of_types
from persistence.engine.database import Database
from persistence.engine.errors import translate_driver_errors
from persistence.incoming.status import select_incoming_of_types
from persistence.outbox.reader import select_unsent_of_types
from persistence.schema.inspection import has_table, is_file_or_schema_missing
from persistence.waiting.reports.reader import select_waiting_of_types


def describe_remaining_aggregate_data(
    database: Database, tables: Sequence[sa.Table], types: Collection[str]
) -> list[str]:
    """List the kinds of data still stored for an aggregate type, such as "rows in orders".

    Args:
        database: The database to search.
        tables: The aggregate's tables.
        types: The message types of its commands and events.
    """
    if is_file_or_schema_missing(database):
        return []
    searches: dict[str, sa.Select[Any]] = {
        **{f"rows in {table.name}": sa.select(table) for table in tables},
        "commands that are not taken yet": select_incoming_of_types(types),
        "events that are not published yet": select_unsent_of_types(types),
        "commands that wait to be tried again": select_waiting_of_types(types),
        "dead letters": select_dead_letters_of_types(types),
    }
    found = []
    with translate_driver_errors(), database.engine.connect() as connection:
        for description, query in searches.items():
            (table,) = query.get_final_froms()
            assert isinstance(table, sa.Table)
            if has_table(connection, table) and connection.scalar(query.exists().select()):
                found.append(description)
    return found
