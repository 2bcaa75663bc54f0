"""A measurement of the component, and those of the last hour and day, for the overview."""

from collections import deque
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, timedelta

from persistence.dead_letters.status import DEAD_LETTER_SERIES
from persistence.engine.database import Database
from persistence.engine.queries import MAX_CHARTED_ROWS, count_per_interval
from persistence.operations.status import COMMAND_SERIES, WorkStatus

POINTS_PER_PLOT = 720  # One hour of samples.
SAMPLES_PER_POINT_IN_24H_PLOT = 24  # Two minutes.


@dataclass
class MetricsSample:
    """The measurements of the component at one time. A value is None if it could not be read.

    The field names are keys of the JSON API.

    Attributes:
        at: The time of the measurement.
        rates: Commands per second, by result (such as `applied`). Commands that were stored to
            wait for a date, such as deadlines, and unfinished tasks are `scheduled`.
        work: The backlog and the processes, as the database records them.
        dead: The number of dead letters.
        oldest_waiting: The age of the oldest waiting command, in seconds.
        relay: Whether a relay is running.
        database_error: The reason why the database could not be read.
        is_database_slow: Whether that was a query that took too long, or waited for a lock.
        queued: The number of ready messages in the command queue.
        held: The number of unacknowledged messages, according to the management API.
        consumers: The number of consumers of the command queue.
        broker_error: The reason why the broker could not be reached.
        queued_events: The number of ready messages in the queues that subscriptions read.
    """

    at: datetime
    rates: dict[str, float] = field(default_factory=dict)
    work: WorkStatus | None = None
    dead: int | None = None
    oldest_waiting: float | None = None
    relay: bool | None = None
    database_error: str | None = None
    is_database_slow: bool = False
    queued: int | None = None
    held: int | None = None
    consumers: int | None = None
    broker_error: str | None = None
    queued_events: int | None = None


class SampleHistory:
    """A series of samples at a fixed interval, as long as a plot is wide.

    Attributes:
        samples: The samples, oldest first.
        step_seconds: The intended time between two samples.
    """

    def __init__(self, step_seconds: float) -> None:
        self.samples: deque[MetricsSample] = deque(maxlen=POINTS_PER_PLOT)
        self.step_seconds = step_seconds

    def append_mean_if_due(self, sample: MetricsSample, finer: SampleHistory) -> None:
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
