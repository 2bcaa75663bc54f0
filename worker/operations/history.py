"""Builds the timeline of an aggregate: its commands and events, tasks, failures and plans.

It reads only by indexes. The result has the content of messages, so the caller checks roles and
writes the audit log.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from uuid import UUID

from domain.ids import AggregateId
from persistence.aggregates.reference import (
    AGGREGATE_ID_HEADER,
    AGGREGATE_TYPE_HEADER,
    AGGREGATE_VERSION_HEADER,
    AggregateReference,
)
from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import DeadLetterSelection
from persistence.engine.database import Database
from persistence.inbox.encoding import Subject, subject_of_event
from persistence.inbox.history import HistoryReader
from persistence.inbox.reader import WAITING, HistoryRow
from persistence.inbox.results import FAILED
from persistence.outbox.reader import find_unsent_events
from persistence.waiting.reports.reader import WaitingCommands
from schemas.codec import uuid_or_none
from worker.amqp.wire import NEW_AGGREGATE_VERSION_HEADER
from worker.component import Component
from worker.operations.aggregate_lookup import parse_aggregate_id, possible_aggregates
from worker.operations.command_json import Json, entry_json
from worker.operations.command_view import CommandView, subject_of
from worker.operations.history_pages import LATEST_PAGE, Page, Pager, PageStart
from worker.operations.report_items import (
    describe_events,
    describe_recorded_command,
    describe_waiting_command,
)
from worker.runtime.exceptions import InvalidInput
from worker.runtime.units import format_utc_time

DEFAULT_HISTORY_LIMIT = 100
MAX_DEPTH = 4  # A command may schedule its successor for ever.


@dataclass(frozen=True)
class History:
    """The timeline of an aggregate, or of a command that has none.

    The fields are keys of the JSON. A command is in the timeline of its *subject*:

    - That of a command or a follow-up is its aggregate, and each other aggregate whose events it
      saves.
    - That of a task is the aggregate whose id it has in a field such as `order_id`. If it names
      none or several, it has the subject of its parent.
    - A foreign event has the subject of its command. If it cannot be translated, it has the
      aggregate that it names, as a task does.
    - A run of a schedule has none. Its own id shows it with its follow-ups.

    A follow-up also stands under its parent if it is for another aggregate. Duplicates, and
    messages without a `command_id`, are not shown.

    Attributes:
        type: The kind of the aggregate, if any.
        id: Its id.
        entries: The oldest first, with each follow-up under its parent.
        notes: A sentence for each reason why something may be missing.
        is_truncated: Whether the limit has left out any entry.
        older_page: The name of the next older page, if there is one.
        newer_page: That of the next newer page.
    """

    type: str | None
    id: AggregateId | None
    entries: list[CommandView]
    notes: list[str] = field(default_factory=list)
    is_truncated: bool = False
    older_page: str | None = None
    newer_page: str | None = None

    @property
    def audit_parameters(self) -> dict[str, object]:
        """The parameters of the audit entry for reading this timeline."""
        if self.type is None:
            return {"commands": [str(entry.id) for entry in self.entries]}
        return {"aggregate": str(self.id), "aggregate_type": self.type}

    @property
    def subject(self) -> Subject | None:
        return subject_of(self.type, self.id)

    @property
    def may_have_work(self) -> bool:
        """Whether an entry waits, or one that the limit has left out may do so."""
        return self.is_truncated or any(entry.wait for entry in self.entries)

    def to_json(self) -> Json:
        """Return the timeline as `history` prints it.

        JSON keys:
            type (string or null): The type of the aggregate; null for a command that has none.
            id (string or integer or null): The id of the aggregate.
            entries (array of [timeline entry]): The oldest first, with each follow-up after its
                parent.
            notes (array of string): A sentence for each reason why something may be missing.
            older_page (string or null): What `--page` takes to show the next older commands, if
                there are any.
            newer_page (string or null): The same for the next newer ones.
        """
        return {
            "type": self.type,
            "id": self.id,
            "entries": [entry_json(entry) for entry in self.entries],
            "notes": self.notes,
            "older_page": self.older_page,
            "newer_page": self.newer_page,
        }


class Historian:
    """Builds timelines. Methods may raise `PersistenceError`.

    Args:
        component: The component that has the aggregates.
        database: Its database, opened for reading.
        limit: The number of ended commands on a page. As many waiting ones, and as many follow-ups
            for other aggregates, may come on top. The latest page adds as many that are due next.
    """

    def __init__(
        self, component: Component, database: Database, limit: int = DEFAULT_HISTORY_LIMIT
    ) -> None:
        self._component = component
        self._scope = database, component.settings.component_name
        self._limit = limit
        self._inbox = HistoryReader(*self._scope)
        self._waiting = WaitingCommands(*self._scope)

    def find(
        self, id_text: str, aggregate_type: str | None, page: PageStart | None = None
    ) -> History:
        """Return a page of the timeline for the id of an aggregate, or of any command.

        Raises:
            InvalidInput: The text is no such id, or aggregates of several kinds have a history.
        """
        command_id = uuid_or_none(id_text) if aggregate_type is None else None
        if command_id and (history := self.of_command(command_id, page)):
            return history
        if command_id and not possible_aggregates(self._component, id_text):
            return History(None, None, [], [self._explain_retention()])
        aggregates = parse_aggregate_id(self._component, id_text, aggregate_type)
        histories = [self.of_aggregate(aggregate, page) for aggregate in aggregates]
        known = [history for history in histories if history.entries]
        if len(known) > 1:
            choices = ", ".join(sorted(str(history.type) for history in known))
            raise InvalidInput(f"Several aggregates have this id. Give its TYPE: {choices}.")
        if known or len(histories) == 1:
            return (known or histories)[0]
        return replace(histories[0], type=None, id=None)

    def of_command(self, command_id: UUID, page: PageStart | None = None) -> History | None:
        """Return the timeline that has a command; None if the inbox knows nothing of it.

        Without `page`, this is the latest page, and the command itself however old it is.
        """
        rows = [row for row in self._inbox.find([command_id]) if not row.is_forgotten]
        entries = self._describe(rows, set())
        if not entries:
            return None
        subject = entries[0].subject
        # This release may not know the kind of its aggregate.
        if subject and (known := possible_aggregates(self._component, subject.id, subject.type)):
            return self.of_aggregate(known[0], page, including=() if page else rows)
        follow_ups, notes = self._read_follow_ups(rows)
        entries = _arrange(self._describe([*rows, *follow_ups], set()))
        return History(None, None, entries, notes, bool(notes))

    def of_aggregate(
        self,
        aggregate: AggregateReference,
        start: PageStart | None = None,
        including: Sequence[HistoryRow] = (),
    ) -> History:
        """Return a page of an aggregate's timeline, by default the latest, and these rows too."""
        subject = Subject(aggregate.type, str(aggregate.id))
        pager = Pager(self._inbox, subject, self._limit)
        page = pager.read(start or LATEST_PAGE)
        ended = self._inbox.rows_at(page.ended[::-1])
        waiting = self._inbox.find(self._waiting_ids(aggregate, page))
        rows = list({row.id: row for row in [*ended, *waiting, *including]}.values())
        follow_ups, notes = self._read_follow_ups(rows)
        # A follow-up that belongs to this history too stands on the page of its own time.
        rows += [row for row in follow_ups if not _is_in_history(row, subject)]
        rows.sort(key=lambda row: (row.at, _version_after(row, subject)))

        newer = pager.newer_than(page.start)
        is_truncated = bool(notes or page.older or newer)
        notes += self._explain_other_pages(page)
        notes += [*self._explain_older_releases(ended, subject), self._explain_retention()]
        headers = {AGGREGATE_ID_HEADER: subject.id, AGGREGATE_TYPE_HEADER: subject.type}
        unsent_events = find_unsent_events(*self._scope, headers, self._limit)
        unsent_ids = {event.message_id for event in unsent_events}
        return History(
            aggregate.type,
            aggregate.id,
            _arrange(self._describe(rows, unsent_ids)),
            notes,
            is_truncated,
            older_page=page.older.name if page.older else None,
            newer_page=newer.name if newer else None,
        )

    def page_of(self, command_id: UUID) -> PageStart | None:
        """Return the page of its aggregate's timeline that has a command; None for the latest."""
        row = next(iter(self._inbox.find([command_id])), None)
        position = self._inbox.position_of(command_id)
        if position is None or row is None or row.subject is None:
            return None
        pager = Pager(self._inbox, row.subject, self._limit)
        aggregates = possible_aggregates(self._component, row.subject.id, row.subject.type)
        if row.state != WAITING:
            start = pager.around_ended(position)
        elif aggregates and row.id in self._ids_due_next(aggregates[0]):
            start = LATEST_PAGE
        else:
            start = pager.around_waiting(position)
        return None if start == LATEST_PAGE else start

    def _waiting_ids(self, aggregate: AggregateReference, page: Page) -> list[UUID]:
        """Return a page's waiting commands. Those that are due next stand on the latest page."""
        ids = [position.command_id for position in page.waiting]
        if page.start == LATEST_PAGE:
            return list(dict.fromkeys([*self._ids_due_next(aggregate), *ids]))
        on_latest_page = self._ids_due_next(aggregate) if ids else []
        return [each for each in ids if each not in on_latest_page]

    def _ids_due_next(self, aggregate: AggregateReference) -> list[UUID]:
        # An old inbox row has no subject, so only the wait list finds its command.
        wait_list = replace(self._waiting, aggregates=[aggregate])
        return [row.id for row in wait_list.due_next(self._limit)]

    def _read_follow_ups(self, rows: Sequence[HistoryRow]) -> tuple[list[HistoryRow], list[str]]:
        """Return the follow-ups of these rows that belong elsewhere, and any note."""
        known_ids = {row.id for row in rows}
        all_ids = [each for row in rows for each in row.details.follow_up_ids]
        missing_ids = [each for each in dict.fromkeys(all_ids) if each not in known_ids]
        follow_ups = self._inbox.find(missing_ids[-self._limit :])
        notes = []
        if len(missing_ids) > self._limit:
            notes.append(f"Only {self._limit:,} of {len(missing_ids):,} follow-ups are shown.")
        return follow_ups, notes

    def _explain_other_pages(self, page: Page) -> Iterator[str]:
        if page.start != LATEST_PAGE:
            yield "The latest commands, and those that are due next, are on a newer page."
        elif page.has_older_ended:
            yield f"Only the latest {self._limit:,} finished commands are shown."
        if page.older:
            yield "Older pages may have further waiting commands and tasks."

    def _explain_retention(self) -> str:
        days = self._component.settings.inbox_retention_days
        return f"Commands that ended over {days:g} days ago, or were forgotten, are not shown."

    def _explain_older_releases(self, ended: list[HistoryRow], subject: Subject) -> Iterator[str]:
        last_time = self._inbox.last_time_without_subjects()
        created_at = [row.at for row in ended if 1 in _versions(row, subject)]
        if last_time and not any(time > last_time for time in created_at):
            yield (
                f"This history may be incomplete: until {format_utc_time(last_time)} UTC, an older"
                " release has recorded commands without their aggregates."
            )
        if any(row.is_partial for row in ended):
            yield (
                "An older release has kept only the first event of a command, and no error."
                " Some of its tasks may be missing."
            )

    def _describe(self, rows: Sequence[HistoryRow], unsent_ids: set[str]) -> list[CommandView]:
        waiting_ids = [row.id for row in rows if row.state == WAITING]
        waiting = {view.id: view for view in self._waiting.find_many(waiting_ids)}
        entries = []
        for row in rows:
            if row.outcome:
                entries.append(self._describe_ended(row, unsent_ids))
            elif row.id in waiting:
                entry = describe_waiting_command(self._component, waiting[row.id])
                entries.append(replace(entry, recorded_subject=row.subject))
        return entries

    def _describe_ended(self, row: HistoryRow, unsent_ids: set[str]) -> CommandView:
        entry = describe_recorded_command(self._component, row)
        if row.state == FAILED:
            for letter in DeadLetterReader(*self._scope).newest(
                DeadLetterSelection(command=row.id), 1
            ):
                return replace(entry, other_error=letter.reason, dead_letter=letter.id)
        return replace(entry, events=describe_events(row.events, unsent_ids))


