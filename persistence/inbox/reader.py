"""Look up commands in the inbox: by id, among the latest, and by a text in their outcome."""

from collections.abc import Collection, Iterator, Sequence
from datetime import datetime
from typing import Any, NamedTuple
from uuid import UUID

from sqlalchemy import ColumnElement, Select, Subquery, func, or_, select

from domain.messages import CommandRejected
from persistence.aggregates.reference import (
    AGGREGATE_ID_HEADER,
    AGGREGATE_TYPE_HEADER,
    AGGREGATE_VERSION_HEADER,
    AggregateReference,
)
from persistence.engine.database import Database
from persistence.engine.paging import without_index
from persistence.inbox.encoding import (
    NO_DETAILS,
    Details,
    Subject,
    decode_details,
    has_all_events,
    subject_of_event,
)
from persistence.inbox.results import RETRYING
from persistence.inbox.store import InboxEntry
from persistence.stored_messages import OutgoingMessage
from persistence.tables import inbox

# A search reads only this many of the latest commands, because no index helps it.
MAX_SEARCHED_ROWS = 20_000
WAITING = "waiting"  # The inbox stores this state as `retrying`.

SELECT_INBOX_ENTRIES = select(
    inbox.c.command_id,
    inbox.c.status,
    inbox.c.recorded_at,
    inbox.c.attempt,
    inbox.c.outcome,
    inbox.c.type,
    inbox.c.subject_type,
    inbox.c.subject_id,
)


class HistoryRow(NamedTuple):
    """A command with all that the inbox keeps of it.

    Attributes:
        id: The `command_id`.
        state: `applied`, `rejected`, `failed` or `waiting`.
        at: When the command reached this state.
        attempt: The number of the attempt that ended the command, or that it waits for.
        subject: The aggregate whose history has it, if any.
        outcome: The outcome of a command that has ended, unless `worker forget` erased it. Without
            one, the further attributes are unknown.
        type: The command's type, unless its row lacks that.
        aggregate_type: The kind of the aggregate that its outcome names.
        aggregate_id: The id of that aggregate, as text.
        details: What is kept beside its outcome.
        is_partial: Whether it has ended, and its row has no details but its origin.
    """

    id: UUID
    state: str
    at: datetime
    attempt: int | None
    subject: Subject | None = None
    outcome: OutgoingMessage | None = None
    type: str | None = None
    aggregate_type: str | None = None
    aggregate_id: str | None = None
    details: Details = NO_DETAILS
    is_partial: bool = False

    @property
    def is_forgotten(self) -> bool:
        return self.state != WAITING and self.outcome is None

    @property
    def events(self) -> list[OutgoingMessage]:
        """The messages of all its aggregates' events, by the version of the aggregate."""
        return _by_version([*self.published_events, *self.details.private_events])

    @property
    def published_events(self) -> list[OutgoingMessage]:
        """Those of `events` that the command has put into the outbox."""
        if self.outcome is None or subject_of_event(self.outcome) is None:
            return []
        return _by_version([self.outcome, *self.details.further_events])


def _by_version(events: Sequence[OutgoingMessage]) -> list[OutgoingMessage]:
    """Sort events. Those of an application service have no version, and keep their order."""
    return sorted(events, key=lambda event: event.headers.get(AGGREGATE_VERSION_HEADER, 0))


