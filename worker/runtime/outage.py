import re
from time import monotonic

from worker.runtime.logger import log


class Reasons(set[str]):
    """What was told of one trouble: each reason is worth a line, and no reason is worth two."""

    def is_new(self, reason: str) -> bool:
        """Tell whether nobody has asked for this one yet."""
        before = len(self)
        self.add(re.sub(r"\d+", "", reason))  # another port, time or process is no news
        return len(self) > before


class Outage:
    """Says that something is away, each new reason once, and that it is back."""

    def __init__(self, what: str, gone: str = "is away", back: str = "is back") -> None:
        self._what, self._gone, self._back = what, gone, back
        self._reasons = Reasons()
        self._since = 0.0

    @property
    def seconds(self) -> float:
        """Return how long it has been away; 0 while it is there."""
        return monotonic() - self._since if self._reasons else 0.0

    def lost(self, error: Exception) -> None:
        still = "still " if self._reasons else ""
        if not still:
            self._since = monotonic()
        if self._reasons.is_new(str(error)):
            log.warning(f"{self._what} {still}{self._gone}", error=str(error))

    def back(self) -> None:
        if self._reasons:
            log.info(f"{self._what} {self._back}", seconds=round(self.seconds, 1))
            self._reasons.clear()
