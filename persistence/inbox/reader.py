"""Look up commands in the inbox: by id, among the latest, and by a text in their outcome."""

from collections.abc import Sequence
from datetime import datetime
from typing import Any, NamedTuple
from uuid import UUID

from sqlalchemy import ColumnElement, Select, Subquery, func, or_, select

from domain.ids import AggregateId
from domain.messages import CommandRejected
from persistence.aggregates.reference import (
    AGGREGATE_ID_HEADER,
    AGGREGATE_TYPE_HEADER,
    AggregateReference,
)
from persistence.engine.database import Database
from persistence.engine.paging import without_index
from persistence.inbox.encoding import decode_details
from persistence.inbox.results import RETRYING
from persistence.inbox.store import IS_LISTED_ENTRY, InboxEntry
from persistence.stored_messages import OutgoingMessage
from persistence.tables import inbox

# A search reads only this many of the latest commands, because no index helps it.
MAX_SEARCHED_ROWS = 20_000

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


class CommandStatus(NamedTuple):
    """The state of a command, as the inbox records it.

    Attributes:
        id: The `command_id`, or the search text if no command was found.
        state: `applied`, `rejected`, `failed`, `waiting` or `unknown`.
        at: When the command reached this state.
        attempt: The number of the attempt that ended the command, or that it waits for.
        outcome: The outcome of a command that has ended, unless `worker forget` erased it.
        aggregate_id: The id of the command's aggregate. The inbox has it as text.
        aggregate_type: The kind of that aggregate.
        cause_id: For a follow-up, the id of the command that has caused it.
        schedule: For a run of a schedule, the name of that schedule.
        planned_at: The time for which that run was planned.
        exchange: For a command that was made of a subscribed event, the exchange of that event.
        routing_key: The routing key of that event.
        waiting: The description of a waiting command, for display.
        type: The command's type, unless an older release has recorded the command.
        error: The error of the last failed attempt of a command that has ended.
    """

    id: UUID | str
    state: str = "unknown"
    at: datetime | None = None
    attempt: int | None = None
    outcome: OutgoingMessage | None = None
    aggregate_id: AggregateId | None = None
    aggregate_type: str | None = None
    cause_id: UUID | None = None
    schedule: str | None = None
    planned_at: datetime | None = None
    exchange: str | None = None
    routing_key: str | None = None
    waiting: dict[str, Any] | None = None
    type: str | None = None
    error: str | None = None


class CommandReader:
    """Read the commands that a component has received. Methods may raise `PersistenceError`."""

    def __init__(self, database: Database, component_name: str) -> None:
        self._database = database
        self._component_name = component_name
        is_own = without_index(inbox.c.component) == component_name
        self._latest = SELECT_INBOX_ENTRIES.where(is_own).order_by(inbox.c.recorded_at.desc())
        self._searched = self._latest.limit(MAX_SEARCHED_ROWS).subquery()
        self._aggregate_id = self._searched.c.outcome[("headers", AGGREGATE_ID_HEADER)].as_string()

    def find(self, command_id: UUID) -> CommandStatus | None:
        """Return the command with this id, or None if the inbox does not have it."""
        query = SELECT_INBOX_ENTRIES.where(
            inbox.c.component == self._component_name, inbox.c.command_id == command_id
        )
        return next(iter(self._fetch_command_statuses(query)), None)

    def find_many(self, command_ids: Sequence[UUID]) -> list[CommandStatus]:
        """Return those of these commands that the inbox has, in no special order."""
        is_listed = IS_LISTED_ENTRY.params(component=self._component_name, ids=command_ids)
        query = SELECT_INBOX_ENTRIES.where(is_listed)
        return self._fetch_command_statuses(query)

    def inbox_entry(self, command_id: UUID) -> InboxEntry | None:
        """Return the inbox entry of a command without its outcome, or None if there is none."""
        query = select(inbox.c.command_id, inbox.c.digest, inbox.c.status, inbox.c.attempt).where(
            inbox.c.component == self._component_name, inbox.c.command_id == command_id
        )
        rows = self._database.read_by_index(query)
        return InboxEntry(*rows[0]) if rows else None

    def newest(self, limit: int) -> list[CommandStatus]:
        """Return the latest commands, the newest first."""
        return self._fetch_command_statuses(
            select_newest_first(self._latest.limit(limit).subquery())
        )

    def search_outcomes(self, limit: int, text: str, *, is_id: bool) -> list[CommandStatus]:
        """Find recent commands whose outcome has this aggregate id, correlation id or body text.

        If the text is a UUID (`is_id`), only the bodies of rejections are searched.
        """
        outcome = self._searched.c.outcome
        is_in_body = func.lower(outcome["body"].as_string()).contains(text.lower(), autoescape=True)
        if is_id:
            # Earlier releases name the aggregate only in the reason of a rejection.
            is_in_body = (outcome["type"].as_string() == CommandRejected.__name__) & is_in_body
        is_match = or_(
            self._aggregate_id == text,
            outcome["aggregate_id"].as_string() == text,
            outcome["correlation_id"].as_string() == text,
            is_in_body,
        )
        return self._fetch_command_statuses(
            select_newest_first(self._searched).where(is_match).limit(limit)
        )

    def _fetch_command_statuses(self, query: Select[Any]) -> list[CommandStatus]:
        return [command_from_inbox_row(row) for row in self._database.read_by_index(query)]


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
        aggregate.type,  # Earlier releases stored only the UUID with a rejection.
    )
    return (stored_id == str(aggregate.id)) & (stored_type == aggregate.type)


def select_newest_first(entries: Subquery) -> Select[Any]:
    """Build a SELECT of inbox entries, newest first, with ties ordered by aggregate version."""
    outcome = entries.c.outcome
    version = func.coalesce(
        outcome[("headers", "new-version")].as_integer(),
        outcome[("headers", "aggregate-version")].as_integer(),
        0,
    )
    return select(entries).order_by(
        entries.c.recorded_at.desc(), version.desc(), entries.c.status.desc()
    )


def command_from_inbox_row(row: Any) -> CommandStatus:
    """Convert a row of `SELECT_INBOX_ENTRIES`."""
    state = "waiting" if row.status == RETRYING else row.status
    command = CommandStatus(row.command_id, state, row.recorded_at, row.attempt)
    if not row.outcome:
        return command
    headers = row.outcome["headers"]
    details = decode_details(row.outcome)
    return command._replace(
        outcome=OutgoingMessage.from_stored(row.outcome),
        aggregate_id=row.outcome.get("aggregate_id", headers.get(AGGREGATE_ID_HEADER)),
        aggregate_type=row.outcome.get("aggregate_type", headers.get(AGGREGATE_TYPE_HEADER)),
        cause_id=details.cause_id,
        schedule=details.schedule,
        planned_at=details.planned_at,
        exchange=details.exchange,
        routing_key=details.routing_key,
        type=row.type or None,
        error=details.error,
    )
