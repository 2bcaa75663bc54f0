"""Translate the dead letter of a foreign event again, and decide whether it is a duplicate."""

from dataclasses import asdict
from hashlib import sha256

from persistence.dead_letters.store import DEAD_LETTER_KIND_REUSED_ID, DeadLetterView
from persistence.inbox.results import APPLIED, FAILED, REJECTED, RETRYING
from persistence.inbox.store import InboxEntry
from persistence.stored_messages import StoredCommand
from persistence.waiting.encoding import encode_headers
from persistence.waiting.kinds import FromEvent
from schemas.errors import Undecodable
from worker.amqp import wire
from worker.amqp.foreign_events import published_type
from worker.amqp.wire import ReceivedMessage, message_from_stored_command
from worker.component import Component
from worker.processing.decoding import FAILURE_KIND_UNKNOWN_TYPE, DecodedMessage
from worker.processing.event_repeats import REUSED_EVENT_ID_REASON, reuses_id
from worker.processing.translation import EventFate, EventTranslator, find_subscription
from worker.runtime.exceptions import NotReplayable

NO_COMMAND_REASON = (
    "The subscription's function returns no command for its event, or one for another shard."
)

_FATES_WITHOUT_COMMAND = (EventFate.SKIPPED, EventFate.OTHER_SHARD)

_COMMAND_STATE_TEXT_BY_INBOX_STATUS: dict[str, str] = {
    APPLIED: "was applied",
    REJECTED: "was rejected",
    FAILED: "has failed",
    RETRYING: "is waiting",
}


def event_origin_fields(message: ReceivedMessage) -> dict[str, str | None]:
    """Return where a stored event comes from, or the event of a command; else only Nones.

    Every user of the console can see these.

    JSON keys:
        exchange (string or null): For a foreign event or its command, where the event was
            published.
        routing_key (string or null): Its routing key there.
        queue (string or null): The foreign queue that has delivered it, if any.
    """
    origin = message.origin
    # An edited export can have only some of the headers.
    is_complete = encode_headers(origin=origin).items() <= message.headers.items()
    if isinstance(origin, FromEvent) and is_complete:
        return asdict(origin)
    return dict.fromkeys(("exchange", "routing_key", "queue"))


def stored_foreign_event(stored: StoredCommand | DeadLetterView) -> ReceivedMessage | None:
    """Return the foreign event in a stored message, or None unless it has all origin headers."""
    message = message_from_stored_command(StoredCommand(stored.body, stored.properties))
    has_exchange = event_origin_fields(message)["exchange"] is not None
    return message if has_exchange and message.is_foreign_event else None


def is_read_raw(component: Component, letter: DeadLetterView) -> bool:
    """Tell whether a replay would pass a dead letter to its function as a `RawMessage`."""
    event = stored_foreign_event(letter)
    if event is None or not isinstance(event.origin, FromEvent):
        return False
    subscriptions = component.definition.subscriptions
    entry = find_subscription(subscriptions, event.origin, published_type(event), event.headers)
    return entry is not None and entry.is_raw


def translate_for_replay(component: Component, event: ReceivedMessage) -> DecodedMessage:
    """Translate a stored event. The result has no command if this shard needs none.

    Raises:
        NotReplayable: No subscription matches the event, or it cannot be read or translated.
    """
    translator = EventTranslator(component)
    decoded = translator.decode(event)
    fault = decoded.error
    if isinstance(fault, Undecodable):
        if fault.kind == FAILURE_KIND_UNKNOWN_TYPE:
            raise NotReplayable(f"No subscription matches its event: {fault.reason}")
        raise NotReplayable(f"It still cannot be read ({fault.kind}): {fault.reason}")
    is_skipped = any(fate in _FATES_WITHOUT_COMMAND for *_, fate in translator.counts)
    if decoded.command is None and not is_skipped:
        # A consumer would drop such an event. A replay keeps it, because the operator may have
        # run a release that lacks the subscription.
        raise NotReplayable(f"No subscription matches its event: {_describe_event(event)}.")
    return decoded


def why_event_needs_no_replay(
    letter: DeadLetterView, decoded: DecodedMessage, entry: InboxEntry | None
) -> str | None:
    """Return why an event's dead letter is deleted without a command; None if it needs one.

    Args:
        letter: The dead letter of the event.
        decoded: The result of `translate_for_replay`.
        entry: The inbox entry that has the id of the resulting command.

    Raises:
        NotReplayable: Another event has taken its id.
    """
    if decoded.command is None:
        return NO_COMMAND_REASON
    if entry is None or _is_entry_of_dead_event(entry, letter, decoded):
        return None
    if reuses_id(decoded.event, entry):
        raise NotReplayable(REUSED_EVENT_ID_REASON)
    state = _COMMAND_STATE_TEXT_BY_INBOX_STATUS[entry.status]
    return f"Its event is a duplicate. The command {entry.command_id} {state}."


def _is_entry_of_dead_event(
    entry: InboxEntry, letter: DeadLetterView, decoded: DecodedMessage
) -> bool:
    """Tell whether an inbox entry records the failure of this event, and not of its command."""
    if entry.status != FAILED:
        return False
    if decoded.message.callback_command:  # Its message stands for its command.
        return True
    if entry.digest == decoded.digest:
        return False
    if letter.kind == DEAD_LETTER_KIND_REUSED_ID:  # The entry is that of the earlier event.
        return False
    return entry.command_id == letter.command_id or entry.digest == sha256(letter.body).hexdigest()


def _describe_event(event: ReceivedMessage) -> str:
    origin = event_origin_fields(event)
    version = event.headers.get(wire.SCHEMA_VERSION_HEADER, 1)
    type_ = published_type(event)
    type_text = f"type {type_!r}" if type_ else "no type"
    return (
        f"exchange {origin['exchange']!r}, routing key {origin['routing_key']!r}, {type_text},"
        f" version {version!r}"
    )
