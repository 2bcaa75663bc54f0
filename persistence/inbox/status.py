"""The figures of the inbox: its time span, the progress of commands, and their recent results."""

from collections.abc import Sequence
from datetime import datetime
from typing import Any
from uuid import UUID

import sqlalchemy as sa

from domain.ids import derive_command_id
from persistence.engine.database import Database
from persistence.engine.paging import prevent_index_use_on_sqlite
from persistence.engine.queries import TimeSeries, select_filtered_by_component, select_in_one_row
from persistence.inbox.results import APPLIED, RETRYING
from persistence.tables import ENDED_COMMAND_SQL, inbox

SCHEDULED = "scheduled"  # replaces the status `retrying` of a task, or of a deadline
# Derived command ids end with a marker. It spares the look-up for deadlines, which can be many.
_DERIVED_ID_ENDING = derive_command_id().hex[-8:]
_IS_UNTRIED_FOLLOW_UP_CONDITION = (inbox.c.attempt == 1) & sa.cast(
    inbox.c.command_id, sa.Text
).endswith(_DERIVED_ID_ENDING)

HAS_ENDED: sa.ColumnElement[bool] = sa.literal_column(f"({ENDED_COMMAND_SQL})")  # It has an index.
_select_times_of_ended = select_filtered_by_component(inbox, inbox.c.recorded_at).where(HAS_ENDED)


def read_inbox_time_span(
    database: Database, component_name: str
) -> tuple[datetime | None, datetime | None]:
    """Return when the oldest ended command, and the newest of all, were recorded."""
    oldest = _select_times_of_ended.order_by(inbox.c.recorded_at).limit(1)
    component = prevent_index_use_on_sqlite(database.engine.dialect, inbox.c.component)
    times = sa.select(inbox.c.recorded_at).where(component == component_name)
    newest = times.order_by(inbox.c.recorded_at.desc()).limit(1)
    query = select_in_one_row(oldest, newest)
    ((oldest_time, newest_time),) = database.read(query, {"component": component_name})
    return oldest_time, newest_time


def read_last_applied_at(database: Database, component_name: str) -> datetime | None:
    applied = _select_times_of_ended.where(inbox.c.status == APPLIED)
    query = applied.order_by(inbox.c.recorded_at.desc()).limit(1)
    rows = database.read(query, {"component": component_name})
    return rows[0].recorded_at if rows else None


def read_ids_waiting_since(
    database: Database, component_name: str, start: datetime, limit: int
) -> list[UUID]:
    """Return the ids of up to `limit` commands whose present wait has begun at `start` or later."""
    is_own = (
        prevent_index_use_on_sqlite(database.engine.dialect, inbox.c.component) == component_name
    )
    query = sa.select(inbox.c.command_id).where(is_own, inbox.c.recorded_at >= start, ~HAS_ENDED)
    rows = database.read(query.order_by(inbox.c.recorded_at.desc()).limit(limit))
    return [row.command_id for row in rows]


def ended_ids_among(
    database: Database, component_name: str, command_ids: Sequence[UUID]
) -> list[UUID]:
    query = select_filtered_by_component(inbox, inbox.c.command_id, inbox.c.status)
    query = query.where(inbox.c.command_id.in_(command_ids))
    rows = database.read(query, {"component": component_name})
    return [row.command_id for row in rows if row.status != RETRYING]


def command_series(select_deadline_or_task: sa.Select[Any]) -> TimeSeries:
    """Return the commands by status. A waiting one that the subquery finds is `SCHEDULED`."""
    # The offset makes PostgreSQL look up each key, instead of reading all waiting commands.
    is_deadline_or_task = sa.exists(select_deadline_or_task.correlate(inbox).offset(0))
    status = sa.case(
        (HAS_ENDED, inbox.c.status),
        (_IS_UNTRIED_FOLLOW_UP_CONDITION, SCHEDULED),
        (is_deadline_or_task, SCHEDULED),
        else_=inbox.c.status,
    )
    return TimeSeries(inbox.c.recorded_at, status.label("status"))
