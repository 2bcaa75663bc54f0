"""Redaction of message content."""

from __future__ import annotations

from typing import Any

from worker.console.request import ConsoleRequest
from worker.console.roles import BODIES


def without_body(event: dict[str, Any]) -> dict[str, Any]:
    """Return what is known of an event but for what senders may have written."""
    open_headers = "aggregate-type", "aggregate-id", "aggregate-version", "causation-id"
    headers = {name: value for name, value in event["headers"].items() if name in open_headers}
    return event | {"body": None, "correlation_id": None, "headers": headers}


def _shown(request: ConsoleRequest, parameters: dict[str, object]) -> dict[str, object]:
    """Leave out what was searched for in bodies, and bodies that an earlier release kept."""
    hidden = () if request.may(BODIES) else ("text", "old", "new", "cause")
    return {name: value for name, value in parameters.items() if name not in hidden}
