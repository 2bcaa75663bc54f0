"""Prometheus metrics from the database: unsent messages, waiting commands and dead letters."""

from collections import Counter
from collections.abc import Callable, Iterator
from itertools import product
from threading import Lock
from typing import NamedTuple

from prometheus_client import Metric
from prometheus_client.registry import Collector

from persistence.engine.database import Database
from persistence.engine.errors import PersistenceError, StatementTimeout
from persistence.messages.dead_letters import DEAD_LETTER_KIND_REJECTED
from persistence.operations.backlog import Backlog, read_backlog
from persistence.operations.processes import PROCESS_ROLES, PROCESS_STATES
from persistence.operations.waiting import WaitingCommands
from worker.runtime.metric_family import build_metric_family

# For each query; Prometheus allows ten seconds for the whole scrape.
BACKLOG_QUERY_TIMEOUT_SECONDS = 2.0
CONCURRENT_SCRAPE_WAIT_SECONDS = 1.0


class _BacklogReading(NamedTuple):
    """The values that one scrape reads from the database."""

    totals: Backlog
    overdue_seconds: float


class BacklogMetrics(Collector):
    """Queries the database at each scrape, and exports the backlog and the database's health."""

    def __init__(
        self, database: Database, component: str, check_database: Callable[[], str | None]
    ) -> None:
        """Create the collector.

        Args:
            database: A database handle that is used only for these queries.
            component: The name of the component.
            check_database: Returns a description of any other database problem, or None.
        """
        self._database = database
        self._component = component
        self._check_database = check_database
        self._query_lock = Lock()

    def collect(self) -> Iterator[Metric]:
        reading, is_reachable = self._query_backlog()
        is_usable = is_reachable and self._check_database() is None
        yield build_metric_family(
            "database_available", "1 if the database answers and accepts writes.", is_usable
        )
        if reading:
            yield from self._build_backlog_gauges(reading.totals)
            yield build_metric_family(
                "overdue_command_seconds",
                "Time for which the next waiting command has been due; 0 if none is due.",
                reading.overdue_seconds,
            )

    def _build_backlog_gauges(self, totals: Backlog) -> Iterator[Metric]:
        oldest_event_seconds = 0.0
        now = self._database.now().timestamp()
        if totals.oldest_event is not None:
            oldest_event_seconds = max(0.0, now - totals.oldest_event)
        yield build_metric_family(
            "oldest_unsent_event_seconds",
            "Age of the oldest unsent event; 0 if there is none.",
            oldest_event_seconds,
        )
        yield build_metric_family(
            "outbox_messages", "Events and replies to be sent.", totals.outbox_messages
        )
        yield build_metric_family(
            "retries_waiting", "Commands that wait, except for a date.", totals.retries
        )
        yield build_metric_family(
            "waiting_commands", "Commands that wait, by reason.", totals.waiting, "reason"
        )
        yield build_metric_family(
            "waiting_bytes",
            "Bytes of the bodies of commands that wait, by reason.",
            totals.waiting_bytes,
            "reason",
        )
        # A series must exist before its first dead letter, or no alert would see it rise.
        no_letters = {DEAD_LETTER_KIND_REJECTED: 0}
        yield build_metric_family(
            "dead_letters", "Dead letters, by kind.", no_letters | totals.dead_letters, "kind"
        )
        yield build_metric_family(
            "dead_letters_alerting",
            "Dead letters that are in no group on hold, by kind.",
            no_letters | totals.alerting,
            "kind",
        )
        process_counts = dict.fromkeys(product(PROCESS_ROLES, PROCESS_STATES), 0)
        process_counts |= Counter((process.role, process.state) for process in totals.processes)
        yield build_metric_family(
            "processes",
            "Processes by role and state; gone: ended without a clean stop in the last hour.",
            process_counts,
            "role state",
        )

    def _query_backlog(self) -> tuple[_BacklogReading | None, bool]:
        """Return the backlog, or None if it cannot be read, and whether the database responds."""
        if not self._query_lock.acquire(timeout=CONCURRENT_SCRAPE_WAIT_SECONDS):
            return None, False
        try:
            totals = read_backlog(self._database, self._component)
            return _BacklogReading(totals, self._query_overdue_seconds()), True
        except StatementTimeout:
            # Counting is slow while a long transaction, such as a backup, keeps deleted rows from
            # being vacuumed. That must not trigger an alert.
            return None, True
        except PersistenceError:
            return None, False
        finally:
            self._query_lock.release()

    def _query_overdue_seconds(self) -> float:
        """Return the seconds for which the next waiting command has been due; 0 if none is due."""
        next_commands = WaitingCommands(self._database, self._component).due_next(1)
        due_at = next_commands[0].due_at if next_commands else None
        if due_at is None:
            return 0.0
        return max(0.0, (self._database.now() - due_at).total_seconds())
