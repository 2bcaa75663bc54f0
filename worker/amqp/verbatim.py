"""Stores the properties of a callback's messages in AMQP's own encoding.

JSON would change the bytes, decimals and times in headers. A copy as JSON values stands beside
that encoding, for operators and for `forget`.
"""

from base64 import b64decode, b64encode
from copy import copy
from dataclasses import replace
from typing import Any, NamedTuple

from pika import BasicProperties, DeliveryMode

from persistence.waiting.encoding import encode_headers
from schemas.envelope import Envelope
from schemas.raw_message import RawMessage
from worker.amqp.foreign_events import is_broker_header, raw_message_of, to_json_object
from worker.amqp.pika_patches import keeps_floats
from worker.amqp.wire import AmqpMessage, ReceivedMessage

ENCODED_PROPERTY = "encoded"  # among the stored properties of a publication
_PROPERTY_NAMES = tuple(vars(BasicProperties()))


class _EncodedProperties(BasicProperties):
    """Sends stored bytes. pika would encode some of the decoded values differently."""

    def __init__(self, text: str) -> None:
        super().__init__(message_id=_decode(text).message_id)
        self._encoded = b64decode(text)

    def encode(self) -> list[bytes]:
        return [self._encoded]


def _encode(properties: BasicProperties) -> str:
    return b64encode(b"".join(properties.encode())).decode()


def _decode(text: str) -> BasicProperties:
    decoded = BasicProperties()
    with keeps_floats.set(True):
        decoded.decode(b64decode(text))
    return build_properties(vars(decoded))  # without the attributes that our patch adds


def build_properties(values: dict[str, Any]) -> BasicProperties:
    """Return pika's properties with those of the values that it knows."""
    return BasicProperties(**{name: values.get(name) for name in _PROPERTY_NAMES})


def _as_json(properties: BasicProperties) -> dict[str, Any]:
    values = {name: getattr(properties, name) for name in _PROPERTY_NAMES}
    return to_json_object({name: value for name, value in values.items() if value is not None})


# Deliveries


class KeptDelivery(NamedTuple):
    """A message as the broker has delivered it, and whether that was not the first time."""

    message: AmqpMessage
    is_redelivered: bool


def keep_delivery(
    event: ReceivedMessage, properties: BasicProperties, *, is_redelivered: bool
) -> ReceivedMessage:
    """Add to a foreign event what its stored form lacks."""
    arrived = vars(properties).get("wire_bytes")
    text = b64encode(arrived).decode() if arrived else _encode(properties)
    notes = encode_headers(delivery={"properties": text, "redelivered": is_redelivered})
    headers = to_json_object(properties.headers or {})
    if lost := {name: each for name, each in headers.items() if event.headers.get(name) != each}:
        notes |= encode_headers(other_headers=lost)
    return event._replace(headers=event.headers | notes)


def properties_of(envelope: Envelope) -> BasicProperties:
    return build_properties(vars(envelope) | {"headers": dict(envelope.headers) or None})


def kept_delivery(event: ReceivedMessage) -> KeptDelivery:
    """Return the delivery of an event. One that was stored without it gets what its JSON has."""
    raw = raw_message_of(event)
    delivery = event.retry_headers.delivery
    text = delivery.get("properties") or _encode(properties_of(raw))
    message = AmqpMessage(raw.exchange, raw.routing_key, event.body, _decode(text))
    return KeptDelivery(message, bool(delivery.get("redelivered")))


def to_raw_message(message: AmqpMessage) -> RawMessage:
    """Return a message for a callback's `key` and `id`. Each of its deliveries gives the same."""
    values = _as_json(message.properties)
    headers = {
        name: value
        for name, value in values.pop("headers", {}).items()
        if name == "x-death" or not is_broker_header(name)
    }
    raw = RawMessage(exchange=message.exchange, routing_key=message.routing_key, body=message.body)
    return replace(
        raw, headers=headers, **{name: values[name] for name in values.keys() & vars(raw)}
    )


# Publications


def to_stored_properties(properties: BasicProperties) -> dict[str, Any]:
    """Return the properties of a callback's publication, which is persistent by default."""
    persistent = copy(properties)
    persistent.delivery_mode = properties.delivery_mode or DeliveryMode.Persistent.value
    return _as_json(persistent) | {ENCODED_PROPERTY: _encode(persistent)}


def from_stored_properties(stored: dict[str, Any], app_id: str) -> BasicProperties:
    """Build the AMQP properties of any publication."""
    if ENCODED_PROPERTY in stored:
        return _EncodedProperties(stored[ENCODED_PROPERTY])
    return BasicProperties(delivery_mode=DeliveryMode.Persistent, app_id=app_id, **stored)


def with_correlation_id(stored: dict[str, Any], correlation_id: str) -> dict[str, Any]:
    """Return the stored properties of any publication, with another `correlation_id`."""
    if ENCODED_PROPERTY not in stored:
        return stored | {"correlation_id": correlation_id}
    properties = _decode(stored[ENCODED_PROPERTY])
    properties.correlation_id = correlation_id
    return to_stored_properties(properties)
