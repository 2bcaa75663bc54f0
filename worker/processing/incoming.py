"""Converts between a row of `incoming_commands` and the message that a queue would deliver."""

import json
from collections.abc import Sequence
from typing import Any

from persistence.dead_letters.store import TRUNCATED_BODY_BYTES
from persistence.engine.database import Database
from persistence.incoming.rows import IncomingRow
from persistence.incoming.sending import NewRow
from persistence.incoming.taking import IncomingReader
from schemas.errors import Undecodable
from schemas.json_body import parse_json_body
from worker.amqp import wire
from worker.amqp.sending_channel import CommandMessage
from worker.amqp.wire import ReceivedMessage
from worker.processing.decoding import (
    OVERSIZED_BODY_PARSE_LIMIT_FACTOR,
    DecodedMessage,
    too_large_error,
)
from worker.processing.headers import DELIVER_AT_HEADER

DATABASE_SENDER = "database"  # the user of all rows, as `ALLOWED_SENDERS` knows them
CORRELATION_ID_HEADER = "correlation-id"  # stands for the AMQP property

# A row's other headers are ignored, except those of `CORRELATION_HEADERS`.
_KNOWN_HEADERS = (
    wire.SCHEMA_VERSION_HEADER,
    wire.EXPECTED_VERSION_HEADER,
    DELIVER_AT_HEADER,
    "traceparent",
    "tracestate",
)


def row_from_message(component_name: str, message: CommandMessage) -> NewRow:
    """Build the row of a command that a client has encoded.

    Raises:
        ValueError: A header of the caller would hide its correlation id.
    """
    headers = {wire.SCHEMA_VERSION_HEADER: message.version, **message.headers}
    correlation_id = message.correlation_id
    if (
        correlation_id
        and headers.setdefault(CORRELATION_ID_HEADER, correlation_id) != correlation_id
    ):
        raise ValueError(f"correlation_id differs from the header {CORRELATION_ID_HEADER}.")
    return NewRow(component_name, message.type, message.body.decode(), json.dumps(headers))


def open_reader(database: Database, component_name: str, max_message_bytes: int) -> IncomingReader:
    return IncomingReader(database, component_name, body_bytes_to_read(max_message_bytes))


def body_bytes_to_read(max_message_bytes: int) -> int:
    """Return how much of a body the decoder and a list of commands use."""
    return max(OVERSIZED_BODY_PARSE_LIMIT_FACTOR * max_message_bytes, TRUNCATED_BODY_BYTES) + 1


def message_from_row(row: IncomingRow, correlation_headers: Sequence[str]) -> ReceivedMessage:
    """Return a row as a sender's message, in which nothing is trusted."""
    try:
        given = _parse_headers(row.headers)
    except Undecodable:
        given = {}
        headers: dict[str, Any] = {wire.UNREADABLE_HEADER_MARKER: True}  # The decoder refuses it.
    else:
        headers = wire.select_correlation_headers(given, correlation_headers)
        headers |= {name: given[name] for name in _KNOWN_HEADERS if name in given}
    return ReceivedMessage(
        body=row.body,
        type=_property_text(row.type),
        content_type=None,
        content_encoding=None,
        message_id=None,
        correlation_id=_property_text(given.get(CORRELATION_ID_HEADER)),
        reply_to=None,
        app_id=None,
        user_id=DATABASE_SENDER,
        headers=headers,
        size=len(row.body) + len(row.headers or b""),
    )


def with_row(item: DecodedMessage, row: IncomingRow, max_message_bytes: int) -> DecodedMessage:
    """Add its row to a decoded message, so that the transaction that settles it deletes the row."""
    if row.is_cut:  # The decoder has seen only the beginning.
        item = item._replace(error=too_large_error(row.body_bytes, max_message_bytes))
    return item._replace(incoming=row)


def _parse_headers(text: bytes | None) -> dict[str, Any]:
    if not text or text == b"null":
        return {}
    return parse_json_body(text)


def _property_text(value: object) -> str | None:
    return None if value is None else wire.to_storable_text(value, wire.MAX_AMQP_PROPERTY_BYTES)
