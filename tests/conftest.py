"""Fixtures for servers and databases. A server starts only when a test needs it."""

import gc
import os
import shutil
import signal
from collections.abc import Callable, Generator, Iterator
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any, NoReturn

import pytest
import structlog
from hypothesis import HealthCheck, settings

from persistence.config import masking
from persistence.engine.database import Database
from persistence.schema.migrating import migrate
from persistence.schema.without_migrations import turn_off_fsync
from tests.sample.things import make_table
from tests.support import forking
from tests.support.postgresql import MigratedDatabase, PostgreSQLServer
from tests.support.shared_broker import SharedBroker, shared_url
from tests.support.statement_cache import share_compiled
from worker.runtime.logs import logger
from worker.runtime.project import load_aggregates_module
from worker.tooling.dev import ports
from worker.tooling.dev.processes import ServerProcess

pytest_plugins = ["worker.testing.fixtures"]  # Some of them are replaced here.

# A busy machine is no reason to fail, and each run tries the same examples.
settings.register_profile(
    "fast",
    max_examples=50,
    deadline=None,
    derandomize=True,
    suppress_health_check=[HealthCheck.too_slow],
)
settings.load_profile("fast")

# The fixtures that start a server. A test that starts one itself says so by the mark.
_SERVER_FIXTURES = ("amqp_url", "postgresql_url", "servers", "node", "shared_managed_broker")
_BROKER = pytest.StashKey[SharedBroker]()


def pytest_configure(config: pytest.Config) -> None:
    """Prepare signals and ports for the processes that tests start."""
    # A shell ignores SIGINT in a background job, and the processes under test would inherit that.
    if signal.getsignal(signal.SIGINT) is signal.SIG_IGN:
        signal.signal(signal.SIGINT, signal.default_int_handler)
    # Each test process has its own ports, because a free port is bound only seconds later.
    if worker := getattr(config, "workerinput", None):
        number, count = int(worker["workerid"].removeprefix("gw")), worker["workercount"]
        ports.CANDIDATE_PORT_RANGE = ports.CANDIDATE_PORT_RANGE[number % count :: count + 1]


@pytest.hookimpl(optionalhook=True)
def pytest_xdist_setupnodes(config: pytest.Config, specs: list[Any]) -> None:
    """Let the xdist controller own the shared broker, on ports that no xdist worker uses."""
    ports.CANDIDATE_PORT_RANGE = ports.CANDIDATE_PORT_RANGE[len(specs) :: len(specs) + 1]
    config.stash[_BROKER] = SharedBroker()
    config.add_cleanup(config.stash[_BROKER].close)


@pytest.hookimpl(optionalhook=True)
def pytest_configure_node(node: Any) -> None:
    node.workerinput["broker"] = node.config.stash[_BROKER].address


@pytest.hookimpl(tryfirst=True)  # before `-m` selects by marks
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Mark the tests that need a server through a fixture or a parameter."""
    for item in items:
        chosen = getattr(item, "callspec", None)
        parameters = chosen.params.values() if chosen else ()
        fixtures = getattr(item, "fixturenames", ())
        if "postgresql" in parameters or any(name in fixtures for name in _SERVER_FIXTURES):
            item.add_marker(pytest.mark.server)


# The next two hooks cut the garbage collector's CPU time from 2.7 to 0.8 seconds in a run of 21
# that collects the whole suite and runs 300 unit tests (measured with `gc.callbacks`).


def pytest_collection() -> None:
    """Turn off the garbage collector while the tests are imported, which leaves little garbage."""
    gc.disable()


def pytest_collection_finish() -> None:
    """Exempt the collected tests from garbage collection, and make collections rarer."""
    gc.collect()
    gc.freeze()
    gc.set_threshold(10_000)
    gc.enable()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item: pytest.Item) -> Generator[None, object, object]:
    """Fail a test that starts a server without having the mark `server`, and allow forks."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(forking, "IS_ALLOWED", not item.get_closest_marker("new_processes"))
        if not item.get_closest_marker("server"):
            patch.setattr(ServerProcess, "__init__", _refuse_to_start_server)
        return (yield)


@pytest.fixture(autouse=True)
def final_cleanup() -> Iterator[ExitStack]:
    """Callbacks that run after the fixtures that a test has requested, in whatever order."""
    with ExitStack() as callbacks:
        yield callbacks


