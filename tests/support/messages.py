"""Build command messages as a sender would publish them."""

import json
from functools import cache
from typing import Any
from uuid import UUID, uuid4

from pika import BasicProperties

from schemas.codec import MessageCodec
from tests.sample.things import THING
from worker.amqp.wire import ReceivedMessage, message_from_pika
from worker.composition import build_message_catalogue
from worker.processing.decoding import CommandDecoder, DecodedMessage

MAX_BYTES = 10_000
CREATE, UPDATE = "thing.Create", "thing.UpdateValue"


@cache
def codec() -> MessageCodec:
    return MessageCodec(build_message_catalogue([THING]))


def create(thing_id: UUID | None = None, **fields: Any) -> dict[str, Any]:
    """Return the body of a create command; `None` leaves a field out."""
    return _body({"thing_id": str(thing_id or uuid4()), **fields})


def update(thing_id: UUID, value: Any = "new", **fields: Any) -> dict[str, Any]:
    """Return the body of an update command; `None` leaves a field out."""
    return _body({"thing_id": str(thing_id), "value": value, **fields})


def _body(fields: dict[str, Any]) -> dict[str, Any]:
    content = {"command_id": str(uuid4()), **fields}
    return {name: value for name, value in content.items() if value is not None}


def message(type: str | None, body: Any, **properties: Any) -> ReceivedMessage:
    """Return the message as the consumer gets it; a body that is not bytes is sent as JSON."""
    data = body if isinstance(body, bytes) else json.dumps(body).encode()
    return message_from_pika(BasicProperties(type=type, **properties), data)


def read(type: str | None, body: Any, **properties: Any) -> DecodedMessage:
    """Return what the reader makes of such a message."""
    return CommandDecoder(codec(), MAX_BYTES).decode(message(type, body, **properties))
