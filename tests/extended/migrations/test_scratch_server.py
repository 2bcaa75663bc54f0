"""`new migration` changes nothing on the server that it compares on."""

import subprocess
import sys

import pytest
from sqlalchemy import make_url, text

from tests.support.postgresql import connect
from tests.support.project import ROOT, environment
from tests.support.shop import Shop
from tests.support.table_shop import TableShop
from tests.support.waiting import wait_for

pytestmark = pytest.mark.slow
NOTHING = "No migration is needed: the existing migrations match the classes.\n"
ON_POSTGRESQL = 'if op.get_context().dialect.name == "postgresql":'
ITEMS = 'sa.Table("items", metadata, sa.Column("id", sa.Integer, primary_key=True))\n'
SCRATCH = "SELECT datname FROM pg_database WHERE datname LIKE 'ddd_component_scratch_%'"


@pytest.fixture
def shop(new_shop, tmp_path, postgresql_database):
    shop = TableShop(new_shop, tmp_path, postgresql_database)
    shop.declare(ITEMS)
    shop.write_migration()
    shop.migrate()
    return shop


def query(shop, sql):
    with connect(shop.urls[0]) as connection:
        result = connection.execute(text(sql))
        return result.scalars().all() if result.returns_rows else None


def add_sql(shop, *statements):
    shop.write_by_hand(ON_POSTGRESQL, *(f"    op.execute({each!r})" for each in statements))


def test_migrations_that_commit_or_name_a_schema_change_only_the_copy(shop):
    query(shop, "CREATE EXTENSION citext")
    add_sql(
        shop,
        "INSERT INTO public.items DEFAULT VALUES",
        "CREATE SCHEMA reports",
        "CREATE EXTENSION pg_trgm",
        "CREATE TABLE reports.names (name citext, role text)",
        "UPDATE reports.names SET role = 'guest'",
        "COMMIT",
    )
    assert shop.new_migration() == NOTHING
    assert query(shop, "SELECT nextval('items_id_seq') + count(*) FROM items") == [1]
    assert query(shop, "SELECT to_regnamespace('reports')") == [None]
    shop.migrate()
    assert shop.new_migration() == NOTHING


@pytest.mark.parametrize(
    "statement",
    [
        "CREATE ROLE made_by_a_migration",
        "RESET ROLE; CREATE ROLE made_by_a_migration",
        "DO $$ BEGIN set local role none; CREATE ROLE made_by_a_migration; END $$",
        "ALTER DATABASE \"{name}\" SET work_mem = '77MB'",
        "ALTER ROLE SESSION_USER SET work_mem = '77MB'",
    ],
)
def test_a_migration_cannot_change_what_the_databases_share(shop, statement):
    add_sql(shop, statement.format(name=make_url(shop.urls[0]).database))
    said = shop.new_migration()
    assert "was not compared" in said
    assert "0003_by_hand.py" in said
    assert query(shop, "SELECT to_regrole('made_by_a_migration')") == [None]
    assert query(shop, "SHOW work_mem") != ["77MB"]


def test_a_migration_with_an_engine_of_its_own_does_not_change_the_database_again(shop):
    shop.write_by_hand(
        ON_POSTGRESQL,
        f"    with sa.create_engine({shop.urls[0]!r}).begin() as own:",
        '        own.execute(sa.text("INSERT INTO items DEFAULT VALUES"))',
    )
    shop.migrate()
    assert "it opens a connection of its own" in shop.new_migration()
    assert query(shop, "SELECT count(*) FROM items") == [1]


def test_a_user_needs_the_right_to_create_databases_and_no_more(shop):
    add_sql(shop, "SELECT 1")
    user = f"author_{make_url(shop.urls[0]).database}"[:60]
    query(shop, f"CREATE ROLE \"{user}\" LOGIN PASSWORD 'secret'")
    url = make_url(shop.urls[0]).set(username=user, password="secret")
    url = url.render_as_string(hide_password=False)
    assert "not compared" in (said := shop.new_migration(url))
    assert "permission denied to create database" in said
    query(shop, f'ALTER ROLE "{user}" CREATEDB')
    assert shop.new_migration(url) == NOTHING
    query(shop, f'DROP ROLE "{user}"')  # This fails if it still owns a database.


def test_the_database_of_a_killed_run_is_dropped_by_the_next(shop):
    add_sql(shop, "DROP TABLE public.items", "SELECT pg_sleep(60) AS killed_here")
    variables = environment(PYTHONPATH=Shop(shop.folder).path(ROOT), DATABASE_URL=shop.urls[0])
    command = [sys.executable, "-m", "shop", "new", "migration", "killed"]
    sleeping = "SELECT datname FROM pg_stat_activity WHERE query LIKE 'SELECT pg_sleep%killed_here'"
    with subprocess.Popen(command, env=variables, cwd=shop.folder) as process:
        try:
            wait_for(lambda: query(shop, sleeping), "the migration", 60)
            (left,) = query(shop, sleeping)
        finally:
            process.kill()
    assert left.startswith("ddd_component_scratch_")
    assert query(shop, "SELECT count(*) FROM items") == [0]

    shop.newest.unlink()
    add_sql(shop, "SELECT 1")
    assert shop.new_migration() == NOTHING
    assert left not in query(shop, SCRATCH)
