"""Checks whether a process may start, is live and is ready, and gives the reasons if it is not."""

from collections.abc import Iterable
from contextlib import suppress
from threading import Lock
from time import monotonic
from typing import NamedTuple, Protocol

from persistence.config.project import cli_program_name
from persistence.engine.database import Database
from persistence.engine.database_checks import check_database_is_supported
from persistence.engine.errors import (
    PersistenceError,
    SchemaOutdated,
    SchemaUnavailable,
    TransactionConflict,
    UnsuitableDatabase,
)
from persistence.mapping import Mapping
from persistence.processes.states import (
    NOT_READY_REASONS,
    ProcessState,
    stuck_in_command,
)
from persistence.schema.foreign_tables import check_foreign_tables
from persistence.schema.history import pin_migrations
from persistence.schema.migrating import check_migrations_applied
from persistence.schema.number_check import check_columns_keep_numbers_exact
from persistence.schema.table_check import check_tables_and_columns_exist
from persistence.write_probe import check_database_writable
from worker.runtime.activity import Activity
from worker.runtime.logs.logger import log
from worker.runtime.metrics import Metrics
from worker.runtime.outage import OutageTracker

# RabbitMQ checks twice in each heartbeat interval, and sends a heartbeat if it has sent nothing
# since the last check. So a healthy connection is silent for one interval at most.
MAX_BROKER_SILENCE_IN_HEARTBEATS = 1.1
MAIN_LOOP_STUCK_AFTER_SECONDS = 4.0  # A main loop that is blocked for longer is reported as stuck.
NO_BATCH_PROGRESS_AFTER_SECONDS = 2 * MAIN_LOOP_STUCK_AFTER_SECONDS
DATABASE_CHECK_LOCK_TIMEOUT_SECONDS = 1.0


class BrokerConnectionState(Protocol):
    """The properties of a broker connection that are safe to read from another thread."""

    @property
    def is_open(self) -> bool:
        """Whether the connection is open."""

    @property
    def blocked(self) -> bool:
        """Whether the broker blocks publishing, because of a memory or disk alarm."""

    @property
    def alarm(self) -> str | None:
        """The broker's reason for that, or None."""

    @property
    def last_received_at(self) -> float:
        """The monotonic time at which data last arrived from the broker."""


class _Problem(NamedTuple):
    """A state in which the main loop runs but cannot work, and what `/readyz` says about it."""

    state: ProcessState
    reason: str


