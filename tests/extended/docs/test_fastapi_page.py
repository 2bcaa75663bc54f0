"""docs/how-to/fastapi.md works as printed, in a project that `worker init` has made."""

import pytest
import sqlalchemy as sa

from tests.support import pages
from tests.support.new_project import NewProject
from tests.support.page_reader import edited
from tests.support.postgresql import connect
from tests.support.project import ROOT
from tests.support.waiting import wait_for

PAGE = "how-to/fastapi.md"
# The service's own fixtures and tests, which know nothing of the component.
CONFTEST = """
import os

import pytest
import sqlalchemy as sa
from httpx import ASGITransport, AsyncClient

server = sa.make_url(os.environ["DATABASE_URL"])
url = server.set(database=f"club_{os.getpid()}")
async_url = url.set(drivername="postgresql+asyncpg")
os.environ["CLUB_DATABASE_URL"] = async_url.render_as_string(hide_password=False)

from club.app import Base, Session, app, engine

@pytest.fixture(scope="session", autouse=True)
def tables():
    admin = sa.create_engine(server, poolclass=sa.NullPool, isolation_level="AUTOCOMMIT")
    with admin.connect() as connection:
        connection.exec_driver_sql(f"CREATE DATABASE {url.database}")
        Base.metadata.create_all(sa.create_engine(url, poolclass=sa.NullPool))
        yield
        connection.exec_driver_sql(f"DROP DATABASE {url.database} WITH (FORCE)")

@pytest.fixture
def anyio_backend():
    return "asyncio"

@pytest.fixture
async def http():
    async with engine.connect() as connection:
        await connection.begin()
        Session.configure(bind=connection, join_transaction_mode="create_savepoint")
        yield AsyncClient(transport=ASGITransport(app), base_url="http://club")
    Session.configure(bind=engine)
    await engine.dispose()
"""
EARLIER_TESTS = """
import pytest
from sqlalchemy import select

from club.app import Member, Session

@pytest.mark.anyio
@pytest.mark.parametrize("repeat", range(3))
async def test_joining(http, repeat):
    member_id = (await http.post("/members")).json()
    async with Session() as session:
        assert str((await session.scalars(select(Member.id))).one()) == member_id
"""
JOIN_TWICE = """
import asyncio
from httpx import ASGITransport, AsyncClient
from club.app import Base, app, engine

async def main():
    async with engine.begin() as connection:
        await connection.run_sync(Base.metadata.create_all)
    http = AsyncClient(transport=ASGITransport(app), base_url="http://club")
    for path in ("/members", "/members/confirmed"):
        (await http.post(path)).raise_for_status()
    await engine.dispose()

asyncio.run(main())
"""
TEST_OF_A_TASK = """
from contextlib import asynccontextmanager

import pytest

from club.app import Member, Session
from shop.domain.account import Create
from shop.tasks import Members

@pytest.mark.anyio
async def test_a_task_uses_a_fixture_that_rolls_back_and_a_fake_lifespan(world, http, monkeypatch):
    @asynccontextmanager
    async def fake(cls):
        entered.append(cls)
        yield

    entered = []
    monkeypatch.setattr(Members, "lifespan", classmethod(fake))
    async with Session.begin() as session:
        session.add(Member(id=world.id))
    world.handle(Create(account_id=world.id))
    await world.run_task_async(world.tasks[0])
    async with Session() as session:
        assert (await session.get_one(Member, world.id)).is_active
    assert entered == [Members]
"""


@pytest.mark.parametrize(
    "options",
    [
        pytest.param("-p tests.support.reversed_order", id="reversed"),
        pytest.param("-n 2", id="parallel", marks=pytest.mark.long),
    ],
)
def test_an_existing_service_sends_in_its_session_and_keeps_its_tests(
    make_system, postgresql_database, amqp_url, tmp_path, options
):
    def listing(name):
        return pages.example(PAGE, name)

    variables = {
        "CLUB_DATABASE_URL": postgresql_database.replace("+psycopg", "+asyncpg"),
        "DATABASE_SCHEMA": "shop",
    }
    project = NewProject(tmp_path, DATABASE_URL=postgresql_database, **variables)
    project.write("club/app.py", listing("finished club/app.py"))
    project.write("club/tests/conftest.py", CONFTEST)
    project.write("club/tests/test_earlier.py", EARLIER_TESTS)
    assert "3 passed in" in project.call("pytest club")

    project.call("shop new aggregate account")
    sending_app = edited(listing("finished club/app.py"), listing("edit club/app.py"))
    project.write("club/app.py", sending_app + listing("waiting route"))
    project.write("shop/tasks.py", listing("tasks"))
    with (project.folder / "shop/component.py").open("a") as file:
        file.write(listing("lists"))
    assert "record_commands" in project.refusal("pytest club -x --tb=line")

    recording = pages.example("reference/testing.md", "record all")
    project.write("club/tests/conftest.py", CONFTEST + recording)
    project.write("club/tests/test_joining.py", listing("test with world"))
    project.write("club/tests/test_task.py", TEST_OF_A_TASK)
    assert "7 passed in" in project.run(f"pytest club -W error {options}")

    project.call("shop migrate")
    system = make_system(
        postgresql_database, AGGREGATES="shop.component", PYTHONPATH=str(ROOT), **variables
    )
    run = system.start("run", module="shop", root=project.folder, DATABASE_URL=postgresql_database)
    run.wait_for_log("consuming", 60)
    project.write("join_twice.py", JOIN_TWICE)
    project.run(f"AMQP_URL='{amqp_url}' COMPONENT_NAME={system.name} python -m join_twice")
    active = sa.text("SELECT count(*) FROM members WHERE is_active")
    with connect(postgresql_database) as connection:
        wait_for(lambda: connection.scalar(active) == 2, "the tasks of both members")
