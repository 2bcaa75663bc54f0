"""Store dead letters that were exported earlier, or from another database."""

from collections.abc import Iterable
from itertools import islice

import sqlalchemy as sa

from persistence.dead_letters.store import DeadLetterView, masked_dead_letter_columns
from persistence.engine.database import Database
from persistence.engine.errors import translate_driver_errors
from persistence.engine.process_locks import create_inter_process_lock
from persistence.tables import dead_letters

LETTERS_PER_IMPORT_TRANSACTION = 200

_IMPORTED_DEAD_LETTER_COLUMNS = {column.name for column in dead_letters.c} - {
    "id",
    "component",
    "fingerprint",
}
_DUPLICATE_KEY_COLUMNS = ("component", "died_at", "kind", "command_id", "body")


def import_dead_letters(
    database: Database, component: str, letters: Iterable[DeadLetterView]
) -> tuple[int, int]:
    """Store dead letters under new ids, and skip those that are already stored.

    A dead letter is already stored if the component has one with the same time, kind,
    `command_id` and body. Imports of one component wait for each other.

    A dead letter keeps its original age, so `DEAD_LETTER_RETENTION_DAYS` may have it deleted soon
    after the import.

    Import only dead letters that you trust, because a replay relies on their headers. With
    `retry-cause` or `retry-schedule`, a command counts as the component's own: it may be internal,
    and `ALLOWED_SENDERS` does not apply. With `retry-event`, `retry-exchange` and
    `retry-routing-key`, the body is replayed as a subscribed event.

    Args:
        database: The component's database.
        component: The component's name.
        letters: The dead letters, for example from `from_json_line`.

    Returns:
        The number of dead letters that were stored, and the number that were given.

    Raises:
        PersistenceError: The database failed. It is safe to repeat the import.
    """
    stored_count = 0
    given_count = 0
    remaining = iter(letters)
    with translate_driver_errors(), database.autocommit_connection() as lock_connection:
        import_lock = create_inter_process_lock(database, lock_connection, f"{component} import")
        import_lock.acquire(wait=True)
        try:
            while batch := list(islice(remaining, LETTERS_PER_IMPORT_TRANSACTION)):
                with database.engine.begin() as connection:
                    for letter in batch:
                        stored_count += _insert_dead_letter_if_new(connection, component, letter)
                given_count += len(batch)
        finally:
            import_lock.release()
    return stored_count, given_count


def _insert_dead_letter_if_new(
    connection: sa.Connection, component_name: str, letter: DeadLetterView
) -> bool:
    """Insert a dead letter unless it is a duplicate. Return whether it was inserted."""
    row = {name: getattr(letter, name) for name in _IMPORTED_DEAD_LETTER_COLUMNS}
    row.update(masked_dead_letter_columns(letter), component=component_name)
    is_duplicate = [dead_letters.c[name] == row[name] for name in _DUPLICATE_KEY_COLUMNS]
    if connection.execute(sa.select(dead_letters.c.id).where(*is_duplicate).limit(1)).first():
        return False
    connection.execute(dead_letters.insert(), row)
    return True
