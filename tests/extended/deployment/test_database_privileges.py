"""The database users of our deployment files keep their documented privileges, and get no more."""

import os
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest.mock import patch

import psycopg
import pytest
import yaml
from alembic.command import upgrade
from alembic.config import Config
from psycopg.errors import InsufficientPrivilege

from persistence.engine.database import Database
from persistence.schema.migrating import migrate
from tests.support import pages
from tests.support.application import APPLICATION_TABLES, PUBLIC_STRUCTURE
from tests.support.project import ROOT, environment
from tools.postgresql import PostgreSQLCluster, postgresql_programs
from tools.servers import install_programs, server_folder

pytestmark = pytest.mark.server

USERS_SQL = ROOT / "deploy" / "postgresql" / "users.sql"
PROJECT_COMPOSE = ROOT / "worker" / "tooling" / "scaffold" / "project" / "docker-compose.yml"
OWNER, WORKER, READER = "component_owner", "component_worker", "component_reader"
RESTORE_PAGE = "how-to/backup-and-restore.md"
EARLIER_REVISION = "c025"  # Later migrations add tables.
MASK_AN_ENTRY = "SELECT audit_masked(1, '\"[forgotten]\"')"


class Installation:
    """A private PostgreSQL server on which a test creates the database `component`."""

    def __init__(self, cluster: PostgreSQLCluster, folder: Path) -> None:
        self._cluster = cluster
        self._folder = folder

    def shell(self, command: str, **variables: str) -> None:
        """Run a command with PostgreSQL's client programs and the variables of the docs."""
        passwords = "DATABASE_OWNER_PASSWORD", "DATABASE_PASSWORD", "DATABASE_READER_PASSWORD"
        given = environment(
            PATH=f"{postgresql_programs()}:{os.environ['PATH']}",
            PGHOST="127.0.0.1",
            PGPORT=str(self._cluster.port),
            **variables,
            **dict.fromkeys(passwords, "secret"),
        )
        subprocess.run(command, shell=True, cwd=self._folder, env=given, check=True)

    def create_users(self, administrator: str = "postgres") -> None:
        self.shell(f"psql --username={administrator} --dbname=postgres --file={USERS_SQL}")

    def create_users_of_a_project(self) -> None:
        script = yaml.safe_load(PROJECT_COMPOSE.read_text())["configs"]["database-users"]["content"]
        (self._folder / "users.sql").write_text(re.sub(r"\$\{\w+\}", "secret", script))
        self.shell("psql --username=postgres -v ON_ERROR_STOP=1 --file=users.sql")

    def migrate(self, user: str = OWNER, schema: str | None = None) -> None:
        migrate(Database(self._url(user), schema=schema))

    def migrate_as_an_earlier_release(self, schema: str = "") -> None:
        with patch.dict(os.environ, DATABASE_URL=self._url(OWNER), DATABASE_SCHEMA=schema):
            upgrade(Config(toml_file=str(ROOT / "pyproject.toml")), EARLIER_REVISION)

    def back_up(self, user: str = OWNER) -> None:
        self.shell(pages.example(RESTORE_PAGE, "back-up-postgresql"), DATABASE=self._address(user))

    def restore(self, user: str = "postgres") -> None:
        script = pages.example(RESTORE_PAGE, "restore-postgresql")
        self.shell(script, SERVER=self._address(user, "postgres"), DATABASE_NAME="component")

    def remove(self) -> None:
        for database in ("component", "component_old"):
            self.execute("postgres", f"DROP DATABASE IF EXISTS {database} WITH (FORCE)", "postgres")
        roles = f"{OWNER}, {WORKER}, {READER}, administrator"
        self.execute("postgres", f"DROP ROLE IF EXISTS {roles}", "postgres")

    def connect(self, user: str, database: str = "component") -> psycopg.Connection[Any]:
        return psycopg.connect(self._address(user, database), autocommit=True)

    def execute(self, user: str, statement: str, database: str = "component") -> list[Any]:
        with self.connect(user, database) as connection:
            cursor = connection.execute(statement.encode())
            return cursor.fetchall() if cursor.description else []

    def _address(self, user: str, database: str = "component") -> str:
        return self._url(user, database).replace("+psycopg", "")

    def _url(self, user: str, database: str = "component") -> str:
        return self._cluster.url(database).replace("postgres@", f"{user}@")


@pytest.fixture(scope="module")
def cluster() -> Iterator[PostgreSQLCluster]:
    install_programs()
    with server_folder("privileges") as folder:
        server = PostgreSQLCluster(folder, settings={"fsync": "off"})
        server.start()
        try:
            yield server
        finally:
            server.kill()


