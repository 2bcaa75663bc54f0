"""Convert dead letters to and from the JSON Lines of `worker dead export` and `import`."""

import json
import re
from base64 import b64decode, b64encode
from codecs import iterdecode
from collections.abc import Iterator
from dataclasses import asdict
from datetime import UTC, datetime
from types import GenericAlias
from typing import Any, get_type_hints
from uuid import UUID

from domain.type_names import with_article
from persistence.dead_letters.store import DeadLetterView
from persistence.waiting.encoding import RetryHeaders
from schemas.fields.json_numbers import to_int_if_whole
from worker.runtime.exceptions import InvalidInput
from worker.runtime.showing import json_text

_BODY_PART_BYTES = 3 * 2**18  # a multiple of three, so that the parts of Base64 can be joined
# The database refuses NUL and lone surrogates, which would fail the whole batch of an import.
_NUL_OR_SURROGATE_PATTERN = re.compile("[\0\ud800-\udfff]")
# The type of each field of a dead letter that needs no conversion from JSON.
_JSON_NATIVE_TYPE_BY_FIELD_NAME: dict[str, Any] = {
    name: annotation.__origin__ if isinstance(annotation, GenericAlias) else annotation
    for name, annotation in get_type_hints(DeadLetterView).items()
    if name not in ("command_id", "body", "died_at", "fingerprint")
}


def to_json_line(letter: DeadLetterView) -> str:
    """Serialise a dead letter without loss, as `worker dead export` does.

    Args:
        letter: The dead letter.

    Returns:
        A JSON object on one line, without a newline. A body that is not UTF-8 is in `body_base64`.
    """
    return "".join(json_line_in_parts(letter)).removesuffix("\n")


def json_line_in_parts(letter: DeadLetterView) -> Iterator[str]:
    """Yield the line of `to_json_line` with its newline, and never copy a large body at once."""
    fields = asdict(letter)
    del fields["body"]
    if _is_utf8(letter.body):
        name = "body"
        texts = iterdecode(_parts_of(letter.body), "utf-8")
    else:
        name = "body_base64"
        texts = (b64encode(part).decode() for part in _parts_of(letter.body))
    yield json_text(fields | {name: ""}).removesuffix('"}')
    yield from (json_text(text)[1:-1] for text in texts)
    yield '"}\n'


def _parts_of(body: bytes) -> Iterator[bytes]:
    for start in range(0, len(body), _BODY_PART_BYTES):
        yield body[start : start + _BODY_PART_BYTES]


def _is_utf8(body: bytes) -> bool:
    try:
        for _ in iterdecode(_parts_of(body), "utf-8"):
            pass
    except UnicodeDecodeError:
        return False
    return True


def from_json_line(line: str) -> DeadLetterView:
    """Parse one JSON line written by `worker dead export` into a dead letter.

    Args:
        line: A JSON object, as `to_json_line` returns it.

    Returns:
        The dead letter, with the id that it had in the database from which it was exported.

    Raises:
        InvalidInput: The line is not JSON, or a field is missing or invalid.
    """
    try:
        fields = _parse_fields(line)
        plain_fields = _validate_plain_dead_letter_fields(fields)
        return DeadLetterView(
            died_at=_parse_died_at(fields["died_at"]),
            command_id=UUID(fields["command_id"]) if fields["command_id"] else None,
            body=_parse_exported_body(fields),
            **plain_fields,
        )
    except KeyError as error:
        raise InvalidInput(f"it has no {error.args[0]}") from error
    except (ValueError, TypeError, AttributeError, RecursionError, OverflowError) as error:
        raise InvalidInput(str(error)) from error


def _parse_fields(line: str) -> dict[str, Any]:
    """Parse a line, in which another program may have rewritten whole numbers as in `1.0`."""
    content = json.loads(line)
    if not isinstance(content, dict):
        raise TypeError("it is not a JSON object")
    fields = _with_integers(content)
    if isinstance(fields.get("properties"), dict):
        properties = fields["properties"] = _with_integers(fields["properties"])
        headers = properties.get("headers")
        # Only a foreign event is stored with floats in its headers, and it keeps them.
        if isinstance(headers, dict) and not RetryHeaders(headers).is_foreign_event:
            properties["headers"] = _with_integers(headers)
    return fields


def _with_integers(values: dict[str, Any]) -> dict[str, Any]:
    return {name: to_int_if_whole(value) for name, value in values.items()}


def _validate_plain_dead_letter_fields(fields: dict[str, Any]) -> dict[str, Any]:
    """Check and return those fields of an exported dead letter that need no conversion."""
    plain_fields = {}
    for name, expected_type in _JSON_NATIVE_TYPE_BY_FIELD_NAME.items():
        # An export may lack the fields that have a default.
        if name not in fields and hasattr(DeadLetterView, name):
            continue
        value = fields[name]
        if not isinstance(value, expected_type):
            raise TypeError(f"its {name} is {with_article(type(value))}")
        if isinstance(value, str) and _NUL_OR_SURROGATE_PATTERN.search(value):
            raise ValueError(f"its {name} has a character that no text column can store")
        plain_fields[name] = value
    if not 0 <= fields["body_bytes"] < 2**31:
        raise ValueError(f"its body_bytes are {fields['body_bytes']}, which is out of range")
    return plain_fields


def _parse_died_at(text: str) -> datetime:
    died_at = datetime.fromisoformat(text)
    if died_at.tzinfo is None:
        raise ValueError(f"its died_at has no time zone: {died_at}")
    died_at.astimezone(UTC)  # raises OverflowError if the time is out of range in UTC
    return died_at


def _parse_exported_body(fields: dict[str, Any]) -> bytes:
    body_base64 = fields.get("body_base64")
    if body_base64 is not None:
        return b64decode(body_base64, validate=True)
    body: bytes = fields["body"].encode()
    return body
