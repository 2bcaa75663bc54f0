"""The AsyncAPI document of the component."""

import re
import sys
from collections.abc import Iterable
from typing import Any

from domain import messages as ours
from domain.exceptions import AlreadyExists, DomainError, NotFound, VersionConflict
from domain.messages import Event, Snapshot, SnapshotSent
from domain.public_events import domain_event_of
from persistence.messages.dead_letters import KINDS
from schemas.contract import Contract, Described, describe
from schemas.fields import Timestamp
from worker.amqp.declarations import DELIVERY_LIMIT, dead_letter_queue
from worker.amqp.wire import EXPECTED_HEADER, NEW_HEADER
from worker.component import Aggregate, Component
from worker.composition import catalogue
from worker.consumer.builtin import NotWaiting
from worker.consumer.headers import DELAY, DELIVER_AT, MAX_DELAY
from worker.contract.differences import Json
from worker.settings import Settings

BINDING = "0.3.0"  # of AMQP in AsyncAPI
EXAMPLE_ID = "123e4567-e89b-12d3-a456-426614174000"  # for a header whose id the body lacks
OUTCOMES = {ours.CancelCommand: (ours.CommandCancelled,), ours.SendSnapshot: (ours.SnapshotBegun,)}


def key(message: Described) -> str:
    name = re.sub(r"[^\w.-]", "-", message.type, flags=re.ASCII)
    return name if message.version == 1 else f"{name}.v{message.version}"


def command(message: Described, component: Component) -> Json:
    owner = component.owners.get(message.message)  # the component's own have none
    names = (("full", "With everything that it can have."), ("least", "With what it must have."))
    required = [] if message.version == 1 else ["schema-version"]
    version = "The version of the body's schema." + ("" if required else " May be left out.")
    date = "When to apply the command, within ten years; until then it waits."
    headers = {
        "schema-version": _integer(version, const=message.version),
        DELIVER_AT: {**Timestamp().json_schema(), "description": date},
        DELAY: _integer("The same as milliseconds from its arrival."),
    }
    if owner:
        about = "Apply it only if the aggregate has this version; 0: there has never been one."
        headers[EXPECTED_HEADER] = _integer(about, minimum=0)
    message_id = "The command_id once more: of a body that cannot be read it is the only id."
    correlation_id = "Copied to all that comes of the command. Left out: its command_id."
    properties = {  # that a sender sets
        "type": _text("Names the command.", const=message.type),
        "content_type": _text("application/json, or left out.", examples=["application/json"]),
        "message_id": _text(message_id, maxLength=255),
        "correlation_id": _text(correlation_id, maxLength=255),
        "reply_to": _text("A queue that is sent the outcome, too.", maxLength=255),
    }
    in_examples = {"schema-version": message.version}
    id_name = message.wire_names["command_id"]
    return {
        **_common(message, owner, "Copied to all that comes of the command."),
        "headers": _headers(message, headers, component, required),
        "x-amqp-properties": _object(properties, ["type"]),
        "examples": [
            {"name": name, "summary": summary, "headers": in_examples, "payload": body}
            for (name, summary), body in zip(names, message.examples, strict=False)
        ],
        "x-rejections": _codes(rejections(owner)),
        **({} if id_name == "command_id" else {"x-command-id-field": id_name}),
    }


def event(message: Described, component: Component) -> Json:
    owners = (a for a in component.aggregates if message.message in (*a.handler.events, a.state))
    owner = next(owners, None)
    headers: Json = {
        "causation-id": _text("The id of the command.", format="uuid"),
        "schema-version": {"type": "integer", "const": message.version},
    }
    if owner:
        place = "Its place there: 1 for the first event, 2 for the next."
        headers["aggregate-type"] = {"type": "string", "const": owner.name}
        headers["aggregate-id"] = _text("Whose history this is.", format="uuid")
        headers["aggregate-version"] = _integer(place, minimum=1)
    # An event of no aggregate may tell of a command that has no id.
    required = [*headers] if owner else ["schema-version"]
    about = "Of the outcome of a command: its aggregate's version after it."
    headers[NEW_HEADER] = _integer(about, minimum=0)
    properties = {
        "type": _text("Names the event.", const=message.type),
        "message_id": _text("The event_id.", format="uuid"),
        "correlation_id": _text("The command's, or its command_id.", maxLength=255),
        "app_id": _text("Who says it.", const=component.settings.component_name),
        "timestamp": _integer("Seconds since 1970."),
        "content_type": {"type": "string", "const": "application/json"},
        "delivery_mode": _integer("Persistent.", const=2),
    }
    common = _common(message, owner, "The command's, or its command_id.")
    if owner and owner.removable and message.message is owner.state:
        about = "Only in snapshots, of an aggregate that was removed. The body has no more of it."
        headers["aggregate-removed"] = {"type": "boolean", "description": about}
        common["payload"] = {**message.payload, "required": [*Event.__dataclass_fields__]}
    result = {
        **common,
        "headers": _headers(message, headers, component, required),
        "x-amqp-properties": _object(properties, [*properties]),
        "examples": [_example(message, body, owner, component) for body in message.examples[:1]],
    }
    if message.type == "CommandFailed":
        result["x-codes"] = _codes(KINDS)
    if message.type == "CommandRejected":
        every = [rejections(owner) for owner in (*component.aggregates, None)]
        result["x-codes"] = _codes({code: text for codes in every for code, text in codes.items()})
    return result


