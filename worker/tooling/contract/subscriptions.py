"""Describes the subscriptions of a component as AsyncAPI, and compares two such descriptions.

The publisher owns the contract of a foreign event, so none of these changes is an error.
"""

import re
from collections.abc import Container, Iterator
from typing import NamedTuple

from schemas.contract import JsonSchemaConverter
from worker.amqp.declarations import subscription_queue_declaration
from worker.component import Component
from worker.definition.subscription import NO_ID, Subscription
from worker.tooling.contract.asyncapi import asyncapi_amqp_binding, asyncapi_channel_references
from worker.tooling.contract.differences import (
    JsonObject,
    SchemaDefinitions,
    schema_differences,
)
from worker.tooling.contract.messages import summary_and_description_of
from worker.tooling.contract.rules import COMPATIBILITY_RULES_BY_ID, SEVERITY_ERROR

SUBSCRIPTION_QUEUE_KEY = "x-subscription-queue"  # marks the channel of a subscription
EVENT_ID_KEY = "x-event-id"  # in a subscribed event: `message_id`, `body` or `none`

_NO_DEFINITIONS = SchemaDefinitions(old={}, new={})  # foreign events are never recursive


def build_subscription_channels(component: Component) -> JsonObject:
    """Build one channel for each subscribed exchange, and for each foreign queue.

    The messages are inline, because `components.messages` holds the component's own messages, from
    which other teams generate code.

    A channel has the exchange as its `address`, and the component's queue in
    `x-subscription-queue`. That of a foreign queue has the queue in both, and its AMQP binding has
    `is: queue`. Each of its messages has these keys:

    - `name` and `x-schema-version`: the event's type or routing key, and its version. If the
      subscription takes any, they are `(any)` and null.
    - `x-binding-key`: the subscription's `key`, if it has one.
    - `summary` and `description`: the docstring of the dataclass that its function takes.
    - `payload`: the fields that are read. Others are allowed. `x-decimal` marks a decimal, which
      may be a number or text, and holds any declared `digits`, `places`, `minimum` and `maximum`.
      It is empty if the function takes a `RawMessage`, and `x-raw` is true then.
    - `x-event-id`: `message_id`, or `body` if the function `id` finds the id of the event, or
      `none` for `NO_ID`.
    """
    subscriptions = sorted(
        component.definition.subscriptions,
        key=lambda each: (each.exchange, each.label, each.version or 0),
    )
    by_exchange: dict[str, list[Subscription]] = {}
    for subscription in subscriptions:
        if not subscription.queue:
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
    for entry in subscriptions:
        if entry.queue:
            channels[_unused_key(f"from-queue-{entry.queue}", channels)] = _build_queue(entry)
    return channels


def _build_queue(entry: Subscription) -> JsonObject:
    return {
        "address": entry.queue,
        "title": f"Messages of the queue {entry.queue}",
        "description": "Another system's queue. The component reads each of its messages, and never"
        " declares, binds or changes it.",
        "messages": _build_messages([entry]),
        "bindings": asyncapi_amqp_binding({"is": "queue", "queue": {"name": entry.queue}}),
        SUBSCRIPTION_QUEUE_KEY: entry.queue,
    }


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
        version_suffix = "" if subscription.version in (1, None) else f".v{subscription.version}"
        key = _unused_key(f"{subscription.name or 'any'}{version_suffix}", messages)
        messages[key] = {
            "name": subscription.name or "(any)",
            "title": subscription.label,
            **_describe_body(subscription),
            "x-schema-version": subscription.version,
            EVENT_ID_KEY: _source_of_id(subscription),
        }
        if subscription.key is not None:
            messages[key]["x-binding-key"] = subscription.key
    return messages


def _describe_body(subscription: Subscription) -> JsonObject:
    if subscription.is_raw:
        return {"payload": {}, "x-raw": True}
    return {
        **summary_and_description_of(subscription.event_class),
        "contentType": "application/json",
        "payload": JsonSchemaConverter(for_events=False).schema2jsonschema(subscription.schema),
    }


def _source_of_id(subscription: Subscription) -> str:
    if subscription.id is NO_ID:
        return "none"
    return "message_id" if subscription.id is None else "body"


def _unused_key(name: str, taken: Container[str]) -> str:
    """Turn a name into a key that needs no escaping in a `$ref`, and is not taken."""
    key = re.sub(r"[^\w.-]", "-", name, flags=re.ASCII)
    while key in taken:
        key += "_"
    return key


class SubscriptionChange(NamedTuple):
    """One change of a subscription: the id of its rule, its place, and the old and new value."""

    rule_id: str
    where: str
    detail: str = ""


def subscription_channels(channels: JsonObject) -> JsonObject:
    """Return the channels of a document that describe subscriptions, by key."""
    return {key: channel for key, channel in channels.items() if SUBSCRIPTION_QUEUE_KEY in channel}


def compare_subscriptions(old: JsonObject, new: JsonObject) -> Iterator[SubscriptionChange]:
    """Yield the changes between the subscriptions of two documents."""
    old_events = _subscribed_events_by_label(old)
    new_events = _subscribed_events_by_label(new)
    for label in sorted(old_events.keys() - new_events.keys()):
        yield SubscriptionChange("subscription-removed", label)
    for label in sorted(new_events.keys() - old_events.keys()):
        yield SubscriptionChange("subscription-added", label)
    for label in sorted(old_events.keys() & new_events.keys()):
        yield from _compare_subscribed_event(label, old_events[label], new_events[label])


def _subscribed_events_by_label(document: JsonObject) -> JsonObject:
    return {
        _label_of(event, channel): event
        for channel in subscription_channels(document["channels"]).values()
        for event in channel["messages"].values()
    }


def _label_of(event: JsonObject, channel: JsonObject) -> str:
    if channel.get("bindings", {}).get("amqp", {}).get("is") == "queue":
        return f"the queue {channel['address']}"
    return f"{event['name']} {_describe_version(event)} from {channel['address']}"


def _describe_version(event: JsonObject) -> str:
    version = event["x-schema-version"]
    return "in any version" if version is None else f"version {version}"


def _compare_subscribed_event(
    label: str, old: JsonObject, new: JsonObject
) -> Iterator[SubscriptionChange]:
    if old[EVENT_ID_KEY] != new[EVENT_ID_KEY]:
        detail = f"{old[EVENT_ID_KEY]} is now {new[EVENT_ID_KEY]}"
        yield SubscriptionChange("subscription-id-changed", label, detail)
    if new.get("x-raw"):  # A raw message declares no fields to compare.
        return
    first_detail_by_path: dict[str, str] = {}
    for kind, path, detail in schema_differences(old["payload"], new["payload"], _NO_DEFINITIONS):
        if _refuses_more_events(kind):
            first_detail_by_path.setdefault(path, detail)
    for path, detail in first_detail_by_path.items():
        yield SubscriptionChange("subscription-narrowed", f"{label}, field {path}", detail)


def _refuses_more_events(kind: str) -> bool:
    """Tell whether a kind of difference makes some events unreadable that were readable."""
    if kind == "field-removed":  # unlike a command, an event may have unknown fields
        return False
    command_rule = COMPATIBILITY_RULES_BY_ID.get(f"command-{kind}")
    breaks_commands = command_rule is not None and command_rule.level == SEVERITY_ERROR
    return breaks_commands or kind == "required-field-added"
