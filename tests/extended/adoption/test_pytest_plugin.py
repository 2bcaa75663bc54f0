"""The plugin works beside an application's fixtures, in slow tests, and with pytest alone."""

from pathlib import Path

import pytest

from tests.support import interpreter
from tests.support.installed import Environment
from tests.support.new_project import NO_SERVER, NewProject
from tests.support.postgresql import connect
from tests.support.project import environment

pytestmark = pytest.mark.slow

COMPONENT = """
from dataclasses import dataclass
import sqlalchemy as sa
from domain import AggregateRoot, Command, CommandHandler, handles
from persistence import Mapping

@dataclass(frozen=True, kw_only=True)
class Open(Command):
    purse_id: int

@dataclass
class PurseDTO:
    id: int
    version: int = 0

class Purse(AggregateRoot[PurseDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Opened: ...

class PurseHandler(CommandHandler[Purse]):
    @handles(Open)
    def open(self, command):
        return self.saved(Purse(PurseDTO(command.purse_id)), Purse.Opened())

key = sa.Column("id", sa.Integer, primary_key=True)
purses = sa.Table("purses", sa.MetaData(), key, sa.Column("version", sa.Integer))
AGGREGATES = (Aggregate(name="purse", handler=PurseHandler, mapping=Mapping(PurseDTO, purses)),)
"""
HEADER = """
import pytest
from shop.component import Open, purses

def use(world=None, wire=None):
    if world:
        world.handle(Open(purse_id=world.id))
        assert world.view().version == 1
    if wire:
        assert wire.send("purse.Open", purse_id=808)[0].type == "purse.Opened"
"""


def create_project(folder: Path, tests: dict[str, str], **variables: str) -> NewProject:
    project = NewProject(folder, **variables)
    with (project.folder / "shop" / "component.py").open("a") as file:
        file.write(COMPONENT)
    for name, text in tests.items():
        project.write(f"checks/{name}.py", HEADER + text)
    return project


def passed_tests(project: NewProject, options: str = "") -> set[str]:
    lines = project.call(f"pytest checks -rp {options}").splitlines()
    return {line.partition("::")[2] for line in lines if line.startswith("PASSED")}


SLOW_TEST = """
import os
from pathlib import Path
import sqlalchemy as sa
from persistence.engine import sessions
from persistence.engine.database import Database
from worker.testing import wait_for

END_IDLE_SESSIONS = '''
    SELECT count(pg_terminate_backend(pid, 5000)) FROM pg_stat_activity
    WHERE datname = current_database() AND state = 'idle' AND backend_type = 'client backend'
    AND current_setting('application_name') = application_name
'''

def test_pause_in_a_transaction(request, world):
    def pause(event):
        with Database(os.environ["DATABASE_URL"]) as server, server.engine.connect() as witness:
            pid = witness.scalar(sa.text("SELECT pg_backend_pid()"))
            alive = sa.text(f"SELECT 1 FROM pg_stat_activity WHERE pid = {pid}")
            wait_for(lambda: not server.read_without_transaction(alive), "the timeout")
            witness.invalidate()
            server.read_without_transaction(sa.text(END_IDLE_SESSIONS))

    Path("databases").write_text(
        f"{world.database.url.database} {request.getfixturevalue('postgresql_template')}"
    )
    request.getfixturevalue("short_timeout")
    world.database.dispose()
    world.facade.commands.register(pause)
    use(world)

@pytest.fixture
def short_timeout(monkeypatch):
    timeouts = sessions._server_timeouts_for_deadline
    short = {"idle_in_transaction_session_timeout": "1000"}
    monkeypatch.setattr(sessions, "_server_timeouts_for_deadline", lambda d: timeouts(d) | short)
"""


def test_a_test_may_pause_for_longer_than_the_server_keeps_idle_sessions(
    tmp_path: Path, postgresql_database: str
) -> None:
    project = create_project(tmp_path, {"test_slow": SLOW_TEST}, DATABASE_URL=postgresql_database)
    assert passed_tests(project, "-k postgresql") == {"test_pause_in_a_transaction[postgresql]"}
    with connect(postgresql_database) as connection:
        existing = set(connection.exec_driver_sql("SELECT datname FROM pg_database").scalars())
    assert existing.isdisjoint((project.folder / "databases").read_text().split())


