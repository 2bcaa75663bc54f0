"""Writes the command that a scenario handles as the message that the component would get."""

from collections.abc import Mapping
from typing import Any
from uuid import UUID

from domain.ids import is_derived_command_id
from domain.json_values import NoJsonType
from domain.messages import Command, InternalCommand
from persistence.waiting.encoding import encode_headers
from persistence.waiting.kinds import FromCommand
from schemas.base import CommandSchema
from schemas.codec import MessageCodec
from worker.amqp.sending_channel import CommandMessage
from worker.amqp.wire import ReceivedMessage, message_from_pika
from worker.testing.foreign_events import to_json


def encode_command(
    codec: MessageCodec, command: Command, own_headers: Mapping[str, str | int]
) -> ReceivedMessage:
    """Build a sender's message, or that of a follow-up if only a follow-up can be this command."""
    schema = codec.newest_schema(command)
    body = _encode_body(codec, schema, command).encode()
    sent = CommandMessage(schema.type, schema.version, str(command.command_id), body, own_headers)
    message = message_from_pika(sent.properties(reply_to=None), body)
    is_internal = isinstance(command, InternalCommand)
    if not is_internal and not has_derived_id(command):
        return message
    headers = encode_headers(origin=FromCommand(command.command_id), is_internal=is_internal)
    return message._replace(headers=message.headers | headers, is_stored=True)


def has_derived_id(command: Command) -> bool:
    """Tell whether a test has taken a command, or its id, from a follow-up."""
    return isinstance(command.command_id, UUID) and is_derived_command_id(command.command_id)


def _encode_body(codec: MessageCodec, schema: CommandSchema, command: Command) -> str:
    """Write the JSON. Unlike `Client`, also write values that the component will refuse."""
    if any(field.load_only for field in schema.fields.values()):
        return _encode_each_field(schema, command)
    try:
        _, _, body = codec.encode(command)
    except Exception:  # The decoder will name the invalid field.
        return _encode_each_field(schema, command)
    return body


def _encode_each_field(schema: CommandSchema, command: Command) -> str:
    content: dict[str, Any] = {}
    for name, field in schema.load_fields.items():
        attribute = field.attribute or name
        if not hasattr(command, attribute):
            continue
        try:
            value = field.serialize(attribute, command)
        except Exception as error:  # A project's field can raise anything for an invalid value.
            if isinstance(error.__cause__, NoJsonType):
                raise  # Otherwise `to_json` would silently turn the value into valid JSON.
            value = getattr(command, attribute)
        content[field.data_key or name] = value
    return to_json(content)
