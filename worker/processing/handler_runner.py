"""Runs the handler of one command, and stores its events and its follow-ups."""

from collections.abc import Sequence
from datetime import datetime
from uuid import UUID

from domain.exceptions import VersionConflict
from domain.follow_ups import FollowUp
from domain.ids import aggregate_uuid
from domain.messages import Command, CommandAccepted, InternalCommand, RunSchedule
from persistence.engine.errors import SavepointsRequired
from persistence.stored_messages import OutgoingMessage
from persistence.unit_of_work import UnitOfWork
from worker.amqp.wire import NEW_AGGREGATE_VERSION_HEADER, ReceivedMessage
from worker.component import Component
from worker.definition.schedule import find_schedule_of_run
from worker.dispatch import Dispatcher, ProjectCodeGuard
from worker.processing.follow_ups import (
    EncodedFollowUp,
    FollowUpEncoder,
    InvalidFollowUp,
    store_follow_up,
)
from worker.processing.outcomes import OutcomeOutboxWriter
from worker.runtime.logger import log


class _NothingChanged(Exception):
    """Undoes the side effects of a handler that has returned `unchanged()`, as a rejection does."""


class HandlerRunner:
    """Runs the command handlers of one batch. A command that raises leaves nothing behind.

    Args:
        unit: The transaction of the batch.
        component: The component whose commands these are.
        handlers: The command handlers, bound to that transaction.
        outcomes: Encodes events as messages.
        now: The database's time for the batch, from which the delays of follow-ups count.
    """

    def __init__(
        self,
        unit: UnitOfWork,
        component: Component,
        handlers: Dispatcher,
        outcomes: OutcomeOutboxWriter,
        now: datetime,
    ) -> None:
        self._unit = unit
        self._component = component
        self._handlers = handlers
        self._outcomes = outcomes
        self._now = now
        self._guard = ProjectCodeGuard()
        self._follow_up_encoder = FollowUpEncoder(component)
        self._unchecked_follow_up_ids: list[UUID] = []

    def run(
        self, command: Command, message: ReceivedMessage, expected_version: int | None
    ) -> OutgoingMessage:
        """Apply a command, add its events and follow-ups to the batch, and return its outcome.

        Raises:
            DomainError: The command is rejected.
            PersistenceError: The batch has failed.
            Exception: Any other exception fails this attempt of the command.
        """
        if expected_version is not None:
            version = self._handlers.version(command)
            if version != expected_version:
                raise VersionConflict(f"The version is {version}, not {expected_version}.")
        unit = self._unit
        follow_ups: Sequence[EncodedFollowUp] = ()
        try:
            with unit.command(), self._guard:  # undone if anything in the block raises
                outcome_event = self._handlers.handle(command)[0]
                new_version = self._handlers.version(command)
                if unit.follow_ups:
                    follow_ups = self._encode_follow_ups(unit.follow_ups, command, message)
                saved_events = unit.saved_events()
                if type(outcome_event) is CommandAccepted:
                    if saved_events:
                        raise TypeError(
                            "The handler has saved an aggregate, but returned `unchanged()`."
                        )
                    raise _NothingChanged
                # An event has one message for each version of its schema, the oldest first.
                encoded = [
                    self._outcomes.encode_aggregate_event(saved, message) for saved in saved_events
                ]
                outcome_index = [saved.event for saved in saved_events].index(outcome_event)
        except _NothingChanged:
            outcome = self._accept_unchanged_command(command, message)
        else:
            for outgoing in encoded[outcome_index]:
                outgoing.headers[NEW_AGGREGATE_VERSION_HEADER] = new_version
            for saved, versions in zip(saved_events, encoded, strict=True):
                ordering_key = aggregate_uuid(saved.aggregate_type, saved.aggregate_id)
                for outgoing in versions:
                    unit.outbox.add(outgoing, aggregate_id=ordering_key)
            # A reply has the oldest version, which all subscribers can read.
            outcome = encoded[outcome_index][0]
        for follow_up in follow_ups:
            store_follow_up(unit, self._component, follow_up)
        return outcome

    def run_schedule(self, run: RunSchedule, message: ReceivedMessage) -> OutgoingMessage:
        """Call a schedule's function, add its follow-ups to the batch, and return the outcome.

        It raises what `run` raises.
        """
        schedule = find_schedule_of_run(self._component.definition.schedules, run)
        if schedule is None:
            log.info(
                "skipped a run that no schedule plans any more",
                schedule=run.schedule,
                planned_at=run.planned_at.isoformat(),
            )
        else:
            with self._guard:
                returned = schedule.follow_ups(run.planned_at)
                follow_ups = self._encode_follow_ups(returned, run, message)
            for follow_up in follow_ups:
                store_follow_up(self._unit, self._component, follow_up)
        return self._accept_unchanged_command(run, message)

    def check_follow_up_ids(self) -> None:
        """Check with one query that the inbox does not have the id of any follow-up of the batch.

        Raises:
            SavepointsRequired: It has one. In a batch with savepoints, each command checks its own
                follow-ups, so that only their cause fails.
        """
        ids = self._unchecked_follow_up_ids
        if ids and self._unit.inbox.stored_ids_among(ids):
            raise SavepointsRequired("The inbox knows the id of a follow-up.")

    def _encode_follow_ups(
        self, returned: Sequence[FollowUp], command: Command, message: ReceivedMessage
    ) -> list[EncodedFollowUp]:
        """Encode the follow-ups of the current command; fail it if one has a known id."""
        unit = self._unit
        follow_ups = self._follow_up_encoder.encode(returned, command, message, self._now)
        ids = [follow_up.command_id for follow_up in follow_ups]
        known_ids = {command_id for command_id in ids if unit.inbox.get(command_id)}
        if unit.uses_savepoints:
            known_ids |= unit.inbox.stored_ids_among(ids)
        else:
            self._unchecked_follow_up_ids += ids
        if known_ids:
            raise InvalidFollowUp(
                f"The inbox already has the follow-up {min(known_ids)}. This command was applied"
                " before, and INBOX_RETENTION_DAYS has removed its own entry since."
            )
        return follow_ups

    def _accept_unchanged_command(
        self, command: Command, message: ReceivedMessage
    ) -> OutgoingMessage:
        """Return the outcome `CommandAccepted`, and publish it unless the command is internal."""
        event = CommandAccepted(command_id=command.command_id, command_type=message.type or "")
        outcome = self._outcomes.encode_outcome(event, message, self._handlers.version(command))
        if not isinstance(command, InternalCommand):
            # With the aggregate's id, it is published after the events of that version.
            self._unit.outbox.add(outcome, aggregate_id=self._component.aggregate_uuid(command))
        return outcome
