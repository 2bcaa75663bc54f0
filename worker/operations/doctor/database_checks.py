"""Runs the checks of `worker doctor` that need a connection to the database."""

from functools import partial
from time import sleep

from persistence.dead_letters.grouping import DeadLetterGroups
from persistence.engine.database import Database
from persistence.engine.errors import MappingError, PersistenceError
from persistence.operations.status import read_work_status
from persistence.processes.reports import STATUS_OVERDUE_SECONDS
from schemas.errors import CatalogueError
from worker.component import Component
from worker.composition import compose
from worker.operations.aggregate_lookup import find_aggregate
from worker.operations.doctor import stored_aggregates
from worker.operations.doctor.broker_checks import run_broker_checks
from worker.operations.doctor.database import (
    check_database_version_and_settings,
    check_database_write_access,
    check_parts_are_recorded,
    check_schema_version,
    explain_database_error,
)
from worker.operations.doctor.event_versions import check_event_versions
from worker.operations.doctor.findings import (
    BACKLOG_CHECK_SUBJECT,
    BROKER_CHECK_SUBJECT,
    PROCESSES_CHECK_SUBJECT,
    FindingIterator,
)
from worker.operations.doctor.maintenance import check_postgres_maintenance_needs
from worker.operations.doctor.privileges import check_audit_and_schema_privileges
from worker.operations.doctor.processes import report_unknown_queue_consumers
from worker.operations.doctor.report import DoctorReport
from worker.operations.doctor.schedules import report_next_run
from worker.operations.doctor.tasks import check_tasks
from worker.operations.doctor.work import check_processes_and_backlogs
from worker.operations.schedule_status import read_schedule_status
from worker.runtime.exceptions import SettingsError
from worker.settings import Settings


def run_database_checks(
    settings: Settings, reader: Database, report: DoctorReport
) -> FindingIterator:
    """Check the database server, and the processes and backlog that its tables record."""
    try:
        yield from check_database_version_and_settings(reader)
        yield check_schema_version(reader)
        yield from check_parts_are_recorded(reader)
    except PersistenceError as error:
        yield explain_database_error(reader, error, report.queue_status)
        _mark_processes_and_work_unchecked(report)
        return
    with settings.open_database() as writer:
        yield check_database_write_access(writer)
    component = _compose_if_possible(settings)
    aggregate_finder = partial(find_aggregate, component) if component else None
    try:
        work = read_work_status(reader, settings.component_name, aggregate_finder)
    except PersistenceError:
        _mark_processes_and_work_unchecked(report)
        raise
    report.processes = work.processes
    groups = DeadLetterGroups(reader, settings.component_name)
    yield from check_processes_and_backlogs(work, report.queue_status, groups, settings)
    if component:
        yield from check_tasks(work, component.handler_by_task_type)
        schedules = component.definition.schedules
        statuses = read_schedule_status(reader, settings.component_name, schedules)
        yield from map(report_next_run, statuses)
        subscriptions = component.definition.subscriptions
        yield from check_event_versions(reader, settings.component_name, subscriptions)
    else:
        yield BACKLOG_CHECK_SUBJECT.unknown(
            "Cannot check tasks, schedules and stored aggregates. The component cannot be loaded.",
            "Fix the settings problem, then run the doctor again.",
        )
    if report_unknown_queue_consumers(report.queue_status, work.processes, settings):
        yield from _recheck_for_unknown_consumers(settings, reader)
    if reader.is_postgresql:
        yield from check_audit_and_schema_privileges(reader)
        yield from check_postgres_maintenance_needs(reader)
    yield from stored_aggregates.check_stored_aggregates_can_load(settings, reader)


def _mark_processes_and_work_unchecked(report: DoctorReport) -> None:
    """Report the subjects whose checks read the database as `unknown`."""
    remedy = "Fix the database problem, then run the doctor again."
    report.mark_unchecked(
        PROCESSES_CHECK_SUBJECT,
        "Cannot check the processes. Their status is stored in the database.",
        remedy,
    )
    report.mark_unchecked(
        BACKLOG_CHECK_SUBJECT,
        "Cannot check the pending work. The outbox, waiting commands, tasks and dead letters are"
        " stored in the database.",
        remedy,
    )


def _compose_if_possible(settings: Settings) -> Component | None:
    """Return the project's component, or None if it cannot be loaded."""
    try:
        return compose(settings)
    except (SettingsError, CatalogueError, MappingError):
        return None


def _recheck_for_unknown_consumers(settings: Settings, reader: Database) -> FindingIterator:
    """Wait a few seconds, and check again for unknown consumers of the command queue.

    A process that has just started or stopped may not have recorded this in the database yet.
    """
    sleep(STATUS_OVERDUE_SECONDS)
    second_report = DoctorReport()
    second_report.add_findings(BROKER_CHECK_SUBJECT, run_broker_checks(settings, second_report))
    processes = read_work_status(reader, settings.component_name).processes
    yield from report_unknown_queue_consumers(second_report.queue_status, processes, settings)
