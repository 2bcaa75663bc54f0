"""Converts between pika's message properties and the worker's messages, and names the headers."""

import re
from collections.abc import Mapping, Sequence
from datetime import UTC, datetime
from functools import partial
from itertools import islice
from typing import Any, NamedTuple
from urllib.parse import unquote
from uuid import UUID

from pika import BasicProperties, DeliveryMode

from persistence.stored_messages import OutgoingMessage, StoredCommand
from persistence.waiting.encoding import (
    RetryHeaders,
    decode_origin,
    is_retry_header,
    select_long_headers,
    select_retry_headers,
)
from persistence.waiting.kinds import FROM_SENDER, FromCommand, Origin
from schemas.fields.json_numbers import to_int_if_whole

SCHEMA_VERSION_HEADER = "schema-version"
CAUSATION_HEADER = "causation-id"  # the id of the command that caused an event
EXPECTED_VERSION_HEADER = "expected-version"  # the aggregate version that a command requires
# In an outcome: the aggregate version after the command.
NEW_AGGREGATE_VERSION_HEADER = "new-version"
# Replaces a header value that cannot be decoded. If no header can, it is the only header's name.
UNREADABLE_HEADER_MARKER = "unreadable-headers"
# RabbitMQ's pseudo-queue for direct replies. The sender must consume it on the publishing channel.
DIRECT_REPLY_QUEUE = "amq.rabbitmq.reply-to"

# Kept of a sender's headers, in addition to those that the worker uses.
MAX_HEADERS_PER_MESSAGE = 50
HEADER_TRIMMING_THRESHOLD_BYTES = 1024  # Headers of larger properties are trimmed on arrival.
DECODED_PROPERTIES_MEMORY_FACTOR = 10  # an estimate of how much decoding enlarges properties
MAX_AMQP_PROPERTY_BYTES = 255
MAX_HEADER_NAME_BYTES = 128
MAX_DEFAULTS_HEADER_BYTES = 2**16  # The newest fields come last, and must not be cut off.
MAX_AMQP_TABLES_PER_HEADER = 3
MAX_FIELDS_PER_AMQP_TABLE = 10

_ALWAYS_KEPT_HEADERS = (  # besides those of `select_retry_headers`
    SCHEMA_VERSION_HEADER,
    CAUSATION_HEADER,
    EXPECTED_VERSION_HEADER,
    "deliver-at",
    "x-delay",
    "traceparent",
    "tracestate",
    "x-delivery-count",
    "x-acquired-count",
    "x-death",
)
# In the same order as the fields of `ReceivedMessage`.
_AMQP_TEXT_PROPERTY_NAMES = (
    "type",
    "content_type",
    "content_encoding",
    "message_id",
    "correlation_id",
    "reply_to",
    "app_id",
    "user_id",
)
_TYPE_INDEX = _AMQP_TEXT_PROPERTY_NAMES.index("type")
_REPLY_TO_INDEX = _AMQP_TEXT_PROPERTY_NAMES.index("reply_to")
# The broker sets such a type when it converts a message from another protocol.
_MESSAGE_TYPES_TREATED_AS_MISSING = (None, "", "amqp-1.0", "binary")
# AMQP 1.0 and STOMP put this before a percent-encoded queue name, and RabbitMQ passes it on.
_QUEUE_ADDRESS_PREFIX_PATTERN = re.compile(r"/queues/|(/amq)?/queue/")

_make_persistent_json_properties = partial(
    BasicProperties, "application/json", delivery_mode=DeliveryMode.Persistent
)

MAX_CORRELATION_HEADERS = 20  # Each one is added to every event.

_VALID_HEADER_NAME_PATTERN = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]{0,127}", re.ASCII)
# Headers that the worker or the broker interprets, and names that a log field cannot have.
_RESERVED_HEADER_NAME_PATTERN = re.compile(
    r"x-.*|aggregate-.*|causation-id|schema-version|type|CC|BCC|traceparent|tracestate"
    r"|new-version|republished|self|exc_info|stack_info"
)


