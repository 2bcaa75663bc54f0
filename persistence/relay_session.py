"""The relay's database session: it holds the relay's lock, reads the outbox, and purges."""

from collections.abc import Collection, Iterable, Sequence
from datetime import UTC, datetime, timedelta
from functools import partial
from math import inf
from time import monotonic
from typing import Any
from uuid import UUID

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.marks import SELECT_OPEN_WRITERS, LowWaterMark, ScanStart
from persistence.engine.own_schema import qualify
from persistence.engine.process_locks import LockSession
from persistence.engine.purge_rules import PurgeRule
from persistence.inbox.history import SELECT_PERIOD_OF_COMMANDS
from persistence.inbox.purge import (
    INBOX_PURGE_RULE,
    MAX_CLOCK_DIFFERENCE,
    SELECT_INBOX_TIME_SPAN,
    WrongClockSuspicion,
)
from persistence.operations.states import OPERATION_ABANDONED_AFTER
from persistence.outbox import publications, routes
from persistence.outbox.publications import Obstacle, PublicationRow
from persistence.outbox.store import (
    DELETE_OUTBOX_ROWS_BY_ID,
    MESSAGE_KIND_EVENT,
    SELECT_LOWEST_OUTBOX_ID,
    SELECT_OLDEST_OUTBOX_ROWS_BY_KIND,
    OutboxRow,
    check_all_deleted,
    relay_lock_and_channel_name,
)
from persistence.stored_messages import OutgoingMessage

# The lock counts as held for so long after the start of a query that has succeeded.
LOCK_PROOF_SECONDS = 1.0
MANDATORY_PAGE_SIZE = 500


