"""Builds the dead letter of a command that has failed."""

from collections.abc import Mapping, Sequence

from persistence.messages.outbox import DeadLetter
from schemas.message import Undecodable
from worker.consumer.decoding import TOO_LARGE, Decoded
from worker.consumer.error_texts import traceback_of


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
