"""Counts and searches the unsent messages, for operators and tests."""

from persistence.engine.database import Database
from persistence.stored_messages import OutgoingMessage
from persistence.tables import outbox


def read_whole_outbox(database: Database) -> list[OutgoingMessage]:
    """Return every unsent message, the oldest first. Only for the database of a test."""
    rows = database.read(outbox.select().order_by(outbox.c.id))
    return [OutgoingMessage.from_stored(row._asdict()) for row in rows]
