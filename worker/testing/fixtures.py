"""The pytest fixtures that `worker.testing` provides.

An application may use names such as `sqlite` or `postgresql` for fixtures of its own. So their work
is done by fixtures with the prefix `_worker_`, and `_get_fixture` passes over the application's.
Its fixture named `backend`, `kind` or `aggregates` is set up for `world` and `wire`, with its
parameters. But the value is ignored, unless it is of the kind that ours has.
"""

import logging
import shutil
from collections import defaultdict
from collections.abc import Generator, Iterator, Sequence
from contextlib import ExitStack, closing, contextmanager, suppress
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest

from persistence.application import url_of_django_database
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
from worker.definition.component import ComponentDefinition, lists_entries
from worker.runtime.project import aggregates_module_name
from worker.settings import read_settings
from worker.testing.backends import (
    Backend,
    MemoryBackend,
    NeedsPostgreSQL,
    PausableDatabase,
    SQLBackend,
    is_postgresql_named,
    log_omissions,
    open_reader,
    require_sqlite_fits,
)
from worker.testing.facade import Facade
from worker.testing.recording import NoBroker, Receiver, receiving, unreceived
from worker.testing.scenarios import World, receiver_of
from worker.testing.wire import Wire

pytest_plugins = ["worker.testing.databases", "worker.testing.recording_fixture"]
if find_spec("pytest_bdd"):
    pytest_plugins.append("worker.testing.steps")

log = logging.getLogger(__name__)


_BACKENDS = ("memory", "sqlite", "postgresql")


@pytest.hookimpl(tryfirst=True)  # before pytest reads the parameters of the fixtures
def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    """Give a test its runs if `backend` is the application's, or it has its own database."""
    test = metafunc.definition
    names = metafunc.fixturenames
    parametrized = [name for name in ("backend", "wire") if name in names and _is_ours(test, name)]
    needs_runs = "_worker_run" in names and "backend" not in parametrized
    runs: Sequence[object] = _BACKENDS
    has_url = "_worker_no_database_url" not in names or "world_in_django_db" in names
    if "world_database_url" in names and has_url:
        runs = [pytest.param("_worker_application_database", id="postgresql")]
        for name in parametrized:
            if name not in _marked_parameters(test):
                test.add_marker(pytest.mark.parametrize(name, runs, indirect=True))
    if needs_runs:
        metafunc.parametrize("_worker_run", runs, indirect=True)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(
    item: pytest.Item, call: pytest.CallInfo[None]
) -> Generator[None, Any]:
    """Fail a run that SQLite cannot serve, unless another takes its place."""
    report = (yield).get_result()
    skip = call.excinfo.value if call.excinfo else None
    if isinstance(skip, NeedsPostgreSQL) and not _has_substitute(item, skip.is_named):
        report.outcome = "failed"
        report.longrepr = (
            f"{skip.msg} So this test needs PostgreSQL. Let DATABASE_URL name a server, such as"
            " postgresql://user:password@localhost/postgres, and do not leave out the run"
            f" `postgresql`. {WORLD_DATABASE_ADVICE}"
        )


def _has_substitute(test: pytest.Item, is_postgresql_named: bool) -> bool:
    """Tell whether the session has runs on PostgreSQL, or this test one on a project's database."""
    name, _, _ = test.nodeid.partition("[")
    for other in test.session.items:
        run = _run_of(other)
        if run == "postgresql" and is_postgresql_named:
            return True
        if run not in (None, *_BACKENDS) and other.nodeid.startswith(f"{name}["):
            return True
    return False


def _run_of(test: pytest.Item) -> object:
    parameters = test.callspec.params if hasattr(test, "callspec") else {}
    names = ("_worker_run", "backend", "wire")
    return next((parameters[name] for name in names if name in parameters), None)


def _marked_parameters(test: pytest.Function) -> set[str]:
    """Return the names in a test's `parametrize` marks."""
    names: set[str] = set()
    for marker in test.iter_markers("parametrize"):
        given = marker.args[0] if marker.args else marker.kwargs["argnames"]
        names.update(map(str.strip, given.split(",") if isinstance(given, str) else given))
    return names


