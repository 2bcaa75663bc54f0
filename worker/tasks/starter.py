"""Claims as many due tasks as pools and rate limits allow, and hands them to the pools."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import datetime, timedelta
from math import inf
from time import monotonic
from uuid import UUID

from persistence.waiting.leases import Lease, new_lease_id
from persistence.waiting.tasks.claims import ClaimedTask, TaskClaimer
from persistence.waiting.tasks.lease_store import LeaseStore
from persistence.waiting.tasks.pauses import read_paused_types
from persistence.waiting.tasks.rates import Pace
from worker.component import Component
from worker.definition.give_up import is_give_up_type
from worker.definition.task_handler import pace_of
from worker.tasks.attempt import FinishedAttempt
from worker.tasks.decisions import failure_after_crashes
from worker.tasks.pool import TaskPool
from worker.tasks.result_buffer import ResultBuffer

# A lease lasts this much longer than the timeout, so that there is time to record the result.
LEASE_MARGIN = timedelta(seconds=30)
# After a stop, the next process frees a keyed task as soon as this one has ended. Without such a
# process, as after a rollback, the lease ends after this time.
KEYED_RELEASE_DELAY = timedelta(seconds=60)
# Tasks that seem due but cannot be claimed are locked by another transaction.
LOCKED_TASK_RETRY_SECONDS = 0.05
# How far each look at the due times reaches. A busy process looks often, and so less far: else it
# would read the same index entries again and again.
LOOK_AHEAD_SECONDS = 0.5
BUSY_LOOK_AHEAD_SECONDS = 0.05
# How often the paused types are read. Each claim checks its own type too. So a pause takes effect
# at once, and its end within two seconds.
PAUSE_POLL_SECONDS = 0.5


class TaskStarter:
    """Fills the free places with due tasks. Methods may raise `PersistenceError`.

    A process runs at most one suspect at a time: a task during which processes have died twice. So
    only the task that kills its process goes on collecting crashes, and not its neighbours.

    Args:
        component: The component whose tasks these are.
        pool_by_type: The pool that runs each type of task.
        result_buffer: Takes the failures of tasks that have crashed too often to run.
        process_id: The key of this process in the table `processes`.
    """

    def __init__(
        self,
        component: Component,
        pool_by_type: Mapping[str, TaskPool],
        result_buffer: ResultBuffer,
        process_id: UUID,
    ) -> None:
        self._process_id = process_id
        self._database = component.database
        self._component_name = component.settings.component_name
        self._max_attempts = component.settings.max_attempts
        self._claimer = TaskClaimer(component.database, self._component_name)
        self._leases = LeaseStore(component.database, self._component_name)
        self._pool_by_type = pool_by_type
        self._pools = set(pool_by_type.values())
        self._unanswered_lease_ids: set[UUID] = set()
        self._result_buffer = result_buffer
        self._pace_by_type = _pace_by_type(component)
        self._paused_types: set[str] = set()
        # The earliest due time of each type, as the last look or a notification has told it.
        self._due_times: dict[str, datetime] = {}
        # These times are those of `monotonic`.
        self._throttled_until = dict.fromkeys(self._pace_by_type.values(), -inf)
        self._pauses_read_at = -inf
        self._looked_at = dict.fromkeys(pool_by_type, -inf)

    def start_due_tasks(self, ending_before: float) -> float:
        """Claim and start due tasks, the oldest first. Return the seconds until the next look.

        A busy process compares the types only every `BUSY_LOOK_AHEAD_SECONDS`.
        Only tasks whose timeout ends before the monotonic time `ending_before` are claimed.
        """
        self._release_unanswered_claims()
        self._read_pauses_if_due()
        now = monotonic()
        types = [
            task_type
            for task_type, pool in self._pool_by_type.items()
            if self._can_claim(task_type) and now + pool.timeout.total_seconds() < ending_before
        ]
        seconds = self._start_due_tasks_of(types) if types else inf
        waits = (until - monotonic() for until in self._throttled_until.values() if until > now)
        return min([seconds, *waits])

    def expect(self, task_types: Iterable[str]) -> None:
        """Note that tasks of these types are probably due, so that their claim needs no look."""
        for task_type in self._pool_by_type.keys() & task_types:
            self._due_times.setdefault(task_type, self._database.last_known_time())

    def is_throttled(self, task_type: str) -> bool:
        """Tell whether a rate limit allows no claim of a type now. Other threads may call this."""
        pace = self._pace_by_type.get(task_type)
        return pace is not None and monotonic() < self._throttled_until[pace]

    def release_unfinished_tasks(self, crashed_ids: Collection[UUID]) -> None:
        """Give up the leases of the tasks without a recorded result, because the process stops.

        Those in `crashed_ids` are to blame for the stop. They keep theirs, and so count a crash.
        A running task with an ordering key keeps its lease until the process has ended.
        """
        running = [task for pool in self._pools for task in pool.pending_tasks]
        lease_ids = {task.lease_id for task in (*running, *self._result_buffer.tasks)}
        lease_ids |= self._unanswered_lease_ids
        keyed_ids = {task.command_id for task in running if task.has_key}.difference(crashed_ids)
        if lease_ids:
            self._leases.release(lease_ids, except_task_ids=[*crashed_ids, *keyed_ids])
        if keyed_ids:
            self._leases.release_later(lease_ids, keyed_ids, KEYED_RELEASE_DELAY)

    def _read_pauses_if_due(self) -> None:
        if self._pools and monotonic() - self._pauses_read_at >= PAUSE_POLL_SECONDS:
            self._paused_types = set(read_paused_types(self._database, self._component_name))
            self._pauses_read_at = monotonic()

    def _can_claim(self, task_type: str) -> bool:
        is_held_back = task_type in self._paused_types or self.is_throttled(task_type)
        return self._pool_by_type[task_type].free_places > 0 and not is_held_back

    def _start_due_tasks_of(self, types: Sequence[str]) -> float:
        """Claim the tasks that are known to be due. Then look for more, if that can be of use."""
        seconds_since_look = monotonic() - min(self._looked_at[each] for each in types)
        is_busy = seconds_since_look < BUSY_LOOK_AHEAD_SECONDS
        was_idle = not self._runs_tasks()
        # Older due times still show that a type has tasks, but not which type has the oldest.
        if is_busy or len(self._due_times.keys() & types) == 1:
            self._claim_by_due_times(types)
        if is_busy and not any(map(self._can_claim, types)):
            return inf
        has_started_all = was_idle and self._runs_tasks() and not self._due_times
        if has_started_all and seconds_since_look < LOOK_AHEAD_SECONDS:
            return BUSY_LOOK_AHEAD_SECONDS  # A look now would delay the result of a short task.
        seconds_ahead = BUSY_LOOK_AHEAD_SECONDS if is_busy else LOOK_AHEAD_SECONDS
        self._read_due_times(types, timedelta(seconds=seconds_ahead))
        return min(seconds_ahead, self._claim_by_due_times(types))

    def _read_due_times(self, types: Sequence[str], within: timedelta) -> None:
        self._looked_at |= dict.fromkeys(types, monotonic())
        found = self._claimer.next_due_times(types, within, with_suspects=not self._runs_suspect())
        others = {name: time for name, time in self._due_times.items() if name not in types}
        self._due_times = others | found

    def _claim_by_due_times(self, types: Sequence[str]) -> float:
        """Claim the types that are due, the oldest first. Return the seconds until the next."""
        seconds_until_due = inf
        for task_type in sorted(self._due_times.keys() & types, key=self._due_times.__getitem__):
            seconds = (self._due_times[task_type] - self._database.now()).total_seconds()
            if seconds <= 0:
                seconds = self._claim_and_start(task_type)
            seconds_until_due = min(seconds_until_due, seconds)
        return seconds_until_due

    def _claim_and_start(self, task_type: str) -> float:
        """Claim due tasks of one type. Return the seconds after which to look at it again."""
        pool = self._pool_by_type[task_type]
        if not self._can_claim(task_type):  # Another type of its class has been claimed.
            return inf
        lease_ends_at = self._database.now() + pool.timeout + LEASE_MARGIN
        lease = Lease(new_lease_id(self._process_id), lease_ends_at)
        self._unanswered_lease_ids.add(lease.id)
        tasks = self._claim(task_type, pool.free_places, lease)
        self._unanswered_lease_ids.remove(lease.id)
        for task in tasks:
            failure = failure_after_crashes(task.crash_count, self._max_attempts)
            if failure:
                self._result_buffer.add([FinishedAttempt(task, failure)])
            else:
                pool.start(task)
        if not self._can_claim(task_type):
            return inf  # It probably has more due tasks, so its due time stays known.
        del self._due_times[task_type]
        return 0.0 if tasks else LOCKED_TASK_RETRY_SECONDS

    def _claim(self, task_type: str, limit: int, lease: Lease) -> list[ClaimedTask]:
        with_suspects = not self._runs_suspect()
        pace = self._pace_by_type.get(task_type)
        if pace is None:
            return self._claimer.claim(task_type, limit, lease, with_suspects=with_suspects)
        tasks, seconds = self._claimer.claim_at_pace(
            task_type, limit, lease, pace, with_suspects=with_suspects
        )
        self._throttled_until[pace] = monotonic() + seconds
        return tasks

    def _release_unanswered_claims(self) -> None:
        """Undo claims whose answer was lost in an outage, so that they do not count as crashes."""
        if self._unanswered_lease_ids:
            self._leases.release(self._unanswered_lease_ids)
            self._unanswered_lease_ids.clear()

    def _runs_tasks(self) -> bool:
        return any(pool.busy_places for pool in self._pools)

    def _runs_suspect(self) -> bool:
        """Tell whether a suspect would be counted as crashed if the process died now."""
        is_unrecorded = any(task.is_suspect for task in self._result_buffer.tasks)
        return is_unrecorded or any(pool.runs_suspect for pool in self._pools)


def _pace_by_type(component: Component) -> dict[str, Pace]:
    """Return the rate limit of each type that has one. All types of a class share it."""
    paces = {name: pace_of(handler) for name, handler in component.handler_by_task_type.items()}
    return {name: pace for name, pace in paces.items() if pace and not is_give_up_type(name)}
