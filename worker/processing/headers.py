"""Reads the headers and properties of a command: its date, versions, context and content type.

Numbers and dates are read in the form in which they would be stored. So they mean the same at once,
after a wait, and in a replay.
"""

import re
from collections.abc import Mapping
from datetime import UTC, datetime, timedelta
from typing import Any
from uuid import UUID

from domain.context import CommandContext
from schemas.errors import Undecodable
from schemas.fields import Timestamp
from worker.amqp import wire
from worker.amqp.wire import (
    EXPECTED_VERSION_HEADER,
    SCHEMA_VERSION_HEADER,
    ReceivedMessage,
    select_correlation_headers,
)
from worker.settings import Settings

DELIVER_AT_HEADER = "deliver-at"
DELAY_HEADER = "x-delay"  # milliseconds, as senders to RabbitMQ's delayed-message plugin set it
MAX_DELIVERY_DELAY = timedelta(days=3653)  # the longest time that a command may wait for its date
_MILLISECOND_TIMESTAMP_THRESHOLD = 10**11  # A greater AMQP timestamp is in milliseconds.
_INTEGER_TEXT_PATTERN = re.compile(r"[+-]?\d{1,309}", re.ASCII)  # as long as the largest float

_TRACEPARENT_PATTERN = re.compile(
    r"(?!ff)[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}", re.ASCII
)
_TRACESTATE_PATTERN = re.compile(r"[ -~\t]{1,512}")

# Content types that client libraries set for JSON. Only parsing shows whether the body is JSON.
_JSON_CONTENT_TYPE_PATTERN = re.compile(
    r"(application/json|text/json|[\w.-]+/[\w.+-]+\+json|text/plain|application/octet-stream)",
    re.ASCII | re.IGNORECASE,
)
_CONTENT_TYPE_PARAMETER_PATTERN = re.compile(r';\s*([^=;\s]+)\s*=\s*("[^"]*"|[^;]*)')
_UTF8_COMPATIBLE_ENCODINGS = ("identity", "utf8", "usascii", "ascii")
_USUAL_CONTENT_TYPES = (None, "", "application/json")


def read_schema_version(headers: Mapping[str, Any]) -> int | None:
    """Return the version of the message's schema, or None if the header is no integer."""
    return (
        _header_integer(headers[SCHEMA_VERSION_HEADER]) if SCHEMA_VERSION_HEADER in headers else 1
    )


def read_expected_version(headers: Mapping[str, Any]) -> int | None:
    """Return the version that the aggregate must have; raise `Undecodable` if it is no integer."""
    value = headers.get(EXPECTED_VERSION_HEADER)
    if value is None:
        return None
    version = _header_integer(value)
    if version is None:
        raise Undecodable("invalid", f"{EXPECTED_VERSION_HEADER}: Not an integer, such as 3.")
    return version


def _header_integer(value: object) -> int | None:
    """Return the integer in a header, or None. Some clients send every header as text."""
    stored = wire.to_storable_scalar(value)
    if isinstance(stored, str):
        return int(stored) if _INTEGER_TEXT_PATTERN.fullmatch(stored) else None
    return stored if type(stored) is int else None


def read_delivery_time(headers: Mapping[str, Any], now: datetime) -> datetime | None:
    """Return the future time that `deliver-at` or `x-delay` asks for, or None if there is none.

    Raises `Undecodable` if the header is invalid.
    """
    date = headers.get(DELIVER_AT_HEADER)
    delay = headers.get(DELAY_HEADER)
    if date is None and delay is None:
        return None
    wait = _parse_delay_header(delay) if date is None else _parse_deliver_at_header(date) - now
    if wait > MAX_DELIVERY_DELAY:
        name = DELAY_HEADER if date is None else DELIVER_AT_HEADER
        raise Undecodable("invalid", f"{name}: More than ten years away.")
    return now + wait if wait > timedelta(0) else None


def storable_delay_header(headers: Mapping[str, Any]) -> dict[str, object]:
    """Return the header `x-delay`, if there is one, in a form that a dead letter can keep."""
    delay = headers.get(DELAY_HEADER)
    return {} if delay is None else {DELAY_HEADER: wire.to_storable_scalar(delay)}


def _parse_deliver_at_header(value: Any) -> datetime:
    if isinstance(value, datetime):  # an AMQP timestamp, which is in UTC
        return value if value.tzinfo else value.replace(tzinfo=UTC)
    stored = value if isinstance(value, str) else wire.to_storable_scalar(value)
    try:
        if isinstance(stored, int) and stored > _MILLISECOND_TIMESTAMP_THRESHOLD:
            return datetime.fromtimestamp(stored / 1000, UTC)
        return Timestamp().from_wire(stored)
    except Exception as error:  # of `fromtimestamp`, or of the field
        raise Undecodable("invalid", f"{DELIVER_AT_HEADER}: {Timestamp.invalid}") from error


def _parse_delay_header(value: Any) -> timedelta:
    """Convert the milliseconds of an `x-delay` header to a timedelta; a negative number gives 0."""
    number = _header_integer(value)
    if number is None:
        reason = f"{DELAY_HEADER}: Not a whole number of milliseconds, such as 5000."
        raise Undecodable("invalid", reason)
    return timedelta(milliseconds=min(max(number, 0), 10**13))  # no timedelta has all numbers


def valid_trace_headers(headers: dict[str, Any]) -> dict[str, str]:
    """Return `traceparent` and `tracestate` from these headers, as far as they are valid."""
    if not headers:
        return {}
    parent = headers.get("traceparent")
    state = headers.get("tracestate")
    if not isinstance(parent, str) or not _TRACEPARENT_PATTERN.fullmatch(parent):
        return {}
    if not isinstance(state, str) or not _TRACESTATE_PATTERN.fullmatch(state):
        return {"traceparent": parent}
    return {"traceparent": parent, "tracestate": state}


def describe_unsupported_content_type(message: ReceivedMessage) -> str | None:
    """Return advice for the sender if the properties announce anything but JSON in UTF-8."""
    if wire.UNREADABLE_HEADER_MARKER in message.headers:
        return "The headers cannot be decoded."
    if (
        message.content_encoding
        and _normalize_encoding_name(message.content_encoding) not in _UTF8_COMPATIBLE_ENCODINGS
    ):
        return (
            f"The content encoding is {message.content_encoding!r}: send the body plain,"
            " in UTF-8, with this property absent or 'utf-8'."
        )
    if message.content_type in _USUAL_CONTENT_TYPES:
        return None
    content_type = message.content_type or ""
    if not _JSON_CONTENT_TYPE_PATTERN.fullmatch(content_type.partition(";")[0].strip()):
        return (
            f"The content type is {content_type!r}: send JSON, with this property absent or"
            " 'application/json'."
        )
    for name, value in _CONTENT_TYPE_PARAMETER_PATTERN.findall(content_type):
        if (
            name.lower() == "charset"
            and _normalize_encoding_name(value.strip().strip("\"'"))
            not in _UTF8_COMPATIBLE_ENCODINGS[1:]
        ):
            return f"The content type is {content_type!r}: send JSON in UTF-8."
    return None


def _normalize_encoding_name(name: str) -> str:
    return re.sub(r"[\s_-]", "", name).lower()


def build_context(
    settings: Settings, message: ReceivedMessage, command_id: UUID | None, attempt: int
) -> CommandContext:
    """Return the context of an attempt, with the values that the command's events get."""
    return CommandContext(
        correlation_id=message.correlation_id or str(command_id),
        attempt=attempt,
        headers=select_correlation_headers(message.headers, settings.correlation_headers),
    )
