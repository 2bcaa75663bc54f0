"""The background thread that measures the component for the console's overview and plots."""

from collections.abc import Hashable
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from threading import Event, Thread
from time import monotonic

from persistence.engine.errors import PersistenceError
from worker.component import Component
from worker.console.probes import BrokerProbe, DatabaseProbe
from worker.console.samples import SAMPLES_PER_POINT_IN_24H_PLOT, MetricsSample, SampleHistory
from worker.operations.doctor.findings import (
    PROCESSES_CHECK_SUBJECT,
    TOPOLOGY_CHECK_SUBJECT,
    CheckFinding,
)
from worker.operations.doctor.foreign_queues import check_foreign_queues
from worker.operations.doctor.processes import check_readiness_endpoints
from worker.operations.doctor.report import DoctorReport
from worker.operations.doctor.subscriptions import check_subscriptions
from worker.settings import Settings

SAMPLE_INTERVAL_SECONDS = 5.0
# Opening the overview replaces an older sample.
MAX_METRICS_AGE_BEFORE_REFRESH = timedelta(seconds=2)
METRICS_REFRESH_TIMEOUT_SECONDS = 0.5
# The overview calls the database `slow` if the server answers, but a query takes longer than this.
QUERY_TIMEOUT_SECONDS = 2
THREAD_JOIN_TIMEOUT_SECONDS = 5.0


class MetricsSampler(Thread):
    """A thread that measures the component every few seconds, and keeps a day of history.

    Attributes:
        latest: The most recent sample, or None before the first.
        last_hour: The samples for the plots of the last hour, oldest first.
        last_day: The samples for the plots of the last day, oldest first.
        findings: The doctor's findings for the most recent sample, worst first.
        first_seen_at: The time at which each current finding first appeared, by its problem key.
        started_at: The time at which the console started.
        database_down_since: The start of the current database outage, if there is one.
    """

    def __init__(self, settings: Settings, component: Component | None = None) -> None:
        """Create the sampler. Only with `component` does it check tasks and name all locked ids."""
        super().__init__(name="samples", daemon=True)
        self._settings = settings
        self._database = settings.open_database(deadline=QUERY_TIMEOUT_SECONDS, read_only=True)
        self._database_probe = DatabaseProbe(self._database, settings, component)
        self._broker_probe = BrokerProbe(settings, component)
        self._hour = SampleHistory(SAMPLE_INTERVAL_SECONDS)
        self._day = SampleHistory(SAMPLE_INTERVAL_SECONDS * SAMPLES_PER_POINT_IN_24H_PLOT)
        self._closed = Event()
        self._wake_up = Event()
        self._sample_taken = Event()
        self.latest: MetricsSample | None = None
        self.last_hour = self._hour.samples
        self.last_day = self._day.samples
        self.findings: list[CheckFinding] = []
        self.first_seen_at: dict[Hashable, datetime] = {}
        self.started_at = datetime.now(UTC)
        self.database_down_since: datetime | None = None

    def run(self) -> None:
        """Sample the metrics at a fixed interval, and on request, until the thread is stopped."""
        next_due_at = 0.0
        with self._database:
            while not self._closed.is_set():
                is_due = monotonic() >= next_due_at
                if is_due:
                    next_due_at = monotonic() + SAMPLE_INTERVAL_SECONDS
                self.take_sample(is_plotted=is_due)
                self._sample_taken.set()
                # Pause even if sampling took longer than the interval.
                min_pause_seconds = SAMPLE_INTERVAL_SECONDS / 5
                self._wake_up.wait(max(min_pause_seconds, next_due_at - monotonic()))
                self._wake_up.clear()
            self._broker_probe.disconnect()

    def refresh_if_stale(self) -> None:
        """Request a new metrics sample if the latest is too old, and wait briefly for it."""
        if (
            self.is_alive()
            and self.latest
            and datetime.now(UTC) - self.latest.at > MAX_METRICS_AGE_BEFORE_REFRESH
        ):
            self._sample_taken.clear()
            self._wake_up.set()
            self._sample_taken.wait(METRICS_REFRESH_TIMEOUT_SECONDS)

    def close(self) -> None:
        """Stop the sampling thread, and wait a few seconds for it to end."""
        self._closed.set()
        self._wake_up.set()
        if self.is_alive():
            self.join(THREAD_JOIN_TIMEOUT_SECONDS)
        else:
            self._database.dispose()

    def take_sample(self, *, is_plotted: bool = True) -> None:
        """Measure the broker and the database, and update the findings and the history.

        Args:
            is_plotted: False for an extra sample between two regular ones. The hour's plots leave
                it out, because their points are evenly spaced.
        """
        report = DoctorReport()
        sample = MetricsSample(datetime.now(UTC))
        self._broker_probe.measure(report, sample)
        self._measure_database(report, sample)
        self._check_subscriptions(report)
        report.add_findings(PROCESSES_CHECK_SUBJECT, check_readiness_endpoints(self._settings))
        self.first_seen_at = {
            finding.problem_key: self.first_seen_at.get(finding.problem_key, sample.at)
            for finding in report.findings
        }
        self.findings = report.findings
        if not sample.database_error or sample.is_database_slow:
            self.database_down_since = None
        elif self.database_down_since is None:
            self.database_down_since = sample.at
        if is_plotted:
            self.last_hour.append(sample)
        self._day.append_mean_if_due(sample, self._hour)
        self.latest = sample

    def _check_subscriptions(self, report: DoctorReport) -> None:
        settings = self._settings
        sources = self._broker_probe.sources
        if status := report.subscription_status:
            findings = check_subscriptions(status, report.processes or (), settings, sources)
            report.add_findings(TOPOLOGY_CHECK_SUBJECT, findings)
        findings = check_foreign_queues(report.foreign_queues, report.processes, settings, sources)
        report.add_findings(TOPOLOGY_CHECK_SUBJECT, findings)

    def _measure_database(self, report: DoctorReport, sample: MetricsSample) -> None:
        """Measure the database. The first time, also read the past for the plots."""
        self._database_probe.measure(report, sample, SAMPLE_INTERVAL_SECONDS)
        if self.last_hour or sample.dead is None:
            return
        with suppress(PersistenceError):  # The next sample reports an outage.
            for history in (self._hour, self._day):
                history.backfill(self._database, self._settings.component_name, sample.dead)
