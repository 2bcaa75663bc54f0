"""PostgreSQL refuses an application's migration that drops the component's tables."""

import subprocess

import pytest
import sqlalchemy as sa
from alembic import command
from alembic.config import Config

from persistence.engine.database import Database
from persistence.schema.migrating import migrate
from persistence.tables import WORKER_TABLES
from tests.support import interpreter
from tests.support.postgresql import connect
from tests.support.project import environment
from tools.postgresql import postgresql_programs

VIEW = "alembic_versions_must_not_drop_the_tables_of_ddd_component"
TABLES = sorted({"alembic_version", *(table.name for table in WORKER_TABLES)})
APPLICATION_ENVIRONMENT = """
import sqlalchemy as sa
from alembic import context

engine = sa.create_engine(context.config.attributes["url"], poolclass=sa.NullPool)
with engine.begin() as connection:
    context.configure(
        connection=connection,
        target_metadata=sa.MetaData(),
        version_table="application_version",
        include_schemas=True,
    )
    context.run_migrations()
"""


@pytest.fixture
def url(postgresql_copies):
    return postgresql_copies().url


def assert_tables_are_kept(url):
    with connect(url) as connection:
        for table in TABLES:
            with pytest.raises(sa.exc.DBAPIError, match=VIEW):
                connection.exec_driver_sql(f"DROP TABLE {table}")


def alembic(url, *words):
    result = interpreter.run(["alembic", *words], environment(DATABASE_URL=url))
    assert result.returncode == 0, result.stderr
    return result.stdout


def run_program(url, name, *words, **options):
    address = url.replace("+psycopg", "")
    words = [f"{postgresql_programs()}/{name}", f"--dbname={address}", *words]
    return subprocess.run(words, check=True, stdout=subprocess.PIPE, **options).stdout


@pytest.mark.parametrize("schema", [None, "bookings"])
def test_the_generated_migration_of_an_application_fails(postgresql_database, tmp_path, schema):
    migrate(Database(postgresql_database, schema=schema))
    config = Config(tmp_path / "alembic.ini", attributes={"url": postgresql_database})
    command.init(config, str(tmp_path / "migrations"))
    (tmp_path / "migrations" / "env.py").write_text(APPLICATION_ENVIRONMENT)
    config = Config(tmp_path / "alembic.ini", attributes={"url": postgresql_database})
    command.revision(config, "next", autogenerate=True)

    with pytest.raises(sa.exc.DBAPIError, match=VIEW):
        command.upgrade(config, "head")
    with connect(postgresql_database) as connection:
        assert set(sa.inspect(connection).get_table_names(schema)) >= set(TABLES)


def test_no_table_can_be_dropped_but_each_can_be_altered_and_emptied(url):
    assert_tables_are_kept(url)
    with connect(url) as connection:
        connection.exec_driver_sql("ALTER TABLE inbox ALTER attempt TYPE bigint, DROP digest")
        connection.exec_driver_sql("ALTER TABLE outbox RENAME body TO content")
        connection.exec_driver_sql("TRUNCATE inbox, outbox, retries")
        connection.exec_driver_sql("DROP TABLE entities")  # A project's tables are its own affair.
        assert connection.exec_driver_sql(f"TABLE {VIEW}").all() == []


def test_a_downgrade_frees_the_tables_and_a_script_keeps_them_again(url):
    alembic(url, "downgrade", "c033")
    script = alembic(url, "upgrade", "c033:heads", "--sql")
    run_program(url, "psql", "--set=ON_ERROR_STOP=1", input=script.encode())
    assert_tables_are_kept(url)


def test_a_backup_can_be_restored_over_its_database(url):
    backup = run_program(url, "pg_dump", "--format=custom")
    run_program(url, "pg_restore", "--clean", "--single-transaction", input=backup)
    assert_tables_are_kept(url)


def test_a_web_role_gets_no_default_privilege_on_the_view(url):
    alembic(url, "downgrade", "c036")
    script = alembic(url, "upgrade", "c036:c037", "--sql")
    # Roles belong to the whole server, so this one is never committed.
    before = (
        "BEGIN; CREATE ROLE web_anon; ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO web_anon;"
    )
    after = f"SELECT has_table_privilege('web_anon', '{VIEW}', 'SELECT, TRIGGER'); ROLLBACK;"
    script = before + script.replace("BEGIN;", "").replace("COMMIT;", "") + after
    options = "--set=ON_ERROR_STOP=1", "--quiet", "--tuples-only"
    assert run_program(url, "psql", *options, input=script.encode()).split()[-1] == b"f"


def test_the_view_of_a_component_in_public_is_not_taken_for_an_applications(url, caplog):
    with Database(url, schema="beside_public") as database:
        migrate(database)
    assert "the application also has" in caplog.text
    assert VIEW not in caplog.text
