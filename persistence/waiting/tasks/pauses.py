"""The periods in which an operator has paused a type of task. Each may raise `PersistenceError`.

A pause changes no task. Ended ones are kept, because their time does not count against `retry_for`.
"""

from collections.abc import Iterable
from datetime import datetime, timedelta
from typing import NamedTuple

import sqlalchemy as sa
from sqlalchemy.dialects import postgresql, sqlite

from persistence.engine.database import Database, Transaction
from persistence.tables import retries, task_pauses

_Text = str | sa.BindParameter[str]

_IS_OPEN = task_pauses.c.resumed_at.is_(None)
# The condition that a waiting command is a task of a paused type.
IS_PAUSED_TASK = sa.tuple_(retries.c.component, retries.c.task_type).in_(
    sa.select(task_pauses.c.component, task_pauses.c.type).where(_IS_OPEN)
)


class TaskPause(NamedTuple):
    """One period. `resumed_at` is None while it lasts."""

    paused_at: datetime
    resumed_at: datetime | None


def is_type_paused(component_name: _Text, task_type: _Text) -> sa.ColumnElement[bool]:
    """Build the condition that one type is paused. The database checks it once for a statement."""
    return sa.exists().where(_is_of_type(component_name, task_type), _IS_OPEN)


def pause_type(database: Database, component_name: str, task_type: str) -> bool:
    """Stop the claims of a type of task. Return False if it is paused already."""
    dialect = postgresql if database.is_postgresql else sqlite
    row = {"component": component_name, "type": task_type, "paused_at": database.now()}
    return bool(database.write(dialect.insert(task_pauses).values(row).on_conflict_do_nothing()))


def resume_type(database: Database, component_name: str, task_type: str) -> bool:
    """Allow the claims of a type of task again. Return False if it is not paused."""
    update = task_pauses.update().where(_is_of_type(component_name, task_type), _IS_OPEN)
    return bool(database.write(update.values(resumed_at=database.now())))


def read_paused_types(database: Database, component_name: str) -> dict[str, datetime]:
    """Return the types that are paused, each with the start of its pause."""
    query = sa.select(task_pauses.c.type, task_pauses.c.paused_at)
    query = query.where(task_pauses.c.component == component_name, _IS_OPEN)
    rows = database.read_without_transaction(query)
    return {row.type: row.paused_at for row in rows}


def read_pauses(
    source: Database | Transaction, component_name: str, task_type: str
) -> list[TaskPause]:
    """Return all pauses of one type."""
    query = sa.select(task_pauses.c.paused_at, task_pauses.c.resumed_at)
    rows = source.read(query.where(_is_of_type(component_name, task_type)), {})
    return [TaskPause(*row) for row in rows]


def paused_time(pauses: Iterable[TaskPause], since: datetime, now: datetime) -> timedelta:
    """Return how much of the time between `since` and `now` lies in these pauses."""
    overlaps = (min(end or now, now) - max(start, since) for start, end in pauses)
    return sum((overlap for overlap in overlaps if overlap > timedelta(0)), timedelta(0))


def _is_of_type(component_name: _Text, task_type: _Text) -> sa.ColumnElement[bool]:
    return (task_pauses.c.component == component_name) & (task_pauses.c.type == task_type)
