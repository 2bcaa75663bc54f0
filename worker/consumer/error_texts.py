"""Describes an exception for the log or for a dead letter, without secrets."""

import sys
import traceback

from persistence.aggregates.load_errors import AggregateLoadError
from persistence.config.masking import without_secrets
from worker.amqp.storable import printable

MAX_TRACEBACK = 8192  # the part of a traceback that a dead letter keeps
_MOST_CAUSES = 10
_MASKED = 2 * MAX_TRACEBACK  # Secrets are masked before a text is cut to its size.


def summary_of(error: Exception) -> str:
    """Describe an error for the log, without its message, which could quote a sender's data."""
    name = type(error).__name__
    if isinstance(error, AggregateLoadError):
        return f"{name}: {error.failure.place} of {error.failure.aggregate_id}"
    return name


def reason_of(error: Exception) -> str:
    """Return the class of the error and the beginning of its message, without secrets."""
    message = (
        getattr(error, "server_message", None) or error
    )  # the database's own message has more detail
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
