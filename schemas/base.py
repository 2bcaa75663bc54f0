"""The base classes of the schemas of commands and events."""

from collections.abc import Callable
from typing import Any, ClassVar

from domain.messages import Command, Event
from schemas.fields import Timestamp, Uuid
from schemas.fields.base import said
from schemas.fields.fast_schema import FastSchema


class MessageSchema(FastSchema):
    """The common base class of the schemas of commands and events.

    Attributes:
        type: The public name of the message, sent as the AMQP property `type`.
        version: The version of the schema, sent as the header `schema-version`.
    """

    type: ClassVar[str]
    version: ClassVar[int] = 1


class CommandSchema(MessageSchema):
    """The JSON form of one version of a command.

    Declare only the fields that need a special form: the others are derived from the command's
    class. The schema of an older version declares all its fields. Register the schema in the
    `schemas` of the aggregate.

    Attributes:
        message: The class of the command.
        type: The public name. Defaults to `<aggregate>.<Class>`, such as `account.Rename`.
        version: The value of the header `schema-version` that selects this schema. Defaults to 1.
        upcast: For an older version, a static method that converts its content to that of the
            next version. It takes and returns a dictionary of JSON values.

    Example:
        ```python
        class RenameSchema(CommandSchema):
            message = Rename

            owner = fields.Text(max_length=80, data_key="ownerName")
        ```
    """

    message: ClassVar[type[Command]]
    upcast: ClassVar[Callable[[dict[str, Any]], dict[str, Any]] | None] = None

    command_id = Uuid(
        required=True,
        metadata=said(
            "A new id for each command, chosen by the sender. A command that is sent again with the"
            " same id is applied only once."
        ),
    )
    timestamp = Timestamp(
        metadata=said("When the sender issued the command. Defaults to the time of its arrival.")
    )


class EventSchema(MessageSchema):
    """The JSON form of one version of an event.

    Declare only the fields that need a special form: the others are derived from the event's
    class. The schema of an older version declares all its fields. Register the schema in the
    `schemas` of the aggregate. An event with several schemas is published once in each version.

    Attributes:
        message: The domain event, such as `Account.Renamed`, or its public event.
        type: The public name. Defaults to `<aggregate>.<Class>`, such as `account.Renamed`.
        version: The value of the header `schema-version`. Defaults to 1.

    Example:
        ```python
        class RenamedSchema(EventSchema):
            message = Account.Renamed

            owner = fields.Text(data_key="ownerName")
        ```
    """

    message: ClassVar[type[Any]]  # a domain event is replaced by its public event at startup

    event_id = Uuid(
        required=True,
        metadata=said("The id of the event. It stays the same if the event is published again."),
    )
    command_id = Uuid(required=True, metadata=said("The id of the command that caused the event."))
    timestamp = Timestamp(required=True, metadata=said("When the event happened."))


MessageClass = type[Command | Event]
SchemaClass = type[CommandSchema | EventSchema]
