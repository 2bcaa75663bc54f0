"""The database users of our deployment files keep their documented privileges, and get no more."""

import os
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import psycopg
import pytest
import yaml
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
MASK_AN_ENTRY = "SELECT audit_masked(1, '\"[forgotten]\"')"


class Installation:
    """A private PostgreSQL server on which a test creates the database `component`."""

    def __init__(self, cluster: PostgreSQLCluster, folder: Path) -> None:
        self._cluster = cluster
        self._folder = folder

    def shell(self, command: str) -> None:
        """Run a command with PostgreSQL's client programs and the variables of the docs."""
        passwords = "DATABASE_OWNER_PASSWORD", "DATABASE_PASSWORD", "DATABASE_READER_PASSWORD"
        variables = environment(
            PATH=f"{postgresql_programs()}:{os.environ['PATH']}",
            PGHOST="127.0.0.1",
            PGPORT=str(self._cluster.port),
            DATABASE=self._url(OWNER).replace("+psycopg", ""),
            **dict.fromkeys(passwords, "secret"),
        )
        subprocess.run(command, shell=True, cwd=self._folder, env=variables, check=True)

    def create_users(self, administrator: str = "postgres") -> None:
        self.shell(f"psql --username={administrator} --dbname=postgres --file={USERS_SQL}")

    def create_users_of_a_project(self) -> None:
        script = yaml.safe_load(PROJECT_COMPOSE.read_text())["configs"]["database-users"]["content"]
        (self._folder / "users.sql").write_text(re.sub(r"\$\{\w+\}", "secret", script))
        self.shell("psql --username=postgres -v ON_ERROR_STOP=1 --file=users.sql")

    def migrate(self, user: str = OWNER, schema: str | None = None) -> None:
        migrate(Database(self._url(user), schema=schema))

    def execute(self, user: str, statement: str, database: str = "component") -> list[Any]:
        address = self._url(user, database).replace("+psycopg", "")
        with psycopg.connect(address, autocommit=True) as connection:
            cursor = connection.execute(statement.encode())
            return cursor.fetchall() if cursor.description else []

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
    result.execute("postgres", "DROP DATABASE IF EXISTS component WITH (FORCE)", "postgres")
    roles = f"{OWNER}, {WORKER}, {READER}, administrator"
    result.execute("postgres", f"DROP ROLE IF EXISTS {roles}", "postgres")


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


@pytest.mark.parametrize("options", ["", "--no-acl"])
def test_migrate_resets_the_privileges_after_the_documented_restore(
    installation: Installation, options: str
) -> None:
    installation.create_users()
    installation.migrate()
    page = "how-to/backup-and-restore.md"
    restore = pages.example(page, "restore-postgresql").strip()
    installation.shell(pages.example(page, "back-up-postgresql"))
    installation.shell(f"{restore} {options}")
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


def test_the_worker_of_a_project_cannot_create_temporary_tables(installation: Installation) -> None:
    installation.create_users_of_a_project()
    with pytest.raises(InsufficientPrivilege):
        installation.execute(WORKER, "CREATE TEMPORARY TABLE more (id int)")