def _is_ours(test: pytest.Function, name: str) -> bool:
    """Tell whether a test's fixture is ours, or extends ours by requesting its own name."""
    # pytest has no public way to tell whose a fixture is without running it.
    if name in test.fixturenames:  # A parameter of the test hides all fixtures of its name.
        definitions = test._fixtureinfo.name2fixturedefs.get(name, ())
    else:
        definitions = test.session._fixturemanager.getfixturedefs(name, test) or ()
    for definition in reversed(definitions):  # Each overrides those before it.
        if name not in definition.argnames:
            return definition.func.__module__ in (__name__, "worker.testing.databases")
    return False


def _get_fixture[T](request: pytest.FixtureRequest, name: str, expected: type[T]) -> T:
    """Return the value of one of our fixtures, as the project has extended it."""
    if _is_ours(request.node, name):
        extended = request.getfixturevalue(name)
        if isinstance(extended, expected):
            return extended
    value: T = request.getfixturevalue(f"_worker_{name}")
    return value


def _get_database(request: pytest.FixtureRequest, run: str) -> Database:
    """Return the database that a run's parameter names. That may be a fixture of the project."""
    if run in ("sqlite", "postgresql"):
        return _get_fixture(request, run, Database)
    database: Database = request.getfixturevalue(run)
    return database


@pytest.fixture(scope="session")
def _worker_no_database_url() -> None:
    """Do nothing. A test has this fixture unless the project overrides `world_database_url`."""


@pytest.fixture(scope="session")
def world_database_url(_worker_no_database_url: None) -> object:
    """Override it with the URL of the application's test database, to run `world` only there.

    `wire` then runs only there, too. The fixture may have any scope, and returns a string or an
    `sqlalchemy.URL`.
    """
    return None


@pytest.fixture
def world_in_django_db(transactional_db: None) -> object:
    """Ask for it beside `world`, to run that only in the test database of pytest-django."""
    return url_of_django_database()


@pytest.fixture
def _worker_application_database(
    request: pytest.FixtureRequest, world_database_url: object
) -> Iterator[Database]:
    """The database of `world_database_url`, in which the component's tables are empty."""
    if "world_in_django_db" in request.fixturenames:
        world_database_url = request.getfixturevalue("world_in_django_db")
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
    return _only_aggregate()


def _only_aggregate() -> Aggregate | None:
    aggregates = import_aggregate_definitions()
    return aggregates[0] if len(aggregates) == 1 else None


# `backend`, `_worker_run` and `wire` name `world_database_url`, so that pytest knows its fixtures
# when it collects the tests. pytest-django creates its database only for those.
@pytest.fixture(params=_BACKENDS)
def backend(request: pytest.FixtureRequest, world_database_url: object) -> Iterator[Backend]:
    """The database of a scenario: SQLite that needs no migration, migrated SQLite, PostgreSQL."""
    with _open_backend(request, request.param) as opened:
        yield opened


@pytest.fixture
def _worker_run(request: pytest.FixtureRequest, world_database_url: object) -> str:
    """The database of `world` if `backend` is the application's. A step's `world` has no runs."""
    only_run = "memory" if world_database_url is None else "_worker_application_database"
    return getattr(request, "param", only_run)


@contextmanager
def _open_backend(request: pytest.FixtureRequest, run: str) -> Iterator[Backend]:
    if run == "memory":
        with closing(MemoryBackend()) as memory:
            yield memory
        return
    database = _get_database(request, run)
    with open_reader(database) as reader:
        yield SQLBackend(database, reader)


@pytest.fixture(autouse=True)
def _worker_forget_unreceived() -> None:
    unreceived.clear()


