"""The handlers of the commands that every component has: `CancelCommand` and `SendSnapshot`."""

from collections.abc import Collection
from contextlib import suppress
from functools import partial
from uuid import UUID

from domain.exceptions import DomainError, NotFound
from domain.messages import CancelCommand, CommandCancelled, CommandID, SendSnapshot, SnapshotBegun
from persistence.batches.batch import Batch
from persistence.dead_letters.store import DEAD_LETTER_KIND_CANCELLED
from persistence.inbox.results import RETRYING
from persistence.operations import replays
from persistence.stored_messages import OutgoingMessage
from persistence.waiting.kinds import TaskWait
from persistence.waiting.tasks.claims import UNKNOWN_RESULT_NOTICE
from schemas.errors import Undecodable
from worker.amqp.permissions import SENDER_NOT_ALLOWED_ERROR_CODE
from worker.amqp.wire import ReceivedMessage, message_from_stored_command
from worker.component import Component
from worker.processing.decoding import DecodedMessage, inspect_message
from worker.processing.failure_texts import build_dead_letter
from worker.processing.recorder import Recorder

BuiltinCommand = CancelCommand | SendSnapshot
_BUILTIN_TYPES = (CancelCommand.__name__, SendSnapshot.__name__)


def is_builtin(item: DecodedMessage) -> bool:
    """Tell whether a message has one of these types, without decoding it."""
    return item.message.type in _BUILTIN_TYPES


class NotWaiting(DomainError):
    """The command has ended, or is a running task with an ordering key."""

    code = "not-waiting"


class BuiltinHandlers:
    """Handles the built-in commands in one batch."""

    def __init__(self, batch: Batch, component: Component, recorder: Recorder) -> None:
        self._batch = batch
        self._component = component
        self._recorder = recorder

    def handle(self, command: BuiltinCommand, message: ReceivedMessage) -> OutgoingMessage:
        """Apply a cancel or snapshot command, add its outcome to the outbox, and return that.

        Raises:
            DomainError: The command is rejected.
            Undecodable: It is invalid, or its sender may not do this.
        """
        if isinstance(command, CancelCommand):
            outcome = self._handle_cancel(command, message)
        else:
            outcome = self._store_snapshot_request(command, message)
        self._batch.outbox.add(outcome)
        return outcome

    def cancel(self, command_id: UUID, dead_lease_ids: Collection[UUID] = ()) -> None:
        """Cancel a waiting command, making it a dead letter. Raises `NotFound` or `NotWaiting`.

        A running task with an ordering key is cancelled only if it has one of the dead leases.
        """
        target = self._find_waiting(command_id)
        wait = target.row.wait if target.row else None
        if isinstance(wait, TaskWait) and target.message.retry_headers.ordering_key:
            is_running = wait.is_running(self._batch.now())
            if is_running and wait.lease_id not in dead_lease_ids:
                raise NotWaiting("The task is running, and the next of its key must wait for it.")
        self._fail_as_cancelled(target)

    def _handle_cancel(self, command: CancelCommand, message: ReceivedMessage) -> OutgoingMessage:
        target = self._find_waiting(command.cancels)
        if refusal := self._cancel_permission_denial_reason(target, message.user_id):
            raise Undecodable(SENDER_NOT_ALLOWED_ERROR_CODE, refusal)
        self._fail_as_cancelled(target)
        event = CommandCancelled(command_id=command.command_id, cancelled=command.cancels)
        return self._recorder.encode_outcome(event, message)

    def _find_waiting(self, command_id: UUID) -> DecodedMessage:
        """Return a waiting command, and lock its row. The project's code does not see it.

        If another transaction settles the command first, ours raises a `ConcurrentWrite`.
        """
        inbox = self._batch.inbox
        if inbox.get(command_id) is None:
            inbox.read([command_id])
        entry = inbox.get(command_id)
        if entry is None:
            raise NotFound("command", command_id)
        is_waiting = entry.status == RETRYING
        stored = self._batch.waiting.find(command_id, entry.attempt) if is_waiting else None
        if stored is None:
            raise NotWaiting(f"The command {command_id} does not wait.")
        row, command = stored
        item = inspect_message(self._component, message_from_stored_command(command))
        return item._replace(command_id=CommandID(command_id), row=row)

    def _fail_as_cancelled(self, target: DecodedMessage) -> None:
        assert target.row is not None
        reason = f"Cancelled while it waited for attempt {target.row.attempt}."
        is_task = isinstance(target.row.wait, TaskWait)
        if is_task and self._batch.tasks.may_have_run(target.row.id):
            reason += f" {UNKNOWN_RESULT_NOTICE}"
        if target.row.error:
            reason += f" Before that: {target.row.error}"
        history = target.message.retry_headers.attempt(target.row.attempt or 1).history
        dead_letter = build_dead_letter(
            target, DEAD_LETTER_KIND_CANCELLED, reason, attempts=history
        )
        self._recorder.record_failed(target, dead_letter, "It was cancelled before it was applied.")

    def _cancel_permission_denial_reason(
        self, target: DecodedMessage, user: str | None
    ) -> str | None:
        """Return why this user may not cancel a command; None if they may send it."""
        if target.message.is_internal:
            return "That command is internal: senders can neither send nor cancel it."
        for type_ in sorted(self._permissions_needed_to_cancel(target, user)):
            if refusal := self._component.why_not_allowed(type_, user):
                return refusal
        return None

    def _permissions_needed_to_cancel(self, target: DecodedMessage, user: str | None) -> set[str]:
        """Return the types that a user must be allowed to send in order to cancel a command.

        For another user's `CancelCommand`, that is the type which it cancels, or else every type.
        """
        is_own = user is not None and user == target.message.user_id
        if is_own or not isinstance(target.command, CancelCommand):
            return {target.message.type or ""}
        with suppress(DomainError):  # That command does not wait any more.
            inner_target = self._find_waiting(target.command.cancels)
            if not isinstance(inner_target.command, CancelCommand):
                return {inner_target.message.type or ""}
        return {*self._component.restrictable_command_types} - {SendSnapshot.__name__}

    def _store_snapshot_request(
        self, command: SendSnapshot, message: ReceivedMessage
    ) -> OutgoingMessage:
        """Store a snapshot request for the relay to carry out; return the `SnapshotBegun` reply."""
        kinds = self._component.resolve_snapshot_aggregates(command.aggregates)
        reads_queue = partial(self._component.definition.reads_queue, self._component.settings)
        if not message.reply_to or reads_queue(message.reply_to):
            raise Undecodable("invalid", "reply_to: Name your queue, which gets the snapshot.")
        event = SnapshotBegun(command_id=command.command_id, aggregates=kinds)
        outcome = self._recorder.encode_outcome(event, message)
        request = replays.SnapshotRequest(message.reply_to, outcome.correlation_id, outcome.headers)
        component_name = self._component.settings.component_name
        row = request.to_operation_row(
            component_name, message.user_id or "unknown", command.command_id, kinds
        )
        replays.insert_replay_or_snapshot_row(self._batch.session, self._batch.now(), row)
        return outcome
