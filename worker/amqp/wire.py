"""Messages as AMQP carries them, in both directions."""

import re
from collections.abc import Sequence
from datetime import UTC, datetime
from functools import partial
from itertools import islice
from typing import Any, NamedTuple
from urllib.parse import unquote

from pika import BasicProperties, DeliveryMode

from persistence.messages.outbox import ORIGIN_HEADER, OutgoingMessage, StoredCommand
from worker.amqp.storable import printable, scalar

ATTEMPT_HEADER = "retry-attempt"  # which attempt this delivery is: 2 for the first retry
FIRST_HEADER = "retry-first"  # `MAX_ATTEMPTS` counts from it: 1, and after a replay any number
HISTORY_HEADER = "retry-history"  # when the earlier attempts were made, separated by spaces
VERSION_HEADER = "schema-version"
CAUSATION_HEADER = "causation-id"  # the id of the command that caused an event
EXPECTED_HEADER = "expected-version"  # that the aggregate must have for the command to be applied
NEW_HEADER = "new-version"  # of an outcome: the aggregate's after the command
DIRECT_REPLY = "amq.rabbitmq.reply-to"  # as reply_to: must be who waits for replies on the channel
MAX_HEADERS = 50  # of a sender's headers that we keep, besides those that mean something to us
SMALL_HEADERS = 1024  # bytes of properties on the wire up to which the headers stay as they came
GROWTH = 10  # bytes in memory, about, for a byte of properties on the wire

# Kept however many headers there are.
_MEANINGFUL = (
    *(ATTEMPT_HEADER, FIRST_HEADER, HISTORY_HEADER, ORIGIN_HEADER, VERSION_HEADER),
    *(CAUSATION_HEADER, EXPECTED_HEADER, "deliver-at", "x-delay", "traceparent", "tracestate"),
    *("x-delivery-count", "x-acquired-count", "x-death"),
)
# In the place of a type, from brokers that turn another protocol's messages into ours.
_NO_TYPE = (None, "", "amqp-1.0", "binary")
# What AMQP 1.0 and STOMP put before a queue's name, percent-encoded; RabbitMQ hands it on so.
_ADDRESS = re.compile(r"/queues/|(/amq)?/queue/")
_NAMES = (
    *("type", "content_type", "content_encoding", "message_id"),
    *("correlation_id", "reply_to", "app_id", "user_id"),
)
_properties = partial(BasicProperties, "application/json", delivery_mode=DeliveryMode.Persistent)


class Message(NamedTuple):
    """A command message as its sender published it; absent properties are None."""

    body: bytes
    type: str | None
    content_type: str | None
    content_encoding: str | None
    message_id: str | None
    correlation_id: str | None
    reply_to: str | None
    app_id: str | None
    user_id: str | None
    headers: dict[str, Any]
    size: int  # bytes that all of it takes in memory, about
    timestamp: int | None = None  # seconds since 1970
    is_stored: bool = False  # only then the headers retry-... are certainly ours

    def stored(self, **headers: object) -> StoredCommand:
        """Return what it takes to apply the command again, with these headers of ours."""
        properties = {name: value for name in _NAMES if (value := getattr(self, name)) is not None}
        kept = {
            name: scalar(value)
            for name, value in _kept(self.headers).items()
            if not name.startswith("x-")  # the broker's own
            and (self.is_stored or not name.startswith("retry-"))
        }
        return StoredCommand(self.body, {**properties, "headers": {**kept, **headers}})


def received(
    properties: BasicProperties, body: bytes, kept: Sequence[str] = (), *, is_stored: bool = False
) -> Message:
    """Return the message; of too many headers those named in `kept` are among the first."""
    values = vars(properties)
    texts = {n: None if (v := values[n]) is None else printable(v, 255) for n in _NAMES}
    headers = properties.headers or {}
    size = values.get("wire_bytes", 0)  # of all properties; 0 if they did not come from the broker
    if texts["type"] in _NO_TYPE and isinstance(named := headers.get("type"), str) and named:
        texts["type"] = printable(named, 255)
    if (address := texts["reply_to"]) and (before := _ADDRESS.match(address)):
        texts["reply_to"] = printable(unquote(address[before.end() :]), 255)
    if size > SMALL_HEADERS or len(headers) > MAX_HEADERS:
        headers = _kept({n: headers[n] for n in kept if n in headers} | headers)
        headers = {name: _scalars(value) for name, value in headers.items()}
    size = len(body) + GROWTH * size
    return Message._make((body, *texts.values(), headers, size, properties.timestamp, is_stored))


def from_store(command: StoredCommand) -> Message:
    stored = command.properties if isinstance(command.properties, dict) else {}
    headers = stored["headers"] if isinstance(stored.get("headers"), dict) else {}
    texts = {name: stored.get(name) for name in _NAMES}
    return received(BasicProperties(headers=headers, **texts), command.body, is_stored=True)


def _kept(headers: dict[str, Any]) -> dict[str, Any]:
    first = dict(islice(headers.items(), MAX_HEADERS))
    meant = {name: headers[name] for name in _MEANINGFUL if name in headers}
    return {printable(name, 128): value for name, value in (first | meant).items()}


def _scalars(value: object) -> object:
    """Return a scalar; of a list of tables, as the broker tells deaths, the first few tables."""
    if not (isinstance(value, list) and all(isinstance(entry, dict) for entry in value)):
        return scalar(value)
    return [
        {printable(name, 128): scalar(inner) for name, inner in islice(entry.items(), 10)}
        for entry in value[:3]
    ]


def properties_of_message(message: OutgoingMessage, app_id: str) -> BasicProperties:
    return _properties(
        type=message.type,
        message_id=message.message_id,
        correlation_id=message.correlation_id,
        timestamp=message.timestamp,
        app_id=app_id,
        headers=message.headers,
    )


def properties_of_new_command(
    type: str, command_id: str, version: int, reply_to: str | None, user_id: str | None = None
) -> BasicProperties:
    """`user_id`: who logged in; the broker refuses any other."""
    who: dict[str, Any] = {"reply_to": reply_to, "user_id": user_id}
    return _properties(type=type, message_id=command_id, headers={VERSION_HEADER: version}, **who)


def now_text() -> str:
    return datetime.now(UTC).isoformat(timespec="milliseconds")


from worker.amqp.storable import printable as printable  # noqa  TEMPORARY
from worker.amqp.storable import scalar as scalar  # noqa  TEMPORARY
from worker.amqp.correlation import MOST as MOST  # noqa  TEMPORARY
from worker.amqp.correlation import header_names as header_names  # noqa  TEMPORARY
from worker.amqp.correlation import carried as carried  # noqa  TEMPORARY
from worker.amqp.pika_patches import UNREADABLE as UNREADABLE  # noqa  TEMPORARY
from worker.amqp.pika_patches import tolerate_bad_headers as tolerate_bad_headers  # noqa  TEMPORARY
