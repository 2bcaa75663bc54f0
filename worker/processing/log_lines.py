"""Builds the log lines about a command or an outgoing message."""

from collections.abc import Mapping
from logging import DEBUG, WARNING
from traceback import walk_tb
from typing import Any
from uuid import UUID

from domain.ids import AggregateId, may_be_hashed_id
from domain.plain_errors import plain_error
from persistence.config.project import cli_program_name, source_package_names
from persistence.outbox.store import OutboxRow
from persistence.waiting.kinds import CommandAttempt
from worker.amqp import wire
from worker.amqp.wire import select_correlation_headers
from worker.component import Component
from worker.processing.decoding import DecodedMessage
from worker.processing.failure_texts import (
    masked_traceback,
    traceback_without_messages,
)
from worker.processing.headers import valid_trace_headers
from worker.runtime import sentry
from worker.runtime.logs.error_records import FailedAttempt
from worker.runtime.logs.logger import IS_STARTED_BY_DEV, log

LogLineFields = dict[str, Any]  # the fields of one structured log line


def command_log_line(
    component: Component, item: DecodedMessage, event: str, **more: object
) -> LogLineFields:
    """Return a log line about a command, with the ids that people search for."""
    message = item.message
    ids = {
        "type": message.type,
        "command_id": item.command_id,
        "aggregate_id": component.aggregate_id(item.command),
        "correlation_id": message.correlation_id or item.command_id,
        # The sender of a callback's message knows none of our ids.
        "message_id": message.message_id if message.callback_command else None,
    }
    return _build_log_line_with_ids(component, message.headers, event, ids) | more


def pointers_to_error(error: BaseException | None, command_id: object) -> LogLineFields:
    """Return the fields that tell where an error was raised, and which command shows its text.

    The place is the innermost one in the project's code, or else the innermost of all.
    """
    fields: LogLineFields = {"see": f"{cli_program_name()} command {command_id}"}
    frames = list(walk_tb(plain_error(error).__traceback__)) if error is not None else []
    if not frames:
        return fields
    packages = source_package_names()
    own_frames = [
        (frame, line)
        for frame, line in frames
        if str(frame.f_globals.get("__name__")).partition(".")[0] in packages
    ]
    frame, line = (own_frames or frames)[-1]
    return {"file": frame.f_code.co_filename, "line": line, **fields}


def outgoing_message_log_line(
    component: Component, row: OutboxRow, event: str, **more: object
) -> LogLineFields:
    ids = {
        "type": row.message.type,
        "message_id": row.message.message_id,
        "command_id": row.headers.get(wire.CAUSATION_HEADER),
        "aggregate_id": _aggregate_id_of_row(component, row),
        "aggregate_version": row.headers.get("aggregate-version"),
        "correlation_id": row.message.correlation_id,
    }
    return _build_log_line_with_ids(component, row.headers, event, ids) | more


def _aggregate_id_of_row(component: Component, row: OutboxRow) -> AggregateId | None:
    """Return the id of an outgoing message's aggregate, and never the hash that stands for it."""
    id_types = {aggregate.name: aggregate.id_type for aggregate in component.entries}
    has_only_uuids = set(id_types.values()) <= {UUID}
    if row.aggregate_id is None or has_only_uuids or not may_be_hashed_id(row.aggregate_id):
        return row.aggregate_id
    id_text: str | None = row.headers.get("aggregate-id")
    if id_text is not None and id_types.get(row.headers.get("aggregate-type", "")) is int:
        return int(id_text)
    return id_text


def _build_log_line_with_ids(
    component: Component, headers: dict[str, Any], event: str, ids: Mapping[str, object]
) -> LogLineFields:
    """Return the fields of a log line: the event, known ids, trace id and correlation headers."""
    parent = valid_trace_headers(headers).get("traceparent")
    all_ids = {**ids, "trace_id": parent.split("-")[1] if parent else None}
    known_ids = {name: value for name, value in all_ids.items() if value is not None}
    copied = select_correlation_headers(headers, component.settings.correlation_headers)
    return {**copied, "event": event, **known_ids}


class FailureLog:
    """Collects the log lines and errors of a batch, which count only if it is committed.

    Attributes:
        errors: The failed attempts, for `worker.errors`.
    """

    def __init__(self, component: Component) -> None:
        self._component = component
        self._lines: list[tuple[int, LogLineFields]] = []  # with their levels
        self.errors: list[FailedAttempt] = []

    def add(
        self, event: str, item: DecodedMessage, attempt: int, error: str, **more: object
    ) -> None:
        line = command_log_line(self._component, item, event, attempt=attempt, error=error, **more)
        self._lines.append((WARNING, line))

    def add_traceback(self, item: DecodedMessage, error: Exception) -> None:
        """Buffer a log line with a failed command's traceback.

        Under `dev` it is complete; otherwise it lacks the messages and has the level debug.
        """
        if IS_STARTED_BY_DEV or log.is_enabled_for(DEBUG):
            text = (
                masked_traceback(error) if IS_STARTED_BY_DEV else traceback_without_messages(error)
            )
            line = command_log_line(self._component, item, "traceback", traceback=text)
            self._lines.append((WARNING if IS_STARTED_BY_DEV else DEBUG, line))

    def add_error(
        self, item: DecodedMessage, error: BaseException, attempt: CommandAttempt, *, is_last: bool
    ) -> None:
        """Add a failed attempt to `errors`."""
        number = attempt.counted_attempts
        scopes = item.sentry_scopes or sentry.current_scopes()
        self.errors.append(
            FailedAttempt(error, item.command_id, item.message.type, number, is_last, scopes)
        )

    def write(self) -> None:
        for level, line in self._lines:
            log.log(level, **line)
