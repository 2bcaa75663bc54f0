"""How a process learns that it should stop, and waits for what is away until then."""

import ctypes
import os
import signal
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext
from random import uniform
from time import monotonic, sleep
from typing import TypeVar

from worker.runtime.exceptions import Stopped
from worker.runtime.health import Health
from worker.runtime.logs import Outage, leave

T = TypeVar("T")
Errors = type[Exception] | tuple[type[Exception], ...]  # as `except` takes them

TICK = 1.0  # seconds that a process waits at most without a sign of life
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


class Backoff:
    """The pauses between tries of one thing: each twice as long as the last, up to the longest."""

    def __init__(self, shortest: float, longest: float, jitter: float = 0.0) -> None:
        """In seconds. `jitter`: at most so many more, at random: two shall not wait in step."""
        self._shortest, self._longest, self._jitter = shortest, longest, jitter
        self._next = shortest

    def next_pause(self) -> float:
        pause, self._next = self._next, min(2 * self._next, self._longest)
        return pause + uniform(0, self._jitter)  # noqa: S311 - no secret

    def reset(self) -> None:
        self._next = self._shortest


class Patience(Backoff):
    """Repeats work, with backoff and jitter and without limit, until an outage is over."""

    def __init__(self, outage: Outage, errors: Errors, pause: Callable[[float], None]) -> None:
        """`outage` records the failures. `pause` waits between two tries; its errors end them."""
        super().__init__(0.1, 5.0, jitter=0.2)
        self._outage = outage
        self._errors = errors
        self._wait = pause

    def __call__(self, work: Callable[[], T]) -> T:
        while True:
            try:
                result = work()
            except self._errors as error:
                self.lost(error)
                self._wait(self.next_pause())
            else:
                self.back()
                return result

    @property
    def seconds(self) -> float:
        """The length of the current outage; 0 if there is none."""
        return self._outage.seconds

    def lost(self, error: Exception) -> None:
        self._outage.lost(error)

    def back(self) -> None:
        self._outage.back()
        self.reset()


class Pause:
    """Waits for a process whose one thread has everything to do."""

    def __init__(self, stop: StopFlag, health: Health) -> None:
        self._stop = stop
        self._health = health
        self._serve: Callable[[float], None] | None = None

    @contextmanager
    def serving(self, serve: Callable[[float], None], *, holds: bool = True) -> Iterator[None]:
        """Wait by `serve` while the block lasts: it keeps a connection alive for so many seconds.

        It may return early, when something has come. What it raises, whoever waits hears. `holds`:
        whether the block needs time to drain when a stop is asked for.
        """
        self._serve = serve
        try:
            with self._stop.holding() if holds else nullcontext():
                yield
        finally:
            self._serve = None

    def __call__(self, seconds: float) -> None:
        """Wait so long. Raises what `moment` raises."""
        until = monotonic() + seconds
        while (left := until - monotonic()) > 0:
            self.moment(left)

    def moment(self, most: float) -> None:
        """Wait until something comes on the connection, at most so many seconds.

        Raises `Stopped`: without a connection as soon as a stop is asked for, as nothing is held
        then; with one when the time to drain is over.
        """
        self.look()
        (self._serve or sleep)(max(0.0, min(most, TICK)))

    def between(self) -> None:
        """Look and serve, if that was a while ago: between two steps of work that may be slow."""
        if monotonic() - self._health.ticked > TICK:
            self.moment(0)

    def look(self) -> None:
        """Say that we are alive; raise what `moment` does where it is time to."""
        self._health.tick()
        self._stop.check()
