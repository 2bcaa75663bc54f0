"""Records what became of a command: its inbox entry, its events and replies, its dead letter."""

from collections.abc import Sequence
from dataclasses import replace
from functools import cache
from typing import Any, NamedTuple, Protocol
from uuid import UUID

from domain.exceptions import DomainError
from domain.ids import aggregate_uuid
from domain.messages import (
    Command,
    CommandAccepted,
    CommandFailed,
    CommandRejected,
    Event,
    InternalCommand,
    RunSchedule,
)
from domain.plain_errors import rejection_code
from persistence.aggregates.identity_map import SavedEvent
from persistence.aggregates.reference import (
    AGGREGATE_ID_HEADER,
    AGGREGATE_KEY_PROPERTY,
    AGGREGATE_TYPE_HEADER,
    AGGREGATE_VERSION_HEADER,
    SERVICE_KEY_PROPERTY,
)
from persistence.batches.batch import Batch
from persistence.config.masking import mask_secrets
from persistence.dead_letters.store import DeadLetter, DeadLetterView
from persistence.inbox import results
from persistence.inbox.encoding import NO_DETAILS, Answer, Details, Subject, subject_of_event
from persistence.inbox.results import CommandResult
from persistence.inbox.store import InboxEntry
from persistence.outbox.publications import EncodedPublication
from persistence.stored_messages import OutgoingMessage, StoredCommand
from persistence.waiting.encoding import encode_headers
from persistence.waiting.kinds import (
    CommandAttempt,
    FromCommand,
    FromEvent,
    NewWaitingCommand,
    ReplyAddress,
    TaskWait,
    time_of_place,
)
from schemas.codec import EncodedEvent
from schemas.errors import Undecodable
from schemas.fields.text import format_id
from worker.amqp import wire
from worker.amqp.permissions import SENDER_NOT_ALLOWED_ERROR_CODE
from worker.amqp.verbatim import with_correlation_id
from worker.amqp.wire import ReceivedMessage, select_correlation_headers, to_storable_text
from worker.component import Component
from worker.processing import decoding, older_releases
from worker.processing.decisions import is_awaited_attempt
from worker.processing.decoding import FAILURE_KIND_CRASH, FAILURE_KIND_TOO_LARGE, DecodedMessage
from worker.processing.failure_texts import describe_failed_attempt
from worker.processing.headers import valid_trace_headers
from worker.processing.subjects import subject_in_body, subject_of_command
from worker.runtime.logs.logger import log


class EncodedEvents(NamedTuple):
    """The events of one command, with a message for each version of a schema; the outcome."""

    events: Sequence[SavedEvent]
    messages: Sequence[Sequence[OutgoingMessage]]
    outcome: OutgoingMessage


class Observer(Protocol):
    """Learns how a command ends, before that is recorded. An exception rolls the batch back."""

    def applied(self, events: list[Event]) -> None:
        """Take the events that a command's handler has returned, with its outcome first."""

    def refused(self, error: DomainError | Undecodable) -> None:
        """Take the reason why a command is rejected, or becomes a dead letter at once."""

    def failed(self, error: Exception) -> None:
        """Take the exception that has ended an attempt."""


