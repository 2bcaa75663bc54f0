"""Data classes for stored messages: outgoing messages, received commands and dead letters."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, NamedTuple, Self
from uuid import UUID


class OutgoingMessage(NamedTuple):
    """An event or a reply as it will be published; `headers` have scalar values."""

    type: str
    body: str
    message_id: str
    correlation_id: str
    timestamp: int
    headers: dict[str, Any]

    @classmethod
    def from_stored(cls, stored: Mapping[str, Any]) -> Self:
        """Build an outgoing message from its stored fields, ignoring unknown ones."""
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
