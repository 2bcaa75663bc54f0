"""Runs the checks of `worker doctor` that need a connection to RabbitMQ."""

from collections.abc import Sequence

from worker.amqp.bindings import Binding
from worker.amqp.broker import Broker
from worker.amqp.declarations import queue_and_exchange_declarations, subscription_queue_declaration
from worker.amqp.management import ManagementClient
from worker.operations.doctor.broker import (
    check_broker_version_and_permissions,
    check_rabbitmq_feature_flags,
    explain_broker_error,
)
from worker.operations.doctor.findings import (
    TOPOLOGY_CHECK_SUBJECT,
    FindingIterator,
)
from worker.operations.doctor.management import connect_to_management_api
from worker.operations.doctor.policies import (
    check_queue_policies_and_bindings,
    check_subscription_queue_policy,
)
from worker.operations.doctor.queue_status import read_queue_status
from worker.operations.doctor.queues import check_queue_existence_and_usage
from worker.operations.doctor.report import DoctorReport
from worker.operations.doctor.subscription_status import add_permissions, read_subscription_status
from worker.operations.doctor.topology import (
    check_queue_or_exchange_arguments,
    read_queue_or_exchange_state,
)
from worker.runtime.exceptions import BrokerUnavailable
from worker.settings import Settings


def run_broker_checks(
    settings: Settings, report: DoctorReport, bindings: Sequence[Binding] = ()
) -> FindingIterator:
    """Check RabbitMQ, and record the missing declarations and the queue status in the report."""
    try:
        broker = settings.open_broker("doctor")
    except BrokerUnavailable as error:
        yield explain_broker_error(settings, error, bindings)
        report.mark_unchecked(
            TOPOLOGY_CHECK_SUBJECT,
            "Cannot check queues, exchanges and bindings. There is no connection to RabbitMQ.",
            "Fix the broker problem, then run the doctor again.",
        )
        return
    with broker:
        yield from check_broker_version_and_permissions(broker, settings, bindings)
        management, management_finding = connect_to_management_api(settings)
        yield management_finding
        if management:
            yield from check_rabbitmq_feature_flags(management, broker.version)
        for declaration in queue_and_exchange_declarations(settings):
            declared_state = read_queue_or_exchange_state(broker, declaration, management)
            if declared_state.exists is False:
                report.missing_declarations.append(declaration)
            else:
                yield check_queue_or_exchange_arguments(broker, declaration, management, settings)
            yield from check_queue_existence_and_usage(declared_state, settings)
            if declaration.name == settings.command_queue:
                report.queue_status = read_queue_status(declared_state, management)
        if management:
            yield from check_queue_policies_and_bindings(management, settings)
        if bindings:
            yield from _inspect_subscriptions(broker, management, bindings, settings, report)


def _inspect_subscriptions(
    broker: Broker,
    management: ManagementClient | None,
    bindings: Sequence[Binding],
    settings: Settings,
    report: DoctorReport,
) -> FindingIterator:
    """Check the arguments and policy of the queue of subscriptions, and record its status."""
    queue = subscription_queue_declaration(settings.component_name)
    status = read_subscription_status(broker, management, queue, bindings)
    if settings.declare:
        status = add_permissions(broker, status, bindings)
    report.subscription_status = status
    report.missing_bindings = status.find_missing_bindings(bindings)
    if status.queue.exists is False:
        report.missing_declarations.append(queue)
        return
    yield check_queue_or_exchange_arguments(broker, queue, management, settings)
    if management:
        yield from check_subscription_queue_policy(management, queue.name)
