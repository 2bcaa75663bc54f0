"""Finds and erases the personal data in the inbox, for `worker forget`."""

import json
from collections.abc import Collection, Iterator
from typing import Any, NamedTuple
from uuid import UUID

import sqlalchemy as sa

from persistence.aggregates.reference import AggregateReference
from persistence.engine.database import Database
from persistence.engine.paging import without_index
from persistence.inbox.encoding import ANSWERS_KEY, Subject, decode_details
from persistence.inbox.reader import is_outcome_of
from persistence.inbox.results import FAILED
from persistence.inbox.store import IS_LISTED_ENTRY
from persistence.search.person_search import PersonSearch
from persistence.search.personal_data import (
    DeletableData,
    ErasableData,
    FoundRows,
    Pages,
    Rows,
    parse_column,
    read_by_ids,
)
from persistence.stored_messages import OutgoingMessage
from persistence.tables import further_subjects, inbox

_HAS_DATA = sa.or_(
    inbox.c.outcome.is_not(sa.null()), inbox.c.type != "", inbox.c.subject_id.is_not(None)
)


class _Outcomes(ErasableData):
    """A row loses its outcome, type and subjects. It stays, so duplicates are still known.

    The sender of such a duplicate gets no reply. The command leaves every history, and none of its
    events can be republished, not even those of other aggregates.
    """

    def erase(self, connection: sa.Connection, component_name: str, row: sa.Row[Any]) -> None:
        erased = {"outcome": sa.null(), "type": "", "subject_type": None, "subject_id": None}
        connection.execute(inbox.update().where(self._is_row(component_name, row)).values(erased))
        connection.execute(
            further_subjects.delete().where(
                further_subjects.c.component == component_name,
                further_subjects.c.command_id == row.key_command_id,
            )
        )

    def _may_mention(self, row: sa.Row[Any], search: PersonSearch) -> bool:
        has_encoded_body = f'"{ANSWERS_KEY}":' in (row.outcome or "")
        return has_encoded_body or super()._may_mention(row, search)

    def _has_value(self, row: sa.Row[Any], search: PersonSearch) -> bool:
        outcome = parse_column(row.outcome) or {}
        related_ids = [outcome.get(key) for key in ("aggregate_id", "cause_id", "follow_up_ids")]
        finds = [
            search.is_in_values(row.command_id, row.subject_id, related_ids),
            search.is_in_type(row.type or ""),
            search.is_in_routing_key(outcome.get("routing_key") or ""),
        ]
        first = [OutgoingMessage.from_stored(outcome)] if outcome else []
        details = decode_details(outcome)
        for message in (*first, *details.further_events, *details.private_events):
            properties = message._asdict()
            finds.append(search.is_in_outgoing_message(properties.pop("body"), properties))
        finds += [search.is_in_message(each.body, each.properties) for each in details.answers]
        return any(finds)

    def _redacted_columns(self, row: sa.Row[Any], search: PersonSearch) -> dict[str, Any]:
        outcome = parse_column(row.outcome)
        if not outcome:
            return {}
        redacted = outcome | {"body": search.redact_reason(outcome["type"], outcome["body"])}
        error = outcome.get("error")
        if error and error == _reason_in(outcome):
            redacted["error"] = _reason_in(redacted)
        elif error:
            redacted["error"] = search.redact_error(error)
        return {} if redacted == outcome else {"outcome": redacted}

    def _is_searched(self, component_name: str) -> sa.ColumnElement[bool]:
        return super()._is_searched(component_name) & _HAS_DATA


def _reason_in(outcome: dict[str, Any]) -> Any:
    return json.loads(outcome["body"]).get("reason")


INBOX_PERSONAL_DATA = _Outcomes(inbox)
# Erasing an inbox row deletes these too. But some have outlived their inbox row.
FURTHER_SUBJECT_PERSONAL_DATA = DeletableData(further_subjects)


class HistoryIds(NamedTuple):
    """The ids of the commands in the whole history of an aggregate.

    Attributes:
        own: Those that have it as their subject.
        changers: Those of other aggregates that have changed it too.
        elsewhere: The follow-ups of both that have another subject.
    """

    own: set[UUID]
    changers: set[UUID]
    elsewhere: set[UUID]

    @property
    def all(self) -> set[UUID]:
        return self.own | self.changers | self.elsewhere


def read_history_ids(
    database: Database, component_name: str, aggregate: AggregateReference
) -> HistoryIds:
    def ids_in(table: sa.Table) -> set[UUID]:
        is_own = without_index(table.c.component) == component_name
        query = sa.select(table.c.command_id).where(_has_subject(table, aggregate), is_own)
        return {command_id for (command_id,) in database.read_by_index(query)}

    own = ids_in(inbox)
    changers = ids_in(further_subjects)
    query = sa.select(inbox.c.outcome["follow_up_ids"])
    elsewhere: set[UUID] = set()
    for page in _read_by_ids(database, component_name, query, own | changers):
        elsewhere.update(UUID(each) for (follow_up_ids,) in page for each in follow_up_ids or ())
    return HistoryIds(own, changers, elsewhere - own - changers)


def read_subjects(
    database: Database, component_name: str, command_ids: Collection[UUID]
) -> dict[UUID, Subject]:
    """Return the subjects of those of these commands that have one."""
    query = sa.select(inbox.c.command_id, inbox.c.subject_type, inbox.c.subject_id)
    return {
        row.command_id: Subject(row.subject_type, row.subject_id)
        for page in _read_by_ids(database, component_name, query, command_ids)
        for row in page
        if row.subject_id is not None
    }


def find_inbox_rows(
    database: Database, component_name: str, command_ids: Collection[UUID]
) -> Pages:
    """Yield the keys of these commands, unless they are erased, as `INBOX_PERSONAL_DATA` would."""
    query = sa.select(inbox.c.command_id.label("key_command_id")).where(_HAS_DATA)
    for page in _read_by_ids(database, component_name, query, command_ids):
        yield FoundRows(sorted(page))


def _read_by_ids(
    database: Database, component_name: str, query: sa.Select[Any], command_ids: Collection[UUID]
) -> Iterator[Rows]:
    query = query.where(IS_LISTED_ENTRY.params(component=component_name))
    return read_by_ids(database, query, command_ids)


def is_further_subject(aggregate: AggregateReference) -> sa.ColumnElement[bool]:
    """Build the condition that a row of `further_subjects` has this aggregate."""
    return _has_subject(further_subjects, aggregate)


def _has_subject(table: sa.Table, aggregate: AggregateReference) -> sa.ColumnElement[bool]:
    return (table.c.subject_id == str(aggregate.id)) & (table.c.subject_type == aggregate.type)


def is_inbox_row_of(
    component_name: str, aggregate: AggregateReference, dead_letter_commands: sa.Select[Any]
) -> sa.ColumnElement[bool]:
    """Build the condition that a row is that of a command of this aggregate.

    A row may lack its subject. Then its outcome names the aggregate, or, for an invalid command,
    its dead letter does.
    """
    changers = sa.select(further_subjects.c.command_id).where(
        further_subjects.c.component == component_name, is_further_subject(aggregate)
    )
    return sa.or_(
        _has_subject(inbox, aggregate),
        inbox.c.command_id.in_(changers),
        is_outcome_of(inbox.c.outcome, aggregate),
        (inbox.c.status == FAILED) & inbox.c.command_id.in_(dead_letter_commands),
    )