class RelaySession(LockSession):
    """The connection that holds the relay's lock. If it is lost, another relay may take over."""

    def __init__(self, database: Database, component_name: str) -> None:
        super().__init__(database, relay_lock_and_channel_name(component_name))
        self._component_name = component_name
        self._exchange_missing_at: datetime | None = None
        self._outbox_marks = {
            kind: self._create_mark("outbox") for kind in SELECT_OLDEST_OUTBOX_ROWS_BY_KIND
        }
        self._publication_marks: dict[str, LowWaterMark] = {}
        self._last_query_began_at = -inf
        # The position of the oldest row that is left in each table.
        self._purge_marks: dict[PurgeRule, ScanStart[Any]] = {
            INBOX_PURGE_RULE: ScanStart(INBOX_PURGE_RULE.initial_mark)
        }

    def _configure_session(self) -> None:
        super()._configure_session()
        # A delete need not wait for the disk. If a crash of the server undoes it, the rows are
        # published once more, which is allowed after a failure.
        self._connection.execute(sa.text("SET synchronous_commit = off"))
        self.listen(relay_lock_and_channel_name(self._component_name))

    def take_notified_kinds(self) -> set[str]:
        """Return the outbox message kinds that NOTIFY has named since the last call."""
        return {kind for payload in self.notifications() for kind in payload.split()}

    def read_oldest(self, limit: int, kind: str = MESSAGE_KIND_EVENT) -> Sequence[OutboxRow]:
        """Read the outbox's oldest events or replies: up to `limit`, and about `MAX_PAGE_BYTES`."""
        query = SELECT_OLDEST_OUTBOX_ROWS_BY_KIND[kind]
        rows = self._outbox_marks[kind].read_and_advance(
            lambda mark: self._query(query, limit=limit, mark=mark)
        )
        if rows:
            self._exchange_missing_at = rows[0].exchange_missing_at
        return [OutboxRow(row[0], row[1], row[2], OutgoingMessage._make(row[3:-1])) for row in rows]

    def _query(self, query: sa.Executable, **values: object) -> Sequence[Any]:
        parameters = {"component": self._component_name, **values}
        self._last_query_began_at = monotonic()
        with self._translating_errors():
            return self._connection.execute(query, parameters).all()

    def _change(self, statement: sa.Executable, **values: object) -> int:
        self._last_query_began_at = monotonic()
        with self._translating_errors():
            return self._connection.execute(statement, values).rowcount

    def _create_mark(self, table: str) -> LowWaterMark:
        return LowWaterMark(partial(self._find_uncommitted_writers, table))

    def _find_uncommitted_writers(self, table: str) -> set[str]:
        """Return the ids of the open transactions that have written to a table."""
        if not self._database.is_postgresql:
            return set()  # SQLite has one writer at a time, so ids are committed in order.
        name = qualify(table, self._connection.dialect)
        return {writer for (writer,) in self._query(SELECT_OPEN_WRITERS, table=name)}

    def lowest_outbox_id(self) -> int | None:
        """Return the lowest id of the component's outbox rows, or None if there are none."""
        lowest: int | None = self._query(SELECT_LOWEST_OUTBOX_ID)[0][0]
        return lowest

    def delete_outbox(self, ids: Iterable[int]) -> None:
        """Delete outbox rows that have been published.

        Raises:
            StatementRefused: A row was not deleted, and would be published again and again.
        """
        ids = list(ids)
        with self._translating_errors():
            result = self._connection.execute(DELETE_OUTBOX_ROWS_BY_ID, {"ids": ids})
            check_all_deleted(ids, result.rowcount)

    def read_publications(self, exchange: str, limit: int) -> list[PublicationRow]:
        """Read an exchange's oldest publications: up to `limit`, and about `MAX_PAGE_BYTES`."""
        if exchange not in self._publication_marks:
            self._publication_marks[exchange] = self._create_mark("outbox_publications")
        page = self._publication_marks[exchange].read_and_advance(
            lambda mark: self._query(
                publications.SELECT_PAGE, name=exchange, mark=mark, limit=limit
            )
        )
        return publications.to_publication_rows(page)

    def read_publications_of_others(
        self, exchange: str, limit: int, known_ids: Collection[str]
    ) -> list[PublicationRow]:
        """After `read_publications`, do the same for the aggregates that have other ids."""
        mark = self._publication_marks[exchange].value
        values = {"name": exchange, "mark": mark, "limit": limit, "known_ids": list(known_ids)}
        page = self._query(publications.SELECT_PAGE_OF_OTHERS, **values)
        return publications.to_publication_rows(page)

    def delete_publications(self, ids: Sequence[int]) -> None:
        """Delete publications that have been sent. An operator may have set some aside meanwhile.

        Raises:
            StatementRefused: A row was not deleted, and would be published again and again.
        """
        is_postgresql = self._database.is_postgresql
        statement = publications.DELETE_DURABLY if is_postgresql else publications.DELETE_BY_IDS
        if self._change(statement, ids=ids) < len(ids):
            publications.refuse_undeleted(self._query(publications.SELECT_BY_IDS, ids=ids))

    def record_obstacle(self, exchange: str, obstacle: Obstacle) -> None:
        """Note in an exchange's oldest publication why it cannot be sent."""
        first = {"own": self._component_name, "name": exchange, "mark": 0}
        self._change(publications.UPDATE_OBSTACLE, **first, new=obstacle.value)

    def was_exchange_missing(self, exchange: str) -> bool:
        """Tell whether a relay has found an exchange missing, and has sent nothing there since."""
        first = {"own": self._component_name, "name": exchange, "mark": 0}
        rows = self._query(publications.SELECT_OBSTACLE, **first)
        return any(row.obstacle == Obstacle.MISSING for row in rows)

    def make_mandatory(self, exchange: str, above_id: int) -> int | None:
        """Make a page of an exchange's publications mandatory, except for delayed ones.

        Return the id above which the next page begins, or None after the last page.
        """
        page = {"own": self._component_name, "name": exchange, "mark": above_id}
        rows = self._query(publications.SELECT_OPTIONAL, **page, limit=MANDATORY_PAGE_SIZE)
        if ids := publications.ids_that_need_queue(exchange, rows):
            self._change(publications.MAKE_MANDATORY, ids=ids)
        return rows[-1].id if len(rows) == MANDATORY_PAGE_SIZE else None

    def prove_lock(self) -> bool:
        """Tell whether this session has held the lock within the last second; query if need be.

        A process that was paused may have lost it, even if it has only now read a query's answer.
        """
        if not self._is_lock_proven:
            self._last_query_began_at = monotonic()
            self.keep_alive()
        return self._is_lock_proven

    @property
    def _is_lock_proven(self) -> bool:
        return monotonic() - self._last_query_began_at <= LOCK_PROOF_SECONDS

    def seconds_since_exchange_was_missing(self) -> float | None:
        """Return how long ago a process has last found the event exchange missing, if ever.

        This makes no query: the answer has come with the latest rows of `read_oldest`.
        """
        missing_at = self._exchange_missing_at
        return (self._database.now() - missing_at).total_seconds() if missing_at else None

    def record_routed(self, event_type: str) -> None:
        """Record that the latest event of a type has reached a queue."""
        statement = routes.mark_as_routed(self._database, self._component_name, event_type)
        with self._translating_errors():
            self._connection.execute(statement)

    def record_returned(self, event_type: str, cause_ids: Sequence[UUID]) -> bool:
        """Record returned events, each by its command. Return False if the type has no route."""
        rows = self._query(routes.SELECT_ROUTE, type=event_type)
        if not rows:
            return False
        route = routes.Route(*rows[0])._replace(is_routed=False)
        if cause_ids:
            # An event may have waited in the outbox for long, and `republish` goes by this time.
            ((since, until),) = self._query(SELECT_PERIOD_OF_COMMANDS, ids=cause_ids)
            now = self._database.now()
            route = route.with_returned(len(cause_ids), since or now, until or now)
        with self._translating_errors():
            self._connection.execute(
                routes.upsert_route(self._database, self._component_name, route)
            )
        return True

    def check_clock_before_purge(self, days: float) -> WrongClockSuspicion | None:
        """Return a reason to distrust the clock before purging the inbox, or None.

        With a wrong clock, a purge could delete the whole inbox, and duplicates would no longer be
        detected. The clock is distrusted if the database and this host disagree, or if the purge
        would delete more than half of the time span that the inbox covers.
        """
        expected = self._database.now()
        with self._translating_errors():
            now = self._database.fetch_server_time(self._connection)
        clock_difference = max(abs(now - expected), abs(now - datetime.now(UTC)))
        if clock_difference > MAX_CLOCK_DIFFERENCE:
            return WrongClockSuspicion(
                f"two clocks, ours and the database's, are {clock_difference} apart",
                is_temporary=False,
            )
        since = self._purge_marks[
            INBOX_PURGE_RULE
        ].value  # when the oldest command in the inbox ended
        ((oldest, newest),) = self._query(
            SELECT_INBOX_TIME_SPAN, own=self._component_name, since=since
        )
        middle = None
        if oldest:
            middle = oldest + (newest - oldest) / 2
        if days >= 1 and middle and now - timedelta(days=days) > middle:
            return WrongClockSuspicion(
                f"it is {now} now, and most is older than {days:g} days", is_temporary=True
            )
        return None

    def purge(self, rule: PurgeRule, days: float) -> int:
        """Delete a batch of rows older than `days` from a purge rule's table; return the count."""
        mark = self._purge_marks.setdefault(rule, ScanStart(rule.initial_mark))
        statements = rule.statements
        if self._database.is_postgresql and rule.on_postgresql:
            statements = rule.on_postgresql
        now = self._database.now()
        times = {
            "border": now - timedelta(days=days),
            "lately": now - OPERATION_ABANDONED_AFTER,
        }
        parameters = {"own": self._component_name, "limit": rule.limit, **times}

        def delete(since: Any) -> Sequence[Any]:
            with self._translating_errors():
                for statement in statements:
                    result = self._connection.execute(statement, parameters | {"since": since})
                return result.scalars().all()

        deleted = mark.scan(delete)
        mark.value = max(deleted, default=mark.value)
        return len(deleted)
