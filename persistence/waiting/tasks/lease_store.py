"""The statements that end a lease without a result, or change its time."""

from collections.abc import Collection, Sequence
from datetime import timedelta
from typing import Any
from uuid import UUID

import sqlalchemy as sa

from persistence.columns import Timestamp
from persistence.engine.database import Database
from persistence.engine.errors import translate_driver_errors
from persistence.engine.process_locks import is_lock_held
from persistence.engine.queries import ColumnInListCondition
from persistence.tables import retries
from persistence.waiting.encoding import IS_TRIED_TASK
from persistence.waiting.leases import find_abandoned_leases, owner_lock_prefix, owner_of
from persistence.waiting.lookups import IS_LISTED_COMMAND, IS_OWN_ROW
from persistence.waiting.wait_lists import row_id_in_subquery

_HAS_LEASE = retries.c.task_lease.is_not(None)
_HAS_LISTED_LEASE = ColumnInListCondition(retries.c.task_lease)
_UNDONE_CRASH_COUNT = retries.c.starts - 1

_SELECT_LEASES = sa.select(retries.c.task_lease).where(IS_OWN_ROW, IS_TRIED_TASK, _HAS_LEASE)
_SELECT_LEASES_OF_TASKS = sa.select(retries.c.command_id, retries.c.task_lease).where(
    IS_LISTED_COMMAND
)


class LeaseStore:
    """The leases of a component's tasks. Methods may raise `PersistenceError`.

    A change skips the rows that another transaction has locked.
    """

    def __init__(self, database: Database, component_name: str) -> None:
        self._database = database
        self._component_name = component_name

    def all_ids(self) -> set[UUID]:
        """Return the leases that have a task without a recorded result."""
        return {lease_id for (lease_id,) in self._execute(_SELECT_LEASES, {})}

    def of_tasks(self, task_ids: Collection[UUID]) -> dict[UUID, UUID | None]:
        """Return the lease of each of these tasks that has not ended."""
        return dict(map(tuple, self._execute(_SELECT_LEASES_OF_TASKS, {"ids": list(task_ids)})))

    def release(self, lease_ids: Collection[UUID], except_task_ids: Collection[UUID] = ()) -> None:
        """Undo claims: their unfinished tasks are due at once, and no crash is counted."""
        is_chosen = _HAS_LISTED_LEASE & retries.c.command_id.not_in(except_task_ids)
        changes = {"starts": _UNDONE_CRASH_COUNT, "task_lease": None}
        self._update(is_chosen, timedelta(0), changes, lease_ids)

    def release_later(
        self, lease_ids: Collection[UUID], task_ids: Collection[UUID], after: timedelta
    ) -> None:
        """Let the leases of these tasks end after a time, and count no crash."""
        is_chosen = _HAS_LISTED_LEASE & retries.c.command_id.in_(task_ids)
        self._update(is_chosen, after, {"starts": _UNDONE_CRASH_COUNT}, lease_ids)

    def revoke(self, lease_ids: Collection[UUID]) -> int:
        """End leases now, and leave their crash counted. Return the number of their tasks."""
        return self._update(_HAS_LISTED_LEASE, timedelta(0), {"task_lease": None}, lease_ids)

    def extend_all(self, at_least: timedelta) -> None:
        """Let no lease end within this time, even if it has ended already."""
        end = sa.literal(self._database.now() + at_least, Timestamp)
        # No planner looks into `IS TRUE`, so it cannot choose the index of all due tasks.
        ends_sooner = (retries.c.task_due_at < end).is_(sa.true())
        self._update(_HAS_LEASE & ends_sooner, at_least, {})

    def _update(
        self,
        is_chosen: sa.ColumnElement[bool],
        due_in: timedelta,
        changes: dict[str, Any],
        lease_ids: Collection[UUID] = (),
    ) -> int:
        row_ids = sa.select(retries.c.id).where(IS_OWN_ROW, IS_TRIED_TASK, is_chosen)
        row_ids = row_ids.with_for_update(skip_locked=True)
        update = retries.update().where(row_id_in_subquery(row_ids, self._database.is_postgresql))
        update = update.values(task_due_at=self._database.now() + due_in, **changes)
        parameters = {"ids": list(lease_ids)} if lease_ids else {}
        return len(self._execute(update.returning(retries.c.id), parameters))

    def _execute(self, statement: sa.Executable, parameters: dict[str, Any]) -> Sequence[Any]:
        with translate_driver_errors(), self._database.autocommit_connection() as connection:
            return connection.execute(statement, {"own": self._component_name, **parameters}).all()


def find_dead_leases(database: Database, component_name: str) -> set[UUID]:
    """Return the leases of processes that count as gone, and hold no life lock."""
    all_ids = LeaseStore(database, component_name).all_ids()
    abandoned_ids = find_abandoned_leases(database, component_name, all_ids)
    prefix = owner_lock_prefix(component_name)
    owners = set(map(owner_of, abandoned_ids))
    dead = {owner for owner in owners if not is_lock_held(database, prefix + owner)}
    return {each for each in abandoned_ids if owner_of(each) in dead}
