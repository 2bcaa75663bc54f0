"""Builds the message of a foreign event that a test delivers, and translates it."""

import json
from collections.abc import Mapping, Sequence
from contextlib import AbstractContextManager
from dataclasses import fields, is_dataclass, replace
from datetime import date, timedelta
from decimal import Decimal
from enum import Enum
from typing import Any
from uuid import UUID, uuid4

from domain.durations import format_iso_duration
from persistence.stored_messages import StoredCommand
from schemas.envelope import Envelope
from schemas.errors import Undecodable
from schemas.fields.parts import declared_json_names
from schemas.raw_message import RawMessage
from worker.amqp.bindings import has_wildcard
from worker.amqp.foreign_events import as_foreign_event
from worker.amqp.verbatim import keep_delivery, properties_of
from worker.amqp.wire import SCHEMA_VERSION_HEADER, ReceivedMessage, message_from_stored_command
from worker.component import Component
from worker.definition.subscription import Subscription
from worker.processing.decoding import DecodedMessage
from worker.processing.translation import EventTranslator, Matcher
from worker.runtime.exceptions import Quit
from worker.testing.restoring import restoring


class ForeignEventSource:
    """Plays the publishers to which a component subscribes, and remembers their last event."""

    def __init__(self, component: Component) -> None:
        self._subscriptions = component.definition.subscriptions
        self._callback_queues = component.definition.callback_queues
        self._translator = EventTranslator(component)
        self._last_message: ReceivedMessage | None = None

    def publish(
        self,
        event: object,
        body: object,
        message_id: str | None,
        exchange: str | None,
        version: int | None,
        envelope: Envelope | None = None,
    ) -> DecodedMessage:
        """Translate a new event. The arguments and errors are those of `World.deliver`."""
        content = _content_of(event, body)
        given = _envelope_of(content, envelope)
        wanted = _wanted_attributes(event, content, exchange or given.exchange or None, version)
        subscription = _find_subscription(self._subscriptions, wanted)
        completed = _complete_envelope(given, subscription, message_id)
        message = _build_message(_encode_body(content), completed, subscription.queue)
        if subscription.queue in self._callback_queues:
            message = keep_delivery(message, properties_of(completed), is_redelivered=False)
        if not subscription.queue:
            self._check_matches(subscription, message.type, completed.routing_key)
        self._last_message = message
        return self._translator.decode(self._last_message)

    def repeat(self) -> DecodedMessage:
        """Translate the last event once more, or raise `LookupError` if there was none."""
        if self._last_message is None:
            raise LookupError("No event can arrive again, because none has been delivered yet.")
        return self._translator.decode(self._last_message)

    def restoring(self) -> AbstractContextManager[None]:
        """Forget the events of a block when it ends."""
        return restoring(self, "_last_message")

    def _check_matches(
        self, subscription: Subscription, type_: str | None, routing_key: str
    ) -> None:
        """Raise `LookupError` if a consumer would not give this event to the subscription."""
        entries = Matcher(self._subscriptions, subscription.exchange).find(type_, routing_key)
        if subscription not in entries:
            raise LookupError(
                f"An event with the type {type_!r} and the routing key {routing_key!r} does not"
                f" reach {_describe([subscription])}. It matches: {_describe(entries)}."
            )


def translation_error(item: DecodedMessage) -> Exception | None:
    """Return the exception of the project's code, or else the reason why an event is unreadable."""
    if isinstance(item.error, Undecodable) and item.error.bug is not None:
        bug = item.error.bug
        return bug if isinstance(bug, Exception) else Quit(bug)
    return item.error


def to_json(value: object) -> str:
    """Write a value as JSON, including the dataclasses and scalar types that messages can hold."""
    return json.dumps(value, default=_to_json_type)


def _content_of(event: object, body: object) -> object:
    if _is_dataclass_instance(event) and body is None:
        return event
    is_body = isinstance(body, Mapping | list | str | bytes) or _is_dataclass_instance(body)
    if isinstance(event, str | None) and is_body:
        return body
    raise TypeError(
        "`deliver` takes an instance of a subscription's dataclass, or a name and a body, as in"
        ' `deliver("parcel.Dispatched", {"order_id": 7})`.'
    )


def _envelope_of(content: Any, given: Envelope | None) -> Envelope:
    """Return the given envelope, or else the one that the content holds, or an empty one."""
    if isinstance(content, RawMessage):
        return replace(content, **vars(given)) if given else content
    if given:
        return given
    attributes = fields(content) if _is_dataclass_instance(content) else ()
    values = (getattr(content, attribute.name) for attribute in attributes)
    return next((value for value in values if isinstance(value, Envelope)), Envelope())


