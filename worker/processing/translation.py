"""Translates a foreign event into a command, or into the error that makes it a dead letter.

The command gets a message of its own, like a follow-up. From then on, it is treated like any other.
Only that of a callback keeps the event as its message.
"""

from collections import Counter, OrderedDict
from collections.abc import Callable, Iterable, Mapping, Sequence
from enum import StrEnum
from hashlib import sha256
from time import monotonic
from typing import Any
from uuid import UUID, uuid4

from domain.ids import derive_command_id
from domain.messages import Command, CommandID
from persistence.waiting.encoding import encode_headers
from persistence.waiting.kinds import FromEvent
from schemas.codec import uuid_or_none
from schemas.errors import Undecodable
from worker.amqp import verbatim
from worker.amqp.bindings import fits_topic_pattern
from worker.amqp.foreign_events import envelope_of, published_type, raw_message_of, with_type
from worker.amqp.wire import SCHEMA_VERSION_HEADER, ReceivedMessage
from worker.component import Component
from worker.definition.callback import KEY_FIELD, CallbackCommand
from worker.definition.subscription import NO_ID, NO_ID_ON_SHARDS, Subscription
from worker.processing import ownership
from worker.processing.decoding import (
    FAILURE_KIND_CRASH,
    FAILURE_KIND_TOO_LARGE,
    FAILURE_KIND_UNKNOWN_TYPE,
    CommandDecoder,
    DecodedMessage,
)
from worker.processing.event_repeats import MAX_SECONDS_BETWEEN_VERSIONS, describe_source
from worker.processing.failure_texts import masked_error_class_and_message
from worker.processing.follow_ups import FollowUpEncoder
from worker.processing.headers import describe_unsupported_content_type, read_schema_version
from worker.runtime import sentry
from worker.runtime.exceptions import as_failure

OTHER_EVENTS_LABEL = "(others)"  # Publishers can choose any number of names.
# The versions of one event follow each other within so many events.
MAX_EVENTS_BETWEEN_VERSIONS = 10_000

_USE_NO_ID = (
    "If there is no id, use `NO_ID`. Never use a hash of the body: equal messages would be dropped."
)

_ReadEvent = Callable[[ReceivedMessage, Subscription], DecodedMessage]


class EventFate(StrEnum):
    """What the translation has made of an event. The values are labels of a metric."""

    TRANSLATED = "translated"
    SKIPPED = "skipped"  # The subscription's function has returned None.
    OTHER_SHARD = "other_shard"  # Another shard keeps its command.
    FAILED = "failed"  # It has become a dead letter.
    OTHER_VERSION = "other_version"
    UNSUBSCRIBED = "unsubscribed"


