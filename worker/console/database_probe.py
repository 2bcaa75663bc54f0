"""Measures the component's throughput and backlog in the database, for the overview."""

from functools import partial

from persistence.config.masking import mask_secrets
from persistence.dead_letters.grouping import DeadLetterGroups
from persistence.engine.database import Database
from persistence.engine.errors import PersistenceError
from persistence.engine.time_series import count_per_interval
from persistence.operations.status import COMMAND_SERIES, read_work_status
from persistence.waiting.counts import read_longest_wait_seconds
from worker.component import Component
from worker.console.metrics_sample import MetricsSample
from worker.operations.aggregate_lookup import find_aggregate
from worker.operations.doctor.database import check_schema_version, explain_database_error
from worker.operations.doctor.event_versions import check_event_versions
from worker.operations.doctor.findings import (
    BACKLOG_CHECK_SUBJECT,
    DATABASE_CHECK_SUBJECT,
)
from worker.operations.doctor.report import DoctorReport
from worker.operations.doctor.tasks import check_tasks
from worker.operations.doctor.work import check_processes_and_backlogs
from worker.settings import Settings


class DatabaseProbe:
    """Reads command rates, backlog sizes and their health checks from the database."""

    def __init__(self, database: Database, settings: Settings, component: Component | None) -> None:
        self._database = database
        self._settings = settings
        self._component = component
        self._find_aggregate = partial(find_aggregate, component) if component else None

    def measure(self, report: DoctorReport, sample: MetricsSample, interval: float) -> None:
        """Fill in the sample and the report. Rates are means over the last `interval` seconds."""
        name = self._settings.component_name
        groups = DeadLetterGroups(self._database, name)
        try:
            result_counts = count_per_interval(self._database, name, COMMAND_SERIES, interval, 1)[0]
            report.add_findings(DATABASE_CHECK_SUBJECT, [check_schema_version(self._database)])
            work = read_work_status(self._database, name, self._find_aggregate)
            report.add_findings(
                BACKLOG_CHECK_SUBJECT,
                check_processes_and_backlogs(work, report.queue_status, groups, self._settings),
            )
            if self._component:
                task_findings = check_tasks(work, self._component.handler_by_task_type)
                report.add_findings(BACKLOG_CHECK_SUBJECT, task_findings)
                subscriptions = self._component.definition.subscriptions
                version_findings = check_event_versions(self._database, name, subscriptions)
                report.add_findings(BACKLOG_CHECK_SUBJECT, version_findings)
            sample.oldest_waiting = read_longest_wait_seconds(self._database, name)
            sample.rates = {result: count / interval for result, count in result_counts.items()}
            sample.work = work
            sample.dead = sum(work.dead_letters.values())
            sample.relay = work.relay_works
        except PersistenceError as error:
            finding = explain_database_error(self._database, error, report.queue_status)
            report.add_findings(DATABASE_CHECK_SUBJECT, [finding])
            sample.database_error = mask_secrets(str(error))
