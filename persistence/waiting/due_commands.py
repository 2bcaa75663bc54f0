"""The statements by which the scheduler finds and reads the waiting commands that are due."""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Sequence
from datetime import datetime
from functools import cache
from itertools import takewhile
from operator import attrgetter
from typing import Any, NamedTuple
from uuid import UUID

import sqlalchemy as sa

from persistence.columns import Timestamp
from persistence.engine.bulk import update_rows
from persistence.engine.database import Database, Transaction
from persistence.engine.errors import translate_driver_errors
from persistence.engine.queries import (
    ColumnInListCondition,
    limit_hidden_from_planner,
    select_filtered_by_component,
)
from persistence.stored_messages import StoredCommand
from persistence.tables import retries
from persistence.waiting import wait_lists
from persistence.waiting.due_scan import DueScan, Position, SnapshotWatch, starts_at
from persistence.waiting.encoding import (
    LIST_KEY,
    NEVER_DUE_TIMESTAMP,
    WAITING_COMMAND_COLUMNS,
    decode_row,
)
from persistence.waiting.kinds import Dated, Reason, WaitingCommand
from persistence.waiting.wait_lists import (
    NOW_BIND_PARAMETER,
    first_id_subquery,
    select_due_scheduled_ids,
    select_ids_in_wait_list,
)

WAIT_LISTS_PER_STALL_CHECK = 500
# Up to this many due rows of one aggregate are applied without being moved into its line.
MAX_UNPLACED_ROWS = 16
# A due row's message is read with it up to this size. A larger one may not fit into the batch.
MAX_BODY_BYTES_READ_AHEAD = 4096
_LOWEST_UUID = UUID(int=0)


class BatchCandidateRow(NamedTuple):
    """A waiting command that may be put into the next batch, with the size of its body.

    `needs_place` is true if it was scheduled for a date, and must be moved into the line of its
    wait list before it runs. `message` is None if that has not been read.
    """

    row: WaitingCommand
    body_bytes: int
    needs_place: bool = False
    message: StoredCommand | None = None


class DueRowEnqueueResult(NamedTuple):
    """How many due scheduled commands joined their wait lists, and which lists a lock blocked."""

    row_count: int
    blocked_keys: set[UUID]