class EventTranslator:
    """Decodes the messages that subscriptions read. Errors are returned, never raised.

    Args:
        component: The component whose subscriptions are used.
        on_unmatched: Is called with each event of a subscribed exchange that matches no name.

    Attributes:
        counts: The number of events by exchange, subscribed name and fate. Those of a foreign queue
            have no exchange there, and the queue as name.
    """

    def __init__(
        self,
        component: Component,
        on_unmatched: Callable[[ReceivedMessage], None] = lambda _event: None,
    ) -> None:
        subscriptions = component.definition.subscriptions
        settings = component.settings
        self._max_bytes = settings.max_message_bytes
        self._max_foreign_bytes = settings.max_foreign_message_bytes
        self._component = component
        self._types_of_other_shards = ownership.event_types_of_other_shards(component)
        self._encoder = FollowUpEncoder(component)
        self._decoder = CommandDecoder(component.codec, settings.max_message_bytes)
        self._by_queue = {each.queue: each for each in subscriptions if each.queue}
        self._callback_queues = component.definition.callback_queues
        exchanges = {each.exchange for each in subscriptions if not each.queue}
        self._matchers = {exchange: Matcher(subscriptions, exchange) for exchange in exchanges}
        self._on_unmatched = on_unmatched
        self._recent = _RecentEvents()
        self.counts = Counter[tuple[str, str, str]]()

    def decode(
        self, message: ReceivedMessage, delivery_tag: int = 0, is_suspected_poison: bool = False
    ) -> DecodedMessage:
        """Translate an event. The result has neither command nor error if the event is ignored."""
        with sentry.isolate():
            item = self._match_and_read(message, self._translate)
            if item.error is not None:
                item = item._replace(sentry_scopes=sentry.current_scopes())
        return item._replace(delivery_tag=delivery_tag, is_suspected_poison=is_suspected_poison)

    def describe_crashing_message(
        self, message: ReceivedMessage, delivery_tag: int = 0
    ) -> DecodedMessage:
        """Mark an event with a crash error, without reading it: that would kill the process."""
        item = self._match_and_read(message, _describe_crashing_event)
        return item._replace(delivery_tag=delivery_tag)

    def _match_and_read(self, message: ReceivedMessage, read: _ReadEvent) -> DecodedMessage:
        """Find the subscription of an event, call `read` if there is one, and count the event."""
        origin = message.origin
        assert isinstance(origin, FromEvent)
        if origin.queue is not None:
            return self._read_from_queue(message, origin.queue, read)
        exchange = origin.exchange
        if exchange not in self._matchers:
            return self._refuse_source(message, f"the exchange {exchange!r}")

        type_ = published_type(message)
        matcher = self._matchers[exchange]
        # Our own events match only by name. Otherwise each could cause the next, without end.
        find = matcher.find_by_name if self._is_own(exchange, message) else matcher.find
        entries = find(type_, origin.routing_key)
        if not entries:
            self.counts[exchange, OTHER_EVENTS_LABEL, EventFate.UNSUBSCRIBED] += 1
            self._on_unmatched(message)
            return _ignored_event(message)
        subscription = choose_version(entries, message.headers)
        if subscription:
            self._recent.add(message, subscription)
        elif _has_older_version(message, entries) or self._recent.has(message, entries[0]):
            self.counts[exchange, entries[0].label, EventFate.OTHER_VERSION] += 1
            return _ignored_event(message)
        else:
            subscription, read = entries[0], _describe_unknown_version

        item = _read_with_source(with_type(message, subscription.name or type_), subscription, read)
        fate = self._fate_of(item)
        self.counts[exchange, subscription.label, fate] += 1
        return _ignored_event(message) if fate is EventFate.OTHER_SHARD else item

    def _read_from_queue(
        self, message: ReceivedMessage, queue: str, read: _ReadEvent
    ) -> DecodedMessage:
        subscription = self._by_queue.get(queue)
        if subscription is None:
            return self._refuse_source(message, f"the queue {queue!r}")
        item = _read_with_source(message, subscription, read)
        self.counts[subscription.exchange, subscription.label, self._fate_of(item)] += 1
        return item

    def _refuse_source(self, message: ReceivedMessage, source: str) -> DecodedMessage:
        self.counts[OTHER_EVENTS_LABEL, OTHER_EVENTS_LABEL, EventFate.FAILED] += 1
        reason = f"It came from {source}, which no subscription names."
        return _failed_event(message, None, Undecodable(FAILURE_KIND_UNKNOWN_TYPE, reason))

    def _is_own(self, exchange: str, event: ReceivedMessage) -> bool:
        """Tell whether this component has published a message, or another of its shards."""
        settings = self._component.settings
        if exchange == settings.event_exchange:
            if published_type(event) in self._types_of_other_shards:
                return True
        elif exchange not in self._component.definition.publication_exchanges:
            return False
        return event.app_id == settings.component_name

    def _fate_of(self, item: DecodedMessage) -> EventFate:
        if item.error is not None:
            return EventFate.FAILED
        if item.command is None:
            return EventFate.SKIPPED
        if not ownership.keeps_translated(self._component, item.command):
            return EventFate.OTHER_SHARD
        return EventFate.TRANSLATED

    def _translate(self, message: ReceivedMessage, subscription: Subscription) -> DecodedMessage:
        command_id = _id_without_reading(message, subscription)
        try:
            event = self._read(message, subscription)
            event_id: object = subscription.id
            if callable(subscription.id):
                event_id = subscription.id(event)
                command_id = _derive_id(subscription, event_id)
            if command_id is None:
                self._require_declared_lack_of_id(subscription, event_id)
            command = subscription.function(event)
            if command is None:
                return _ignored_event(message)
            ownership.require_same_aggregates(
                self._component,
                [command],
                call_again=lambda: [subscription.function(self._read(message, subscription))],
            )
            if command_id is None:
                item = self._encode_command(command, derive_command_id(uuid4()), message)
                return item._replace(has_random_id=True)
            return self._encode_command(command, command_id, message)
        except Undecodable as fault:
            fault.__cause__ = fault.__context__ = fault.__traceback__ = None  # frees the message
            return _failed_event(message, command_id, fault)
        except BaseException as error:  # A project's classes and functions can raise anything.
            description = masked_error_class_and_message(as_failure(error))
            reason = f"The event cannot be translated: {description}"
            return _failed_event(message, command_id, Undecodable("failed", reason, bug=error))

    def _require_declared_lack_of_id(self, subscription: Subscription, event_id: object) -> None:
        if event_id is not NO_ID:
            raise Undecodable("invalid", _missing_id_reason(subscription))
        if self._component.settings.shard_keys:
            raise Undecodable("invalid", f"The function `id` has returned NO_ID. {NO_ID_ON_SHARDS}")

    def _read(self, message: ReceivedMessage, subscription: Subscription) -> object:
        max_bytes = self._max_foreign_bytes if subscription.queue else self._max_bytes
        if len(message.body) > max_bytes:
            reason = f"The body has {len(message.body)} bytes, more than {max_bytes}."
            raise Undecodable(FAILURE_KIND_TOO_LARGE, reason)
        if subscription.queue in self._callback_queues:
            return verbatim.to_raw_message(verbatim.kept_delivery(message).message)
        if subscription.is_raw:
            return raw_message_of(message)
        if problem := describe_unsupported_content_type(message):
            raise Undecodable("malformed", problem)
        envelope = envelope_of(message) if subscription.envelope_fields else None
        return subscription.read(message.body, envelope)

    def _encode_command(
        self, command: object, command_id: UUID, event: ReceivedMessage
    ) -> DecodedMessage:
        if not isinstance(command, Command):
            raise TypeError(
                "The function of a subscription must return one command or None, not a value of"
                f" the type {type(command).__name__}."
            )
        if isinstance(command, CallbackCommand):
            return self._attach_command(command, command_id, event)
        correlation_id = event.correlation_id or event.message_id or str(command_id)
        return self._encoder.encode_command(
            command, command_id, event, event.origin, correlation_id
        )

    def _attach_command(
        self, command: CallbackCommand, command_id: UUID, event: ReceivedMessage
    ) -> DecodedMessage:
        """Let a callback's message stand for its command. A replayed one keeps its id."""
        kept_id = uuid_or_none(event.callback_command.get("command_id"))
        content = {"command_id": str(kept_id or command_id), KEY_FIELD: command.callback_key}
        message = with_type(event, self._component.codec.type_of(command))
        headers = message.headers | encode_headers(command=content)
        return self._decoder.decode(message._replace(headers=headers))


