"""Handles requests to stop the process, and the time limit for draining its deliveries."""

import ctypes
import fcntl
import os
import signal
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from time import monotonic

from worker.runtime.exceptions import StopRequested
from worker.runtime.logs.output import exit_immediately

SHUTDOWN_GRACE_SECONDS = 1.0  # for closing connections after the drain
PR_SET_PDEATHSIG = 1  # Linux prctl(2): sets the signal that a process gets when its parent dies


class StopFlag:
    """Becomes true when a stop signal arrives, or when the supervising process dies.

    Attributes:
        holds_messages: Whether there may be unacknowledged messages, which need time to drain.
        exit_code: The code with which the watchdog ends a stop that takes too long.
    """

    def __init__(self, drain_timeout: float, supervisor: int | None = None) -> None:
        """Create the flag that tells the process to shut down, initially not set.

        Args:
            drain_timeout: The seconds allowed for finishing delivered messages after a stop.
            supervisor: The id of the parent process, if this process must not outlive it.
        """
        self.holds_messages = False
        self.exit_code = 0
        self._drain_timeout_seconds = drain_timeout
        self._supervisor_pid = supervisor
        self._stop_requested_at: float | None = None
        self._messages_released_at = 0.0
        self._got_sigint = False

    def install_signal_handlers(
        self, before_forced_exit: Callable[[], None] = lambda: None
    ) -> None:
        """Install the signal handlers. A second Ctrl-C runs the callback and exits immediately."""
        self._before_forced_exit = before_forced_exit
        # A second SIGTERM forces nothing: tools that stop a process group may send it twice.
        signal.signal(signal.SIGTERM, self.set)
        signal.signal(signal.SIGINT, self._on_sigint)
        if signal.getsignal(signal.SIGHUP) is not signal.SIG_IGN:  # `nohup` ignores it.
            signal.signal(signal.SIGHUP, self.set)
        if self._supervisor_pid is not None:
            _request_kill_on_parent_death()
            _request_group_kill_on_exit()
        os.register_at_fork(after_in_child=_reset_signals_after_fork)

    def set(self, *_: object) -> None:
        """Request a stop. Further calls do not extend the time to drain."""
        if self._stop_requested_at is None:
            self._stop_requested_at = monotonic()

    def set_after_failure(self, exit_code: int) -> None:
        """Request a stop because the process cannot go on, so that it does not exit with 0."""
        self.exit_code = exit_code
        self.set()

    def __bool__(self) -> bool:
        if self._supervisor_pid is not None and os.getppid() != self._supervisor_pid:
            self.set()
        return self._stop_requested_at is not None

    @contextmanager
    def holding_messages(self) -> Iterator[None]:
        """Mark a `with` block as holding unacknowledged messages, so a stop waits for the drain."""
        self.holds_messages = True
        try:
            yield
        finally:
            self._messages_released_at = monotonic()
            self.holds_messages = False

    @property
    def is_exit_overdue(self) -> bool:
        """Whether the process should have exited by now: drain time and grace period are over."""
        return self._is_past_drain_deadline(SHUTDOWN_GRACE_SECONDS)

    @property
    def drain_seconds_left(self) -> float:
        """The rest of the time to drain. All of it is left until a stop is requested."""
        if self._stop_requested_at is None:
            return self._drain_timeout_seconds
        return max(0.0, self._stop_requested_at + self._drain_timeout_seconds - monotonic())

    def raise_if_drain_is_over(self) -> None:
        """Raise `StopRequested` if a stop was requested and the time to drain is over."""
        if self._is_past_drain_deadline(0):
            raise StopRequested

    def _is_past_drain_deadline(self, grace_seconds: float) -> bool:
        if not self or self._stop_requested_at is None:
            return False
        if self.holds_messages:
            deadline = self._stop_requested_at + self._drain_timeout_seconds
        else:
            deadline = max(self._stop_requested_at, self._messages_released_at)
        return monotonic() >= deadline + grace_seconds

    def _on_sigint(self, signal_number: int, _frame: object) -> None:
        if self._got_sigint:
            self._before_forced_exit()
            exit_immediately(128 + signal_number)
        self._got_sigint = True
        self.set()


def _request_kill_on_parent_death() -> None:
    """Ask the kernel to kill this process when its parent dies. Works only on Linux."""
    if sys.platform == "linux":
        ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)


def _request_group_kill_on_exit() -> None:
    """Ask Linux to kill the process group that this process leads, however this process ends.

    The supervisor cannot do that if it is killed itself. A pipe in asynchronous mode signals its
    owner when its other end is closed, and the exit closes both ends, in either order.
    """
    if sys.platform == "linux" and os.getpgrp() == os.getpid():
        for descriptor in os.pipe():
            fcntl.fcntl(descriptor, fcntl.F_SETOWN, -os.getpid())
            fcntl.fcntl(descriptor, fcntl.F_SETSIG, signal.SIGKILL)
            fcntl.fcntl(descriptor, fcntl.F_SETFL, os.O_ASYNC)


def _reset_signals_after_fork() -> None:
    """Restore the default signal handlers in a forked child, as `multiprocessing.Pool` expects."""
    for signal_number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
        if signal.getsignal(signal_number) is not signal.SIG_IGN:  # `nohup` ignores SIGHUP.
            signal.signal(signal_number, signal.SIG_DFL)
    _request_kill_on_parent_death()  # The child has inherited the health port and the connections.


def exit_if_threads_remain() -> None:
    """Exit immediately if a non-daemon thread is running, which Python might wait for forever."""
    other_threads = set(threading.enumerate()) - {threading.main_thread()}
    if not all(thread.daemon for thread in other_threads):
        exit_immediately(0)
