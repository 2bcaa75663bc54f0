"""Validates the W3C trace headers of a message."""

import re
from typing import Any

_TRACEPARENT = re.compile(
    r"(?!ff)[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}", re.ASCII
)
_TRACESTATE = re.compile(r"[ -~\t]{1,512}")


def valid_trace_headers(headers: dict[str, Any]) -> dict[str, str]:
    """Return `traceparent` and `tracestate` from these headers, as far as they are valid."""
    if not headers:
        return {}
    parent = headers.get("traceparent")
    state = headers.get("tracestate")
    if not isinstance(parent, str) or not _TRACEPARENT.fullmatch(parent):
        return {}
    if not isinstance(state, str) or not _TRACESTATE.fullmatch(state):
        return {"traceparent": parent}
    return {"traceparent": parent, "tracestate": state}
