"""What a process says of itself, and the port where it does: `/livez`, `/readyz`, `/metrics`."""

from contextlib import suppress
from threading import Lock
from time import monotonic
from typing import Protocol

from persistence.config.project import program
from persistence.engine.database import Database
from persistence.engine.errors import Conflict, DatabaseBehind, PersistenceError
from persistence.operations.processes import ACTIVE, NO_BROKER, WAITING_TO_TAKE_OVER
from persistence.schema.migrating import check_schema
from persistence.unit_of_work import require_write
from worker.runtime.logs import Outage
from worker.runtime.metrics import Metrics
from worker.runtime.presence import Activity

# Heartbeats. The broker looks twice in each, and sends one if it has sent nothing since then.
SILENT = 1.1
STUCK = 4.0  # seconds without a turn of the main loop that others should know of


class Connection(Protocol):
    """The connection to the broker, as far as one may look at it from another thread."""

    @property
    def is_open(self) -> bool: ...
    @property
    def blocked(self) -> bool: ...
    @property
    def heard(self) -> float: ...


class Health:
    """The state of the main thread, which it sets itself, and which other threads read."""

    def __init__(
        self, database: Database, heartbeat: float, metrics: Metrics | None = None
    ) -> None:
        """`database`: for those who ask alone. `heartbeat`: seconds the main loop may be silent."""
        self.metrics = metrics or Metrics()
        about = "1 while there is a connection to the broker."
        self.metrics.ask_gauge("broker_connected", about, self._connected)
        self.metrics.ask_gauge(
            "broker_blocked",
            "1 while the broker takes nothing that we publish.",
            lambda: bool(self._broker and self._broker.blocked),
        )
        self.trouble: str | None = None  # what else keeps us from being ready
        self.serving = False
        self.ticked = monotonic()
        self._stands_by = False  # because another works
        self.activity = Activity()
        self.broker_outage = Outage("the broker")  # The main thread records its failures here.
        self._broker: Connection | None = None
        self._database = database
        self._heartbeat = heartbeat
        self._asking = Lock()
        self._outage = Outage("the database", "is not usable", "is usable again")

    def tick(self) -> None:
        self.ticked = monotonic()
        self.metrics.summary.tell_in_time()

    def working(self, working: bool) -> None:
        """Say whether the broker has us: consuming, or relaying, or standing by for the relay."""
        self.tick()
        self.serving = working
        self._stands_by = False

    def standing_by(self, *, connected: bool = False) -> None:
        """Say that another process works. We need no broker, unless we stay `connected`."""
        self.working(True)
        self._stands_by = True
        if not connected:
            self._broker = None

    def connected(self, broker: Connection) -> None:
        if self._broker:
            self.metrics.reconnects.inc()
        self._broker = broker

    @property
    def has_broker(self) -> bool:
        return self.serving and not self._stands_by and not self.why_not_live()

    def states(self) -> dict[str, float]:
        """Return what the process is now, each with the seconds that it is known to have lasted."""
        states = {ACTIVE: 0.0} if self.serving and not self._stands_by else {}
        if self.serving and (silent := monotonic() - self.ticked) > STUCK:
            command = self.activity.command
            where = f"in command {command}" if command else "(probably at a lock)"
            states[f"stuck {where}"] = silent
        elif self.trouble and self.trouble.startswith(WAITING_TO_TAKE_OVER):
            states[WAITING_TO_TAKE_OVER] = 0.0
        elif self.trouble:  # without the words of a server
            states[f"held up ({self.trouble.partition(': ')[0]})"] = 0.0
        elif (seconds := self.activity.held_for()) > 2 * STUCK:
            states["holding messages without settling any"] = seconds
        elif not self.serving and (seconds := self.broker_outage.seconds):
            states[NO_BROKER] = seconds
        return states

    def why_not_live(self) -> str | None:
        silent = monotonic() - self.ticked
        return f"the main loop is silent for {silent:.0f} s" if silent > self._heartbeat else None

    def why_not_ready(self) -> str | None:
        """Return the reasons, one a line; None if the broker has us and the database is usable."""
        database_trouble = self.database_trouble()
        reasons: list[str | None] = []
        # Without the database we do not try the broker, so nothing is known of it.
        if not self.serving and (self.broker_outage.seconds or not database_trouble):
            reasons.append("the broker does not have us")
        elif self.serving and (broker := self._broker):
            # What came while the main loop was busy, it reads when it turns again.
            if (silent := self.ticked - broker.heard) > SILENT * self._heartbeat:
                reasons.append(f"the broker is silent for {silent:.0f} s")
            elif broker.blocked:
                reasons.append("the broker blocks our connection: it is short of memory or disk")
        reasons += [self.trouble, database_trouble, self.why_not_live()]
        return "\n".join(" ".join(reason.splitlines()) for reason in reasons if reason) or None

    def _connected(self) -> float | None:
        if self._stands_by and self._broker is None:
            return None
        return float(self._broker is not None and self._broker.is_open)

    def database_trouble(self) -> str | None:
        """Return why a write would not work now, or why the schema does not fit."""
        # One asks at a time, and none waits long for its turn: who waits takes others' room.
        if not self._asking.acquire(timeout=1.0):
            return "the database has not answered for more than a second"
        try:
            check_schema(self._database)
            with suppress(Conflict):  # others are writing: what they lock the main loop knows
                require_write(self._database)
        except PersistenceError as error:
            self._database.dispose()  # what is wrong may be with this session alone
            self._outage.lost(error)
            is_behind = isinstance(error, DatabaseBehind)
            until = f" until `{program()} migrate` has run" if is_behind else ""
            return f"the database is not usable{until}: {error}"
        else:
            self._outage.back()
            return None
        finally:
            self._asking.release()


from worker.runtime.health_server import MOST as MOST  # noqa  TEMPORARY
from worker.runtime.health_server import for_strangers as for_strangers  # noqa  TEMPORARY
from worker.runtime.health_server import HealthServer as HealthServer  # noqa  TEMPORARY
from worker.runtime.health_server import listen as listen  # noqa  TEMPORARY
from worker.runtime.health_server import serve as serve  # noqa  TEMPORARY
from worker.runtime.schema_check import require_schema as require_schema  # noqa  TEMPORARY
