"""How a process learns that it should stop, and waits for what is away until then."""

import ctypes
import os
import signal
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from time import monotonic

from worker.runtime.exceptions import Stopped
from worker.runtime.logs import leave

GRACE = 1.0  # seconds after the drain, to let go in good order
PR_SET_PDEATHSIG = 1  # Linux, prctl(2): the signal to get when the parent ends


def _end_with_parent() -> None:
    if sys.platform == "linux":
        ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)


def _be_an_ordinary_child() -> None:
    """Let a signal end what a handler forks, as its `multiprocessing.Pool` expects."""
    for number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
        if signal.getsignal(number) is not signal.SIG_IGN:  # as `nohup` sets it
            signal.signal(number, signal.SIG_DFL)
    _end_with_parent()  # it has our port and our connections, too


class StopFlag:
    """Set by a signal that asks for an end, or by the death of the process that supervises us."""

    def __init__(self, drain_timeout: float, supervisor: int | None = None) -> None:
        """`supervisor`: the process id of our parent, where we shall not outlive it."""
        self._drain_timeout = drain_timeout
        self._supervisor = supervisor
        self._since: float | None = None
        self.holds = False
        self._let_go = 0.0
        self._interrupted = False

    def install(self, at_once: Callable[[], None] = lambda: None) -> None:
        """Begin to listen to signals; the second Ctrl-C calls `at_once` and ends the process."""
        self._at_once = at_once
        # Who stops a group of processes may tell each of them twice: that is no second wish.
        signal.signal(signal.SIGTERM, self.set)
        signal.signal(signal.SIGINT, self._on_interrupt)
        if signal.getsignal(signal.SIGHUP) is not signal.SIG_IGN:  # as `nohup` sets it
            signal.signal(signal.SIGHUP, self.set)
        if self._supervisor is not None:
            _end_with_parent()
        os.register_at_fork(after_in_child=_be_an_ordinary_child)

    def set(self, *_: object) -> None:
        if self._since is None:
            self._since = monotonic()

    def __bool__(self) -> bool:
        if self._supervisor is not None and os.getppid() != self._supervisor:
            self.set()
        return self._since is not None

    @contextmanager
    def holding(self) -> Iterator[None]:
        """Give the block the time to drain. Outside of it nothing is held, and a stop is an end."""
        self.holds = True
        try:
            yield
        finally:
            self._let_go = monotonic()
            self.holds = False

    @property
    def overdue(self) -> bool:
        return self._over(GRACE)

    def check(self) -> None:
        """Raise `Stopped` when the time to drain is over."""
        if self._over(0):
            raise Stopped

    def _over(self, grace: float) -> bool:
        if not self or self._since is None:
            return False
        end = self._since + self._drain_timeout if self.holds else max(self._since, self._let_go)
        return monotonic() >= end + grace

    def _on_interrupt(self, number: int, _frame: object) -> None:
        if self._interrupted:
            self._at_once()
            leave(128 + number)
        self._interrupted = True
        self.set()


def leave_threads() -> None:
    """End now where Python would wait for a thread that a handler has started, perhaps for ever."""
    others = set(threading.enumerate()) - {threading.main_thread()}
    if not all(thread.daemon for thread in others):
        leave(0)


from worker.runtime.backoff import T as T  # noqa  TEMPORARY
from worker.runtime.backoff import Errors as Errors  # noqa  TEMPORARY
from worker.runtime.backoff import Backoff as Backoff  # noqa  TEMPORARY
from worker.runtime.backoff import Patience as Patience  # noqa  TEMPORARY
from worker.runtime.pause import TICK as TICK  # noqa  TEMPORARY
from worker.runtime.pause import Pause as Pause  # noqa  TEMPORARY
