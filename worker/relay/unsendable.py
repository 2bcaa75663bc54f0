"""Turns an outbox row that cannot be published into a dead letter, and back into a row."""

import json
from typing import Any

from persistence.dead_letters.store import DEAD_LETTER_KIND_UNSENDABLE, DeadLetter
from persistence.outbox.store import OutboxRow
from persistence.stored_messages import OutgoingMessage, StoredCommand
from persistence.unit_of_work import UnitOfWork
from schemas.codec import uuid_or_none
from worker.amqp.wire import CAUSATION_HEADER, to_storable_text
from worker.component import Component
from worker.processing.log_lines import outgoing_message_log_line
from worker.runtime.logs.logger import log

# A property of the dead letter: `event` or `reply`. A command has none.
DEAD_LETTER_SENT_AS_KEY = "sent-as"


def give_up_message(component: Component, row: OutboxRow, kind: str, reason: str) -> bool:
    """Replace an event or a reply by a dead letter; return False if the row was already gone."""
    body = row.message.body.encode(errors="surrogatepass")
    dead_letter = DeadLetter(
        kind=DEAD_LETTER_KIND_UNSENDABLE,
        reason=to_storable_text(reason),
        command=StoredCommand(body, _dead_letter_properties_of_row(row, kind)),
        command_id=uuid_or_none(row.headers.get(CAUSATION_HEADER)),
        type=row.message.type,
    )
    with component.unit_of_work() as unit:
        if not unit.outbox.delete_by_ids([row.id]):
            return False
        unit.dead_letters.add(dead_letter)
        unit.commit()
    log_event = f"this {kind} cannot be sent and is set aside"
    short_reason = reason.partition(":")[0]  # The rest may contain a sender's data.
    log.error(**outgoing_message_log_line(component, row, log_event, reason=short_reason))
    return True


def return_dead_letter_to_outbox(
    unit: UnitOfWork, type: str, body: bytes, properties: dict[str, Any]
) -> None:
    """Put an event or reply that became an unsendable dead letter back into the outbox."""
    message = OutgoingMessage.from_stored({**properties, "type": type, "body": body.decode()})
    aggregate_id = uuid_or_none(properties["aggregate_id"])
    unit.outbox.add(message, reply_to=properties["reply_to"], aggregate_id=aggregate_id)


def _dead_letter_properties_of_row(row: OutboxRow, kind: str) -> dict[str, Any]:
    message = row.message
    properties = {DEAD_LETTER_SENT_AS_KEY: kind, **message._asdict(), "reply_to": row.reply_to}
    properties["aggregate_id"] = row.aggregate_id and str(row.aggregate_id)
    del properties["type"], properties["body"]  # A dead letter has columns for them.
    try:
        json.dumps(message.headers, allow_nan=False)
    except (ValueError, RecursionError):  # JSON cannot express them, such as an infinite number.
        properties["headers"] = to_storable_text(message.headers)
    return properties
