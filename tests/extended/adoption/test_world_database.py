"""A project's tests with `world` work beside the tables of an application, and in its database."""

from pathlib import Path

import pytest

from tests.support.new_project import NewProject
from tests.support.postgresql import connect

pytestmark = pytest.mark.slow

COMPONENT = """
from dataclasses import dataclass
import sqlalchemy as sa
from sqlalchemy.dialects.postgresql import CITEXT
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

application = sa.MetaData()

def table(name, *parts, **options):
    key = sa.Column("id", sa.Integer, primary_key=True)
    return sa.Table(name, application, key, *parts, **options)

user = sa.Column("user", sa.ForeignKey("users.id"))
purses = table("purses", sa.Column("version", sa.Integer), user)
AGGREGATES = (Aggregate(name="purse", handler=PurseHandler, mapping=Mapping(PurseDTO, purses)),)
"""
USERS_WITH_CITEXT = 'table("users", sa.Column("email", CITEXT))\n'
LEDGER = """
table("users", sa.Column("purse", sa.ForeignKey("purses.id")))
table("ledger", sa.Column("side", sa.Enum("in", "out", name="side", metadata=application)))
sa.event.listen(application, "before_create", sa.DDL("CREATE EXTENSION missing"))
sa.event.listen(application, "after_create", sa.DDL("CREATE VIEW sides AS SELECT side FROM ledger"))
"""
UNUSED_TABLES = """
sa.Sequence("numbers", metadata=application)
number = sa.Column("number", sa.Integer, server_default=sa.text("nextval('numbers')"))
table("bills", number, schema="books")
table("tags", sa.Column("name", CITEXT))
table("labels", sa.Column("tag", sa.ForeignKey("tags.id")))
table("orphans", sa.Column("parent", sa.ForeignKey("unknown.id")))
trigrams = sa.Index("ix", "text", postgresql_using="gin", postgresql_ops={"text": "gin_trgm_ops"})
table("posts", sa.Column("text", sa.Text), trigrams)
sa.event.listen(table("odd"), "after_create", lambda *_, **__: 1 / 0)
"""
TESTS_OF_LEDGER = """
import sqlalchemy as sa
from shop.component import Open

def test_ledger(world):
    world.handle(Open(purse_id=7))
    world.execute(sa.text("INSERT INTO ledger VALUES (1, 'in')"))
    assert world.database.read(sa.text("SELECT * FROM sides")) == [("in",)]
"""
TESTS_OF_UNUSED_TABLES = """
def test_bills(world):
    world.execute(sa.text("INSERT INTO books.bills DEFAULT VALUES"))

def test_tags(world):
    world.execute(sa.text("DELETE FROM tags"))
"""

APPLICATION = """
    CREATE EXTENSION citext;
    CREATE TABLE users (id int PRIMARY KEY, email citext);
    CREATE TABLE purses (id int PRIMARY KEY, version int, "user" int REFERENCES users);
    INSERT INTO users VALUES (1, 'Ann')
"""
CONFTEST = """
import pytest
import sqlalchemy as sa
from worker.testing import wait_for

URL = sa.make_url("{url}")

@pytest.fixture
def application():
    engine = sa.create_engine(URL, isolation_level="AUTOCOMMIT", poolclass=sa.NullPool)
    with engine.connect() as connection:
        yield connection
        connection.exec_driver_sql("TRUNCATE purses")

@pytest.fixture
def world_database_url(application):
    yield URL.set(drivername="postgresql+asyncpg")
    ours = "datname = current_database() AND starts_with(application_name, 'ddd-component')"
    query = sa.text(f"SELECT 1 FROM pg_stat_activity WHERE {{ours}}")
    wait_for(lambda: not application.scalar(query), "no session of the component", seconds=5)
"""
TESTS_IN_APPLICATION = """
import pytest
import sqlalchemy as sa
from persistence.tables import audit
from shop.component import Open

@pytest.mark.parametrize("number", [1, 2])
def test_open(request, world, wire, number):
    assert "application" in request.node._fixtureinfo.names_closure  # as pytest-django needs it
    assert world.published == world.database.read(audit.select()) == []
    world.handle(Open(purse_id=7))
    assert wire.send("purse.Open", purse_id=8)[0].type == "purse.Opened"
    entry = dict(component="tests", at=world.now, actor="Ann", action="test", parameters={})
    world.execute(audit.insert().values(entry))
    assert world.database.read(sa.text("SELECT id FROM users WHERE email = 'ann'")) == [(1,)]
"""
MIGRATION = """
import sqlalchemy as sa
from alembic import op

revision = "0001_notes"
down_revision = None

def upgrade():
    op.create_table("notes", sa.Column("id", sa.Integer, primary_key=True))
    {step}
"""
MIGRATION_FILE = "shop/persistence/migrations/0001_notes.py"
PYTEST = "pytest tests/test_purse.py"