@pytest.fixture
def installation(cluster: PostgreSQLCluster, tmp_path: Path) -> Iterator[Installation]:
    result = Installation(cluster, tmp_path)
    yield result
    result.remove()


def assert_documented_privileges(installation: Installation) -> None:
    installation.execute(WORKER, f"DELETE FROM inbox; {MASK_AN_ENTRY}")
    installation.execute(READER, "SELECT * FROM audit")
    for user, statement in [
        (WORKER, "UPDATE audit SET action = '[forgotten]'"),
        (WORKER, "DELETE FROM audit"),
        (WORKER, "UPDATE alembic_version SET version_num = version_num"),
        (WORKER, "CREATE TABLE more (id int)"),
        (WORKER, "CREATE TEMPORARY TABLE more (id int)"),
        (READER, "CREATE TEMPORARY TABLE more (id int)"),
        (READER, MASK_AN_ENTRY),
    ]:
        with pytest.raises(InsufficientPrivilege):
            installation.execute(user, statement)


@pytest.mark.parametrize("inheritance", ["INHERIT", "NOINHERIT"])
def test_the_users_are_created_without_a_superuser(
    installation: Installation, inheritance: str
) -> None:
    create = f"CREATE ROLE administrator LOGIN CREATEROLE CREATEDB {inheritance}"
    installation.execute("postgres", create, "postgres")
    installation.create_users("administrator")
    installation.migrate()
    assert_documented_privileges(installation)
    with pytest.raises(InsufficientPrivilege):
        installation.execute("administrator", f"SET ROLE {OWNER}", "postgres")


def test_migrate_takes_back_privileges_that_were_granted_on_all_tables(
    installation: Installation,
) -> None:
    installation.create_users()
    installation.migrate()
    installation.execute(OWNER, f"GRANT UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO {WORKER}")
    may_delete = "SELECT has_table_privilege('audit', 'DELETE')"
    assert installation.execute(WORKER, may_delete) == [(True,)]

    installation.migrate(WORKER)  # succeeds, although only the owner can change privileges
    assert installation.execute(WORKER, may_delete) == [(True,)]
    installation.migrate()
    assert_documented_privileges(installation)


def test_the_users_are_created_if_the_schema_belongs_to_the_administrator(
    installation: Installation, tmp_path: Path
) -> None:
    """This is the case on PostgreSQL 14."""
    connect = 'TEMPLATE template0;\n    \\connect :"database"\n'
    before, after = USERS_SQL.read_text().split(connect)
    script = f"{before}{connect}ALTER SCHEMA public OWNER TO postgres;\n{after}"
    (tmp_path / "users.sql").write_text(script)
    installation.shell("psql --username=postgres --file=users.sql")
    installation.migrate()
    assert_documented_privileges(installation)


@pytest.mark.parametrize("connected_to", ["component", "postgres"])
def test_the_users_join_the_database_of_an_application(
    installation: Installation, connected_to: str
) -> None:
    create = "CREATE ROLE administrator LOGIN CREATEROLE CREATEDB"
    installation.execute("postgres", create, "postgres")
    installation.execute("administrator", "CREATE DATABASE component", "postgres")
    installation.execute("administrator", APPLICATION_TABLES)
    before = installation.execute("postgres", PUBLIC_STRUCTURE)

    psql = f"psql --username=administrator --dbname={connected_to} --file={USERS_SQL}"
    installation.shell(f"DATABASE_SCHEMA=Guest-1 {psql}")
    installation.migrate(schema="Guest-1")

    assert installation.execute("postgres", PUBLIC_STRUCTURE) == before
    enter = 'SET search_path = "Guest-1"'
    installation.execute(WORKER, f"{enter}; DELETE FROM inbox; {MASK_AN_ENTRY}")
    installation.execute(READER, f"{enter}; SELECT * FROM audit")
    for user, statement in [
        (WORKER, f"{enter}; DELETE FROM audit"),
        (WORKER, f"{enter}; DELETE FROM alembic_version"),
        (WORKER, f"{enter}; CREATE TABLE more (id int)"),
        (READER, f"{enter}; DELETE FROM inbox"),
        (WORKER, "SELECT * FROM public.audit"),
        (OWNER, "SELECT * FROM public.audit"),
    ]:
        with pytest.raises(InsufficientPrivilege):
            installation.execute(user, statement)


def test_the_users_get_a_schema_in_a_new_database(installation: Installation) -> None:
    installation.shell(f"DATABASE_SCHEMA=guest psql --username=postgres --file={USERS_SQL}")
    installation.migrate(schema="guest")
    assert installation.execute(WORKER, "SELECT count(*) FROM guest.inbox") == [(0,)]


