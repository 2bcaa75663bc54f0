"""Records the result of a command in a unit of work: inbox entry, outcome, row or dead letter."""

from dataclasses import replace
from uuid import UUID

from domain.exceptions import DomainError
from domain.ids import AggregateId, aggregate_uuid
from domain.messages import CommandFailed, CommandRejected, RunSchedule
from domain.plain_errors import rejection_code
from persistence.aggregates.reference import AGGREGATE_KEY_PROPERTY
from persistence.dead_letters.store import DeadLetter
from persistence.inbox import results
from persistence.inbox.results import CommandResult
from persistence.inbox.store import InboxEntry
from persistence.stored_messages import OutgoingMessage
from persistence.unit_of_work import UnitOfWork
from persistence.waiting.encoding import encode_attempt
from persistence.waiting.kinds import (
    CommandAttempt,
    FromCommand,
    FromEvent,
    NewWaitingCommand,
    ReplyAddress,
)
from worker.amqp.permissions import SENDER_NOT_ALLOWED_ERROR_CODE
from worker.amqp.wire import to_storable_text
from worker.component import Aggregate, Component
from worker.processing import inspection, older_releases
from worker.processing.decisions import is_awaited_attempt
from worker.processing.decoding import DecodedMessage
from worker.processing.outcomes import OutcomeOutboxWriter


class Recorder:
    """Records a command as applied, rejected, failed, waiting or duplicate in a unit of work."""

    def __init__(self, unit: UnitOfWork, component: Component) -> None:
        self._unit = unit
        self._component = component
        self.outcomes = OutcomeOutboxWriter(component, unit)

    def is_internal(self, item: DecodedMessage) -> bool:
        """Tell whether a command is internal, so that its outcome is not published."""
        internal_types = self._component.codec.internal_command_types
        return item.message.type in internal_types or item.message.is_internal

    def record_applied(self, item: DecodedMessage, outcome: OutgoingMessage) -> CommandResult:
        """Mark a command as applied in the inbox, and send its outcome to its reply addresses."""
        self.outcomes.reply(item, outcome)
        return self._write_inbox_entry(item, results.APPLIED, outcome)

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
        outcome = self.outcomes.encode_outcome(event, item.message, version)
        return self._publish_outcome_and_write_inbox(item, results.REJECTED, outcome)

    def record_failed(
        self, item: DecodedMessage, dead_letter: DeadLetter, public_reason: str | None = None
    ) -> CommandResult:
        """Store a failed command's dead letter, and send `CommandFailed`.

        `public_reason` replaces the dead letter's reason in that outcome.

        Only `reply_to` is told if the message has no `command_id`, or one that another command has
        or may use.
        """
        self._unit.dead_letters.add(self._with_aggregate_key(item, dead_letter))
        event = CommandFailed(
            command_id=item.command_id,
            command_type=item.message.type or "",
            code=dead_letter.kind,
            reason=public_reason or dead_letter.reason,
        )
        outcome = self.outcomes.encode_outcome(event, item.message)
        entry = self._unit.inbox.get(item.command_id)
        owns_id = (
            is_awaited_attempt(item, entry)
            if entry
            else dead_letter.kind != SENDER_NOT_ALLOWED_ERROR_CODE
        )
        if item.command_id and owns_id:
            return self._publish_outcome_and_write_inbox(item, results.FAILED, outcome)
        self.outcomes.reply(item, outcome)
        return results.DEAD

    def record_waiting(
        self, item: DecodedMessage, attempt: CommandAttempt, error: str | None
    ) -> NewWaitingCommand:
        """Let the inbox await an attempt, and return the command that the caller must store."""
        self._write_inbox_entry(item, results.RETRYING, attempt_number=attempt.number)
        message = item.message.to_stored_command(**encode_attempt(attempt))
        addresses = self._unit.waiting.reply_addresses(item.row) if item.row else ()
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
                self._unit.waiting.add_reply_address(entry.command_id, entry.attempt, address)
        elif reply_to and (outcome := self._unit.inbox.outcome(entry)):
            self.outcomes.reply(item, outcome)
        return results.DUPLICATE

    def _aggregate_of(self, item: DecodedMessage) -> tuple[Aggregate | None, AggregateId | None]:
        """Return a command's kind of aggregate and its id. A stored one need not be decoded."""
        component = self._component
        if item.command is not None or item.row is None:
            return component.aggregate_for(item.command), component.aggregate_id(item.command)
        aggregate = inspection.aggregate_of_message_type(component, item.message)
        if aggregate and aggregate.id_type is UUID and item.row.list_key:
            return aggregate, item.row.list_key
        return aggregate, inspection.aggregate_id_in_body(component, item.message)

    def _with_aggregate_key(self, item: DecodedMessage, dead_letter: DeadLetter) -> DeadLetter:
        """Keep the key of a command's wait list in its dead letter, if its JSON does not tell it.

        That is so if an upcaster or `__post_init__` changes the id.
        """
        key = item.row.list_key if item.row else None
        if key is None:
            return dead_letter
        aggregate = inspection.aggregate_of_message_type(self._component, item.message)
        written_id = inspection.aggregate_id_in_body(self._component, item.message)
        if (
            aggregate
            and written_id is not None
            and aggregate_uuid(aggregate.name, written_id) == key
        ):
            return dead_letter
        properties = {**dead_letter.command.properties, AGGREGATE_KEY_PROPERTY: str(key)}
        return replace(dead_letter, command=replace(dead_letter.command, properties=properties))

    def _publish_outcome_and_write_inbox(
        self, item: DecodedMessage, status: results.InboxStatus, outcome: OutgoingMessage
    ) -> CommandResult:
        if not self.is_internal(item):
            self._unit.outbox.add(outcome)
        self.outcomes.reply(item, outcome)
        return self._write_inbox_entry(item, status, outcome)

    def _write_inbox_entry(
        self,
        item: DecodedMessage,
        status: results.InboxStatus,
        outcome: OutgoingMessage | None = None,
        *,
        attempt_number: int | None = None,
    ) -> CommandResult:
        """Write a command's status to the inbox, and delete its row among the waiting commands."""
        command_id = item.command_id
        assert command_id is not None
        entry = self._unit.inbox.get(command_id)
        if entry and entry.status == results.RETRYING:
            self._unit.waiting.delete_rows_of_command(command_id)
        number = attempt_number or (entry.attempt if entry else 1)
        digest = entry.digest if entry and item.row else item.digest
        new_entry = InboxEntry(command_id, digest, status, number, outcome)
        origin = item.message.origin
        if isinstance(origin, FromCommand) and item.row:
            new_entry = new_entry._replace(cause_id=origin.cause_id)
        elif isinstance(origin, FromEvent):
            new_entry = new_entry._replace(exchange=origin.exchange, routing_key=origin.routing_key)
        # An aggregate's event names its aggregate in headers; other outcomes do not.
        if outcome is not None and "aggregate-id" not in outcome.headers:
            aggregate, aggregate_id = self._aggregate_of(item)
            if aggregate is not None:
                new_entry = new_entry._replace(
                    aggregate_id=aggregate_id, aggregate_type=aggregate.name
                )
            elif isinstance(item.command, RunSchedule) and item.row:
                run = item.command
                new_entry = new_entry._replace(schedule=run.schedule, planned_at=run.planned_at)
        self._unit.inbox.record(new_entry)
        return status
