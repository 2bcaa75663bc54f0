"""Lists, searches and groups waiting commands, for operators."""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from enum import StrEnum
from functools import lru_cache
from itertools import islice
from typing import Any, NamedTuple
from uuid import UUID

from sqlalchemy import ColumnElement, Select, case, false, func, or_, select

from persistence.aggregates.reference import AggregateReference
from persistence.engine import paging
from persistence.engine.database import Database
from persistence.engine.text_search import ColumnTextSearch
from persistence.fingerprint import hash_dead_letter_cause
from persistence.inbox.joins import INBOX_RECORDED_AT, join_awaited
from persistence.stored_messages import StoredCommand
from persistence.tables import retries
from persistence.waiting import wait_lists
from persistence.waiting.encoding import (
    ATTEMPT_TIMES,
    HAS_DUE_TIME,
    IS_FOLLOW_UP,
    IS_TASK,
    LIST_KEY,
    MESSAGE_TYPE,
    NEXT_TIME,
    WAITING_COMMAND_COLUMNS,
    decode_row,
)
from persistence.waiting.kinds import Reason, WaitingCommand
from persistence.waiting.states import (
    IS_POISON_MESSAGE,
    MAY_HAVE_RUN_CONDITION,
    WaitState,
    has_failed,
    is_running_task,
    overdue_seconds,
    start_of_wait,
    state_at,
)

MAX_GROUPED_ERRORS = 10_000  # only this many of the most frequent errors are grouped into causes
# A list reads bodies up to this many bytes; it needs them only for the aggregate id.
MAX_LISTED_BODY_BYTES = 4096
ROWS_WITH_BODY_PER_QUERY = 50  # each body may be a megabyte large
POISON_MESSAGE_ERROR = "its handler hangs or crashes the consumer"

_BODY_IF_SMALL_SQL_EXPRESSION = case(
    (func.length(retries.c.body) <= MAX_LISTED_BODY_BYTES, retries.c.body), else_=b""
)
# The stored error is the same for a poison message and for the commands that were queued behind it.
_ERROR_SQL_EXPRESSION = case(
    (IS_POISON_MESSAGE, POISON_MESSAGE_ERROR), else_=retries.c.error
).label("error")


class _Progress(StrEnum):
    """What keeps groups apart. Unlike a `WaitState`, it stays while a command is retried."""

    FAILED = "failed"  # It waits for another attempt.
    PLANNED = "planned"  # It only waits for a date that has not come.
    PENDING = "pending"  # Its first attempt is due, running or blocked.


class WaitingCommandView(NamedTuple):
    """A waiting command, for display. The field names are keys of the JSON output.

    Attributes:
        id: The `command_id`.
        attempt: The number of the attempt that the command waits for.
        reason: Why it waits: for a lock, a retry, its date, its turn in a wait list, or a
            task process.
        sent: Always 0. The JSON output keeps this key for the programs that read it.
        due_at: When the command is due; None while it waits for its turn. For a running task, it
            is the end of the lease, when the task is due again unless a result is recorded.
        since: When it began to wait: the time of its first attempt, if one has failed.
        error: The error of the previous attempt, if that one failed.
        command: The body and the properties of the message.
        is_running: Whether it is a task that a process has claimed, and whose lease has not ended.
        may_have_run: Whether it is a task that was ever claimed or replayed.
        blocked_by: The first command of its wait list, if it has to wait for that one.
        unfinished_starts: For a poison message, how often it was started without a result; else 0.
        has_failed: Whether it has failed, and waits for another attempt.
        is_planned: Whether it only waits for a date that has not come.
        wait_state: The state under which it is counted.
        overdue: The seconds since `due_at`, if that has passed.
    """

    id: UUID
    attempt: int
    reason: str
    sent: int
    due_at: datetime | None
    since: datetime
    error: str | None
    command: StoredCommand
    is_running: bool = False
    may_have_run: bool = False
    blocked_by: UUID | None = None
    unfinished_starts: int = 0
    has_failed: bool = False
    is_planned: bool = False
    wait_state: WaitState = WaitState.DUE
    overdue: float = 0.0

    @property
    def is_task(self) -> bool:
        """Whether the command is a task, which the process `worker tasks` runs."""
        return self.reason == Reason.TASK