class ReceivedMessage(NamedTuple):
    """A received AMQP message: its body, properties and headers. Absent properties are None."""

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
    size: int  # the approximate bytes of the whole message in memory
    timestamp: int | None = None  # seconds since 1970
    # Whether the `retry-*` headers are our own, as in a row of the database. Only then are they
    # trusted.
    is_stored: bool = False

    @property
    def retry_headers(self) -> RetryHeaders:
        """The component's own notes in a stored message; none in a sender's message."""
        return RetryHeaders(self.headers if self.is_stored else {})

    @property
    def origin(self) -> Origin:
        """Who has created the command. Senders cannot fake that."""
        return decode_origin(self.headers) if self.is_stored else FROM_SENDER

    @property
    def cause_id(self) -> UUID | None:
        """The id of the command that has caused a follow-up; None for any other command."""
        origin = self.origin
        return origin.cause_id if isinstance(origin, FromCommand) else None

    @property
    def is_internal(self) -> bool:
        """Whether it was stored as an internal command, even if this release lacks its type."""
        return self.is_stored and RetryHeaders(self.headers).is_internal

    @property
    def is_foreign_event(self) -> bool:
        """Whether the body is a foreign event, and not a command."""
        return self.is_stored and RetryHeaders(self.headers).is_foreign_event

    @property
    def callback_command(self) -> dict[str, Any]:
        """The JSON of the command of a callback's message. It is empty for any other message."""
        return self.retry_headers.command if self.is_foreign_event else {}

    @property
    def command_headers(self) -> dict[str, Any]:
        """The headers that steer a command. Those of a callback's message are not meant for us."""
        return {} if self.is_stored and self.is_foreign_event else self.headers

    def to_stored_command(self, **extra_headers: object) -> StoredCommand:
        """Convert the command to the form in which the database keeps it for a later attempt."""
        properties = {
            name: value
            for name in _AMQP_TEXT_PROPERTY_NAMES
            if (value := getattr(self, name)) is not None
        }
        if self.is_foreign_event:  # Its envelope is kept whole.
            if self.timestamp is not None:
                properties["timestamp"] = self.timestamp
            return StoredCommand(self.body, {**properties, "headers": self.headers | extra_headers})
        headers = {
            name: to_storable_scalar(value)
            for name, value in _limit_header_count(self.headers).items()
            if not name.startswith("x-")  # These belong to the broker.
            and (self.is_stored or not is_retry_header(name))
            and not _is_garbled_trace_header(name, value)
        }
        if self.is_stored:
            for name, text in select_long_headers(self.headers).items():
                headers[name] = to_storable_text(text, MAX_DEFAULTS_HEADER_BYTES)
        return StoredCommand(self.body, {**properties, "headers": {**headers, **extra_headers}})


def message_from_pika(
    properties: BasicProperties, body: bytes, priority_headers: Sequence[str] = ()
) -> ReceivedMessage:
    """Build a `ReceivedMessage` from pika's properties and a body, trimming oversized headers.

    `priority_headers` are the correlation headers. If there are too many headers, they are kept
    first. One that is neither text nor an integer is dropped, unless the worker itself uses it: a
    retry would get it as text.
    """
    raw = vars(properties)
    headers = properties.headers or {}
    for name in priority_headers:
        is_odd = name in headers and not isinstance(headers[name], str | int)
        if is_odd and name not in _ALWAYS_KEPT_HEADERS:
            del headers[name]
    texts = _read_text_properties(raw, headers)
    properties_bytes = len(raw.get("wire_bytes", b""))  # Set only if they came from the broker.
    if properties_bytes > HEADER_TRIMMING_THRESHOLD_BYTES or len(headers) > MAX_HEADERS_PER_MESSAGE:
        preferred = {name: headers[name] for name in priority_headers if name in headers}
        headers = _trim_headers(preferred | headers)
    size = len(body) + DECODED_PROPERTIES_MEMORY_FACTOR * properties_bytes
    return ReceivedMessage._make((body, *texts, headers, size, properties.timestamp, False))


def message_from_stored_command(command: StoredCommand) -> ReceivedMessage:
    """Rebuild a `ReceivedMessage` from a command in the database, ignoring malformed properties."""
    properties = command.properties if isinstance(command.properties, dict) else {}
    headers = properties.get("headers")
    if not isinstance(headers, dict):
        headers = {}
    texts = _read_text_properties(properties, headers)
    timestamp = None
    if RetryHeaders(headers).is_foreign_event:  # Its envelope is kept whole.
        if isinstance(properties.get("timestamp"), int):
            timestamp = properties["timestamp"]
    elif len(headers) > MAX_HEADERS_PER_MESSAGE:
        headers = _trim_headers(headers)
    body = command.body
    return ReceivedMessage._make((body, *texts, headers, len(body), timestamp, True))


