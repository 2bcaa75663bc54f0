"""Commands as any other program sends them, what becomes of each, and an end for the unwanted."""

from collections.abc import Collection
from typing import Any
from uuid import UUID

from persistence.messages.outbox import OutgoingMessage
from worker.amqp.wire import Message, printable
from worker.operations.drafts import json_or_text

Event = Message | OutgoingMessage  # as the broker or a table has it


def is_of_interest(
    event: Event, types: Collection[str], aggregate: UUID | None, correlation: str | None
) -> bool:
    of_type = not types or event.type in types
    of_aggregate = aggregate is None or event.headers.get("aggregate-id") == str(aggregate)
    return of_type and of_aggregate and correlation in {None, event.correlation_id}


def content_of(event: Event) -> dict[str, Any]:
    return {
        "type": event.type,
        "message_id": event.message_id,
        "correlation_id": event.correlation_id,
        "headers": {printable(name): value for name, value in event.headers.items()},
        "body": json_or_text(event.body),
    }