FOREIGN_FIXTURES = """
def unusable(name):
    @pytest.fixture(name=name, params=[1, 2])
    def fixture():
        raise AssertionError(f"The application's {name} was set up.")
    return fixture

for name in ("sqlite", "postgresql", "sqlite_template", "postgresql_template"):
    globals()[name] = unusable(name)

@pytest.fixture
def backend():
    return "redis"

@pytest.fixture
def kind():
    return "gold"

@pytest.fixture
def aggregates():
    return ["sum"]

def test_world(world):
    use(world)

def test_wire(wire):
    use(wire=wire)
"""
FOREIGN_ARGUMENTS = """
@pytest.mark.parametrize("backend, sqlite, kind, aggregates", [("memory", 3, "gold", "sum")])
def test_arguments(world, wire, backend, sqlite, kind, aggregates):
    assert (backend, sqlite, kind, aggregates) == ("memory", 3, "gold", "sum")
    use(world, wire)
"""
FOREIGN_BACKEND = """
@pytest.fixture
def backend(request):
    return getattr(request, "param", "redis")

@pytest.mark.parametrize("backend", ["file"], indirect=True)
def test_indirect(world, backend):
    assert backend == "file"
    use(world)
"""
SCENARIOS = """
from pytest_bdd import scenarios

pytestmark = pytest.mark.usefixtures("world")
scenarios("time.feature")

@pytest.fixture
def backend():
    return "redis"
"""
FEATURE = "Feature: Time\n  Scenario: Time\n    When 1 hour passes\n    Then no task is due\n"
INSTALLED_PLUGIN = """
import pytest

@pytest.fixture
def postgresql():
    return "a connection"
"""
TEST_OF_PLUGIN = """
def test_plugin(world, postgresql):
    assert postgresql == "a connection"
    use(world)
"""


def test_the_fixtures_of_an_application_and_ours_leave_each_other_alone(
    tmp_path: Path, postgresql_url: str
) -> None:
    tests = {
        "test_fixtures": FOREIGN_FIXTURES,
        "test_arguments": FOREIGN_ARGUMENTS,
        "test_backend": FOREIGN_BACKEND,
        "test_scenarios": SCENARIOS,
        "test_plugin": TEST_OF_PLUGIN,
    }
    project = create_project(tmp_path, tests, DATABASE_URL=postgresql_url)
    project.write("checks/time.feature", FEATURE)
    project.write("installed_plugin.py", INSTALLED_PLUGIN)
    names = [name.partition("[")[0] for name in passed_tests(project, "-p installed_plugin")]
    assert {name: names.count(name) for name in names} == {
        "test_world": 3,
        "test_wire": 2,
        "test_arguments": 6,
        "test_indirect": 3,
        "test_time": 3,
        "test_plugin": 3,
    }


USE_OF_OUR_FIXTURES = """
from dataclasses import replace
from worker.testing import aggregate_named

@pytest.fixture
def kind():
    return replace(aggregate_named("purse"))

@pytest.fixture
def aggregates():
    return __name__

AGGREGATES = ()

@pytest.mark.parametrize("wire", ["sqlite"], indirect=True)
def test_aggregates(wire):
    assert wire.send("purse.Open", purse_id=8) == []

@pytest.mark.parametrize("number", [1])
def test_kind(world, kind, backend, number):
    assert world.facade.kind is kind and world.facade.backend is backend

@pytest.mark.parametrize("backend, number", [("memory", 1)], indirect=["backend"])
def test_chosen(world, number):
    assert "scenario-" in world.database.url.database

@pytest.mark.parametrize("backend", ["postgresql"], indirect=True)
def test_one_database(world, postgresql):
    use(world)
    assert postgresql.read(purses.select()) == [(world.id, 1)]

class TestExtended:
    @pytest.fixture(params=["sqlite"])
    def backend(self, backend, request):
        assert request.param == request.node.callspec.params["backend"] == "sqlite"
        return backend

    @pytest.fixture
    def sqlite(self, sqlite):
        sqlite.write(purses.insert().values(id=5, version=9))
        return sqlite

    def test_row(self, world):
        assert world.view(5).version == 9
"""


def test_a_project_may_use_and_extend_our_fixtures(tmp_path: Path, postgresql_url: str) -> None:
    tests = {"test_ours": USE_OF_OUR_FIXTURES}
    assert passed_tests(create_project(tmp_path, tests, DATABASE_URL=postgresql_url)) == {
        "test_aggregates[sqlite]",
        "test_kind[memory-1]",
        "test_kind[sqlite-1]",
        "test_kind[postgresql-1]",
        "test_chosen[memory-1]",
        "test_one_database[postgresql]",
        "TestExtended::test_row[sqlite]",
    }


TEST_WITHOUT_EXTRAS = """
from importlib.util import find_spec

def test_all(world, wire):
    assert not any(map(find_spec, ["pytest_bdd", "jinja2", "apispec", "starlette"]))
    use(world, wire)
    world.client.call(Open(purse_id=9))
    assert world.published[-1].type == "purse.Opened"
"""


def test_the_plugin_needs_no_extra_but_pytest(tmp_path: Path) -> None:
    project = create_project(tmp_path, {"test_bare": TEST_WITHOUT_EXTRAS})
    bare = Environment(tmp_path / "environment")
    bare.copy_requirements()
    for name in ("pytest", "_pytest", "py.py", "iniconfig", "packaging", "pluggy", "pygments"):
        if not (bare.site_packages / name).exists():
            (bare.site_packages / name).symlink_to(Path(pytest.__file__).parents[1] / name)
    variables = environment(
        DATABASE_URL=f"sqlite:///{tmp_path / 'shop.db'}",
        AMQP_URL=f"amqp://{NO_SERVER}",
        MANAGEMENT_URL=f"http://{NO_SERVER}",
    )
    done = interpreter.run(["pytest", "-q", "checks"], variables, project.folder, bare.python)
    assert "2 passed, 4 skipped" in done.stdout, done.stdout + done.stderr