def _example(message: Described, body: Json, owner: Aggregate | None, component: Component) -> Json:
    values = {name: body[key] for name, key in message.wire_names.items() if key in body}
    causation_id = values.get("command_id", EXAMPLE_ID)
    headers = {"causation-id": causation_id, "schema-version": message.version}
    if owner:
        aggregate_id = values.get(owner.keys[0], values.get("event_id", EXAMPLE_ID))
        headers |= {"aggregate-type": owner.name, "aggregate-id": aggregate_id}
        headers["aggregate-version"] = 1
    elif "command_type" in body:
        body = {**body, "command_type": component.codec.command_types()[-1]}
    return {"name": "full", "headers": headers, "payload": body}


def _common(message: Described, owner: Aggregate | None, correlation: str) -> Json:
    # An event is described where the aggregate declares it. A dataclass without a docstring has
    # its signature in that place.
    declared = filter(None, [domain_event_of(message.message)])
    docs = ((each.__name__, each.__doc__) for each in (message.message, *declared))
    written = next((doc for name, doc in docs if doc and not doc.startswith(f"{name}(")), "")
    summary, _, more = "\n".join(map(str.strip, written.strip().splitlines())).partition("\n")
    doc = {"summary": summary, "description": more.strip()}
    return {
        "name": message.type,
        "title": message.type,
        **{name: text for name, text in doc.items() if text},
        "contentType": "application/json",
        "correlationId": _property("correlation_id", correlation),
        "payload": message.payload,
        "tags": tags(owner),
        "bindings": _amqp({"messageType": message.type}),
        "x-schema-version": message.version,
    }


def _property(name: str, description: str) -> Json:
    return {"location": f"$message.header#/{name}", "description": description}


def tags(owner: Aggregate | None) -> list[Json]:
    return [{"name": owner.name if owner else "outcomes"}]


def _codes(codes: dict[str, str]) -> list[Json]:
    return [{"code": code, "meaning": meaning} for code, meaning in codes.items()]


def _text(description: str, **limits: Any) -> Json:
    return {"type": "string", **limits, "description": description}


def _integer(description: str, **limits: Any) -> Json:
    return {"type": "integer", **limits, "description": description}


def _headers(message: Described, headers: Json, component: Component, required: list[str]) -> Json:
    """Return them with those that a sender may set, and finds on all that comes of the command."""
    other = {"type": ["string", "integer"], "description": "Copied to all that comes of a command."}
    copied = {
        "traceparent": _text("W3C Trace Context; copied to the events."),
        "tracestate": _text("The same."),
        **dict.fromkeys(component.settings.correlation_headers, other),
    }
    return {"title": f"{message.payload['title']}Headers", **_object(headers | copied, required)}


def _object(properties: Json, required: list[str]) -> Json:
    schema = {"type": "object", "properties": properties}
    return {**schema, "required": required} if required else schema


def rejections(aggregate: Aggregate | None) -> dict[str, str]:
    """Return the codes by which commands of this kind may be rejected, each with a sentence."""
    # A rejection can be raised only where its class is named: in the modules of the handler and of
    # the aggregate, or in those of what they extend. Without one, it is the command that cancels.
    owners = aggregate.handler.__mro__ + aggregate.aggregate.__mro__ if aggregate else (NotWaiting,)
    named = [value for o in owners for value in vars(sys.modules[o.__module__]).values()]
    named += [AlreadyExists, NotFound, VersionConflict] if aggregate else []
    codes = {
        error.code: (error.__doc__ or "").strip().partition("\n")[0]
        for error in named
        if isinstance(error, type) and issubclass(error, DomainError) and error is not DomainError
    }
    return dict(sorted(codes.items()))