def _is_in_history(row: HistoryRow, subject: Subject) -> bool:
    return subject in (row.subject, *map(subject_of_event, row.events))


def _versions(row: HistoryRow, subject: Subject) -> list[int]:
    """Return the versions that a command has given to an aggregate."""
    own_events = (event for event in row.events if subject_of_event(event) == subject)
    versions = (event.headers.get(AGGREGATE_VERSION_HEADER) for event in own_events)
    return [version for version in versions if version is not None]


def _version_after(row: HistoryRow, subject: Subject) -> tuple[float, bool]:
    """Return the sort key among the commands of one batch, which share their time."""
    if versions := _versions(row, subject):
        return max(versions), False
    headers = row.outcome.headers if row.outcome else {}
    return headers.get(NEW_AGGREGATE_VERSION_HEADER, float("inf")), True


def _arrange(entries: Sequence[CommandView]) -> list[CommandView]:
    """Sort the entries by their due time or end, and put each follow-up under its parent."""
    known_ids = {entry.id for entry in entries}
    by_cause: dict[UUID | str | None, list[CommandView]] = defaultdict(list)
    for entry in sorted(entries, key=lambda entry: entry.due_at or entry.at or 0):
        cause_id = entry.origin.cause_id
        by_cause[cause_id if cause_id in known_ids else None].append(entry)
    arranged = []
    pending = by_cause[None][::-1]
    while pending:
        entry = pending.pop()
        arranged.append(entry)
        depth = min(entry.depth + 1, MAX_DEPTH)
        pending += [replace(each, depth=depth) for each in reversed(by_cause[entry.id])]
    return arranged
