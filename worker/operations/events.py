"""Listens to a component's events and outcomes, filters them, and converts them for display."""

from collections.abc import Callable, Collection, Mapping, Sequence
from typing import Any

from domain.ids import AggregateId
from persistence.inbox.encoding import Subject
from persistence.inbox.history import HistoryReader
from persistence.stored_messages import OutgoingMessage
from schemas.codec import uuid_or_none
from worker.amqp.broker import Broker
from worker.amqp.intake import listen_to_exchange
from worker.amqp.wire import CAUSATION_HEADER, ReceivedMessage, to_storable_text
from worker.operations.correlation import is_same_correlation_id
from worker.operations.drafts import parse_json_or_keep_text
from worker.runtime.showing import json_text
from worker.settings import Settings

# Every event has these fields, so a summary leaves them out.
COMMON_EVENT_FIELDS = ("event_id", "command_id", "timestamp")

# An event that was received from the broker or read from a table.
ReceivedOrStoredEvent = ReceivedMessage | OutgoingMessage


def listen_to_events(
    broker: Broker,
    settings: Settings,
    event_types: Collection[str],
    on_event: Callable[[ReceivedMessage], None],
) -> None:
    """Call back during polls for each event that the component publishes.

    `event_types` is needed only for a foreign exchange.
    """
    if settings.declare_event_exchange:
        listen_to_exchange(broker, settings.event_exchange, on_event)
        return

    def on_message(message: ReceivedMessage) -> None:
        if message.app_id == settings.component_name:
            on_event(message)

    # A foreign exchange may route by key, and also carries the events of others.
    listen_to_exchange(broker, settings.event_exchange, on_message, event_types)


def event_matches_filters(
    event: ReceivedOrStoredEvent,
    types: Collection[str],
    aggregate: AggregateId | None,
    correlation: str | None,
    aggregate_type: str | None = None,
    subject: Subject | None = None,
) -> bool:
    """Return whether an event passes the filters for type, aggregate and correlation id.

    A filter that is None, or an empty list of types, lets every event pass. `subject` is the
    aggregate of an outcome that does not name one, such as a rejection.
    """
    if types and event.type not in types:
        return False
    named = event.headers.get("aggregate-type"), event.headers.get("aggregate-id")
    own_type, own_id = subject or named
    if aggregate is not None and own_id != str(aggregate):
        return False
    if aggregate_type is not None and own_type != aggregate_type:
        return False
    return correlation is None or is_same_correlation_id(event.correlation_id, correlation)


def find_subjects_of_outcomes(
    inbox: HistoryReader, events: Sequence[ReceivedOrStoredEvent]
) -> list[Subject | None]:
    """Return for each event that names no aggregate that of its command, and else None."""
    command_ids = [
        None
        if "aggregate-id" in event.headers
        else uuid_or_none(event.headers.get(CAUSATION_HEADER))
        for event in events
    ]
    wanted_ids = [command_id for command_id in command_ids if command_id]
    subjects = inbox.subjects_of(wanted_ids) if wanted_ids else {}
    return [subjects.get(command_id) if command_id else None for command_id in command_ids]


def describe_message(event: ReceivedOrStoredEvent) -> dict[str, Any]:
    """Return an event or an outcome as a dict for display, with its body parsed.

    JSON keys:
        type (string or null): The message type.
        message_id (string or null): The id of the message.
        correlation_id (string or null): Its AMQP property `correlation_id`.
        headers (object): Its headers, by name.
        body (any): Its parsed body, or the text of a body that is not JSON.
    """
    return {
        "type": event.type,
        "message_id": event.message_id,
        "correlation_id": event.correlation_id,
        "headers": {to_storable_text(name): value for name, value in event.headers.items()},
        "body": parse_json_or_keep_text(event.body),
    }


def summarise_event_body(body: object, headers: Mapping[str, object]) -> list[tuple[str, str]]:
    """Return the name and the text of each field that is specific to an event.

    The values are text because JavaScript would round an integer above 2**53. A body that is not
    a JSON object becomes one field without a name, and a missing body none.
    """
    if body is None:
        return []
    if not isinstance(body, dict):
        return [("", json_text(body))]
    fields = []
    for name, value in body.items():
        text = value if isinstance(value, str) else json_text(value)
        if name not in COMMON_EVENT_FIELDS and not _repeats_aggregate_id(name, value, headers):
            fields.append((name, text))
    return fields


def _repeats_aggregate_id(name: str, value: object, headers: Mapping[str, object]) -> bool:
    """Tell whether a field is the aggregate's own id. Order 7 may also have a quantity of 7."""
    if str(value) != headers.get("aggregate-id"):
        return False
    return isinstance(value, str) or name in ("id", f"{headers.get('aggregate-type')}_id")
