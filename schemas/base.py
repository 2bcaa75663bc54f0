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
    class. The schema of an older version declares all its fields, and so does one with a hook of
    marshmallow, such as `pre_load`. Register the schema in the `schemas` of the aggregate.

    **An upcaster** is the static method `upcast` of an older version's schema. It takes the JSON
    content of its version as a dictionary, and returns that of the next version. So when you add a
    further version, the earlier upcasters stay as they are.

    - An optional field that was omitted or `null` is missing from the content, so read it with
        `content.get`.
    - The result needs no `command_id` and no `timestamp`. Both keep the values that were sent.
    - The content and the result use the field names of the JSON messages, which `Meta(name=...)`
        may have changed. The schema of an older version ignores `Meta`, so give such a field a
        `data_key`.
    - If an upcaster raises an exception or returns invalid content, the attempt fails, as it does
        when a handler raises.
    - An older version needs no upcaster if it only lacks fields that have defaults in the class.
        The next version then needs a schema that sets `version`.

    A sender that repeats a command must use the same version as the first time, because the two
    are compared as they were sent.

    Attributes:
        message: The class of the command.
        type: The public name. Defaults to `<aggregate>.<Class>`, such as `account.Rename`.
        version: The value of the header `schema-version` that selects this schema. Defaults to 1.
            A consumer refuses a version that it does not know, with the code `unknown-type`.
        upcast: The upcaster of an older version.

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
    So each version costs one more message for every event, and an older one should end soon.

    A schema with a hook of marshmallow, such as `post_dump`, must declare all its fields, also the
    aggregate's id. A field with `load_only=True` is not published.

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
