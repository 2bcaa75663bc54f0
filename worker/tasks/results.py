"""The results of one attempt of a task, as values."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from persistence.waiting.task_claims import ClaimedTask
from worker.processing.error_texts import (
    masked_error_class_and_message,
    masked_traceback,
    traceback_without_messages,
)
from worker.processing.follow_ups import EncodedFollowUp


@dataclass(frozen=True, slots=True)
class Succeeded:
    """The task's method has returned these follow-ups."""

    follow_ups: Sequence[EncodedFollowUp]


@dataclass(frozen=True, slots=True)
class AttemptFailed:
    """The attempt has raised or timed out. The task is retried until `retry_for` is over.

    Attributes:
        error_name: The class of the error. Unlike the reason, it quotes no data and can be logged.
        reason: The error's class and message.
        traceback: Where the error was raised, or where the thread is stuck.
        loggable_traceback: The same without the messages of exceptions, which may quote data.
    """

    error_name: str
    reason: str
    traceback: str | None
    loggable_traceback: str | None

    @classmethod
    def from_error(cls, error: Exception) -> "AttemptFailed":
        reason = masked_error_class_and_message(error)
        loggable_traceback = traceback_without_messages(error)
        return cls(type(error).__name__, reason, masked_traceback(error), loggable_traceback)


@dataclass(frozen=True, slots=True)
class FailedForGood:
    """Another attempt cannot help, so the task becomes a dead letter of this kind at once.

    Attributes:
        kind: The kind of the dead letter.
        reason: The explanation for people.
        traceback: Where the project's code has raised, if it has.
        errors: The validation errors of each field, if the task cannot be decoded.
    """

    kind: str
    reason: str
    traceback: str | None = None
    errors: Mapping[str, list[str]] = field(default_factory=dict)


AttemptResult = Succeeded | AttemptFailed | FailedForGood


class FinishedAttempt(NamedTuple):
    """An attempt whose result is not recorded yet. It has taken `seconds`."""

    task: ClaimedTask
    result: AttemptResult
    seconds: float = 0.0
