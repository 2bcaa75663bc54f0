"""Runs all checks of `worker doctor`, and collects their findings in a report."""

from collections.abc import Sequence
from functools import partial
from time import sleep

from persistence.aggregates.shard_keys import check_shard_keys
from persistence.engine.database import Database
from persistence.engine.errors import MappingError, PersistenceError
from persistence.operations.identity import require_known_name
from persistence.operations.status import read_work_status
from persistence.processes.reports import STATUS_OVERDUE_SECONDS
from persistence.schema.foreign_tables import check_foreign_tables
from schemas.errors import CatalogueError
from worker.amqp.bindings import Binding
from worker.amqp.broker import Broker
from worker.amqp.declarations import (
    NO_FOREIGN_SOURCES,
    ForeignSources,
    queue_and_exchange_declarations,
    subscription_queue_declaration,
)
from worker.amqp.management import ManagementClient
from worker.amqp.reply_codes import AMQP_NOT_ALLOWED
from worker.component import Component
from worker.composition import compose, import_definition
from worker.operations.aggregate_lookup import find_aggregate
from worker.operations.doctor.broker import (
    check_broker_version,
    check_rabbitmq_feature_flags,
    connect_to_management_api,
    explain_alarm,
    explain_broker_error,
    explain_channel_limit,
)
from worker.operations.doctor.database import (
    check_audit_and_schema_privileges,
    check_database_version_and_settings,
    check_database_write_access,
    check_parts_are_recorded,
    check_schema_version,
    check_stored_aggregates_can_load,
    check_version_triggers,
    examine_read_database,
    explain_database_error,
)
from worker.operations.doctor.exposure import check_tables_are_private
from worker.operations.doctor.findings import (
    BACKLOG_CHECK_SUBJECT,
    BROKER_CHECK_SUBJECT,
    DATABASE_CHECK_SUBJECT,
    FINDING_OK,
    PROCESSES_CHECK_SUBJECT,
    SETTINGS_CHECK_SUBJECT,
    TOPOLOGY_CHECK_SUBJECT,
    CheckFinding,
    FindingIterator,
)
from worker.operations.doctor.foreign_queues import check_foreign_queues, read_foreign_queues
from worker.operations.doctor.incoming import check_incoming_privileges
from worker.operations.doctor.permissions import check_rabbitmq_permissions
from worker.operations.doctor.policies import (
    check_queue_policies_and_bindings,
    check_subscription_queue_policy,
)
from worker.operations.doctor.postgresql import check_postgres_maintenance_needs
from worker.operations.doctor.processes import (
    check_readiness_endpoints,
    report_unknown_queue_consumers,
)
from worker.operations.doctor.publications import check_publication_exchanges, check_publications
from worker.operations.doctor.queue_status import read_queue_status
from worker.operations.doctor.queues import (
    check_queue_existence_and_usage,
    check_queue_or_exchange_arguments,
    read_queue_or_exchange_state,
)
from worker.operations.doctor.report import DoctorReport
from worker.operations.doctor.shards import check_command_exchange
from worker.operations.doctor.subscription_status import add_permissions, read_subscription_status
from worker.operations.doctor.subscriptions import check_ignored_events, check_subscriptions
from worker.operations.doctor.tasks import (
    check_schedule,
    check_task_triggers,
    check_tasks,
    find_throttled_handlers,
)
from worker.operations.doctor.topic_permissions import check_topic_permissions
from worker.operations.doctor.work import check_processes_and_backlogs
from worker.operations.schedule_status import read_schedule_status
from worker.runtime.exceptions import BrokerAlarm, BrokerUnavailable, SettingsError
from worker.settings import Settings


def examine(settings: Settings) -> DoctorReport:
    """Run all `worker doctor` checks (settings, broker, database, processes); return the report.

    If the broker or the database is unavailable, the other checks still run.
    """
    report = DoctorReport()
    report.add_findings(SETTINGS_CHECK_SUBJECT, examine_settings(settings, report))
    sources = _import_sources_if_possible()
    report.add_findings(BROKER_CHECK_SUBJECT, run_broker_checks(settings, report, sources))
    with settings.open_database(read_only=True) as reader:
        report.add_findings(DATABASE_CHECK_SUBJECT, run_database_checks(settings, reader, report))
    if report.subscription_status:
        findings = check_subscriptions(
            report.subscription_status, report.processes or (), settings, sources
        )
        report.add_findings(TOPOLOGY_CHECK_SUBJECT, findings)
    findings = check_foreign_queues(report.foreign_queues, report.processes, settings, sources)
    report.add_findings(TOPOLOGY_CHECK_SUBJECT, findings)
    if settings.read_database_url != settings.database_url:
        with settings.open_read_database() as replica:
            report.add_findings(DATABASE_CHECK_SUBJECT, examine_read_database(replica))
    report.add_findings(PROCESSES_CHECK_SUBJECT, check_readiness_endpoints(settings))
    return report


