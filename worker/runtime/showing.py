"""How others' text is shown to people: it neither steers a terminal nor tells secrets."""

import json
import re
from collections.abc import Callable, MutableMapping
from dataclasses import fields, is_dataclass
from datetime import date, time
from enum import Enum
from typing import Any
from uuid import uuid4

from persistence.config.masking import without_secrets

# What a terminal obeys or what hides or reorders other text: C0, DEL and C1 controls, line and
# paragraph separators, bidirectional and invisible marks, tags, what is no character at all.
_HARMFUL = (
    "\x7f-\x9f\xad\u061c\u180e\u200b\u200e\u200f\u2028-\u202e\u2060-\u206f\ud800-\udfff\ufeff"
    "\ufff9-\ufffb\ufffe\uffff\U000e0000-\U000e007f"
)
_IN_TEXT = re.compile(f"[\0-\x1f{_HARMFUL}]")
_IN_LINES = re.compile(f"[\0-\x08\x0b-\x1f{_HARMFUL}]")  # but newline and tab
_IN_JSON = re.compile(f"[{_HARMFUL}]")  # which has escaped C0 already, but for its own layout


def harmless(text: str) -> str:
    """Return the text in one line, with escapes for whatever is no plain character."""
    return _IN_TEXT.sub(_escape, text)


def harmless_lines(text: str) -> str:
    """Return the text, whose line breaks and tabs are its layout, with escapes for the rest."""
    return _IN_LINES.sub(_escape, text)


def as_on_the_wire(value: Any) -> Any:
    """Return what JSON can say of a value of the domain: the same as messages have."""
    if isinstance(value, Enum):
        return value.value
    if isinstance(value, date | time):  # a datetime is a date
        return value.isoformat()
    if isinstance(value, set | frozenset):
        # Imported here, because it imports marshmallow, which would slow down `--help`.
        from schemas.fields.containers import sort_key  # noqa: PLC0415

        return sorted(value, key=sort_key)
    if is_dataclass(value):
        return {field.name: getattr(value, field.name) for field in fields(value)}
    return str(value)


def json_text(content: Any, indent: int | None = None) -> str:
    """Return JSON with escapes for whatever is no plain character; what has no JSON is text."""
    text = json.dumps(content, ensure_ascii=False, indent=indent, default=as_on_the_wire)
    return _IN_JSON.sub(lambda match: json.dumps(match.group())[1:-1], text)


def shown(value: Any) -> str:
    """Return the value in one line, harmless and without secrets."""
    return "-" if value is None else harmless(without_secrets(str(value)))


def pretty(value: Any) -> str:
    """Return JSON in its layout; a text that is no JSON stays as it is."""
    if not isinstance(value, str):
        return json_text(value, indent=2)
    mark = uuid4().hex
    keep: Any = mark.__add__  # numbers stay as they were written: a float may be another one
    try:
        content = json.loads(value, parse_float=keep, parse_int=keep, parse_constant=keep)
        return re.sub(f'"{mark}([^"]*)"', r"\1", json_text(content, indent=2))
    except (ValueError, RecursionError):
        return harmless_lines(value)


def make_harmless(event: MutableMapping[str, Any]) -> MutableMapping[str, Any]:
    for name, value in event.items():
        has_lines = name in ("exception", "stacks", "traceback")
        event[name] = _shown(value, harmless_lines if has_lines else harmless)
    return event


def _shown(value: Any, show: Callable[[str], str]) -> Any:
    if value is None or isinstance(value, int | float):
        return value
    if isinstance(value, dict):
        return {_shown(k, show): _shown(v, show) for k, v in value.items()}
    if isinstance(value, list | tuple | set):
        return [_shown(item, show) for item in value]
    return show(without_secrets(str(value)))


def _escape(match: re.Match[str]) -> str:
    code = ord(match.group())
    return f"\\x{code:02x}" if code < 0x100 else f"\\u{code:04x}"


from worker.runtime.units import counted as counted  # noqa  TEMPORARY
from worker.runtime.units import length as length  # noqa  TEMPORARY
from worker.runtime.time_options import AGO as AGO  # noqa  TEMPORARY
from worker.runtime.time_options import MOMENT as MOMENT  # noqa  TEMPORARY
from worker.runtime.time_options import PAST as PAST  # noqa  TEMPORARY
from worker.runtime.time_options import time_before as time_before  # noqa  TEMPORARY
