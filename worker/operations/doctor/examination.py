"""Runs all checks of `worker doctor`, and collects their findings in a report."""

from persistence.engine.database import Database
from worker.amqp.bindings import Binding
from worker.composition import import_definition
from worker.operations.doctor.broker_checks import run_broker_checks
from worker.operations.doctor.configuration import examine_settings
from worker.operations.doctor.database import (
    examine_read_database,
)
from worker.operations.doctor.database_checks import run_database_checks
from worker.operations.doctor.findings import (
    BROKER_CHECK_SUBJECT,
    DATABASE_CHECK_SUBJECT,
    PROCESSES_CHECK_SUBJECT,
    SETTINGS_CHECK_SUBJECT,
    TOPOLOGY_CHECK_SUBJECT,
)
from worker.operations.doctor.readiness import check_readiness_endpoints
from worker.operations.doctor.report import DoctorReport
from worker.operations.doctor.subscriptions import check_subscriptions
from worker.settings import Settings


def examine(settings: Settings) -> DoctorReport:
    """Run all `worker doctor` checks (settings, broker, database, processes); return the report.

    If the broker or the database is unavailable, the other checks still run.
    """
    report = DoctorReport()
    report.add_findings(SETTINGS_CHECK_SUBJECT, examine_settings(settings))
    bindings = _import_bindings_if_possible()
    report.add_findings(BROKER_CHECK_SUBJECT, run_broker_checks(settings, report, bindings))
    with settings.open_database(read_only=True) as reader:
        report.add_findings(DATABASE_CHECK_SUBJECT, run_database_checks(settings, reader, report))
    if report.subscription_status:
        findings = check_subscriptions(
            report.subscription_status, report.processes, bindings, settings
        )
        report.add_findings(TOPOLOGY_CHECK_SUBJECT, findings)
    if settings.read_database_url != settings.database_url:
        deadline = settings.database_deadline
        with Database(settings.read_database_url, deadline, read_only=True) as replica:
            report.add_findings(DATABASE_CHECK_SUBJECT, examine_read_database(replica))
    report.add_findings(PROCESSES_CHECK_SUBJECT, check_readiness_endpoints(settings))
    return report


def _import_bindings_if_possible() -> list[Binding]:
    """Return the bindings of the project's subscriptions; none if it cannot be imported."""
    try:
        return import_definition().bindings
    except Exception:  # A project's module can raise anything. `examine_settings` reports it.
        return []
