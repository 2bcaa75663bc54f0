"""Builds the timeline of an aggregate: its commands and events, tasks, failures and plans.

It reads only by indexes. The result has the content of messages, so the caller checks roles and
writes the audit log.
"""

import json
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from enum import StrEnum
from typing import Any
from uuid import UUID

from domain.ids import AggregateId
from domain.messages import CommandAccepted
from persistence.aggregates.reference import (
    AGGREGATE_ID_HEADER,
    AGGREGATE_TYPE_HEADER,
    AGGREGATE_VERSION_HEADER,
    AggregateReference,
)
from persistence.config.masking import mask_secrets
from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import DeadLetterSelection
from persistence.engine.database import Database
from persistence.inbox.encoding import Subject, subject_of_event
from persistence.inbox.history import HistoryReader, HistoryRow
from persistence.inbox.reader import CommandStatus
from persistence.inbox.results import APPLIED, FAILED, REJECTED
from persistence.outbox.reader import find_unsent_events
from persistence.stored_messages import OutgoingMessage
from persistence.waiting.encoding import EARLIER_ERROR_HEADER, decode_attempt
from persistence.waiting.reader import WaitingCommands, WaitingCommandView
from schemas.codec import uuid_or_none
from worker.amqp.wire import (
    NEW_AGGREGATE_VERSION_HEADER,
    message_from_stored_command,
    select_correlation_headers,
)
from worker.component import Component
from worker.operations.aggregate_lookup import parse_aggregate_id, possible_aggregates
from worker.operations.events import summarise_event_body
from worker.operations.report_items import is_task_type, status_of_waiting_command
from worker.runtime.exceptions import InvalidInput
from worker.runtime.units import format_utc_time

DEFAULT_HISTORY_LIMIT = 100
MAX_DEPTH = 4  # A command may schedule its successor for ever.


class EntryKind(StrEnum):
    """The kind of an entry in a timeline."""

    COMMAND = "command"
    TASK = "task"
    FOREIGN_EVENT = "foreign event"
    SCHEDULE_RUN = "schedule run"


@dataclass(frozen=True)
class HistoryEvent:
    """An event that a command has saved. The field names are keys of the JSON output."""

    type: str
    event_id: str
    aggregate_type: str
    aggregate_id: str
    version: int
    body: dict[str, Any] | None
    is_waiting: bool  # in the outbox

    def summarise(self) -> list[tuple[str, str]]:
        """Return the name and the text of each field that is specific to this event."""
        headers = {
            AGGREGATE_TYPE_HEADER: self.aggregate_type,
            AGGREGATE_ID_HEADER: self.aggregate_id,
        }
        return summarise_event_body(self.body, headers)


@dataclass(frozen=True, kw_only=True)
class HistoryEntry:
    """One command or task of a timeline. The field names are keys of the JSON output.

    Attributes:
        id: The `command_id`.
        type: Its type. None if an older release has not kept it.
        kind: What it is.
        state: `applied`, `rejected` or `failed`; or its `WaitState`, such as `planned`.
        summary: What became of it, or what it waits for. It never quotes a message.
        at: When it ended, or began to wait.
        due_at: The time of its next attempt, if it has one.
        attempt: The number of the attempt that ended it, or that it waits for.
        failed_at: The times of its first and its latest failed attempts.
        error: The error of its last failed attempt.
        reason: The code and the reason of a rejection.
        events: The events that it has saved.
        dead_letter: The id of its dead letter, if that is still stored.
        aggregate_type: The kind of its own aggregate, which a follow-up need not share.
        aggregate_id: The id of that aggregate, as text.
        cause_id: For a follow-up, the command that has caused it.
        exchange: For a foreign event, where it was published.
        routing_key: Its routing key there.
        schedule: For a run of a schedule, the name of that schedule.
        headers: Its headers that `CORRELATION_HEADERS` names, such as `user-id`.
        depth: How many of its causes stand above it in the timeline, up to `MAX_DEPTH`.
    """

    id: UUID
    type: str | None
    kind: EntryKind
    state: str
    summary: str = ""
    at: datetime
    due_at: datetime | None = None
    attempt: int
    failed_at: Sequence[datetime] = ()
    error: str | None = None
    reason: str | None = None
    events: Sequence[HistoryEvent] = ()
    dead_letter: int | None = None
    aggregate_type: str | None
    aggregate_id: str | None
    cause_id: UUID | None
    exchange: str | None
    routing_key: str | None
    schedule: str | None
    headers: Mapping[str, str | int] = field(default_factory=dict)
    depth: int = 0


