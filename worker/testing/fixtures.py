"""What tests of an aggregate speak with, on memory and databases: classes, fixtures and steps."""

import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from uuid import uuid4

import pytest

from persistence.config import project
from persistence.engine.database import Database
from persistence.schema.migrating import migrate
from worker.component import Aggregate
from worker.settings import read_settings
from worker.testing.backends import Backend, MemoryBackend, SQLBackend
from worker.testing.scenarios import Facade, World
from worker.testing.wire import Wire
from worker.testing.backends import COMPONENT as COMPONENT  # noqa  TEMPORARY
from worker.testing.scenarios import aggregate_named as aggregate_named  # noqa  TEMPORARY
from worker.testing.wire import Published as Published  # noqa  TEMPORARY
from worker.testing.memory import MemoryRepository as MemoryRepository  # noqa  TEMPORARY


@pytest.fixture
def kind() -> Aggregate:
    """Which aggregate the scenarios are about: a test file says so."""
    pytest.fail('Write a fixture `kind` that returns the aggregate: aggregate_named("…").')


@pytest.fixture(params=["memory", "sqlite", "postgresql"])
def backend(request: pytest.FixtureRequest) -> Iterator[Backend]:
    """Where the aggregates of a scenario are kept: in each of these in turn."""
    if request.param == "memory":
        yield MemoryBackend()
        return
    database = request.getfixturevalue(request.param)
    url = database.url.render_as_string(hide_password=False)
    with Database(url, read_only=True) as reader:
        yield SQLBackend(database, reader)


@pytest.fixture
def world(kind: Aggregate, backend: Backend) -> World:
    return World(Facade(kind, backend))


@pytest.fixture
def aggregates() -> str:
    """Which module lists the aggregates that `wire` leads to: a test file may say another one."""
    return project.module_name()


@pytest.fixture(params=["sqlite", "postgresql"])
def wire(request: pytest.FixtureRequest, aggregates: str) -> Wire:
    return Wire(request.getfixturevalue(request.param), aggregates)


@pytest.fixture(scope="session")
def sqlite_template(tmp_path_factory: pytest.TempPathFactory) -> Path:
    path = tmp_path_factory.mktemp("template") / "migrated.db"
    with Database(f"sqlite:///{path}") as database:
        migrate(database)
    return path


@pytest.fixture
def sqlite(sqlite_template: Path, tmp_path: Path) -> Iterator[Database]:
    """A migrated SQLite file of this test's own."""
    path = shutil.copy(sqlite_template, tmp_path / "component.db")
    with Database(f"sqlite:///{path}") as database:
        yield database


@pytest.fixture(scope="session")
def postgresql_template() -> Iterator[str]:
    with _new_postgresql("template0") as database:
        migrate(database)
        database.dispose()  # what somebody is connected to cannot be copied
        yield str(database.url.database)


@pytest.fixture
def postgresql(postgresql_template: str) -> Iterator[Database]:
    """A migrated database of this test's own, on the server that `DATABASE_URL` names."""
    with _new_postgresql(postgresql_template) as database:
        yield database


@contextmanager
def _new_postgresql(template: str) -> Iterator[Database]:
    """Copy the template; drop the copy at the end."""
    name = f"test_{uuid4().hex}"
    # On a busy server, a copy waits for the disk.
    with Database(read_settings().database_url, deadline=None) as server:
        if not server.is_postgresql:
            pytest.skip("DATABASE_URL names no PostgreSQL on which to create a database.")
        with server.autocommit_connection() as connection:
            connection.exec_driver_sql(f'CREATE DATABASE "{name}" TEMPLATE "{template}"')
            try:
                url = server.url.set(database=name).render_as_string(hide_password=False)
                with Database(url) as database:
                    yield database
            finally:
                connection.exec_driver_sql(f'DROP DATABASE "{name}" WITH (FORCE)')


pytest_plugins = ["worker.testing.steps"]
