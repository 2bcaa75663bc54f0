"""Builds the AsyncAPI 3.0 document of a component: its channels, operations and messages."""

from collections.abc import Iterable

from domain.messages import (
    CancelCommand,
    CommandCancelled,
    SendSnapshot,
    Snapshot,
    SnapshotBegun,
    SnapshotSent,
)
from schemas.contract import Contract, MessageDescription, describe_messages
from worker.amqp.declarations import DELIVERY_LIMIT, dead_letter_queue
from worker.component import Component
from worker.composition import catalogue
from worker.consumer.headers import MAX_DELAY
from worker.contract.asyncapi import (
    aggregate_tags,
    amqp_binding,
    amqp_property_location,
    channel_references,
    message_key,
)
from worker.contract.differences import Json
from worker.contract.messages import command_message, event_message
from worker.settings import Settings

_EVENTS_OF_BUILTIN_COMMANDS = {CancelCommand: (CommandCancelled,), SendSnapshot: (SnapshotBegun,)}
_OUTCOMES_OF_ANY_COMMAND = ("CommandRejected", "CommandFailed")


def build_asyncapi_document(component: Component, release: str) -> Json:
    """Build the AsyncAPI document that describes all messages of a component.

    Args:
        component: The component, with its aggregates and settings.
        release: The version of the contract, for `info.version`.
    """
    contract = describe_messages(catalogue(component.aggregates))
    channels = _channels(contract, component.settings)
    messages = {}
    operations = {}
    for command in contract.commands:
        messages[message_key(command)] = command_message(command, component)
        operations[message_key(command)] = _receive_operation(command, contract, component)
    for event in contract.events:
        messages[message_key(event)] = event_message(event, component)
    operations["publishEvents"] = {
        "action": "send",
        "title": "Publish events",
        **channel_references("events", channels["events"]["messages"]),
        "bindings": amqp_binding({"deliveryMode": 2}),
    }
    components = {"messages": messages}
    if contract.parts:
        components["schemas"] = contract.parts
    return {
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


def _channels(contract: Contract, settings: Settings) -> Json:
    """Describe the command queue, the event exchange and the reply queues."""
    return {
        "commands": _command_channel(contract, settings),
        "events": _event_channel(contract, settings),
        "replies": {
            "address": None,
            "title": "Replies",
            "description": "The queue that a command names in reply_to. It receives the outcome.",
            "messages": _message_references(contract.events),
        },
    }


def _command_channel(contract: Contract, settings: Settings) -> Json:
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
    return {
        "address": settings.command_queue,
        "title": "Commands",
        "description": "Publish to the default exchange with the queue's name as routing key,"
        " with publisher confirms and `mandatory`. The component declares the queue, so declare it"
        f" only passively. {order}",
        "messages": _message_references(contract.commands),
        "bindings": amqp_binding({"is": "queue", "queue": queue}),
        "x-queue-type": "quorum",
        "x-max-message-bytes": settings.max_message_bytes,
        "x-max-delay-days": MAX_DELAY.days,
        "x-command-id-days": settings.inbox_retention_days,
        "x-keeps-order": settings.keeps_order,
    }


def _event_channel(contract: Contract, settings: Settings) -> Json:
    exchange = {
        "name": settings.event_exchange,
        "durable": True,
        "autoDelete": False,
        "type": "fanout",
    }
    # A snapshot goes only to the queue that asked for it.
    broadcast_events = [
        event
        for event in contract.events
        if not issubclass(event.message, (Snapshot, SnapshotSent))
    ]
    return {
        "address": settings.event_exchange,
        "title": "Events",
        "description": "Bind a queue of your own to the exchange. The routing key is the type."
        " Events may be repeated after a failure: apply an event only if its aggregate-version is"
        " one above the last that you applied.",
        "messages": _message_references(broadcast_events),
        "bindings": amqp_binding({"is": "routingKey", "exchange": exchange}),
    }


def _message_references(messages: Iterable[MessageDescription]) -> Json:
    return {key: {"$ref": f"#/components/messages/{key}"} for key in map(message_key, messages)}


def _receive_operation(
    command: MessageDescription, contract: Contract, component: Component
) -> Json:
    """Build the AsyncAPI operation of a command, with its outcomes, retries and dead letters."""
    settings = component.settings
    aggregate = component.aggregate_by_command.get(command.message)
    own_events = (
        aggregate.handler.events if aggregate else _EVENTS_OF_BUILTIN_COMMANDS[command.message]
    )
    outcomes = [
        event
        for event in contract.events
        if event.message in own_events or event.type in _OUTCOMES_OF_ANY_COMMAND
    ]
    outcomes.sort(key=lambda event: event.type in _OUTCOMES_OF_ANY_COMMAND)  # these come last
    reply_address = amqp_property_location(
        "reply_to", "The AMQP property reply_to, if the sender sets it."
    )
    retry_delays = settings.retry_delays[: settings.max_attempts - 1]
    return {
        "action": "receive",
        "title": command.type,
        **channel_references("commands", [message_key(command)]),
        "tags": aggregate_tags(aggregate),
        "reply": {
            "address": reply_address,
            **channel_references("replies", map(message_key, outcomes)),
        },
        "x-retry": {  # the keys follow a proposed extension of AsyncAPI
            **channel_references("commands", [message_key(command)]),
            "maxAttempts": settings.max_attempts,
            "delays": [f"PT{delay:g}S" for delay in retry_delays],
            "description": "The last delay applies to all further attempts. A rejection by the"
            " domain is final.",
        },
        "x-dead-letter": {
            **channel_references("events", ["CommandFailed"]),
            "description": "A command that cannot be read, or fails in every attempt, is stored in"
            " the component's database and announced as CommandFailed. An operator can replay it.",
            "x-backstop": {"queue": dead_letter_queue(settings), "deliveryLimit": DELIVERY_LIMIT},
        },
    }
