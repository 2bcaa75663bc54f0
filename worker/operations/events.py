"""Functions that filter event and outcome messages, and convert them to dicts for display."""

from collections.abc import Collection
from typing import Any

from domain.ids import AggregateId
from persistence.stored_messages import OutgoingMessage
from worker.amqp.wire import ReceivedMessage, to_storable_text
from worker.operations.drafts import parse_json_or_keep_text

# An event that was received from the broker or read from a table.
ReceivedOrStoredEvent = ReceivedMessage | OutgoingMessage


def event_matches_filters(
    event: ReceivedOrStoredEvent,
    types: Collection[str],
    aggregate: AggregateId | None,
    correlation: str | None,
    aggregate_type: str | None = None,
) -> bool:
    """Return whether an event passes the filters for type, aggregate and correlation id.

    A filter that is None, or an empty list of types, lets every event pass.
    """
    if types and event.type not in types:
        return False
    if aggregate is not None and event.headers.get("aggregate-id") != str(aggregate):
        return False
    if aggregate_type is not None and event.headers.get("aggregate-type") != aggregate_type:
        return False
    return correlation is None or correlation == event.correlation_id


def describe_message(event: ReceivedOrStoredEvent) -> dict[str, Any]:
    """Return an event or an outcome as a dict for display, with its body parsed."""
    return {
        "type": event.type,
        "message_id": event.message_id,
        "correlation_id": event.correlation_id,
        "headers": {to_storable_text(name): value for name, value in event.headers.items()},
        "body": parse_json_or_keep_text(event.body),
    }
