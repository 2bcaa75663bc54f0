"""The statements by which task processes claim tasks and record their attempts.

No column says that a task runs: a claim moves the task's due time to the end of its lease, so a
task whose process has died becomes due again.
A claim also raises the crash count, and any recorded result resets it.
"""

from collections import defaultdict
from collections.abc import Collection, Sequence
from datetime import datetime, timedelta
from functools import cache
from typing import Any, NamedTuple
from uuid import UUID, uuid4

import sqlalchemy as sa

from persistence.columns import Timestamp
from persistence.config.masking import mask_secrets
from persistence.engine.database import Database, Transaction
from persistence.engine.errors import translate_driver_errors
from persistence.engine.queries import limit_hidden_from_planner
from persistence.stored_messages import StoredCommand
from persistence.tables import retries
from persistence.waiting.due_scan import DueScan, Position, SnapshotWatch, starts_at
from persistence.waiting.encoding import (
    MAY_HAVE_RUN_CONDITION,
    WAITING_COMMAND_COLUMNS,
    decode_row,
)
from persistence.waiting.kinds import WaitingCommand
from persistence.waiting.leases import Lease
from persistence.waiting.lookups import IS_LISTED_COMMAND, IS_OWN_ROW
from persistence.waiting.tasks.pauses import TaskPause, is_type_paused, read_pauses
from persistence.waiting.tasks.rates import Pace, RateRow
from persistence.waiting.wait_lists import (
    NOW_BIND_PARAMETER,
    row_id_in_subquery,
)

# From this crash count on, a task is suspected of killing its process. One crash proves nothing,
# because all tasks that run in a process are counted when it dies.
SUSPECT_CRASH_COUNT = 2
_ANY_CRASH_COUNT = 2**31 - 1
# Part of the reason of a dead letter, if an attempt of its task may have had an effect.
UNKNOWN_RESULT_NOTICE = "Its work may have been done."
# Only the death of its process should end the lease of a task with an ordering key.
KEYED_LEASE_EXTENSION = timedelta(days=1)
# After this time, a process tries again for a rate that another one has locked.
LOCKED_RATE_RETRY_SECONDS = 0.02


class ClaimedTask(NamedTuple):
    """A task that this process has claimed.

    Attributes:
        command_id: The id of the task.
        type: Its public name, such as `task.Charge`.
        message: Its stored body and properties.
        lease_id: The id of the claim.
        crash_count: How many earlier attempts in a row have ended without a result.
        has_key: Whether it has an ordering key, so that no two attempts of it may overlap.
    """

    command_id: UUID
    type: str
    message: StoredCommand
    lease_id: UUID
    crash_count: int
    has_key: bool = False

    @property
    def is_suspect(self) -> bool:
        return self.crash_count >= SUSPECT_CRASH_COUNT


