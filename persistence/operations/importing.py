"""Dead letters as people handle them: looked at in pages, thrown away, brought from elsewhere."""

from collections.abc import Iterable
from itertools import islice

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.errors import driver_errors
from persistence.engine.locks import lock
from persistence.messages.dead_letters import DeadLetterView, words
from persistence.tables import dead_letters

_id, _body = dead_letters.c.id, dead_letters.c.body


def import_letters(
    database: Database, component: str, letters: Iterable[DeadLetterView]
) -> tuple[int, int]:
    """Store the letters that are not there yet, each under a new id; return how many, of how many.

    A letter is there where one of the component died at the same moment with the same body. One
    import works at a time.
    """
    stored = seen = 0
    remaining = iter(letters)
    with driver_errors(), database.autocommit_connection() as connection:
        turn = lock(database, connection, f"{component} import")
        turn.acquire(wait=True)
        try:
            while batch := list(islice(remaining, 200)):
                with database.engine.begin() as writing:
                    stored += sum(_store_if_new(writing, component, letter) for letter in batch)
                seen += len(batch)
        finally:
            turn.release()
    return stored, seen


def _store_if_new(connection: sa.Connection, component: str, letter: DeadLetterView) -> bool:
    names = {column.name for column in dead_letters.c} - {"id", "component", "fingerprint"}
    row = {name: getattr(letter, name) for name in names} | words(letter) | {"component": component}
    identity = "component", "died_at", "kind", "command_id", "body"
    same = sa.select(_id).where(*(dead_letters.c[name] == row[name] for name in identity)).limit(1)
    if connection.execute(same).first():
        return False
    connection.execute(dead_letters.insert(), row)
    return True
