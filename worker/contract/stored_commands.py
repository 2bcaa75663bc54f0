"""Finds stored commands that the current schemas cannot decode (`catalog check --live`)."""

from collections import Counter

from persistence.engine.database import Database
from persistence.messages.outbox import StoredCommand
from persistence.operations.commands import sent_again
from schemas.errors import Undecodable
from worker.amqp.wire import from_store
from worker.component import Component
from worker.consumer.decoding import Decoder
from worker.relay.unsendable import SENT_AS


def unreadable(component: Component, database: Database) -> Counter[str]:
    """Return of which commands today's schemas cannot read how many, and why."""
    reader = Decoder(component.codec, component.settings.max_message_bytes)
    # What was no command when it came cannot have become one less readable.
    never_read = {"malformed", "unknown-type", "invalid", "too-large", "command-id-reused"}
    counts: Counter[str] = Counter()
    for row in sent_again(database, component.settings.component_name):
        is_whole = row.body_bytes is None or row.body_bytes == len(row.body)
        if not is_whole or row.kind in never_read or SENT_AS in row.properties:
            continue
        message = from_store(StoredCommand(row.body, row.properties))
        fault = reader.decode(message).fault
        if isinstance(fault, Undecodable):
            place = "retries" if row.kind is None else "dead letters"
            which, version = message.type or "no type", message.headers.get("schema-version", 1)
            counts[f"{place} of {which} version {version} cannot be read: {fault.reason}"] += 1
    return counts
