"""The schemas of the messages that every component has."""

import dataclasses
from typing import Any

from domain import messages
from schemas.base import EventSchema
from schemas.catalogue import schemas_of
from schemas.fields import Uuid
from schemas.fields.base import said


class CommandRejected(EventSchema):
    message = messages.CommandRejected

    def write(self, message: Any) -> dict[str, Any]:
        """Write the rejection, also if its `DomainError` has a code that is no text."""
        if not isinstance(message.code, str):
            code = getattr(message.code, "value", message.code)  # of an enum member
            message = dataclasses.replace(message, code=str(code))
        return super().write(message)


class CommandFailed(EventSchema):
    message = messages.CommandFailed

    command_id = Uuid(
        allow_none=True,
        metadata=said("The command; null in the answer to a message in which no id was found."),
    )


# The messages that every component has.
_COMMANDS = messages.CancelCommand, messages.SendSnapshot
_EVENTS = messages.CommandCancelled, messages.SnapshotBegun, messages.SnapshotSent
_NAMES = {message: message.__name__ for message in (*_COMMANDS, *_EVENTS)}
SCHEMAS = schemas_of([CommandRejected, CommandFailed], _NAMES, published={})
