"""Builds the log lines about a command or an outgoing message."""

import os
from collections.abc import Mapping
from logging import DEBUG, WARNING
from typing import Any

from persistence.relay import OutboxRow
from worker.amqp import wire
from worker.amqp.wire import carried
from worker.component import Component
from worker.consumer.decoding import Decoded
from worker.consumer.error_texts import (
    frames_of,
    traceback_of,
)
from worker.consumer.trace_headers import _trace
from worker.runtime.logs import log

IN_DEV = "STARTED_BY_DEV" in os.environ  # who reads the log is who writes the program

Line = dict[str, Any]  # of the log


def line_about(component: Component, received: Decoded, event: str, **more: object) -> Line:
    """Return a log line about a command, with the ids that people search for."""
    message = received.message
    named = {
        "type": message.type,
        "command_id": received.command_id,
        "aggregate_id": component.aggregate_id(received.command),
        "correlation_id": message.correlation_id or received.command_id,
    }
    return _line(component, message.headers, event, named) | more


def line_about_outgoing(component: Component, row: OutboxRow, event: str, **more: object) -> Line:
    named = {
        "type": row.message.type,
        "message_id": row.message.message_id,
        "command_id": row.headers.get(wire.CAUSATION_HEADER),
        "aggregate_id": row.aggregate_id,
        "aggregate_version": row.headers.get("aggregate-version"),
        "correlation_id": row.message.correlation_id,
    }
    return _line(component, row.headers, event, named) | more


def _line(
    component: Component, headers: dict[str, Any], event: str, named: Mapping[str, object]
) -> Line:
    """Return the line without absent ids. A sender's header replaces no other field."""
    parent = _trace(headers).get("traceparent")
    ids = {**named, "trace_id": parent.split("-")[1] if parent else None}
    copied = carried(headers, component.settings.correlation_headers)
    return {**copied, "event": event, **{n: v for n, v in ids.items() if v is not None}}


class Failures:
    """Collects the log lines of a batch that are written only if it is committed."""

    def __init__(self, component: Component) -> None:
        self._component = component
        self._lines: list[tuple[int, Line]] = []  # with their levels

    def add(self, event: str, received: Decoded, attempt: int, error: str, **more: object) -> None:
        line = line_about(self._component, received, event, attempt=attempt, error=error, **more)
        self._lines.append((WARNING, line))

    def add_traceback(self, received: Decoded, error: Exception) -> None:
        """Add the traceback: whole in `dev`, else without words and at the level debug."""
        if IN_DEV or log.is_enabled_for(DEBUG):
            text = traceback_of(error) if IN_DEV else frames_of(error)
            line = line_about(self._component, received, "traceback", traceback=text)
            self._lines.append((WARNING if IN_DEV else DEBUG, line))

    def report(self) -> None:
        for level, line in self._lines:
            log.log(level, **line)
