"""Logs the start and the end of an outage, without repeating the same error."""

import re
from time import monotonic

from worker.runtime.logger import log


class AlreadyLoggedErrors(set[str]):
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
        self._logged_errors = AlreadyLoggedErrors()
        self._started_at = 0.0

    @property
    def seconds(self) -> float:
        """The duration of the current outage, or 0 if the service is up."""
        return monotonic() - self._started_at if self._logged_errors else 0.0

    def record_failure(self, error: Exception) -> None:
        """Record that the service has failed, which starts an outage; log each new error."""
        if self._logged_errors:
            event = f"{self._service} still {self._down_text}"
        else:
            event = f"{self._service} {self._down_text}"
            self._started_at = monotonic()
        if self._logged_errors.add_if_new(str(error)):
            log.warning(event, error=str(error))

    def record_recovery(self) -> None:
        """Record that the service works again: end its outage, if any, and log the duration."""
        if self._logged_errors:
            log.info(f"{self._service} {self._recovered_text}", seconds=round(self.seconds, 1))
            self._logged_errors.clear()
