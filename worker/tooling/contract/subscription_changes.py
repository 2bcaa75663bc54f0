"""Compares the subscriptions of two AsyncAPI documents.

The publisher owns the contract of a foreign event, so none of these changes is an error.
"""

from collections.abc import Iterator
from typing import NamedTuple

from worker.tooling.contract.differences import (
    JsonObject,
    OldAndNewSchemaDefinitions,
    schema_differences,
)
from worker.tooling.contract.rules import COMPATIBILITY_RULES_BY_ID, SEVERITY_ERROR

SUBSCRIPTION_QUEUE_KEY = "x-subscription-queue"  # marks the channel of a subscribed exchange
EVENT_ID_KEY = "x-event-id"  # in a subscribed event: `message_id` or `body`

_NO_DEFINITIONS = OldAndNewSchemaDefinitions(old={}, new={})  # foreign events are never recursive


class SubscriptionChange(NamedTuple):
    """One change of a subscription: the id of its rule, its place, and the old and new value."""

    rule_id: str
    where: str
    detail: str = ""


def subscription_channels(channels: JsonObject) -> JsonObject:
    """Return the channels of a document that describe subscribed exchanges, by key."""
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
        f"{event['name']} version {event['x-schema-version']} from {channel['address']}": event
        for channel in subscription_channels(document["channels"]).values()
        for event in channel["messages"].values()
    }


def _compare_subscribed_event(
    label: str, old: JsonObject, new: JsonObject
) -> Iterator[SubscriptionChange]:
    if old[EVENT_ID_KEY] != new[EVENT_ID_KEY]:
        detail = f"{old[EVENT_ID_KEY]} is now {new[EVENT_ID_KEY]}"
        yield SubscriptionChange("subscription-id-changed", label, detail)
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
