"""The commands for development fit a project that has a layout and tables of its own."""

import sqlite3
from contextlib import closing
from pathlib import Path

import pytest

from tests.support import interpreter
from tests.support.application import APPLICATION_TABLES, read_public_schema
from tests.support.new_project import NewProject
from tests.support.postgresql import connect
from tests.support.project import ROOT

pytestmark = pytest.mark.slow

WITH_SAMPLE = """
import domain.entity
AGGREGATES = (Aggregate(name="entity", handler=domain.entity.EntityHandler),)
"""
WITH_MAPPED_PURSE = """
from dataclasses import dataclass
from decimal import Decimal
import sqlalchemy as sa
from domain import AggregateRoot, Command, CommandHandler, handles
from persistence import Mapping, metadata

@dataclass(frozen=True, kw_only=True)
class Open(Command):
    purse_id: int

@dataclass
class PurseDTO:
    id: int
    balance: Decimal = Decimal(0)
    version: int = 0

class Purse(AggregateRoot[PurseDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Opened: ...

class PurseHandler(CommandHandler[Purse]):
    @handles(Open)
    def open(self, command):
        return self.saved(Purse(PurseDTO(command.purse_id)), Purse.Opened())

purses = sa.Table(
    "purses",
    {metadata},
    sa.Column("id", sa.Integer, primary_key=True),
    sa.Column("balance", sa.Numeric(14, 2)),
    sa.Column("version", sa.Integer),
)
AGGREGATES = (Aggregate(name="purse", handler=PurseHandler, mapping=Mapping(PurseDTO, purses)),)
"""
MIGRATION = """
import sqlalchemy as sa
from alembic import op

revision = "0001_old"
down_revision = None

def upgrade():
    {step}
"""


def add_to_component(project: NewProject, source: str) -> None:
    with (project.folder / "shop" / "component.py").open("a") as file:
        file.write(source)


def tables_in(folder: Path) -> set[str]:
    with closing(sqlite3.connect(folder / "shop.db")) as connection:
        return {name for (name,) in connection.execute("SELECT name FROM sqlite_master")}


def test_a_project_in_a_src_folder_gets_aggregates_and_migrations(tmp_path: Path) -> None:
    source = tmp_path / "shop" / "src"
    project = NewProject(tmp_path, PYTHONPATH=f"{ROOT}:{source}")
    project.run("mkdir src; mv shop src")
    project.call("shop new aggregate order")
    order = source / "shop" / "domain" / "order.py"
    field = "    value: str | None = None\n"
    order.write_text(order.read_text().replace(field, f"{field}    colour: str = ''\n", 1))

    output = project.call("shop new migration colour", "shop migrate")
    project.run("ruff check")
    assert "create  src/shop/persistence/migrations/0002_colour.py" in output
    assert " passed" in project.run("pytest tests/test_order.py -k 'sqlite and not rule'")
    project.write("src/shop/report.py", "import shop.domain.order\n")
    assert "needed by src/shop/report.py" in project.refusal("shop remove aggregate order")
    project.run("rm src/shop/report.py")
    project.call("shop remove aggregate order --yes", "shop migrate")
    assert not (project.folder / "shop").exists()
    assert "orders" not in tables_in(tmp_path)


def test_a_module_that_would_hide_the_folder_of_aggregates_is_named(tmp_path: Path) -> None:
    project = NewProject(tmp_path)
    project.write("shop/domain.py", "")
    assert "shop/domain.py would hide" in project.refusal("shop new aggregate order")


@pytest.mark.parametrize(
    ("metadata", "cause"),
    [
        ("metadata", "use Decimal and a column ExactDecimal"),
        ("sa.MetaData()", "SQLite would round"),
    ],
    ids=["own", "foreign"],
)
def test_all_commands_agree_on_a_numeric_column(tmp_path: Path, metadata: str, cause: str) -> None:
    project = NewProject(tmp_path)
    project.call("shop migrate")
    add_to_component(project, WITH_MAPPED_PURSE.format(metadata=metadata))
    for command in ("new migration purses", "migrate", "run"):
        assert cause in project.refusal(f"shop {command}")


