"""Lets the main thread wait while it keeps the broker connection alive and reacts to a stop."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext
from time import monotonic, sleep
from typing import TYPE_CHECKING

from worker.runtime.health import Health

if TYPE_CHECKING:
    from worker.runtime.stop import StopFlag

TICK = 1.0  # the longest wait without a liveness report and a check of the stop flag


class Pause:
    """Replaces `sleep` in the main thread: it also polls the broker and reports liveness.

    Every wait may raise `StopRequested`. Without unacknowledged messages that happens as soon as
    a stop is requested, otherwise when the time to drain is over.
    """

    def __init__(self, stop: "StopFlag", health: Health) -> None:
        self._stop = stop
        self._health = health
        self._serve: Callable[[float], None] | None = None

    @contextmanager
    def serving(self, poll: Callable[[float], None], *, holds: bool = True) -> Iterator[None]:
        """Poll a connection instead of sleeping, for all waits inside the block.

        `poll` takes a timeout in seconds, and may return early when data arrives. Its exceptions
        reach the code that waits. By default, the block gets time to drain after a stop request.
        """
        self._serve = poll
        drain_time = self._stop.holding() if holds else nullcontext()
        try:
            with drain_time:
                yield
        finally:
            self._serve = None

    def __call__(self, seconds: float) -> None:
        """Wait for the full number of seconds, even if data arrives meanwhile."""
        deadline = monotonic() + seconds
        while (remaining := deadline - monotonic()) > 0:
            self.moment(remaining)

    def moment(self, timeout_seconds: float) -> None:
        """Wait until data arrives or the timeout expires, but for one second at most."""
        self.look()
        wait = self._serve or sleep
        wait(max(0.0, min(timeout_seconds, TICK)))

    def between(self) -> None:
        """Poll the connection if a second has passed. Call this between slow steps of work."""
        if monotonic() - self._health.ticked > TICK:
            self.moment(0)

    def look(self) -> None:
        """Report that the main loop is alive, and raise `StopRequested` if it is time to stop."""
        self._health.tick()
        self._stop.check()