@dataclass(frozen=True)
class History:
    """The timeline of an aggregate, or of a command that has none.

    Attributes:
        type: The kind of the aggregate, if any.
        id: Its id.
        entries: The oldest first, with each follow-up under its cause.
        notes: A sentence for each reason why something may be missing.
    """

    type: str | None
    id: AggregateId | None
    entries: list[HistoryEntry]
    notes: list[str] = field(default_factory=list)

    @property
    def audit_parameters(self) -> dict[str, object]:
        """The parameters of the audit entry for reading this timeline."""
        if self.type is None:
            return {"commands": [str(entry.id) for entry in self.entries]}
        return {"aggregate": str(self.id), "aggregate_type": self.type}

    def is_own(self, item: HistoryEntry | HistoryEvent) -> bool:
        """Tell whether an entry or an event belongs to no other aggregate than this one."""
        owner = item.aggregate_type, item.aggregate_id
        return item.aggregate_id is None or owner == (self.type, str(self.id))


class Historian:
    """Builds timelines. Methods may raise `PersistenceError`.

    Args:
        component: The component that has the aggregates.
        database: Its database, opened for reading.
        limit: The number of an aggregate's latest ended commands that a timeline shows. As many
            waiting ones, and as many follow-ups for other aggregates, may come on top.
    """

    def __init__(
        self, component: Component, database: Database, limit: int = DEFAULT_HISTORY_LIMIT
    ) -> None:
        self._component = component
        self._scope = database, component.settings.component_name
        self._limit = limit
        self._inbox = HistoryReader(*self._scope)
        self._waiting = WaitingCommands(*self._scope)

    def find(self, id_text: str, aggregate_type: str | None) -> History:
        """Return the timeline for the id of an aggregate, or of any command.

        Raises:
            InvalidInput: The text is no such id, or aggregates of several kinds have a history.
        """
        command_id = uuid_or_none(id_text) if aggregate_type is None else None
        if command_id and (history := self.of_command(command_id)):
            return history
        if command_id and not possible_aggregates(self._component, id_text):
            return self._without_entries()
        aggregates = parse_aggregate_id(self._component, id_text, aggregate_type)
        histories = [self.of_aggregate(aggregate) for aggregate in aggregates]
        known = [history for history in histories if history.entries]
        if len(known) > 1:
            choices = ", ".join(sorted(str(history.type) for history in known))
            raise InvalidInput(f"Several aggregates have this id. Give its TYPE: {choices}.")
        if known or len(histories) == 1:
            return (known or histories)[0]
        return replace(histories[0], type=None, id=None)

    def of_command(self, command_id: UUID) -> History | None:
        """Return the timeline that has a command; None if the inbox knows nothing of it."""
        rows = [row for row in self._inbox.find([command_id]) if not row.is_forgotten]
        entries = self._describe(rows, set())
        if not entries:
            return None
        aggregate = self._aggregate_of(entries[0])
        if aggregate is None:
            rows, notes = self._with_follow_ups(rows)
            return History(None, None, _arrange(self._describe(rows, set())), notes)
        return self.of_aggregate(aggregate, including=rows)

    def _aggregate_of(self, entry: HistoryEntry) -> AggregateReference | None:
        """Return the aggregate of an entry, if this release knows its kind."""
        if entry.aggregate_id is None or entry.aggregate_type is None:
            return None
        aggregates = possible_aggregates(self._component, entry.aggregate_id, entry.aggregate_type)
        return next(iter(aggregates), None)

    def of_aggregate(
        self, aggregate: AggregateReference, including: Sequence[HistoryRow] = ()
    ) -> History:
        """Return the timeline of an aggregate, with these rows even if they are older than it."""
        subject = Subject(aggregate.type, str(aggregate.id))
        ended = self._inbox.ended_commands(subject, self._limit + 1)
        # Its wait list also has the commands that an older release has stored.
        wait_list = replace(self._waiting, aggregates=[aggregate]).due_next(self._limit + 1)
        latest_waiting_ids, has_older_rows = self._inbox.waiting_ids(subject, self._limit)
        waiting_ids = {*latest_waiting_ids, *(row.id for row in wait_list[: self._limit])}
        rows = [*ended[: self._limit][::-1], *self._inbox.find(list(waiting_ids)), *including]
        rows, notes = self._with_follow_ups(rows)
        rows.sort(key=lambda row: (row.command.at, _version_after(row, subject)))

        if len(wait_list) > self._limit:
            notes.append(f"Only the next {self._limit:,} waiting commands are shown.")
        if len(ended) > self._limit:
            notes.append(f"Only the latest {self._limit:,} finished commands are shown.")
        if has_older_rows:
            notes.append(f"Waiting tasks are shown only among the latest {self._limit:,} entries.")
        notes += [*self._explain_older_releases(ended, subject), self._explain_retention()]
        unsent_ids = {event.message_id for event in self._unsent_events(subject)}
        entries = _arrange(self._describe(rows, unsent_ids))
        return History(aggregate.type, aggregate.id, entries, notes)

    def _unsent_events(self, subject: Subject) -> list[OutgoingMessage]:
        """Return the latest events of an aggregate that are in the outbox, the newest first."""
        headers = {AGGREGATE_ID_HEADER: subject.id, AGGREGATE_TYPE_HEADER: subject.type}
        return find_unsent_events(*self._scope, headers, self._limit)

    def _without_entries(self) -> History:
        return History(None, None, [], [self._explain_retention()])

    def _with_follow_ups(self, rows: list[HistoryRow]) -> tuple[list[HistoryRow], list[str]]:
        """Add the follow-ups that belong elsewhere. Return each row once, and any note."""
        by_id = {row.id: row for row in rows}
        all_ids = [each for row in rows for each in row.details.follow_up_ids]
        missing_ids = [each for each in dict.fromkeys(all_ids) if each not in by_id]
        follow_ups = self._inbox.find(missing_ids[-self._limit :])
        notes = []
        if len(missing_ids) > self._limit:
            notes.append(f"Only {self._limit:,} of {len(missing_ids):,} follow-ups are shown.")
        return [*by_id.values(), *follow_ups], notes

    def _explain_retention(self) -> str:
        days = self._component.settings.inbox_retention_days
        return f"Commands that ended over {days:g} days ago, or were forgotten, are not shown."

    def _explain_older_releases(self, ended: list[HistoryRow], subject: Subject) -> Iterator[str]:
        last_time = self._inbox.last_time_without_subjects()
        created_at = [row.command.at for row in ended if 1 in _versions(row, subject)]
        if last_time and not any(time and time > last_time for time in created_at):
            yield (
                f"This history may be incomplete: until {format_utc_time(last_time)} UTC, an older"
                " release has recorded commands without their aggregates."
            )
        if any(row.is_partial for row in ended):
            yield (
                "An older release has kept only the first event of a command, and no error."
                " Some of its tasks may be missing."
            )

    def _describe(self, rows: Sequence[HistoryRow], unsent_ids: set[str]) -> list[HistoryEntry]:
        waiting_ids = [row.id for row in rows if row.command.state == "waiting"]
        waiting = {view.id: view for view in self._waiting.find_many(waiting_ids)}
        entries = []
        for row in rows:
            if row.command.outcome:
                entries.append(self._describe_ended(row, row.command.outcome, unsent_ids))
            elif row.id in waiting:
                entries.append(self._describe_waiting(row, waiting[row.id]))
        return entries

    def _describe_ended(
        self, row: HistoryRow, outcome: OutgoingMessage, unsent_ids: set[str]
    ) -> HistoryEntry:
        command = row.command
        report = {} if row.events else json.loads(outcome.body)  # such as `CommandRejected`
        command = command._replace(type=command.type or report.get("command_type"))
        entry = replace(
            self._begin_entry(command, row.subject),
            failed_at=_parse_times(row.details.failed_at),
            error=row.details.error and mask_secrets(row.details.error),
            events=describe_events(row.events, unsent_ids),
            headers=self._correlation_headers(outcome.headers),
        )
        if command.state == REJECTED:
            return replace(entry, reason=mask_secrets(f"{report['code']}: {report['reason']}"))
        if command.state == FAILED:
            return self._describe_failure(entry, report)
        return replace(entry, summary=_summarize_success(entry, outcome))

    def _describe_failure(self, entry: HistoryEntry, report: dict[str, Any]) -> HistoryEntry:
        letters = DeadLetterReader(*self._scope).newest(DeadLetterSelection(command=entry.id), 1)
        return replace(
            entry,
            summary=f"became a dead letter of the kind {report['code']}",
            error=entry.error or mask_secrets(letters[0].reason if letters else report["reason"]),
            dead_letter=letters[0].id if letters else None,
        )

    def _describe_waiting(self, row: HistoryRow, view: WaitingCommandView) -> HistoryEntry:
        command = status_of_waiting_command(self._component, view)
        assert command.waiting is not None
        message = message_from_stored_command(view.command)
        subject = row.subject
        if subject is None and command.aggregate_type and command.aggregate_id is not None:
            subject = Subject(command.aggregate_type, str(command.aggregate_id))
        return replace(
            self._begin_entry(command, subject),
            state=view.wait_state,
            summary=command.waiting["explanation"],
            due_at=None if view.is_running else view.due_at,
            failed_at=_parse_times(decode_attempt(message.headers, view.attempt).history),
            error=view.error or message.headers.get(EARLIER_ERROR_HEADER),
            headers=self._correlation_headers(message.headers),
        )

    def _correlation_headers(self, headers: dict[str, Any]) -> dict[str, str | int]:
        return select_correlation_headers(headers, self._component.settings.correlation_headers)

    def _begin_entry(self, command: CommandStatus, subject: Subject | None) -> HistoryEntry:
        assert isinstance(command.id, UUID)
        assert command.at is not None
        return HistoryEntry(
            id=command.id,
            type=command.type,
            kind=self._kind_of(command),
            state=command.state,
            at=command.at,
            attempt=command.attempt or 1,
            aggregate_type=subject.type if subject else None,
            aggregate_id=subject.id if subject else None,
            cause_id=command.cause_id,
            exchange=command.exchange,
            routing_key=command.routing_key,
            schedule=command.schedule,
        )

    def _kind_of(self, command: CommandStatus) -> EntryKind:
        if is_task_type(self._component, command.type):
            return EntryKind.TASK
        if command.exchange is not None:
            return EntryKind.FOREIGN_EVENT
        return EntryKind.SCHEDULE_RUN if command.schedule else EntryKind.COMMAND


