"""Waits out an outage: retries with a backoff, and logs each distinct error once."""

import re
from collections.abc import Callable
from random import uniform
from time import monotonic
from typing import TypeVar

from persistence.engine.errors import StatementTimeout
from worker.runtime.logs.logger import log

T = TypeVar("T")
ExceptionClassOrTuple = type[Exception] | tuple[type[Exception], ...]


class LoggedErrors(set[str]):
    """The error messages that were already logged, kept so that each is logged only once."""

    def add_if_new(self, reason: str) -> bool:
        """Remember an error message, and return whether it was unknown until now.

        Digits are ignored: another port, time or process id does not make a new error.
        """
        count_before = len(self)
        self.add(re.sub(r"\d+", "", reason))
        return len(self) > count_before


class OutageTracker:
    """Tracks whether a service is down. Logs each distinct error once, and then the recovery."""

    def __init__(
        self, service: str, down_text: str = "is away", recovered_text: str = "is back"
    ) -> None:
        """Create an outage tracker that logs `service` and a text, as in `the broker is away`."""
        self._service = service
        self._down_text = down_text
        self._recovered_text = recovered_text
        self._logged_errors = LoggedErrors()
        self._started_at = 0.0

    @property
    def seconds(self) -> float:
        """The duration of the current outage, or 0 if the service is up."""
        return monotonic() - self._started_at if self._logged_errors else 0.0

    def record_failure(self, error: Exception) -> None:
        """Record that the service has failed, which starts an outage; log each new error."""
        down_text = "is slow" if isinstance(error, StatementTimeout) else self._down_text
        if self._logged_errors:
            event = f"{self._service} still {down_text}"
        else:
            event = f"{self._service} {down_text}"
            self._started_at = monotonic()
        if self._logged_errors.add_if_new(str(error)):
            log.warning(event, error=str(error))

    def record_recovery(self) -> None:
        """Record that the service works again: end its outage, if any, and log the duration."""
        if self._logged_errors:
            log.info(f"{self._service} {self._recovered_text}", seconds=round(self.seconds, 1))
            self._logged_errors.clear()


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