def test_the_worker_of_a_project_may_use_the_schema_that_migrate_creates(
    installation: Installation,
) -> None:
    installation.create_users_of_a_project()
    installation.migrate(schema="guest")
    assert installation.execute(WORKER, "SELECT count(*) FROM guest.inbox") == [(0,)]


def test_the_worker_of_a_project_cannot_create_temporary_tables(installation: Installation) -> None:
    installation.create_users_of_a_project()
    with pytest.raises(InsufficientPrivilege):
        installation.execute(WORKER, "CREATE TEMPORARY TABLE more (id int)")


@pytest.mark.parametrize("place", ["same server", "new server", "without a superuser"])
def test_a_backup_from_before_a_migration_is_restored_with_its_privileges(
    installation: Installation, place: str
) -> None:
    installation.create_users()
    installation.migrate_as_an_earlier_release()
    installation.execute(OWNER, "CREATE TABLE numbers AS SELECT 1")
    installation.back_up()
    installation.migrate()
    installation.execute(WORKER, "DELETE FROM numbers")

    user = "postgres"
    if place == "new server":
        installation.remove()
        installation.create_users()
    if place == "without a superuser":
        user = "administrator"
        create = f"CREATE ROLE {user} LOGIN CREATEDB IN ROLE {OWNER}"
        installation.execute("postgres", create, "postgres")
    installation.restore(user)

    assert installation.execute(READER, "SELECT * FROM alembic_version") == [(EARLIER_REVISION,)]
    installation.migrate()
    assert installation.execute(READER, "SELECT * FROM numbers") == [(1,)]
    installation.execute(WORKER, "DELETE FROM task_pauses")
    assert_documented_privileges(installation)


def test_a_backup_from_before_a_migration_is_restored_with_the_tables_of_an_application(
    installation: Installation,
) -> None:
    create = "CREATE ROLE administrator LOGIN CREATEROLE CREATEDB"
    installation.execute("postgres", create, "postgres")
    installation.execute("administrator", "CREATE DATABASE component", "postgres")
    installation.execute("administrator", APPLICATION_TABLES)
    installation.execute("administrator", "ALTER DATABASE component SET TimeZone = 'Asia/Tokyo'")
    psql = f"psql --username=administrator --dbname=component --file={USERS_SQL}"
    installation.shell(f"DATABASE_SCHEMA=Guest-1 {psql}")
    installation.migrate_as_an_earlier_release("Guest-1")
    installation.execute("administrator", f"GRANT {OWNER} TO CURRENT_USER")
    before = installation.execute("postgres", PUBLIC_STRUCTURE)
    installation.back_up("administrator")
    installation.migrate(schema="Guest-1")
    installation.execute("administrator", "DELETE FROM inbox; CREATE TABLE later (id int)")

    installation.restore("administrator")
    installation.migrate(schema="Guest-1")

    assert installation.execute("postgres", PUBLIC_STRUCTURE) == before
    assert installation.execute("administrator", "SELECT subject FROM inbox") == [("for Annabel",)]
    assert installation.execute("administrator", "SHOW TimeZone") == [("Asia/Tokyo",)]
    installation.execute(WORKER, 'DELETE FROM "Guest-1".inbox; DELETE FROM "Guest-1".task_pauses')
    for statement in ('DELETE FROM "Guest-1".audit', "SELECT * FROM public.audit"):
        with pytest.raises(InsufficientPrivilege):
            installation.execute(WORKER, statement)


def test_a_backup_from_before_a_migration_is_restored_in_the_container_of_a_project(
    installation: Installation,
) -> None:
    def run_as_in_container(example: str) -> None:
        script = pages.example(RESTORE_PAGE, example)
        installation.shell(script.replace("docker compose exec -T database ", ""))

    installation.create_users_of_a_project()
    installation.migrate_as_an_earlier_release()
    run_as_in_container("back-up-compose")
    installation.migrate()
    run_as_in_container("restore-compose")
    assert installation.execute(WORKER, "SELECT * FROM alembic_version") == [(EARLIER_REVISION,)]
    installation.migrate()
    installation.execute(WORKER, "DELETE FROM inbox; DELETE FROM task_pauses")


@pytest.mark.long
def test_a_restore_changes_nothing_while_the_database_is_in_use(installation: Installation) -> None:
    installation.create_users()
    installation.execute(OWNER, "CREATE TABLE numbers AS SELECT 1")
    installation.back_up()
    with installation.connect(WORKER) as session:
        session.execute("DELETE FROM numbers")
        with pytest.raises(subprocess.CalledProcessError):
            installation.restore()
        assert session.execute("SELECT * FROM numbers").fetchall() == []
