"""`worker doctor`: looks at all that a component needs, and says what is wrong and the way out."""

from time import sleep

from persistence.engine.database import Database
from persistence.engine.errors import PersistenceError
from persistence.operations.groups import Groups
from persistence.operations.processes import LATE
from persistence.operations.server import look_at_work
from worker.amqp.declarations import declarations
from worker.doctor import broker as broker_checks
from worker.doctor import database, stored_aggregates, topology, work
from worker.doctor import maintenance as maintenance_checks
from worker.doctor import management as management_checks
from worker.doctor import policies as policies_checks
from worker.doctor import privileges as privileges_checks
from worker.doctor import processes as processes_checks
from worker.doctor import queue_status as queue_status_checks
from worker.doctor import queues as queues_checks
from worker.doctor import readiness as readiness_checks
from worker.doctor.configuration import examine_settings
from worker.doctor.findings import BROKER, DATABASE, PROCESSES, SETTINGS, Findings
from worker.doctor.report import Report
from worker.runtime.exceptions import BrokerUnavailable
from worker.settings import Settings


def examine(settings: Settings) -> Report:
    """Look at everything; what is away keeps nothing else from being looked at."""
    report, deadline = Report(), settings.database_deadline
    report.take(SETTINGS, examine_settings(settings))
    report.take(BROKER, _broker(settings, report))
    with settings.open_database(read_only=True) as reader:
        report.take(DATABASE, _database(settings, reader, report))
    if settings.read_database_url != settings.database_url:
        with Database(settings.read_database_url, deadline, read_only=True) as replica:
            report.take(DATABASE, database.examine_reading(replica))
    report.take(PROCESSES, readiness_checks.examine_readiness(settings))
    return report


def _broker(settings: Settings, report: Report) -> Findings:
    try:
        broker = settings.open_broker("doctor")
    except BrokerUnavailable as error:
        yield broker_checks.refused(settings, error)
        return
    with broker:
        yield from broker_checks.examine_broker(broker, settings)
        management, finding = management_checks.reachable(settings)
        yield finding
        if management:
            yield from broker_checks.examine_flags(management, broker.version)
        for declaration in declarations(settings):
            seen = topology.look(broker, declaration, management)
            if seen.exists is False:
                report.missing.append(declaration)
            else:
                yield from topology.examine(broker, seen, management, settings)
            yield from queues_checks.queues(seen, settings)
            if declaration.name == settings.command_queue:
                report.queue = queue_status_checks.queue_of(seen, management)
        if management:
            yield from policies_checks.examine_policies(management, settings)


def _database(settings: Settings, reader: Database, report: Report) -> Findings:
    try:
        yield from database.introduce(reader)
        yield database.schema(reader)
    except PersistenceError as error:
        yield database.refused(reader, error, report.queue)
        return
    with settings.open_database() as writer:
        yield database.writing(writer)
    name = settings.component_name
    seen = look_at_work(reader, name)
    yield from work.examine(seen, report.queue, Groups(reader, name), settings)
    if processes_checks.strangers(report.queue, seen.processes, settings):
        sleep(LATE)  # whoever has just begun or ended may not have said so
        (again := Report()).take(BROKER, _broker(settings, again))
        yield from processes_checks.strangers(
            again.queue, look_at_work(reader, name).processes, settings
        )
    if reader.is_postgresql:
        yield from privileges_checks.examine_privileges(reader)
        yield from maintenance_checks.examine_upkeep(reader)
    yield from stored_aggregates.examine(settings, reader)


from worker.doctor.configuration import unreadable as unreadable  # noqa  TEMPORARY
