"""The base classes of the schemas of commands and events."""

from collections.abc import Callable
from typing import Any, ClassVar

from domain.messages import Command, Event
from schemas.fields import Timestamp, Uuid
from schemas.fields.base import said
from schemas.fields.fast_schema import FastSchema

_ONCE = "Made by the sender, one for each command. Sent again under its id, it is applied once."


class MessageSchema(FastSchema):
    """One message on the wire: `type` is its public name, `version` its `schema-version`."""

    type: ClassVar[str]
    version: ClassVar[int] = 1


class CommandSchema(MessageSchema):
    """The schema of one command class; loads what a sender published.

    `upcast`: of an earlier version, a static method that makes of its content that of the next.
    """

    message: ClassVar[type[Command]]
    upcast: ClassVar[Callable[[dict[str, Any]], dict[str, Any]] | None] = None

    command_id = Uuid(required=True, metadata=said(_ONCE))
    timestamp = Timestamp(metadata=said("When it was decided. Left out: when it arrives."))


class EventSchema(MessageSchema):
    """The schema of one event class; dumps what subscribers read."""

    message: ClassVar[type[Any]]  # the aggregate's own event names the one that is published

    event_id = Uuid(required=True, metadata=said("The same whenever it is published again."))
    command_id = Uuid(required=True, metadata=said("The command that it came of."))
    timestamp = Timestamp(required=True, metadata=said("When it happened."))


MessageClass = type[Command | Event]
SchemaClass = type[CommandSchema | EventSchema]
