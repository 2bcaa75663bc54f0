"""Validates the W3C trace headers of a message."""

import re
from typing import Any

_TRACEPARENT_PATTERN = re.compile(
    r"(?!ff)[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}", re.ASCII
)
_TRACESTATE_PATTERN = re.compile(r"[ -~\t]{1,512}")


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
