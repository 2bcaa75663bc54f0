"""Settings and database of a command."""

from collections.abc import Iterator
from contextlib import contextmanager

from persistence.engine.database import Database
from persistence.messages.dead_letters import fill_in
from persistence.schema.migrating import check_schema
from worker.cli.actor import actor_name
from worker.composition import compose
from worker.operations.actions import Actions
from worker.runtime.logs import configure_logs
from worker.settings import Settings, read_settings


def prepare(process: str | None = None) -> Settings:
    """Read the settings and set up the logs, in which `process` names who speaks."""
    settings = read_settings()
    configure_logs(settings.log_level, settings.log_format, process)
    return settings


@contextmanager
def reading(settings: Settings | None = None) -> Iterator[tuple[Database, str]]:
    """Give the component's own database, to read, and the name by which its rows are known."""
    settings = settings or prepare()
    with settings.open_database(read_only=True) as database:
        check_schema(database)
        yield database, settings.component_name


@contextmanager
def acting(*, is_audited: bool = True) -> Iterator[Actions]:
    """Give what somebody can do, on a database in which every letter has its group."""
    actor = actor_name() if is_audited else None
    component = compose(prepare())
    with component.database as database, reading(component.settings) as (reader, name):
        fill_in(database, name)
        yield Actions(component, actor, reader)
