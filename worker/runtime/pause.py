"""Lets the main thread wait while it keeps the broker connection alive and reacts to a stop."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext
from time import monotonic, sleep
from typing import TYPE_CHECKING

from worker.runtime.health import Health

if TYPE_CHECKING:
    from worker.runtime.stop import StopFlag

# The longest wait without a liveness report and a check of the stop flag.
MAX_MAIN_LOOP_WAIT_SECONDS = 1.0


class Pause:
    """Replaces `sleep` in the main thread: it also polls the broker and reports liveness.

    Every wait may raise `StopRequested`. Without unacknowledged messages that happens as soon as
    a stop is requested, otherwise when the time to drain is over.
    """

    def __init__(self, stop: StopFlag, health: Health) -> None:
        self._stop = stop
        self._health = health
        self._poll_connection: Callable[[float], None] | None = None

    @contextmanager
    def polling_connection(
        self, poll: Callable[[float], None], *, holds_messages: bool = True
    ) -> Iterator[None]:
        """Poll a connection instead of sleeping, for all waits inside the block.

        `poll` takes a timeout in seconds, and may return early when data arrives. Its exceptions
        reach the code that waits. By default, the block gets time to drain after a stop request.
        """
        self._poll_connection = poll
        drain_time = self._stop.holding_messages() if holds_messages else nullcontext()
        try:
            with drain_time:
                yield
        finally:
            self._poll_connection = None

    def __call__(self, seconds: float) -> None:
        """Wait for the full number of seconds, even if data arrives meanwhile."""
        deadline = monotonic() + seconds
        while (remaining := deadline - monotonic()) > 0:
            self.wait_for_data(remaining)

    def wait_for_data(self, timeout_seconds: float) -> None:
        """Wait until data arrives or the timeout expires, but for one second at most."""
        self.report_alive_and_check_stop()
        wait = self._poll_connection or sleep
        wait(max(0.0, min(timeout_seconds, MAX_MAIN_LOOP_WAIT_SECONDS)))

    def keep_alive_if_due(self) -> None:
        """Keep the broker connection alive between slow steps, by polling it once a second."""
        if monotonic() - self._health.last_tick_at > MAX_MAIN_LOOP_WAIT_SECONDS:
            self.wait_for_data(0)

    def report_alive_and_check_stop(self) -> None:
        """Report that the main loop is alive, and raise `StopRequested` if it is time to stop."""
        self._health.tick()
        self._stop.raise_if_drain_is_over()
