"""Describes the failure of a command, for the log or as a dead letter, without secrets."""

import sys
import traceback
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import PurePath

from domain.plain_errors import cause_of_error, plain_error
from persistence.aggregates.load_errors import AggregateLoadError
from persistence.config.masking import mask_secrets
from persistence.dead_letters.store import CutRow, DeadLetter
from persistence.engine.errors import CommandRefused, PersistenceError
from persistence.fingerprint import innermost_project_frame
from persistence.processes.reports import HandlerTimeouts
from schemas.errors import Undecodable
from worker.amqp.wire import to_storable_text
from worker.processing.decoding import FAILURE_KIND_CRASH, DecodedMessage
from worker.processing.headers import storable_delay_header
from worker.runtime.showing import escape_line
from worker.runtime.units import format_count_with_noun

MAX_TRACEBACK_BYTES = 8192  # the part of a traceback that a dead letter keeps
MAX_ATTEMPT_ERROR_BYTES = 1024
_MAX_PLACE_BYTES = 200
_MAX_CHAINED_EXCEPTIONS = 10
# Secrets are masked before a text is cut to its size.
_MAX_BYTES_SCANNED_FOR_SECRETS = 2 * MAX_TRACEBACK_BYTES


def error_summary_without_message(error: Exception) -> str:
    """Return an error's class name for the log, without its message, which may quote user data."""
    name = type(error).__name__
    if isinstance(error, AggregateLoadError):
        return f"{name}: {error.failure.place} of {error.failure.aggregate_id}"
    if isinstance(error, PersistenceError | CommandRefused) and error.place:
        return f"{name}: {error.place}"
    return name


def masked_error_class_and_message(error: Exception) -> str:
    """Return the class of the error and the beginning of its message, without secrets."""
    return f"{type(error).__name__}: {masked_error_message(error)}"


def masked_error_message(error: Exception) -> str:
    """Return the beginning of the error's message, without secrets."""
    message: object = error
    if isinstance(error, PersistenceError | CommandRefused) and error.server_message:
        message = error.server_message  # It has more detail.
    text = mask_secrets(to_storable_text(message, _MAX_BYTES_SCANNED_FOR_SECRETS))
    return to_storable_text(text)


def describe_failed_attempt(reason: str, frames: str | None) -> str:
    """Return the error to store with a waiting command: its first line, and where it was raised.

    Args:
        reason: The error's class and message, without secrets.
        frames: A traceback without the messages of exceptions, which could imitate a frame.
    """
    error_name, separator, message = reason.partition(": ")
    first_line = (error_name + separator + message.lstrip()).partition("\n")[0].removesuffix("\r")
    place = to_storable_text(escape_line(_describe_place(frames or "")), _MAX_PLACE_BYTES)
    remaining_bytes = MAX_ATTEMPT_ERROR_BYTES - len(place.encode())
    return to_storable_text(escape_line(first_line), remaining_bytes) + place


def _describe_place(frames: str) -> str:
    """Return the innermost place in the project's code, as in ` (at shop/order.py:12 in pay)`."""
    frame = innermost_project_frame(frames)
    if frame is None:
        return ""
    folder_and_file = "/".join(PurePath(frame[1]).parts[-2:])
    line_number = frame[0].partition('", line ')[2].partition(",")[0]
    return f" (at {folder_and_file}:{line_number} in {frame[2]})"


def masked_traceback(error: BaseException) -> str:
    """Return the end of the traceback, where the error was raised, without secrets."""
    text = to_storable_text(_format_traceback(error), max_bytes=sys.maxsize)
    return _truncate_to_last_bytes(
        mask_secrets(_truncate_to_last_bytes(text, _MAX_BYTES_SCANNED_FOR_SECRETS)),
        MAX_TRACEBACK_BYTES,
    )


def traceback_without_messages(error: BaseException | None) -> str:
    """Return the traceback without the messages of exceptions, which may contain sender's data."""
    return "\n\n".join(map(_frames_and_class, _chain(error)))[-MAX_TRACEBACK_BYTES:]


def _format_traceback(error: BaseException) -> str:
    try:
        return "".join(traceback.format_exception(plain_error(error)))
    except BaseException:  # Python also inspects its causes and members, which can raise anything.
        heading = "Traceback (most recent call last):"
        return "\n".join(f"{heading}\n{_frames_and_class(one)}: {one}\n" for one in _chain(error))


def _chain(error: BaseException | None) -> list[BaseException]:
    """Return an error and its causes as plain errors, the earliest first."""
    chain: list[BaseException] = []
    while error is not None and len(chain) < _MAX_CHAINED_EXCEPTIONS:
        chain.insert(0, plain_error(error))
        error = cause_of_error(error)
    return chain


def _frames_and_class(error: BaseException) -> str:
    return "".join(traceback.format_tb(error.__traceback__)) + type(error).__name__


def _truncate_to_last_bytes(text: str, size: int) -> str:
    return text.encode()[-size:].decode(errors="ignore")


# Dead letters


def build_dead_letter(
    item: DecodedMessage,
    kind: str,
    reason: str,
    *,
    errors: Mapping[str, list[str]] | None = None,
    attempts: Sequence[str] = (),
    error: BaseException | None = None,
) -> DeadLetter:
    """Build the dead letter record of a failed command, with its reason, attempts and traceback.

    Args:
        item: The message.
        kind: The kind of the dead letter, for programs.
        reason: The explanation for people.
        errors: The validation errors of each field.
        attempts: The times of the failed attempts.
        error: The exception whose traceback is kept.
    """
    message = item.message
    # A stored command has no headers of the broker, but the replay of a new one needs its delay.
    delay = {} if message.is_stored else storable_delay_header(message.headers)
    return DeadLetter(
        kind=kind,
        reason=reason,
        command=message.to_stored_command(**delay),
        command_id=item.command_id or (item.event.stand_in_id if item.event else None),
        type=message.type,
        errors=dict(errors or {}),
        attempts=list(attempts),
        traceback=None if error is None else masked_traceback(error),
        cut_row=_cut_row_of(item),
    )


def _cut_row_of(item: DecodedMessage) -> CutRow | None:
    row = item.incoming
    return CutRow(row.id, row.body_bytes) if row and row.is_cut else None


def build_timeout_dead_letter(item: DecodedMessage, timeouts: HandlerTimeouts) -> DeadLetter:
    """Build the dead letter of a command whose handler has timed out, with the handler's stack."""
    times = format_count_with_noun(timeouts.times, "time")
    reason = f"The handler timed out {times}; the command was not applied."
    dead_letter = build_dead_letter(item, FAILURE_KIND_CRASH, reason)
    if not timeouts.stack:
        return dead_letter
    traceback = f"Stack at the last timeout (most recent call last):\n{timeouts.stack}"
    return replace(dead_letter, traceback=traceback)


def build_undecodable_dead_letter(item: DecodedMessage, fault: Undecodable) -> DeadLetter:
    return build_dead_letter(item, fault.kind, fault.reason, errors=fault.errors, error=fault.bug)
