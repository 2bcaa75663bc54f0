"""Runs a command: calls its handler and the reactions, and records their results."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from typing import NamedTuple
from uuid import UUID

from domain.context import CommandContext
from domain.exceptions import VersionConflict
from domain.follow_ups import FollowUp
from domain.messages import Command, CommandAccepted, Event, RunSchedule
from persistence.aggregates.identity_map import SavedEvent
from persistence.batches.batch import Batch
from persistence.batches.segment import Savepoints
from persistence.batches.service_batch import ServiceBatch
from persistence.columns.copies import unshared
from persistence.engine.errors import (
    ConcurrentWrite,
    SavepointsRequired,
)
from persistence.inbox.encoding import NO_DETAILS, Details
from persistence.outbox.publications import EncodedPublication
from persistence.stored_messages import OutgoingMessage
from worker.amqp.wire import ReceivedMessage
from worker.component import Component
from worker.definition.schedule import find_schedule_of_run
from worker.definition.service import Service
from worker.dispatch import Dispatcher, ProjectCodeGuard
from worker.processing import attempts, ownership
from worker.processing.builtin import BuiltinCommand, BuiltinHandlers
from worker.processing.calls import guarding_early_calls
from worker.processing.decoding import (
    DecodedMessage,
)
from worker.processing.follow_ups import (
    EncodedFollowUp,
    FollowUpEncoder,
    InvalidFollowUp,
    store_follow_ups,
)
from worker.processing.headers import build_context
from worker.processing.publications import PublicationEncoder
from worker.processing.recorder import EncodedEvents, Observer, Recorder
from worker.processing.subjects import subject_of_command
from worker.runtime.logs.logger import log


class _Consequences(NamedTuple):
    """The follow-ups and publications of a command: its handler's, and those of the reactions."""

    follow_ups: Sequence[EncodedFollowUp] = ()
    publications: Sequence[EncodedPublication] = ()


_NO_CONSEQUENCES = _Consequences()


@dataclass(slots=True)
class _Handled:
    """What a command has done, ready to be recorded.

    Attributes:
        events: The events that its handler has returned, with the outcome first.
        version: The version of its aggregate afterwards.
        consequences: Its follow-ups and publications.
        published: The events to publish. Without any, the outcome is `CommandAccepted`.
        private_events: Those that only the history stores.
    """

    events: list[Event]
    version: int | None
    consequences: _Consequences
    published: EncodedEvents | None = None
    private_events: Sequence[OutgoingMessage] = ()


