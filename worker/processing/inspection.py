"""Reads a stored command without running the project's code on it.

A command's class, schema or upcaster may end the process or hang. Such a command must still be
listed, cancelled and replayed, so these actions read only its JSON.
"""

from domain.ids import AggregateId
from schemas.errors import Undecodable
from schemas.json_body import parse_json_body
from worker.amqp.wire import ReceivedMessage
from worker.component import Aggregate, Component
from worker.processing.decoding import CommandDecoder, DecodedMessage, NotDecoded
from worker.processing.headers import read_schema_version


def inspect_message(component: Component, message: ReceivedMessage) -> DecodedMessage:
    """Decode a message as far as that runs no code of the project.

    A built-in command is decoded, and an unknown type or malformed JSON gives the usual error.
    A command or task of the project gets only its id and its digest, and the error `NotDecoded`.
    """
    decoder = CommandDecoder(component.codec, component.settings.max_message_bytes)
    if not _reaches_project_code(component, message):
        return decoder.decode(message)
    return decoder.describe_crashing_message(message)._replace(error=NotDecoded())


def aggregate_of_message_type(component: Component, message: ReceivedMessage) -> Aggregate | None:
    """Return the kind of aggregate that handles a message's type, without reading the body."""
    version = read_schema_version(message.headers)
    if version is None:
        return None
    return component.aggregate_for_type(message.type or "", version)


def aggregate_id_in_body(component: Component, message: ReceivedMessage) -> AggregateId | None:
    """Return the aggregate's id as the JSON of a command has it, or None if it has no valid one."""
    version = read_schema_version(message.headers)
    if version is None:
        return None
    try:
        content = parse_json_body(message.body)
    except Undecodable:  # A body that is no JSON names no aggregate.
        return None
    return component.aggregate_id_in_message(message.type or "", version, content)


def _reaches_project_code(component: Component, message: ReceivedMessage) -> bool:
    """Tell whether decoding would pass a message to a schema or class of the project."""
    version = read_schema_version(message.headers)
    if version is None or message.is_foreign_event:
        return False
    command_class = component.codec.command_class(message.type or "", version)
    is_command = command_class in component.aggregate_by_command
    if not is_command and command_class not in component.handler_by_task:
        return False
    try:
        parse_json_body(message.body)
    except Undecodable:
        return False
    return True