def _read_text_properties(
    properties: Mapping[str, Any], headers: Mapping[str, Any]
) -> list[str | None]:
    """Return the values of `_AMQP_TEXT_PROPERTY_NAMES`, in forms that can be stored."""
    texts = [
        None if value is None else to_storable_text(value, MAX_AMQP_PROPERTY_BYTES)
        for value in map(properties.get, _AMQP_TEXT_PROPERTY_NAMES)
    ]
    if texts[_TYPE_INDEX] in _MESSAGE_TYPES_TREATED_AS_MISSING:
        type_header = headers.get("type")
        if isinstance(type_header, str | bytes) and type_header:
            texts[_TYPE_INDEX] = to_storable_text(type_header, MAX_AMQP_PROPERTY_BYTES)
    reply_to = texts[_REPLY_TO_INDEX]
    if reply_to and (prefix := _QUEUE_ADDRESS_PREFIX_PATTERN.match(reply_to)):
        queue = unquote(reply_to[prefix.end() :])
        texts[_REPLY_TO_INDEX] = to_storable_text(queue, MAX_AMQP_PROPERTY_BYTES)
    return texts


def _is_garbled_trace_header(name: str, value: object) -> bool:
    """Tell whether a trace header is no storable text. Converted to one, it could seem valid."""
    return name in ("traceparent", "tracestate") and to_storable_text(value) != value


def _trim_headers(headers: dict[str, Any]) -> dict[str, Any]:
    kept = _limit_header_count(headers)
    return {name: _limit_header_value(value) for name, value in kept.items()}


def _limit_header_count(headers: dict[str, Any]) -> dict[str, Any]:
    """Keep the first `MAX_HEADERS_PER_MESSAGE` headers, and all headers that the worker uses."""
    first = dict(islice(headers.items(), MAX_HEADERS_PER_MESSAGE))
    required = {name: headers[name] for name in _ALWAYS_KEPT_HEADERS if name in headers}
    return {
        to_storable_text(name, MAX_HEADER_NAME_BYTES): value
        for name, value in (first | select_retry_headers(headers) | required).items()
    }


def _limit_header_value(value: object) -> object:
    """Reduce a header value to a scalar. A list of tables, such as `x-death`, is only shortened."""
    if not (isinstance(value, list) and all(isinstance(table, dict) for table in value)):
        return to_storable_scalar(value)
    return [
        {
            to_storable_text(name, MAX_HEADER_NAME_BYTES): to_storable_scalar(field)
            for name, field in islice(table.items(), MAX_FIELDS_PER_AMQP_TABLE)
        }
        for table in value[:MAX_AMQP_TABLES_PER_HEADER]
    ]


class AmqpMessage(NamedTuple):
    """A message that is ready to be published."""

    exchange: str
    routing_key: str
    body: bytes
    properties: BasicProperties


class VirtualHost(NamedTuple):
    """The place to which a connection leads. Two brokers may well have one `cluster_name`."""

    cluster_name: object
    name: str
    host: str
    port: int

    @classmethod
    def of(cls, connection: Any) -> VirtualHost:
        """Return that of a `pika.connection.Connection`."""
        cluster_name = (connection.server_properties or {}).get("cluster_name")
        parameters = connection.params
        return cls(cluster_name, parameters.virtual_host, parameters.host, parameters.port)


def amqp_properties_for_outbox_message(message: OutgoingMessage, app_id: str) -> BasicProperties:
    """Build the AMQP properties for publishing a message from the outbox."""
    return _make_persistent_json_properties(
        type=message.type,
        message_id=message.message_id,
        correlation_id=message.correlation_id,
        timestamp=message.timestamp,
        app_id=app_id,
        headers=message.headers,
    )


def amqp_properties_for_new_command(
    type: str, command_id: str, version: int, reply_to: str | None, user_id: str | None = None
) -> BasicProperties:
    """Build the AMQP properties for sending a command. `user_id` must be the broker login."""
    sender: dict[str, Any] = {"reply_to": reply_to, "user_id": user_id}
    return _make_persistent_json_properties(
        type=type, message_id=command_id, headers={SCHEMA_VERSION_HEADER: version}, **sender
    )


def utc_now_iso() -> str:
    """Return the current UTC time in ISO 8601, with microseconds."""
    # A replay sorts by the times of first attempts, and several fit into a millisecond.
    return datetime.now(UTC).isoformat(timespec="microseconds")


