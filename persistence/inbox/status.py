"""The figures of the inbox: its time span, the progress of commands, and their recent results."""

from collections.abc import Sequence
from datetime import datetime
from typing import Any
from uuid import UUID

import sqlalchemy as sa

from domain.ids import derive_command_id
from persistence.engine.database import Database
from persistence.engine.queries import TimeSeries, select_filtered_by_component, select_in_one_row
from persistence.inbox.results import APPLIED, RETRYING
from persistence.tables import inbox

SCHEDULED = "scheduled"  # replaces the status `retrying` of a task, or of a deadline
# Derived command ids end with a marker. It spares the look-up for deadlines, which can be many.
_DERIVED_ID_ENDING = derive_command_id().hex[-8:]
_IS_UNTRIED_FOLLOW_UP_CONDITION = (inbox.c.attempt == 1) & sa.cast(
    inbox.c.command_id, sa.Text
).endswith(_DERIVED_ID_ENDING)

_HAS_ENDED = inbox.c.status != RETRYING
_select_first_time = select_filtered_by_component(inbox, sa.func.min(inbox.c.recorded_at))
_select_last_time = select_filtered_by_component(inbox, sa.func.max(inbox.c.recorded_at))
_SELECT_TIME_SPAN = select_in_one_row(_select_first_time.where(_HAS_ENDED), _select_last_time)


def read_inbox_time_span(
    database: Database, component_name: str
) -> tuple[datetime | None, datetime | None]:
    """Return when the oldest ended command, and the newest of all, were recorded."""
    ((oldest, newest),) = database.read(_SELECT_TIME_SPAN, {"component": component_name})
    return oldest, newest


def read_last_applied_at(database: Database, component_name: str) -> datetime | None:
    query = _select_last_time.where(inbox.c.status == APPLIED)
    applied_at: datetime | None = database.read(query, {"component": component_name})[0][0]
    return applied_at


def ended_ids_among(
    database: Database, component_name: str, command_ids: Sequence[UUID]
) -> list[UUID]:
    query = select_filtered_by_component(inbox, inbox.c.command_id).where(
        inbox.c.command_id.in_(command_ids), _HAS_ENDED
    )
    return [row.command_id for row in database.read(query, {"component": component_name})]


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
