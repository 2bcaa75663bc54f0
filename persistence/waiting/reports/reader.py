"""Lists, searches and groups waiting commands, for operators."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from itertools import islice
from typing import Any, NamedTuple
from uuid import UUID

from sqlalchemy import ColumnElement, Select, and_, case, false, func, or_, select, true

from persistence.aggregates.reference import AggregateReference
from persistence.engine import paging
from persistence.engine.database import Database
from persistence.engine.queries import limit_hidden_from_planner
from persistence.inbox.joins import awaited_since, is_awaited
from persistence.inbox.status import read_ids_waiting_since
from persistence.search.text_search import ColumnTextSearch
from persistence.stored_messages import StoredCommand
from persistence.tables import retries
from persistence.waiting import wait_lists
from persistence.waiting.encoding import (
    ATTEMPT_TIMES,
    HAS_DUE_TIME,
    IS_BLOCKED_TASK,
    IS_TASK,
    LIST_KEY,
    MAY_HAVE_RUN_CONDITION,
    MESSAGE_TYPE,
    NEXT_TIME,
    WAITING_COMMAND_COLUMNS,
    decode_row,
)
from persistence.waiting.kinds import Reason, TaskWait, WaitingCommand, time_of_place
from persistence.waiting.leases import find_abandoned_leases
from persistence.waiting.lookups import IS_LISTED_COMMAND, is_row_of
from persistence.waiting.reports.agendas import (
    Agenda,
    Condition,
    Part,
    is_among_newest,
    newest_part,
    part_of_rows,
    read_agendas,
    undated_part,
)
from persistence.waiting.reports.counts import StateCount, count_states
from persistence.waiting.reports.groups import (
    SHOWN_ERROR,
    WaitingCommandGroup,
    cause_columns,
    group_of_planned,
    hash_cause,
    read_groups,
)
from persistence.waiting.reports.states import (
    IS_POISON_MESSAGE,
    WaitState,
    has_failed,
    is_running_task,
    overdue_seconds,
    start_of_wait,
    state_at,
)
from persistence.waiting.tasks.order import read_first_tasks
from persistence.waiting.tasks.pauses import IS_PAUSED_TASK, read_paused_types
from persistence.waiting.wait_lists import row_id_in_subquery

# A list reads bodies up to this many bytes; it needs them only for the aggregate id.
MAX_LISTED_BODY_BYTES = 4096
ROWS_WITH_BODY_PER_QUERY = 50  # each body may be a megabyte large
IDS_PER_QUERY = 1000
# If the inbox has at most this many rows of a filter's period, it tells which commands match.
MAX_RECENT_COMMANDS = 10_000

_BODY_IF_SMALL_SQL_EXPRESSION = case(
    (func.length(retries.c.body) <= MAX_LISTED_BODY_BYTES, retries.c.body), else_=b""
)


class WaitingCommandView(NamedTuple):
    """A waiting command's row, for operators. Its fields, but `command`, are keys of the JSON.

    Attributes:
        id: The `command_id`.
        attempt: The number of the attempt that the command waits for.
        reason: What it waits for: a database `lock`, its next `attempt`, its `date`, or its `turn`
            in a wait list. A task has the reason `task`.
        due_at: When the command is due; None while it waits for its turn. For a running task, it
            is the end of the lease, when the task is due again unless a result is recorded.
        since: When it began to wait: the time of its first attempt if one has failed, and else
            when it was stored. `--since` compares with this time.
        error: The error of the previous attempt, if that one failed: its first line, and the
            innermost place in the project's code.
        command: The body and the properties of the message.
        may_have_run: Whether it is a task that a process has ever claimed, or that was replayed.
            Its work may then have been done, and cancelling it does not stop or undo that.
        blocked_by: The first command of its wait list, or the first task of its ordering key, if
            it has to wait for that one.
        unfinished_starts: For a poison message, how often it was started without a result; else 0.
        has_failed: Whether it has failed, and waits for another attempt.
        wait_state: `due`, `running`, `retrying`, `blocked`, `planned` or `paused`.
        overdue: The seconds since `due_at`, if that has passed and it is not paused; else 0.
        is_abandoned: Whether it is a `running` task whose process is known to be gone.
    """

    id: UUID
    attempt: int
    reason: str
    due_at: datetime | None
    since: datetime
    error: str | None
    command: StoredCommand
    may_have_run: bool = False
    blocked_by: UUID | None = None
    unfinished_starts: int = 0
    has_failed: bool = False
    wait_state: WaitState = WaitState.DUE
    overdue: float = 0.0
    is_abandoned: bool = False

    @property
    def is_task(self) -> bool:
        """Whether the command is a task, which the process `worker tasks` runs."""
        return self.reason == Reason.TASK


class _Sources(NamedTuple):
    """Where the selected commands are: in some agendas, and in one part that is read whole."""

    agendas: list[Agenda]
    others: Part


@dataclass(frozen=True)
class WaitingCommands:
    """Read the waiting commands of one component.

    Counts, groups and searches do not read all planned commands: see `agendas.py`.

    Attributes:
        database: The component's database.
        component_name: The component's name.
        type: If given, only commands of this message type are read.
        within: If given, only commands that began to wait at most this long ago are read.
        aggregates: If given, only the commands of these aggregates are read.
        only_failed: Whether to read only commands that have failed, and wait for another attempt.
        planned: If given, only the planned commands are read, or only the others.
        shown_at: If given, only commands that were waiting then are read, and `planned` applies
            to that time.
    """

    database: Database
    component_name: str
    type: str | None = None
    within: timedelta | None = None
    aggregates: Sequence[AggregateReference] | None = None
    only_failed: bool = False
    planned: bool | None = None
    shown_at: datetime | None = None

    def due_next(self, limit: int, *, skip: int = 0) -> list[WaitingCommandView]:
        """Return the waiting commands that are due next, in order. Large bodies are left empty.

        With `within`, planned commands may be missing: `may_omit_planned` tells.

        Args:
            limit: The maximum number of commands.
            skip: The number of commands on earlier pages.
        """
        now = self.database.now()
        agendas, others = self._sources(now)
        if self._skips_rest:
            parts = self._examined(agendas)
        elif self.within is not None and agendas:
            parts = [*self._examined(agendas), self._of_type(newest_part(self.component_name))]
        else:
            parts = [agenda.not_due if self.planned else agenda.whole for agenda in agendas]
        positions: list[Any] = []
        for part in self._filtered([*parts, others], now):
            query = select(part.time, retries.c.id).where(part.condition)
            query = query.order_by(part.time, retries.c.id)
            query = query.limit(limit_hidden_from_planner("limit"))
            positions += self.database.read_by_index(query, {"limit": skip + limit})
        row_ids = dict.fromkeys(row_id for _, row_id in sorted(positions))
        return self._fetch_in_order(list(islice(row_ids, skip, skip + limit)))

    def may_omit_planned(self) -> bool:
        """Tell whether too many commands are planned to check them all against `within`."""
        if self.within is None or self._skips_rest:
            return False
        return any(agenda.is_long for agenda in self._sources(self.database.now()).agendas)

    def search(self, text: str, limit: int) -> list[WaitingCommandView]:
        """Return the next commands with this text in the body, or as correlation or aggregate id.

        Of the planned ones, only those of that aggregate, the examined and the newest ones count.
        """
        now = self.database.now()
        agendas, others = self._sources(now)
        further = [newest_part(self.component_name)]
        # These rows match without a look at their bodies, which may be large.
        is_match = retries.c.properties["correlation_id"].as_string() == text
        with suppress(ValueError):
            is_match |= UUID(text) == LIST_KEY
            is_listed = _is_in_wait_lists(self.component_name, [UUID(text)])
            further.append(part_of_rows(self.component_name, is_listed))
        parts = [*self._searched(agendas), others, *map(self._of_type, further)]
        row_ids = self._row_ids_mentioning(text, self._filtered(parts, now), is_match)
        return self._fetch_in_order(list(islice(row_ids, limit)))

    def all_correlated(
        self, correlation_ids: Collection[str], limit: int
    ) -> list[WaitingCommandView]:
        """Return the oldest commands with one of these correlation ids. It may read every row."""
        stored_id = func.trim(retries.c.properties["correlation_id"].as_string())
        is_own = paging.without_index(retries.c.component) == self.component_name
        is_match = is_own & stored_id.in_(sorted(correlation_ids))
        # As a column, the condition cannot make one query read more than a page.
        query = select(retries.c.id, is_match.label("is_match"))
        pages = paging.read_query_in_pages(self.database, query, paging.IDS_PER_PAGE, retries.c.id)
        row_ids = (row.id for page in pages for row in page if row.is_match)
        return self._fetch_in_order(list(islice(row_ids, limit)))

    def count(self) -> int:
        """Count the waiting commands. The number of planned ones may be an estimate."""
        return sum(each.commands for each in self.count_by_state())

    def count_by_state(self) -> list[StateCount]:
        """Count the commands, and the tasks of each type, in each state, as `count` does."""
        now = self.database.now()
        return count_states(self.database, self._counted(self._sources(now), now), now)

    def causes(self) -> list[WaitingCommandGroup]:
        """Group the waiting commands by cause: problems first, and then by their number."""
        now = self.database.now()
        sources = self._sources(now)
        groups = read_groups(self.database, self._counted(sources, now), now)
        estimated = {group_of_planned(agenda) for agenda in sources.agendas if agenda.is_long}
        return [group._replace(is_estimate=group.id in estimated) for group in groups]

    def find(self, command_id: UUID) -> WaitingCommandView | None:
        """Return a waiting command with its whole body, or None if it is not waiting."""
        is_own = is_row_of(self.component_name)
        query = self._select_commands(retries.c.body)
        query = query.where(is_own, retries.c.command_id == command_id)
        return next(iter(self._fetch_waiting_commands(query.limit(1)).values()), None)

    def find_many(self, command_ids: Sequence[UUID]) -> list[WaitingCommandView]:
        """Return those of these commands that wait. Large bodies are left empty."""
        query = self._select_commands(_BODY_IF_SMALL_SQL_EXPRESSION)
        query = query.where(self._part_of_commands(command_ids).condition)
        return list(self._fetch_waiting_commands(query).values()) if command_ids else []

    def tasks_containing(self, text: str) -> Iterator[WaitingCommandView]:
        """Yield the tasks that have a text in their bodies, with these bodies, the newest first.

        Of the planned and the blocked ones, only the next and the newest ones count.
        """
        now = self.database.now()
        agendas = read_agendas(self.database, self.component_name, Reason.TASK, now)
        parts = [*self._searched(agendas), newest_part(self.component_name).where(IS_TASK)]
        row_ids = sorted(self._row_ids_mentioning(text, parts, false()), reverse=True)
        for batch in paging.batch_ids_by_body_size(self.database, row_ids, retries.c.id):
            yield from self._fetch_in_order(batch, retries.c.body)

    def has_unsearched_tasks(self) -> bool:
        """Tell whether more tasks are planned or blocked than `tasks_containing` reads."""
        agendas = read_agendas(self.database, self.component_name, Reason.TASK, self.database.now())
        return any(agenda.has_unsearched for agenda in agendas)

    def ids(self, cause: str | None = None) -> list[UUID]:
        """Return the ids of all waiting commands, or of those with one cause, the oldest first."""
        now = self.database.now()
        agendas, others = self._sources(now)
        columns = retries.c.id, retries.c.command_id, *cause_columns(now)
        found: list[tuple[int, UUID]] = []
        # A command moves from an agenda's rest to its beginning, and from there to a wait list.
        for agenda in agendas:
            is_selected = not self._skips_rest and cause in (None, group_of_planned(agenda))
            if is_selected:
                found += self._read_ids_of_rest(agenda)
        for part in self._filtered([*self._examined(agendas), others], now):
            query = select(*columns).where(part.condition)
            for row_id, command_id, *values in self.database.read_by_index(query):
                if cause is None or hash_cause(*values) == cause:
                    found.append((row_id, command_id))
        return list(dict.fromkeys(command_id for _, command_id in sorted(found)))

    def ids_among(self, command_ids: Sequence[UUID]) -> list[UUID]:
        """Return those of the ids whose commands wait, the oldest first."""
        return self._ids_meeting(command_ids, *self._filters(self.database.now()))

    def tasks_that_may_have_run(self, command_ids: Sequence[UUID]) -> set[UUID]:
        """Return those of the ids that belong to waiting tasks which were claimed or replayed."""
        return set(self._ids_meeting(command_ids, MAY_HAVE_RUN_CONDITION))

    def keyed_tasks_among(self, command_ids: Sequence[UUID]) -> list[UUID]:
        """Return those of the ids that belong to tasks with an ordering key, in their order."""
        position = retries.c.task_position
        return self._ids_meeting(command_ids, position.is_not(None), order=position)

    def count_in_state(self, command_ids: Sequence[UUID], state: WaitState) -> int:
        """Count those of the ids whose commands are in this state."""
        has_state = state_at(self.database.now()) == state
        return len(self._ids_meeting(command_ids, has_state, is_awaited(retries)))

    def states_of(self, command_ids: Sequence[UUID]) -> dict[UUID, WaitState]:
        """Return the state of each of these commands that waits."""
        rows = self._read_column(command_ids, state_at(self.database.now()), is_awaited(retries))
        return {command_id: WaitState(state) for state, command_id in rows}

    def cancellable_among(
        self, command_ids: Sequence[UUID], dead_lease_ids: Collection[UUID]
    ) -> list[UUID]:
        """Return the ids of the commands that can be cancelled.

        A running task with an ordering key can be cancelled only if its lease is a dead one.
        """
        holds_key = is_running_task(self.database.now()) & retries.c.task_key.is_not(None)
        is_free = ~holds_key | retries.c.task_lease.in_(dead_lease_ids)
        return self._ids_meeting(command_ids, is_free, is_awaited(retries))

    def count_paused_tasks(self, command_ids: Sequence[UUID]) -> int:
        """Count those of the ids that belong to tasks of a paused type."""
        if not read_paused_types(self.database, self.component_name):
            return 0
        return len(self._ids_meeting(command_ids, IS_PAUSED_TASK))

    def batches(self, command_ids: Sequence[UUID]) -> Iterator[list[UUID]]:
        """Split command ids, in order, into batches whose bodies fit into memory together."""
        is_own = is_row_of(self.component_name)
        return paging.batch_ids_by_body_size(
            self.database, command_ids, retries.c.command_id, is_own
        )

    @property
    def _skips_rest(self) -> bool:
        """Whether no command is selected that is only planned, as the rest of each agenda is."""
        return self.only_failed or self.planned is False

    def _sources(self, now: datetime) -> _Sources:
        scope = self.database, self.component_name
        if self.aggregates is not None:
            part = part_of_rows(self.component_name, is_command_of(*scope, self.aggregates))
            return _Sources([], self._of_type(part))
        if self.within is not None:
            recent_ids = read_ids_waiting_since(*scope, now - self.within, MAX_RECENT_COMMANDS)
            if recent_ids is not None:  # Else the period has too many, and is only a filter.
                return _Sources([], self._of_type(self._part_of_commands(recent_ids)))
        agendas: list[Agenda] = []
        for reason in (Reason.DATE, Reason.TASK):
            if self.type is None:
                agendas += read_agendas(*scope, reason, now)
            else:
                agendas.append(Agenda(*scope, reason, self.type, now))
        return _Sources(agendas, self._of_type(undated_part(self.component_name)))

    def _part_of_commands(self, command_ids: Sequence[UUID]) -> Part:
        is_listed = IS_LISTED_COMMAND.params(own=self.component_name, ids=command_ids)
        row_ids = select(retries.c.id).where(is_listed)
        return Part(row_id_in_subquery(row_ids, self.database.is_postgresql), NEXT_TIME)

    def _of_type(self, part: Part) -> Part:
        return part if self.type is None else part.where(self.type == MESSAGE_TYPE)

    def _filters(self, now: datetime) -> list[Condition]:
        """Return the conditions that no index helps with."""
        conditions = [has_failed(now)] if self.only_failed else []
        if self.planned is not None:
            is_planned = state_at(self.shown_at or now) == WaitState.PLANNED
            conditions.append(is_planned if self.planned else ~is_planned)
        if self.shown_at is not None:
            conditions.append(_was_waiting_at(self.shown_at))
        if self.within is None:
            return [*conditions, is_awaited(retries)]
        start = (now - self.within).astimezone(UTC)
        start_text = start.isoformat(timespec="microseconds")
        attempt_times = func.coalesce(ATTEMPT_TIMES, start_text)
        return [*conditions, awaited_since(retries) >= start, attempt_times >= start_text]

    def _filtered(self, parts: Iterable[Part], now: datetime) -> list[Part]:
        filters = self._filters(now)
        return [part.where(*filters) for part in parts]

    def _counted(self, sources: _Sources, now: datetime) -> list[Part]:
        parts = [*self._examined(sources.agendas), sources.others]
        for agenda in sources.agendas:
            if self.within is None:
                parts += agenda.sample
            elif agenda.is_long:  # The sample would miss a few new commands.
                parts.append(newest_part(self.component_name).where(agenda.is_in_rest))
                parts += [part.where(~is_among_newest()) for part in agenda.sample]
        return self._filtered(parts, now)

    def _examined(self, agendas: Iterable[Agenda]) -> list[Part]:
        return [part for agenda in agendas for part in agenda.examined]

    def _searched(self, agendas: Iterable[Agenda]) -> list[Part]:
        return [part for agenda in agendas for part in agenda.searched]

    def _read_ids_of_rest(self, agenda: Agenda) -> Iterator[tuple[int, UUID]]:
        """Yield the row id and the command id of each selected row, a page at a time."""
        # As a column, the filter cannot make one query read more than a page.
        is_selected = and_(*self._filters(agenda.now)).label("is_selected")
        for row in agenda.read_rest(retries.c.command_id, is_selected):
            if row.is_selected:
                yield row.id, row.command_id

    def _ids_meeting(
        self,
        command_ids: Sequence[UUID],
        *conditions: Condition,
        order: ColumnElement[Any] = retries.c.id,
    ) -> list[UUID]:
        rows = self._read_column(command_ids, order, *conditions)
        return list(dict.fromkeys(command_id for _, command_id in sorted(rows)))

    def _read_column(
        self, command_ids: Sequence[UUID], column: ColumnElement[Any], *conditions: Condition
    ) -> Iterator[Any]:
        """Yield a value and the id of each of these commands that meets the conditions."""
        for start in range(0, len(command_ids), IDS_PER_QUERY):
            part = self._part_of_commands(command_ids[start : start + IDS_PER_QUERY])
            query = select(column, retries.c.command_id)
            yield from self.database.read_by_index(query.where(part.where(*conditions).condition))

    def _row_ids_mentioning(
        self, text: str, parts: Iterable[Part], is_match: Condition
    ) -> Iterator[int]:
        """Yield, by due time, the rows that meet `is_match` or have the text in their body."""
        search = ColumnTextSearch(text, [retries.c.body])
        may_match = is_match | search.prefilter(self.database.engine.dialect)
        candidates: dict[int, Any] = {}
        for part in parts:
            query = select(part.time, retries.c.id, is_match.label("is_match"))
            rows = self.database.read_by_index(query.where(part.where(may_match).condition))
            candidates |= {row.id: row for row in rows}
        ordered = sorted(candidates.values())
        for start in range(0, len(ordered), IDS_PER_QUERY):
            page = ordered[start : start + IDS_PER_QUERY]
            row_ids = [row.id for row in page if not row.is_match]
            matches = set(search.matching_ids(self.database, retries.c.id, row_ids))
            yield from (row.id for row in page if row.is_match or row.id in matches)

    def _fetch_in_order(
        self, row_ids: list[int], body: ColumnElement[Any] = _BODY_IF_SMALL_SQL_EXPRESSION
    ) -> list[WaitingCommandView]:
        is_listed = paging.build_id_in_list_condition(
            self.database.engine.dialect, retries.c.id, row_ids
        )
        commands = self._fetch_waiting_commands(self._select_commands(body).where(is_listed))
        return [commands[row_id] for row_id in row_ids if row_id in commands]

    def _select_commands(self, body: ColumnElement[Any]) -> Select[Any]:
        """Build the SELECT for `_fetch_waiting_commands`, with the given body expression."""
        now = self.database.now()
        due_at = case((HAS_DUE_TIME, retries.c.due_at), (~IS_BLOCKED_TASK, retries.c.task_due_at))
        # A dated row belongs to the wait list only from its date on.
        list_key = func.coalesce(retries.c.line, case((retries.c.due_at <= now, retries.c.joins)))
        query = select(
            retries.c.id,
            retries.c.command_id,
            retries.c.attempt,
            retries.c.reason,
            due_at.label("next_at"),
            awaited_since(retries).label("recorded_at"),
            ATTEMPT_TIMES.label("attempt_times"),
            SHOWN_ERROR,
            case((IS_POISON_MESSAGE, retries.c.starts), else_=0).label("starts"),
            body.label("listed_body"),
            retries.c.properties,
            retries.c.task_lease,
            has_failed(now).label("has_failed"),
            MAY_HAVE_RUN_CONDITION.label("may_have_run"),
            list_key.label("list_key"),
            case((IS_BLOCKED_TASK, retries.c.task_key)).label("blocking_key"),
            state_at(now).label("state"),
        )
        return query.where(is_awaited(retries))

    def _fetch_waiting_commands(self, query: Select[Any]) -> dict[int, WaitingCommandView]:
        rows = self.database.read_by_index(query)
        first_id_by_key = self._first_commands_of({row.list_key for row in rows if row.list_key})
        row_id_by_task_key = {row.blocking_key: row.id for row in rows if row.blocking_key}
        first_id_by_key |= read_first_tasks(self.database, row_id_by_task_key.values())
        lease_ids = {row.task_lease for row in rows if row.state == WaitState.RUNNING}
        abandoned_lease_ids = find_abandoned_leases(self.database, self.component_name, lease_ids)
        now = self.database.now()
        commands = {}
        for row in rows:
            first_id = first_id_by_key.get(row.list_key or row.blocking_key)
            is_paused = row.state == WaitState.PAUSED
            commands[row.id] = WaitingCommandView(
                id=row.command_id,
                attempt=row.attempt,
                reason=row.reason,
                due_at=row.next_at,
                since=start_of_wait(row.recorded_at, row.attempt_times),
                error=row.error,
                command=StoredCommand(row.listed_body, row.properties),
                may_have_run=row.may_have_run,
                blocked_by=None if first_id == row.command_id else first_id,
                unfinished_starts=row.starts,
                has_failed=bool(row.has_failed),
                wait_state=WaitState(row.state),
                overdue=0.0 if is_paused else overdue_seconds(row.next_at, now),
                is_abandoned=row.task_lease in abandoned_lease_ids,
            )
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
        rows = self.database.read_by_index(query, parameters | {"rows_per_list": 1})
        return {row.line: row.command_id for row in rows}


def _was_waiting_at(moment: datetime) -> Condition:
    """Build the condition that a command was stored, or had first failed, by this time."""
    text = moment.astimezone(UTC).isoformat(timespec="microseconds")
    first_failed_at = func.substr(ATTEMPT_TIMES, 1, len(text))
    return (awaited_since(retries) <= moment) | (first_failed_at <= text)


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
            rows = database.read_by_index(select(MESSAGE_TYPE).where(condition).distinct())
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


def walk_waiting_messages(database: Database, component_name: str) -> Iterator[StoredCommand]:
    """Yield the messages of all waiting commands, with bounded memory."""
    columns = retries.c.id, retries.c.body, retries.c.properties
    # Avoid the indexes on this column: with them, the rows would be sorted for every page.
    query = select(*columns).where(paging.without_index(retries.c.component) == component_name)
    for page in paging.read_query_in_pages(database, query, ROWS_WITH_BODY_PER_QUERY, retries.c.id):
        yield from (StoredCommand(row.body, row.properties) for row in page)


def task_types_among(database: Database, component_name: str, command_ids: Select[Any]) -> set[str]:
    """Return the types of the waiting tasks that have one of the ids that a subquery selects."""
    query = select(retries.c.task_type).where(
        is_row_of(component_name),
        retries.c.command_id.in_(command_ids),
        IS_TASK.is_(true()),  # Otherwise the planner might read the index of all tasks.
    )
    return {task_type for (task_type,) in database.read_by_index(query)}


def select_waiting_of_types(types: Collection[str]) -> Select[Any]:
    type_header = retries.c.properties["headers", "type"].as_string()
    return select(retries.c.id).where(MESSAGE_TYPE.in_(types) | type_header.in_(types))


_SELECT_ALL_WAITING = select(
    *WAITING_COMMAND_COLUMNS, retries.c.body, retries.c.properties, retries.c.task_key
).order_by(retries.c.due_at, retries.c.place, retries.c.id)


def read_all_waiting(database: Database) -> list[tuple[WaitingCommand, StoredCommand]]:
    """Return every waiting command with its message. Only for the database of a test."""
    rows = database.read(_SELECT_ALL_WAITING)
    return [(_decode_for_test(row), StoredCommand(row.body, row.properties)) for row in rows]


def _decode_for_test(row: Any) -> WaitingCommand:
    command = decode_row(row)
    if not (isinstance(command.wait, TaskWait) and row.task_key and not row.task_began_at):
        return command
    # The triggers do not know the test's clock. So take the time at which the task was stored.
    return command._replace(wait=command.wait._replace(due_at=time_of_place(row.place)))
