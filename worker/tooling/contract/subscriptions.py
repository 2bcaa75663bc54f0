"""Describes the foreign events that a component subscribes to, as AsyncAPI channels."""

import re
from collections.abc import Container

from schemas.contract import JsonSchemaConverter
from worker.amqp.declarations import subscription_queue_declaration
from worker.component import Component
from worker.definition.subscription import Subscription
from worker.tooling.contract.asyncapi import asyncapi_amqp_binding, asyncapi_channel_references
from worker.tooling.contract.differences import JsonObject
from worker.tooling.contract.messages import summary_and_description_of
from worker.tooling.contract.subscription_changes import EVENT_ID_KEY, SUBSCRIPTION_QUEUE_KEY


def build_subscription_channels(component: Component) -> JsonObject:
    """Build one channel for each subscribed exchange.

    The messages are inline, because `components.messages` holds the component's own messages, from
    which other teams generate code.
    """
    subscriptions = sorted(
        component.definition.subscriptions,
        key=lambda each: (each.exchange, each.name, each.version),
    )
    by_exchange: dict[str, list[Subscription]] = {}
    for subscription in subscriptions:
        by_exchange.setdefault(subscription.exchange, []).append(subscription)

    queue = subscription_queue_declaration(component.settings.component_name)
    channels: JsonObject = {}
    for exchange, entries in by_exchange.items():
        channels[_unused_key(f"from-{exchange}", channels)] = {
            "address": exchange,
            "title": f"Events from {exchange}",
            "description": "Another system's exchange. The component binds its queue to it, with"
            " the name of each event as the key, and ignores other events, versions and fields.",
            "messages": _build_messages(entries),
            "bindings": asyncapi_amqp_binding({"is": "routingKey", "exchange": {"name": exchange}}),
            SUBSCRIPTION_QUEUE_KEY: queue.name,
        }
    return channels


def build_subscription_operations(channels: JsonObject) -> JsonObject:
    """Build the operation that receives the events of each of these channels."""
    return {
        f"receive-{key}": {
            "action": "receive",
            "title": f"Receive events from {channel['address']}",
            **asyncapi_channel_references(key, channel["messages"]),
        }
        for key, channel in channels.items()
    }


def _build_messages(subscriptions: list[Subscription]) -> JsonObject:
    messages: JsonObject = {}
    for subscription in subscriptions:
        version_suffix = "" if subscription.version == 1 else f".v{subscription.version}"
        key = _unused_key(f"{subscription.name}{version_suffix}", messages)
        messages[key] = {
            "name": subscription.name,
            "title": subscription.name,
            **summary_and_description_of(subscription.event_class),
            "contentType": "application/json",
            "payload": JsonSchemaConverter(for_events=False).schema2jsonschema(subscription.schema),
            "x-schema-version": subscription.version,
            EVENT_ID_KEY: "message_id" if subscription.id is None else "body",
        }
    return messages


def _unused_key(name: str, taken: Container[str]) -> str:
    """Turn a name into a key that needs no escaping in a `$ref`, and is not taken."""
    key = re.sub(r"[^\w.-]", "-", name, flags=re.ASCII)
    while key in taken:
        key += "_"
    return key
