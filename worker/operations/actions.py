"""The actions of an operator. Each is validated, recorded in the audit log, and then run."""

import json
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import datetime, timedelta
from functools import partial
from itertools import chain
from time import monotonic, sleep
from typing import Any
from uuid import UUID, uuid4

import click

from persistence.config.project import cli_program_name
from persistence.dead_letters.grouping import DeadLetterGroups
from persistence.dead_letters.importer import import_dead_letters
from persistence.dead_letters.purge import purge_in_batches
from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import MAX_IDS_IN_AUDIT_ENTRY, DeadLetterSelection
from persistence.dead_letters.store import DeadLetterView
from persistence.engine.database import Database
from persistence.engine.errors import ConcurrentWrite, PersistenceError, TransactionConflict
from persistence.operations.audit import add_audit_entry, os_user_name
from persistence.operations.erasure import AggregateDataEraser, Findings, PersonalDataEraser
from persistence.operations.replays import SnapshotRequest, insert_replay_or_snapshot_row
from persistence.outbox.publications import UnsentPublications
from persistence.outbox.routes import dismiss_returns
from persistence.schema.inspection import is_missing_sqlite_file
from persistence.search.person_search import PersonSearch
from persistence.waiting.encoding import NEVER_DUE_TIMESTAMP
from persistence.waiting.reports.reader import WaitingCommands
from persistence.waiting.reports.rescheduling import find_movable, reschedule
from persistence.waiting.tasks.lease_store import find_dead_leases
from persistence.waiting.tasks.pauses import pause_type, read_paused_types, resume_type
from schemas.errors import Undecodable
from schemas.json_body import parse_foreign_json_body
from worker.amqp.wire import CAUSATION_HEADER
from worker.component import Component
from worker.definition.aggregate import Aggregate
from worker.operations.aggregate_lookup import parse_aggregate_id, restrict_to_aggregate
from worker.operations.correcting import with_corrected_body
from worker.operations.erasure import declarations_of
from worker.operations.incoming import open_incoming_search
from worker.operations.json_lines import json_line_in_parts
from worker.operations.mentions import is_about_aggregate, is_task_naming
from worker.operations.replaying import (
    Replay,
    ReplayProgressCallback,
    SingleReplayResult,
    replay_single_letter,
)
from worker.operations.republishing import ProgressCallback, Republication
from worker.operations.task_control import require_pausable_type
from worker.operations.waiting import (
    cancel_commands_in_one_transaction,
    cancel_waiting_command,
)
from worker.operations.waiting_changes import Change, assess_change
from worker.processing.decoding import OVERSIZED_BODY_PARSE_LIMIT_FACTOR
from worker.relay.unsendable import set_publications_aside
from worker.runtime.exceptions import InvalidInput, ItemNotFound
from worker.runtime.logs.logger import log
from worker.runtime.showing import json_text
from worker.runtime.units import format_utc_time, resolve_past_time
from worker.settings import Settings

MAX_OPERATOR_NOTE_LENGTH = 2000  # characters in the note or the owner of a dead-letter group
RELAY_POLL_INTERVAL_SECONDS = 0.5  # seconds between two checks of the relay's progress
PUBLICATIONS_PER_TRANSACTION = 1000
BEST_EFFORT_AUDIT_TIMEOUT_SECONDS = 2.0  # for the audit entry of an action that needs no database