class DueCommands:
    """Finds and reads a component's due waiting commands. Methods may raise `PersistenceError`."""

    def __init__(self, database: Database, component_name: str) -> None:
        self._database = database
        self._component_name = component_name
        self._scan = DueScan(SnapshotWatch(database))
        self._sweep_start = _LOWEST_UUID

    def continue_places(self) -> None:
        """Make new wait list positions exceed all stored ones, even if this host's clock lags."""
        ((last_place,),) = self._query_outside_transaction(_SELECT_MAX_WAIT_LIST_POSITION)
        self._database.increasing_microseconds(last_place or 0)

    def due_rows(
        self,
        now: datetime,
        limit: int,
        skipped_keys: Collection[UUID] = (),
        skipped_row_ids: Collection[int] = (),
    ) -> list[BatchCandidateRow]:
        """Return the waiting commands that have been due longest, except skipped lists and rows."""
        parameters = {"own": self._component_name, "now": now, "limit": limit}
        parameters |= {"count_up_to": MAX_UNPLACED_ROWS + 1}
        parameters |= {"skipped_keys": list(skipped_keys), "skipped_ids": list(skipped_row_ids)}
        parameters |= self._scan.begin(now).as_parameters()
        results = self._query_outside_transaction(_SELECT_DUE_COMMANDS, **parameters)
        first = Position(results[0].due_at, results[0].id) if results else None
        self._scan.end(first, now, has_skipped_rows=bool(skipped_keys or skipped_row_ids))
        return _decode_due_rows(results)

    def next_due_at(self, after: datetime, until: datetime) -> datetime | None:
        """Return the earliest time in this period at which a waiting command becomes due."""
        ((due_at,),) = self._query_outside_transaction(
            _SELECT_NEXT_DUE_TIME, now=after, until=until
        )
        return due_at  # type: ignore[no-any-return]  # the column's type

    def first_in_lines(
        self, keys: Iterable[UUID], rows_per_list: int, now: datetime
    ) -> dict[UUID, list[BatchCandidateRow]]:
        """Return the first waiting commands of each of these wait lists, in their order."""
        statement = _select_first_rows_of_wait_lists(self._database.is_postgresql)
        parameters = wait_lists.wait_list_query_parameters(self._component_name, keys, now)
        return _group_candidates_by_wait_list(
            self._query_outside_transaction(statement, rows_per_list=rows_per_list, **parameters)
        )

    def messages(self, row_ids: Iterable[int]) -> dict[int, StoredCommand]:
        """Load the body and properties of these waiting commands, by row id, if they exist."""
        results = self._query_outside_transaction(_SELECT_MESSAGES_BY_ID, ids=list(row_ids))
        return {row_id: StoredCommand(body, properties) for row_id, body, properties in results}

    def place_dated_rows(
        self, keys: Collection[UUID], rows_per_list: int, now: datetime
    ) -> DueRowEnqueueResult:
        """Append scheduled commands whose date has come to their aggregates' wait lists.

        Afterwards only the first row of such a list is due. So a long list neither hides other
        lists in the index of due rows, nor is it read again and again while it is blocked.
        """
        parameters = wait_lists.wait_list_query_parameters(self._component_name, keys, now)
        statement = _select_first_due_scheduled_ids(self._database.is_postgresql)
        ids_by_key: dict[UUID, list[int]] = defaultdict(list)
        for row_id, key in self._query_outside_transaction(
            statement, rows_per_list=rows_per_list, **parameters
        ):
            ids_by_key[key].append(row_id)
        if not ids_by_key:
            return DueRowEnqueueResult(0, set())
        all_ids = [row_id for ids in ids_by_key.values() for row_id in ids]
        with translate_driver_errors(), Transaction(self._database) as transaction:
            locked = transaction.read(_LOCK_DUE_SCHEDULED_ROWS, {"ids": all_ids, "now": now})
            locked_ids = {row.id for row in locked}
            # Stop at a row that another transaction holds: later rows would overtake it.
            movable = {
                key: [*takewhile(locked_ids.__contains__, ids)] for key, ids in ids_by_key.items()
            }
            movable_ids = {row_id for ids in movable.values() for row_id in ids}
            self._append_to_lines(transaction, [row for row in locked if row.id in movable_ids])
            wait_lists.make_wait_list_heads_due(transaction, self._component_name, movable)
            transaction.commit()
        blocked_keys = {key for key, ids in ids_by_key.items() if movable[key] != ids}
        return DueRowEnqueueResult(len(movable_ids), blocked_keys)

    def _append_to_lines(self, transaction: Transaction, dated_rows: Sequence[Any]) -> None:
        rows = [
            {
                "id": row.id,
                "line": row.joins,
                "joins": None,
                "place": self._database.increasing_microseconds(),
                "reason": Reason.TURN.value,
                "due_at": NEVER_DUE_TIMESTAMP,
            }
            for row in sorted(dated_rows, key=attrgetter("due_at", "id"))
        ]
        if rows:
            update_rows(transaction, retries, ["id"], rows)

    def restart_stalled_lists(self) -> None:
        """Check the next page of wait lists, and make any stalled first command due now.

        A transaction that ends a command does this for the next one. But it does not see a row that
        another transaction is adding at that moment, and skips a row that is locked.
        """
        results = self._query_outside_transaction(
            _SELECT_WAIT_LIST_KEYS, own=self._component_name, start=self._sweep_start
        )
        keys = [key for (key,) in results]
        self._sweep_start = max(keys) if len(keys) == WAIT_LISTS_PER_STALL_CHECK else _LOWEST_UUID
        if keys:
            with translate_driver_errors(), Transaction(self._database) as transaction:
                wait_lists.make_wait_list_heads_due(transaction, self._component_name, keys)
                transaction.commit()

    def _query_outside_transaction(
        self, statement: sa.Executable, **parameters: object
    ) -> Sequence[Any]:
        parameters = {"component": self._component_name, **parameters}
        return self._database.read_without_transaction(statement, parameters)


def _decode_due_rows(results: Sequence[Any]) -> list[BatchCandidateRow]:
    rows = [decode_row(result) for result in results]
    keys_to_place = _keys_of_lists_with_more_rows(results) | _keys_of_crashed_lists(rows)
    candidates = []
    for row, result in zip(rows, results, strict=True):
        body_bytes, body, properties = result[-5:-2]
        needs_place = isinstance(row.wait, Dated) and row.wait.key in keys_to_place
        message = None if body is None else StoredCommand(body, properties)
        candidates.append(BatchCandidateRow(row, body_bytes, needs_place, message))
    return candidates


def _keys_of_lists_with_more_rows(results: Sequence[Any]) -> set[UUID]:
    """Return the lists that have a line, are long, or begin before the start of the scan."""
    row_ids = {result[0] for result in results}
    keys = set()
    for result in results:
        has_line_or_is_long, first_dated_id = result[-2:]
        if first_dated_id is not None and (has_line_or_is_long or first_dated_id not in row_ids):
            keys.add(result.joins)
    return keys


def _keys_of_crashed_lists(rows: Sequence[WaitingCommand]) -> set[UUID]:
    """Return the lists that have several of these rows, and a crash count among them.

    A row with a crash count gets a place before it runs, and so would overtake earlier dated rows.
    """
    crashed_keys = {row.list_key for row in rows if row.crash_count}
    if not crashed_keys:
        return set()
    counts = Counter(row.list_key for row in rows)
    return {key for key in crashed_keys if key and counts[key] > 1}


