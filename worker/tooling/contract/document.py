"""Builds the AsyncAPI 3.0 document of a component: its channels, operations and messages."""

from collections.abc import Iterable

from domain.messages import (
    CancelCommand,
    CommandAccepted,
    CommandCancelled,
    SendSnapshot,
    Snapshot,
    SnapshotBegun,
    SnapshotSent,
)
from schemas.contract import MessageContract, MessageDescription, build_message_contract
from worker.amqp.declarations import QUEUE_DELIVERY_LIMIT, dead_letter_queue_name
from worker.component import Component
from worker.composition import build_message_catalogue
from worker.processing.headers import MAX_DELIVERY_DELAY
from worker.settings import Settings
from worker.tooling.contract.asyncapi import (
    asyncapi_amqp_binding,
    asyncapi_amqp_property_pointer,
    asyncapi_channel_references,
    asyncapi_message_key,
    asyncapi_tags_for_aggregate,
)
from worker.tooling.contract.comparison import DEFAULTS_KEY, INTERNAL_COMMANDS_KEY
from worker.tooling.contract.differences import JsonObject
from worker.tooling.contract.messages import (
    build_asyncapi_command_message,
    build_asyncapi_event_message,
)
from worker.tooling.contract.subscriptions import (
    build_subscription_channels,
    build_subscription_operations,
)

_EVENTS_OF_BUILTIN_COMMANDS = {CancelCommand: (CommandCancelled,), SendSnapshot: (SnapshotBegun,)}
_OUTCOMES_OF_ANY_COMMAND = ("CommandRejected", "CommandFailed")


def build_asyncapi_document(component: Component, release: str) -> JsonObject:
    """Build the AsyncAPI document that describes all messages of a component.

    The channel `commands` has a message for each public command and version, and `events` has one
    for each published event. Each command has an operation, whose `reply` lists its possible
    outcomes. For the command of an aggregate, these always include `CommandAccepted`, because any
    handler may find that it has nothing to change.

    The schema of a command allows only the fields that it lists. That of an event allows further
    fields, because a later release may add some. A `pattern` works in Go, PHP, Java, .NET and
    JavaScript. Any other regular expression is an `x-pattern`, which validators ignore.

    Args:
        component: The component, with its aggregates and settings.
        release: The version of the contract, for `info.version`.
    """
    contract = build_message_contract(build_message_catalogue(component.definition))
    channels = _build_asyncapi_channels(contract, component)
    messages = {}
    operations = {}
    for command in contract.commands:
        messages[asyncapi_message_key(command)] = build_asyncapi_command_message(command, component)
        operations[asyncapi_message_key(command)] = _build_asyncapi_receive_operation(
            command, contract, component
        )
    for event in contract.events:
        messages[asyncapi_message_key(event)] = build_asyncapi_event_message(event, component)
    operations["publishEvents"] = {
        "action": "send",
        "title": "Publish events",
        **asyncapi_channel_references("events", channels["events"]["messages"]),
        "bindings": asyncapi_amqp_binding({"deliveryMode": 2}),
    }
    subscription_channels = build_subscription_channels(component)
    channels |= subscription_channels
    operations |= build_subscription_operations(subscription_channels)
    components = {"messages": messages}
    if contract.parts:
        components["schemas"] = contract.parts
    document: JsonObject = {
        "asyncapi": "3.0.0",
        "info": {
            "title": component.settings.component_name,
            "version": release,
            "description": "Publish commands to this component's queue, and subscribe to its event"
            " exchange. Each command is applied once, however often it arrives with the same"
            " command_id, and gets exactly one outcome. Unknown fields in a command are refused."
            " Ignore unknown fields in an event.",
        },
        "defaultContentType": "application/json",
        "channels": channels,
        "operations": operations,
        "components": components,
    }
    if contract.internal_commands:
        document[INTERNAL_COMMANDS_KEY] = _record_internal_commands(contract)
    return document


def _record_internal_commands(contract: MessageContract) -> JsonObject:
    """Record the bodies of internal commands for `catalog check`, outside of any channel."""
    return {
        asyncapi_message_key(command): {
            "name": command.type,
            "x-schema-version": command.version,
            "payload": command.payload,
            DEFAULTS_KEY: command.paths_with_defaults,
        }
        for command in contract.internal_commands
    }


def _build_asyncapi_channels(contract: MessageContract, component: Component) -> JsonObject:
    """Build the AsyncAPI channels of the command queue, the event exchange and the reply queues."""
    return {
        "commands": _asyncapi_command_channel(contract, component.settings),
        "events": _asyncapi_event_channel(contract, component),
        "replies": {
            "address": None,
            "title": "Replies",
            "description": "The queue that a command names in reply_to. It receives the outcome.",
            "messages": _asyncapi_message_references(contract.events),
        },
    }