class OperatorActions:
    """Runs and audits an operator's actions, such as replaying dead letters or erasing data.

    Args:
        component: The component to act on.
        actor: The operator's name in the audit log; by default the operating system's user.
        reader: The database for long reads, which must not block writers.

    Attributes:
        scope: The database and the component's name, which most queries take as first arguments.
    """

    def __init__(
        self, component: Component, actor: str | None = None, reader: Database | None = None
    ) -> None:
        self.component = component
        self._component_name = component.settings.component_name
        self.scope = (component.database, self._component_name)
        self.reader = reader or component.database
        max_bytes = component.settings.max_body_bytes
        self.letters = DeadLetterReader(self.reader, self._component_name, max_bytes)
        self.groups = DeadLetterGroups(*self.scope)
        self.waiting = WaitingCommands(*self.scope)
        self.actor = actor or os_user_name()

    # Dead letters

    def annotate_group(
        self, group_id: str, changes: dict[str, Any], expected: dict[str, str | None] | None = None
    ) -> None:
        """Change the note, the owner or the hold of a group of dead letters.

        Args:
            group_id: The id of the group.
            changes: Any of `note` and `owner` (an empty text removes them), `on_hold`, and
                `held_until` (a time or a duration; without it, the hold must be released by hand).
            expected: The note or the owner that the changes are meant to replace.

        Raises:
            ItemNotFound: The group has no dead letters.
            InvalidInput: The changes are empty or invalid.
            ConcurrentWrite: The group no longer has the expected texts.
        """
        group = self.groups.find(group_id)
        if not group:
            raise ItemNotFound(f"There is no group {group_id} (any more).")
        if not changes:
            raise InvalidInput("Nothing to change: give a note, an owner, or on_hold.")
        texts = {name: changes[name].strip() for name in ("note", "owner") if name in changes}
        for name, text in texts.items():
            if len(text) > MAX_OPERATOR_NOTE_LENGTH:
                raise InvalidInput(
                    f"The {name} has more than {MAX_OPERATOR_NOTE_LENGTH} characters."
                )
        hold = {name: value for name, value in changes.items() if name not in texts}
        if isinstance(hold.get("held_until"), timedelta):
            hold["held_until"] += self.component.database.now()
        held_until = hold.get("held_until")
        if held_until and not (hold.get("on_hold") and held_until > self.component.database.now()):
            raise InvalidInput("Only a hold has an end, and it has to be in the future.")
        self.record("dead group", group=group_id, changed=sorted(texts), **hold)
        if "on_hold" in hold:
            hold = {"held_until": None, "held_count": group.count} | hold
        stored_texts = {name: text or None for name, text in texts.items()}
        self.groups.annotate(group_id, expected, **stored_texts, **hold)

    def replay_letter(self, letter_id: int) -> SingleReplayResult:
        """Replay one dead letter, without waiting for its outcome.

        Raises:
            NotReplayable: The dead letter cannot be sent, and is kept.
        """
        command_ids = self._first_command_ids(DeadLetterSelection(ids=(letter_id,)))
        self.record("dead replay", ids=[letter_id], letters=1, command_ids=command_ids)
        return replay_single_letter(self.component, letter_id, self.actor)

    def replay_corrected(self, letter: DeadLetterView, body: bytes) -> SingleReplayResult:
        """Replace a dead letter by the command that is made of a corrected body."""
        # Validate first, so that a body that cannot be sent leaves no audit entry.
        with_corrected_body(self.component, letter, body)
        # The audit log gets the names of the fields, but never their values.
        changed_fields = _changed_field_names(letter.body, body)
        self.record(
            "dead replay",
            ids=[letter.id],
            letters=1,
            command_ids=[letter.command_id] if letter.command_id else None,
            corrected=changed_fields,
        )
        return replay_single_letter(self.component, letter.id, self.actor, body)

    def select_for_replay(
        self, selection: DeadLetterSelection
    ) -> tuple[DeadLetterSelection, list[int]]:
        """Determine which dead letters a replay of the selection would send.

        Groups on hold and cancelled commands are left out, unless the selection names them.

        Returns:
            The selection, limited to its `up_to` or to the dead letters that exist now, and the
            ids in the order of sending.
        """
        if selection.up_to is None:
            selection = replace(selection, up_to=self.letters.last_id())
        without_held = replace(selection, but_held=not selection.is_explicit)
        ids = self.letters.ids_in_replay_order(without_held)
        return selection, ids

    def replay(
        self,
        selection: DeadLetterSelection,
        ids: Sequence[int],
        watch: ReplayProgressCallback,
        rate: float | None = None,
    ) -> tuple[int, Replay]:
        """Record the start of a dead-letter replay. Return its id and the `Replay` to `finish`.

        Args:
            selection: The criteria by which the dead letters were selected, for the audit log.
            ids: The dead letters to send, in order.
            watch: The callback that is told the progress.
            rate: The maximum number of dead letters per second.
        """
        criteria = selection.described()
        if rate:
            criteria["rate"] = rate
        first_letters = DeadLetterSelection(ids=tuple(ids[:MAX_IDS_IN_AUDIT_ENTRY]))
        command_ids = self._first_command_ids(first_letters) if ids else None
        self.record("dead replay", **criteria, letters=len(ids), command_ids=command_ids)
        group = self.groups.find(selection.group) if selection.group else None
        if group:
            criteria["cause"] = f"{group.type or group.kind}: {group.reason}"
        replay = Replay(self.component, ids, watch, rate=rate)
        operation_id = replay.begin(self.actor, _as_json_values(criteria))
        return operation_id, replay

    def purge(self, selection: DeadLetterSelection) -> Iterator[int]:
        """Delete dead letters, even those on hold. Yield the number deleted by each transaction."""
        self.record(
            "dead purge",
            **selection.described(),
            letters=self.letters.count(selection),
            command_ids=self._first_command_ids(selection),
        )
        yield from purge_in_batches(*self.scope, selection)

    def export(self, selection: DeadLetterSelection) -> Iterator[str]:
        """Export the selected dead letters as unmasked JSON Lines, without deleting them."""
        self.record("dead export", **selection.described())
        whole_letters = DeadLetterReader(self.reader, self._component_name).walk(selection)
        return chain.from_iterable(map(json_line_in_parts, whole_letters))

    def import_letters(self, letters: Iterable[DeadLetterView], file_name: str) -> tuple[int, int]:
        """Import exported dead letters. Return how many were stored, and how many were given."""
        self.record("dead import", file=file_name)
        return import_dead_letters(*self.scope, letters)

    def _first_command_ids(self, selection: DeadLetterSelection) -> list[UUID] | None:
        """Name some of the commands for the audit log, which outlives their dead letters."""
        letters = self.letters.oldest(selection, MAX_IDS_IN_AUDIT_ENTRY)
        return [letter.command_id for letter in letters if letter.command_id] or None

    # Snapshots

    def snapshot(self, queue: str, aggregate_names: Sequence[str]) -> int:
        """Request a snapshot of the named kinds of aggregates, or of all. Return its operation id.

        The relay sends the snapshot to the queue.
        """
        kinds = self.component.resolve_snapshot_aggregates(aggregate_names)
        command_id = uuid4()
        self.record("snapshot", queue=queue, aggregates=kinds)
        request = SnapshotRequest(queue, str(command_id), {CAUSATION_HEADER: str(command_id)})
        row = request.to_operation_row(self._component_name, self.actor, command_id, kinds)
        with self.component.open_batch() as batch:
            operation_id = insert_replay_or_snapshot_row(batch.session, batch.now(), row)
            batch.commit()
        return operation_id

    # Missed events

    def republish(self, republication: Republication, report_progress: ProgressCallback) -> None:
        """Put the events of a planned republication into the outbox."""
        selection = republication.selection
        self.record(
            "republish",
            since=selection.since,
            until=selection.until,
            types=selection.types or None,
            queue=selection.queue,
            events=republication.planned,
        )
        republication.send(report_progress)

    def dismiss_returned_events(self) -> None:
        """Stop reporting the events that have reached no queue, without sending them again."""
        self.record("republish dismiss")
        dismiss_returns(*self.scope)

    # Publications

    def set_aside(self, unsent: UnsentPublications) -> int:
        """Turn unsent publications into dead letters. Return how many were still there."""
        self.record("set-aside", exchange=unsent.exchange, publications=unsent.count)
        return sum(
            set_publications_aside(self.component, rows, "An operator has set it aside.")
            for rows in unsent.pages(PUBLICATIONS_PER_TRANSACTION)
        )

    # Waiting commands

    def resolve_due_time(self, to: datetime | timedelta) -> datetime:
        """Return the time for a move. Raise `InvalidInput` if it has passed, or is too far away."""
        now = self.component.database.now()
        due_at = now + to if isinstance(to, timedelta) else to
        if due_at < now:
            raise InvalidInput(
                f"{format_utc_time(due_at)} UTC has passed, so nothing was moved. To run a command"
                f' at once, use "Send it now", or `{cli_program_name()} waiting now`.'
            )
        if due_at >= NEVER_DUE_TIMESTAMP - timedelta(days=1):
            raise InvalidInput(f"Choose a time well before the year {NEVER_DUE_TIMESTAMP:%Y}.")
        return due_at

    def reschedule(
        self, ids: Sequence[UUID], to: datetime | timedelta | None = None, **filters: object
    ) -> Change:
        """Make waiting commands due now, at a future time, or after a delay.

        The `filters` by which the ids were selected are only recorded in the audit log.
        """
        due_at = None if to is None else self.resolve_due_time(to)
        plan = assess_change(self.waiting, ids, find_movable(*self.scope, ids, due_at))
        action = "waiting now" if due_at is None else "waiting move"
        paused_count = self.waiting.count_paused_tasks(plan.changed_ids)
        parameters = {"to": due_at, **filters, "paused": paused_count or None}
        return self._carry_out(
            plan, partial(reschedule, *self.scope, to=due_at), action, parameters
        )

    def plan_cancel(self, ids: Sequence[UUID]) -> Change:
        """Tell which of these commands `cancel` would change at this moment."""
        has_keys = bool(self.waiting.keyed_tasks_among(ids))
        dead_lease_ids = find_dead_leases(*self.scope) if has_keys else set()
        return assess_change(self.waiting, ids, self.waiting.cancellable_among(ids, dead_lease_ids))

    def cancel(self, ids: Sequence[UUID], **filters: object) -> Change:
        """Cancel waiting commands, marking them as failed.

        The `filters` by which the ids were selected are only recorded in the audit log.
        """
        return self._carry_out(self.plan_cancel(ids), self._cancel_all, "waiting cancel", filters)

    def _carry_out(
        self,
        plan: Change,
        change: Callable[[Sequence[UUID]], Collection[UUID]],
        action: str,
        parameters: dict[str, Any],
    ) -> Change:
        """Record a plan and apply it. If a consumer was faster, record the result too."""
        self._record_change(action, plan, **parameters, commands=len(plan.changed_ids))
        changed_ids = change(plan.changed_ids)
        if len(changed_ids) == len(plan.changed_ids):
            return plan
        result = assess_change(self.waiting, plan.changed_ids + plan.unchanged_ids, changed_ids)
        self._record_change(f"{action} result", result, changed=len(result.changed_ids))
        return result

    def _record_change(self, action: str, change: Change, **parameters: Any) -> None:
        self.record(
            action, **parameters, ids=change.changed_ids, unchanged=change.obstacles or None
        )

    def _cancel_all(self, ids: Sequence[UUID]) -> set[UUID]:
        """Cancel waiting commands in batches. Return the ids of those that were cancelled."""
        cancelled_ids: set[UUID] = set()
        keyed_ids = self.waiting.keyed_tasks_among(ids)
        dead_lease_ids = find_dead_leases(*self.scope) if keyed_ids else set()
        # From the last to the first, because otherwise each transaction would let the next one run.
        keyed_last = dict.fromkeys(reversed(keyed_ids))
        other_ids = [command_id for command_id in ids if command_id not in keyed_last]
        for batch in self.waiting.batches([*other_ids, *keyed_last]):
            if dead_lease_ids:  # A process may have come back meanwhile.
                dead_lease_ids = find_dead_leases(*self.scope)
            # If a consumer is working on one of the commands, they are cancelled one by one below.
            with suppress(ConcurrentWrite, TransactionConflict):
                cancelled_ids |= cancel_commands_in_one_transaction(
                    self.component, batch, dead_lease_ids
                )
            for command_id in batch:
                if command_id not in cancelled_ids and cancel_waiting_command(
                    self.component, command_id, dead_lease_ids
                ):
                    cancelled_ids.add(command_id)
        return cancelled_ids

    # Tasks

    def pause(self, task_type: str) -> bool:
        """Stop the claims of a type of task. Return False if it is paused already.

        Raises:
            InvalidInput: There is no such type.
        """
        require_pausable_type(self.component, self.reader, task_type)
        if task_type in read_paused_types(*self.scope):
            return False
        self.record("pause", type=task_type)
        return pause_type(*self.scope, task_type)

    def resume(self, task_type: str) -> bool:
        """Allow the claims of a type of task again. Return False if it is not paused.

        Raises:
            InvalidInput: There is no such type.
        """
        require_pausable_type(self.component, self.reader, task_type)
        if task_type not in read_paused_types(*self.scope):
            return False
        self.record("resume", type=task_type)
        return resume_type(*self.scope, task_type)

    # Personal data

    def find_personal_data(self, text: str, *, only_whole: bool) -> PersonalDataEraser:
        """Return the rows that mention a name, a number or an id. See `PersonSearch`."""
        incoming = open_incoming_search(self.component, self.reader)
        search = PersonSearch(text, declarations_of(self.component), only_whole=only_whole)
        return PersonalDataEraser(*self.scope, self.reader, incoming, search)

    def find_aggregate_data(self, aggregate_type: str, id_text: str) -> PersonalDataEraser:
        """Return the rows in the history of one aggregate, and the tasks and events that name it.

        Raises:
            InvalidInput: There is no such kind of aggregate, or the text is no id of it.
        """
        component = self.component
        (aggregate,) = parse_aggregate_id(component, id_text, aggregate_type)
        names_aggregate = partial(is_task_naming, component, aggregate)
        is_about = partial(is_about_aggregate, component, aggregate)
        letters = restrict_to_aggregate(DeadLetterSelection(), component, id_text, aggregate_type)
        entry = component.entry_with_name_or_view(aggregate_type)
        max_message_bytes = component.settings.max_message_bytes
        return AggregateDataEraser(
            *self.scope,
            self.reader,
            open_incoming_search(component, self.reader),
            aggregate=aggregate,
            mapping=entry.mapping if isinstance(entry, Aggregate) else None,
            letters=replace(letters, is_of_aggregate=is_about),
            max_parsed_bytes=OVERSIZED_BODY_PARSE_LIMIT_FACTOR * max_message_bytes,
            is_task_naming=names_aggregate,
        )

    def forget(self, personal_data: PersonalDataEraser, findings: Findings, seconds: float) -> int:
        """Erase the data of one person from the component's own tables.

        Incoming commands are deleted first, because a consumer moves them to the other tables. Then
        waiting commands are cancelled, and their senders get the outcome. Everything else is erased
        only after the relay has sent the messages that mention the person.

        The incoming commands get no outcome, and their ids are not kept. So the same command would
        still be applied if it were sent again.

        Args:
            personal_data: The rows that mention the person.
            findings: The result of its search. The audit log records only the numbers of rows.
            seconds: How long to wait for the relay.

        Returns:
            The number of messages that are still unsent. Unless it is 0, nothing was erased.
        """
        self.record("forget", rows=dict(findings.rows), errors=dict(findings.errors) or None)
        personal_data.cancel_incoming_commands()
        waiting_ids = personal_data.waiting_command_ids()
        uncancelled_ids = self.cancel(waiting_ids).unchanged_ids if waiting_ids else []
        # A running task with an ordering key can only be cancelled after its attempt.
        running_ids = self.waiting.ids_among(uncancelled_ids)
        deadline = monotonic() + seconds
        while unsent_count := personal_data.count_pending():
            if monotonic() >= deadline:
                return unsent_count
            sleep(RELAY_POLL_INTERVAL_SECONDS)
            for task_id in running_ids:
                cancel_waiting_command(self.component, task_id)
        personal_data.erase()
        return 0

    def record(self, action: str, **parameters: Any) -> None:
        """Add an audit entry. Parameters that are None are omitted, and `ids` is shortened."""
        given = {name: value for name, value in parameters.items() if value is not None}
        if "ids" in given:
            given["ids"] = given["ids"][:MAX_IDS_IN_AUDIT_ENTRY]
        add_audit_entry(*self.scope, self.actor, action, _as_json_values(given))