class Recorder:
    """Records a command as applied, rejected, failed, waiting or duplicate in a batch."""

    def __init__(self, batch: Batch, component: Component) -> None:
        self._batch = batch
        self._component = component
        self._settings = component.settings
        self._service_commands = component.definition.service_commands

    # Results

    def is_internal(self, item: DecodedMessage) -> bool:
        """Tell whether a command is internal, so that its outcome is not published."""
        internal_types = self._component.codec.internal_command_types
        return item.message.type in internal_types or item.message.is_internal

    def record_applied(
        self, item: DecodedMessage, outcome: OutgoingMessage, details: Details = NO_DETAILS
    ) -> CommandResult:
        """Mark a command as applied in the inbox, and send its outcome to its reply addresses."""
        self._reply(item, outcome)
        return self._record_inbox_entry(item, results.APPLIED, outcome, details)

    def record_rejected(
        self, item: DecodedMessage, rejection: DomainError, version: int | None
    ) -> CommandResult:
        assert item.command_id is not None
        event = CommandRejected(
            command_id=item.command_id,
            command_type=item.message.type or "",
            code=to_storable_text(rejection_code(rejection)),
            reason=to_storable_text(rejection),
        )
        outcome = self.encode_outcome(event, item.message, version)
        return self._record_outcome(item, results.REJECTED, outcome)

    def record_failed(
        self,
        item: DecodedMessage,
        dead_letter: DeadLetter,
        public_reason: str | None = None,
        answers: Sequence[Answer] = (),
    ) -> CommandResult:
        """Store a failed command's dead letter, and send `CommandFailed`.

        `public_reason` replaces the dead letter's reason in that outcome.

        Only `reply_to` is told if the message has no `command_id`, or one that another command has
        or may use.
        """
        stored = self._with_service_key(item, self._with_aggregate_key(item, dead_letter))
        self._batch.dead_letters.add(_with_order_of_task(item, stored))
        event = CommandFailed(
            command_id=item.command_id,
            command_type=item.message.type or "",
            code=dead_letter.kind,
            reason=public_reason or dead_letter.reason,
        )
        outcome = self.encode_outcome(event, item.message)
        entry = self._batch.inbox.get(item.command_id)
        # The `command_id` of a command that is not allowed stays free.
        owns_id = (
            is_awaited_attempt(item, entry)
            if entry
            else dead_letter.kind != SENDER_NOT_ALLOWED_ERROR_CODE
        )
        if item.command_id and owns_id:
            details = Details(
                error=last_error_of(dead_letter), failed_at=dead_letter.attempts, answers=answers
            )
            return self._record_outcome(item, results.FAILED, outcome, details)
        self._reply(item, outcome)
        return results.DEAD

    def record_waiting(
        self, item: DecodedMessage, attempt: CommandAttempt, error: str | None
    ) -> NewWaitingCommand:
        """Let the inbox await an attempt, and return the command that the caller must store."""
        self._record_inbox_entry(item, results.RETRYING, attempt_number=attempt.number)
        message = item.message.to_stored_command(**encode_headers(attempt=attempt))
        addresses = self._batch.waiting.reply_addresses(item.row) if item.row else ()
        return NewWaitingCommand(
            message, item.command_id, attempt.number, error, reply_addresses=addresses
        )

    def record_duplicate(self, item: DecodedMessage, entry: InboxEntry) -> CommandResult:
        """Reply to a duplicate command with the original's outcome, now or once that has ended."""
        message = item.message
        reply_to = None if older_releases.is_legacy_retry_message(message) else message.reply_to
        if entry.status == results.RETRYING:
            if reply_to:
                address = ReplyAddress(reply_to, message.correlation_id)
                self._batch.waiting.add_reply_address(entry.command_id, entry.attempt, address)
        elif reply_to and (outcome := self._batch.inbox.outcome(entry)):
            self._reply(item, outcome)
        elif item.event and item.event.message.retry_headers.published_reply_to:
            self._answer_again(item, entry)
        return results.DUPLICATE

    # Publications

    def record_publications(
        self, message: ReceivedMessage, publications: Sequence[EncodedPublication]
    ) -> list[Answer]:
        """Store a command's publications. Return those for its caller, for its inbox entry."""
        caller = message.retry_headers.published_reply_to
        for publication in publications:
            self._batch.publications.add(publication, self._batch.shared_time())
        return [
            Answer(each.body, each.is_json, each.properties, _has_id_of_call(each, message))
            for each in publications
            if (each.exchange, each.routing_key) == ("", caller)
        ]

    def _answer_again(self, item: DecodedMessage, entry: InboxEntry) -> None:
        assert item.event is not None
        call = item.event.message
        subject = self.subject_of(item) or Subject("", "")
        for body, is_json, properties, has_id_of_call in self._batch.inbox.answers(entry):
            new_id = call.correlation_id if has_id_of_call else None
            publication = EncodedPublication(
                exchange="",
                routing_key=call.retry_headers.published_reply_to or "",
                mandatory=False,
                properties=with_correlation_id(properties, new_id) if new_id else properties,
                body=body,
                is_json=is_json,
                aggregate_type=subject.type,
                aggregate_id=subject.id,
                command_id=entry.command_id,
            )
            self._batch.publications.add(publication, self._batch.shared_time())

    # The inbox and dead letters

    def subject_of(self, item: DecodedMessage) -> Subject | None:
        """Return the aggregate that a command belongs to. It need not be decoded."""
        component = self._component
        subject = item.command and subject_of_command(component, item.command)
        if subject:
            return subject
        entry = self._batch.inbox.get(item.command_id)
        if entry and entry.subject:
            return entry.subject
        aggregate = decoding.aggregate_of_message_type(component, item.message)
        if aggregate and aggregate.id_type is UUID and item.row and item.row.list_key:
            return Subject(aggregate.name, str(item.row.list_key))
        return subject_in_body(component, item.message) if _is_safe_to_parse(item) else None

    def _with_aggregate_key(self, item: DecodedMessage, dead_letter: DeadLetter) -> DeadLetter:
        """Keep the key of a command's wait list in its dead letter, if its JSON does not tell it.

        That is so if an upcaster or `__post_init__` changes the id.
        """
        key = item.row.list_key if item.row else None
        if key is None:
            return dead_letter
        aggregate = decoding.aggregate_of_message_type(self._component, item.message)
        written_id = decoding.aggregate_id_in_body(self._component, item.message)
        if (
            aggregate
            and written_id is not None
            and aggregate_uuid(aggregate.name, written_id) == key
        ):
            return dead_letter
        return _with_property(dead_letter, AGGREGATE_KEY_PROPERTY, str(key))

    def _with_service_key(self, item: DecodedMessage, dead_letter: DeadLetter) -> DeadLetter:
        """Keep the key of an application service, which a body may lack, as it does `all`."""
        services = self._component.definition.services
        subject = self.subject_of(item) if services else None
        if subject and any(service.name == subject.type for service in services):
            return _with_property(dead_letter, SERVICE_KEY_PROPERTY, subject.id)
        return dead_letter

    def _record_outcome(
        self,
        item: DecodedMessage,
        status: results.InboxStatus,
        outcome: OutgoingMessage,
        details: Details = NO_DETAILS,
    ) -> CommandResult:
        if not self.is_internal(item):
            self._batch.outbox.add(outcome)
        self._reply(item, outcome)
        return self._record_inbox_entry(item, status, outcome, details)

    def _record_inbox_entry(
        self,
        item: DecodedMessage,
        status: results.InboxStatus,
        outcome: OutgoingMessage | None = None,
        details: Details = NO_DETAILS,
        *,
        attempt_number: int | None = None,
    ) -> CommandResult:
        """Record a command's status in the inbox, and delete its row among the waiting commands."""
        command_id = item.command_id
        assert command_id is not None
        entry = self._batch.inbox.get(command_id)
        if entry and entry.status == results.RETRYING:
            self._batch.waiting.delete_rows_of_command(command_id)
        number = attempt_number or (entry.attempt if entry else 1)
        digest = entry.digest if entry and item.row else item.digest
        subject = self.subject_of(item)
        if outcome and item.message.is_stored:
            details = _with_origin_and_failures(details, item)
        if outcome and not _changes_only(subject, outcome, details):
            events = outcome, *details.further_events, *details.private_events
            changed = map(subject_of_event, events)
            self._batch.inbox.add_subjects(command_id, set(filter(None, changed)) - {subject})
        if type(item.command) in self._service_commands:
            self._batch.inbox.order_by_time(command_id)
        type_ = item.message.type or ""
        event_digest = item.event.digest if item.event else None
        self._batch.inbox.record(
            InboxEntry(
                command_id, digest, status, number, outcome, type_, subject, details, event_digest
            )
        )
        return status

    # Events, outcomes and replies

    def encode_events(
        self,
        events: Sequence[SavedEvent],
        outcome_event: Event,
        cause: ReceivedMessage,
        new_version: int | None,
    ) -> EncodedEvents:
        """Encode the events that a command publishes, one of which is its outcome."""
        encoded = []
        saved_events = []
        for saved in events:  # Comprehensions are slow for one element, which is the usual case.
            encoded.append(self.encode_aggregate_event(saved, cause))
            saved_events.append(saved.event)
        outcome_messages = encoded[saved_events.index(outcome_event)]
        if new_version is not None:
            for outgoing in outcome_messages:
                outgoing.headers[wire.NEW_AGGREGATE_VERSION_HEADER] = new_version
        # A reply has the oldest schema version, which all subscribers can read.
        return EncodedEvents(events, encoded, outcome_messages[0])

    def record_events(self, encoded: EncodedEvents) -> list[OutgoingMessage]:
        """Add encoded events to the outbox, and return their messages besides the outcome."""
        further = []
        for position, saved in enumerate(encoded.events):
            ordering_key = aggregate_uuid(saved.aggregate_type, saved.aggregate_id)
            for outgoing in encoded.messages[position]:
                self._batch.outbox.add(outgoing, aggregate_id=ordering_key)
                if outgoing is not encoded.outcome:
                    further.append(outgoing)
        return further

    def encode_private_event(self, saved: SavedEvent, cause: ReceivedMessage) -> OutgoingMessage:
        """Return an event for the history alone: in its newest version, and without a trace."""
        event = saved.event
        type_, schema_version, body = self._component.codec.encode_versions(event)[-1]
        correlation_id = cause.correlation_id or format_id(event.command_id)
        timestamp = int(event.timestamp.timestamp())
        headers = {
            wire.SCHEMA_VERSION_HEADER: schema_version,
            AGGREGATE_TYPE_HEADER: saved.aggregate_type,
            AGGREGATE_ID_HEADER: format_id(saved.aggregate_id),
            AGGREGATE_VERSION_HEADER: saved.aggregate_version,
        }
        return OutgoingMessage(
            type_, body, format_id(event.event_id), correlation_id, timestamp, headers
        )

    def record_acceptance(
        self, command: Command, message: ReceivedMessage, version: int | None
    ) -> OutgoingMessage:
        """Return the outcome `CommandAccepted`, which goes to the outbox unless it is internal."""
        event = CommandAccepted(command_id=command.command_id, command_type=message.type or "")
        outcome = self.encode_outcome(event, message, version)
        if not isinstance(command, InternalCommand):
            # With the aggregate's id, it is published after the events of that version.
            self._batch.outbox.add(outcome, aggregate_id=self._component.aggregate_uuid(command))
        return outcome

    def encode_aggregate_event(
        self, saved: SavedEvent, cause: ReceivedMessage
    ) -> list[OutgoingMessage]:
        """Return the messages of an aggregate's event, one for each version, the oldest first.

        An old subscriber reads the first message. It ignores the others as repeats, because they
        have the same event id and aggregate version.
        """
        aggregate_headers: dict[str, Any] = {
            "aggregate-type": saved.aggregate_type,
            "aggregate-id": format_id(saved.aggregate_id),
        }
        if saved.aggregate_version is not None:
            aggregate_headers["aggregate-version"] = saved.aggregate_version
        messages = []
        for encoded in self._component.codec.encode_versions(saved.event):
            message = self._build_message(encoded, saved.event, cause, aggregate_headers)
            messages.append(message)
        return messages

    def encode_outcome(
        self, event: Event, cause: ReceivedMessage, version: int | None = None
    ) -> OutgoingMessage:
        """Return the message of an outcome that no aggregate produced, such as a rejection.

        Args:
            event: The outcome.
            cause: The message of the command.
            version: The version of the command's aggregate, if it is known.
        """
        headers = {} if version is None else {wire.NEW_AGGREGATE_VERSION_HEADER: version}
        return self._build_message(self._component.codec.encode(event), event, cause, headers)

    def _build_message(
        self,
        encoded: EncodedEvent,
        event: Event,
        cause: ReceivedMessage,
        own_headers: dict[str, Any],
    ) -> OutgoingMessage:
        """Build the outgoing message of an encoded event, with its ids, timestamp and headers.

        A new header must also be named in the catalogue (worker/tooling/contract), among the
        reserved headers (worker/amqp), in docs/reference/wire-format.md, and in the console if
        everybody may see it.
        """
        type_, schema_version, body = encoded
        # The AMQP property cannot hold a time before 1970. The body has the exact one.
        timestamp = max(0, int(event.timestamp.timestamp()))
        event_id = format_id(event.event_id)
        command_id = format_id(event.command_id) if event.command_id else None
        correlation_id = cause.correlation_id or command_id or cause.message_id or event_id
        headers = select_correlation_headers(cause.headers, self._settings.correlation_headers)
        if command_id:
            headers[wire.CAUSATION_HEADER] = command_id
        headers[wire.SCHEMA_VERSION_HEADER] = schema_version
        headers |= own_headers
        if cause.headers:
            headers |= valid_trace_headers(cause.headers)
        tracing = self._component.tracing
        if tracing.is_enabled:
            headers |= tracing.trace_outgoing_message(
                self._settings.event_exchange, type_, event_id
            )
        return OutgoingMessage(type_, body, event_id, correlation_id, timestamp, headers)

    def _reply(self, item: DecodedMessage, outcome: OutgoingMessage) -> None:
        """Send the outcome to each reply address of a command, each with its own correlation id."""
        if not (item.message.reply_to or item.row):
            return
        addresses = [ReplyAddress(item.message.reply_to, item.message.correlation_id)]
        if item.row:
            addresses += self._batch.waiting.reply_addresses(item.row)
        for reply_to, correlation_id in addresses:
            if reply_to and self._component.definition.reads_queue(self._settings, reply_to):
                _warn_of_reply_to_own_queue(reply_to)
            elif reply_to:
                reply = outcome._replace(correlation_id=correlation_id or outcome.correlation_id)
                self._batch.outbox.add(reply, reply_to=reply_to)


