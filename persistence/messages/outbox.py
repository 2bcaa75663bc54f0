"""The outbox, and messages in the form in which they are stored."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, Final, Literal, NamedTuple, Self, get_args
from uuid import UUID

from persistence.engine.bulk import Inserts
from persistence.tables import outbox

# Header of a replayed command: the time of its first attempt, and the id of its first dead letter.
ORIGIN_HEADER = "retry-origin"
EVENT, REPLY = "event", "reply"  # what the relay sends
RETRY = "retry"  # in metrics: a waiting command
# The status of a command in the inbox.
Status = Literal["applied", "rejected", "failed", "retrying"]
# Besides these: `duplicate`, a command that the inbox knew already; `dead`, a dead letter without
# an inbox row of its own; `ignored`, an event that came because a `reply_to` named our queue.
Ending = Literal[Status, "duplicate", "dead", "ignored"]

APPLIED: Final = "applied"
REJECTED: Final = "rejected"
FAILED: Final = "failed"
RETRYING: Final = "retrying"
DUPLICATE: Final = "duplicate"
DEAD: Final = "dead"
IGNORED: Final = "ignored"

ENDINGS: tuple[Ending, ...] = (*get_args(Status), DUPLICATE, DEAD, IGNORED)


class OutgoingMessage(NamedTuple):
    """An event or a reply as it will be published; `headers` have scalar values."""

    type: str
    body: str
    message_id: str
    correlation_id: str
    timestamp: int
    headers: dict[str, Any]

    @classmethod
    def restored(cls, stored: Mapping[str, Any]) -> Self:
        """Return the message with these fields; others, from a newer release, are left out."""
        return cls(**{name: stored[name] for name in cls._fields})


@dataclass(frozen=True, slots=True)
class StoredCommand:
    """A command as it was received, to send it again; `properties` are JSON values."""

    body: bytes
    properties: dict[str, Any] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class DeadLetter:
    """A message that will not be applied, and why: `kind` for programs, `reason` for people."""

    kind: str
    reason: str
    command: StoredCommand
    command_id: UUID | None = None
    type: str | None = None
    errors: dict[str, list[str]] = field(default_factory=dict)
    traceback: str | None = None
    attempts: list[str] = field(default_factory=list)
    is_too_large: bool = False  # so that only the beginning of its body is kept


def relay_name(component: str) -> str:
    """Return the name of the relay's lock, and of the notifications that wake it."""
    return f"{component}.outbox"


class Outbox(Inserts):
    _table = outbox
    _names = "component", "reply_to", "aggregate_id", *OutgoingMessage._fields

    @property
    def kinds(self) -> set[str]:
        return {EVENT if row["reply_to"] is None else REPLY for row in self._rows}

    def add(
        self,
        message: OutgoingMessage,
        *,
        reply_to: str | None = None,
        aggregate_id: UUID | None = None,
    ) -> None:
        values = self._component, reply_to, aggregate_id, *message
        self._rows.append(dict(zip(self._names, values, strict=True)))