def _import_sources_if_possible() -> ForeignSources:
    """Return the project's foreign queues and exchanges; none if it cannot be imported."""
    try:
        return import_definition().foreign_sources
    except Exception:  # A project's module can raise anything. `examine_settings` reports it.
        return NO_FOREIGN_SOURCES


def run_database_checks(
    settings: Settings, reader: Database, report: DoctorReport
) -> FindingIterator:
    """Check the database server, and the processes and backlog that its tables record."""
    component = report.component
    try:
        yield from check_database_version_and_settings(reader)
        yield check_schema_version(reader)
        check_foreign_tables(reader, component.definition.mappings if component else ())
        check_shard_keys(reader, settings.component_name, settings.shard_keys)
        require_known_name(reader, settings.component_name)
        yield from check_parts_are_recorded(reader)
        yield from check_task_triggers(reader)
    except PersistenceError as error:
        yield explain_database_error(reader, error, report.queue_status)
        _mark_processes_and_work_unchecked(report)
        return
    with settings.open_database() as writer:
        write_access = check_database_write_access(writer)
    yield write_access
    if write_access.state == FINDING_OK:  # A user who only reads must not be granted more.
        yield from check_incoming_privileges(reader)
    aggregate_finder = partial(find_aggregate, component) if component else None
    try:
        work = read_work_status(reader, settings.component_name, aggregate_finder)
    except PersistenceError:
        _mark_processes_and_work_unchecked(report)
        raise
    report.processes = work.processes
    yield from check_processes_and_backlogs(work, report.queue_status, reader, settings)
    if component:
        throttled = find_throttled_handlers(component, reader)
        yield from check_tasks(work, component.handler_by_task_type, throttled)
        schedules = component.definition.schedules
        statuses = read_schedule_status(reader, settings.component_name, schedules)
        for status in statuses:
            yield from check_schedule(status)
        subscriptions = component.definition.subscriptions
        yield from check_ignored_events(reader, settings.component_name, subscriptions)
        yield from check_publications(work.publications, component.definition.relayed_exchanges)
    else:
        yield BACKLOG_CHECK_SUBJECT.unknown(
            "component-unchecked",
            "Cannot check tasks, schedules and stored aggregates. The component cannot be loaded.",
            "Fix the settings problem, then run the doctor again.",
        )
    if report_unknown_queue_consumers(report.queue_status, work.processes, settings):
        yield from _recheck_for_unknown_consumers(settings, reader)
    if reader.is_postgresql:
        yield from check_tables_are_private(reader)
        yield from check_audit_and_schema_privileges(reader)
        yield from check_postgres_maintenance_needs(reader)
    if component and reader.is_postgresql:
        yield from check_version_triggers(component, reader)
    if component:
        yield from check_stored_aggregates_can_load(component, reader)


def _mark_processes_and_work_unchecked(report: DoctorReport) -> None:
    """Report the subjects whose checks read the database as `unknown`."""
    remedy = "Fix the database problem, then run the doctor again."
    report.mark_unchecked(
        "processes-unchecked",
        PROCESSES_CHECK_SUBJECT,
        "Cannot check the processes. Their status is stored in the database.",
        remedy,
    )
    report.mark_unchecked(
        "work-unchecked",
        BACKLOG_CHECK_SUBJECT,
        "Cannot check the pending work. The outbox, waiting commands, tasks and dead letters are"
        " stored in the database.",
        remedy,
    )


def _recheck_for_unknown_consumers(settings: Settings, reader: Database) -> FindingIterator:
    """Wait a few seconds, and check again for unknown consumers of the command queue.

    A process that has just started or stopped may not have recorded this in the database yet.
    """
    sleep(STATUS_OVERDUE_SECONDS)
    second_report = DoctorReport()
    second_report.add_findings(BROKER_CHECK_SUBJECT, run_broker_checks(settings, second_report))
    processes = read_work_status(reader, settings.component_name).processes
    yield from report_unknown_queue_consumers(second_report.queue_status, processes, settings)