def _group_candidates_by_wait_list(results: Iterable[Any]) -> dict[UUID, list[BatchCandidateRow]]:
    lists: dict[Any, list[BatchCandidateRow]] = defaultdict(list)
    for result in results:
        row = decode_row(result)
        lists[row.list_key].append(BatchCandidateRow(row, result[-1]))
    for candidates in lists.values():
        candidates.sort(key=lambda candidate: candidate.row.position)
    return dict(lists)


_BATCH_CANDIDATE_COLUMNS = [*WAITING_COMMAND_COLUMNS, sa.func.length(retries.c.body)]


@cache
def _select_first_rows_of_wait_lists(is_postgresql: bool) -> sa.Executable:
    return wait_lists.select_first_rows_per_wait_list(
        select_ids_in_wait_list, _BATCH_CANDIDATE_COLUMNS, is_postgresql=is_postgresql
    )


@cache
def _select_first_due_scheduled_ids(is_postgresql: bool) -> sa.Executable:
    columns = [retries.c.id, retries.c.joins]
    query = wait_lists.select_first_rows_per_wait_list(
        select_due_scheduled_ids, columns, is_postgresql=is_postgresql
    )
    return query.order_by(retries.c.due_at, retries.c.id)


def _select_longest_due_rows() -> sa.Select[Any]:
    """Build a SELECT of the rows that have been due longest, with their messages if small."""
    is_small = sa.func.length(retries.c.body) <= MAX_BODY_BYTES_READ_AHEAD
    return (
        select_filtered_by_component(retries, *_BATCH_CANDIDATE_COLUMNS)
        .add_columns(sa.case((is_small, retries.c.body)), sa.case((is_small, retries.c.properties)))
        .where(starts_at(retries.c.due_at), retries.c.due_at <= NOW_BIND_PARAMETER)
        .where(sa.or_(LIST_KEY.is_(None), ~ColumnInListCondition(LIST_KEY, "skipped_keys")))
        .where(~ColumnInListCondition(retries.c.id, "skipped_ids"))
        .order_by(retries.c.due_at, retries.c.id)
        .limit(limit_hidden_from_planner("limit"))
    )


def _describe_wait_list(key: sa.ColumnElement[Any]) -> list[sa.ColumnElement[Any]]:
    """Build two columns: whether a list has a line or is long, and its first due dated row.

    Only one row of each list has them: in the others, and without a key, both are NULL.
    """
    has_line = first_id_subquery(select_ids_in_wait_list(key)).is_not(None)
    dated_ids = select_due_scheduled_ids(key)
    # Not an OFFSET: the planner would see it, and could read and sort the whole list for each row.
    first_dated_ids = dated_ids.limit(limit_hidden_from_planner("count_up_to")).subquery()
    dated_count = sa.select(sa.func.count()).select_from(first_dated_ids).scalar_subquery()
    has_line_or_is_long = sa.or_(has_line, dated_count > MAX_UNPLACED_ROWS)
    columns = [has_line_or_is_long, first_id_subquery(dated_ids)]
    # Once for each list: under a held snapshot, each examination passes all its deleted rows.
    is_examined = sa.and_(key.is_not(None), sa.func.row_number().over(partition_by=key) == 1)
    return [sa.case((is_examined, column)) for column in columns]


# The limit applies first. Else a plan that sorts would examine the list of every due row.
# MATERIALIZED keeps the estimated cost of those examinations from steering that plan.
_due = _select_longest_due_rows().cte("due").prefix_with("MATERIALIZED")
_SELECT_DUE_COMMANDS = sa.select(_due, *_describe_wait_list(_due.c.joins)).order_by(
    _due.c.due_at, _due.c.id
)
_SELECT_NEXT_DUE_TIME = select_filtered_by_component(retries, sa.func.min(retries.c.due_at)).where(
    retries.c.due_at > NOW_BIND_PARAMETER,
    retries.c.due_at <= sa.bindparam("until", type_=Timestamp),
)
_SELECT_MAX_WAIT_LIST_POSITION = select_filtered_by_component(
    retries, sa.func.max(retries.c.place)
).where(retries.c.line.is_not(None))
_SELECT_MESSAGES_BY_ID = sa.select(retries.c.id, retries.c.body, retries.c.properties).where(
    ColumnInListCondition(retries.c.id)
)
# An operator may have moved a row since it was read. `IS TRUE` keeps the plan on the primary key.
_SCHEDULED_ROW_IS_DUE_CONDITION = sa.and_(
    retries.c.joins.is_not(None), retries.c.due_at <= NOW_BIND_PARAMETER
).is_(sa.true())
_LOCK_DUE_SCHEDULED_ROWS = (
    sa.select(retries.c.id, retries.c.joins, retries.c.due_at)
    .where(ColumnInListCondition(retries.c.id), _SCHEDULED_ROW_IS_DUE_CONDITION)
    .with_for_update(skip_locked=True)
)
_SELECT_WAIT_LIST_KEYS = wait_lists.select_wait_list_keys(WAIT_LISTS_PER_STALL_CHECK)
