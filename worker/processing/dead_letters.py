"""Builds the dead letter of a command that has failed."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from persistence.dead_letters.store import DeadLetter
from persistence.processes.reports import HandlerTimeouts
from schemas.errors import Undecodable
from worker.processing.decoding import FAILURE_KIND_CRASH, FAILURE_KIND_TOO_LARGE, DecodedMessage
from worker.processing.error_texts import masked_traceback
from worker.processing.headers import storable_delay_header
from worker.runtime.units import format_count_with_noun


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
        command_id=item.command_id,
        type=message.type,
        errors=dict(errors or {}),
        attempts=list(attempts),
        traceback=None if error is None else masked_traceback(error),
        is_too_large=isinstance(item.error, Undecodable)
        and item.error.kind == FAILURE_KIND_TOO_LARGE,
        body_bytes=item.incoming.body_bytes if item.incoming else None,
    )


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