class TaskClaimer:
    """Finds and claims the due tasks of a component. Methods may raise `PersistenceError`."""

    def __init__(self, database: Database, component_name: str) -> None:
        self._database = database
        self._component_name = component_name
        snapshot = SnapshotWatch(database)
        self._scan_by_type: dict[str, DueScan] = defaultdict(lambda: DueScan(snapshot))

    def next_due_times(
        self, types: Sequence[str], within: timedelta, *, with_suspects: bool
    ) -> dict[str, datetime]:
        """Return the earliest due time of each type that has a task due within this time."""
        now = self._database.now()
        parameters: dict[str, Any] = {
            "until": now + within,
            "crash_limit": _crash_limit(with_suspects),
        }
        for index, task_type in enumerate(types):
            parameters[f"type_{index}"] = task_type
            parameters |= self._scan_by_type[task_type].begin(now).as_parameters(f"_{index}")
        rows = self._execute(_select_first_tasks(len(types)), parameters)
        first_by_type = {task_type: Position(time, row_id) for task_type, time, row_id in rows}
        for task_type in types:
            first = first_by_type.get(task_type)
            self._scan_by_type[task_type].end(first, now, has_skipped_rows=not with_suspects)
        return {task_type: first.time for task_type, first in first_by_type.items()}

    def claim(
        self, task_type: str, limit: int, lease: Lease, *, with_suspects: bool
    ) -> list[ClaimedTask]:
        """Claim up to `limit` due tasks of one type, in one committed statement.

        At most one of them is a suspect, and none unless `with_suspects` is set. A paused type has
        no due tasks.
        """
        with translate_driver_errors(), self._database.autocommit_connection() as connection:
            return self._claim(connection, task_type, limit, lease, with_suspects)

    def claim_at_pace(
        self, task_type: str, limit: int, lease: Lease, pace: Pace, *, with_suspects: bool
    ) -> tuple[list[ClaimedTask], float]:
        """Claim as `claim` does, but no more tasks than the rate limit of their class allows.

        Returns:
            The tasks, and the seconds until the rate limit allows the next claim.
        """
        with translate_driver_errors(), self._database.engine.begin() as connection:
            rate = RateRow(connection, self._component_name, pace)
            times = rate.lock()
            if times is None:
                return [], LOCKED_RATE_RETRY_SECONDS
            next_at, now = times
            limit = min(limit, pace.allowed_claims(next_at, now))
            tasks = self._claim(connection, task_type, limit, lease, with_suspects) if limit else []
            start = pace.start(next_at, now)
            if tasks or start < next_at:
                next_at, now = rate.advance(start, len(tasks) * pace.interval)
        return tasks, pace.seconds_until_claim(next_at, now)

    def _claim(
        self,
        connection: sa.Connection,
        task_type: str,
        limit: int,
        lease: Lease,
        with_suspects: bool,
    ) -> list[ClaimedTask]:
        parameters = {
            "own": self._component_name,
            "type": task_type,
            "limit": limit,
            "now": self._database.now(),
            "lease": lease.id,
            "lease_ends_at": lease.ends_at,
            "keyed_lease_ends_at": lease.ends_at + KEYED_LEASE_EXTENSION,
            "crash_limit": _crash_limit(with_suspects),
            **self._scan_by_type[task_type].position.as_parameters(),
        }
        statement = _build_claim_statement(self._database.is_postgresql)
        return [
            ClaimedTask(
                row.command_id,
                task_type,
                StoredCommand(row.body, row.properties),
                lease.id,
                crash_count=row.starts - 1,
                has_key=row.has_key,
            )
            for row in connection.execute(statement, parameters).all()
        ]

    def claim_by_id(self, command_id: UUID) -> ClaimedTask:
        """Claim one task for a test. Its lease has already ended, so it stays due until it ends."""
        lease_id = uuid4()
        began_at = sa.func.coalesce(retries.c.task_began_at, NOW_BIND_PARAMETER)
        statement = (
            retries.update()
            .where(IS_OWN_ROW, retries.c.command_id == command_id)
            .values(task_lease=lease_id, task_began_at=began_at)
            .returning(retries.c.task_type, retries.c.body, retries.c.properties)
        )
        (row,) = self._execute(statement, {"now": self._database.now()})
        message = StoredCommand(row.body, row.properties)
        return ClaimedTask(command_id, row.task_type, message, lease_id, crash_count=0)

    def _execute(self, statement: sa.Executable, parameters: dict[str, Any]) -> Sequence[Any]:
        with translate_driver_errors(), self._database.autocommit_connection() as connection:
            return connection.execute(statement, {"own": self._component_name, **parameters}).all()


class TaskRows:
    """Locks and updates the rows of tasks in one transaction."""

    def __init__(self, transaction: Transaction, component_name: str) -> None:
        self._transaction = transaction
        self._component_name = component_name
        self._pauses_by_type: dict[str, list[TaskPause]] = {}

    def lock(self, command_ids: Collection[UUID]) -> tuple[dict[UUID, WaitingCommand], set[UUID]]:
        """Lock the rows of tasks without blocking.

        Returns:
            The locked tasks by id, and the ids of those that another transaction has locked. A
            task whose row is gone is in neither.
        """
        parameters = {"own": self._component_name, "ids": list(command_ids)}
        rows = self._transaction.begin_and_read(_LOCK_TASKS, parameters)
        locked = {row.command_id: decode_row(row) for row in rows}
        missing = [command_id for command_id in command_ids if command_id not in locked]
        if not missing:
            return locked, set()
        rows = self._transaction.read(_SELECT_TASK_IDS, parameters | {"ids": missing})
        return locked, {row.command_id for row in rows}

    def may_have_run(self, row_id: int) -> bool:
        """Tell whether a task was ever claimed or replayed."""
        query = sa.select(retries.c.id).where(retries.c.id == row_id, MAY_HAVE_RUN_CONDITION)
        return bool(self._transaction.read(query, {}))

    def pauses(self, task_type: str) -> list[TaskPause]:
        """Return the present and the past pauses of a type."""
        if task_type not in self._pauses_by_type:
            pauses = read_pauses(self._transaction, self._component_name, task_type)
            self._pauses_by_type[task_type] = pauses
        return self._pauses_by_type[task_type]

    def schedule_retry(
        self, row_id: int, message: StoredCommand, attempt: int, due_at: datetime, error: str | None
    ) -> None:
        """End a task's lease after a failed or deferred attempt, and set the time of the next one.

        The row is updated in place, so that the late success of another attempt still finds it.
        """
        parameters = {
            "row": row_id,
            "new_properties": message.properties,
            "new_attempt": attempt,
            "due": due_at,
            "new_error": error and mask_secrets(error),
        }
        with translate_driver_errors():
            self._transaction.execute(_SCHEDULE_RETRY, parameters)


