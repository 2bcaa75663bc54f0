"""What a command leaves behind: its outcome, its dead letter and its lines in the log."""

import os
import re
import sys
import traceback
from collections.abc import Mapping, Sequence
from functools import cache
from logging import DEBUG, WARNING
from typing import Any

from domain.messages import Event
from persistence.aggregates.identity_map import SavedEvent
from persistence.aggregates.load_errors import AggregateLoadError
from persistence.config.masking import without_secrets
from persistence.messages.outbox import DeadLetter, Outbox, OutgoingMessage
from persistence.relay import OutboxRow
from schemas.codec import EncodedEvent
from schemas.message import Undecodable
from worker.amqp import wire
from worker.amqp.declarations import dead_letter_queue
from worker.amqp.wire import Message, carried, printable
from worker.component import Component
from worker.consumer.decoding import TOO_LARGE, Decoded
from worker.runtime.logs import log

IN_DEV = "STARTED_BY_DEV" in os.environ  # who reads the log is who writes the program
MAX_TRACEBACK = 8192  # bytes of a traceback that a dead letter keeps
_MOST_CAUSES = 10  # exceptions of a chain of causes that are logged
_MASKED = 2 * MAX_TRACEBACK  # bytes of a text that are searched for secrets, before it is cut
_TRACEPARENT = re.compile(
    r"(?!ff)[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}", re.ASCII
)
_TRACESTATE = re.compile(r"[ -~\t]{1,512}")

Line = dict[str, Any]  # of the log


class Outcomes:
    """Turns events into messages, and adds outcomes to the outbox of one unit of work."""

    def __init__(self, component: Component, outbox: Outbox) -> None:
        self._component = component
        self._settings = component.settings
        self._outbox = outbox

    def of_change(self, saved: SavedEvent, cause: Message) -> list[OutgoingMessage]:
        """Return the messages of an aggregate's event, one for each version, the oldest first.

        An old subscriber reads the first message. It ignores the others as repeats, because they
        have the same event id and aggregate version.
        """
        place = {
            "aggregate-type": saved.aggregate_type,
            "aggregate-id": str(saved.aggregate_id),
            "aggregate-version": saved.aggregate_version,
        }
        shapes = self._component.codec.encode_versions(saved.event)
        return [self._message(shape, saved.event, cause, place) for shape in shapes]

    def _message(
        self, shape: EncodedEvent, event: Event, cause: Message, place: dict[str, Any]
    ) -> OutgoingMessage:
        """Return it with its headers; snapshot_messages.py makes those of snapshots.

        A new one is also named in worker/contract/document.py, `wire._RESERVED`,
        docs/wire-format.md, and in the console's `open_headers` if everybody may see it.
        """
        type_, version, body = shape
        timestamp = int(event.timestamp.timestamp())
        if timestamp < 0:
            raise ValueError(f"AMQP knows no time before 1970: {event.timestamp}")
        event_id = str(event.event_id)
        command_id = str(event.command_id) if event.command_id else None
        correlation_id = cause.correlation_id or command_id or cause.message_id or event_id
        headers = carried(cause.headers, self._settings.correlation_headers)
        if command_id:
            headers[wire.CAUSATION_HEADER] = command_id
        headers |= {wire.VERSION_HEADER: version, **place, **_trace(cause.headers)}
        if (tracing := self._component.tracing).is_on:
            headers |= tracing.created(self._settings.event_exchange, type_, event_id)
        return OutgoingMessage(type_, body, event_id, correlation_id, timestamp, headers)

    def of_ending(
        self, event: Event, cause: Message, version: int | None = None
    ) -> OutgoingMessage:
        """Return an outcome that is no aggregate's event; `version`: that of the aggregate."""
        place = {} if version is None else {wire.NEW_HEADER: version}
        return self._message(self._component.codec.encode(event), event, cause, place)

    def is_ours(self, queue: str) -> bool:
        return queue in (self._settings.command_queue, dead_letter_queue(self._settings))

    def reply(self, received: Decoded, outcome: OutgoingMessage) -> None:
        """Send the outcome to all who ask for it, each with a `correlation_id` of its own."""
        if not (received.message.reply_to or received.row):
            return
        sender = received.message.reply_to, received.message.correlation_id
        for reply_to, correlation_id in (sender, *(received.row.askers if received.row else ())):
            if reply_to and self.is_ours(reply_to):
                _warn_of_own_queue(reply_to)
            elif reply_to:
                reply = outcome._replace(correlation_id=correlation_id or outcome.correlation_id)
                self._outbox.add(reply, reply_to=reply_to)


@cache
def _warn_of_own_queue(queue: str) -> None:
    log.warning("a sender's reply_to is our own queue; no replies go there", queue=queue)


def _trace(headers: dict[str, Any]) -> dict[str, str]:
    if not headers:
        return {}
    parent, state = headers.get("traceparent"), headers.get("tracestate")
    if not isinstance(parent, str) or not _TRACEPARENT.fullmatch(parent):
        return {}
    if not isinstance(state, str) or not _TRACESTATE.fullmatch(state):
        return {"traceparent": parent}
    return {"traceparent": parent, "tracestate": state}


def letter(
    received: Decoded,
    kind: str,
    reason: str,
    *,
    errors: Mapping[str, list[str]] | None = None,
    attempts: Sequence[str] = (),
    error: Exception | None = None,
) -> DeadLetter:
    return DeadLetter(
        kind=kind,
        reason=reason,
        command=received.message.stored(),
        command_id=received.command_id,
        type=received.message.type,
        errors=dict(errors or {}),
        attempts=list(attempts),
        traceback=traceback_of(error) if error else None,
        is_too_large=getattr(received.fault, "kind", None) == TOO_LARGE,
    )


def letter_of_fault(received: Decoded, fault: Undecodable) -> DeadLetter:
    return letter(received, fault.kind, fault.reason, errors=fault.errors, error=fault.bug)


def summary_of(error: Exception) -> str:
    """Return what the log says of an error: nothing that could quote a sender's data."""
    name = type(error).__name__
    if isinstance(error, AggregateLoadError):
        return f"{name}: {error.failure.place} of {error.failure.aggregate_id}"
    return name


def reason_of(error: Exception) -> str:
    """Return the class of the error and the beginning of its message, without secrets."""
    message = getattr(error, "said", None) or error  # the database's own message has more detail
    text = without_secrets(printable(message, _MASKED))
    return f"{type(error).__name__}: {printable(text)}"


def traceback_of(error: Exception) -> str:
    """Return the end of the traceback, where the error was raised, without secrets."""
    text = printable("".join(traceback.format_exception(error)), max_bytes=sys.maxsize)
    return _end(without_secrets(_end(text, _MASKED)), MAX_TRACEBACK)


def frames_of(error: BaseException | None) -> str:
    """Return the traceback without the messages of exceptions, which may contain sender's data."""
    parts: list[str] = []
    while error and len(parts) < _MOST_CAUSES:
        frames = "".join(traceback.format_tb(error.__traceback__))
        parts.insert(0, f"{frames}{type(error).__name__}")
        error = error.__cause__ or (None if error.__suppress_context__ else error.__context__)
    return "\n\n".join(parts)[-MAX_TRACEBACK:]


def _end(text: str, size: int) -> str:
    return text.encode()[-size:].decode(errors="ignore")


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
