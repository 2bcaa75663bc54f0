import re
from collections.abc import Sequence
from typing import Any

from worker.amqp.storable import scalar

MOST = 20  # names in CORRELATION_HEADERS: they are in every event
_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]{0,127}", re.ASCII)
# Headers with a meaning of their own, and names that no field of a log can have.
_RESERVED = re.compile(
    r"x-.*|retry-.*|aggregate-.*|causation-id|schema-version|type|CC|BCC|traceparent|tracestate"
    r"|new-version|self|exc_info|stack_info"
)


def header_names(text: str) -> tuple[str, ...]:
    """Return the names, which commas part; raise `ValueError` with a sentence."""
    names = tuple(dict.fromkeys(name.strip() for name in text.split(","))) if text.strip() else ()
    if len(names) > MOST:
        raise ValueError(f"Must be at most {MOST} names.")
    for name in names:
        if not _NAME.fullmatch(name):
            raise ValueError("Must be names of headers, separated by commas: user-id,session-id.")
        if _RESERVED.fullmatch(name):
            raise ValueError(f"The header {name} has a meaning of its own and is never copied.")
    return names


def carried(headers: dict[str, Any], names: Sequence[str]) -> dict[str, Any]:
    return {
        name: scalar(value)
        for name in names
        if isinstance(value := headers.get(name), str | int) and not isinstance(value, bool)
    }
