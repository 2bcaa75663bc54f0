"""Checks that the properties of a message announce plain JSON in UTF-8."""

import re

from worker.amqp import wire
from worker.amqp.wire import ReceivedMessage

# Content types that client libraries set for JSON. Only parsing shows whether the body is JSON.
_JSON_CONTENT_TYPE_PATTERN = re.compile(
    r"(application/json|text/json|[\w.-]+/[\w.+-]+\+json|text/plain|application/octet-stream)",
    re.ASCII | re.IGNORECASE,
)
_CONTENT_TYPE_PARAMETER_PATTERN = re.compile(r';\s*([^=;\s]+)\s*=\s*("[^"]*"|[^;]*)')
_UTF8_COMPATIBLE_ENCODINGS = ("identity", "utf8", "usascii", "ascii")
_USUAL_CONTENT_TYPES = (None, "", "application/json")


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