class WaitingCommandGroup(NamedTuple):
    """A summary of the waiting commands that share a message type, a reason and a similar error.

    Commands that are only planned never share a group with others.

    Attributes:
        id: The hash of the cause.
        type: The message type.
        reason: Why the commands wait.
        error: The most frequent wording of their error.
        commands: The number of commands.
        since: When the first of them began to wait.
        follow_ups: How many of the commands are follow-ups.
        due: How many of the commands have reached their due time. Running tasks do not count.
        failed: How many of the commands have failed, and wait for another attempt.
        planned: How many of the commands only wait for a date that has not come: all or none.
    """

    id: str
    type: str | None
    reason: str
    error: str | None
    commands: int
    since: datetime
    follow_ups: int = 0
    due: int = 0
    failed: int = 0
    planned: int = 0


@dataclass(frozen=True)
class WaitingCommands:
    """Read the waiting commands of one component.

    Attributes:
        database: The component's database.
        component_name: The component's name.
        type: If given, only commands of this message type are read.
        within: If given, only commands that began to wait at most this long ago are read.
        aggregates: If given, only the commands of these aggregates are read.
        only_failed: Whether to read only commands that have failed, and wait for another attempt.
    """

    database: Database
    component_name: str
    type: str | None = None
    within: timedelta | None = None
    aggregates: Sequence[AggregateReference] | None = None
    only_failed: bool = False

    def due_next(
        self, limit: int, *, skip: int = 0, containing: str | None = None
    ) -> list[WaitingCommandView]:
        """Return the waiting commands that are due next, in order. Large bodies are left empty.

        Args:
            limit: The maximum number of commands.
            skip: The number of commands on earlier pages.
            containing: Only commands that have this text in the body, or as their correlation id.
        """
        # Only `due_at` has an index for this order, and it suffices while no task waits.
        due_at = NEXT_TIME if self._has_tasks() else retries.c.due_at
        query = self._select_commands(_BODY_IF_SMALL_SQL_EXPRESSION).order_by(due_at, retries.c.id)
        if containing is None:
            return self._fetch_waiting_commands(query.offset(skip).limit(limit))
        row_ids = list(islice(self._row_ids_mentioning(containing), skip, skip + limit))
        return self._fetch_waiting_commands(query.where(retries.c.id.in_(row_ids)))

    def count(self) -> int:
        """Count the waiting commands."""
        query = self._select_joined_with_inbox(func.count(retries.c.command_id.distinct()))
        return int(self.database.read(query)[0][0])

    def count_by_state(self) -> dict[str | None, Counter[WaitState]]:
        """Count the tasks of each type, and under None all other commands, in one reading."""
        state = state_at(self.database.now()).label("state")
        rows = self._select_joined_with_inbox(
            retries.c.task_type, retries.c.command_id, state
        ).subquery()
        groups = rows.c.task_type, rows.c.state
        query = select(*groups, func.count(rows.c.command_id.distinct())).group_by(*groups)
        counts: dict[str | None, Counter[WaitState]] = defaultdict(Counter)
        for task_type, name, count in self.database.read(query):
            counts[task_type][WaitState(name)] = count
        return dict(counts)

    def causes(self) -> list[WaitingCommandGroup]:
        """Group the waiting commands by cause: problems first, and then by their number."""
        now = self.database.now()
        is_due = now >= NEXT_TIME
        commands = self._select_joined_with_inbox(
            retries.c.command_id,
            case((IS_FOLLOW_UP, retries.c.command_id)).label("follow_up_id"),
            case((is_due, retries.c.command_id)).label("due_id"),
            INBOX_RECORDED_AT,
            ATTEMPT_TIMES.label("attempt_times"),
            *_cause_columns(now),
        )
        columns = commands.subquery().c
        cause_columns = (columns.type, columns.reason, columns.error, columns.progress)
        command_count = func.count(columns.command_id.distinct())
        follow_up_count = func.count(columns.follow_up_id.distinct())
        due_count = func.count(columns.due_id.distinct())
        earliest_times = (func.min(columns.recorded_at), func.min(columns.attempt_times))
        query = (
            select(*cause_columns, command_count, follow_up_count, due_count, *earliest_times)
            .group_by(*cause_columns)
            .order_by(command_count.desc(), columns.error)
            .limit(MAX_GROUPED_ERRORS)
        )
        causes: dict[str, WaitingCommandGroup] = {}
        for row in self.database.read(query):
            message_type, reason, error, progress, count, follow_ups, due, *times = row
            failed = count if progress == _Progress.FAILED else 0
            planned = count if progress == _Progress.PLANNED else 0
            since = start_of_wait(*times)
            cause_id = _hash_waiting_cause(message_type, reason, error, progress)
            known = causes.get(cause_id)
            if known is None:
                causes[cause_id] = WaitingCommandGroup(
                    cause_id,
                    message_type,
                    reason,
                    error,
                    count,
                    since,
                    follow_ups,
                    due,
                    failed,
                    planned,
                )
            else:
                causes[cause_id] = known._replace(
                    commands=known.commands + count,
                    since=min(known.since, since),
                    follow_ups=known.follow_ups + follow_ups,
                    due=known.due + due,
                    failed=known.failed + failed,
                    planned=known.planned + planned,
                )
        return sorted(causes.values(), key=_display_order)

    def find(self, command_id: UUID) -> WaitingCommandView | None:
        """Return a waiting command with its whole body, or None if it is not waiting."""
        query = self._select_commands(retries.c.body).where(retries.c.command_id == command_id)
        return next(iter(self._fetch_waiting_commands(query.limit(1))), None)

    def tasks_containing(self, text: str) -> Iterator[WaitingCommandView]:
        """Yield the tasks that have a text in their bodies, with these bodies, the newest first."""
        search = ColumnTextSearch(text, [retries.c.body])
        candidates = self._select_joined_with_inbox(retries.c.id).where(
            IS_TASK, search.prefilter(self.database.engine.dialect)
        )
        for page in paging.read_query_in_pages(
            self.database, candidates, paging.IDS_PER_PAGE, retries.c.id, descending=True
        ):
            row_ids = list(search.matching_ids(self.database, retries.c.id, [r.id for r in page]))
            for batch in paging.batch_ids_by_body_size(self.database, row_ids, retries.c.id):
                query = self._select_commands(retries.c.body).where(retries.c.id.in_(batch))
                yield from self._fetch_waiting_commands(query.order_by(retries.c.id.desc()))

    def ids(self, cause: str | None = None) -> list[UUID]:
        """Return the ids of all waiting commands, or of those with one cause, the oldest first."""
        cause_columns = _cause_columns(self.database.now())
        query = self._select_joined_with_inbox(retries.c.command_id, *cause_columns)
        command_ids = (
            command_id
            for command_id, *values in self.database.read(query.order_by(retries.c.id))
            if cause is None or _hash_waiting_cause(*values) == cause
        )
        return list(dict.fromkeys(command_ids))

    def tasks_that_may_have_run(self, command_ids: Sequence[UUID]) -> set[UUID]:
        """Return those of the ids that belong to waiting tasks which were claimed or replayed."""
        query = select(retries.c.command_id).where(
            retries.c.component == self.component_name, MAY_HAVE_RUN_CONDITION
        )
        return {row.command_id for row in self.database.read(query)}.intersection(command_ids)

    def count_running_tasks(self, command_ids: Sequence[UUID]) -> int:
        """Count those of the ids that belong to tasks which a process is running."""
        query = self._select_joined_with_inbox(retries.c.command_id).where(
            is_running_task(self.database.now())
        )
        return len({row.command_id for row in self.database.read(query)}.intersection(command_ids))

    def batches(self, command_ids: Sequence[UUID]) -> Iterator[list[UUID]]:
        """Split command ids, in order, into batches whose bodies fit into memory together."""
        is_own = retries.c.component == self.component_name
        return paging.batch_ids_by_body_size(
            self.database, command_ids, retries.c.command_id, is_own
        )

    def _has_tasks(self) -> bool:
        query = select(retries.c.id).where(retries.c.component == self.component_name, IS_TASK)
        return bool(self.database.read(query.order_by(retries.c.task_type).limit(1)))

    def _row_ids_mentioning(self, text: str) -> Iterator[int]:
        """Yield row ids of waiting commands with the text in their body or as correlation id."""
        search = ColumnTextSearch(text, [retries.c.body])
        # These rows match without a look at their bodies, which may be large.
        is_known_match = retries.c.properties["correlation_id"].as_string() == text
        with suppress(ValueError):
            is_known_match |= UUID(text) == LIST_KEY
        query = self._select_joined_with_inbox(
            retries.c.id, retries.c.due_at, is_known_match.label("is_known_match")
        )
        query = query.where(or_(is_known_match, search.prefilter(self.database.engine.dialect)))
        for page in paging.read_query_in_pages(
            self.database, query, paging.IDS_PER_PAGE, retries.c.due_at, retries.c.id
        ):
            row_ids = [row.id for row in page if not row.is_known_match]
            matches = set(search.matching_ids(self.database, retries.c.id, row_ids))
            yield from (row.id for row in page if row.is_known_match or row.id in matches)

    def _select_joined_with_inbox(self, *columns: Any) -> Select[Any]:
        """Select columns of the waiting commands, joined with their inbox entries."""
        query = join_awaited(select(*columns), retries)
        component_column: ColumnElement[str] = retries.c.component
        if self.aggregates is not None:
            # The indexes of the wait lists find few rows; that of the due times would read all.
            component_column = component_column.concat("")
        query = query.where(component_column == self.component_name)
        if self.type is not None:
            query = query.where(self.type == MESSAGE_TYPE)
        if self.within is not None:
            start = (self.database.now() - self.within).astimezone(UTC)
            start_text = start.isoformat(timespec="milliseconds")
            attempt_times = func.coalesce(ATTEMPT_TIMES, start_text)
            query = query.where(start <= INBOX_RECORDED_AT, attempt_times >= start_text)
        if self.only_failed:
            query = query.where(has_failed(self.database.now()))
        if self.aggregates is not None:
            query = query.where(is_command_of(self.database, self.component_name, self.aggregates))
        return query

    def _select_commands(self, body: ColumnElement[Any]) -> Select[Any]:
        """Build the SELECT for `_fetch_waiting_commands`, with the given body expression."""
        now = self.database.now()
        due_at = case((HAS_DUE_TIME, retries.c.due_at), else_=retries.c.task_due_at)
        # A dated row belongs to the wait list only from its date on.
        list_key = func.coalesce(retries.c.line, case((retries.c.due_at <= now, retries.c.joins)))
        return self._select_joined_with_inbox(
            retries.c.command_id,
            retries.c.attempt,
            retries.c.reason,
            due_at.label("next_at"),
            INBOX_RECORDED_AT,
            ATTEMPT_TIMES.label("attempt_times"),
            _ERROR_SQL_EXPRESSION,
            case((IS_POISON_MESSAGE, retries.c.starts), else_=0).label("starts"),
            body.label("listed_body"),
            retries.c.properties,
            has_failed(now).label("has_failed"),
            MAY_HAVE_RUN_CONDITION.label("may_have_run"),
            list_key.label("list_key"),
            state_at(now).label("state"),
        )

    def _fetch_waiting_commands(self, query: Select[Any]) -> list[WaitingCommandView]:
        rows = self.database.read(query)
        first_id_by_key = self._first_commands_of({row.list_key for row in rows if row.list_key})
        now = self.database.now()
        commands = []
        for row in rows:
            first_id = first_id_by_key.get(row.list_key)
            command = WaitingCommandView(
                id=row.command_id,
                attempt=row.attempt,
                reason=row.reason,
                sent=0,
                due_at=row.next_at,
                since=start_of_wait(row.recorded_at, row.attempt_times),
                error=row.error,
                command=StoredCommand(row.listed_body, row.properties),
                is_running=row.state == WaitState.RUNNING,
                may_have_run=row.may_have_run,
                blocked_by=None if first_id == row.command_id else first_id,
                unfinished_starts=row.starts,
                has_failed=bool(row.has_failed),
                is_planned=row.state == WaitState.PLANNED,
                wait_state=WaitState(row.state),
                overdue=overdue_seconds(row.next_at, now),
            )
            commands.append(command)
        return commands

    def _first_commands_of(self, list_keys: set[UUID]) -> dict[UUID, UUID]:
        """Return the id of the first command of each wait list, by the key of the list."""
        if not list_keys:
            return {}
        query = wait_lists.select_first_rows_per_wait_list(
            wait_lists.select_ids_in_wait_list,
            [retries.c.line, retries.c.command_id],
            is_postgresql=self.database.is_postgresql,
        )
        now = self.database.now()
        parameters = wait_lists.wait_list_query_parameters(self.component_name, list_keys, now)
        rows = self.database.read(query, parameters | {"rows_per_list": 1})
        return {row.line: row.command_id for row in rows}


