"""Wait for a condition with a deadline, instead of sleeping."""

from collections.abc import Callable
from time import monotonic, sleep

from worker.testing import wait_for

__all__ = ["hold", "wait_for"]


def hold(seconds: float, always: Callable[[], object] = lambda: True) -> None:
    """Keep a fault up for a while: this is its length, not a wait for anything.

    Fails as soon as what `always` asks for does not hold.
    """
    deadline = monotonic() + seconds
    while monotonic() < deadline:
        assert always()
        sleep(0.05)
