"""Finds waiting commands without reading all that are planned, of which there may be millions.

Each row is either undated, or in one *agenda*: the deadlines, or the tasks, of one type. An index
has each agenda in the order of its times. Counts, groups and searches examine the rows that are
due, blocked or tried, and the next `MAX_EXAMINED_PLANNED` others. The rest of an agenda is only
planned, and its size is estimated from a sample.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from typing import Any, NamedTuple

import sqlalchemy as sa

from persistence.columns import Timestamp
from persistence.engine import queries
from persistence.engine.database import Database
from persistence.engine.paging import IDS_PER_PAGE
from persistence.engine.queries import limit_hidden_from_planner
from persistence.tables import ROWS_PER_SAMPLED_ROW, retries
from persistence.waiting.encoding import (
    DEADLINE_TYPE,
    IS_DEADLINE,
    IS_SAMPLED,
    IS_TASK,
    IS_TRIED_TASK,
    IS_UNDATED,
    NEVER_DUE_TIMESTAMP,
    NEXT_TIME,
)
from persistence.waiting.kinds import Reason
from persistence.waiting.reports.states import WaitState, state_at

MAX_EXAMINED_PLANNED = 5000  # of each type

Condition = sa.ColumnElement[bool]


class Part(NamedTuple):
    """Rows of one component that one index finds.

    Attributes:
        condition: Selects the rows. Add others by `where`.
        time: The expression for their due time.
        weight: The number of rows that each one stands for. Only a sample has more than 1.
        limit: If given, no more rows are counted.
        order: Decides which rows these are.
    """

    condition: Condition
    time: sa.ColumnElement[Any]
    weight: int = 1
    limit: sa.ColumnElement[int] | int | None = None
    order: sa.ColumnElement[Any] | None = None

    def where(self, *conditions: Condition) -> Part:
        """Keep the rows that meet these conditions too. The part is still read by its own index."""
        if not conditions:
            return self
        # No planner looks into `IS TRUE`, so it cannot choose another index for these.
        return self._replace(condition=self.condition & sa.and_(*conditions).is_(sa.true()))

    def capped(self) -> Part:
        """Keep as many of its rows as a count of the backlog may read."""
        return self._replace(limit=queries.MAX_COUNTED_ROWS)

    def earliest(self, row_count: int) -> Part:
        """Keep so many of its rows, by their due time."""
        limit = sa.select(sa.literal(row_count)).scalar_subquery()  # hidden from the planner
        return self._replace(limit=limit, order=self.time)

    def select(self, *columns: Any) -> sa.Subquery:
        """Build a subquery for these columns of its rows."""
        query = sa.select(*columns).where(self.condition).order_by(self.order).limit(self.limit)
        # The offset keeps the database from computing the columns again for each use.
        return query.offset(0).subquery()


def undated_part(component_name: str) -> Part:
    """Return the commands that wait for a lock, for their turn or for another attempt."""
    return Part(_is_own(component_name) & IS_UNDATED, retries.c.due_at)


def due_deadlines_part(component_name: str, now: datetime) -> Part:
    """Return the deadlines of all types whose time has come, by the index of due times."""
    is_due = (retries.c.due_at <= now) & (retries.c.reason == Reason.DATE)
    return Part(_is_own(component_name) & is_due, retries.c.due_at)


def part_of_rows(component_name: str, has_listed_id: Condition) -> Part:
    """Return the rows that a condition on their ids selects."""
    return Part(has_listed_id, NEXT_TIME).where(_is_own(component_name))


def is_among_newest() -> Condition:
    """Build the condition that a row is among the `MAX_EXAMINED_PLANNED` that were stored last."""
    newest = retries.alias("newest")
    ids = sa.select(newest.c.id).order_by(newest.c.id.desc()).limit(MAX_EXAMINED_PLANNED).subquery()
    lowest_id = sa.select(sa.func.min(ids.c.id)).scalar_subquery()
    highest_id = sa.select(sa.func.max(newest.c.id)).scalar_subquery()
    # With both bounds, the planner expects few rows.
    return retries.c.id.between(lowest_id, highest_id)


def newest_part(component_name: str) -> Part:
    """Return the component's rows among those that were stored last."""
    return part_of_rows(component_name, is_among_newest())


class _AgendaIndex(NamedTuple):
    condition: Condition
    type: sa.ColumnElement[str]
    time: sa.Column[Any]


_INDEX_BY_REASON = {
    Reason.DATE: _AgendaIndex(IS_DEADLINE, DEADLINE_TYPE, retries.c.due_at),
    Reason.TASK: _AgendaIndex(IS_TASK, retries.c.task_type, retries.c.task_due_at),
}


