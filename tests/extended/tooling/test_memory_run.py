"""`pytest -k memory` in a project whose migrations or tables do not fit SQLite."""

import pytest

from tests.support.new_project import NewProject

TABLES = """
import sqlalchemy as sa
from persistence import metadata
from sqlalchemy.dialects.postgresql import CITEXT

currencies = sa.Table("currencies", metadata, sa.Column("code", sa.Text, primary_key=True))
"""
POSTGRESQL_TABLE = """
mails = sa.Table(
    "mails",
    metadata,
    sa.Column("address", CITEXT, primary_key=True),
    sa.Column("text", sa.Text, sa.CheckConstraint("text ~ '^Dear'", name="polite")),
    sa.Column("number", sa.Integer, unique=True, index=True),
)
sa.Table("inbox", metadata, sa.Column("id", sa.Integer, primary_key=True), schema="legacy")
"""
UNIQUE_KEY_TEST = """
import pytest
from sqlalchemy.exc import IntegrityError

from shop.tables import mails


def test_a_number_is_unique(backend):
    rows = [{"address": "ann", "number": 1}, {"address": "bob", "number": 1}]
    with pytest.raises(IntegrityError), backend.database.engine.begin() as connection:
        connection.execute(mails.insert(), rows)
"""
TEST = """
from shop import tables
from shop.domain.account import Create


def test_an_account_is_created(world):
    world.handle(Create(account_id=world.id))
    assert world.view().version == 1
    assert world.database.read(tables.{table}.select()) == {rows}
"""


@pytest.fixture
def project(tmp_path):
    project = NewProject(tmp_path)
    project.call("shop new aggregate account")
    project.write("shop/tables.py", TABLES)
    with (project.folder / "shop/component.py").open("a") as component:
        component.write("\nfrom shop import tables\n")
    return project


def migration_files(project):
    return sorted((project.folder / "shop/persistence/migrations").glob("0*.py"))


def test_it_needs_no_migration_and_survives_a_table_for_postgresql(project):
    (migration,) = migration_files(project)
    migration.unlink()
    project.write("shop/tables.py", TABLES + POSTGRESQL_TABLE)
    project.write("tests/test_rows.py", TEST.format(table="mails", rows=[]))
    project.write("tests/test_key.py", UNIQUE_KEY_TEST)
    assert "2 passed" in project.call("pytest tests/test_rows.py tests/test_key.py -k memory")


def test_it_has_the_rows_that_a_migration_inserts(project):
    project.call("shop new migration currencies")
    with migration_files(project)[-1].open("a") as migration:
        migration.write(
            "\n\ndef upgrade(create=upgrade):\n"
            "    create()\n"
            "    op.execute(\"INSERT INTO currencies VALUES ('EUR')\")\n"
        )
    project.write("tests/test_rows.py", TEST.format(table="currencies", rows=[("EUR",)]))
    assert "1 passed" in project.call("pytest tests/test_rows.py -k memory")
