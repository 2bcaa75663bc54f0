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
from persistence.processes.reports import TaskProcessSign, read_task_process_signs
from persistence.waiting.leases import Owner, owner_lock_prefix, owner_of
from persistence.waiting.tasks.claims import ClaimedTask
from persistence.waiting.tasks.lease_store import LeaseStore
from worker.component import Component
from worker.runtime.exceptions import LeaseLost
from worker.runtime.logs.logger import log
from worker.tasks.life_lock import LifeLock

LOOK_SECONDS = 2.5
SILENCE_SECONDS = 20.0
# A shorter outage cannot outlast the margin of a lease.
MAX_GAP_SECONDS = 10.0
# All leases are read this often, to find those of a process that has never reported.
SEARCH_SECONDS = 600.0


class Takeover:
    """Watches the other task processes, and the leases of this one.

    Args:
        component: The component whose tasks these are.
        process_id: The key of this process in the table `processes`.
        running_keyed_tasks: Returns the tasks with an ordering key that run in this process.

    Attributes:
        life_lock: The lock of this process.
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
        lock_database = component.settings.open_database(connections=1)
        self.life_lock = LifeLock(lock_database, self._lock_prefix + owner_of(process_id))
        self._process_id = process_id
        self._running_keyed_tasks = running_keyed_tasks
        self._watched: set[Owner] = set()  # They may have leases.
        self._has_met_outage = False  # since the last look
        # These times are those of `monotonic`.
        self._looked_at = -inf
        self._searched_at = -inf
        self._reported_at = -inf  # when a look last found a recent report of this process
        self._may_judge_at = inf

    def note_outage(self) -> None:
        self._has_met_outage = True

    def look_if_due(self) -> None:
        """Free the tasks of dead processes. Call this before each claim.

        Raises:
            PersistenceError: The database is not usable.
            LeaseLost: Another process has taken this one for dead.
        """
        if monotonic() < self._looked_at + LOOK_SECONDS:
            return
        self._require_own_leases()
        self.life_lock.renew()
        has_gap = monotonic() > self._reported_at + MAX_GAP_SECONDS
        if has_gap and self._has_met_outage:
            # Leases have ended meanwhile, and their results wait in the memory of their owners.
            self._leases.extend_all(timedelta(seconds=SILENCE_SECONDS))
        signs = read_task_process_signs(self._database, self._component_name, SILENCE_SECONDS)
        self._note_contact(signs)
        self._search_if_due()
        dead = set(filter(self._is_lock_free, self._watch_for_absence(signs)))
        if dead:
            self._free_tasks_of(dead)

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

    def _note_contact(self, signs: Collection[TaskProcessSign]) -> None:
        """Begin the wait before judging anew if others may have been unable to report, too."""
        now = monotonic()
        if self._has_met_outage or now > self._reported_at + MAX_GAP_SECONDS:
            self._may_judge_at = now + SILENCE_SECONDS
        if now > self._looked_at + SILENCE_SECONDS:  # A process may have come and gone unseen.
            self._searched_at = -inf
        if any(each.id == self._process_id and each.is_recent for each in signs):
            self._reported_at = now
        self._has_met_outage = False
        self._looked_at = now

    def _search_if_due(self) -> None:
        if monotonic() >= self._searched_at + SEARCH_SECONDS:
            self._watched.update(map(owner_of, self._leases.all_ids()))
            self._watched.update(map(Owner, list_file_locks(self._database, self._lock_prefix)))
            self._searched_at = monotonic()

    def _watch_for_absence(self, signs: Collection[TaskProcessSign]) -> set[Owner]:
        """Return the watched processes that have stopped or, if we may judge, are silent."""
        reporting = {owner_of(each.id) for each in signs if not each.has_stopped}
        self._watched |= reporting
        if monotonic() >= self._may_judge_at:
            return self._watched - reporting
        return self._watched & {owner_of(each.id) for each in signs if each.has_stopped}

    def _is_lock_free(self, owner: Owner) -> bool:
        return not is_lock_held(self._database, self._lock_prefix + owner)

    def _free_tasks_of(self, dead: set[Owner]) -> None:
        lease_ids = self._leases.all_ids()
        if dead_ids := {each for each in lease_ids if owner_of(each) in dead}:
            task_count = self._leases.revoke(dead_ids)
            log.warning("the tasks of an ended process run again", tasks=task_count)
            lease_ids = self._leases.all_ids()  # A locked row keeps its lease until the next look.
        for owner in dead - set(map(owner_of, lease_ids)):
            remove_file_lock(self._database, self._lock_prefix + owner)
            self._watched.remove(owner)