def create_project(folder: Path, tables: str, tests: str, **variables: str) -> NewProject:
    project = NewProject(folder, **variables)
    with (project.folder / "shop" / "component.py").open("a") as file:
        file.write(COMPONENT + tables)
    project.write("tests/test_purse.py", tests)
    return project


def create_guest(folder: Path, url: str, **variables: str) -> NewProject:
    """Create a project that tests in the database of an application."""
    with connect(url) as connection:
        connection.exec_driver_sql(APPLICATION)
    project = create_project(folder, USERS_WITH_CITEXT, TESTS_IN_APPLICATION, **variables)
    project.write("tests/conftest.py", CONFTEST.format(url=url))
    return project


def test_a_table_that_cannot_be_created_fails_only_the_tests_that_use_it(
    tmp_path: Path, postgresql_url: str
) -> None:
    tests = TESTS_OF_LEDGER + TESTS_OF_UNUSED_TABLES
    project = create_project(tmp_path, LEDGER + UNUSED_TABLES, tests, DATABASE_URL=postgresql_url)
    output = project.refusal(PYTEST)
    assert "1 failed, 2 passed, 6 skipped" in output
    assert 'the table tags: UndefinedObject: type "citext" does not exist' in output
    assert "world_database_url" in output


def test_a_listener_for_postgresql_does_not_fail_the_run_on_sqlite(tmp_path: Path) -> None:
    project = create_project(tmp_path, LEDGER, TESTS_OF_LEDGER)
    assert "1 passed" in project.call(f"{PYTEST} -k sqlite")


def test_a_needed_table_that_cannot_be_created_is_named(
    tmp_path: Path, postgresql_url: str
) -> None:
    tests = "def test_nothing(world): ..."
    project = create_project(tmp_path, USERS_WITH_CITEXT, tests, DATABASE_URL=postgresql_url)
    output = project.refusal(f"{PYTEST} -k postgresql --tb=line")
    assert 'the table users: UndefinedObject: type "citext" does not exist' in output
    assert "define the fixture `world_database_url`" in output


def test_world_runs_only_in_the_applications_database_and_empties_only_our_tables(
    tmp_path: Path, postgresql_database: str
) -> None:
    project = create_guest(tmp_path, postgresql_database, DATABASE_URL="", DATABASE_SCHEMA="Guest")
    with connect(postgresql_database) as connection:
        connection.exec_driver_sql("""
            CREATE TABLE audit AS SELECT 1 AS id;
            CREATE TABLE alembic_version AS SELECT 'theirs' AS version_num
        """)
        assert " 2 passed in" in project.call(PYTEST)
        kept = connection.exec_driver_sql("SELECT * FROM audit, alembic_version").all()
    assert kept == [(1, "theirs")]


def test_a_kept_database_gets_new_migrations_and_keeps_the_rows_that_refer_to_ours(
    tmp_path: Path, postgresql_database: str
) -> None:
    project = create_guest(tmp_path, postgresql_database)
    project.write(MIGRATION_FILE, MIGRATION.format(step="1 / 0"))
    assert "0001_notes.py, line 10, has failed" in project.refusal(f"{PYTEST} -x")
    project.write(
        MIGRATION_FILE, MIGRATION.format(step='op.execute("INSERT INTO notes VALUES (1)")')
    )
    assert " 2 passed in" in project.call(PYTEST)

    with connect(postgresql_database) as connection:
        connection.exec_driver_sql("""
            INSERT INTO notes VALUES (1);
            CREATE TABLE pins (note int REFERENCES notes ON DELETE CASCADE);
            INSERT INTO pins VALUES (1)
        """)
        assert "rows of pins refer to it" in project.refusal(f"{PYTEST} -x")
        assert connection.exec_driver_sql("SELECT * FROM pins").all() == [(1,)]


@pytest.mark.parametrize("schema", ["", "another"])
def test_a_real_installation_is_refused(
    tmp_path: Path, migrated_postgresql_url: str, schema: str
) -> None:
    url = migrated_postgresql_url
    project = create_guest(tmp_path, url, DATABASE_URL="", DATABASE_SCHEMA=schema)
    with connect(url) as connection:
        connection.exec_driver_sql("INSERT INTO shard_keys VALUES ('shop', '1')")
        assert "takes for the component's: audit" in project.refusal(f"{PYTEST} -x")
        assert connection.exec_driver_sql("SELECT key FROM shard_keys").all() == [("1",)]


def test_an_applications_table_with_one_of_our_names_is_not_emptied(
    tmp_path: Path, postgresql_database: str
) -> None:
    project = create_guest(tmp_path, postgresql_database)
    with connect(postgresql_database) as connection:
        connection.exec_driver_sql("CREATE TABLE inbox AS SELECT 1 AS id")
        assert "takes for the component's: inbox. Nothing" in project.refusal(f"{PYTEST} -x")
        assert connection.exec_driver_sql("SELECT * FROM inbox").all() == [(1,)]
