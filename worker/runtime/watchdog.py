"""Terminates a process that hangs, so that the broker redelivers its messages to another one."""

import ctypes
import faulthandler
import os
import signal
import threading
from contextlib import suppress
from dataclasses import dataclass
from time import monotonic, sleep

from worker.runtime.health import Health
from worker.runtime.logs.logger import log
from worker.runtime.logs.output import exit_immediately, open_nonblocking_stderr
from worker.runtime.presence import Presence
from worker.runtime.stack_dumps import format_thread_stacks
from worker.runtime.stop import StopFlag

HUNG_EXIT_CODE = 70  # EX_SOFTWARE in sysexits.h
WATCHDOG_CHECK_INTERVAL_SECONDS = 1.0
# A longer gap between two checks means that the process or the machine was suspended.
SYSTEM_SUSPEND_GAP_SECONDS = 3.0
DISCONNECTED_HANG_TIMEOUT_SECONDS = 300.0  # Connecting may be slow.
REPEATED_HANG_TIMEOUT_SECONDS = 10.0  # for a command whose handler has hung before
# The fallbacks, a CPU timer and the supervisor, wait this much longer than the watchdog thread.
FALLBACK_KILL_DELAY_SECONDS = 5.0
# The CPU time that all cores together can use in two seconds.
CPU_TIMER_MULTICORE_MARGIN_SECONDS = 2 * (os.cpu_count() or 1)


def hang_timeout_seconds(heartbeat: int) -> float:
    """Return the seconds after which a blocked main loop counts as hung, for an AMQP heartbeat.

    RabbitMQ drops a silent connection after 1.5 to 3 heartbeats. The process must exit before
    that, or the next consumer would find the rows of its commands still locked. The minimum allows
    for a busy machine, where even a small step may take seconds.
    """
    return max(1.5 * heartbeat, 8.0)


@dataclass(eq=False)
class Watchdog:
    """A thread that terminates the process if its main loop hangs or its drain takes too long."""

    health: Health
    stop: StopFlag
    presence: Presence
    hang_timeout_seconds: float  # how long the main loop may be blocked
    # A pipe to the supervisor, which kills this process if the thread stops writing to it.
    liveness_pipe_fd: int | None = None

    def __post_init__(self) -> None:
        self._last_check_at = monotonic()
        self._resumed_at = self._last_check_at
        if self.liveness_pipe_fd is not None:
            os.set_blocking(self.liveness_pipe_fd, False)

    def start(self) -> None:
        """Start the watchdog thread, and set up a CPU timer that exits if the thread cannot run."""
        # No thread runs while a C function holds the GIL, so the timer's SIGPROF must end the
        # process. Its handler is `_exit`, because PID 1 of a container ignores the default action.
        # The exit code is thus the number of the signal, 27.
        libc = ctypes.CDLL(None)
        libc.signal(signal.SIGPROF, ctypes.cast(libc._exit, ctypes.c_void_p))
        faulthandler.register(signal.SIGPROF, file=open_nonblocking_stderr(), chain=True)
        threading.Thread(target=self._check_forever, name="watchdog", daemon=True).start()

    def _check_forever(self) -> None:
        while True:
            # Restart the timer. It counts CPU time, so it does not expire in a suspended process.
            cpu_seconds = (
                self.hang_timeout_seconds
                + FALLBACK_KILL_DELAY_SECONDS
                + CPU_TIMER_MULTICORE_MARGIN_SECONDS
            )
            signal.setitimer(signal.ITIMER_PROF, cpu_seconds)
            self.check_process()
            sleep(WATCHDOG_CHECK_INTERVAL_SECONDS)

    def check_process(self) -> None:
        """Signal liveness to the supervisor, and exit if the process hangs or is late to stop."""
        self._send_heartbeat_to_supervisor()
        now = monotonic()
        if now - self._last_check_at > SYSTEM_SUSPEND_GAP_SECONDS:
            self._resumed_at = now  # The main thread was suspended too, which is not a hang.
        self._last_check_at = now
        if self.stop:
            self._exit_if_stop_is_overdue()
        else:
            self._exit_if_main_loop_hangs(now)

    def _send_heartbeat_to_supervisor(self) -> None:
        if self.liveness_pipe_fd is not None:
            with suppress(OSError):  # The pipe is full or closed if the supervisor does not read.
                os.write(self.liveness_pipe_fd, b".")

    def _exit_if_stop_is_overdue(self) -> None:
        if not self.stop.is_exit_overdue:
            return
        if self.stop.holds_messages:
            log.warning("stopped in the middle of something; it goes back to the queue")
        self.presence.lower_crash_counts()
        exit_immediately(self.stop.exit_code)

    def _exit_if_main_loop_hangs(self, now: float) -> None:
        activity = self.health.activity
        running = activity.running
        command_id = running.command_id
        if command_id in activity.previously_hung_commands:
            timeout_seconds = min(REPEATED_HANG_TIMEOUT_SECONDS, self.hang_timeout_seconds)
        elif self.health.is_serving:
            timeout_seconds = self.hang_timeout_seconds
        else:
            timeout_seconds = DISCONNECTED_HANG_TIMEOUT_SECONDS
        blocked_seconds = now - max(self.health.last_tick_at, self._resumed_at)
        if blocked_seconds <= timeout_seconds:
            return
        log.error(
            "the main loop has timed out; exiting",
            command=command_id and str(command_id),
            silent=round(blocked_seconds),
            stacks=format_thread_stacks(first=running.thread),
        )
        if command_id:
            self.presence.note_hung_command(command_id, running.thread)
        exit_immediately(HUNG_EXIT_CODE)
