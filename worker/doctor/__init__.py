"""`worker doctor`: looks at all that a component needs, and says what is wrong and the way out."""

from time import sleep

from persistence.engine.database import Database
from persistence.engine.errors import MappingError, PersistenceError
from persistence.operations.groups import Groups
from persistence.operations.processes import LATE
from persistence.operations.server import look_at_work
from schemas.message import CatalogueError
from worker.amqp.declarations import declarations
from worker.composition import compose
from worker.doctor import database, stored_aggregates, topology, work
from worker.doctor.report import BROKER, DATABASE, PROCESSES, SETTINGS, Finding, Findings, Report
from worker.runtime.exceptions import BrokerUnavailable, SettingsError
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
    report.take(PROCESSES, work.examine_readiness(settings))
    return report


def _broker(settings: Settings, report: Report) -> Findings:
    try:
        broker = settings.open_broker("doctor")
    except BrokerUnavailable as error:
        yield topology.refused(settings, error)
        return
    with broker:
        yield from topology.examine_broker(broker, settings)
        management, finding = topology.reachable(settings)
        yield finding
        if management:
            yield from topology.examine_flags(management, broker.version)
        for declaration in declarations(settings):
            seen = topology.look(broker, declaration, management)
            if seen.exists is False:
                report.missing.append(declaration)
            else:
                yield from topology.examine(broker, seen, management, settings)
            yield from work.queues(seen, settings)
            if declaration.name == settings.command_queue:
                report.queue = topology.queue_of(seen, management)
        if management:
            yield from topology.examine_policies(management, settings)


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
    if work.strangers(report.queue, seen.processes, settings):
        sleep(LATE)  # whoever has just begun or ended may not have said so
        (again := Report()).take(BROKER, _broker(settings, again))
        yield from work.strangers(again.queue, look_at_work(reader, name).processes, settings)
    if reader.is_postgresql:
        yield from database.examine_privileges(reader)
        yield from database.examine_upkeep(reader)
    yield from stored_aggregates.examine(settings, reader)


def unreadable(error: SettingsError) -> Finding:
    return SETTINGS.wrong(f"{str(error).rstrip('.')}.", "Correct this variable.")


def examine_settings(settings: Settings) -> Findings:
    try:
        component = compose(settings)
    except SettingsError as error:
        yield unreadable(error)
    except (CatalogueError, MappingError) as error:
        sentence = f"The aggregates do not fit together: {error}."
        yield SETTINGS.wrong(sentence, "See docs/mistakes.md.")
    else:
        names = ", ".join(aggregate.name for aggregate in component.aggregates)
        yield SETTINGS.ok(f"They can be read; {settings.component_name} has {names}.")
    if settings.prefetch_count < settings.batch_size:
        sentence = f"PREFETCH_COUNT ({settings.prefetch_count}) is below BATCH_SIZE and limits it."
        yield SETTINGS.warning(sentence, "Set PREFETCH_COUNT to twice BATCH_SIZE.")
