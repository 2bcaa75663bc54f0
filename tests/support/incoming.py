"""Insert incoming commands by SQL, as a program in any language does."""

import json
from collections.abc import Iterable

from sqlalchemy import NullPool, create_engine, text

from tests.support.foreign import SentCommand
from tests.support.system import System

INSERT = text(
    "INSERT INTO incoming_commands (component, type, body, headers)"
    " VALUES (:component, :type, :body, :headers)"
)


def row_of(system: System, command: SentCommand, **columns: object) -> dict[str, object]:
    """Return the parameters of `INSERT` for a command; `columns` replaces some of them."""
    headers = command.properties.get("headers")
    row = {
        "component": system.name,
        "type": command.type,
        "body": json.dumps(command.body),
        "headers": headers and json.dumps(headers),
    }
    return row | columns


def insert_rows(system: System, rows: Iterable[dict[str, object]]) -> None:
    """Commit rows in one transaction."""
    with create_engine(system.database_url, poolclass=NullPool).begin() as connection:
        connection.execute(INSERT, list(rows))


def insert(system: System, commands: Iterable[SentCommand]) -> None:
    """Commit commands in one transaction."""
    insert_rows(system, (row_of(system, command) for command in commands))
