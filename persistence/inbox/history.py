"""Reads the inbox as a history: the commands of one aggregate, and those of a period."""

from collections.abc import Iterator, Sequence
from datetime import datetime
from typing import Any
from uuid import UUID

import sqlalchemy as sa

from persistence.columns import Timestamp
from persistence.engine.database import Database
from persistence.engine.paging import IDS_PER_PAGE, without_index
from persistence.engine.queries import select_filtered_by_component
from persistence.inbox.encoding import Subject
from persistence.inbox.reader import (
    SELECT_INBOX_ENTRIES,
    HistoryRow,
    decode_history_row,
    select_newest_first,
)
from persistence.inbox.results import APPLIED, FAILED, REJECTED, RETRYING
from persistence.inbox.store import IS_LISTED_ENTRY
from persistence.tables import ENDED_COMMAND_SQL, UNTYPED_COMMAND_SQL, further_subjects, inbox

OUTCOMES_PER_QUERY = 200  # each may be megabytes large

# The offset keeps PostgreSQL from seeking the minimum in the index of all times.
_listed_times = sa.select(inbox.c.recorded_at).where(IS_LISTED_ENTRY).offset(0).subquery()
# When the first and the last of the commands `ids` were recorded.
SELECT_PERIOD_OF_COMMANDS = sa.select(
    sa.func.min(_listed_times.c.recorded_at), sa.func.max(_listed_times.c.recorded_at)
)


class HistoryReader:
    """Reads the history of one component by indexes. Methods may raise `PersistenceError`."""

    def __init__(self, database: Database, component_name: str) -> None:
        self._database = database
        self._component_name = component_name

    def find(self, command_ids: Sequence[UUID]) -> list[HistoryRow]:
        """Return those of these commands that the inbox has, in no special order."""
        rows: list[HistoryRow] = []
        for start in range(0, len(command_ids), OUTCOMES_PER_QUERY):
            rows += self._fetch(self._select(command_ids[start : start + OUTCOMES_PER_QUERY]))
        return rows

    def ended_commands(self, subject: Subject, limit: int) -> list[HistoryRow]:
        """Return an aggregate's latest ended commands, the newest first, without forgotten ones."""
        has_outcome = inbox.c.outcome.is_not(sa.null())
        command_ids = [
            *self._latest_ids(inbox, subject, limit, has_outcome),
            *self._latest_ids(further_subjects, subject, limit),
        ]
        entries = self._select(command_ids).where(has_outcome).subquery()
        return self._fetch(select_newest_first(entries).limit(limit))

    def waiting_ids(self, subject: Subject, limit: int) -> tuple[list[UUID], bool]:
        """Return the waiting ids of an aggregate's latest `limit` rows, and whether it has more."""
        query = self._select_latest(inbox, subject).add_columns(inbox.c.status)
        rows = self._database.read_by_index(query.limit(limit + 1))
        return [row.command_id for row in rows[:limit] if row.status == RETRYING], len(rows) > limit

    def last_time_without_subjects(self) -> datetime | None:
        """Return the time of the latest row without a subject, which no history can find."""
        # Only the index of such rows has this order.
        order = inbox.c.component.desc(), inbox.c.recorded_at.desc()
        query = sa.select(inbox.c.recorded_at).order_by(*order).limit(1)
        query = query.where(
            inbox.c.component.between(self._component_name, self._component_name),
            sa.literal_column(f"({UNTYPED_COMMAND_SQL})"),
        )
        rows = self._database.read_by_index(query)
        return rows[0].recorded_at if rows else None

    def applied_between(self, since: datetime, until: datetime) -> Iterator[HistoryRow]:
        """Yield the commands that were applied in a period, with both ends, the oldest first."""
        for command_ids in self._page_applied_ids(since, until):
            for start in range(0, len(command_ids), OUTCOMES_PER_QUERY):
                entries = self._select(command_ids[start : start + OUTCOMES_PER_QUERY]).subquery()
                yield from self._fetch(sa.select(entries).order_by(entries.c.recorded_at))

    def _page_applied_ids(self, since: datetime, until: datetime) -> Iterator[list[UUID]]:
        time = inbox.c.recorded_at
        ended = sa.select(inbox.c.command_id, time, inbox.c.status).where(
            inbox.c.component == self._component_name, sa.literal_column(f"({ENDED_COMMAND_SQL})")
        )
        query = ended.where(time.between(since, until))
        while rows := self._database.read_by_index(query.order_by(time).limit(IDS_PER_PAGE)):
            # The commands of a batch share their time, so a page may end among them.
            last_time = rows[-1].recorded_at
            earlier = [row for row in rows if row.recorded_at != last_time]
            last = self._database.read_by_index(ended.where(time == last_time))
            yield [row.command_id for row in (*earlier, *last) if row.status == APPLIED]
            query = ended.where(time > last_time, time <= until)

    def _latest_ids(
        self, table: sa.Table, subject: Subject, limit: int, *conditions: sa.ColumnElement[bool]
    ) -> list[UUID]:
        """Return the latest `limit` commands of a subject, and the rest of the oldest's batch."""
        query = self._select_latest(table, subject).where(*conditions)
        rows = self._database.read_by_index(query.limit(limit))
        if len(rows) == limit:
            last_time = sa.literal(rows[-1].recorded_at, Timestamp)
            rows = self._database.read_by_index(query.where(table.c.recorded_at >= last_time))
        return [row.command_id for row in rows]

    def _select_latest(self, table: sa.Table, subject: Subject) -> sa.Select[Any]:
        # With `subject_type = …` and an aggregate that has many rows, PostgreSQL might take the
        # index of all times. Only the index of subjects has this order.
        query = sa.select(table.c.command_id, table.c.recorded_at).where(
            table.c.subject_id == subject.id,
            table.c.subject_type >= subject.type,
            table.c.subject_type <= subject.type,
            without_index(table.c.component) == self._component_name,
        )
        return query.order_by(table.c.subject_type.desc(), table.c.recorded_at.desc())

    def _select(self, command_ids: Sequence[UUID]) -> sa.Select[Any]:
        is_listed = IS_LISTED_ENTRY.params(component=self._component_name, ids=command_ids)
        # The offset keeps the order of an outer query from choosing the index.
        return SELECT_INBOX_ENTRIES.where(is_listed).offset(0)

    def _fetch(self, query: sa.Select[Any]) -> list[HistoryRow]:
        return [decode_history_row(row) for row in self._database.read_by_index(query)]


def select_subject_of_unapplied(
    command_id: sa.ColumnElement[Any], aggregate_type: str
) -> sa.Select[Any]:
    """Build the subquery for the aggregate id of a failed or rejected command of this kind."""
    return select_filtered_by_component(inbox, inbox.c.subject_id).where(
        inbox.c.command_id == command_id,
        # With outdated statistics, PostgreSQL would scan a partial index for each command.
        without_index(inbox.c.status).in_([FAILED, REJECTED]),
        without_index(inbox.c.subject_type) == aggregate_type,
    )