def run_broker_checks(
    settings: Settings, report: DoctorReport, sources: ForeignSources = NO_FOREIGN_SOURCES
) -> FindingIterator:
    """Check RabbitMQ, and record the missing declarations and the queue status in the report."""
    try:
        broker = settings.open_broker("doctor")
    except BrokerUnavailable as error:
        yield explain_broker_error(settings, error, sources)
        _mark_topology_unchecked(report, "There is no connection to RabbitMQ.")
        return
    with broker:
        broker.fail_on_alarm()  # The checks of permissions publish, so an alarm blocks us too.
        try:
            yield from _check_connected_broker(broker, settings, report, sources)
        except BrokerAlarm as error:
            broker.drop_connection()  # The broker would not confirm a close.
            yield explain_alarm(error)
            _mark_topology_unchecked(report, "RabbitMQ has blocked the doctor's connection.")
        except BrokerUnavailable as error:
            if error.code != AMQP_NOT_ALLOWED:
                raise
            yield explain_channel_limit(settings, error)


def _mark_topology_unchecked(report: DoctorReport, reason: str) -> None:
    report.mark_unchecked(
        "topology-unchecked",
        TOPOLOGY_CHECK_SUBJECT,
        f"Cannot check queues, exchanges and bindings. {reason}",
        "Fix the broker problem, then run the doctor again.",
    )


def _check_connected_broker(
    broker: Broker, settings: Settings, report: DoctorReport, sources: ForeignSources
) -> FindingIterator:
    yield check_broker_version(broker.version, settings)
    yield from check_rabbitmq_permissions(broker, settings, sources)
    event_types = report.component.codec.event_types() if report.component else []
    yield from check_topic_permissions(broker, settings, event_types, sources.bindings)
    management, management_finding = connect_to_management_api(settings)
    yield management_finding
    if management:
        yield from check_rabbitmq_feature_flags(management, broker.version)
    for declaration in queue_and_exchange_declarations(settings):
        declared_state = read_queue_or_exchange_state(broker, declaration, management)
        if declared_state.exists is not False:
            yield check_queue_or_exchange_arguments(broker, declaration, management, settings)
        elif not declaration.is_foreign:
            report.missing_declarations.append(declaration)
        yield from check_queue_existence_and_usage(declared_state, settings)
        if declaration.name == settings.command_queue:
            report.queue_status = read_queue_status(declared_state, management)
    if management:
        yield from check_queue_policies_and_bindings(management, settings)
    yield from check_command_exchange(broker, management, settings, report)
    if sources.bindings:
        yield from _inspect_subscriptions(broker, management, sources.bindings, settings, report)
    yield from check_publication_exchanges(broker, sources.publication_exchanges)
    report.foreign_queues = read_foreign_queues(broker, management, sources.queues)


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
        status = add_permissions(broker, status)
    report.subscription_status = status
    report.missing_bindings = status.find_missing_bindings()
    if status.queue.exists is False:
        report.missing_declarations.append(queue)
        return
    yield check_queue_or_exchange_arguments(broker, queue, management, settings)
    if management:
        yield from check_subscription_queue_policy(management, queue.name)


def explain_settings_error(error: SettingsError) -> CheckFinding:
    """Return the failed `doctor` check result for an environment variable with an invalid value."""
    return SETTINGS_CHECK_SUBJECT.wrong(
        "invalid-setting",
        f"A setting is invalid. {str(error).rstrip('.')}.",
        "Correct the environment variable.",
    )


def examine_settings(settings: Settings, report: DoctorReport) -> FindingIterator:
    """Check that the aggregates can be loaded, and that the prefetch count allows full batches."""
    try:
        component = compose(settings)
    except SettingsError as error:
        yield explain_settings_error(error)
    except (CatalogueError, MappingError) as error:
        sentence = f"The component's definition is invalid. Error: {str(error).rstrip('.')}."
        yield SETTINGS_CHECK_SUBJECT.wrong(
            "invalid-definition",
            sentence,
            "Correct the code. See docs/how-to/debug-a-handler.md#mistakes-that-stop-the-start.",
        )
    else:
        report.component = component
        yield SETTINGS_CHECK_SUBJECT.ok(
            "settings-valid", f"The settings are valid. {_name_entries(component)}"
        )
    if settings.prefetch_count < settings.batch_size:
        sentence = (
            "PREFETCH_COUNT limits the size of batches."
            f" It is {settings.prefetch_count}, and BATCH_SIZE is {settings.batch_size}."
        )
        yield SETTINGS_CHECK_SUBJECT.warning(
            "prefetch-too-low", sentence, "Set PREFETCH_COUNT to twice BATCH_SIZE."
        )


def _name_entries(component: Component) -> str:
    aggregates = ", ".join(entry.name for entry in component.aggregates)
    services = ", ".join(entry.name for entry in component.definition.services)
    owner = component.settings.component_name
    if not services:
        return f"Aggregates of {owner}: {aggregates}."
    return f"Aggregates of {owner}: {aggregates or 'none'}. Application services: {services}."
