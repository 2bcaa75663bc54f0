"""Shares the current work of the main thread and of the lanes with the threads that monitor it."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from math import inf
from threading import Thread, main_thread
from time import monotonic
from typing import Any, NamedTuple, Protocol
from uuid import UUID, uuid4

from persistence.engine.database import Database
from persistence.processes.reports import (
    HandlerTimeouts,
    SubscriptionReport,
    read_handler_timeouts,
    read_hung_commands,
)
from persistence.processes.task_reports import AttemptReports
from persistence.waiting.crash_counts import CommandCrashCounts

# Commands that wait for a lock are retried every two seconds. A longer pause ends the period.
MAX_SECONDS_BETWEEN_LOCK_RETRIES = 8.0
MAX_LOCK_WAIT_PERIODS = 50


class CommandDetails(NamedTuple):
    """The type and the aggregate of a running command, as far as they are known."""

    command_type: str | None = None
    aggregate_type: str | None = None
    aggregate_id: str | None = None


@dataclass(eq=False)
class RunningCommand:
    """The command that one thread is running: the main thread, or a lane.

    Attributes:
        thread: That thread.
        command_id: The command whose handler is running, if any.
        describe: Describes that command.
        silent_since: The time of `monotonic` of a lane's last sign of life; infinite if it is idle.
        busy_seconds: The time of all runs that a lane has ended.
    """

    thread: Thread = field(default_factory=main_thread)
    command_id: UUID | None = None
    describe: Callable[[], CommandDetails] = CommandDetails
    silent_since: float = inf
    busy_seconds: float = 0.0

    @contextmanager
    def showing(self, describe: Callable[[], CommandDetails]) -> Iterator[None]:
        """Let other threads see the command that was begun last in the block, and describe it."""
        self.describe = describe
        try:
            yield
        finally:
            self.command_id = None
            self.describe = CommandDetails

    def begin(self, command_id: UUID | None) -> None:
        self.command_id = command_id

    @contextmanager
    def being_busy(self) -> Iterator[None]:
        began_at = self.silent_since = monotonic()
        try:
            yield
        finally:
            self.silent_since = inf
            self.busy_seconds += monotonic() - began_at

    def note_life(self) -> None:
        self.silent_since = monotonic()


class HeldDeliveries(Protocol):
    """A view of a queue subscription's unacknowledged deliveries that other threads may read."""

    @property
    def held(self) -> int:
        """The number of unacknowledged deliveries."""

    @property
    def oldest(self) -> Any:
        """The oldest unacknowledged delivery, or None."""


