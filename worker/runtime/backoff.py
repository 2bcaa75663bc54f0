"""Exponential backoff, and a loop that retries an operation until an outage is over."""

from collections.abc import Callable
from random import uniform
from typing import TypeVar

from worker.runtime.outage import OutageTracker

T = TypeVar("T")
ExceptionClassOrTuple = type[Exception] | tuple[type[Exception], ...]


class Backoff:
    """Computes the delays between retries. Each is twice the previous one, up to a maximum."""

    def __init__(
        self, initial_seconds: float, max_seconds: float, jitter_seconds: float = 0.0
    ) -> None:
        """Create an exponential backoff. Random jitter keeps processes from retrying in step."""
        self._initial_seconds = initial_seconds
        self._max_seconds = max_seconds
        self._jitter_seconds = jitter_seconds
        self._next_delay_seconds = initial_seconds

    def next_delay(self) -> float:
        """Return the seconds to wait before the next retry, and double the delay after that."""
        delay = self._next_delay_seconds
        self._next_delay_seconds = min(2 * delay, self._max_seconds)
        return delay + uniform(0, self._jitter_seconds)  # noqa: S311 - not used for security

    def reset(self) -> None:
        """Reset the retry delay to its initial value."""
        self._next_delay_seconds = self._initial_seconds


class OutageRetrier(Backoff):
    """Retries an operation, with backoff and without limit, until an outage is over."""

    def __init__(
        self, outage: OutageTracker, retry_on: ExceptionClassOrTuple, sleep: Callable[[float], None]
    ) -> None:
        """Create the retry loop.

        Args:
            outage: Records and logs the failures.
            retry_on: The exceptions that indicate an outage.
            sleep: Waits between attempts. An exception from it ends the retries.
        """
        super().__init__(initial_seconds=0.1, max_seconds=5.0, jitter_seconds=0.2)
        self._outage = outage
        self._retry_on = retry_on
        self._sleep = sleep

    def __call__(self, operation: Callable[[], T]) -> T:
        """Call the operation until it succeeds, and return its result."""
        while True:
            try:
                result = operation()
            except self._retry_on as error:
                self.record_failure(error)
                self._sleep(self.next_delay())
            else:
                self.record_recovery()
                return result

    @property
    def seconds(self) -> float:
        """The duration of the current outage, or 0 if there is none."""
        return self._outage.seconds

    def record_failure(self, error: Exception) -> None:
        """Record a failed attempt to reach a service. The first failure starts an outage."""
        self._outage.record_failure(error)

    def record_recovery(self) -> None:
        """Record a successful attempt, which ends the outage and resets the backoff."""
        self._outage.record_recovery()
        self.reset()
