from collections import Counter as Counts
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from itertools import product
from threading import Lock

from prometheus_client import Metric
from prometheus_client.registry import Collector

from persistence.engine.database import Database
from persistence.engine.errors import PersistenceError, TooSlow
from persistence.operations.processes import ROLES, STATES
from persistence.operations.server import Backlog, backlog
from worker.runtime.metric_family import family

BACKLOG_DEADLINE = 2.0  # seconds that a question may take: who scrapes gives ten for all of them
TIMEOUT = 1.0  # seconds to wait for the answer of somebody who asks at the same time


@dataclass(eq=False)
class BacklogMetrics(Collector):
    """Shows what waits while the database tells it, and whether the database does."""

    _database: Database  # for this alone
    _component: str
    _trouble: Callable[[], str | None]  # what else is wrong with the database
    _asking: Lock = field(default_factory=Lock)

    def collect(self) -> Iterator[Metric]:
        totals, answers = self._look()
        usable = answers and self._trouble() is None
        about = "1 if the database answers and takes what we write."
        yield family("database_available", about, usable)
        if not totals:
            return
        now = self._database.now().timestamp()
        oldest = 0.0 if totals.oldest_event is None else max(0.0, now - totals.oldest_event)
        about = "Age of the event that waits for longest; 0 where none does."
        yield family("oldest_unsent_event_seconds", about, oldest)
        yield family("outbox_messages", "Events and replies to be sent.", totals.outbox_messages)
        yield family("retries_waiting", "Commands that wait, except for a date.", totals.retries)
        yield family("waiting_commands", "Commands that wait, by reason.", totals.waiting, "reason")
        about = "Bytes of the bodies of commands that wait, by reason."
        yield family("waiting_bytes", about, totals.waiting_bytes, "reason")
        yield family("dead_letters", "Dead letters, by kind.", totals.dead_letters, "kind")
        about = "Dead letters that are in no group on hold, by kind."
        yield family("dead_letters_alerting", about, totals.alerting, "kind")
        about = "Processes; gone: without a good end, in the last hour."
        counts = dict.fromkeys(product(ROLES, STATES), 0)
        counts |= Counts((one.role, one.state) for one in totals.processes)
        yield family("processes", about, counts, "role state")

    def _look(self) -> tuple[Backlog | None, bool]:
        """Return what waits, where that can be told, and whether the database answers."""
        if not self._asking.acquire(timeout=TIMEOUT):
            return None, False
        try:
            return backlog(self._database, self._component), True
        except TooSlow:
            # To count takes long behind a transaction that is open for hours, as that of a backup:
            # what has been deleted since is still in the way. Nobody need be woken for it.
            return None, True
        except PersistenceError:
            return None, False  # That is what `database_available` says.
        finally:
            self._asking.release()
