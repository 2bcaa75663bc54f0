"""Makes untrusted text safe to display, by escaping control characters and masking secrets."""

import json
import re
from collections.abc import Callable, MutableMapping
from dataclasses import fields, is_dataclass
from datetime import date, time, timedelta
from enum import Enum
from itertools import accumulate
from typing import Any
from uuid import uuid4

from domain.durations import MAX_DURATION, format_iso_duration
from persistence.config.masking import mask_secrets

# Characters that control a terminal, or hide or reorder text: DEL and C1 controls, line and
# paragraph separators, bidirectional and invisible marks, tags, surrogates and noncharacters.
# The patterns below add the C0 controls.
_INVISIBLE_CHARACTER_RANGES = (
    "\x7f-\x9f\xad\u061c\u180e\u200b\u200e\u200f\u2028-\u202e\u2060-\u206f\ud800-\udfff\ufeff"
    "\ufff9-\ufffb\ufffe\uffff\U000e0000-\U000e007f"
)
_CHARS_TO_ESCAPE_IN_SINGLE_LINE = re.compile(f"[\0-\x1f{_INVISIBLE_CHARACTER_RANGES}]")
_CHARS_TO_ESCAPE_IN_MULTILINE = re.compile(f"[\0-\x08\x0b-\x1f{_INVISIBLE_CHARACTER_RANGES}]")
# `json.dumps` has escaped the C0 controls already, except for the newlines of its indentation.
_CHARS_TO_ESCAPE_IN_JSON = re.compile(f"[{_INVISIBLE_CHARACTER_RANGES}]")
_MULTILINE_LOG_FIELDS = ("exception", "stack", "stacks", "traceback")

_MAX_INDENTED_DEPTH = 100  # The indentation grows with the square of the depth.
_STRING_OR_BRACKET = re.compile(r'"(?:[^"\\]|\\.)*+"?|[][{}]', re.DOTALL)
_DEPTH_CHANGES = {"[": 1, "{": 1, "]": -1, "}": -1}


def escape_line(text: str) -> str:
    """Escape all control and invisible characters, so that the text is one printable line."""
    return _CHARS_TO_ESCAPE_IN_SINGLE_LINE.sub(_escape_character, text)


def escape_multiline(text: str) -> str:
    """Escape control and invisible characters, but keep newlines and tabs."""
    return _CHARS_TO_ESCAPE_IN_MULTILINE.sub(_escape_character, text)


def _escape_character(match: re.Match[str]) -> str:
    code_point = ord(match.group())
    return f"\\x{code_point:02x}" if code_point < 0x100 else f"\\u{code_point:04x}"


def format_with_secrets_masked(value: Any) -> str:
    """Format a value as one printable line with secrets masked. None becomes `-`."""
    return "-" if value is None else escape_line(mask_secrets(str(value)))


def json_text(content: Any, indent: int | None = None) -> str:
    """Serialize a value to JSON, including domain values that `json.dumps` rejects.

    An enum becomes its value, a date or time an ISO 8601 string, a set a sorted array, and a
    dataclass an object. Any other value without a JSON form, such as a `UUID` or a `Decimal`,
    becomes its `str()`. So does a `timedelta`, unlike in messages. Control and invisible characters
    are escaped, so the result is safe to print. Other non-ASCII characters are kept. Secrets are
    not masked.

    Args:
        content: The value to serialize, such as a view that a query handler returned.
        indent: The number of spaces for each level of nesting. By default the result is one line.

    Returns:
        The JSON document.

    Raises:
        TypeError: A dictionary key is not a string, a number, a boolean or None.
        ValueError: The value contains a circular reference.

    Example:
        >>> from datetime import date
        >>> from decimal import Decimal
        >>> json_text({"due": date(2030, 1, 31), "total": Decimal("9.90")})
        '{"due": "2030-01-31", "total": "9.90"}'
    """
    text = json.dumps(content, ensure_ascii=False, indent=indent, default=to_json_value)
    return _CHARS_TO_ESCAPE_IN_JSON.sub(lambda match: json.dumps(match.group())[1:-1], text)


def to_json_value(value: Any) -> Any:
    """Convert a value that `json.dumps` rejects to the form that it has in message bodies."""
    if isinstance(value, Enum):
        return value.value
    if isinstance(value, date | time):  # This includes `datetime`.
        return value.isoformat()
    if isinstance(value, set | frozenset):
        # Imported here, because it imports marshmallow, which would slow down `--help`.
        from schemas.fields.containers import set_item_sort_key  # noqa: PLC0415

        return sorted(value, key=set_item_sort_key)
    if is_dataclass(value):
        return {field.name: getattr(value, field.name) for field in fields(value)}
    return str(value)


def with_iso_duration(value: Any) -> Any:
    """Return a duration as `send` and `list` take it, and any other value unchanged."""
    is_duration = type(value) is timedelta and abs(value) <= MAX_DURATION
    return format_iso_duration(value) if is_duration else value


def pretty_json(value: Any) -> str:
    """Format a value or a JSON string as indented JSON. Other strings are only escaped."""
    if not isinstance(value, str):
        return json_text(value, indent=2)
    if _nesting_depth(value) > _MAX_INDENTED_DEPTH:
        return escape_multiline(value)
    try:
        return rewrite_json(value, indent=2)
    except ValueError, RecursionError:
        return escape_multiline(value)


def _nesting_depth(document: str) -> int:
    tokens = _STRING_OR_BRACKET.findall(document)
    return max(accumulate(_DEPTH_CHANGES.get(token, 0) for token in tokens), default=0)


def rewrite_json(
    document: str | bytes, members: dict[str, Any] | None = None, indent: int | None = None
) -> str:
    """Write JSON again as `json_text` does, with `members` set, and each number as it was."""
    # Parsing a number as a float could change its digits. So numbers pass through as strings with
    # a unique marker, and lose the marker and the quotes at the end.
    marker = uuid4().hex

    def mark(number: str) -> str:
        return marker + number

    content = json.loads(document, parse_float=mark, parse_int=mark, parse_constant=mark)
    if members:
        content |= members
    return re.sub(f'"{marker}([^"]*)"', r"\1", json_text(content, indent))


def sanitize_log_event(event: MutableMapping[str, Any]) -> MutableMapping[str, Any]:
    """Mask secrets and escape control characters in all fields of a log event, in place."""
    for name, value in event.items():
        escape = escape_multiline if name in _MULTILINE_LOG_FIELDS else escape_line
        event[name] = _mask_and_escape_recursively(value, escape)
    return event


def _mask_and_escape_recursively(value: Any, escape: Callable[[str], str]) -> Any:
    if value is None or isinstance(value, int | float):
        return value
    if isinstance(value, dict):
        return {
            _mask_and_escape_recursively(key, escape): _mask_and_escape_recursively(item, escape)
            for key, item in value.items()
        }
    if isinstance(value, list | tuple | set):
        return [_mask_and_escape_recursively(item, escape) for item in value]
    return escape(mask_secrets(str(value)))
