"""Writes the status of this process to the table `processes`, for operators and the doctor."""

import os
import socket
from collections import deque
from collections.abc import Callable, Mapping
from contextlib import suppress
from threading import Event, Thread
from time import monotonic
from typing import NamedTuple
from uuid import UUID

from persistence.engine.database import Database
from persistence.engine.errors import DatabaseUnavailable, PersistenceError, StatementTimeout
from persistence.processes.reports import (
    STATUS_INTERVAL_SECONDS,
    STATUS_OVERDUE_SECONDS,
    ProcessStatusReport,
    record_hung_command,
    store_status_report,
)
from persistence.processes.states import ProcessState, StatePeriod
from worker.runtime.activity import Activity, CommandDetails
from worker.runtime.logs.logger import log
from worker.runtime.outage import LoggedErrors
from worker.runtime.release import project_release, release
from worker.runtime.stack_dumps import format_stack_of

PROCESS_STATE_POLL_SECONDS = 0.5
MIN_STATE_SECONDS_FOR_HISTORY = 2.0  # Shorter states are left out of the history.
MAX_PROCESS_STATE_HISTORY = 100
STATUS_WRITE_TIMEOUT_SECONDS = 1.0  # for writing one status report
FINAL_WRITE_WAIT_SECONDS = 2.0  # how long an exiting process waits for the database


class _PastState(NamedTuple):
    """A state that the process was in, with its start and end in monotonic time."""

    name: str
    started_at: float
    ended_at: float


class _BusyTimeSample(NamedTuple):
    """The total time spent on batches up to one moment. Two samples give the load between them."""

    taken_at: float
    busy_seconds: float
    cpu_seconds: float