def describe_events(
    messages: Sequence[OutgoingMessage], unsent_ids: set[str]
) -> list[HistoryEvent]:
    """Describe each event once, although it may have a message for each published version."""
    events = {}
    for message in messages:
        events[message.message_id] = HistoryEvent(
            type=message.type,
            event_id=message.message_id,
            aggregate_type=message.headers[AGGREGATE_TYPE_HEADER],
            aggregate_id=message.headers[AGGREGATE_ID_HEADER],
            version=message.headers[AGGREGATE_VERSION_HEADER],
            body=json.loads(message.body),
            is_waiting=message.message_id in unsent_ids,
        )
    return list(events.values())


def describe_attempts(entry: HistoryEntry) -> str:
    """Return a phrase with the attempts of an entry; an empty one if none has failed."""
    is_repeated_task = entry.kind is EntryKind.TASK and entry.attempt > 1
    if not (is_repeated_task or (entry.error and entry.attempt > 1)):
        return ""
    has_ended = entry.state in (APPLIED, REJECTED, FAILED)
    count = f"{entry.attempt} attempts" if has_ended else f"attempt {entry.attempt}"
    # The first and the latest times are kept, and a replay begins them again.
    times = [format_utc_time(time) for time in entry.failed_at]
    if len(times) > 1:
        return f"{count}; failures from {times[0]} to {times[-1]}"
    return f"{count}; failed at {times[0]}" if times else count


