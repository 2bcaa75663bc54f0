"""Runs the child processes of `worker run`: restarts dead ones and kills frozen ones."""

import os
import signal
import subprocess
import sys
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from math import inf
from time import monotonic, sleep

from worker.runtime.logs.logger import log
from worker.runtime.outage import Backoff
from worker.runtime.stop import StopFlag

CHILD_PROCESS_POLL_SECONDS = 0.2
# A longer gap between two polls means that the supervisor or the machine was suspended.
SYSTEM_SUSPEND_GAP_SECONDS = 3.0
# A child that dies sooner is restarted with a growing delay.
UPTIME_TO_RESET_BACKOFF_SECONDS = 10.0
MIN_RESTART_DELAY_SECONDS = 0.5
# Kept short: a poison message crashes its consumer repeatedly, and other commands wait behind it.
MAX_RESTART_DELAY_SECONDS = 5.0
GRACE_BEFORE_SIGKILL_SECONDS = 5.0  # between the end of the drain timeout and SIGKILL
PIPE_CAPACITY_BYTES = 65536


@dataclass(eq=False)
class ChildProcess:
    """A supervised worker process, which is restarted when it dies and killed when it freezes.

    The child's watchdog thread writes to a pipe every second, to show that it is not frozen.
    """

    name: str
    arguments: Sequence[str]
    environment: dict[str, str]  # added to the supervisor's environment
    freeze_timeout_seconds: float  # how long the child may go without writing to the pipe

    def __post_init__(self) -> None:
        self._process: subprocess.Popen[bytes] | None = None
        self._liveness_read_fd, self._liveness_write_fd = os.pipe()
        os.set_blocking(self._liveness_read_fd, False)
        self._restart_backoff = Backoff(MIN_RESTART_DELAY_SECONDS, MAX_RESTART_DELAY_SECONDS)
        self._next_start_at = 0.0

    def keep_running(self) -> None:
        """Start the process if it is due, kill it if it is frozen, or schedule its restart."""
        process = self._process
        if process is None:
            if monotonic() >= self._next_start_at:
                self._start_process()
        elif process.poll() is None:
            self._kill_if_frozen(process)
        else:
            if monotonic() - self._started_at >= UPTIME_TO_RESET_BACKOFF_SECONDS:
                self._restart_backoff.reset()
            self._schedule_restart()
            _kill_process_group(process)
            self._process = None
            log.error("child died", child=self.name, pid=process.pid, code=process.returncode)

    def _schedule_restart(self) -> None:
        self._next_start_at = monotonic() + self._restart_backoff.next_delay()

    def _start_process(self) -> None:
        with suppress(BlockingIOError):  # Discard the bytes that the previous process wrote.
            os.read(self._liveness_read_fd, PIPE_CAPACITY_BYTES)
        options = ["--named", self.name, "--pulse", str(self._liveness_write_fd)]
        try:
            self._process = subprocess.Popen(
                [sys.executable, "-m", "worker", *self.arguments, *options],
                env=os.environ | self.environment,
                process_group=0,  # So that Ctrl-C reaches the child only through the supervisor.
                pass_fds=[self._liveness_write_fd],
            )
        except OSError as error:  # A shortage of memory or of process ids may be temporary.
            self._schedule_restart()
            log.error("child cannot be started", child=self.name, error=str(error))
        self._started_at = monotonic()
        self._last_check_at = self._started_at
        self._last_seen_alive_at = inf  # The timeout does not apply while the child starts up.

    def _kill_if_frozen(self, process: subprocess.Popen[bytes]) -> None:
        now = monotonic()
        with suppress(BlockingIOError):
            os.read(self._liveness_read_fd, PIPE_CAPACITY_BYTES)
            self._last_seen_alive_at = now
        if now - self._last_check_at > SYSTEM_SUSPEND_GAP_SECONDS:
            # The child may have been suspended together with the supervisor.
            self._last_seen_alive_at = max(self._last_seen_alive_at, now)
        self._last_check_at = now
        silent_seconds = now - self._last_seen_alive_at
        if silent_seconds <= self.freeze_timeout_seconds:
            return
        log.error(
            "child is frozen", child=self.name, pid=process.pid, silent=round(silent_seconds, 1)
        )
        process.send_signal(signal.SIGUSR1)  # It writes its stack traces, if it still can.
        sleep(CHILD_PROCESS_POLL_SECONDS)
        process.kill()
        self._last_seen_alive_at = inf

    def send_signal(self, signal_number: int) -> None:
        """Send a signal to the process, if it is running."""
        if self._process is not None:
            self._process.send_signal(signal_number)

    def wait(self, timeout: float) -> int | None:
        """Wait for the process and return its exit code. Kill it after `timeout` seconds."""
        if self._process is None:
            return None
        try:
            return self._process.wait(timeout)
        except subprocess.TimeoutExpired:
            self._process.kill()
            return self._process.wait()
        finally:
            _kill_process_group(self._process)


def _kill_process_group(child: subprocess.Popen[bytes]) -> None:
    """Kill the programs that a child has left: they would run beside the next attempt."""
    with suppress(ProcessLookupError, PermissionError):  # None is left that this user may kill.
        os.killpg(child.pid, signal.SIGKILL)


def supervise_child_processes(
    children: Sequence[ChildProcess], stop: StopFlag, drain_timeout: float
) -> int:
    """Keep the child processes running until a stop is requested. Return the highest exit code."""
    while not stop:
        for child in children:
            child.keep_running()
        sleep(CHILD_PROCESS_POLL_SECONDS)
    for child in children:
        child.send_signal(signal.SIGTERM)
    deadline = monotonic() + drain_timeout + GRACE_BEFORE_SIGKILL_SECONDS
    codes = [child.wait(max(0.0, deadline - monotonic())) for child in children]
    # A child that had no signal handlers yet dies of the SIGTERM, which is not a failure.
    return max((abs(code) for code in codes if code not in (None, -signal.SIGTERM)), default=0)


def kill_child_processes(children: Sequence[ChildProcess]) -> None:
    """Send SIGKILL to every child process."""
    for child in children:
        child.send_signal(signal.SIGKILL)
