"""A file by which a run stops a handler in the middle of its transaction."""

from pathlib import Path

from tests.chaos.order_runs import POLL_INTERVAL_SECONDS, TIMEOUT_SECONDS
from tests.support.waiting import wait_for


class Gate:
    """Stops the booking with one number, until it is opened."""

    def __init__(self, folder: Path, number: int) -> None:
        self._closed = folder / f"gate-{number}-closed"
        self._reached = folder / f"gate-{number}-reached"

    def close(self) -> None:
        self._closed.touch()

    def open(self) -> None:
        self._closed.unlink()

    def is_reached(self) -> bool:
        return self._reached.exists()

    def pass_through(self) -> None:
        if self._closed.exists():
            self._reached.touch()
            wait_for(self._is_open, "an open gate", TIMEOUT_SECONDS, every=POLL_INTERVAL_SECONDS)

    def _is_open(self) -> bool:
        return not self._closed.exists()
