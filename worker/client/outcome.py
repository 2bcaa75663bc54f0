"""The outcome of a command, as `Client.call` returns it."""

from dataclasses import dataclass
from enum import StrEnum
from typing import Any

from domain.messages import CommandFailed, CommandRejected
from schemas.json_body import parse_json_body
from worker.amqp.wire import NEW_AGGREGATE_VERSION_HEADER, ReceivedMessage


class Result(StrEnum):
    """How a command ended.

    Attributes:
        APPLIED: The command took effect, or had nothing to change.
        REJECTED: The domain refused the command, and nothing was changed.
        FAILED: The command could not be read or applied, was not allowed, or was cancelled.
    """

    APPLIED = "APPLIED"
    REJECTED = "REJECTED"
    FAILED = "FAILED"


@dataclass(frozen=True, kw_only=True)
class Outcome:
    """The message that tells how a command ended.

    Attributes:
        result: Whether the command was applied, was rejected, or has failed.
        type: The public name of the message: that of the command's first published event, such
            as `order.Placed`, or `CommandAccepted`, `CommandRejected` or `CommandFailed`.
        body: The JSON body of the message, in which UUIDs, decimals and times are text. That of a
            rejection or a failure has `code` and `reason`.
        new_version: The version of the aggregate after the command, or None if the message has
            none, as after a failure.
    """

    result: Result
    type: str
    body: dict[str, Any]
    new_version: int | None


_RESULT_BY_OUTCOME_TYPE = {
    CommandRejected.__name__: Result.REJECTED,
    CommandFailed.__name__: Result.FAILED,
}


def result_of(reply: ReceivedMessage) -> Result:
    """Return the result that the reply to a command reports."""
    return _RESULT_BY_OUTCOME_TYPE.get(reply.type or "", Result.APPLIED)


def read_outcome(reply: ReceivedMessage) -> Outcome:
    """Convert the reply to a command to an `Outcome`."""
    return Outcome(
        result=result_of(reply),
        type=reply.type or "",
        body=parse_json_body(reply.body),
        new_version=reply.headers.get(NEW_AGGREGATE_VERSION_HEADER),
    )