def _asyncapi_command_channel(contract: MessageContract, settings: Settings) -> JsonObject:
    queue = {
        "name": settings.command_queue,
        "durable": True,
        "autoDelete": False,
        "exclusive": False,
    }
    if settings.keeps_order:
        order = "Commands of one aggregate take effect in the order in which they reach the queue."
    else:
        order = (
            "Commands take effect in no guaranteed order: wait for the outcome where it matters."
        )
    channel: JsonObject = {
        "address": settings.command_queue,
        "title": "Commands",
        "description": "Publish to the default exchange with the queue's name as routing key,"
        " with publisher confirms and `mandatory`. The component declares the queue, so declare it"
        f" only passively. {order}",
        "messages": _asyncapi_message_references(contract.commands),
        "bindings": asyncapi_amqp_binding({"is": "queue", "queue": queue}),
        "x-queue-type": "quorum",
        "x-max-message-bytes": settings.max_message_bytes,
        "x-max-delay-days": MAX_DELIVERY_DELAY.days,
        "x-command-id-days": settings.inbox_retention_days,
        "x-keeps-order": settings.keeps_order,
    }
    if settings.command_exchange:
        exchange = {"name": settings.command_exchange, "type": "direct", "durable": True}
        channel |= {
            "address": settings.command_exchange,
            "description": "Publish to this direct exchange, with publisher confirms and"
            " `mandatory`. The routing key selects the shard. It is the last character of the"
            " aggregate's UUID, or of the hexadecimal SHA-256 of any other id's text, in lower"
            f" case. {order}",
            "bindings": asyncapi_amqp_binding({"is": "routingKey", "exchange": exchange}),
        }
    return channel


def _asyncapi_event_channel(contract: MessageContract, component: Component) -> JsonObject:
    settings = component.settings
    exchange: JsonObject = {"name": settings.event_exchange}
    if settings.declare_event_exchange:
        exchange |= {"durable": True, "autoDelete": False, "type": "fanout"}
    # A snapshot goes only to the queue that asked for it.
    broadcast_events = [
        event
        for event in contract.events
        if not issubclass(event.message, (Snapshot, SnapshotSent))
    ]
    description = (
        "Bind a queue of your own to the exchange. The routing key is the type. Events may be"
        " repeated after a failure: apply an event only if its aggregate-version is one above the"
        " last that you applied."
    )
    if component.definition.services:
        description += " Of the events without that header, skip each whose event_id you know."
    return {
        "address": settings.event_exchange,
        "title": "Events",
        "description": description,
        "messages": _asyncapi_message_references(broadcast_events),
        "bindings": asyncapi_amqp_binding({"is": "routingKey", "exchange": exchange}),
    }


def _asyncapi_message_references(messages: Iterable[MessageDescription]) -> JsonObject:
    return {
        key: {"$ref": f"#/components/messages/{key}"} for key in map(asyncapi_message_key, messages)
    }


def _build_asyncapi_receive_operation(
    command: MessageDescription, contract: MessageContract, component: Component
) -> JsonObject:
    """Build the AsyncAPI operation of a command, with its outcomes, retries and dead letters."""
    settings = component.settings
    aggregate = component.aggregate_by_command.get(command.message)
    own_events = (
        (*aggregate.handler_events, CommandAccepted)
        if aggregate
        else _EVENTS_OF_BUILTIN_COMMANDS[command.message]
    )
    outcomes = [
        event
        for event in contract.events
        if event.message in own_events or event.type in _OUTCOMES_OF_ANY_COMMAND
    ]
    # First the aggregate's events, then `CommandAccepted`, then the rejection and the failure.
    outcomes.sort(
        key=lambda event: (event.type in _OUTCOMES_OF_ANY_COMMAND, event.message is CommandAccepted)
    )
    reply_address = asyncapi_amqp_property_pointer(
        "reply_to", "The AMQP property reply_to, if the sender sets it."
    )
    retry_delays = settings.retry_delays[: settings.max_attempts - 1]
    return {
        "action": "receive",
        "title": command.type,
        **asyncapi_channel_references("commands", [asyncapi_message_key(command)]),
        "tags": asyncapi_tags_for_aggregate(aggregate),
        "reply": {
            "address": reply_address,
            **asyncapi_channel_references("replies", map(asyncapi_message_key, outcomes)),
        },
        "x-retry": {  # the keys follow a proposed extension of AsyncAPI
            **asyncapi_channel_references("commands", [asyncapi_message_key(command)]),
            "maxAttempts": settings.max_attempts,
            "delays": [f"PT{delay:g}S" for delay in retry_delays],
            "description": "The last delay applies to all further attempts. A rejection by the"
            " domain is final.",
        },
        "x-dead-letter": {
            **asyncapi_channel_references("events", ["CommandFailed"]),
            "description": "A command that cannot be read, or fails in every attempt, is stored in"
            " the component's database and announced as CommandFailed. An operator can replay it.",
            "x-backstop": {
                "queue": dead_letter_queue_name(settings),
                "deliveryLimit": QUEUE_DELIVERY_LIMIT,
            },
        },
    }