@dataclass(frozen=True)
class Agenda:
    """The deadlines, or the tasks, of one type, as they are at the time `now`.

    Attributes that query the database may raise `PersistenceError`.
    """

    database: Database
    component_name: str
    reason: Reason
    type: str
    now: datetime

    @property
    def whole(self) -> Part:
        """All its rows. Read them in the order of time and id, and with a limit."""
        index = _INDEX_BY_REASON[self.reason]
        is_member = index.condition & (index.type == self.type)
        return Part(_is_own(self.component_name) & is_member, index.time)

    @property
    def due(self) -> Part:
        """The rows whose time has come."""
        return self._range(self.whole.time <= self.now)

    @property
    def not_due(self) -> Part:
        """The rows whose time is still to come. Read them like `whole`."""
        return self._range(self.whole.time > self.now, self._has_time)

    @property
    def blocked(self) -> Part:
        """The tasks that have no time, because they wait for an earlier one of their key."""
        return self._range(self._is_blocked)

    @property
    def is_long(self) -> bool:
        """Whether it has more planned rows than are examined."""
        return self._first_unexamined is not None

    @property
    def examined(self) -> list[Part]:
        """All rows but the rest."""
        blocked = [self.blocked] if self.reason is Reason.TASK else []
        return self._examined_among() + blocked

    @property
    def searched(self) -> list[Part]:
        """The rows for a text search: the examined rows, but only the oldest blocked tasks."""
        if self._first_unsearched is None:
            return self.examined
        blocked = self._range(self._is_blocked, self._position < self._first_unsearched)
        return [*self._examined_among(), blocked]

    @property
    def has_unsearched(self) -> bool:
        """Whether it has rows that are not `searched`."""
        return self.is_long or self._first_unsearched is not None

    @property
    def upcoming(self) -> list[Part]:
        """The examined rows that are neither due nor blocked."""
        return self._examined_among(self.whole.time > self.now)

    @property
    def sample(self) -> list[Part]:
        """The rows that stand for the rest; no part if there is none."""
        if not self.is_long:
            return []
        sample = Part(IS_SAMPLED, self.whole.time, weight=ROWS_PER_SAMPLED_ROW)
        return [sample.where(self.is_in_rest)]

    @property
    def is_in_rest(self) -> Condition:
        """The condition that a row is planned and not examined. Only a long agenda has it."""
        is_planned = state_at(self.now) == WaitState.PLANNED
        return self.whole.condition & self._is_beyond_examined & ~IS_TRIED_TASK & is_planned

    def read_rest(self, *columns: Any) -> Iterator[Any]:
        """Yield the id and these columns of each row that is not examined, in pages."""
        time = self.whole.time
        start = self._first_unexamined
        while start is not None:
            rest = self._range(self._position >= start, self._has_time).where(self.is_in_rest)
            query = sa.select(time, retries.c.id, *columns).where(rest.condition)
            query = query.order_by(time, retries.c.id).limit(limit_hidden_from_planner("limit"))
            rows = self.database.read_by_index(query, {"limit": IDS_PER_PAGE + 1})
            yield from rows[:IDS_PER_PAGE]
            start = self._position_of(rows[-1]) if len(rows) > IDS_PER_PAGE else None

    def _examined_among(self, *bounds: Condition) -> list[Part]:
        if not self.is_long:
            return [self._range(*bounds, self._has_time)]
        parts = [self._range(*bounds, self._position < self._first_unexamined)]
        if self.reason is Reason.TASK:
            # A task that runs or is retried may have a later time than many planned ones.
            tried = Part(IS_TRIED_TASK, self.whole.time)
            parts.append(
                tried.where(self.whole.condition, self._is_beyond_examined, self._has_time)
            )
        return parts

    def _range(self, *bounds: Condition) -> Part:
        return self.whole._replace(condition=sa.and_(self.whole.condition, *bounds))

    @property
    def _has_time(self) -> Condition:
        return self.whole.time < NEVER_DUE_TIMESTAMP

    @property
    def _is_blocked(self) -> Condition:
        return self.whole.time >= NEVER_DUE_TIMESTAMP

    @property
    def _position(self) -> sa.Tuple:
        return sa.tuple_(self.whole.time, retries.c.id)

    @property
    def _is_beyond_examined(self) -> Condition:
        return self._position >= self._first_unexamined

    @cached_property
    def _first_unexamined(self) -> sa.Tuple | None:
        return self._position_after_limit(self.not_due.where(~IS_TRIED_TASK))

    @cached_property
    def _first_unsearched(self) -> sa.Tuple | None:
        return self._position_after_limit(self.blocked) if self.reason is Reason.TASK else None

    def _position_after_limit(self, part: Part) -> sa.Tuple | None:
        time = self.whole.time
        query = sa.select(time, retries.c.id).where(part.condition).order_by(time, retries.c.id)
        query = query.offset(MAX_EXAMINED_PLANNED).limit(limit_hidden_from_planner("limit"))
        rows = self.database.read_by_index(query, {"limit": 1})
        return self._position_of(rows[0]) if rows else None

    def _position_of(self, row: Any) -> sa.Tuple:
        time, row_id = row[:2]
        return sa.tuple_(sa.literal(time, Timestamp), sa.literal(row_id, sa.BigInteger))


def read_agendas(
    database: Database, component_name: str, reason: Reason, now: datetime
) -> Iterator[Agenda]:
    """Yield the agenda of each type that has deadlines (`Reason.DATE`) or tasks, sorted by type."""
    index = _INDEX_BY_REASON[reason]
    select_first = sa.select(index.type).where(_is_own(component_name), index.condition)
    select_first = select_first.order_by(index.type).limit(limit_hidden_from_planner("limit"))
    query = select_first
    while rows := database.read_by_index(query, {"limit": 1}):
        ((message_type,),) = rows
        yield Agenda(database, component_name, reason, message_type, now)
        query = select_first.where(index.type > message_type)


def _is_own(component_name: str) -> Condition:
    return retries.c.component == component_name
