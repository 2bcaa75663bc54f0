"""Measures the component's queues in RabbitMQ, for the overview."""

from time import monotonic

from persistence.config.masking import mask_secrets
from worker.amqp.broker import Broker
from worker.amqp.declarations import queue_and_exchange_declarations, subscription_queue_declaration
from worker.amqp.management import ManagementClient
from worker.amqp.topology import QueueOrExchangeStatus, inspect_declaration
from worker.component import Component
from worker.console.metrics_sample import MetricsSample
from worker.operations.doctor.broker import explain_broker_error
from worker.operations.doctor.findings import (
    BROKER_CHECK_SUBJECT,
    TOPOLOGY_CHECK_SUBJECT,
)
from worker.operations.doctor.queue_status import QueueStatus, read_queue_status
from worker.operations.doctor.queues import check_queue_existence_and_usage
from worker.operations.doctor.report import DoctorReport
from worker.operations.doctor.subscription_status import (
    SubscriptionStatus,
    read_subscription_status,
)
from worker.operations.doctor.subscriptions import check_subscriptions
from worker.runtime.exceptions import BrokerUnavailable, ManagementApiError
from worker.settings import Settings

MANAGEMENT_API_RETRY_SECONDS = 60.0


class BrokerProbe:
    """Reads the counts and the health of the component's queues, over one lasting connection."""

    def __init__(self, settings: Settings, component: Component | None) -> None:
        self._settings = settings
        self._bindings = component.definition.bindings if component else []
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
            if self._bindings:
                report.subscription_status = self._read_subscription_status(self._broker)
        except BrokerUnavailable as error:
            self.disconnect()
            report.add_findings(BROKER_CHECK_SUBJECT, [explain_broker_error(settings, error)])
            sample.broker_error = mask_secrets(str(error))
            return
        for state in states.values():
            report.add_findings(
                TOPOLOGY_CHECK_SUBJECT, check_queue_existence_and_usage(state, settings)
            )
        status = self._read_queue_status(states[settings.command_queue])
        report.queue_status = status
        if status:
            sample.queued = status.ready
            sample.consumers = status.consumers
            sample.held = status.unacknowledged

    def _read_queue_status(self, queue: QueueOrExchangeStatus) -> QueueStatus | None:
        """Read a queue's message counts, skipping the management API for a while if it fails."""
        if monotonic() >= self._retry_management_at:
            try:
                return read_queue_status(queue, self._management)
            except ManagementApiError:
                self._retry_management_at = monotonic() + MANAGEMENT_API_RETRY_SECONDS
        return read_queue_status(queue, None)

    def _read_subscription_status(self, broker: Broker) -> SubscriptionStatus:
        """Inspect the queue of subscriptions, skipping the management API for a while if it fails.

        Permissions are not probed: the console's user needs none on foreign exchanges.
        """
        queue = subscription_queue_declaration(self._settings.component_name)
        if monotonic() >= self._retry_management_at:
            try:
                return read_subscription_status(broker, self._management, queue, self._bindings)
            except ManagementApiError:
                self._retry_management_at = monotonic() + MANAGEMENT_API_RETRY_SECONDS
        return read_subscription_status(broker, None, queue, self._bindings)

    def check_subscriptions(self, report: DoctorReport, sample: MetricsSample) -> None:
        """Record the findings about subscriptions, which need the broker's and database's data."""
        status = report.subscription_status
        if status is None:
            return
        if status.queue.exists:
            sample.queued_events = status.queue.messages
        processes = sample.work.processes if sample.work else []
        findings = check_subscriptions(status, processes, self._bindings, self._settings)
        report.add_findings(TOPOLOGY_CHECK_SUBJECT, findings)

    def disconnect(self) -> None:
        """Close the connection. The next measurement opens a new one."""
        broker = self._broker
        self._broker = None
        if broker:
            broker.close()
