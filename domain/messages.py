"""The messages that a component exchanges with the world: commands in, events out."""

import os
from dataclasses import dataclass, field
from datetime import UTC, datetime
from functools import partial
from random import Random
from typing import Annotated, NewType
from uuid import UUID, uuid4

from domain.attributes import Meta

CommandID = NewType("CommandID", UUID)
EventID = NewType("EventID", UUID)

_now = partial(datetime.now, UTC)

# `uuid4` makes a system call for each id. This is our own, as anybody may seed Python's; and two
# processes shall not go on with the same numbers.
_random = Random()  # noqa: S311 - an id is no secret
os.register_at_fork(after_in_child=_random.seed)
CommandType = Annotated[str, Meta(description="The type of the command; empty where it had none.")]
_CODE, _REASON = "Why, for programs. Expect codes that you do not know.", "Why, for people."
Kinds = Annotated[tuple[str, ...], Meta(description="Kinds of aggregates.")]


def _event_id() -> EventID:
    return EventID(UUID(int=_random.getrandbits(128), version=4))


@dataclass(frozen=True, kw_only=True)
class Command:
    """A wish to change one aggregate. Whoever sends it again keeps its `command_id`."""

    command_id: CommandID = field(default_factory=lambda: CommandID(uuid4()))
    timestamp: datetime = field(default_factory=_now)


@dataclass(frozen=True, kw_only=True)
class Event:
    """A fact that followed from the command `command_id`. Times are aware and in UTC."""

    command_id: CommandID
    event_id: EventID = field(default_factory=_event_id)
    timestamp: datetime = field(default_factory=_now)


@dataclass(frozen=True, kw_only=True)
class CommandRejected(Event):
    """The domain refused the command: `code` for programs, `reason` for people."""

    command_type: CommandType
    code: Annotated[str, Meta(description=_CODE, example="not-found")]
    reason: Annotated[str, Meta(description=_REASON, example="There is no such thing.")]


@dataclass(frozen=True, kw_only=True)
class CommandFailed(Event):
    """The command became a dead letter: `code` is the dead letter's kind.

    The answer to a message in which no `command_id` could be found has none.
    """

    command_id: CommandID | None  # type: ignore[assignment]  # wider than in other events
    command_type: CommandType
    code: Annotated[str, Meta(description=_CODE, example="invalid")]
    reason: Annotated[str, Meta(description=_REASON, example="value: Not a valid string.")]


@dataclass(frozen=True, kw_only=True)
class CancelCommand(Command):
    """End a command that waits. It is the component's own, and for no aggregate."""

    cancels: Annotated[CommandID, Meta(description="The command_id of the command that waits.")]


@dataclass(frozen=True, kw_only=True)
class CommandCancelled(Event):
    """A waiting command has ended as failed."""

    cancelled: Annotated[CommandID, Meta(description="The command that has ended.")]


@dataclass(frozen=True, kw_only=True)
class SendSnapshot(Command):
    """Send the present state of aggregates to the queue in `reply_to`, and nowhere else.

    It is for a subscriber that has missed events. Without `aggregates`, all kinds are sent.
    """

    aggregates: Kinds | None = None


@dataclass(frozen=True, kw_only=True)
class SnapshotBegun(Event):
    """The state of these kinds of aggregates is on its way to the queue that asked for it."""

    aggregates: Kinds


@dataclass(frozen=True, kw_only=True)
class Snapshot(Event):
    """The present state of an aggregate. Of a removed one it has no more fields."""


@dataclass(frozen=True, kw_only=True)
class SnapshotSent(Event):
    """The whole snapshot has been sent."""

    aggregates: Annotated[dict[str, int], Meta(description="How many, of each kind.")]
    skipped: Annotated[
        dict[str, int],
        Meta(description="How many could not be loaded and were left out, of each kind."),
    ] = field(default_factory=dict)
    skipped_ids: Annotated[
        dict[str, tuple[str, ...]],
        Meta(description="The ids of the first 100 that were left out, of each kind."),
    ] = field(default_factory=dict)