def document(component: Component, release: str) -> Json:
    """Return the document, AsyncAPI 3.0; `release` is what this state of the contract is called."""
    contract = describe(catalogue(component.aggregates))
    described = {key(m): command(m, component) for m in contract.commands}
    described |= {key(m): event(m, component) for m in contract.events}
    schemas = {"schemas": contract.parts} if contract.parts else {}
    channels = _channels(contract, component.settings)
    publishing = {
        "action": "send",
        "title": "Publish events",
        **_in_channel("events", channels["events"]["messages"]),
        "bindings": _amqp({"deliveryMode": 2}),
    }
    operations = {key(m): _receiving(m, contract, component) for m in contract.commands}
    return {
        "asyncapi": "3.0.0",
        "info": {
            "title": component.settings.component_name,
            "version": release,
            "description": "A component behind a command queue: publish commands to the queue,"
            " subscribe to the event exchange. Each command is applied once, however often it"
            " arrives under its command_id, and each gets exactly one outcome. Unknown fields of a"
            " command are refused; of an event, ignore what you do not know.",
        },
        "defaultContentType": "application/json",
        "channels": channels,
        "operations": {**operations, "publishEvents": publishing},
        "components": {"messages": described, **schemas},
    }


def _channels(contract: Contract, settings: Settings) -> Json:
    announced = [m for m in contract.events if not issubclass(m.message, (Snapshot, SnapshotSent))]
    commands, events, replies = (
        {key(message): {"$ref": f"#/components/messages/{key(message)}"} for message in messages}
        for messages in (contract.commands, announced, contract.events)
    )
    lasting = {"durable": True, "autoDelete": False}
    queue = {"name": settings.command_queue, **lasting, "exclusive": False}
    exchange = {"name": settings.event_exchange, **lasting, "type": "fanout"}
    in_order = (
        " Commands of one aggregate take effect in the order in which they reach the queue."
        if settings.keeps_order
        else " Commands take effect in no guaranteed order: wait for the outcome where it matters."
    )
    return {
        "commands": {
            "address": settings.command_queue,
            "title": "Commands",
            "description": "Publish to the default exchange with the queue's name as routing key,"
            " with publisher confirms and `mandatory`. Do not declare the queue, or passively: the"
            f" component does.{in_order}",
            "messages": commands,
            "bindings": _amqp({"is": "queue", "queue": queue}),
            "x-queue-type": "quorum",
            "x-max-message-bytes": settings.max_message_bytes,
            "x-max-delay-days": MAX_DELAY.days,
            "x-command-id-days": settings.inbox_retention_days,
            "x-keeps-order": settings.keeps_order,
        },
        "events": {
            "address": settings.event_exchange,
            "title": "Events",
            "description": "Bind a queue of your own to the exchange. The routing key is the type."
            " Repeats may follow a failure: take only the aggregate's last version + 1.",
            "messages": events,
            "bindings": _amqp({"is": "routingKey", "exchange": exchange}),
        },
        "replies": {
            "address": None,
            "title": "Replies",
            "description": "The queue that a command names as reply_to; it is sent the outcome.",
            "messages": replies,
        },
    }


def _receiving(message: Described, contract: Contract, component: Component) -> Json:
    """Return the operation of a command: its outcomes, and what happens when it fails."""
    owner, settings = component.owners.get(message.message), component.settings
    events = owner.handler.events if owner else OUTCOMES[message.message]
    common = ("CommandRejected", "CommandFailed")
    endings = sorted(contract.events, key=lambda event: event.type in common)
    outcomes = [key(event) for event in endings if event.message in events or event.type in common]
    reply_to = _property("reply_to", "The AMQP property reply_to, where the sender sets it.")
    delays = settings.retry_delays[: settings.max_attempts - 1]
    return {
        "action": "receive",
        "title": message.type,
        **_in_channel("commands", [key(message)]),
        "tags": tags(owner),
        "reply": {"address": reply_to, **_in_channel("replies", outcomes)},
        "x-retry": {  # in the words of a proposal for AsyncAPI
            **_in_channel("commands", [key(message)]),
            "maxAttempts": settings.max_attempts,
            "delays": [f"PT{delay:g}S" for delay in delays],
            "description": "After the last delay it is repeated. A rejection by the domain is"
            " final.",
        },
        "x-dead-letter": {
            **_in_channel("events", ["CommandFailed"]),
            "description": "What cannot be read, or fails in every attempt, is kept in the"
            " component's database and announced as CommandFailed. Its operators can send it"
            " again.",
            "x-backstop": {"queue": dead_letter_queue(settings), "deliveryLimit": DELIVERY_LIMIT},
        },
    }


def _in_channel(channel: str, names: Iterable[str]) -> Json:
    return {
        "channel": {"$ref": f"#/channels/{channel}"},
        "messages": [{"$ref": f"#/channels/{channel}/messages/{name}"} for name in names],
    }


def _amqp(binding: Json) -> Json:
    return {"amqp": {**binding, "bindingVersion": BINDING}}