def parse_correlation_header_names(text: str) -> tuple[str, ...]:
    """Parse the comma-separated setting `CORRELATION_HEADERS`. Raises `ValueError` if invalid."""
    if not text.strip():
        return ()
    names = tuple(dict.fromkeys(name.strip() for name in text.split(",")))
    if len(names) > MAX_CORRELATION_HEADERS:
        raise ValueError(f"Must be at most {MAX_CORRELATION_HEADERS} names.")
    for name in names:
        if not _VALID_HEADER_NAME_PATTERN.fullmatch(name):
            raise ValueError("Must be names of headers, separated by commas: user-id,session-id.")
        if is_retry_header(name) or _RESERVED_HEADER_NAME_PATTERN.fullmatch(name):
            raise ValueError(f"The header {name} has a meaning of its own and is never copied.")
    return names


def checked_sender_headers(headers: object) -> dict[str, str | int]:
    """Return a copy of the headers that a caller adds to a command. None stands for none.

    Raises:
        TypeError: It is no mapping of names to text or integers.
        ValueError: A name is invalid or reserved, or a handler would not get a value as it is.
    """
    if headers is None:
        return {}
    if not isinstance(headers, Mapping):
        raise TypeError(f"headers must be a mapping, not {type(headers).__name__}.")
    if len(headers) > MAX_CORRELATION_HEADERS:
        raise ValueError(f"A command may have at most {MAX_CORRELATION_HEADERS} headers of yours.")
    return {_checked_name(name): _checked_value(name, value) for name, value in headers.items()}


def _checked_name(name: object) -> str:
    if not isinstance(name, str) or not _VALID_HEADER_NAME_PATTERN.fullmatch(name):
        raise ValueError(
            f"{name!r} is no name of a header. Use up to {MAX_HEADER_NAME_BYTES} letters, digits,"
            " dots, dashes and underscores, as in user-id."
        )
    is_interpreted = name in (*_ALWAYS_KEPT_HEADERS, UNREADABLE_HEADER_MARKER)
    if is_interpreted or is_retry_header(name) or _RESERVED_HEADER_NAME_PATTERN.fullmatch(name):
        raise ValueError(f"The header {name} has a meaning of its own, and cannot be set this way.")
    return str.__str__(name)


def _checked_value(name: str, value: object) -> str | int:
    if isinstance(value, bool) or not isinstance(value, str | int):
        raise TypeError(f"The header {name} must be a str or an int, not {type(value).__name__}.")
    plain = str.__str__(value) if isinstance(value, str) else int(value)  # It may be an enum.
    if to_storable_scalar(plain) != plain:
        raise ValueError(
            f"The header {name} must be an integer of 64 bits, or at most 1,024 bytes of valid text"
            " without NUL."
        )
    return plain


def select_correlation_headers(headers: dict[str, Any], names: Sequence[str]) -> dict[str, Any]:
    """Return the named headers that have text or an integer, or that the worker itself uses."""
    if not headers:
        return {}
    return {
        name: to_storable_scalar(value)
        for name in names
        if (value := headers.get(name)) is not None and _is_copied(name, value)
    }


def _is_copied(name: str, value: object) -> bool:
    if isinstance(value, bool):
        return False
    # A header that the worker uses is stored with any value, as text or as an integer.
    return isinstance(value, str | int) or name in _ALWAYS_KEPT_HEADERS


def to_storable_text(value: object, max_bytes: int = 1024) -> str:
    """Convert any value to valid UTF-8 text without NUL characters, truncated to `max_bytes`.

    Bytes are decoded with escapes. pika returns bytes for a string that is not valid UTF-8.
    """
    if isinstance(value, str) and len(value) <= max_bytes and value.isascii() and "\0" not in value:
        return value
    try:
        text = value.decode(errors="backslashreplace") if isinstance(value, bytes) else str(value)
    except BaseException as error:  # It is nested too deeply, or `__str__` raises or exits.
        text = f"({type(value).__name__}; its text: {type(error).__name__})"
    encoded = text.replace("\0", "\\x00").encode(errors="backslashreplace")
    return encoded[:max_bytes].decode(errors="ignore")


def to_storable_scalar(value: object) -> object:
    """Return None, a boolean, or a whole number as an integer of 64 bits; anything else as text."""
    scalar: object = to_int_if_whole(value)
    if scalar is None or (isinstance(scalar, int) and -(2**63) <= scalar < 2**63):
        return scalar
    return to_storable_text(scalar)