def _display_order(group: WaitingCommandGroup) -> tuple[bool, bool, int]:
    """Return a sort key: groups with an error first, those that are only planned last."""
    return bool(group.planned), not group.error, -group.commands


def _progress_at(now: datetime) -> ColumnElement[str]:
    return case(
        (has_failed(now), _Progress.FAILED.value),
        (state_at(now) == WaitState.PLANNED, _Progress.PLANNED.value),
        else_=_Progress.PENDING.value,
    )


def _cause_columns(now: datetime) -> tuple[ColumnElement[Any], ...]:
    """Return the columns whose values are the arguments of `_hash_waiting_cause`."""
    message_type = MESSAGE_TYPE.label("type")
    return (
        message_type,
        retries.c.reason,
        _ERROR_SQL_EXPRESSION,
        _progress_at(now).label("progress"),
    )


def is_command_of(
    database: Database, component_name: str, aggregates: Sequence[AggregateReference]
) -> ColumnElement[bool]:
    """Build the condition that a waiting command is for one of these aggregates. It is indexed."""
    is_listed = _is_in_wait_lists(component_name, [aggregate.key for aggregate in aggregates])
    conditions = []
    for aggregate in aggregates:
        condition = _is_in_wait_lists(component_name, [aggregate.key])
        # The key of any other id than a UUID includes the kind.
        if aggregate.owns_type and isinstance(aggregate.id, UUID):
            rows = database.read(select(MESSAGE_TYPE).where(condition).distinct())
            own_types = [type_ for (type_,) in rows if aggregate.owns_type(type_)]
            condition &= MESSAGE_TYPE.in_(own_types)
        conditions.append(condition)
    # The first condition lets the database use the indexes in spite of the OR.
    return is_listed & or_(false(), *conditions)