class _RecentEvents:
    """The ids of the events that have just arrived in a subscribed version.

    The inbox does not do: it lacks skipped events, those of other shards, and other kinds of ids.
    """

    def __init__(self) -> None:
        self._arrived_at = OrderedDict[tuple[str, str | None, str | None], float]()

    def add(self, event: ReceivedMessage, subscription: Subscription) -> None:
        if not event.message_id:
            return
        key = subscription.exchange, subscription.name, event.message_id
        self._arrived_at[key] = monotonic()
        self._arrived_at.move_to_end(key)
        if len(self._arrived_at) > MAX_EVENTS_BETWEEN_VERSIONS:
            self._arrived_at.popitem(last=False)

    def has(self, event: ReceivedMessage, subscription: Subscription) -> bool:
        key = subscription.exchange, subscription.name, event.message_id
        arrived_at = self._arrived_at.get(key)
        return arrived_at is not None and monotonic() - arrived_at < MAX_SECONDS_BETWEEN_VERSIONS


def _read_with_source(
    message: ReceivedMessage, subscription: Subscription, read: _ReadEvent
) -> DecodedMessage:
    return read(message, subscription)._replace(event=describe_source(message, subscription))


def _has_older_version(event: ReceivedMessage, entries: Sequence[Subscription]) -> bool:
    version = read_schema_version(event.headers)
    return version is not None and any(version < (entry.version or 0) for entry in entries)


def _describe_unknown_version(
    message: ReceivedMessage, subscription: Subscription
) -> DecodedMessage:
    version = read_schema_version(message.headers)
    shown = "that is no integer" if version is None else version
    reason = (
        f"No subscription to {subscription.label!r} reads a {SCHEMA_VERSION_HEADER} {shown}. Add"
        f" one with `version={version}`, and replay it. Its `id` must give what that of the other"
        " versions gives, since an event may come in both."
    )
    fault = Undecodable(FAILURE_KIND_UNKNOWN_TYPE, reason)
    return _failed_event(message, _id_without_reading(message, subscription), fault)