def _summarize_success(entry: HistoryEntry, outcome: OutgoingMessage) -> str:
    if entry.kind is EntryKind.TASK:
        return "succeeded"
    is_unchanged = outcome.type == CommandAccepted.__name__ and not entry.events
    return "had nothing to do" if is_unchanged and not entry.schedule else ""


def _versions(row: HistoryRow, subject: Subject) -> list[int]:
    """Return the versions that a command has given to an aggregate."""
    own_events = (event for event in row.events if subject_of_event(event) == subject)
    return [event.headers[AGGREGATE_VERSION_HEADER] for event in own_events]


def _version_after(row: HistoryRow, subject: Subject) -> tuple[float, bool]:
    """Return the sort key among the commands of one batch, which share their time."""
    if versions := _versions(row, subject):
        return max(versions), False
    headers = row.command.outcome.headers if row.command.outcome else {}
    return headers.get(NEW_AGGREGATE_VERSION_HEADER, float("inf")), True


def _parse_times(texts: Sequence[str]) -> list[datetime]:
    try:
        return [datetime.fromisoformat(text).astimezone(UTC) for text in texts]
    except ValueError:  # An exported dead letter can have been edited.
        return []


def _arrange(entries: Sequence[HistoryEntry]) -> list[HistoryEntry]:
    """Sort the entries by their due time or end, and put each follow-up under its cause."""
    known_ids = {entry.id for entry in entries}
    by_cause: dict[UUID | None, list[HistoryEntry]] = defaultdict(list)
    for entry in sorted(entries, key=lambda entry: entry.due_at or entry.at):
        by_cause[entry.cause_id if entry.cause_id in known_ids else None].append(entry)
    arranged = []
    pending = by_cause[None][::-1]
    while pending:
        entry = pending.pop()
        arranged.append(entry)
        depth = min(entry.depth + 1, MAX_DEPTH)
        pending += [replace(each, depth=depth) for each in reversed(by_cause[entry.id])]
    return arranged