class Health:
    """The liveness and readiness of a process. The main thread updates it; other threads read it.

    Attributes:
        is_serving: Whether the process is consuming, relaying or standing by.
        last_tick_at: The monotonic time at which the main loop last reported that it runs.
        broker_outage: Records the main thread's failures to reach the broker.
    """

    def __init__(
        self,
        database: Database,
        heartbeat: float,
        metrics: Metrics | None = None,
        *,
        uses_broker: bool = True,
    ) -> None:
        """Create the state of a process that is not connected yet.

        Args:
            database: A database handle that is used only for health checks.
            heartbeat: The AMQP heartbeat in seconds. A main loop blocked for longer is not live.
            metrics: The process's metrics, which get gauges for the broker connection.
            uses_broker: False for a process that never connects to the broker.
        """
        self._uses_broker = uses_broker
        self.metrics = metrics or Metrics()
        self.metrics.add_callback_gauge(
            "broker_connected",
            "1 while there is a connection to the broker.",
            self._broker_connected_gauge_value,
        )
        self.metrics.add_callback_gauge(
            "broker_blocked",
            "1 while the broker blocks publishing.",
            lambda: bool(self._broker and self._broker.blocked),
        )
        self.is_serving = False
        self.last_tick_at = monotonic()
        self.activity = Activity()
        self.broker_outage = OutageTracker("the broker")
        self._is_standby = False
        self._is_blocked = False
        self._problem: _Problem | None = None
        self._broker: BrokerConnectionState | None = None
        self._database = database
        self._heartbeat_seconds = heartbeat
        self._database_check_lock = Lock()
        self._database_outage = OutageTracker("the database", "is not usable", "is usable again")

    def tick(self) -> None:
        """Record that the main loop is running. Log a new alarm, and the summary if it is due."""
        self.last_tick_at = monotonic()
        self.metrics.summary.log_if_due()
        self._note_alarm()

    def _note_alarm(self) -> None:
        broker = self._broker
        was_blocked = self._is_blocked
        self._is_blocked = bool(broker and broker.blocked)
        if broker and self._is_blocked and not was_blocked:
            log.warning("the broker blocks publishing because of an alarm", reason=broker.alarm)
        elif was_blocked and not self._is_blocked:
            log.info("the broker no longer blocks publishing")

    def set_serving(self, is_serving: bool) -> None:
        """Record whether the process is connected to the broker and consuming or relaying."""
        self.tick()
        self.is_serving = is_serving
        self._is_standby = False

    def set_standby(self, *, connected: bool = False) -> None:
        """Mark this process as a standby, because another consumer or relay is the active one.

        A standby is ready without a broker connection. Pass `connected` if it keeps one.
        """
        self.set_serving(True)
        self._is_standby = True
        if not connected:
            self._broker = None

    def report_problem(self, state: ProcessState, detail: str | None = None) -> None:
        """Make the process not ready, until `clear_problem` is called.

        Args:
            state: What keeps it from working; a key of `NOT_READY_REASONS`.
            detail: More for `/readyz` to say, such as the server's message. It is not stored.
        """
        reason = NOT_READY_REASONS[state]
        self._problem = _Problem(state, reason if detail is None else f"{reason}: {detail}")

    def clear_problem(self) -> None:
        """Record that the reported problem, if any, is over."""
        self._problem = None

    @property
    def not_ready_reason(self) -> str | None:
        """The reported problem in the words of `/readyz`, or None."""
        problem = self._problem  # Read once: the main thread may clear it.
        return problem.reason if problem else None

    def record_connection(self, broker: BrokerConnectionState) -> None:
        """Record a new broker connection, and count it if it replaces an earlier one."""
        if self._broker:
            self.metrics.reconnects.inc()
        self._broker = broker

    @property
    def is_active(self) -> bool:
        """Whether this is the active consumer or relay, and its main loop is running."""
        return self.is_serving and not self._is_standby and not self.why_not_live()

    def states(self) -> dict[str, float]:
        """Return the current states as stored, each with the seconds it is known to have lasted."""
        states: dict[str, float] = {}
        if self.is_serving and not self._is_standby:
            states[ProcessState.ACTIVE] = 0.0
        blocked_seconds = monotonic() - self.last_tick_at
        if self.is_serving and blocked_seconds > MAIN_LOOP_STUCK_AFTER_SECONDS:
            if command_id := self.activity.running.command_id:
                states[stuck_in_command(command_id)] = blocked_seconds
            else:
                states[ProcessState.BLOCKED] = blocked_seconds
        elif (seconds := self.activity.call_blocked_seconds) > MAIN_LOOP_STUCK_AFTER_SECONDS:
            states[ProcessState.BLOCKED] = seconds
        elif problem := self._problem:
            states[problem.state] = 0.0
        elif self._is_blocked:
            states[ProcessState.BROKER_ALARM] = 0.0
        elif (
            idle_seconds := self.activity.seconds_without_progress()
        ) > NO_BATCH_PROGRESS_AFTER_SECONDS:
            states[ProcessState.NO_PROGRESS] = idle_seconds
        elif not self.is_serving and (outage_seconds := self.broker_outage.seconds):
            states[ProcessState.NO_BROKER] = outage_seconds
        return states

    def why_not_live(self) -> str | None:
        """Return the reason why the liveness check fails, or None if the main loop is running."""
        blocked_seconds = monotonic() - self.last_tick_at
        if blocked_seconds <= self._heartbeat_seconds:
            return None
        running = self.activity.running
        cause = "" if running is self.activity.main else f", by {running.thread.name}"
        return f"the main loop has been blocked for {blocked_seconds:.0f} s{cause}"

    def why_not_ready(self) -> str | None:
        """Return the reasons why the readiness check fails, one on each line, or None if ready."""
        database_problem = self.find_database_problem()
        broker_problem = None
        if self.is_serving:
            broker_problem = self._check_broker_connection()
        elif not self._uses_broker:
            broker_problem = None if database_problem else "starting or stopping"
        elif self.broker_outage.seconds or not database_problem:
            # The process connects only once the database works. Until then, the broker's state is
            # unknown.
            broker_problem = "not connected to the broker"
        reasons = [broker_problem, self.not_ready_reason, database_problem, self.why_not_live()]
        lines = [" ".join(reason.splitlines()) for reason in reasons if reason]
        return "\n".join(lines) or None

    def _check_broker_connection(self) -> str | None:
        """Return a description of the problem if the broker connection is silent or blocked."""
        broker = self._broker
        if not broker:
            return None
        # Measured up to the last tick, because a busy main loop has not read the newest data yet.
        silent_seconds = self.last_tick_at - broker.last_received_at
        if silent_seconds > MAX_BROKER_SILENCE_IN_HEARTBEATS * self._heartbeat_seconds:
            return f"the broker has not responded for {silent_seconds:.0f} s"
        if broker.blocked:
            return "the broker has blocked the connection because of a memory or disk alarm"
        return None

    def _broker_connected_gauge_value(self) -> float | None:
        """Return 1 if connected to the broker, else 0; None for a process that needs no broker."""
        if not self._uses_broker or (self._is_standby and self._broker is None):
            return None
        return float(self._broker is not None and self._broker.is_open)

    def find_database_problem(self) -> str | None:
        """Check the schema and try a write. Return a description of the problem, or None."""
        # One check runs at a time. Others give up soon, as each occupies a slot of the HTTP server.
        if not self._database_check_lock.acquire(timeout=DATABASE_CHECK_LOCK_TIMEOUT_SECONDS):
            return "the database has not answered for more than a second"
        try:
            check_migrations_applied(self._database)
            with suppress(TransactionConflict):
                # Others are writing. The main loop reports locks that matter.
                check_database_writable(self._database)
        except PersistenceError as error:
            self._database.dispose()  # The problem may be limited to this session.
            self._database_outage.record_failure(error)
            if isinstance(error, SchemaOutdated):
                command = f"{cli_program_name()} migrate"
                return f"the database is not usable until `{command}` has run: {error}"
            return f"the database is not usable: {error}"
        else:
            self._database_outage.record_recovery()
            return None
        finally:
            self._database_check_lock.release()


def require_schema(database: Database, mappings: Iterable[Mapping] = ()) -> None:
    """Raise an error if the database's configuration or schema does not fit this release.

    Call this only at startup, because it needs a second database session.
    """
    try:
        check_database_is_supported(database)
    except SchemaUnavailable as error:
        raise UnsuitableDatabase(error.problem, error.remedy) from error
    if check_migrations_applied(database):
        check_tables_and_columns_exist(database)
    else:
        log.warning("the database schema is newer than this program")
    pin_migrations()  # for the checks of readiness
    check_columns_keep_numbers_exact(database)
    check_foreign_tables(database, mappings)