def _complete_envelope(
    given: Envelope, subscription: Subscription, message_id: str | None
) -> Envelope:
    """Add the subscription's exchange, name and version, and a new id, if a test gave none.

    A `RawMessage` gets no id, so that a test fails as production would without one.
    """
    if given.type is None and not given.routing_key:
        key = subscription.key
        if key is None or has_wildcard(key):
            key = subscription.name
        given = replace(given, type=subscription.name, routing_key=key or "")
    new_id = None if isinstance(given, RawMessage) else uuid4()
    ids = (message_id, given.message_id, new_id)
    is_default_version = subscription.version in (1, None)
    headers = {} if is_default_version else {SCHEMA_VERSION_HEADER: subscription.version}
    return replace(
        given,
        exchange=given.exchange if subscription.queue else subscription.exchange,
        message_id=next((str(each) for each in ids if each is not None), None),
        headers={**headers, **given.headers},
    )


def _build_message(body: bytes, envelope: Envelope, queue: str | None) -> ReceivedMessage:
    if not isinstance(envelope.timestamp, int | None):
        raise TypeError("The `timestamp` of an envelope is an integer, as in seconds since 1970.")
    message = message_from_stored_command(StoredCommand(body, vars(envelope)))
    message = message._replace(headers=dict(envelope.headers), timestamp=envelope.timestamp)
    priority = envelope.priority if isinstance(envelope, RawMessage) else None
    return as_foreign_event(message, envelope.exchange, envelope.routing_key, queue, priority)


def _wanted_attributes(
    event: object, content: object, exchange: str | None, version: int | None
) -> dict[str, object]:
    """Return the attributes of the subscription that the arguments of `deliver` ask for."""
    event_class = type(content) if _is_dataclass_instance(content) else None
    if event_class is RawMessage and event is not content:  # It is a message for any function.
        event_class = None
    attributes = {"event_class": event_class, "exchange": exchange, "version": version}
    name = {} if _is_dataclass_instance(event) else {"name": event}
    return name | {key: value for key, value in attributes.items() if value is not None}


def _find_subscription(
    subscriptions: Sequence[Subscription], wanted: Mapping[str, object]
) -> Subscription:
    """Return the only subscription that has all wanted attributes, or raise `LookupError`."""
    matches = [
        subscription
        for subscription in subscriptions
        if all(_has(subscription, key, value) for key, value in wanted.items())
    ]
    if len(matches) == 1:
        return matches[0]
    criteria = ", ".join(f"{key}={value!r}" for key, value in wanted.items())
    if matches:
        raise LookupError(
            f"Several subscriptions match {criteria}: {_describe(matches)}. Choose one by passing"
            " its name, `exchange` or `version` to `deliver`."
        )
    raise LookupError(
        f"No subscription matches {criteria}. SUBSCRIPTIONS has: {_describe(subscriptions)}."
    )


def _has(subscription: Subscription, attribute: str, value: object) -> bool:
    """Tell whether an attribute fits. A queue goes by its name, and has events of any exchange."""
    if subscription.queue and attribute == "name":
        return subscription.queue == value
    if subscription.queue and attribute == "exchange":
        return True
    return bool(getattr(subscription, attribute) == value)


def _describe(subscriptions: Sequence[Subscription]) -> str:
    return ", ".join(map(_describe_one, subscriptions)) or "none"


def _describe_one(entry: Subscription) -> str:
    read_as = f"read as {entry.event_class.__qualname__}"
    if entry.queue:
        return f"the queue {entry.queue!r} ({read_as})"
    return f"{entry.name!r} from {entry.exchange!r} (version {entry.version}, {read_as})"


def _is_dataclass_instance(value: object) -> bool:
    return is_dataclass(value) and not isinstance(value, type)


def _encode_body(content: object) -> bytes:
    if isinstance(content, RawMessage):
        content = content.body
    if isinstance(content, bytes):
        return content
    text = content if isinstance(content, str) else to_json(content)
    return text.encode()


def _to_json_type(value: Any) -> object:
    if _is_dataclass_instance(value):
        return _dataclass_to_json_object(value)
    if isinstance(value, set | frozenset):
        return list(value)
    if isinstance(value, Mapping):
        return dict(value)
    return _to_json_scalar(value)


def _to_json_scalar(value: object) -> object:
    if isinstance(value, Enum):
        return value.value
    if isinstance(value, date):
        return value.isoformat()
    if isinstance(value, timedelta):
        return format_iso_duration(value)
    if isinstance(value, Decimal):
        return format(value, "f")
    if isinstance(value, UUID):
        return str(value)
    raise TypeError(
        f"The message has a value of the type {type(value).__name__}, which JSON lacks."
    )


def _dataclass_to_json_object(instance: Any) -> dict[str, object]:
    json_names = declared_json_names(type(instance))
    content = {}
    for field in fields(instance):
        value = getattr(instance, field.name)
        is_absent = value is None and field.default is None
        if field.init and not is_absent and not isinstance(value, Envelope):
            content[json_names.get(field.name, field.name)] = value
    return content
