"""The pytest fixtures that `worker.testing` provides."""

import logging
import shutil
from collections import defaultdict
from collections.abc import Iterator
from contextlib import closing, contextmanager
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest

from persistence.engine.database import Database
from persistence.schema.application_database import open_application_database
from persistence.schema.migrating import migrate
from persistence.schema.without_migrations import (
    WORLD_DATABASE_ADVICE,
    create_foreign_tables,
    turn_off_fsync,
)
from worker.composition import import_aggregate_definitions, import_definition
from worker.definition.aggregate import Aggregate
from worker.runtime.project import aggregates_module_name
from worker.settings import read_settings
from worker.testing.backends import (
    Backend,
    MemoryBackend,
    PausableDatabase,
    SQLBackend,
    open_reader,
    skip_unless_sqlite_fits,
)
from worker.testing.facade import Facade
from worker.testing.scenarios import World
from worker.testing.wire import Wire

pytest_plugins = ["worker.testing.steps"] if find_spec("pytest_bdd") else []

log = logging.getLogger(__name__)

# Names that this module had in earlier releases, each with its present module and name.
_MOVED_NAMES = {
    "MemoryRepository": ("worker.testing.memory", "MemoryRepository"),
    "Published": ("worker.testing.wire", "Published"),
    "Saved": ("worker.testing.memory", "Saved"),
    "aggregate_named": ("worker.testing.scenarios", "aggregate_named"),
    "it_is_refused": ("worker.testing.steps", "it_is_refused"),
    "the_outcome_is": ("worker.testing.steps", "the_outcome_is"),
    "the_reason_names_it": ("worker.testing.steps", "the_reason_names_the_id"),
}


def __getattr__(name: str) -> Any:
    """Import a moved name on its first use: pytest must be the first to import the steps."""
    if name not in _MOVED_NAMES:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    module_name, present_name = _MOVED_NAMES[name]
    return getattr(import_module(module_name), present_name)


@pytest.hookimpl(tryfirst=True)  # before pytest reads the parameters of the fixtures
def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    """Replace a test's runs by one in the application's database, if the project names that."""
    names = metafunc.fixturenames
    if "world_database_url" not in names or "_no_world_database" in names:
        return
    run = pytest.param("_application_database", id="postgresql")
    markers = metafunc.definition.iter_markers("parametrize")
    chosen = [marker.args[0] for marker in markers if marker.args]  # by the test itself
    for name in ("backend", "wire"):
        if name in names and name not in chosen:
            metafunc.definition.add_marker(pytest.mark.parametrize(name, [run], indirect=True))


@pytest.fixture(scope="session")
def _no_world_database() -> None:
    """Do nothing. A test has this fixture unless the project overrides `world_database_url`."""


@pytest.fixture(scope="session")
def world_database_url(_no_world_database: None) -> object:
    """Override it with the URL of the application's test database, to run `world` only there."""
    return None


@pytest.fixture
def _application_database(world_database_url: object) -> Iterator[Database]:
    """The database of `world_database_url`, in which the component's tables are empty."""
    schema = read_settings().database_schema
    mappings = import_definition().mappings
    with (
        open_application_database(world_database_url, schema, mappings) as reserved,
        PausableDatabase(reserved.configured_url, schema=schema) as database,
    ):
        yield database


@pytest.fixture
def kind() -> Aggregate | None:
    """The aggregate that `world.id` is for. Override it if the project has several."""
    aggregates = import_aggregate_definitions()
    return aggregates[0] if len(aggregates) == 1 else None


# `backend` and `wire` name `world_database_url`, so that pytest knows its fixtures when it collects
# the tests. pytest-django creates its database only for those.
@pytest.fixture(params=["memory", "sqlite", "postgresql"])
def backend(request: pytest.FixtureRequest, world_database_url: object) -> Iterator[Backend]:
    """The database of a scenario: SQLite that needs no migration, migrated SQLite, PostgreSQL."""
    if request.param == "memory":
        with closing(MemoryBackend()) as memory:
            yield memory
        return
    database = request.getfixturevalue(request.param)
    with open_reader(database) as reader:
        yield SQLBackend(database, reader)