@pytest.fixture
def world(
    request: pytest.FixtureRequest, kind: object, backend: object, _worker_run: str
) -> Iterator[World]:
    """The state of a scenario, which starts with no stored aggregate."""
    aggregate = kind if isinstance(kind, Aggregate) else _only_aggregate()
    with ExitStack() as stack:
        if not isinstance(backend, Backend):
            backend = stack.enter_context(_open_backend(request, _worker_run))
        scenario = World(Facade(aggregate, backend))
        stack.enter_context(receiving(receiver_of(scenario)))
        yield scenario


@pytest.fixture
def aggregates() -> str:
    """The name of the module that defines `AGGREGATES` for `wire`. You may override it."""
    return aggregates_module_name()


@pytest.fixture(params=["sqlite", "postgresql"])
def wire(
    request: pytest.FixtureRequest, aggregates: object, world_database_url: object
) -> Iterator[Wire]:
    """A `Wire` for sending JSON commands. Each test runs on SQLite and on PostgreSQL."""
    created = Wire(_get_database(request, request.param), _module_for_wire(aggregates))
    with receiving(Receiver("wire", lambda: created.component, NoBroker())):
        yield created


def _module_for_wire(aggregates: object) -> str:
    """Return the value of `aggregates`, unless the application means something else by it."""
    if not isinstance(aggregates, str):
        return aggregates_module_name()
    if _defines_aggregates(aggregates):
        return aggregates
    log.warning("`wire` ignores `aggregates`: %r is no module with AGGREGATES.", aggregates)
    return aggregates_module_name()


def _defines_aggregates(module_name: str) -> bool:
    spec = None
    with suppress(ImportError, ValueError):  # raised if there is no such parent package
        spec = find_spec(module_name)
    return spec is not None and lists_entries(import_module(module_name))


@pytest.fixture(scope="session")
def _worker_omissions() -> dict[str, list[str]]:
    """The application's tables that each template lacks, each with the cause."""
    return defaultdict(list)


def _create_foreign_tables(database: Database, definition: ComponentDefinition) -> list[str]:
    return create_foreign_tables(database, definition.mappings, definition.service_metadata)


@pytest.fixture(scope="session")
def _worker_sqlite_template(
    tmp_path_factory: pytest.TempPathFactory, _worker_omissions: dict[str, list[str]]
) -> Path:
    definition = import_definition()
    require_sqlite_fits(definition.mappings, definition.service_metadata)
    path = tmp_path_factory.mktemp("template") / "migrated.db"
    with Database(f"sqlite:///{path}") as database:
        _worker_omissions["sqlite"] = _create_foreign_tables(database, definition)
        migrate(database)
    return path


@pytest.fixture
def _worker_sqlite(
    request: pytest.FixtureRequest, tmp_path: Path, _worker_omissions: dict[str, list[str]]
) -> Iterator[Database]:
    template = _get_fixture(request, "sqlite_template", Path)
    log_omissions(_worker_omissions["sqlite"])
    path = shutil.copy(template, tmp_path / "component.db")
    with Database(f"sqlite:///{path}") as database:
        turn_off_fsync(database)
        yield database


@pytest.fixture(scope="session")
def _worker_postgresql_template(_worker_omissions: dict[str, list[str]]) -> Iterator[str]:
    definition = import_definition()
    if not is_postgresql_named():  # This run is skipped, so SQLite must take its place.
        require_sqlite_fits(definition.mappings, definition.service_metadata)
    with _temporary_postgresql_database("template0") as database:
        with Database(database.configured_url) as without_schema:
            _worker_omissions["postgresql"] = _create_foreign_tables(without_schema, definition)
        migrate(database)
        database.dispose()  # PostgreSQL cannot copy a database that has open connections.
        yield str(database.url.database)


@pytest.fixture
def _worker_postgresql(
    request: pytest.FixtureRequest, _worker_omissions: dict[str, list[str]]
) -> Iterator[Database]:
    template = _get_fixture(request, "postgresql_template", str)
    log_omissions(_worker_omissions["postgresql"])
    with _temporary_postgresql_database(template) as database:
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