def _crash_limit(with_suspects: bool) -> int:
    return _ANY_CRASH_COUNT if with_suspects else SUSPECT_CRASH_COUNT


_IS_BELOW_CRASH_LIMIT = retries.c.starts < sa.bindparam("crash_limit", type_=sa.Integer)


@cache
def _select_first_tasks(type_count: int) -> sa.Executable:
    def select_first(index: int) -> sa.Select[Any]:
        query = sa.select(retries.c.task_type, retries.c.task_due_at, retries.c.id).where(
            IS_OWN_ROW,
            retries.c.task_type == sa.bindparam(f"type_{index}"),
            starts_at(retries.c.task_due_at, suffix=f"_{index}"),
            # The index keeps the lease ends of finished tasks for as long as a snapshot is held.
            retries.c.task_due_at <= sa.bindparam("until", type_=Timestamp),
            _IS_BELOW_CRASH_LIMIT,
        )
        query = query.order_by(retries.c.task_due_at, retries.c.id)
        return sa.select(query.limit(sa.literal_column("1", sa.Integer)).subquery())

    return sa.union_all(*map(select_first, range(type_count)))


@cache
def _build_claim_statement(is_postgresql: bool) -> sa.Executable:
    candidates = (
        sa.select(retries.c.id, retries.c.starts)
        .where(IS_OWN_ROW, retries.c.task_type == sa.bindparam("type"), _IS_BELOW_CRASH_LIMIT)
        .where(~is_type_paused(sa.bindparam("own"), sa.bindparam("type")))
        .where(starts_at(retries.c.task_due_at), retries.c.task_due_at <= NOW_BIND_PARAMETER)
        .order_by(retries.c.task_due_at, retries.c.id)
        .limit(limit_hidden_from_planner("limit"))
        .with_for_update(skip_locked=True)
        .cte("candidates")
    )
    is_suspect = candidates.c.starts >= SUSPECT_CRASH_COUNT
    first_suspect = sa.select(sa.func.min(candidates.c.id)).where(is_suspect).correlate(None)
    chosen_ids = sa.select(candidates.c.id).where(
        sa.or_(~is_suspect, candidates.c.id == first_suspect.scalar_subquery())
    )
    has_key = retries.c.task_key.is_not(None)
    lease_end = sa.case(
        (has_key, sa.bindparam("keyed_lease_ends_at", type_=Timestamp)),
        else_=sa.bindparam("lease_ends_at", type_=Timestamp),
    )
    return (
        retries.update()
        .where(row_id_in_subquery(chosen_ids, is_postgresql))
        .values(
            starts=retries.c.starts + 1,
            task_lease=sa.bindparam("lease", type_=sa.Uuid),
            task_due_at=lease_end,
            task_began_at=sa.func.coalesce(retries.c.task_began_at, NOW_BIND_PARAMETER),
        )
        .returning(
            *retries.c["command_id", "body", "properties", "starts"], has_key.label("has_key")
        )
    )


_SELECT_TASK_IDS = sa.select(retries.c.command_id).where(IS_LISTED_COMMAND)
_LOCK_TASKS = (
    sa.select(*WAITING_COMMAND_COLUMNS).where(IS_LISTED_COMMAND).with_for_update(skip_locked=True)
)
_SCHEDULE_RETRY = (
    retries.update()
    .where(retries.c.id == sa.bindparam("row"))
    .values(
        properties=sa.bindparam("new_properties", type_=retries.c.properties.type),
        attempt=sa.bindparam("new_attempt", type_=sa.Integer),
        error=sa.bindparam("new_error", type_=sa.Text),
        task_due_at=sa.bindparam("due", type_=Timestamp),
        task_lease=None,
        starts=0,
    )
)
