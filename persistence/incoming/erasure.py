"""Finds and deletes the incoming commands with personal data, for `worker forget`."""

import json
from collections.abc import Iterable
from contextlib import suppress

from persistence.engine.database import Database
from persistence.incoming.rows import IncomingRow
from persistence.search.person_search import PersonSearch
from persistence.tables import incoming_commands
from persistence.waiting.encoding import without_origin

INCOMING_TABLE_NAME = incoming_commands.name


def is_row_of_person(row: IncomingRow, search: PersonSearch) -> bool:
    """Tell whether a row mentions the person in its type, its body or its headers."""
    if not search.may_be_in(row.type, row.body, row.headers):
        return False
    properties = {"type": row.type.decode(errors="replace")}
    with suppress(ValueError, RecursionError):
        headers = json.loads(row.headers or b"{}")
        if isinstance(headers, dict):
            headers = without_origin(headers)
        return search.is_in_message(row.body, {**properties, "headers": headers})
    return search.is_in_message(row.body, properties) or search.is_in_document(row.headers or b"")


def delete_incoming_rows(database: Database, row_ids: Iterable[int]) -> None:
    """Delete rows. For one that a consumer is settling, wait until its transaction has ended."""
    # One at a time, so that no lock is held while waiting. The newest go first, so that a consumer
    # applies no command without the earlier ones.
    for row_id in sorted(row_ids, reverse=True):
        database.write(incoming_commands.delete().where(incoming_commands.c.id == row_id))