@pytest.fixture(autouse=True)
def restore_log_configuration(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Undo a test's configuration of structlog, and keep our lines visible to `capture_logs`."""
    before = structlog.get_config()
    processors = list(before["processors"])
    vars(logger.log).pop("bind", None)  # A fixture of a wider scope may have run a command.
    monkeypatch.setattr(logger, "_detach_own_logger", lambda writer: None)
    yield
    before["processors"][:] = processors
    structlog.configure(**before)


@pytest.fixture(autouse=True)
def restore_masked_secrets(monkeypatch: pytest.MonkeyPatch) -> None:
    """Forget the passwords that a test has read, or they would be masked in later tests' output."""
    monkeypatch.setattr(masking, "_registered_secrets", dict(masking._registered_secrets))


@pytest.fixture(autouse=True)
def restore_project(monkeypatch: pytest.MonkeyPatch) -> None:
    """Remove `AGGREGATES` after a test, because importing or migrating a project sets it."""
    if "AGGREGATES" not in os.environ:
        monkeypatch.setenv("AGGREGATES", "")  # `monkeypatch` restores only what it has changed.
        monkeypatch.delenv("AGGREGATES")


@pytest.fixture(scope="session")
def amqp_url(pytestconfig: pytest.Config) -> Iterator[str]:
    """The URL of a RabbitMQ. It may serve others too: use names of your own."""
    from tools.rabbitmq import rabbitmq  # noqa: PLC0415 - tests without a broker do without it

    if worker := getattr(pytestconfig, "workerinput", None):
        yield shared_url(worker["broker"])
        return
    with rabbitmq() as url:
        yield url


@pytest.fixture(scope="session")
def postgresql_url() -> Iterator[str]:
    """The URL of a PostgreSQL on which we may create databases."""
    from tools.servers import postgresql  # noqa: PLC0415 - tests without a server do without it

    with postgresql() as url:
        yield url


@pytest.fixture(scope="session")
def postgresql_server(postgresql_url: str) -> Iterator[PostgreSQLServer]:
    with closing(PostgreSQLServer(postgresql_url)) as server:
        yield server


@pytest.fixture
def postgresql_database(postgresql_server: PostgreSQLServer) -> Iterator[str]:
    """The URL of an empty database of this test's own."""
    with postgresql_server.database() as url:
        yield url


@pytest.fixture
def sqlite_database(tmp_path: Path) -> str:
    """The URL of an SQLite file of this test's own; the file does not exist yet."""
    return f"sqlite:///{tmp_path / 'component.db'}"


@pytest.fixture(scope="session")
def postgresql_template(postgresql_server: PostgreSQLServer) -> Iterator[str]:
    """The URL of a migrated database to copy, with the table of things. Never connect to it."""
    with postgresql_server.database() as url:
        _migrate(url)
        yield url


@pytest.fixture(scope="session")
def sqlite_template(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A migrated file to copy, with the table of things."""
    path = tmp_path_factory.mktemp("template") / "migrated.db"
    _migrate(f"sqlite:///{path}")
    return path


@pytest.fixture(scope="session")
def postgresql_copies(
    postgresql_server: PostgreSQLServer, postgresql_template: str
) -> Iterator[Callable[[], MigratedDatabase]]:
    """Makes another copy of the migrated database; all are dropped at the end."""
    with ExitStack() as copies:

        def copy() -> MigratedDatabase:
            url = copies.enter_context(postgresql_server.database(postgresql_template))
            return copies.enter_context(closing(MigratedDatabase(url)))

        yield copy


@pytest.fixture(scope="session")
def idle_postgresql_databases() -> list[MigratedDatabase]:
    """Migrated databases, empty, that no test uses at the moment."""
    return []


@pytest.fixture
def migrated_postgresql_url(
    postgresql_copies: Callable[[], MigratedDatabase],
    idle_postgresql_databases: list[MigratedDatabase],
    final_cleanup: ExitStack,
) -> str:
    idle = idle_postgresql_databases
    migrated = idle.pop() if idle else postgresql_copies()

    def give_back() -> None:
        if migrated.clean():
            idle.append(migrated)
        else:
            migrated.close()

    # A process of the test that still ran could write into the next test's database.
    final_cleanup.callback(give_back)
    return migrated.url


@pytest.fixture
def migrated_sqlite_url(sqlite_database: str, sqlite_template: Path) -> str:
    shutil.copyfile(sqlite_template, sqlite_database.removeprefix("sqlite:///"))
    return sqlite_database


@pytest.fixture
def postgresql(migrated_postgresql_url: str) -> Iterator[Database]:
    database = Database(migrated_postgresql_url)
    share_compiled(database.engine)
    yield database
    database.dispose()


@pytest.fixture
def sqlite(migrated_sqlite_url: str) -> Iterator[Database]:
    database = Database(migrated_sqlite_url)
    share_compiled(database.engine)
    turn_off_fsync(database)
    yield database
    database.dispose()


@pytest.fixture
def _worker_postgresql(postgresql: Database) -> Database:
    """Run `world` on our database. It would take `postgresql` for an application's fixture."""
    return postgresql


@pytest.fixture
def _worker_sqlite(sqlite: Database) -> Database:
    """Run `world` on our database. It would take `sqlite` for an application's fixture."""
    return sqlite


@pytest.fixture(params=["sqlite", "postgresql"])
def database(request: pytest.FixtureRequest) -> Database:
    """A migrated database of this test's own, on each kind of database in turn."""
    return request.getfixturevalue(request.param)


@pytest.fixture(params=["sqlite", "postgresql"])
def empty_database_url(request: pytest.FixtureRequest) -> str:
    """The URL of an empty database of this test's own, on each kind of database in turn."""
    return request.getfixturevalue(f"{request.param}_database")


def _migrate(url: str) -> None:
    load_aggregates_module()
    database = Database(url)
    migrate(database)
    make_table(database.engine)
    database.dispose()


def _refuse_to_start_server(*_: object) -> NoReturn:
    raise AssertionError("A test that starts a server has the mark `server`.")