def last_error_of(letter: DeadLetter | DeadLetterView) -> str:
    """Return the reason of a dead letter in one line, as a waiting command has its error."""
    return describe_failed_attempt(mask_secrets(letter.reason), None)


def _has_id_of_call(answer: EncodedPublication, call: ReceivedMessage) -> bool:
    return answer.properties.get("correlation_id") == call.correlation_id


def _with_property(dead_letter: DeadLetter, name: str, value: str) -> DeadLetter:
    properties = {**dead_letter.command.properties, name: value}
    return replace(dead_letter, command=replace(dead_letter.command, properties=properties))


def _changes_only(subject: Subject | None, outcome: OutgoingMessage, details: Details) -> bool:
    """Tell quickly whether a command has one event, of its own aggregate, as most have."""
    headers = outcome.headers
    changed = headers.get(AGGREGATE_TYPE_HEADER), headers.get(AGGREGATE_ID_HEADER)
    return changed == subject and not details.further_events and not details.private_events


def _is_safe_to_parse(item: DecodedMessage) -> bool:
    """Tell whether a body may be parsed again. A huge one could exhaust the memory."""
    refusals = (FAILURE_KIND_CRASH, FAILURE_KIND_TOO_LARGE)
    is_refused = isinstance(item.error, Undecodable) and item.error.kind in refusals
    return item.row is not None or not is_refused