class Runner:
    """Runs the commands of one batch.

    Attributes:
        left_to_other_shards: How many commands of each schedule were skipped for their owners.
    """

    def __init__(
        self,
        batch: Batch,
        component: Component,
        dispatcher: Dispatcher,
        recorder: Recorder,
        observer: Observer | None,
    ) -> None:
        self._batch = batch
        self._component = component
        self._dispatcher = dispatcher
        self._recorder = recorder
        self._observer = observer
        self._now = batch.shared_time()
        self._reactions = component.definition.reactions
        self._private_kinds = component.definition.private_kinds
        self._guard = ProjectCodeGuard()
        self._has_unchecked_follow_ups = False
        self.left_to_other_shards = Counter[str]()

    def run(
        self, item: DecodedMessage, expected_version: int | None
    ) -> tuple[OutgoingMessage, Details]:
        """Run a command, and return its outcome and details. The handler's exceptions pass."""
        command = item.command
        assert command is not None
        self._batch.advance_time()
        if isinstance(command, BuiltinCommand):
            builtin = BuiltinHandlers(self._batch, self._component, self._recorder)
            return builtin.handle(command, item.message), NO_DETAILS
        if isinstance(command, RunSchedule):
            return self._run_schedule(command, item.message)
        handled = self._run_handler(command, item, expected_version)
        return self._record(command, item.message, handled)

    def run_service(
        self, service: Service, item: DecodedMessage, expected_version: int | None
    ) -> tuple[OutgoingMessage, Details]:
        """Do the same for an application service, in its own batch. The caller rolls that back."""
        batch = self._batch
        command = item.command
        assert isinstance(batch, ServiceBatch)
        assert command is not None
        if expected_version is not None:
            raise VersionConflict(
                "An application service has no versions. Leave out expected-version."
            )
        with self._guard:
            handler = self._component.service_handler(service, batch)
            batch.segment.build_context = partial(self._context_of, item)
            with guarding_early_calls(service, batch.hold):
                events = handler.handle(unshared(command))  # The project's handler runs here.
            batch.flush()
            saved = batch.segment.saved_events
            consequences = self._collect_consequences(command, item.message, saved)
            handled = _Handled(events, None, consequences)
            if saved:
                handled = self._encode(command, item.message, events, saved, None, consequences)
            batch.hold.end_code()
        return self._record(command, item.message, handled)

    def start_task(self, task: Command, message: ReceivedMessage) -> Details:
        """Store the task of a foreign event as its follow-up. May raise `InvalidFollowUp`."""
        encoder = FollowUpEncoder(self._component)
        follow_ups = encoder.encode([FollowUp(task)], task, message, self._now)
        if self._known_ids(follow_ups):  # It is a repeat, and the task has outlived the event.
            return NO_DETAILS
        ids = store_follow_ups(self._batch, self._component, follow_ups, subject=None)
        return Details(follow_up_ids=ids)

    def version(self, item: DecodedMessage) -> int | None:
        """Return the version of a command's aggregate. May raise `AggregateLoadError`."""
        return self._dispatcher.version(item.command)

    @contextmanager
    def checking_follow_up_ids(self) -> Iterator[None]:
        """Enclose the batch's write, in which the inbox's primary key refuses a known id.

        Raises:
            SavepointsRequired: That may have been a follow-up's. In a batch with savepoints, each
                command looks up its own follow-ups, so that only their cause fails.
        """
        try:
            yield
        except ConcurrentWrite as error:
            if self._has_unchecked_follow_ups:
                raise SavepointsRequired("The inbox may know the id of a follow-up.") from error
            raise

    def _run_handler(
        self, command: Command, item: DecodedMessage, expected_version: int | None
    ) -> _Handled:
        """Call a command's handler and the reactions, and return what they have done.

        A command that raises leaves nothing behind, and one that returns `unchanged()` leaves only
        its follow-ups and publications.
        """
        if expected_version is not None:
            self._require_version(command, expected_version)
        segment = self._batch.segment
        # The command is undone if anything in the block raises, also the encoding of its events.
        with segment.command(partial(self._context_of, item)), self._guard:
            try:
                events = self._dispatcher.handle(command)  # The project's handler runs here.
            finally:
                segment.raise_if_commit_was_refused()
            segment.refuse_stray_attributes()
            version = self._dispatcher.version(command)
            saved = segment.saved_events
            ownership.require_own_changes(self._component, saved)
            consequences = self._collect_consequences(command, item.message, saved)
            if type(events[0]) is not CommandAccepted:
                return self._encode(command, item.message, events, saved, version, consequences)
            _require_nothing_saved(saved)
            segment.discard_command()
        return _Handled(events, self._dispatcher.version(command), consequences)

    def _encode(
        self,
        command: Command,
        message: ReceivedMessage,
        events: list[Event],
        saved: Sequence[SavedEvent],
        version: int | None,
        consequences: _Consequences,
    ) -> _Handled:
        """Encode the events that a command has saved. The first published one is its outcome."""
        if not (self._private_kinds and self._has_private(saved)):
            published = self._recorder.encode_events(saved, events[0], message, version)
            return _Handled(events, version, consequences, published)
        public, private = self._set_private_events_aside(saved, message)
        ordered = _with_outcome_first(events, public, command, message)
        if not public:
            return _Handled(ordered, version, consequences, private_events=private)
        published = self._recorder.encode_events(public, ordered[0], message, version)
        return _Handled(ordered, version, consequences, published, private)

    def _record(
        self, command: Command, message: ReceivedMessage, handled: _Handled
    ) -> tuple[OutgoingMessage, Details]:
        """Add a command's events and consequences to the batch. Return what the inbox keeps."""
        further_events: Sequence[OutgoingMessage] = ()
        if handled.published is None:
            outcome = self._recorder.record_acceptance(command, message, handled.version)
        else:
            outcome = handled.published.outcome
            further_events = self._recorder.record_events(handled.published)
        follow_ups, publications = handled.consequences
        details = NO_DETAILS
        if follow_ups or further_events or handled.private_events:
            subject = subject_of_command(self._component, command)
            ids = store_follow_ups(self._batch, self._component, follow_ups, subject)
            details = Details(further_events, ids, private_events=handled.private_events)
        if publications and (answers := self._recorder.record_publications(message, publications)):
            details = details._replace(answers=answers)
        if self._observer:
            self._observer.applied(handled.events)
        return outcome, details

    def _require_version(self, command: Command, expected_version: int) -> None:
        version = self._dispatcher.version(command)
        if version != expected_version:
            raise VersionConflict(f"The version is {version}, not {expected_version}.")

    def _collect_consequences(
        self, command: Command, message: ReceivedMessage, events: Sequence[SavedEvent]
    ) -> _Consequences:
        """Call the reactions to a command's events, and encode their results and its handler's."""
        segment = self._batch.segment
        if not (self._reactions or segment.follow_ups or segment.publications):
            return _NO_CONSEQUENCES
        results = {reaction.name: reaction.answer(events) for reaction in self._reactions}
        commands = {name: each.follow_ups for name, each in results.items() if each.follow_ups}
        answers = {name: each.publications for name, each in results.items() if each.publications}
        publications: Sequence[EncodedPublication] = ()
        if segment.publications or answers:
            encoder = PublicationEncoder(
                self._component, command, message.correlation_id, self._batch.command_time()
            )
            publications = encoder.encode(segment.publications, answers, events)
        follow_ups: Sequence[EncodedFollowUp] = ()
        if segment.follow_ups or commands:
            follow_ups = self._encode_follow_ups(segment.follow_ups, command, message, commands)
        return _Consequences(follow_ups, publications)

    def _has_private(self, events: Sequence[SavedEvent]) -> bool:
        return any(saved.aggregate_type in self._private_kinds for saved in events)

    def _set_private_events_aside(
        self, events: Sequence[SavedEvent], message: ReceivedMessage
    ) -> tuple[list[SavedEvent], list[OutgoingMessage]]:
        """Return the events to publish, and the private ones as the history stores them."""
        published = []
        private = []
        for saved in events:
            if saved.aggregate_type in self._private_kinds:
                private.append(self._recorder.encode_private_event(saved, message))
            else:
                published.append(saved)
        return published, private

    def _context_of(self, item: DecodedMessage) -> CommandContext:
        attempt = attempts.current_attempt(item.message, self._batch.inbox.get(item.command_id))
        settings = self._component.settings
        return build_context(settings, item.message, item.command_id, attempt.counted_attempts)

    def _run_schedule(
        self, run: RunSchedule, message: ReceivedMessage
    ) -> tuple[OutgoingMessage, Details]:
        """Call a schedule's function, add its follow-ups to the batch, and return the outcome."""
        schedule = find_schedule_of_run(self._component.definition.schedules, run)
        follow_ups: Sequence[EncodedFollowUp] = ()
        if schedule is None:
            log.info(
                "skipped a run that no schedule plans any more",
                schedule=run.schedule,
                planned_at=run.planned_at.isoformat(),
            )
        else:
            with self._guard:
                call = partial(schedule.follow_ups, run.planned_at)
                returned = call()
                kept = ownership.keep_scheduled(self._component, returned, call_again=call)
                follow_ups = self._encode_follow_ups(kept, run, message)
            self.left_to_other_shards[schedule.name] += len(returned) - len(kept)
        follow_up_ids = store_follow_ups(self._batch, self._component, follow_ups, subject=None)
        outcome = self._recorder.record_acceptance(run, message, version=None)
        return outcome, Details(follow_up_ids=follow_up_ids)

    def _encode_follow_ups(
        self,
        returned: Sequence[FollowUp],
        command: Command,
        message: ReceivedMessage,
        by_reaction: Mapping[str, Sequence[FollowUp]] | None = None,
    ) -> list[EncodedFollowUp]:
        """Encode the follow-ups of the current command; fail it if one has a known id."""
        encoder = FollowUpEncoder(self._component)
        now = self._batch.command_time()
        follow_ups = encoder.encode(returned, command, message, now, by_reaction)
        if known_ids := self._known_ids(follow_ups):
            raise InvalidFollowUp(
                f"The inbox already has the follow-up {min(known_ids)}. This command was applied"
                " before, and INBOX_RETENTION_DAYS has removed its own entry since."
            )
        return follow_ups

    def _known_ids(self, follow_ups: Sequence[EncodedFollowUp]) -> set[UUID]:
        batch = self._batch
        ids = [follow_up.command_id for follow_up in follow_ups]
        known_ids = {command_id for command_id in ids if batch.inbox.get(command_id)}
        if batch.segment.savepoints is Savepoints.FULL:
            known_ids |= batch.inbox.stored_ids_among(ids)
        else:
            self._has_unchecked_follow_ups = True
        return known_ids


def _require_nothing_saved(events: Sequence[SavedEvent]) -> None:
    if events:
        raise TypeError("The handler has saved an aggregate, but returned `unchanged()`.")


def _with_outcome_first(
    returned: Sequence[Event],
    published: Sequence[SavedEvent],
    command: Command,
    message: ReceivedMessage,
) -> list[Event]:
    """Put a command's first published event, or else `CommandAccepted`, before the others."""
    saved_events = [saved.event for saved in published]
    if not saved_events:
        accepted = CommandAccepted(command_id=command.command_id, command_type=message.type or "")
        return [accepted, *returned]
    of_handler = [event for event in returned if event in saved_events]
    # If the handler has returned none of the saved events, they are those of listeners.
    outcome = (of_handler or saved_events)[0]
    return [outcome, *(event for event in returned if event is not outcome)]
