"""Measures the database and the broker, for the samples of the overview."""

from collections.abc import Callable
from functools import partial
from time import monotonic
from typing import TypeVar

from persistence.config.masking import mask_secrets
from persistence.engine.database import Database
from persistence.engine.errors import SLOW_QUERY_ERRORS, PersistenceError
from persistence.engine.queries import count_per_interval
from persistence.operations.status import COMMAND_SERIES, read_work_status
from persistence.waiting.reports.counts import read_longest_wait_seconds
from worker.amqp.broker import Broker
from worker.amqp.declarations import (
    NO_FOREIGN_SOURCES,
    queue_and_exchange_declarations,
    subscription_queue_declaration,
)
from worker.amqp.management import ManagementClient
from worker.amqp.topology import inspect_declaration
from worker.component import Component
from worker.console.samples import MetricsSample
from worker.operations.aggregate_lookup import find_aggregate
from worker.operations.doctor.broker import explain_broker_error
from worker.operations.doctor.database import check_schema_version, explain_database_error
from worker.operations.doctor.findings import (
    BACKLOG_CHECK_SUBJECT,
    BROKER_CHECK_SUBJECT,
    DATABASE_CHECK_SUBJECT,
    TOPOLOGY_CHECK_SUBJECT,
)
from worker.operations.doctor.foreign_queues import read_foreign_queues
from worker.operations.doctor.publications import check_publications
from worker.operations.doctor.queue_status import read_queue_status
from worker.operations.doctor.queues import check_queue_existence_and_usage
from worker.operations.doctor.report import DoctorReport
from worker.operations.doctor.subscription_status import (
    SubscriptionStatus,
    read_subscription_status,
)
from worker.operations.doctor.subscriptions import check_ignored_events
from worker.operations.doctor.tasks import check_tasks, find_throttled_handlers
from worker.operations.doctor.work import check_processes_and_backlogs
from worker.runtime.exceptions import BrokerUnavailable, ManagementApiError
from worker.settings import Settings

MANAGEMENT_API_RETRY_SECONDS = 60.0

T = TypeVar("T")


class DatabaseProbe:
    """Reads command rates, backlog sizes and their health checks from the database."""

    def __init__(self, database: Database, settings: Settings, component: Component | None) -> None:
        self._database = database
        self._settings = settings
        self._component = component
        self._find_aggregate = partial(find_aggregate, component) if component else None

    def measure(self, report: DoctorReport, sample: MetricsSample, interval: float) -> None:
        """Fill in the sample and the report. Rates are means over the last `interval` seconds.

        The commands for these rates are counted in the inbox.
        """
        name = self._settings.component_name
        try:
            # First, because a query of a table that is not migrated fails as in an outage.
            report.add_findings(DATABASE_CHECK_SUBJECT, [check_schema_version(self._database)])
            result_counts = count_per_interval(self._database, name, COMMAND_SERIES, interval, 1)[0]
            work = read_work_status(self._database, name, self._find_aggregate)
            findings = check_processes_and_backlogs(
                work, report.queue_status, self._database, self._settings
            )
            report.add_findings(BACKLOG_CHECK_SUBJECT, findings)
            if self._component:
                throttled = find_throttled_handlers(self._component, self._database)
                task_findings = check_tasks(work, self._component.handler_by_task_type, throttled)
                report.add_findings(BACKLOG_CHECK_SUBJECT, task_findings)
                subscriptions = self._component.definition.subscriptions
                event_findings = check_ignored_events(self._database, name, subscriptions)
                report.add_findings(BACKLOG_CHECK_SUBJECT, event_findings)
                exchanges = self._component.definition.relayed_exchanges
                publication_findings = check_publications(work.publications, exchanges)
                report.add_findings(BACKLOG_CHECK_SUBJECT, publication_findings)
            sample.oldest_waiting = read_longest_wait_seconds(self._database, name)
            sample.rates = {result: count / interval for result, count in result_counts.items()}
            report.processes = work.processes
            sample.work = work
            sample.dead = sum(work.dead_letters.values())
            sample.relay = work.relay_works
        except PersistenceError as error:
            finding = explain_database_error(self._database, error, report.queue_status)
            report.add_findings(DATABASE_CHECK_SUBJECT, [finding])
            sample.database_error = mask_secrets(str(error))
            sample.is_database_slow = isinstance(error, SLOW_QUERY_ERRORS)


class BrokerProbe:
    """Reads the counts and the health of the component's queues, over one lasting connection."""

    def __init__(self, settings: Settings, component: Component | None) -> None:
        self._settings = settings
        self.sources = component.definition.foreign_sources if component else NO_FOREIGN_SOURCES
        self._broker: Broker | None = None
        self._management = ManagementClient(settings)
        self._retry_management_at = 0.0

    def measure(self, report: DoctorReport, sample: MetricsSample) -> None:
        """Read the command queue's counts from the broker, and record its health checks."""
        settings = self._settings
        try:
            self._broker = self._broker or settings.open_broker("console")
            self._broker.step()
            states = {
                declaration.name: inspect_declaration(self._broker, declaration)
                for declaration in queue_and_exchange_declarations(settings)
            }
            if self.sources.bindings:
                report.subscription_status = self._read_subscription_status(self._broker)
            read_queues = partial(read_foreign_queues, self._broker, names=self.sources.queues)
            report.foreign_queues = self._read(read_queues)
        except BrokerUnavailable as error:
            self.disconnect()
            report.add_findings(
                BROKER_CHECK_SUBJECT, [explain_broker_error(settings, error, self.sources)]
            )
            sample.broker_error = mask_secrets(str(error))
            return
        for state in states.values():
            report.add_findings(
                TOPOLOGY_CHECK_SUBJECT, check_queue_existence_and_usage(state, settings)
            )
        status = self._read(partial(read_queue_status, states[settings.command_queue]))
        report.queue_status = status
        if status:
            sample.queued = status.ready
            sample.consumers = status.consumers
            sample.held = status.unacknowledged
        queues = [
            each.queue for each in (report.subscription_status, *report.foreign_queues) if each
        ]
        counts = [queue.messages for queue in queues if queue.exists]
        sample.queued_events = sum(counts) if counts else None

    def _read_subscription_status(self, broker: Broker) -> SubscriptionStatus:
        """Inspect the queue of subscriptions.

        Permissions are not probed: the console's user needs none on foreign exchanges. Nor are the
        queue's policies and arguments checked, so the overview lacks the findings about them.
        """
        queue = subscription_queue_declaration(self._settings.component_name)
        bindings = self.sources.bindings
        return self._read(lambda api: read_subscription_status(broker, api, queue, bindings))

    def _read(self, read: Callable[[ManagementClient | None], T]) -> T:
        """Read with the management API. If that fails, read without it for a while."""
        if monotonic() >= self._retry_management_at:
            try:
                return read(self._management)
            except ManagementApiError:
                self._retry_management_at = monotonic() + MANAGEMENT_API_RETRY_SECONDS
        return read(None)

    def disconnect(self) -> None:
        """Close the connection. The next measurement opens a new one."""
        broker = self._broker
        self._broker = None
        if broker:
            broker.close()
