"""The samples of the last hour and the last day, for the overview's plots."""

from collections import deque
from dataclasses import replace
from datetime import UTC, datetime, timedelta

from persistence.dead_letters.status import DEAD_LETTER_SERIES
from persistence.engine.database import Database
from persistence.engine.time_series import MAX_CHARTED_ROWS, count_per_interval
from persistence.operations.status import COMMAND_SERIES
from worker.console.metrics_sample import MetricsSample

POINTS_PER_PLOT = 720  # One hour of samples.
SAMPLES_PER_POINT_IN_24H_PLOT = 24  # Two minutes.


class SampleHistory:
    """A series of samples at a fixed interval, as long as a plot is wide.

    Attributes:
        samples: The samples, oldest first.
        step_seconds: The intended time between two samples.
    """

    def __init__(self, step_seconds: float) -> None:
        self.samples: deque[MetricsSample] = deque(maxlen=POINTS_PER_PLOT)
        self.step_seconds = step_seconds

    def append_mean_if_due(self, sample: MetricsSample, finer: "SampleHistory") -> None:
        """Append a sample if a step has passed, with the mean rates of a finer history."""
        step = timedelta(seconds=self.step_seconds)
        if self.samples and sample.at - self.samples[-1].at < step:
            return
        # Use mean rates: a single sample would miss the commands between two points.
        recent_samples = list(finer.samples)[-SAMPLES_PER_POINT_IN_24H_PLOT:]
        measured_samples = [each for each in recent_samples if not each.database_error]
        self.samples.append(replace(sample, rates=_mean_command_rates_by_result(measured_samples)))

    def backfill(self, database: Database, component_name: str, current_dead_letters: int) -> None:
        """Fill in the time before the console started. May raise `PersistenceError`."""
        now = datetime.now(UTC)
        step_seconds = self.step_seconds
        results_by_step = count_per_interval(
            database, component_name, COMMAND_SERIES, step_seconds, POINTS_PER_PLOT
        )
        dead_letters_by_step = count_per_interval(
            database,
            component_name,
            DEAD_LETTER_SERIES,
            step_seconds,
            POINTS_PER_PLOT,
        )
        oldest_step = max(results_by_step, default=0)
        if sum(counts.total() for counts in results_by_step.values()) >= MAX_CHARTED_ROWS:
            oldest_step -= 1  # The query stopped counting in the middle of that step.
        dead_letter_count = current_dead_letters
        for steps_ago in range(1, oldest_step + 1):
            dead_letter_count -= dead_letters_by_step[steps_ago - 1].total()
            counts = results_by_step[steps_ago]
            rates = {result: count / step_seconds for result, count in counts.items()}
            at = now - timedelta(seconds=step_seconds * steps_ago)
            self.samples.appendleft(MetricsSample(at, rates, dead=dead_letter_count))


def _mean_command_rates_by_result(samples: list[MetricsSample]) -> dict[str, float]:
    """Return the mean commands per second of these samples, by result."""
    results = {result for sample in samples for result in sample.rates}
    return {
        result: sum(sample.rates.get(result, 0.0) for sample in samples) / len(samples)
        for result in results
    }
