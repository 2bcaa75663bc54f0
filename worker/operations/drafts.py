"""Functions that validate a command typed in by an operator, before it is sent to the queue."""

import json
from collections.abc import Collection
from typing import Any, NamedTuple
from uuid import uuid4

from domain.ids import is_derived_command_id
from domain.messages import RunSchedule
from persistence.config.project import cli_program_name
from schemas.codec import MessageCodec
from schemas.errors import Undecodable
from schemas.fields import JsonValue
from schemas.fields.json_numbers import parse_json_float
from schemas.json_body import parse_json_body, parse_json_field
from worker.amqp.permissions import SENDER_NOT_ALLOWED_ERROR_CODE
from worker.component import Component
from worker.processing.decisions import RESERVED_COMMAND_ID_REASON
from worker.processing.ownership import routing_key_of


class CommandDraft(NamedTuple):
    """A validated command that is ready to be sent.

    Attributes:
        type: The message type.
        version: The schema version.
        command_id: The id of the command.
        content: The fields of the body.
        line: The number of the input line that the command was read from.
        routing_key: The key that selects its shard, if `COMMAND_EXCHANGE` is set.
    """

    type: str
    version: int
    command_id: str
    content: dict[str, Any]
    line: int = 1
    routing_key: str | None = None


def build_routed_draft(
    component: Component,
    message_type: str,
    content: dict[str, Any],
    version: int = 1,
    typed: Collection[str] = (),
) -> CommandDraft:
    """Do what `build_validated_command_draft` does, and add the routing key for shards."""
    codec = component.codec
    draft = build_validated_command_draft(codec, message_type, content, version, typed)
    if component.settings.command_exchange is None:
        return draft
    command, repeat = (codec.decode(message_type, draft.content, version) for _ in range(2))
    draft = draft._replace(routing_key=routing_key_of(command, component.aggregate_by_command))
    if component.aggregate_id(command) == component.aggregate_id(repeat):
        return draft
    # The class generates the aggregate's id, and the shard would generate another.
    if codec.command_id_name(message_type, version) in content:
        key = component.aggregate_by_command[type(command)].keys[0]
        advice = "Give it, or a repeat of this command could reach another shard."
        raise Undecodable("invalid", f"{key}: {advice}", {key: [advice]})
    _, newest_version, body = codec.encode_with_id(command, command.command_id)
    return draft._replace(version=newest_version, content=parse_json_body(body.encode()))


def build_validated_command_draft(
    codec: MessageCodec,
    message_type: str,
    content: dict[str, Any],
    version: int = 1,
    typed: Collection[str] = (),
) -> CommandDraft:
    """Validate the fields of a command, and generate its `command_id` if it has none.

    Args:
        codec: The component's codec.
        message_type: The type of the command.
        content: The fields of the body.
        version: The schema version.
        typed: The names of the fields that were entered as plain text. If the schema refuses such
            a text, it is parsed as JSON, so that `quantity=3` and `paid=true` work. For a
            `JsonValue`, it is parsed if it begins like an object or an array.

    Raises:
        Undecodable: The fields are no valid command of this type, or senders may not send it.
    """
    if message_type in codec.task_class_by_type:
        reason = (
            f"{message_type} is a task, which is an internal command: only the component itself"
            " creates it. Send the command that causes it."
        )
        raise Undecodable(SENDER_NOT_ALLOWED_ERROR_CODE, reason)
    if codec.command_class(message_type, version) is RunSchedule:
        reason = (
            f"{message_type} is an internal command: only the component itself creates the runs of"
            f" its schedules. To start one early, use `{cli_program_name()} waiting now`."
        )
        raise Undecodable(SENDER_NOT_ALLOWED_ERROR_CODE, reason)
    if message_type in codec.internal_command_types:
        reason = (
            f"{message_type} is an internal command: only the component itself sends it, as a"
            " follow-up. Send the command that causes it."
        )
        raise Undecodable(SENDER_NOT_ALLOWED_ERROR_CODE, reason)
    content = {codec.command_id_name(message_type, version): str(uuid4()), **content}
    free_form_fields = _json_value_fields(codec, message_type, version) & set(typed)
    typed = set(typed) - free_form_fields
    for name in free_form_fields:
        if str(content[name]).lstrip().startswith(("{", "[")):
            content[name] = parse_json_field(name, str(content[name]))
    try:
        command = codec.decode(message_type, content, version)
    except Undecodable as error:
        invalid_fields = {path.partition(".")[0] for path in error.errors}
        fields_to_parse = invalid_fields & content.keys() & typed
        if not fields_to_parse:
            raise
        parsed = {name: parse_field_or_keep_text(name, content[name]) for name in fields_to_parse}
        return build_validated_command_draft(
            codec, message_type, content | parsed, version, typed - invalid_fields
        )
    except Exception as error:  # the command's own class can raise anything
        raise Undecodable("invalid", f"The program can make no command of it: {error}") from error
    if is_derived_command_id(command.command_id):
        raise Undecodable(SENDER_NOT_ALLOWED_ERROR_CODE, RESERVED_COMMAND_ID_REASON)
    return CommandDraft(message_type, version, str(command.command_id), content)


def _json_value_fields(codec: MessageCodec, message_type: str, version: int) -> set[str]:
    if codec.command_class(message_type, version) is None:
        return set()
    fields = codec.command_schema(message_type, version).fields.items()
    return {field.data_key or name for name, field in fields if isinstance(field, JsonValue)}


def parse_field_or_keep_text(name: str, text: str) -> Any:
    """Do as `parse_json_or_keep_text`, but refuse a NaN or a repeated name inside the value."""
    value = parse_json_or_keep_text(text)
    return parse_json_field(name, text) if isinstance(value, dict | list) else value


def parse_json_or_keep_text(text: str | bytes) -> Any:
    """Parse JSON. Return invalid JSON as a string, so that a schema can report its own error."""
    try:
        return json.loads(text, parse_float=parse_json_float, parse_constant=str)
    except ValueError, RecursionError:
        if isinstance(text, str):
            return text
        return text.decode(errors="backslashreplace")
