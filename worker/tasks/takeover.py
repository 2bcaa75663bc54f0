"""Makes the tasks of dead processes due again, long before their leases would end.

A process is dead if it no longer reports, and its lock is free. Neither is enough: a frozen process
does not report either, and each outage of the database frees all locks.
"""

from collections.abc import Callable, Collection
from datetime import timedelta
from math import inf
from time import monotonic
from uuid import UUID

from persistence.engine.process_locks import is_lock_held, list_file_locks, remove_file_lock
from persistence.processes.reports import read_task_process_signs
from persistence.waiting.leases import Owner, owner_lock_prefix, owner_of
from persistence.waiting.tasks.claims import ClaimedTask
from persistence.waiting.tasks.lease_store import LeaseStore
from worker.component import Component
from worker.runtime.exceptions import LeaseLost
from worker.runtime.logs.logger import log

LOOK_SECONDS = 2.5
SILENCE_SECONDS = 20.0
# If this process has not looked or not reported for longer, the database may have been away.
MAX_GAP_SECONDS = 10.0


class Takeover:
    """Watches the other task processes, and the leases of this one.

    Args:
        component: The component whose tasks these are.
        process_id: The key of this process in the table `processes`.
        running_keyed_tasks: Returns the tasks with an ordering key that run in this process.
    """

    def __init__(
        self,
        component: Component,
        process_id: UUID,
        running_keyed_tasks: Callable[[], Collection[ClaimedTask]],
    ) -> None:
        self._database = component.database
        self._component_name = component.settings.component_name
        self._leases = LeaseStore(self._database, self._component_name)
        self._lock_prefix = owner_lock_prefix(self._component_name)
        self._process_id = process_id
        self._running_keyed_tasks = running_keyed_tasks
        self._watched: set[Owner] | None = None  # They may have leases. None if that is unknown.
        # These times are those of `monotonic`. A contact is a look that finds our own report.
        self._looked_at = -inf
        self._contact_at = monotonic()
        self._in_contact_since = monotonic()

    def note_outage_at_start(self) -> None:
        """Assume that the database has been away for long."""
        self._contact_at = -inf

    def look_if_due(self) -> None:
        """Free the tasks of dead processes. Call this before each claim.

        Raises:
            PersistenceError: The database is not usable.
            LeaseLost: Another process has taken this one for dead.
        """
        if monotonic() < self._looked_at + LOOK_SECONDS:
            return
        self._require_own_leases()
        signs = read_task_process_signs(self._database, self._component_name, SILENCE_SECONDS)
        if monotonic() - self._contact_at > MAX_GAP_SECONDS:
            self._resume_after_gap()
        self._looked_at = monotonic()
        if any(each.id == self._process_id and each.is_recent for each in signs):
            self._contact_at = monotonic()

        reporting = {owner_of(each.id) for each in signs if not each.has_stopped}
        stopped = {owner_of(each.id) for each in signs if each.has_stopped}
        watched = self._find_owners() if self._watched is None else self._watched
        may_judge = monotonic() - self._in_contact_since >= SILENCE_SECONDS
        absent = watched - reporting if may_judge else watched & stopped
        dead = set(filter(self._is_lock_free, absent))
        self._watched = (watched | reporting) - self._free_tasks_of(dead)

    def _require_own_leases(self) -> None:
        tasks = self._running_keyed_tasks()
        if not tasks:
            return
        lease_by_task = self._leases.of_tasks([task.command_id for task in tasks])
        for task in tasks:
            if lease_by_task.get(task.command_id) != task.lease_id:
                log.error(
                    "a running task has been taken over; exiting", command=str(task.command_id)
                )
                raise LeaseLost(task.command_id)

    def _resume_after_gap(self) -> None:
        # Leases end during an outage, while the results wait in the memory of their owners.
        self._leases.extend_all(timedelta(seconds=SILENCE_SECONDS))
        self._watched = None
        self._in_contact_since = monotonic()

    def _find_owners(self) -> set[Owner]:
        with_file = map(Owner, list_file_locks(self._database, self._lock_prefix))
        return {*map(owner_of, self._leases.all_ids()), *with_file}

    def _is_lock_free(self, owner: Owner) -> bool:
        return not is_lock_held(self._database, self._lock_prefix + owner)

    def _free_tasks_of(self, dead: set[Owner]) -> set[Owner]:
        """End the leases of dead processes. Return those that have left nothing behind."""
        if not dead:
            return set()
        lease_ids = {each for each in self._leases.all_ids() if owner_of(each) in dead}
        if lease_ids and (task_count := self._leases.revoke(lease_ids)):
            log.warning("the tasks of an ended process run again", tasks=task_count)
        # The others need another look, because a row of theirs may have been locked.
        cleared = dead - set(map(owner_of, lease_ids))
        for owner in cleared:
            remove_file_lock(self._database, self._lock_prefix + owner)
        return cleared
