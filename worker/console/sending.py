"""The catalogue of messages, and sending a command: a form of its schema, or a program."""

import json
import re
from base64 import b64encode
from functools import lru_cache
from hashlib import sha256
from typing import Any

from starlette.responses import Response

from domain.messages import CancelCommand
from schemas.codec import parse
from worker.amqp.url import first_node
from worker.console.guard import POLICY
from worker.console.request import JSON, TEMPLATES, ConsoleRequest, with_prefix
from worker.console.state import AppState
from worker.console.visitors import PURGE, READ, SEND, Refusal
from worker.contract.document import EXAMPLE_ID
from worker.contract.page import command_id_name, page, publishing, types_of
from worker.operations.actions import record_if_reachable
from worker.operations.sending import FULL, Sender, draft, json_or_text
from worker.runtime.exceptions import BrokerUnavailable
from worker.runtime.showing import pretty

Schema = dict[str, Any]


def catalogue(request: ConsoleRequest) -> Response:
    """Return the page, whose own script and style alone may run there; or the document."""
    if request.wants_json:
        return document(request)
    parts: Any = TEMPLATES.get_template("parts.html").module
    html, policy = _page(request.app_state, parts.menu(request) if request.may(READ) else "")
    headers = {"Content-Security-Policy": policy}
    return Response(html, media_type="text/html", headers=headers)


def document(request: ConsoleRequest) -> Response:
    return Response(request.app_state.document_text, media_type=JSON)


@lru_cache(maxsize=8)  # strangers may ask for it, and as often as they like
def _page(state: AppState, menu: str) -> tuple[str, str]:
    html = page(state.document, "/" if menu else "#main", menu, "/catalogue.json")
    html, policy = with_prefix(state.console.path, html), POLICY
    for tag in ("script", "style"):
        texts = re.findall(f"<{tag}>(.*?)</{tag}>", html, re.DOTALL)
        digests = (b64encode(sha256(text.encode()).digest()).decode() for text in texts)
        hashes = " ".join(f"'sha256-{digest}'" for digest in digests)
        policy = policy.replace(f"{tag}-src 'self'", f"{tag}-src {hashes}")
    return html, policy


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


def fields_of(schema: Schema, id_name: str = "command_id") -> list[dict[str, Any]]:
    """Return a field for each property but the id, which is made where there is none.

    Its `kind` is text, choice or json; `choices`: what a choice can be, as JSON writes it.
    """
    fields = []
    for name, about in schema.get("properties", {}).items():
        if name == id_name:
            continue
        types = {*types_of(about)} - {"null"}
        choices = [value for value in about.get("enum", ()) if value is not None]
        if types == {"boolean"}:
            choices = [True, False]
        is_json = not types or not types <= {"string", "integer", "number"}
        example = next(iter(about.get("examples", ())), "")
        field = {
            "name": name,
            "is_required": name in schema.get("required", []),
            "kind": "choice" if choices else "json" if is_json else "text",
            "about": about.get("description", ""),
            "example": example if isinstance(example, str) else pretty(example),
            "choices": choices if types == {"string"} else [*map(json.dumps, choices)],
        }
        fields.append(field)
    return fields


def content_of(schema: Schema, filled: dict[str, str]) -> dict[str, Any]:
    """Return what was filled in; what was left empty is left out, and the schema says the rest."""
    return {
        name: text if {*types_of(about)} - {"null"} == {"string"} else json_or_text(text)
        for name, about in schema.get("properties", {}).items()
        if (text := filled.get(f"field.{name}"))  # beside `type` and `check`
    }
