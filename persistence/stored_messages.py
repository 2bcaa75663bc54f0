"""The forms in which several tables store an outgoing message or a received command."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, NamedTuple, Self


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
