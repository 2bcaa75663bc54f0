"""Prometheus metrics from the database: the outbox, waiting commands, tasks and dead letters."""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import product
from threading import Lock

from prometheus_client import Metric
from prometheus_client.registry import Collector

from persistence.dead_letters.store import DEAD_LETTER_KIND_REJECTED, DEAD_LETTER_KINDS
from persistence.engine.database import Database
from persistence.engine.errors import SLOW_QUERY_ERRORS, PersistenceError
from persistence.operations.status import Backlog, read_backlog
from persistence.outbox.publications import read_oldest_publications
from persistence.processes.reports import PROCESS_ROLES
from persistence.processes.states import ProcessState
from persistence.waiting.reports.states import WaitState
from persistence.waiting.reports.task_status import TaskTypeStatus
from worker.runtime.metrics import build_metric_family
from worker.runtime.units import format_period_options

# For each query; Prometheus allows ten seconds for the whole scrape.
BACKLOG_QUERY_TIMEOUT_SECONDS = 2.0
CONCURRENT_SCRAPE_WAIT_SECONDS = 1.0

_TASK_STATE_LABELS = {WaitState.PLANNED: "scheduled"}


class BacklogMetrics(Collector):
    """Queries the database at each scrape, and exports the backlog and the database's health.

    The gauges of the backlog are left out if a query fails or times out.
    """

    def __init__(
        self,
        database: Database,
        component_name: str,
        check_database: Callable[[], str | None],
        task_types: Iterable[str] = (),
        publication_exchanges: Sequence[str] = (),
    ) -> None:
        """Create the collector.

        Args:
            database: A database handle that is used only for these queries.
            component_name: The name of the component.
            check_database: Returns a description of any other database problem, or None.
            task_types: The types of tasks whose gauges are 0 while no such task is stored.
            publication_exchanges: The same for exchanges. Without any, publications are not read.
        """
        self._database = database
        self._component_name = component_name
        self._check_database = check_database
        self._empty_task_statuses = {name: TaskTypeStatus(name) for name in task_types}
        self._exchanges = publication_exchanges
        self._publication_ages: dict[str, float] = {}  # as the latest reading has found them
        self._query_lock = Lock()
        self._is_reachable = True  # as the latest reading has found it

    def collect(self) -> Iterator[Metric]:
        backlog, is_reachable = self._query_backlog()
        is_usable = is_reachable and self._check_database() is None
        yield build_metric_family(
            "database_available", "1 if the database answers and accepts writes.", is_usable
        )
        if backlog:
            yield from self._build_backlog_gauges(backlog)
            yield from self._build_incoming_gauges(backlog)
            yield from self._build_task_gauges(backlog.tasks)
            yield build_metric_family(
                "overdue_command_seconds",
                "Time for which the next waiting command has been due; 0 if none is due.",
                backlog.overdue or 0.0,
            )

    def _build_backlog_gauges(self, backlog: Backlog) -> Iterator[Metric]:
        yield build_metric_family(
            "oldest_unsent_event_seconds",
            "Age of the oldest unsent event; 0 if there is none.",
            backlog.oldest_event or 0.0,
        )
        if self._exchanges:
            yield build_metric_family(
                "oldest_unsent_publication_seconds",
                "Age of the oldest unsent publication, by exchange; 0 if there is none.",
                self._publication_ages,
                "exchange",
            )
        yield build_metric_family(
            "outbox_messages", "Events and replies to be sent.", backlog.outbox
        )
        returned = backlog.returned
        # The labels are their period. `until` is empty until a later event reaches a queue.
        period = format_period_options(returned.since, returned.until) if returned else ("", "")
        yield build_metric_family(
            "missed_events",
            "Events that reached no queue although they had a subscriber, until republished.",
            {period: returned.events if returned else 0},
            "since until",
        )
        yield build_metric_family(
            "retries_waiting", "Commands that wait, except tasks and deadlines.", backlog.retries
        )
        yield build_metric_family(
            "waiting_commands",
            "Commands that wait, by reason. Many planned ones are estimated.",
            backlog.waiting,
            "reason",
        )
        yield build_metric_family(
            "waiting_bytes",
            "Bytes of the bodies of commands that wait, by reason. Estimated if there are many.",
            backlog.waiting_bytes,
            "reason",
        )
        # A series must exist before its first dead letter, or no alert would see it rise.
        no_letters = dict.fromkeys((*DEAD_LETTER_KINDS, DEAD_LETTER_KIND_REJECTED), 0)
        yield build_metric_family(
            "dead_letters", "Dead letters, by kind.", no_letters | backlog.dead_letters, "kind"
        )
        yield build_metric_family(
            "dead_letters_alerting",
            "Dead letters that are in no group on hold, by kind.",
            no_letters | backlog.not_on_hold,
            "kind",
        )
        states = (ProcessState.ACTIVE, ProcessState.STANDBY, ProcessState.GONE)
        process_counts = dict.fromkeys(product(PROCESS_ROLES, states), 0)
        process_counts |= Counter((process.role, process.state) for process in backlog.processes)
        yield build_metric_family(
            "processes",
            "Processes by role and state; gone: ended without a clean stop in the last hour.",
            process_counts,
            "role state",
        )

    def _build_incoming_gauges(self, backlog: Backlog) -> Iterator[Metric]:
        yield build_metric_family(
            "incoming_commands",
            "Commands that were sent in transactions, and have not been taken yet.",
            backlog.incoming,
        )
        yield build_metric_family(
            "oldest_incoming_command_seconds",
            "Age of the oldest incoming command for this or an unknown component; 0 without any.",
            {"own": backlog.oldest_incoming or 0.0, "unknown": backlog.oldest_misaddressed or 0.0},
            "recipient",
        )

    def _build_task_gauges(self, stored: Sequence[TaskTypeStatus]) -> Iterator[Metric]:
        statuses = self._empty_task_statuses | {tasks.type: tasks for tasks in stored}
        if not statuses:
            return
        counts = {
            (name, _TASK_STATE_LABELS.get(state, state.value)): count
            for name, tasks in statuses.items()
            for state, count in tasks.count_by_state.items()
        }
        yield build_metric_family(
            "tasks",
            "Unfinished tasks, by type and state. Many scheduled ones are estimated.",
            counts,
            "type state",
        )
        yield build_metric_family(
            "failing_tasks",
            "Unfinished tasks whose latest attempt has failed, by type.",
            {name: tasks.failing for name, tasks in statuses.items()},
            "type",
        )
        yield build_metric_family(
            "overdue_task_seconds",
            "Time for which the oldest due task of a type has been due; 0 if none is due.",
            {name: tasks.overdue for name, tasks in statuses.items()},
            "type",
        )

    def _query_backlog(self) -> tuple[Backlog | None, bool]:
        """Return the backlog, or None if it cannot be read, and whether the database responds."""
        if not self._query_lock.acquire(timeout=CONCURRENT_SCRAPE_WAIT_SECONDS):
            return None, self._is_reachable  # The queries of another scrape are slow.
        try:
            backlog = self._read_backlog()
            return backlog, self._is_reachable
        finally:
            self._query_lock.release()

    def _read_backlog(self) -> Backlog | None:
        backlog = None
        try:
            if self._exchanges:
                self._publication_ages = self._read_publication_ages()
            backlog = read_backlog(self._database, self._component_name)
        except SLOW_QUERY_ERRORS:
            # Counting is slow while a long transaction, such as a backup, keeps deleted rows from
            # being vacuumed. That must not trigger an alert.
            self._is_reachable = True
        except PersistenceError:
            self._is_reachable = False
        else:
            self._is_reachable = True
        return backlog

    def _read_publication_ages(self) -> dict[str, float]:
        oldest = read_oldest_publications(self._database, self._component_name)
        return dict.fromkeys(self._exchanges, 0.0) | {each.exchange: each.age for each in oldest}