@pytest.fixture
def world(kind: Aggregate | None, backend: Backend) -> World:
    """The state of a scenario, which starts with no stored aggregate."""
    return World(Facade(kind, backend))


@pytest.fixture
def aggregates() -> str:
    """The name of the module that defines `AGGREGATES` for `wire`. You may override it."""
    return aggregates_module_name()


@pytest.fixture(params=["sqlite", "postgresql"])
def wire(request: pytest.FixtureRequest, aggregates: str, world_database_url: object) -> Wire:
    """A `Wire` for sending JSON commands. Each test runs on SQLite and on PostgreSQL."""
    return Wire(request.getfixturevalue(request.param), aggregates)


@pytest.fixture(scope="session")
def _omissions() -> dict[str, list[str]]:
    """The application's tables that each template lacks, each with the cause."""
    return defaultdict(list)


def _log_omissions(omissions: list[str]) -> None:
    """Log what the database of a test lacks. pytest shows that if the test fails."""
    if omissions:
        log.warning("%s", "\n".join([*omissions, WORLD_DATABASE_ADVICE]))


@pytest.fixture(scope="session")
def sqlite_template(
    tmp_path_factory: pytest.TempPathFactory, _omissions: dict[str, list[str]]
) -> Path:
    """The path of a migrated SQLite file, which is copied for each test."""
    mappings = import_definition().mappings
    skip_unless_sqlite_fits(mappings)
    path = tmp_path_factory.mktemp("template") / "migrated.db"
    with Database(f"sqlite:///{path}") as database:
        _omissions["sqlite"] = create_foreign_tables(database, mappings)
        migrate(database)
    return path


@pytest.fixture
def sqlite(
    sqlite_template: Path, tmp_path: Path, _omissions: dict[str, list[str]]
) -> Iterator[Database]:
    """A migrated SQLite database for one test."""
    _log_omissions(_omissions["sqlite"])
    path = shutil.copy(sqlite_template, tmp_path / "component.db")
    with Database(f"sqlite:///{path}") as database:
        turn_off_fsync(database)
        yield database


@pytest.fixture(scope="session")
def postgresql_template(_omissions: dict[str, list[str]]) -> Iterator[str]:
    """The name of a migrated PostgreSQL database, which is copied for each test."""
    mappings = import_definition().mappings
    with _temporary_postgresql_database("template0") as database:
        with Database(database.configured_url) as without_schema:
            _omissions["postgresql"] = create_foreign_tables(without_schema, mappings)
        migrate(database)
        database.dispose()  # PostgreSQL cannot copy a database that has open connections.
        yield str(database.url.database)


@pytest.fixture
def postgresql(postgresql_template: str, _omissions: dict[str, list[str]]) -> Iterator[Database]:
    """A migrated PostgreSQL database for one test, on the server in `DATABASE_URL`."""
    _log_omissions(_omissions["postgresql"])
    with _temporary_postgresql_database(postgresql_template) as database:
        yield database


@contextmanager
def _temporary_postgresql_database(template: str) -> Iterator[Database]:
    """Create a database as a copy of the template, and drop it when the block ends."""
    name = f"test_{uuid4().hex}"
    settings = read_settings()
    # No timeout, because copying waits for the disk on a busy server.
    with Database(settings.database_url, deadline=None) as server:
        if not server.is_postgresql:
            pytest.skip("DATABASE_URL names no PostgreSQL on which to create a database.")
        _execute_and_disconnect(server, f'CREATE DATABASE "{name}" TEMPLATE "{template}"')
        try:
            url = server.url.set(database=name).render_as_string(hide_password=False)
            with PausableDatabase(url, schema=settings.database_schema) as database:
                yield database
        finally:
            _execute_and_disconnect(server, f'DROP DATABASE "{name}" WITH (FORCE)')


def _execute_and_disconnect(server: Database, statement: str) -> None:
    with server.autocommit_connection() as connection:
        connection.exec_driver_sql(statement)
    # The server would end a session that stays idle while the tests run.
    server.dispose()
