"""The form for sending a command, and the handler that publishes the command."""

from typing import Any

from starlette.responses import Response

from domain.messages import CancelCommand
from schemas.json_body import parse_json_body
from worker.amqp.url import parse_first_amqp_url
from worker.console.errors import RequestError
from worker.console.request import ConsoleRequest
from worker.console.roles import ROLE_PURGE, ROLE_SEND
from worker.console.schema_forms import command_body_from_form, form_fields_for_schema
from worker.operations.actions import audit_if_database_reachable
from worker.operations.drafts import CommandDraft, build_validated_command_draft
from worker.operations.sending import QUEUE_FULL_MESSAGE, CommandSender
from worker.runtime.exceptions import BrokerUnavailable
from worker.settings import Settings
from worker.tooling.contract.messages import EXAMPLE_UUID
from worker.tooling.contract.page import command_id_json_key, generate_publisher_code_examples

CommandTypeDescription = dict[str, Any]  # The AsyncAPI description of one message.


def show_send_form(request: ConsoleRequest) -> Response:
    """Show a form for one command type, with example programs that send the same command."""
    commands = _command_descriptions_by_type(request)
    command_type = request.field("type") or next(iter(commands))
    entry = _find_command_type_description(request, command_type)
    id_name = command_id_json_key(entry)
    example_body = {id_name: EXAMPLE_UUID}  # No example can be generated for some field types.
    if entry["examples"]:
        example_body = entry["examples"][-1]["payload"]  # The last example is the smallest.
    data = {
        "types": list(commands),
        "type": command_type,
        "about": entry.get("summary", ""),
        "schema": entry["payload"],
        "fields": form_fields_for_schema(entry["payload"], id_name),
        "example": {name: value for name, value in example_body.items() if name != id_name},
        "programs": _example_publisher_code_by_language(
            request.app_state.settings, entry, example_body
        ),
        "may": {"send": request.has_role(ROLE_SEND)},
    }
    return request.render("send.html", data)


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
        body = command_body_from_form(entry["payload"], fields)
    command = build_validated_command_draft(request.app_state.component.codec, entry["name"], body)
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

    with settings.open_broker("send") as broker:
        sender = CommandSender(broker, settings.command_queue, on_confirmation)
        sender.send(command)
        sender.finish()
    if confirmations != [True]:
        raise BrokerUnavailable(QUEUE_FULL_MESSAGE)


def _example_publisher_code_by_language(
    settings: Settings, entry: CommandTypeDescription, body: dict[str, Any]
) -> dict[str, str]:
    """Return source code that publishes this command body, by programming language."""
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