class CommandReader:
    """Read the commands that a component has received. Methods may raise `PersistenceError`."""

    def __init__(self, database: Database, component_name: str) -> None:
        self._database = database
        self._component_name = component_name
        is_own = without_index(inbox.c.component) == component_name
        self._latest = SELECT_INBOX_ENTRIES.where(is_own).order_by(inbox.c.recorded_at.desc())
        self._searched = self._latest.limit(MAX_SEARCHED_ROWS).subquery()
        self._aggregate_id = self._searched.c.outcome[("headers", AGGREGATE_ID_HEADER)].as_string()

    def find(self, command_id: UUID) -> HistoryRow | None:
        """Return the command with this id, or None if the inbox does not have it."""
        query = SELECT_INBOX_ENTRIES.where(
            inbox.c.component == self._component_name, inbox.c.command_id == command_id
        )
        return next(iter(self._fetch(query)), None)

    def inbox_entry(self, command_id: UUID) -> InboxEntry | None:
        """Return the inbox entry of a command without its outcome, or None if there is none."""
        query = select(*inbox.c["command_id", "digest", "status", "attempt", "event_digest"]).where(
            inbox.c.component == self._component_name, inbox.c.command_id == command_id
        )
        rows = self._database.read_by_index(query)
        return InboxEntry(**rows[0]._asdict()) if rows else None

    def newest(self, limit: int) -> list[HistoryRow]:
        """Return the latest commands, the newest first."""
        return self._fetch(select_newest_first(self._latest.limit(limit).subquery()))

    def search_outcomes(self, limit: int, text: str, *, is_id: bool) -> list[HistoryRow]:
        """Find recent commands whose outcome has this aggregate id or body text.

        If the text is a UUID (`is_id`), only the bodies of rejections are searched.
        """
        outcome = self._searched.c.outcome
        is_in_body = func.lower(outcome["body"].as_string()).contains(text.lower(), autoescape=True)
        if is_id:
            # An old rejection may name the aggregate only in its reason.
            is_in_body = (outcome["type"].as_string() == CommandRejected.__name__) & is_in_body
        is_match = or_(
            self._aggregate_id == text,
            outcome["aggregate_id"].as_string() == text,
            is_in_body,
        )
        return self._fetch(select_newest_first(self._searched).where(is_match).limit(limit))

    def correlated(self, correlation_ids: Collection[str], limit: int) -> list[HistoryRow]:
        """Find recent commands by the correlation id in their outcome, the newest first."""
        return self._fetch(_select_correlated(self._searched, correlation_ids).limit(limit))

    def correlated_near(
        self, command_id: UUID, correlation_ids: Collection[str], limit: int
    ) -> list[HistoryRow]:
        """Find correlated commands around the time of one command, unless that is recent."""
        command = self.find(command_id)
        if command is None:
            return []
        time = inbox.c.recorded_at
        later = self._latest.with_only_columns(time).where(time > command.at)
        later = later.order_by(None).order_by(time).offset(MAX_SEARCHED_ROWS // 2 - 1).limit(1)
        ends = self._database.read_by_index(later)
        if not ends:
            return []
        period = self._latest.where(time <= ends[0].recorded_at).limit(MAX_SEARCHED_ROWS)
        return self._fetch(_select_correlated(period.subquery(), correlation_ids).limit(limit))

    def all_correlated(self, correlation_ids: Collection[str]) -> Iterator[HistoryRow]:
        """Yield all commands with one of these correlation ids, the newest first."""
        time = inbox.c.recorded_at
        older = self._latest
        while starts := self._database.read_by_index(
            older.with_only_columns(time).offset(MAX_SEARCHED_ROWS - 1).limit(1)
        ):
            start = starts[0].recorded_at
            period = older.where(time >= start)
            yield from self._fetch(_select_correlated(period.subquery(), correlation_ids))
            older = self._latest.where(time < start)
        yield from self._fetch(_select_correlated(older.subquery(), correlation_ids))

    def _fetch(self, query: Select[Any]) -> list[HistoryRow]:
        return [decode_history_row(row) for row in self._database.read_by_index(query)]


def _select_correlated(entries: Subquery, correlation_ids: Collection[str]) -> Select[Any]:
    correlation_id = func.trim(entries.c.outcome["correlation_id"].as_string())
    return select_newest_first(entries).where(correlation_id.in_(sorted(correlation_ids)))


def is_outcome_of(
    outcome: ColumnElement[Any], aggregate: AggregateReference
) -> ColumnElement[bool]:
    """Build the condition that an outcome in the inbox ended a command of this aggregate."""
    stored_id = func.coalesce(
        outcome["aggregate_id"].as_string(), outcome[("headers", AGGREGATE_ID_HEADER)].as_string()
    )
    stored_type = func.coalesce(
        outcome["aggregate_type"].as_string(),
        outcome[("headers", AGGREGATE_TYPE_HEADER)].as_string(),
        aggregate.type,  # An old rejection may have only the UUID.
    )
    return (stored_id == str(aggregate.id)) & (stored_type == aggregate.type)


def version_in_outcome(outcome: ColumnElement[Any]) -> ColumnElement[int]:
    """Build the version that a command has left its aggregate with, or 0 if that is unknown."""
    return func.coalesce(
        outcome[("headers", "new-version")].as_integer(),
        outcome[("headers", "aggregate-version")].as_integer(),
        0,
    )


def select_newest_first(entries: Subquery) -> Select[Any]:
    """Build a SELECT of inbox entries, newest first, with ties ordered by aggregate version."""
    version = version_in_outcome(entries.c.outcome)
    return select(entries).order_by(
        entries.c.recorded_at.desc(), version.desc(), entries.c.status.desc()
    )


def decode_history_row(row: Any) -> HistoryRow:
    """Convert a row of `SELECT_INBOX_ENTRIES`."""
    subject = None if row.subject_id is None else Subject(row.subject_type, row.subject_id)
    command = HistoryRow(row.command_id, row.status, row.recorded_at, row.attempt)
    if row.status == RETRYING:
        return command._replace(state=WAITING, subject=subject)
    if not row.outcome:  # An erased row may still have its subject.
        return command
    headers = row.outcome["headers"]
    aggregate_type = row.outcome.get("aggregate_type", headers.get(AGGREGATE_TYPE_HEADER))
    aggregate_id = row.outcome.get("aggregate_id", headers.get(AGGREGATE_ID_HEADER))
    return command._replace(
        subject=subject,
        outcome=OutgoingMessage.from_stored(row.outcome),
        type=row.type or None,
        aggregate_type=aggregate_type,
        aggregate_id=aggregate_id,
        details=decode_details(row.outcome),
        is_partial=not has_all_events(row.outcome),
    )
