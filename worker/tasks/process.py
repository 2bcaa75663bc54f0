"""The main loop of a task process: record finished attempts, claim due tasks, and wait.

The main thread alone writes to the database. Other threads and one event loop run the tasks, with
no transaction open. Any number of these processes may run, and none needs the broker. During an
outage of the database, a process claims nothing, and is not ready.
"""

from collections.abc import Callable, Collection, Iterable
from concurrent import futures
from contextlib import suppress
from contextvars import Context
from functools import partial
from math import inf
from time import monotonic
from typing import Any
from uuid import UUID

from persistence.engine import errors
from persistence.processes.states import ProcessState
from persistence.schema.number_check import install_number_column_check
from persistence.waiting.tasks.claims import ClaimedTask
from persistence.write_probe import check_database_writable
from worker.component import Component
from worker.definition.async_task_handler import AsyncTaskHandler
from worker.definition.task_handler import TaskHandlerClass, TaskQueries
from worker.processing import ownership
from worker.runtime.exceptions import EventLoopBlocked, StopRequested, TaskThreadsStuck
from worker.runtime.health import Health, require_schema
from worker.runtime.logs.logger import log
from worker.runtime.outage import OutageRetrier, OutageTracker
from worker.runtime.pause import Pause
from worker.runtime.stop import StopFlag
from worker.runtime.watchdog import HUNG_EXIT_CODE
from worker.tasks.attempt import AsyncAttemptRunner, AttemptRunner
from worker.tasks.coroutines import CoroutinePool, leave_after_attempts
from worker.tasks.lifespan import Lifespan
from worker.tasks.loop_watch import LoopWatch
from worker.tasks.pool import TaskPool
from worker.tasks.reporter import TaskReporter
from worker.tasks.result_buffer import ResultBuffer
from worker.tasks.shared_loop import SharedLoop
from worker.tasks.starter import TaskStarter
from worker.tasks.takeover import Takeover
from worker.tasks.threads import ThreadPool
from worker.tasks.wakeup import Wakeup

POSTGRESQL_POLL_SECONDS = 0.5  # for tasks that become due without a notification
SQLITE_POLL_SECONDS = 0.1
QUERY_CONNECTIONS = 4  # shared by all threads, for `queries` and `database` of handlers
DRAIN_POLL_SECONDS = 0.1  # leaves time to release the leases before the watchdog ends the process
LEAVE_GRACE_SECONDS = 0.7  # for lifespans, after the time to drain; the watchdog allows a second
# Only a restart frees overdue places. The other handler classes go on for this long before it.
MAX_STUCK_SECONDS = 300.0

_OUTAGE_ERRORS = (errors.DatabaseUnavailable, errors.TransactionConflict, errors.ConcurrentWrite)