def _with_origin_and_failures(details: Details, item: DecodedMessage) -> Details:
    """Add where a stored command comes from, and how its earlier attempts have failed."""
    changes: dict[str, Any] = {}
    origin = item.message.origin
    if isinstance(origin, FromEvent):
        changes = {"exchange": origin.exchange, "routing_key": origin.routing_key}
    elif isinstance(origin, FromCommand) and item.row:
        changes = {"cause_id": origin.cause_id}
    elif isinstance(item.command, RunSchedule) and item.row:
        changes = {"schedule": item.command.schedule, "planned_at": item.command.planned_at}
    if item.row and details.error is None:
        headers = item.message.retry_headers
        changes["error"] = item.row.error or headers.earlier_error
        changes["failed_at"] = headers.attempt(item.row.attempt or 1).history
    return details._replace(**changes)


@cache
def _warn_of_reply_to_own_queue(queue: str) -> None:
    log.warning("a sender's reply_to is our own queue; no replies go there", queue=queue)


def _with_order_of_task(item: DecodedMessage, dead_letter: DeadLetter) -> DeadLetter:
    """Let a replay store the tasks of a key in their order, in whichever order they have ended."""
    headers = item.message.retry_headers
    row = item.row
    lacks_order = headers.ordering_key is not None and not headers.replay_order
    if not (lacks_order and row and isinstance(row.wait, TaskWait)):
        return dead_letter
    order = encode_headers(replay_order=f"{time_of_place(row.wait.place).isoformat()} {row.id}")
    properties = dead_letter.command.properties
    properties = properties | {"headers": properties["headers"] | order}
    return replace(dead_letter, command=StoredCommand(dead_letter.command.body, properties))
