"""Summarise dead letters for display: their content, their impact, and a replay's dry run."""

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import asdict, dataclass, field
from typing import Any, NamedTuple
from uuid import UUID

from domain.ids import AggregateId
from persistence.aggregates.reference import AGGREGATE_ID_HEADER, may_be_hashed_id
from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.store import DeadLetterView
from persistence.inbox.reader import CommandReader
from persistence.inbox.results import RETRYING
from persistence.inbox.store import InboxEntry
from persistence.stored_messages import StoredCommand
from persistence.waiting.kinds import FromSchedule
from schemas.codec import uuid_or_none
from worker.amqp.wire import ReceivedMessage, message_from_stored_command
from worker.component import Component
from worker.operations.aggregate_lookup import aggregate_key_of_dead_letter
from worker.operations.decoding import decode_for_replay
from worker.operations.foreign_events import (
    event_origin_fields,
    stored_foreign_event,
    why_event_needs_no_replay,
)
from worker.operations.replay_dates import future_date
from worker.processing.decoding import DecodedMessage, NotDecoded
from worker.runtime.exceptions import ItemNotFound, NotReplayable

MAX_LISTED_AGGREGATES = 3
MAX_LISTED_SENDERS = 5
MAX_LETTERS_SAMPLED_PER_CAUSE = 100  # the impact of a cause is measured in its newest ones


@dataclass
class ReplayPreview:
    """The result of a dry run of a dead-letter replay: how many can be sent, and why others not.

    Attributes:
        readable: The number of dead letters that can be decoded and sent.
        left: The reason why each other dead letter cannot be sent, by its id.
        reasons: Each distinct reason with its number of dead letters, the most frequent first.
        dropped: Why dead letters of subscribed events would be deleted without a command, by their
            id. They are counted neither in `readable` nor in `left`.
        unvalidated: How many of the readable ones were cancelled or have crashed. The project's
            classes have not seen these, so the consumer may still find them invalid.
        dated: How many of the readable ones would wait for a date in the future.
    """

    readable: int
    left: dict[int, str]
    reasons: list[tuple[str, int]]
    dropped: dict[int, str] = field(default_factory=dict)
    unvalidated: int = 0
    dated: int = 0


class DeadLetterImpact(NamedTuple):
    """Counts of the aggregates and senders that a set of dead letters affects.

    Attributes:
        aggregates: The number of affected aggregates.
        most_hit: The name, id and dead-letter count of the most affected aggregates.
        senders: The name and dead-letter count of the most affected senders.
    """

    aggregates: int
    most_hit: list[tuple[str, AggregateId, int]]
    senders: list[tuple[str, int]]


def find_letter(reader: DeadLetterReader, letter_id: int) -> DeadLetterView:
    """Return the dead letter with this id, or raise `ItemNotFound`."""
    letter = reader.find(letter_id)
    if letter is None:
        raise ItemNotFound(f"There is no dead letter {letter_id}.")
    return letter


def measure_dead_letter_impact(
    component: Component, letters: Iterable[DeadLetterView]
) -> DeadLetterImpact:
    """Count the aggregates and the senders that these dead letters affect."""
    aggregate_counts = Counter[Any]()
    sender_counts = Counter[str]()
    for letter in letters:
        aggregate_key = aggregate_key_of_dead_letter(component, letter)
        if isinstance(aggregate_key, tuple):
            aggregate_counts[aggregate_key] += 1
        sender = letter.properties.get("user_id") or letter.properties.get("app_id")
        if sender:
            sender_counts[str(sender)] += 1
    most_affected = aggregate_counts.most_common(MAX_LISTED_AGGREGATES)
    return DeadLetterImpact(
        aggregates=len(aggregate_counts),
        most_hit=[(name, aggregate_id, count) for (name, aggregate_id), count in most_affected],
        senders=sender_counts.most_common(MAX_LISTED_SENDERS),
    )