class TaskProcess:
    """Runs the stored tasks of a component until it is asked to stop.

    Args:
        component: The component whose tasks are run.
        stop: Set when the process is asked to end.
        health: Where the process reports its state.
    """

    def __init__(self, component: Component, stop: StopFlag, health: Health) -> None:
        settings = component.settings
        self._component = component
        self._stop = stop
        self._health = health
        self._pause = Pause(stop, health)
        self._retry_database = OutageRetrier(
            OutageTracker("the database"), _OUTAGE_ERRORS, self._pause
        )
        component.database.avoid_sorting()  # The queries of handlers use the next pool.
        self._query_database = settings.open_database(
            read_only=True, refuses_writes=True, connections=QUERY_CONNECTIONS
        )
        # Before any thread queries: SQLAlchemy's listeners must not change while they are in use.
        install_number_column_check(self._query_database)
        self._wakeup = Wakeup(settings.open_database(connections=1), settings.component_name)
        is_postgresql = component.database.is_postgresql
        self._poll_seconds = POSTGRESQL_POLL_SECONDS if is_postgresql else SQLITE_POLL_SECONDS

        handlers = component.definition.task_handlers
        places = sum(each.concurrency for each in handlers if issubclass(each, AsyncTaskHandler))
        self._loop = SharedLoop(places) if places else None
        self._lifespans: list[Lifespan] = []
        pools = {each: self._create_pool(each) for each in handlers}
        pool_by_type = {
            task_type: pools[handler]
            for task_type, handler in component.handler_by_task_type.items()
        }
        self._pools = list(pools.values())
        self._loop_pools = [pool for pool in self._pools if isinstance(pool, CoroutinePool)]
        self._loop_watch = LoopWatch(self._loop, self._loop_pools) if self._loop else None
        self._reporter = TaskReporter(component, health, self._pools)
        self._result_buffer = ResultBuffer(component, self._reporter, health.tick)
        process_id = health.activity.process_id
        self._takeover = Takeover(component, process_id, self._running_keyed_tasks)
        self._starter = TaskStarter(component, pool_by_type, self._result_buffer, process_id)
        self._reporter.export_throttling(self._starter.is_throttled)

    def run(self) -> None:
        """Run tasks until asked to stop, then finish the running ones.

        Raises:
            UnsuitableDatabase: At the start, if the component cannot work with this database.
            TaskThreadsStuck: All places of a handler class have been overdue for too long, or one
                whose task has an ordering key.
            EventLoopBlocked: The event loop has been blocked for too long.
            LeaseLost: Another process has taken over a running task with an ordering key.
        """
        stuck_pool = None
        with suppress(StopRequested), self._query_database:
            self._retry_database(self._require_usable_database)
            with self._stop.holding_messages():
                try:
                    stuck_pool = self._serve()
                    self._drain(stuck_pool)
                except EventLoopBlocked as error:
                    self._stop.set_after_failure(HUNG_EXIT_CODE)
                    self._release_unfinished_tasks(crashed_ids=self._find_blockers(error))
                    raise
                self._release_unfinished_tasks(crashed_ids=_find_key_holders(stuck_pool))
                self._leave_lifespans()
        self._wakeup.stop_listening()
        # Otherwise the lock must last as long as their threads.
        if not self._running_keyed_tasks():
            self._takeover.life_lock.release()
        log.info("stopped")
        if stuck_pool:
            raise TaskThreadsStuck(stuck_pool.name)

    def _require_usable_database(self) -> None:
        if self._retry_database.seconds:
            self._takeover.note_outage()
        require_schema(self._component.database, self._component.definition.mappings)
        check_database_writable(self._component.database)
        ownership.remember_keys(self._component)

    def _create_pool(self, handler: TaskHandlerClass) -> TaskPool:
        component = self._component
        database = self._query_database
        owns = partial(ownership.owns, component)
        queries = TaskQueries(partial(component.queries, database=database), database, owns)
        create_handler: Callable[[], Any] = partial(handler, component.settings.team, queries)
        if not issubclass(handler, AsyncTaskHandler):
            create_runner = partial(AttemptRunner, component, create_handler)
            return ThreadPool(handler, self._wakeup.signal, create_runner)
        assert self._loop is not None
        lifespan = Lifespan(handler, component.settings.team, Context())
        self._lifespans.append(lifespan)
        create_async_runner = partial(AsyncAttemptRunner, component, create_handler, lifespan)
        return CoroutinePool(handler, self._wakeup.signal, create_async_runner, self._loop)

    # The loop

    def _serve(self) -> TaskPool | None:
        """Run tasks until a stop is requested, or a pool needs a restart; return that pool."""
        self._health.set_serving(True)
        log.info("running tasks", threads={pool.name: pool.size for pool in self._pools})
        stuck_pool = None
        with suppress(StopRequested):  # The time to drain has passed during an outage.
            while not self._stop and not stuck_pool:
                self._wait(self._record_and_claim())
                stuck_pool = self._find_pool_that_needs_restart()
            if stuck_pool:
                log.error("exiting after the running attempts", handler=stuck_pool.name)
                self._let_running_attempts_end()
                self._stop.set_after_failure(HUNG_EXIT_CODE)
        return stuck_pool

    def _find_pool_that_needs_restart(self) -> TaskPool | None:
        for pool in self._pools:
            ends = (attempt.times_out_at for attempt in pool.overdue_keyed_attempts)
            if monotonic() - min(ends, default=inf) > MAX_STUCK_SECONDS:
                return pool
        stuck_since = {pool: pool.stuck_since for pool in self._pools if pool.stuck_since}
        if not stuck_since:
            return None
        first = min(stuck_since, key=stuck_since.__getitem__)
        others_go_on = len(stuck_since) < len(self._pools)
        if others_go_on and monotonic() - stuck_since[first] < MAX_STUCK_SECONDS:
            return None
        return first

    def _let_running_attempts_end(self) -> None:
        """Wait until no attempt is within its timeout. Claim only tasks that end sooner."""
        while not self._stop:
            timeouts = [timeout for pool in self._pools for timeout in pool.timeouts]
            if not timeouts:
                return
            self._wait(self._record_and_claim(ending_before=max(timeouts)))

    def _drain(self, stuck_pool: TaskPool | None) -> None:
        """Wait for the running attempts and record them, for `DRAIN_TIMEOUT` at most.

        Overdue attempts are waited for only if they are the reason for the stop. Otherwise a task
        that is merely slower than its timeout could end each process before its success counts.
        """
        log.info("draining", tasks=sum(len(pool.pending_tasks) for pool in self._pools))
        with suppress(StopRequested):
            self._record_and_claim()
            while self._has_unfinished_attempts() or (stuck_pool and stuck_pool.busy_places):
                self._stop.raise_if_drain_is_over()
                self._wait(DRAIN_POLL_SECONDS)
                self._record_and_claim()
        self._health.set_serving(False)

    def _find_blockers(self, error: EventLoopBlocked) -> list[UUID]:
        """Return the id of the task that blocks the loop. If that is unknown, any on it may."""
        if error.task_id:
            return [error.task_id]
        return [task.command_id for pool in self._loop_pools for task in pool.pending_tasks]

    def _release_unfinished_tasks(self, crashed_ids: Collection[UUID] = ()) -> None:
        if self._has_unfinished_attempts():
            log.warning("stopped before all tasks had finished; they will run again")
        try:
            self._starter.release_unfinished_tasks(crashed_ids)
        except errors.PersistenceError as error:
            log.warning("unfinished tasks run again when their leases end", error=str(error))
        self._reporter.note_load(0)

    def _leave_lifespans(self) -> None:
        if self._loop is None:
            return
        has_ended = self._loop.submit(leave_after_attempts(self._loop, self._lifespans))
        seconds = self._stop.drain_seconds_left + LEAVE_GRACE_SECONDS
        if futures.wait([has_ended], seconds).not_done:
            log.warning("stopped before all lifespans had ended")

    def _running_keyed_tasks(self) -> list[ClaimedTask]:
        return [task for pool in self._pools for task in pool.pending_tasks if task.has_key]

    def _has_unfinished_attempts(self) -> bool:
        is_running = any(pool.pending_tasks for pool in self._pools)
        return is_running or bool(self._result_buffer.tasks)

    def _record_and_claim(self, ending_before: float = inf) -> float:
        """Record the finished attempts, and claim due tasks unless the process is stopping.

        Args:
            ending_before: Only tasks whose timeout ends before this monotonic time are claimed.

        Returns:
            The seconds after which there may be more to do.
        """
        self._health.tick()
        self._collect(self._pools)
        try:
            self._result_buffer.record_all()
            # Many places of the loop have become free meanwhile, and would idle until their results
            # are recorded. A thread does wait for that, so that a crash repeats one task of it.
            has_more_results = self._collect(self._loop_pools)
            seconds = 0.0 if has_more_results else self._poll_seconds
            if not self._stop or self._running_keyed_tasks():
                self._takeover.look_if_due()
            if not self._stop:
                seconds = min(seconds, self._starter.start_due_tasks(ending_before))
        except errors.PersistenceError as error:  # The results stay in memory.
            self._health.report_problem(ProcessState.CANNOT_WRITE, str(error))
            self._retry_database.record_failure(error)
            if isinstance(error, errors.DatabaseUnavailable):
                self._takeover.note_outage()
            self._reporter.note_load(len(self._result_buffer.tasks))
            self._pause(self._retry_database.next_delay())
            return 0.0
        self._health.clear_problem()
        self._retry_database.record_recovery()
        self._reporter.note_load(len(self._result_buffer.tasks))
        return seconds

    def _collect(self, pools: Iterable[TaskPool]) -> bool:
        """Move the results of the pools to the buffer. Tell whether there were any."""
        attempts = [attempt for pool in pools for attempt in pool.collect()]
        self._result_buffer.add(attempts)
        return bool(attempts)

    def _wait(self, max_seconds: float) -> None:
        """Wait until an attempt finishes or times out, or a task becomes due.

        Raises:
            EventLoopBlocked: The event loop has been blocked for too long.
        """
        self._health.tick()
        if self._loop_watch:
            max_seconds = min(max_seconds, self._loop_watch.check())
        waits = (pool.next_deadline - monotonic() for pool in self._pools)
        notified_types = self._wakeup.wait(max(0.0, min([max_seconds, *waits])))
        self._starter.expect(notified_types)


def _find_key_holders(stuck_pool: TaskPool | None) -> list[UUID]:
    """Return the overdue tasks with an ordering key. Only a crash count ends their repetition."""
    attempts = stuck_pool.overdue_keyed_attempts if stuck_pool else ()
    return [attempt.task.command_id for attempt in attempts]
