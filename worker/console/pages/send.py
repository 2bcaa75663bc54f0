"""The form for sending a command, and the handler that publishes the command."""

import json
from collections.abc import Collection
from typing import Any

from starlette.responses import Response

from domain.messages import CancelCommand, SendSnapshot
from schemas.fields.json_values import MAX_DEPTH_KEYWORD
from schemas.json_body import parse_json_body, parse_json_field
from worker.amqp.sending_channel import Destination
from worker.amqp.url import parse_first_amqp_url
from worker.console.errors import RequestError, invalid_field_error
from worker.console.request import ConsoleRequest
from worker.console.tokens import ROLE_PURGE, ROLE_SEND
from worker.operations.actions import audit_if_database_reachable
from worker.operations.drafts import (
    CommandDraft,
    build_routed_draft,
    parse_field_or_keep_text,
)
from worker.operations.sending import QUEUE_FULL_MESSAGE, CommandSender
from worker.runtime.exceptions import BrokerUnavailable
from worker.runtime.showing import pretty_json
from worker.settings import Settings
from worker.tooling.contract.messages import EXAMPLE_UUID
from worker.tooling.contract.page import (
    command_id_json_key,
    generate_publisher_code_examples,
    types_of,
)

CommandTypeDescription = dict[str, Any]  # The AsyncAPI description of one message.

JsonSchema = dict[str, Any]

# Keeps the command's properties apart from the form's own fields, `type` and `check`.
FORM_FIELD_PREFIX = "field."
NULL_FIELD_PREFIX = "null."  # A checkbox, since an optional field that is left empty is omitted.
_BUILT_IN_TYPES = (CancelCommand.__name__, SendSnapshot.__name__)


def show_send_form(request: ConsoleRequest) -> Response:
    """Show a form for one command type, with example programs that send the same command.

    The page begins with the project's commands and fields. The JSON has the catalogue's order.
    """
    commands = _command_descriptions_by_type(request)
    types = list(commands)
    if not request.wants_json:
        types.sort(key=lambda name: name in _BUILT_IN_TYPES)
    command_type = request.field("type") or types[0]
    entry = _find_command_type_description(request, command_type)
    id_name = command_id_json_key(entry)
    example_body = {id_name: EXAMPLE_UUID}  # No example can be generated for some field types.
    if entry["examples"]:
        example_body = entry["examples"][-1]["payload"]  # The last example is the smallest.
    fields = form_fields_for_schema(entry["payload"], id_name)
    if not request.wants_json:
        fields.sort(key=lambda field: (not field["is_required"], field["name"] == "timestamp"))
    data = {
        "types": types,
        "type": command_type,
        "about": entry.get("summary", ""),
        "schema": entry["payload"],
        "fields": fields,
        "example": {name: value for name, value in example_body.items() if name != id_name},
        "programs": _example_publisher_code_by_language(
            request.app_state.settings, entry, example_body
        ),
        "may": {"send": request.has_role(ROLE_SEND)},
    }
    nullable_names = _nullable_field_names(request, command_type)
    return request.render("send.html", data, nullable_names=nullable_names)


def _nullable_field_names(request: ConsoleRequest, command_type: str) -> set[str]:
    """Return the fields that can be None. In other optional ones, null stands for the default."""
    fields = request.app_state.component.codec.command_schema(command_type, 1).fields
    return {field.data_key or name for name, field in fields.items() if field.allow_none}


def send_command(request: ConsoleRequest) -> Response:
    """Validate a command and publish it. If the field `check` is set, only validate it."""
    settings = request.app_state.settings
    fields = dict(request.fields)
    entry = _find_command_type_description(request, request.field("type") or "")
    if entry["name"] == CancelCommand.__name__:
        request.require_roles(ROLE_PURGE)
    if "body" in fields:
        body = parse_json_body(fields["body"].encode(errors="surrogatepass"))
    else:
        nullable_names = _nullable_field_names(request, entry["name"])
        body = command_body_from_form(entry["payload"], fields, nullable_names)
    if request.submission_id:
        # The consumer then recognizes a repeat, even if this console was restarted in between.
        body = {command_id_json_key(entry): str(request.submission_id), **body}
    command = build_routed_draft(request.app_state.component, entry["name"], body)
    programs = _example_publisher_code_by_language(settings, entry, command.content)
    result = {"command_id": command.command_id, "programs": programs}
    if request.field("check"):
        return request.redirect_or_json(f"/send?type={entry['name']}", fits=True, **result)
    audit_parameters = {"type": command.type, "command_id": command.command_id}
    audit_if_database_reachable(settings, "send", audit_parameters, request.actor_name)
    _publish_and_confirm(settings, command)
    return request.redirect_or_json(f"/command?id={command.command_id}", sent=True, **result)


