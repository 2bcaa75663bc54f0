"""The `summary` log line, which reports a process's throughput once a minute."""

from collections import Counter
from collections.abc import Mapping
from time import monotonic

from worker.runtime.logger import log

THROUGHPUT_LOG_INTERVAL_SECONDS = 60


class ThroughputSummary(Counter[str]):
    """Counts processed messages by kind, and logs the totals a minute after the first message."""

    _period_started_at = 0.0
    _busy_seconds = 0.0

    def add(self, counts: Mapping[str, int], seconds: float) -> None:
        """Add a batch's message counts, and the seconds that the batch took."""
        if not self:
            self._period_started_at = monotonic() - seconds
        self.update({kind: count for kind, count in counts.items() if count})
        self._busy_seconds += seconds

    def log_if_due(self) -> None:
        """Log the throughput summary if messages have been counted for a minute."""
        if self and monotonic() - self._period_started_at >= THROUGHPUT_LOG_INTERVAL_SECONDS:
            self.log_and_reset()

    def log_and_reset(self) -> None:
        """Log the throughput summary, unless it is empty, and reset the message counts."""
        if self:
            seconds = monotonic() - self._period_started_at
            per_second = self.total() / max(seconds, 0.001)
            log.info(
                "summary",
                **self,
                seconds=round(seconds, 1),
                busy=round(self._busy_seconds, 1),
                per_second=round(per_second, 1),
            )
        self.clear()
        self._busy_seconds = 0.0