@dataclass
class Activity:
    """The current work of the main thread, which writes these fields. Other threads read them."""

    process_id: UUID = field(default_factory=uuid4)  # the key in the table `processes`
    uses_token: bool = False  # whether it holds the broker's token while it is subscribed
    intake: HeldDeliveries | None = None  # the subscription to the command queue
    held_tasks: int = 0  # the tasks that are running, or whose results are not recorded yet
    last_batch_at: float = 0.0  # monotonic time
    busy_seconds: float = 0.0  # wall-clock time spent on batches since the start
    cpu_seconds: float = 0.0  # the CPU time of the process in those batches
    main: RunningCommand = field(default_factory=RunningCommand)
    lanes: tuple[RunningCommand, ...] = ()
    # Commands whose handlers hung before.
    previously_hung_commands: set[UUID] = field(default_factory=set)
    handler_timeouts: dict[UUID, HandlerTimeouts] = field(default_factory=dict)
    # The start and the end of each period in which commands waited for a lock, in monotonic time.
    lock_wait_periods: tuple[tuple[float, float], ...] = ()
    call_blocked_seconds: float = 0.0  # for which a callback has been waiting for a lock
    crash_counts: CommandCrashCounts = field(default_factory=CommandCrashCounts)
    _is_report_requested: bool = False
    _build_subscription_report: Callable[[], SubscriptionReport] | None = None
    _build_task_reports: Callable[[], AttemptReports] = dict

    @property
    def running(self) -> RunningCommand:
        """That of the lane which has been silent longest, or else that of the main thread."""
        busy_lanes = [lane for lane in self.lanes if lane.silent_since < inf]
        return min(busy_lanes, key=lambda lane: lane.silent_since, default=self.main)

    @property
    def lane_seconds(self) -> float:
        """The time that all lanes together have spent on runs."""
        return sum(lane.busy_seconds for lane in self.lanes)

    def add_lane(self, lane: RunningCommand) -> None:
        self.lanes += (lane,)

    def request_report(self) -> None:
        """Have the status of the process stored soon, and not only at the next interval."""
        self._is_report_requested = True

    def take_report_request(self) -> bool:
        """Tell whether a report was requested since the last call. Build it afterwards."""
        if not self._is_report_requested:
            return False
        self._is_report_requested = False
        return True

    def report_subscriptions_with(self, build_report: Callable[[], SubscriptionReport]) -> None:
        """Register the function that describes a consumer's subscriptions."""
        self._build_subscription_report = build_report

    def describe_subscriptions(self) -> SubscriptionReport | None:
        """Return the report on subscriptions, or None if this process has none."""
        return self._build_subscription_report() if self._build_subscription_report else None

    def report_tasks_with(self, build_reports: Callable[[], AttemptReports]) -> None:
        """Register the function that describes the recent attempts of a task process."""
        self._build_task_reports = build_reports

    def describe_tasks(self) -> AttemptReports:
        return self._build_task_reports()

    @contextmanager
    def subscribed(self, intake: HeldDeliveries) -> Iterator[None]:
        """Expose this subscription's deliveries to other threads for the duration of the block."""
        self.intake = intake
        try:
            yield
        finally:
            self.intake = None

    def note_token_use(self, uses_token: bool) -> None:
        """Record whether a successor can tell by the broker's token that this consumer has left."""
        self.uses_token = uses_token

    def load_earlier_timeouts(self, database: Database, component_name: str) -> None:
        """Read which commands have made earlier consumers hang, and how often.

        Raises:
            PersistenceError: The table of processes cannot be read.
        """
        self.previously_hung_commands = read_hung_commands(database, component_name)
        self.handler_timeouts = read_handler_timeouts(database, component_name)

    def note_batch(self, seconds: float, cpu_seconds: float) -> None:
        """Record the wall-clock time and the CPU time of a finished batch."""
        self.last_batch_at = monotonic()
        self.busy_seconds += seconds
        self.cpu_seconds += cpu_seconds

    def note_lock_wait(self, started_at: float) -> None:
        """Record that a batch, which began at this monotonic time, left commands at a lock."""
        periods = self.lock_wait_periods
        if periods and started_at - periods[-1][1] <= MAX_SECONDS_BETWEEN_LOCK_RETRIES:
            started_at = periods[-1][0]
            periods = periods[:-1]
        self.lock_wait_periods = (*periods, (started_at, monotonic()))[-MAX_LOCK_WAIT_PERIODS:]

    def note_blocked_call(self, seconds: float) -> None:
        self.call_blocked_seconds = seconds

    def note_task_load(self, held_tasks: int, busy_seconds: float) -> None:
        """Record the tasks that a task process holds, and add to its busy time.

        The CPU time of tasks is not measured, so none of the busy time is reported as waiting.
        """
        self.held_tasks = held_tasks
        self.busy_seconds += busy_seconds
        self.cpu_seconds += busy_seconds

    def count_unacknowledged(self) -> int:
        """Return the number of unacknowledged deliveries, or of the tasks of a task process."""
        intake = self.intake  # Read once: the main thread may set it to None.
        return self.held_tasks if intake is None else intake.held

    def seconds_without_progress(self) -> float:
        """Return the seconds for which deliveries have been waiting without any batch finishing."""
        intake = self.intake
        oldest = None if intake is None else intake.oldest
        if not oldest:
            return 0.0
        waiting_since: float = max(oldest.arrived, self.last_batch_at)
        return monotonic() - waiting_since