def _publish_and_confirm(settings: Settings, command: CommandDraft) -> None:
    """Publish a command, and raise `BrokerUnavailable` unless the broker confirms it."""
    confirmations: list[bool] = []

    def on_confirmation(_command: object, is_accepted: bool) -> None:
        confirmations.append(is_accepted)

    try:
        with settings.open_broker("send") as broker:
            destination = Destination(settings.command_queue, settings.command_exchange)
            sender = CommandSender(broker, destination, on_confirmation)
            sender.send(command)
            sender.finish()
    except BrokerUnavailable as error:
        raise BrokerUnavailable(
            f"RabbitMQ is unavailable, and has not confirmed the command: {error}"
        ) from error
    if confirmations != [True]:
        raise BrokerUnavailable(QUEUE_FULL_MESSAGE)


def _example_publisher_code_by_language(
    settings: Settings, entry: CommandTypeDescription, body: dict[str, Any]
) -> dict[str, str]:
    """Return source code that publishes this command body, by programming language."""
    if settings.command_exchange:
        return {}  # They would publish to this shard's queue, whichever owns the aggregate.
    node = parse_first_amqp_url(settings.amqp_url)
    url = f"{node.scheme}://guest:guest@{node.host_and_port}"  # Never show the real credentials.
    return generate_publisher_code_examples(entry, settings.command_queue, body, url)


def _find_command_type_description(
    request: ConsoleRequest, command_type: str
) -> CommandTypeDescription:
    """Return the AsyncAPI description of a command type, or raise `RequestError` if unknown."""
    if command_type in request.app_state.component.codec.internal_command_types:
        raise RequestError(422, f"{command_type} is internal: only the component itself sends it.")
    entry = _command_descriptions_by_type(request).get(command_type)
    if not entry:
        raise RequestError(422, "There is no command of this type.")
    return entry


def _command_descriptions_by_type(request: ConsoleRequest) -> dict[str, CommandTypeDescription]:
    """Return the AsyncAPI description of schema version 1 of each command, by command type.

    Internal commands are left out, because only the component itself may send them.
    """
    catalogue = request.app_state.catalogue
    internal_types = request.app_state.component.codec.internal_command_types
    return {
        entry["name"]: entry
        for key, entry in catalogue["components"]["messages"].items()
        if key in catalogue["operations"]
        and entry["x-schema-version"] == 1
        and entry["name"] not in internal_types
    }


def form_fields_for_schema(schema: JsonSchema, id_name: str = "command_id") -> list[dict[str, Any]]:
    """Return the template data of an HTML form field for each property of a command's schema.

    The command id, whose property is named `id_name`, gets no field, because it is generated.
    """
    required_names = schema.get("required", [])
    return [
        _describe_form_field(name, property_schema, is_required=name in required_names)
        for name, property_schema in schema.get("properties", {}).items()
        if name != id_name
    ]


def _describe_form_field(name: str, schema: JsonSchema, *, is_required: bool) -> dict[str, Any]:
    """Return the template data of the HTML form field for one JSON Schema property."""
    types = _non_null_json_schema_types(schema)
    choices = _enum_choices_as_text(schema)
    if choices:
        kind = "choice"
    elif types and types <= {"string", "integer", "number"}:
        kind = "text"
    else:
        kind = "json"
    example = next(iter(schema.get("examples", ())), "")
    return {
        "name": name,
        "is_required": is_required,
        "kind": kind,
        "about": schema.get("description", ""),
        "example": example if isinstance(example, str) else pretty_json(example),
        "choices": choices,
    }


def _enum_choices_as_text(schema: JsonSchema) -> list[str]:
    """Return the values of an enum or a boolean, as JSON text unless the type is a string."""
    types = _non_null_json_schema_types(schema)
    if types == {"boolean"}:
        return ["true", "false"]
    values = [value for value in schema.get("enum", ()) if value is not None]
    if types == {"string"}:
        return values
    return [json.dumps(value) for value in values]


def command_body_from_form(
    schema: JsonSchema, form: dict[str, str], nullable_names: Collection[str] = ()
) -> dict[str, Any]:
    """Build a command's body from a submitted form.

    An empty field is left out, unless it is required and may be null, or is marked as null. A field
    is parsed as JSON unless its schema asks for a string.
    """
    body: dict[str, Any] = {}
    required_names = schema.get("required", [])
    for name, property_schema in schema.get("properties", {}).items():
        text = form.get(FORM_FIELD_PREFIX + name)
        is_marked_null = bool(form.get(NULL_FIELD_PREFIX + name))
        if text and is_marked_null:
            raise invalid_field_error(name, "Enter a value or choose null, not both.")
        if not text:
            needs_null = text == "" and name in required_names and name in nullable_names
            if is_marked_null or needs_null:
                body[name] = None
        elif _non_null_json_schema_types(property_schema) == {"string"}:
            body[name] = text
        elif MAX_DEPTH_KEYWORD in property_schema:
            # A `JsonValue` would take mistyped JSON for a text.
            body[name] = parse_json_field(name, text)
        else:
            body[name] = parse_field_or_keep_text(name, text)
    return body


def _non_null_json_schema_types(schema: JsonSchema) -> set[str]:
    """Return the JSON types that a schema allows, except `null`."""
    return set(types_of(schema)) - {"null"}
