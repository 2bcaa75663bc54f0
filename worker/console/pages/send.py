"""Pages: send."""

from starlette.responses import Response

from domain.messages import CancelCommand
from schemas.codec import parse
from worker.amqp.url import first_node
from worker.console.errors import Refusal
from worker.console.request import ConsoleRequest
from worker.console.roles import PURGE, SEND
from worker.console.schema_forms import Schema, content_of, fields_of
from worker.contract.document import EXAMPLE_ID
from worker.contract.page import command_id_name, publishing
from worker.operations.actions import record_if_reachable
from worker.operations.sending import FULL, Sender, draft
from worker.runtime.exceptions import BrokerUnavailable


def form(request: ConsoleRequest) -> Response:
    commands = _commands(request)
    type = request.field("type") or next(iter(commands))
    message = _command(request, type)
    id_name = command_id_name(message)
    bodies = [example["payload"] for example in message["examples"]]
    least = bodies[-1] if bodies else {id_name: EXAMPLE_ID}  # some fields have no example
    content = {
        "types": list(commands),
        "type": type,
        "about": message.get("summary", ""),
        "schema": message["payload"],
        "fields": fields_of(message["payload"], id_name),
        "example": {name: v for name, v in least.items() if name != id_name},
        "programs": _programs(request, message, least),
        "may": {"send": request.may(SEND)},
    }
    return request.answer("send.html", content)


def send(request: ConsoleRequest) -> Response:
    """Send a command, or with `check` only see whether it is one."""
    settings, fields = request.app_state.settings, dict(request.fields)
    message = _command(request, request.field("type") or "")
    if message["name"] == CancelCommand.__name__:
        request.require(PURGE)
    if "body" in fields:
        content = parse(fields["body"].encode(errors="surrogatepass"))
    else:
        content = content_of(message["payload"], fields)
    command = draft(request.app_state.component.codec, message["name"], content)
    programs = _programs(request, message, command.content)
    answer = {"command_id": command.command_id, "programs": programs}
    if request.field("check"):
        return request.done(f"/send?type={message['name']}", fits=True, **answer)
    parameters = {"type": command.type, "command_id": command.command_id}
    record_if_reachable(settings, "send", parameters, request.actor)
    confirms: list[bool] = []
    with settings.open_broker("send") as broker:
        sender = Sender(broker, settings.command_queue, lambda _, ok: confirms.append(ok))
        sender.send(command)
        sender.finish()
    if confirms != [True]:
        raise BrokerUnavailable(FULL)
    return request.done(f"/command?id={command.command_id}", sent=True, **answer)


def _programs(request: ConsoleRequest, message: Schema, body: Schema) -> dict[str, str]:
    settings = request.app_state.settings
    broker = first_node(settings.amqp_url)
    url = f"{broker.scheme}://guest:guest@{broker.place}"  # the real password is nobody's business
    return publishing(message, settings.command_queue, body, url)


def _command(request: ConsoleRequest, type: str) -> Schema:
    if message := _commands(request).get(type):
        return message
    raise Refusal(422, "There is no command of this type.")


def _commands(request: ConsoleRequest) -> dict[str, Schema]:
    """Return what the catalogue says of each command, in the version that senders begin with."""
    document = request.app_state.document
    return {
        message["name"]: message
        for key, message in document["components"]["messages"].items()
        if key in document["operations"] and message["x-schema-version"] == 1
    }