def preview_replay(
    component: Component, views: DeadLetterReader, ids: Sequence[int]
) -> ReplayPreview:
    """Check which dead letters the present schemas and sender rules accept. Nothing is sent.

    Args:
        component: The component that owns the dead letters.
        views: The reader of its dead letters.
        ids: The ids of the dead letters.

    Returns:
        The number that a replay could send, and the reasons why it would skip the others.

    Raises:
        PersistenceError: The database failed.
    """
    skip_reasons = dict.fromkeys(ids, "There is no such dead letter.")
    drop_reasons: dict[int, str] = {}
    unvalidated = 0
    dated = 0
    events = _EventReplaySimulation(component)
    for letter in views.find_many(ids):
        try:
            decoded = decode_for_replay(component, letter)
            if decoded and future_date(component, letter, decoded):
                dated += 1
            is_event = stored_foreign_event(letter) is not None
            if decoded and is_event and (drop_reason := events.replay(letter, decoded)):
                drop_reasons[letter.id] = drop_reason
        except NotReplayable as error:
            skip_reasons[letter.id] = str(error)
            continue
        del skip_reasons[letter.id]
        if decoded and isinstance(decoded.error, NotDecoded):
            unvalidated += 1
    return ReplayPreview(
        readable=len(set(ids)) - len(skip_reasons) - len(drop_reasons),
        left=skip_reasons,
        reasons=Counter(skip_reasons.values()).most_common(),
        dropped=drop_reasons,
        unvalidated=unvalidated,
        dated=dated,
    )


class _EventReplaySimulation:
    """Finds the duplicates among the events of a dry run, without writing to the inbox."""

    def __init__(self, component: Component) -> None:
        self._commands = CommandReader(component.database, component.settings.component_name)
        self._simulated_entries: dict[UUID, InboxEntry] = {}

    def replay(self, letter: DeadLetterView, decoded: DecodedMessage) -> str | None:
        """Remember the command of an event as stored, or return why the event needs none."""
        command_id = decoded.command_id
        if command_id is None:
            return why_event_needs_no_replay(letter, decoded, None)
        entry = self._simulated_entries.get(command_id) or self._commands.inbox_entry(command_id)
        drop_reason = why_event_needs_no_replay(letter, decoded, entry)
        if drop_reason is None:
            event_digest = decoded.event.digest if decoded.event else None
            self._simulated_entries[command_id] = InboxEntry(
                command_id, decoded.digest, RETRYING, 1, event_digest=event_digest
            )
        return drop_reason


def describe_dead_letter(letter: DeadLetterView) -> dict[str, Any]:
    """Return a dead letter as a dict for display, with its body as text, and its origin.

    JSON keys:
        group (string or null): The id of its cause, which `--group` takes.
        body (string): The body as text, which may be truncated. Bytes that are not UTF-8 are
            escaped with a backslash.
        properties (object): The AMQP properties of the message, with its headers.
        cause_id (string or null): For a follow-up, the command that has caused it.
        is_event (boolean): True if it holds a foreign event, which could not be read or translated.
            False if it holds any other message, also the command of such an event.
        is_internal (boolean): Whether it holds an internal command.
        schedule (string or null): For a run of a schedule, the name of that schedule.
    """
    values = asdict(letter)
    values["group"] = values.pop("fingerprint")
    values["body"] = letter.body.decode(errors="backslashreplace")
    values["properties"] = _properties_without_hashed_id(letter)
    message = message_of_dead_letter(letter)
    values["cause_id"] = message.cause_id
    values["is_event"] = stored_foreign_event(letter) is not None
    values["is_internal"] = message.is_internal and not values["is_event"]
    origin = message.origin
    values["schedule"] = origin.name if isinstance(origin, FromSchedule) else None
    return values | event_origin_fields(message)


def message_of_dead_letter(letter: DeadLetterView) -> ReceivedMessage:
    """Return the message that a dead letter holds, with its origin headers."""
    return message_from_stored_command(StoredCommand(letter.body, letter.properties))


def _properties_without_hashed_id(letter: DeadLetterView) -> dict[str, Any]:
    """Return the properties, with an event's `aggregate_id` as senders write it.

    The stored value is that of the outbox, which has only a hash of an integer or text id.
    """
    key = uuid_or_none(letter.properties.get("aggregate_id"))
    if key is None or not may_be_hashed_id(key):
        return letter.properties
    aggregate_id = message_of_dead_letter(letter).headers.get(AGGREGATE_ID_HEADER)
    return {**letter.properties, "aggregate_id": aggregate_id}
