"""The figures of the inbox: its time span, the progress of commands, and their recent results."""

from collections.abc import Sequence
from datetime import datetime
from typing import Any
from uuid import UUID

import sqlalchemy as sa

from domain.ids import derive_command_id
from persistence.columns import Timestamp
from persistence.engine.database import Database
from persistence.engine.marks import EARLIEST_TIME
from persistence.engine.paging import without_index
from persistence.engine.queries import TimeSeries, select_in_one_row
from persistence.inbox.results import APPLIED, RETRYING
from persistence.inbox.store import IS_LISTED_ENTRY
from persistence.tables import ENDED_COMMAND_SQL, inbox

SCHEDULED = "scheduled"  # replaces the status `retrying` of a task, or of a deadline
# Derived command ids end with a marker. It spares the look-up for deadlines, which can be many.
_DERIVED_ID_ENDING = derive_command_id().hex[-8:]
_IS_UNTRIED_FOLLOW_UP_CONDITION = (inbox.c.attempt == 1) & sa.cast(
    inbox.c.command_id, sa.Text
).endswith(_DERIVED_ID_ENDING)

_HAS_ENDED: sa.ColumnElement[bool] = sa.literal_column(f"({ENDED_COMMAND_SQL})")
_OWN = sa.bindparam("own", type_=sa.Text)
_SINCE = sa.bindparam("since", EARLIEST_TIME, type_=Timestamp)


def select_oldest_ended(limit: int | sa.BindParameter[int]) -> sa.Select[Any]:
    """Build a SELECT of the first ended commands of the component `own`, from the time `since`."""
    # Only the index of ended commands has this order. If PostgreSQL saw `component = own` here, it
    # would take the index of all times, and read every old deadline.
    position = inbox.c.component, inbox.c.recorded_at
    query = sa.select(*position, inbox.c.command_id).order_by(*position).limit(limit)
    rows = query.where(_HAS_ENDED, sa.tuple_(*position) >= sa.tuple_(_OWN, _SINCE)).subquery()
    return sa.select(rows.c.recorded_at, rows.c.command_id).where(rows.c.component == _OWN)


SELECT_OLDEST_ENDED_TIME = sa.select(select_oldest_ended(1).subquery().c.recorded_at)
_select_newest = (
    sa.select(inbox.c.recorded_at)
    .where(without_index(inbox.c.component) == _OWN)
    .order_by(inbox.c.recorded_at.desc())
)
_SELECT_TIME_SPAN = select_in_one_row(SELECT_OLDEST_ENDED_TIME, _select_newest.limit(1))


def read_inbox_time_span(
    database: Database, component_name: str
) -> tuple[datetime | None, datetime | None]:
    """Return when the oldest ended command, and the newest of all, were recorded."""
    ((oldest, newest),) = database.read_by_index(_SELECT_TIME_SPAN, {"own": component_name})
    return oldest, newest


def read_last_applied_at(database: Database, component_name: str) -> datetime | None:
    query = _select_newest.where(inbox.c.status == APPLIED).limit(1)
    rows = database.read_by_index(query, {"own": component_name})
    return rows[0].recorded_at if rows else None


def read_ids_waiting_since(
    database: Database, component_name: str, start: datetime, max_rows: int
) -> list[UUID] | None:
    """Return the ids of the commands whose present wait began at `start` or later.

    Returns None if the inbox has more than `max_rows` rows of that period.
    """
    waiting_id = sa.case((inbox.c.status == RETRYING, inbox.c.command_id))
    query = _select_newest.with_only_columns(waiting_id).where(inbox.c.recorded_at >= start)
    rows = database.read_by_index(query.limit(max_rows + 1), {"own": component_name})
    if len(rows) > max_rows:
        return None
    return [command_id for (command_id,) in rows if command_id]


def ended_ids_among(
    database: Database, component_name: str, command_ids: Sequence[UUID]
) -> list[UUID]:
    is_listed = IS_LISTED_ENTRY.params(component=component_name, ids=command_ids)
    rows = database.read_by_index(sa.select(inbox.c.command_id, inbox.c.status).where(is_listed))
    return [row.command_id for row in rows if row.status != RETRYING]


def command_series(select_deadline_or_task: sa.Select[Any]) -> TimeSeries:
    """Return the commands by status. A waiting one that the subquery finds is `SCHEDULED`."""
    # The offset makes PostgreSQL look up each key, instead of reading all waiting commands.
    is_deadline_or_task = sa.exists(select_deadline_or_task.correlate(inbox).offset(0))
    status = sa.case(
        (_HAS_ENDED, inbox.c.status),
        (_IS_UNTRIED_FOLLOW_UP_CONDITION, SCHEDULED),
        (is_deadline_or_task, SCHEDULED),
        else_=inbox.c.status,
    )
    return TimeSeries(inbox.c.recorded_at, status.label("status"))