def test_a_new_database_has_no_table_of_the_sample(tmp_path: Path) -> None:
    project = NewProject(tmp_path)
    project.call("shop migrate")
    assert {"inbox", "entities"} & tables_in(tmp_path) == {"inbox"}
    assert "Use the command of the project" in project.refusal("worker run")


def test_an_existing_table_of_the_sample_stays(tmp_path: Path) -> None:
    project = NewProject(tmp_path)
    output = project.call("worker migrate", "shop migrate", "shop new migration nothing")
    assert "No migration is needed" in output
    assert "entities" in tables_in(tmp_path)


@pytest.mark.parametrize("before", ["true", "shop migrate"])
def test_a_project_that_lists_the_sample_gets_its_table(tmp_path: Path, before: str) -> None:
    project = NewProject(tmp_path)
    project.run(before)
    add_to_component(project, WITH_SAMPLE)
    assert "No migration is needed" in project.call("shop migrate", "shop new migration nothing")


@pytest.mark.parametrize(
    ("step", "remains"),
    [
        ('op.drop_table("entities")', False),
        ('op.create_table("entities", sa.Column("name", sa.Text))', True),
    ],
)
def test_a_projects_migration_may_drop_or_create_that_table(
    tmp_path: Path, step: str, remains: bool
) -> None:
    project = NewProject(tmp_path)
    project.write("shop/persistence/migrations/0001_old.py", MIGRATION.format(step=step))
    project.call("shop migrate")
    assert ("entities" in tables_in(tmp_path)) == remains


def test_a_projects_tables_tests_and_alembic_stay_in_its_schema(
    tmp_path: Path, postgresql_database: str
) -> None:
    with connect(postgresql_database) as connection:
        connection.exec_driver_sql(f"{APPLICATION_TABLES} CREATE TABLE orders (id float)")
    before = read_public_schema(postgresql_database)
    project = NewProject(tmp_path, DATABASE_URL=postgresql_database, DATABASE_SCHEMA="guest")
    drop = 'op.drop_table("orders", if_exists=True)'
    project.write("shop/persistence/migrations/0001_old.py", MIGRATION.format(step=drop))

    project.call("shop new aggregate order", "shop migrate", "shop verify", "alembic check")
    assert "skipped" not in project.call("pytest tests/test_order.py -k 'not rule'")
    project.call("alembic downgrade -1")
    assert 'SET search_path = "guest";' in project.call("alembic upgrade 0001_old:head --sql")
    assert "behind" in project.refusal("shop verify")
    project.call("alembic upgrade head", "shop verify")
    assert read_public_schema(postgresql_database) == before


def test_a_foreign_key_to_an_applications_table_is_migrated_once(
    tmp_path: Path, postgresql_database: str
) -> None:
    with connect(postgresql_database) as connection:
        connection.exec_driver_sql("CREATE TABLE purses (id int PRIMARY KEY)")
    project = NewProject(tmp_path, DATABASE_URL=postgresql_database, DATABASE_SCHEMA="guest")
    notes = 'sa.Table("notes", metadata, sa.Column("purse", sa.ForeignKey(purses.c.id)))'
    add_to_component(project, WITH_MAPPED_PURSE.format(metadata="sa.MetaData()") + notes)
    project.call("shop new migration notes")
    project.run("sed -i s/purses.id/public.purses.id/ shop/persistence/migrations/0001_notes.py")
    assert "No migration is needed" in project.call("shop migrate", "shop new migration nothing")


@pytest.mark.parametrize("scheme", ["postgresql+asyncpg", "postgresql+psycopg2", "postgres"])
def test_the_url_of_another_driver_is_read_with_ours(postgresql_database: str, scheme: str) -> None:
    url = postgresql_database.replace("postgresql+psycopg", scheme)
    settings = {"DATABASE_URL": f"{url}?prepared_statement_cache_size=0"}
    assert "'prepared_statement_cache_size'" in interpreter.worker_error("migrate", **settings)
    assert "sslmode" in interpreter.worker_error("migrate", DATABASE_URL=f"{url}?ssl=require")
    assert "behind (at nothing)" in interpreter.worker_error("verify", DATABASE_URL=url)