class Presence(Thread):
    """A thread that writes the process's status to the database every few seconds.

    The main loop never waits for it.
    """

    def __init__(
        self,
        database: Database,
        component_name: str,
        role: str,
        name: str,
        activity: Activity,
        read_states: Callable[[], Mapping[str, float]],
    ) -> None:
        """Create the thread that writes this process's status to the database; do not start it.

        Args:
            database: A database handle with one connection, used only by this object.
            component_name: The name of the component.
            role: The kind of process, consumer, relay or tasks.
            name: The name of the process in the log.
            activity: The main thread's current work.
            read_states: Returns the current states, each with the seconds that it has lasted.
        """
        super().__init__(name="presence", daemon=True)
        self._database = database
        self._component_name = component_name
        self._activity = activity
        self._read_states = read_states
        self._process_identity = activity.process_id, role, name, socket.gethostname(), os.getpid()
        self._state_start_times: dict[str, float] = {}  # of the current states, in monotonic time
        self._past_states: deque[_PastState] = deque(maxlen=MAX_PROCESS_STATE_HISTORY)
        self._last_write_error: PersistenceError | None = None
        self._last_load_sample = _BusyTimeSample(monotonic(), 0.0, 0.0)
        self._logged_errors = LoggedErrors()
        self._stop_requested = Event()

    def run(self) -> None:
        """Report the status at each interval, at each change of state, and once more on stop."""
        version = release()
        next_report_at = 0.0
        self._last_report_at = monotonic()
        while not self._stop_requested.is_set():
            states = self._read_states()
            has_changed = states.keys() != self._state_start_times.keys()
            self._update_state_history(states)
            is_requested = self._activity.take_report_request()
            if has_changed or is_requested or monotonic() >= next_report_at:
                next_report_at = (
                    monotonic() + STATUS_INTERVAL_SECONDS - PROCESS_STATE_POLL_SECONDS / 2
                )
                self._run_db_write_and_log_errors(lambda: self._write_status(version))
            self._stop_requested.wait(min(PROCESS_STATE_POLL_SECONDS, STATUS_INTERVAL_SECONDS))
        self._update_state_history({})
        self._run_db_write_and_log_errors(lambda: self._write_status(version))

    def stop(self) -> None:
        """Stop the thread, and wait briefly for its final status report."""
        self._stop_requested.set()
        self.join(FINAL_WRITE_WAIT_SECONDS)

    def note_hung_command(self, command: UUID, thread: Thread) -> None:
        """Record the command whose handler hangs, before the process is terminated."""
        process_id = self._activity.process_id
        stack = format_stack_of(thread)
        self._write_before_exit(
            lambda: record_hung_command(
                self._database, self._component_name, process_id, command, stack
            )
        )

    def lower_crash_counts(self) -> None:
        """Undo the crash counts of the running batch: an interrupted drain is not a crash."""
        self._write_before_exit(lambda: self._activity.crash_counts.lower_counts(self._database))

    def _write_before_exit(self, write: Callable[[], None]) -> None:
        """Run a database write in a thread with a timeout, so that it cannot block the exit."""
        thread = Thread(target=self._run_db_write_and_log_errors, args=[write], daemon=True)
        with suppress(RuntimeError):  # The system cannot start another thread.
            thread.start()
            thread.join(FINAL_WRITE_WAIT_SECONDS)

    def _update_state_history(self, states: Mapping[str, float]) -> None:
        """Record the start times of new states, and move ended states to the history."""
        now = monotonic()
        previous = self._state_start_times
        self._state_start_times = {
            state: previous.get(state, now - seconds) for state, seconds in states.items()
        }
        for state, started_at in previous.items():
            if state not in states and now - started_at > MIN_STATE_SECONDS_FOR_HISTORY:
                self._past_states.append(_PastState(state, started_at, now))

    def _write_status(self, version: str) -> None:
        """Write the process's states and its load since the previous report to the database."""
        now = monotonic()
        previous = self._last_load_sample
        sample = _BusyTimeSample(now, self._activity.busy_seconds, self._activity.cpu_seconds)
        self._last_load_sample = sample
        busy_seconds = sample.busy_seconds - previous.busy_seconds
        cpu_seconds = sample.cpu_seconds - previous.cpu_seconds

        gaps = self._find_reporting_gaps(now)
        spans = [
            StatePeriod(state.name, now - state.started_at, now - state.ended_at)
            for state in (*self._past_states, *gaps)
        ]
        spans += [
            StatePeriod(state, now - start) for state, start in self._state_start_times.items()
        ]
        spans += [
            StatePeriod(ProcessState.LOCK_WAITS, now - start, now - end)
            for start, end in self._activity.lock_wait_periods
            if end - start > MIN_STATE_SECONDS_FOR_HISTORY
        ]
        has_problem = bool(self._state_start_times.keys() - {ProcessState.ACTIVE})
        running = self._activity.running
        command = running.command_id if has_problem else None
        details = running.describe() if command else CommandDetails()
        status = ProcessStatusReport(
            *self._process_identity,
            version,
            is_active=ProcessState.ACTIVE in self._state_start_times,
            held=self._activity.count_unacknowledged(),
            busy=min(1.0, busy_seconds / (now - previous.taken_at)),
            waiting=max(0.0, 1 - cpu_seconds / busy_seconds) if busy_seconds else 0.0,
            spans=spans,
            command=command,
            **details._asdict(),
            has_stopped=self._stop_requested.is_set(),
            project_release=project_release(),
            uses_token=self._activity.uses_token,
            subscriptions=self._activity.describe_subscriptions(),
            tasks=self._activity.describe_tasks(),
        )
        store_status_report(self._database, self._component_name, status)
        self._past_states += gaps
        self._last_report_at = now

    def _find_reporting_gaps(self, now: float) -> list[_PastState]:
        """Return the gap before a late status report as a period of outage or of being frozen.

        A database outage or a frozen process can only be reported afterwards.
        """
        if now - self._last_report_at <= STATUS_OVERDUE_SECONDS:
            return []
        error = self._last_write_error
        if isinstance(error, DatabaseUnavailable) and not isinstance(error, StatementTimeout):
            return [_PastState(ProcessState.NO_DATABASE, self._last_report_at, now)]
        if error is None:
            return [_PastState(ProcessState.FROZEN, self._last_report_at, now)]
        return []  # Other errors, such as a locked table, say nothing about this process.

    def _run_db_write_and_log_errors(self, write: Callable[[], None]) -> None:
        """Run a database write, and log its error instead of raising it."""
        try:
            write()
        except PersistenceError as error:
            self._last_write_error = error
            if self._logged_errors.add_if_new(str(error)):
                # Only at debug level: the main thread warns about errors that affect its work.
                log.debug("cannot write the status of this process", error=str(error))
        else:
            self._last_write_error = None
            self._logged_errors.clear()
