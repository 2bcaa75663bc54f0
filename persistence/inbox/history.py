"""Reads the inbox as a history: the commands of one aggregate, and those of a period."""

from collections.abc import Iterator, Sequence
from datetime import UTC, datetime
from typing import Any, NamedTuple
from uuid import UUID

import sqlalchemy as sa

from persistence.columns import Timestamp
from persistence.engine.database import Database
from persistence.engine.marks import EARLIEST_TIME
from persistence.engine.paging import IDS_PER_PAGE, without_index
from persistence.engine.queries import select_filtered_by_component
from persistence.inbox.encoding import Subject
from persistence.inbox.reader import (
    SELECT_INBOX_ENTRIES,
    HistoryRow,
    decode_history_row,
    version_in_outcome,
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


class Position(NamedTuple):
    """The place of a command in a history. Positions compare from the oldest to the newest.

    Attributes:
        at: When the command was recorded. The commands of a batch share this time.
        rank: Orders those of a batch by the version of their aggregate. It is 0 while one waits.
        command_id: Orders the rest.
    """

    at: datetime
    rank: int
    command_id: UUID


FIRST_POSITION = Position(EARLIEST_TIME, 0, UUID(int=0))
LAST_POSITION = Position(datetime(9999, 1, 1, tzinfo=UTC), 0, UUID(int=0))

# A rejection has the version that it has found, so it follows the command that made this version.
_RANK = 2 * sa.cast(version_in_outcome(inbox.c.outcome), sa.BigInteger) + sa.case(
    (inbox.c.status.in_([FAILED, REJECTED]), 1), else_=0
)


class _Source(NamedTuple):
    """Those rows of a table with subjects that meet a condition, with the rank of each."""

    table: sa.Table
    rank: sa.ColumnElement[Any]
    condition: sa.ColumnElement[bool]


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

    def subjects_of(self, command_ids: Sequence[UUID]) -> dict[UUID, Subject]:
        """Return the aggregate of each of these commands that has one."""
        columns = inbox.c["command_id", "subject_type", "subject_id"]
        rows = self._database.read_by_index(self._select(command_ids).with_only_columns(*columns))
        return {
            row.command_id: Subject(row.subject_type, row.subject_id)
            for row in rows
            if row.subject_id is not None
        }

    def ended_commands(self, subject: Subject, limit: int) -> list[HistoryRow]:
        """Return an aggregate's latest ended commands, the newest first, without forgotten ones."""
        return self.rows_at(self.ended_until(subject, LAST_POSITION, limit))

    def rows_at(self, positions: Sequence[Position]) -> list[HistoryRow]:
        """Return the commands that have these positions, in the given order."""
        command_ids = [position.command_id for position in positions]
        rows = {row.id: row for row in self.find(command_ids)}
        return [rows[command_id] for command_id in command_ids if command_id in rows]

    def position_of(self, command_id: UUID) -> Position | None:
        """Return the position of a command in the history of its own aggregate."""
        columns = inbox.c.recorded_at, _RANK, inbox.c.command_id
        rows = self._database.read_by_index(self._select([command_id]).with_only_columns(*columns))
        return Position(*rows[0]) if rows else None

    def ended_until(self, subject: Subject, last: Position, limit: int) -> list[Position]:
        """Return the positions of ended commands from `last` backwards, the newest first."""
        positions = {
            position
            for source in self._sources_of_ended()
            for position in self._read_backwards(source, subject, EARLIEST_TIME, last, limit)
        }
        return sorted(positions, reverse=True)[:limit]

    def ended_after(self, subject: Subject, start: Position, limit: int) -> list[Position]:
        """Return the positions of the ended commands that follow `start`, the oldest first."""
        positions = {
            position
            for source in self._sources_of_ended()
            for position in self._read_forwards(source, subject, start, limit)
        }
        return sorted(positions)[:limit]

    def waiting_between(
        self, subject: Subject, since: datetime, last: Position, limit: int
    ) -> list[Position]:
        """Return the positions of waiting commands from `last` back to a time, the newest first."""
        source = _Source(inbox, _RANK, without_index(inbox.c.status) == RETRYING)
        positions = self._read_backwards(source, subject, since, last, limit)
        return sorted(positions, reverse=True)[:limit]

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

    def _sources_of_ended(self) -> list[_Source]:
        has_outcome = inbox.c.outcome.is_not(sa.null())
        select_rank = sa.select(_RANK).where(
            inbox.c.component == self._component_name,
            inbox.c.command_id == further_subjects.c.command_id,
            has_outcome,
        )
        further_rank = select_rank.correlate(further_subjects).scalar_subquery()
        return [
            _Source(inbox, _RANK, has_outcome),
            _Source(further_subjects, further_rank, further_rank.is_not(None)),
        ]

    def _read_backwards(
        self, source: _Source, subject: Subject, since: datetime, last: Position, limit: int
    ) -> list[Position]:
        """Return `limit` positions up to `last`, and the rest of the oldest one's batch."""
        time = source.table.c.recorded_at
        earlier = self._select_times(source, subject, since, last.at).where(time != last.at)
        # Only the index of subjects has this order.
        earlier = earlier.order_by(source.table.c.subject_type.desc(), time.desc())
        oldest = self._database.read_by_index(earlier.offset(limit - 1).limit(1))
        since = oldest[0].recorded_at if oldest else since
        positions = self._read_positions(source, subject, since, last.at)
        return [position for position in positions if position <= last]

    def _read_forwards(
        self, source: _Source, subject: Subject, start: Position, limit: int
    ) -> list[Position]:
        """Return `limit` positions after `start`, and the rest of the newest one's batch."""
        time = source.table.c.recorded_at
        later = self._select_times(source, subject, start.at, LAST_POSITION.at)
        later = later.where(time != start.at).order_by(source.table.c.subject_type, time)
        newest = self._database.read_by_index(later.offset(limit - 1).limit(1))
        until = newest[0].recorded_at if newest else LAST_POSITION.at
        positions = self._read_positions(source, subject, start.at, until)
        return [position for position in positions if position > start]

    def _read_positions(
        self, source: _Source, subject: Subject, since: datetime, until: datetime
    ) -> list[Position]:
        query = self._select_times(source, subject, since, until)
        query = query.add_columns(source.rank, source.table.c.command_id)
        return [Position(*row) for row in self._database.read_by_index(query)]

    def _select_times(
        self, source: _Source, subject: Subject, since: datetime, until: datetime
    ) -> sa.Select[Any]:
        columns = source.table.c
        # With `subject_type = …` and an aggregate that has many rows, PostgreSQL might take the
        # index of all times. Only the index of subjects can search for this pair.
        type_and_time = sa.tuple_(columns.subject_type, columns.recorded_at)
        return sa.select(columns.recorded_at).where(
            columns.subject_id == subject.id,
            type_and_time >= sa.tuple_(sa.literal(subject.type), sa.literal(since, Timestamp)),
            type_and_time <= sa.tuple_(sa.literal(subject.type), sa.literal(until, Timestamp)),
            without_index(columns.component) == self._component_name,
            source.condition,
        )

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