def _is_in_wait_lists(component_name: str, keys: Sequence[UUID]) -> ColumnElement[bool]:
    # With `line IN keys OR joins IN keys`, SQLite would read all rows of the component.
    listed = retries.alias("listed")
    in_line = select(listed.c.id).where(
        listed.c.component == component_name, listed.c.line.in_(keys)
    )
    dated = select(listed.c.id).where(listed.c.joins.in_(keys))
    return retries.c.id.in_(in_line.union_all(dated))


@lru_cache(MAX_GROUPED_ERRORS)
def _hash_waiting_cause(
    message_type: str | None, reason: str, error: str | None, progress: str
) -> str:
    """Return the hash that waiting commands with the same cause share."""
    has_date = reason in (Reason.DATE, Reason.TASK)
    if has_date and not error and progress != _Progress.PLANNED:
        error = progress  # Nothing else tells these commands from those that are only planned.
    return hash_dead_letter_cause(reason, message_type, error or "", None)


def group_of_pending_tasks(task_type: str) -> str:
    """Return the id of the group of those tasks of a type whose first attempt is due or running."""
    return _hash_waiting_cause(task_type, Reason.TASK, None, _Progress.PENDING.value)


def walk_waiting_messages(database: Database, component_name: str) -> Iterator[StoredCommand]:
    """Yield the messages of all waiting commands, with bounded memory."""
    columns = retries.c.id, retries.c.body, retries.c.properties
    query = select(*columns).where(retries.c.component == component_name)
    for page in paging.read_query_in_pages(database, query, ROWS_WITH_BODY_PER_QUERY, retries.c.id):
        yield from (StoredCommand(row.body, row.properties) for row in page)


def has_task_among(database: Database, component_name: str, command_ids: Select[Any]) -> bool:
    """Tell whether a waiting task has one of the ids that a subquery selects."""
    query = select(retries.c.id).where(
        retries.c.component == component_name, retries.c.command_id.in_(command_ids), IS_TASK
    )
    return bool(database.read(query.limit(1)))


def select_waiting_of_types(types: Collection[str]) -> Select[Any]:
    type_header = retries.c.properties["headers", "type"].as_string()
    return select(retries.c.id).where(MESSAGE_TYPE.in_(types) | type_header.in_(types))


def read_all_waiting(database: Database) -> list[tuple[WaitingCommand, StoredCommand]]:
    """Return every waiting command with its message. Only for the database of a test."""
    query = select(*WAITING_COMMAND_COLUMNS, retries.c.body, retries.c.properties)
    rows = database.read(query.order_by(retries.c.due_at, retries.c.place, retries.c.id))
    return [(decode_row(row), StoredCommand(row.body, row.properties)) for row in rows]
