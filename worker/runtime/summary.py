from collections import Counter
from collections.abc import Mapping
from time import monotonic

from worker.runtime.logger import log


class Summary(Counter[str]):
    """Counts by kind, and says it a minute after the first that was counted, and at the end."""

    _since = _busy = 0.0

    def add(self, counts: Mapping[str, int], seconds: float) -> None:
        if not self:
            self._since = monotonic() - seconds
        self.update({kind: count for kind, count in counts.items() if count})
        self._busy += seconds

    def tell_in_time(self) -> None:
        if self and monotonic() - self._since >= 60:
            self.tell()

    def tell(self) -> None:
        if self:
            seconds = monotonic() - self._since
            busy, rate = round(self._busy, 1), round(self.total() / max(seconds, 0.001), 1)
            log.info("summary", **self, seconds=round(seconds, 1), busy=busy, per_second=rate)
        self.clear()
        self._busy = 0.0
