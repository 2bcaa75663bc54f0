"""The checks behind `worker doctor`: settings, broker, database, processes and backlog.

Each check yields findings. A finding that reports a problem also names its remedy.
"""

from time import sleep

from persistence.engine.database import Database
from persistence.engine.errors import PersistenceError
from persistence.operations.groups import DeadLetterGroups
from persistence.operations.processes import STATUS_OVERDUE_SECONDS
from persistence.operations.work_status import read_work_status
from worker.amqp.declarations import declarations
from worker.doctor import stored_aggregates
from worker.doctor.broker import examine_broker, examine_feature_flags, explain_broker_error
from worker.doctor.configuration import examine_settings
from worker.doctor.database import (
    check_schema_version,
    check_write_access,
    examine_connection,
    examine_read_database,
    explain_database_error,
)
from worker.doctor.findings import BROKER, DATABASE, PROCESSES, SETTINGS, Findings
from worker.doctor.maintenance import examine_maintenance
from worker.doctor.management import connect_to_management_api
from worker.doctor.policies import examine_policies
from worker.doctor.privileges import examine_privileges
from worker.doctor.processes import find_foreign_consumers
from worker.doctor.queue_status import read_queue_status
from worker.doctor.queues import examine_existence_and_usage
from worker.doctor.readiness import examine_readiness
from worker.doctor.report import Report
from worker.doctor.topology import check_declaration, read_declared_state
from worker.doctor.work import examine_work
from worker.runtime.exceptions import BrokerUnavailable
from worker.settings import Settings


def examine(settings: Settings) -> Report:
    """Run all checks and return their report.

    If the broker or the database is unavailable, the other checks still run.
    """
    report = Report()
    report.add_findings(SETTINGS, examine_settings(settings))
    report.add_findings(BROKER, _run_broker_checks(settings, report))
    with settings.open_database(read_only=True) as reader:
        report.add_findings(DATABASE, _run_database_checks(settings, reader, report))
    if settings.read_database_url != settings.database_url:
        deadline = settings.database_deadline
        with Database(settings.read_database_url, deadline, read_only=True) as replica:
            report.add_findings(DATABASE, examine_read_database(replica))
    report.add_findings(PROCESSES, examine_readiness(settings))
    return report


def _run_broker_checks(settings: Settings, report: Report) -> Findings:
    """Check RabbitMQ, and record the missing declarations and the queue status in the report."""
    try:
        broker = settings.open_broker("doctor")
    except BrokerUnavailable as error:
        yield explain_broker_error(settings, error)
        return
    with broker:
        yield from examine_broker(broker, settings)
        management, management_finding = connect_to_management_api(settings)
        yield management_finding
        if management:
            yield from examine_feature_flags(management, broker.version)
        for declaration in declarations(settings):
            declared_state = read_declared_state(broker, declaration, management)
            if declared_state.exists is False:
                report.missing_declarations.append(declaration)
            else:
                yield check_declaration(broker, declaration, management, settings)
            yield from examine_existence_and_usage(declared_state, settings)
            if declaration.name == settings.command_queue:
                report.queue_status = read_queue_status(declared_state, management)
        if management:
            yield from examine_policies(management, settings)


def _run_database_checks(settings: Settings, reader: Database, report: Report) -> Findings:
    """Check the database server, and the processes and backlog that its tables record."""
    try:
        yield from examine_connection(reader)
        yield check_schema_version(reader)
    except PersistenceError as error:
        yield explain_database_error(reader, error, report.queue_status)
        return
    with settings.open_database() as writer:
        yield check_write_access(writer)
    work = read_work_status(reader, settings.component_name)
    groups = DeadLetterGroups(reader, settings.component_name)
    yield from examine_work(work, report.queue_status, groups, settings)
    if find_foreign_consumers(report.queue_status, work.processes, settings):
        yield from _confirm_foreign_consumers(settings, reader)
    if reader.is_postgresql:
        yield from examine_privileges(reader)
        yield from examine_maintenance(reader)
    yield from stored_aggregates.examine_stored_aggregates(settings, reader)


def _confirm_foreign_consumers(settings: Settings, reader: Database) -> Findings:
    """Wait a few seconds, and check again for unknown consumers of the command queue.

    A process that has just started or stopped may not have recorded this in the database yet.
    """
    sleep(STATUS_OVERDUE_SECONDS)
    second_report = Report()
    second_report.add_findings(BROKER, _run_broker_checks(settings, second_report))
    processes = read_work_status(reader, settings.component_name).processes
    yield from find_foreign_consumers(second_report.queue_status, processes, settings)
