"""Tells the repeat of a foreign event from another event with the same id."""

import json
from contextlib import suppress
from datetime import datetime
from hashlib import sha256
from uuid import UUID

from domain.ids import derive_command_id
from persistence.batches.batch import Batch
from persistence.dead_letters.store import (
    DEAD_LETTER_KIND_CANCELLED,
    DEAD_LETTER_KIND_REJECTED,
    DeadLetterView,
)
from persistence.inbox.results import FAILED
from persistence.inbox.store import Inbox, InboxEntry
from persistence.stored_messages import StoredCommand
from schemas.codec import MessageCodec
from schemas.errors import Undecodable
from schemas.json_body import parse_json_body
from worker.amqp.foreign_events import envelope_of
from worker.amqp.wire import ReceivedMessage, message_from_stored_command
from worker.definition.subscription import Subscription
from worker.processing.decoding import (
    FAILURE_KIND_TOO_LARGE,
    FAILURE_KIND_UNKNOWN_TYPE,
    DecodedMessage,
    MessageBatch,
    SourceEvent,
)
from worker.processing.headers import read_schema_version
from worker.runtime.logs.logger import log

REUSED_EVENT_ID_REASON = (
    "An earlier event had the same message_id and another body. If it is only a repeat, purge it."
    " If its sender reuses ids, give the subscription an `id` at a time when no repeats of earlier"
    " events can come, and replay it. See docs/reference/subscriptions.md#ids."
)
MAX_SECONDS_BETWEEN_VERSIONS = 60.0  # of one event, if its publisher sends several
# Larger bodies are compared byte by byte, which takes less time and memory. The inbox has hashes
# that depend on this number.
_MAX_NORMALIZED_BYTES = 64 * 1024
_parse_json = json.JSONDecoder(parse_float=str).decode  # A float would lose digits.
_write_sorted_json = json.JSONEncoder(sort_keys=True).encode


def describe_source(event: ReceivedMessage, subscription: Subscription) -> SourceEvent:
    """Return what is needed to recognize a repeat of an event. No code of the project runs."""
    digest = event_digest(event)
    stand_in_id = _stand_in_id(event, digest, subscription) if callable(subscription.id) else None
    return SourceEvent(event, digest, subscription.id is None, stand_in_id)


def event_digest(event: ReceivedMessage) -> str:
    """Return the version of an event, a space, and the hash of its body.

    The hash of JSON ignores whitespace, escapes and the order of keys.
    """
    body = event.body
    if len(body) <= _MAX_NORMALIZED_BYTES:
        with suppress(ValueError, RecursionError):  # It is no JSON.
            body = _write_sorted_json(_parse_json(body.decode("utf-8-sig"))).encode()
    return f"{read_schema_version(event.headers)} {sha256(body).hexdigest()}"


def _version_in(digest: str) -> str:
    return digest.partition(" ")[0]


def _stand_in_id(event: ReceivedMessage, digest: str, subscription: Subscription) -> UUID:
    """Derive an id from all that the function `id` could see of an event."""
    parts = ["unread", subscription.exchange, subscription.label, digest]
    if subscription.is_raw or subscription.envelope_fields:
        parts.append(_write_sorted_json(vars(envelope_of(event))))
    return derive_command_id(*parts)


def reuses_id(event: SourceEvent | None, entry: InboxEntry) -> bool:
    """Tell whether an event has the `message_id` and the version of another, but not its body.

    An id that the project has chosen is trusted, and so is an entry without a hash of the body.
    """
    if event is None or not event.has_default_id or entry.event_digest is None:
        return False
    is_same_version = _version_in(event.digest) == _version_in(entry.event_digest)
    return is_same_version and event.digest != entry.event_digest


def replaces_failed_event(
    item: DecodedMessage, entry: InboxEntry, inbox: Inbox, codec: MessageCodec
) -> bool:
    """Tell whether a message counts as new, because the earlier copy never became a command.

    A copy that fails in the same way remains a duplicate, and so causes no second dead letter.
    """
    if entry.status != FAILED or item.event is None:
        return False
    outcome = inbox.outcome(entry)
    if outcome is None:  # It was erased.
        return False
    failure = parse_json_body(outcome.body.encode())
    kind = failure["code"]
    if not _is_failure_of_event(kind, failure["command_type"], codec):
        return False
    has_same_kind = isinstance(item.error, Undecodable) and item.error.kind == kind
    return not (has_same_kind and item.digest == entry.digest)


def _is_failure_of_event(kind: str, type_: str, codec: MessageCodec) -> bool:
    """Tell the failure of an event from that of its command, which only a replay may repeat."""
    if kind in (DEAD_LETTER_KIND_CANCELLED, DEAD_LETTER_KIND_REJECTED):
        return False
    is_command = type_ in codec.internal_command_types or type_ in codec.command_types()
    # An event may have the name of a command. A known command does not fail in these two ways.
    return not is_command or kind in (FAILURE_KIND_TOO_LARGE, FAILURE_KIND_UNKNOWN_TYPE)


def delete_letters_of_repeats(batch: Batch, commands: MessageBatch) -> None:
    """Delete the dead letters of the events whose repeats have become these new commands.

    A replay would apply such an event again, once the inbox has forgotten it.
    """
    events: dict[UUID | None, SourceEvent] = {}
    for item in commands:
        if item.event and item.command_id and not item.has_random_id:
            events[item.command_id] = item.event
            # The id of a callback's message depends on more than that one does.
            if item.event.stand_in_id and not item.message.callback_command:
                events[item.event.stand_in_id] = item.event
    if not events:
        return
    max_bytes = max(_MAX_NORMALIZED_BYTES, *(len(each.message.body) for each in events.values()))
    candidates = batch.dead_letters.lock_events(filter(None, events), max_bytes)
    now = batch.shared_time()
    ids = [each.id for each in candidates if _is_repeated_by(each, events[each.command_id], now)]
    if ids:
        log.info("deleting the dead letters of repeated events", ids=ids)
        batch.dead_letters.delete_by_ids(ids)


def _is_repeated_by(letter: DeadLetterView, event: SourceEvent, now: datetime) -> bool:
    """Tell whether an event is that of a dead letter, or has just come in an unknown version."""
    stored = StoredCommand(letter.body, letter.properties)
    digest = event_digest(message_from_stored_command(stored))
    if _version_in(digest) == _version_in(event.digest):
        return digest == event.digest
    is_recent = (now - letter.died_at).total_seconds() < MAX_SECONDS_BETWEEN_VERSIONS
    return is_recent and letter.kind == FAILURE_KIND_UNKNOWN_TYPE
