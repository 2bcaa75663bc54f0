from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext
from time import monotonic, sleep
from typing import TYPE_CHECKING

from worker.runtime.health import Health

if TYPE_CHECKING:
    from worker.runtime.stop import StopFlag


TICK = 1.0  # seconds that a process waits at most without a sign of life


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