def dead_letter_selection_from_options(
    database: Database, ids: tuple[int, ...] = (), **options: Any
) -> DeadLetterSelection:
    """Build a dead-letter filter from CLI options. Durations count back from database time."""
    # An empty text is probably an unset shell variable, and would select every dead letter.
    if options["text"] == "":
        raise click.UsageError("--text is empty.")
    for name in ("since", "until"):
        if options[name] is not None:
            options[name] = resolve_past_time(database.now(), options[name])
    return DeadLetterSelection(ids=ids, **options)


def audit_if_database_reachable(
    settings: Settings, action: str, parameters: dict[str, Any], actor: str
) -> None:
    """Try to write an audit log entry. If the database fails or is slow, only log the failure."""
    with settings.open_database(deadline=BEST_EFFORT_AUDIT_TIMEOUT_SECONDS) as database:
        if is_missing_sqlite_file(database):
            return
        given = {name: value for name, value in parameters.items() if value not in (None, ())}
        try:
            add_audit_entry(
                database, settings.component_name, actor, action, _as_json_values(given)
            )
        except PersistenceError as error:
            log.info("this is not in the audit", action=action, actor=actor, error=str(error))


def _changed_field_names(old_body: bytes, new_body: bytes) -> list[str]:
    """Return the JSON keys that a corrected body adds or changes, except `command_id`."""
    old_fields = _fields_of(old_body)
    changed = {
        name
        for name, value in _fields_of(new_body).items()
        if name not in old_fields or old_fields[name] != value
    }
    return sorted(changed - {"command_id"})


def _fields_of(body: bytes) -> dict[str, Any]:
    try:
        return parse_foreign_json_body(body)
    except Undecodable:  # A body that is no JSON object has none.
        return {}


def _as_json_values(values: dict[str, Any]) -> dict[str, Any]:
    """Convert UUIDs, times and similar values, so that a JSON column can store them."""
    converted: dict[str, Any] = json.loads(json_text(values))
    return converted