def _describe_crashing_event(
    message: ReceivedMessage, subscription: Subscription
) -> DecodedMessage:
    fault = Undecodable(FAILURE_KIND_CRASH, "Decoding this event crashes or hangs the process.")
    return _failed_event(message, _id_without_reading(message, subscription), fault)


def _id_without_reading(message: ReceivedMessage, subscription: Subscription) -> CommandID | None:
    """Return the id of an event's command, if it is derived from the `message_id`."""
    if subscription.id is not None or not message.message_id:
        return None
    origin = message.origin
    assert isinstance(origin, FromEvent)
    if origin.queue is None:
        return _derive_id(subscription, message.message_id)
    # The senders to one queue may number their messages each on its own.
    sender = (origin.exchange, origin.routing_key, message.type or "")
    return CommandID(derive_command_id("queue", origin.queue, *sender, message.message_id))


def _derive_id(subscription: Subscription, event_id: object) -> CommandID | None:
    """Return the id of an event's command; None if the event has no id."""
    if event_id is None or event_id is NO_ID or event_id == "":
        return None
    if subscription.queue:
        return CommandID(derive_command_id("queue", subscription.queue, event_id))
    name = subscription.name or ""
    return CommandID(derive_command_id("event", subscription.exchange, name, event_id))


def _missing_id_reason(subscription: Subscription) -> str:
    if subscription.id is not None:
        return f"The subscription's function `id` has returned no id for this event. {_USE_NO_ID}"
    return (
        "The event has no message_id, so a repeat could not be recognized. Give the subscription"
        " a function that returns the id, such as `id=lambda event: event.id`. A field of the"
        f" type `Envelope` has the headers. {_USE_NO_ID}"
    )


def _ignored_event(message: ReceivedMessage) -> DecodedMessage:
    return DecodedMessage(message, None, "")


def _failed_event(
    message: ReceivedMessage, command_id: CommandID | None, fault: Undecodable
) -> DecodedMessage:
    return DecodedMessage(message, command_id, sha256(message.body).hexdigest(), error=fault)


# Finding the subscription of an event


def find_subscription(
    subscriptions: Sequence[Subscription],
    origin: FromEvent,
    type_: str | None,
    headers: Mapping[str, Any],
) -> Subscription | None:
    """Return the subscription for a stored event, given its published type and its headers."""
    if origin.queue is not None:
        return next((each for each in subscriptions if each.queue == origin.queue), None)
    entries = Matcher(subscriptions, origin.exchange).find(type_, origin.routing_key)
    return choose_version(entries, headers)


class Matcher:
    """Chooses among the subscriptions to one exchange, which are given in their listed order."""

    def __init__(self, subscriptions: Iterable[Subscription], exchange: str) -> None:
        self._entries = [
            each for each in subscriptions if each.exchange == exchange and not each.queue
        ]
        self._by_name: dict[str | None, list[Subscription]] = {}
        for entry in self._entries:
            self._by_name.setdefault(entry.name, []).append(entry)

    def find(self, type_: str | None, routing_key: str) -> Sequence[Subscription]:
        """Return the entries that an event matches. They have one name, and differ in version."""
        return (
            self.find_by_name(type_, routing_key)
            or self._find_by_key(routing_key)
            or self._by_name.get(None, ())
        )

    def find_by_name(self, type_: str | None, routing_key: str) -> Sequence[Subscription]:
        """Return the entries that are named after the type, or else after the routing key."""
        for name in (type_, routing_key):
            if name and name in self._by_name:
                return self._by_name[name]
        return ()

    def _find_by_key(self, routing_key: str) -> Sequence[Subscription]:
        fitting = [
            entry
            for entry in self._entries
            if entry.key is not None and fits_topic_pattern(routing_key, entry.key)
        ]
        return [entry for entry in fitting if entry.name == fitting[0].name]


def choose_version(
    entries: Sequence[Subscription], headers: Mapping[str, Any]
) -> Subscription | None:
    """Return the entry for the version of an event, else the one for any version, else None."""
    by_version = {entry.version: entry for entry in entries}
    return by_version.get(read_schema_version(headers)) or by_version.get(None)
