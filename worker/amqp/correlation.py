"""Selects the headers that `CORRELATION_HEADERS` copies from a command to its events and logs."""

import re
from collections.abc import Sequence
from typing import Any

from worker.amqp.storable import to_storable_scalar

MAX_CORRELATION_HEADERS = 20  # Each one is added to every event.

_VALID_HEADER_NAME_PATTERN = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]{0,127}", re.ASCII)
# Headers that the worker or the broker interprets, and names that a log field cannot have.
_RESERVED_HEADER_NAME_PATTERN = re.compile(
    r"x-.*|retry-.*|aggregate-.*|causation-id|schema-version|type|CC|BCC|traceparent|tracestate"
    r"|new-version|self|exc_info|stack_info"
)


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
        if _RESERVED_HEADER_NAME_PATTERN.fullmatch(name):
            raise ValueError(f"The header {name} has a meaning of its own and is never copied.")
    return names


def select_correlation_headers(headers: dict[str, Any], names: Sequence[str]) -> dict[str, Any]:
    """Return those of the named headers whose values are text or integers."""
    return {
        name: to_storable_scalar(value)
        for name in names
        if isinstance(value := headers.get(name), str | int) and not isinstance(value, bool)
    }
