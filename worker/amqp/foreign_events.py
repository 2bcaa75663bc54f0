"""Gives the message of a foreign event the form in which it is stored, and reads its envelope."""

import re
from collections.abc import Mapping
from math import isfinite
from typing import Any

from persistence.waiting.encoding import encode_headers, is_retry_header
from persistence.waiting.kinds import FromEvent
from schemas.envelope import Envelope
from schemas.raw_message import RawMessage
from worker.amqp.wire import (
    ReceivedMessage,
    message_from_stored_command,
    to_storable_scalar,
    to_storable_text,
)

_MAX_HEADER_DEPTH = 10  # A table or an array that is nested deeper becomes text.
_MAX_HEADER_TEXT_BYTES = 2**20  # more than a frame holds, so that no text is cut off

# The headers in which the broker records the way of one copy of a message.
_BROKER_HEADER_PATTERN = re.compile(
    r"x-(delivery-count|acquired-count|death|(first|last)-death-.*|received-from"
    r"|shovelled(-timestamp)?|opt-(rabbitmq|shovel).*|stream-offset|invalid-headers)",
    re.DOTALL,
)


def as_foreign_event(
    message: ReceivedMessage,
    exchange: str,
    routing_key: str,
    queue: str | None = None,
    priority: int | None = None,
) -> ReceivedMessage:
    """Return an event as its dead letter would hold it, with our headers that name its origin.

    The `reply_to` becomes one of these headers: the publisher of an event gets no outcome. `queue`
    is the foreign queue that has delivered it, if any.
    """
    headers = _published_headers(message.headers)
    origin = FromEvent(to_storable_text(exchange), to_storable_text(routing_key), queue)
    # It is internal, so that nothing is published if it becomes a dead letter.
    headers |= encode_headers(origin=origin, is_foreign_event=True, is_internal=True)
    if message.reply_to:
        headers |= encode_headers(published_reply_to=message.reply_to)
    if priority is not None:
        headers |= encode_headers(published_priority=priority)
    event = message._replace(headers=headers, reply_to=None, is_stored=True)
    return message_from_stored_command(event.to_stored_command())._replace(size=message.size)


def published_type(event: ReceivedMessage) -> str | None:
    """Return the type that the publisher has given an event, also after `with_type`."""
    type_ = event.retry_headers.published_type(event.type)
    return type_ if isinstance(type_, str) else None


def with_type(event: ReceivedMessage, type_: str | None) -> ReceivedMessage:
    """Give an event the type under which its dead letter is listed, and keep the publisher's."""
    if type_ == event.type:
        return event
    headers = event.headers | encode_headers(published_type=published_type(event))
    return event._replace(type=type_, headers=headers)


def envelope_of(event: ReceivedMessage) -> Envelope:
    """Return the envelope of an event, with a copy of its headers."""
    origin = event.origin
    assert isinstance(origin, FromEvent)
    return Envelope(
        exchange=origin.exchange,
        routing_key=origin.routing_key,
        type=published_type(event),
        message_id=event.message_id,
        correlation_id=event.correlation_id,
        timestamp=event.timestamp,
        headers=_published_headers(event.headers),
    )


def raw_message_of(event: ReceivedMessage) -> RawMessage:
    """Return the envelope of an event with its body and its remaining properties."""
    return RawMessage(
        **vars(envelope_of(event)),
        body=event.body,
        content_type=event.content_type,
        content_encoding=event.content_encoding,
        reply_to=event.retry_headers.published_reply_to,
        app_id=event.app_id,
        priority=event.retry_headers.published_priority,
        user_id=event.user_id,
    )


def is_broker_header(name: str) -> bool:
    return bool(_BROKER_HEADER_PATTERN.fullmatch(name))


def _published_headers(headers: Mapping[str, Any]) -> dict[str, Any]:
    return {
        name: value
        for name, value in to_json_object(headers).items()
        if not (is_retry_header(name) or is_broker_header(name))
    }


def to_json_object(table: Mapping[Any, Any], depth: int = _MAX_HEADER_DEPTH) -> dict[str, Any]:
    """Return a table of AMQP as JSON values. Bytes, decimals and times become text."""
    return {to_storable_text(name): _to_json_value(value, depth) for name, value in table.items()}


def _to_json_value(value: object, depth: int) -> object:
    if isinstance(value, dict) and depth:
        return to_json_object(value, depth - 1)
    if isinstance(value, list) and depth:
        return [_to_json_value(item, depth - 1) for item in value]
    if isinstance(value, float):
        return value if isfinite(value) else str(value)
    if value is None or isinstance(value, int):
        return to_storable_scalar(value)
    return to_storable_text(value, _MAX_HEADER_TEXT_BYTES)
