"""Apply batches of commands to a real database, without a broker or a consumer loop."""

import json
from collections import Counter
from typing import Any
from uuid import UUID, uuid4

from domain.exceptions import DomainError
from domain.messages import Command
from persistence.batches.batch import Batch
from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import ALL_DEAD_LETTERS
from persistence.dead_letters.store import DeadLetterView
from persistence.engine.database import Database
from persistence.engine.errors import DatabaseUnavailable
from persistence.tables import inbox, outbox
from tests.sample.thing_table import things
from tests.support.component import Sabotage, component, rows
from tests.support.messages import CREATE, UPDATE, create, read, update
from tests.support.retrying import make_due, read_due
from worker.processing.decoding import DecodedMessage
from worker.processing.processor import Processor


class Bug(Exception):
    pass


class NotToday(DomainError):
    code = "not-today"


class BatchHarness:
    """A batch processor on a real database, with methods to inspect its tables."""

    def __init__(self, database: Database) -> None:
        self.database = database
        self.processor = Processor(component(database))

    def sabotage(self, sabotage: Sabotage, **settings: Any) -> None:
        """Have this called once a command has been saved; it may raise."""
        self.processor = Processor(component(self.database, sabotage, **settings))

    def apply(self, *batch: DecodedMessage) -> Counter[str]:
        return self.processor.apply(batch).counts

    def thing(self) -> UUID:
        """Create a thing and forget about the messages of its creation."""
        thing_id = uuid4()
        self.apply(read(CREATE, create(thing_id)))
        self.forget(outbox)
        return thing_id

    def forget(self, table: Any) -> None:
        with self.database.engine.begin() as connection:
            connection.execute(table.delete())

    def value(self, thing_id: UUID) -> tuple[str | None, int] | None:
        """Return value and version of a thing, or None."""
        found = [row for row in rows(self.database, things) if row["id"] == thing_id]
        return (found[0]["value"], found[0]["version"]) if found else None

    def known(self, received: DecodedMessage) -> dict[str, Any] | None:
        """Return the command's inbox row, or None."""
        found = [
            row for row in rows(self.database, inbox) if row["command_id"] == received.command_id
        ]
        return found[0] if found else None

    def status(self, received: DecodedMessage) -> str | None:
        known = self.known(received)
        return known and known["status"]

    def sent(self) -> list[tuple[str | None, str]]:
        """Return (reply_to, type) of what waits to be published."""
        return [(row["reply_to"], row["type"]) for row in rows(self.database, outbox)]

    def bodies(self) -> list[dict[str, Any]]:
        return [json.loads(row["body"]) for row in rows(self.database, outbox)]

    def letter(self) -> DeadLetterView:
        (letter,) = DeadLetterReader(self.database, "tests").newest(ALL_DEAD_LETTERS, 10)
        return letter

    def next_attempt(self) -> DecodedMessage:
        """Let the time of the one waiting command have come, and read it as a consumer does."""
        make_due(self.database)
        (received,) = read_due(self.database)
        return received


def failing(*values: str) -> Sabotage:
    """Fail for updates to these values, after the change was saved."""

    def sabotage(command: Command) -> None:
        if getattr(command, "value", None) in values:
            raise Bug(f"cannot stand {command.value}")

    return sabotage


def waiting(world: BatchHarness, **properties: Any) -> DecodedMessage:
    """Return a command that has failed once and whose next attempt will succeed."""
    received = read(UPDATE, update(world.thing(), "bug"), **properties)
    world.sabotage(failing("bug"))
    assert world.apply(received) == {"retrying": 1}
    world.sabotage(failing())
    return received


def unwritable(batch: Batch) -> None:
    raise DatabaseUnavailable("gone")


def copy(received: DecodedMessage, **properties: Any) -> DecodedMessage:
    """Return a duplicate of the command, as if it were sent again."""
    return read(UPDATE, received.message.body, **properties)
