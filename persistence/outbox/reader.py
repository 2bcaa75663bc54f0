"""Counts and searches the unsent messages, for operators and tests."""

from collections.abc import Collection
from typing import Any, NamedTuple

import sqlalchemy as sa

from persistence.aggregates.reference import AGGREGATE_TYPE_HEADER, AggregateReference
from persistence.engine.database import Database
from persistence.engine.errors import translate_driver_errors
from persistence.engine.process_locks import create_inter_process_lock
from persistence.engine.queries import (
    count_parameters,
    select_counted_rows,
    select_filtered_by_component,
    select_in_one_row,
)
from persistence.outbox.store import OutboxRow, relay_lock_and_channel_name
from persistence.search.person_search import PersonSearch
from persistence.search.personal_data import PersonalData, parse_column
from persistence.stored_messages import OutgoingMessage
from persistence.tables import outbox

REPUBLISHED_HEADER = "republished"
MAX_SEARCHED_EVENTS = 20_000  # No index helps a search.

_IS_EVENT = outbox.c.reply_to.is_(None)
# A republished event keeps its old timestamp, which does not tell how long it has waited.
_IS_REPUBLISHED = sa.cast(outbox.c.headers, sa.Text).contains(f'"{REPUBLISHED_HEADER}":')
_select_event_times = select_filtered_by_component(outbox, outbox.c.timestamp).where(
    _IS_EVENT, ~_IS_REPUBLISHED
)
_SELECT_STATUS = select_in_one_row(
    sa.select(sa.func.count()).select_from(select_counted_rows(outbox, outbox.c.id).subquery()),
    _select_event_times.order_by(outbox.c.id).limit(1),
)


class _UnsentMessages(PersonalData):
    """Erasure changes no unsent message, so it also waits for one with a match in its reason."""

    def _has_value(self, row: sa.Row[Any], search: PersonSearch) -> bool:
        properties = row._asdict() | {"headers": parse_column(row.headers)}
        del properties["body"], properties["key_id"]
        if search.is_in_outgoing_message(row.body, properties):
            return True
        return bool(search.redact_reason(row.type, row.body) != row.body)


OUTBOX_PERSONAL_DATA = _UnsentMessages(outbox, outbox.c.type)


class OutboxStatus(NamedTuple):
    """The number of unsent events and replies, and the age of the oldest event in seconds."""

    message_count: int
    oldest_event: float | None


def read_outbox_status(database: Database, component_name: str) -> OutboxStatus:
    ((count, timestamp),) = database.read(_SELECT_STATUS, count_parameters(component_name))
    if timestamp is None:
        return OutboxStatus(count, None)
    return OutboxStatus(count, max(0.0, database.now().timestamp() - timestamp))


def read_event_id_range(database: Database, component_name: str) -> tuple[int, int] | None:
    """Return the lowest and the highest id of the unsent events; None without any."""
    ids = select_filtered_by_component(outbox, outbox.c.id).where(_IS_EVENT).limit(1)
    query = select_in_one_row(ids.order_by(outbox.c.id), ids.order_by(outbox.c.id.desc()))
    ((lowest, highest),) = database.read_by_index(query, {"component": component_name})
    return None if lowest is None else (lowest, highest)


def is_relay_lock_held(database: Database, component_name: str) -> bool:
    name = relay_lock_and_channel_name(component_name)
    with translate_driver_errors(), database.autocommit_connection() as connection:
        return create_inter_process_lock(database, connection, name).is_held()


def find_unsent_events(
    database: Database, component_name: str, headers: dict[str, str], limit: int
) -> list[OutgoingMessage]:
    """Return the events at the front of the outbox that have these headers, the newest first."""
    next_events = (
        sa.select(outbox)
        .where(outbox.c.component == component_name, _IS_EVENT)
        .order_by(outbox.c.id)
        .limit(MAX_SEARCHED_EVENTS)
        .subquery()
    )
    matches = [next_events.c.headers[name].as_string() == text for name, text in headers.items()]
    query = sa.select(next_events).where(*matches).order_by(next_events.c.id.desc()).limit(limit)
    return [OutgoingMessage.from_stored(row._asdict()) for row in database.read(query)]


def is_unsent_message_of(aggregate: AggregateReference) -> sa.ColumnElement[bool]:
    """Build the condition that a row is an event or an outcome of this aggregate."""
    kind = outbox.c.headers[AGGREGATE_TYPE_HEADER].as_string()
    may_be_own = kind.is_(None) | (kind == aggregate.type)  # An outcome has no kind.
    return sa.and_(outbox.c.aggregate_id == aggregate.key, may_be_own)


def select_unsent_of_types(types: Collection[str]) -> sa.Select[Any]:
    return sa.select(outbox.c.id).where(outbox.c.type.in_(types))


def read_whole_outbox(database: Database) -> list[OutboxRow]:
    """Return every unsent message, the oldest first. Only for the database of a test."""
    rows = database.read(outbox.select().order_by(outbox.c.id))
    return [
        OutboxRow(
            row.id, row.reply_to, row.aggregate_id, OutgoingMessage.from_stored(row._asdict())
        )
        for row in rows
    ]
