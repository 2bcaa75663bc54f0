"""Sets up, backs up and restores a database with our deployment files and the manual's commands."""

import os
import re
import shutil
import subprocess
from pathlib import Path
from typing import Any
from unittest.mock import patch
from urllib.parse import quote

import psycopg
import yaml
from alembic.command import upgrade
from alembic.config import Config

from persistence.engine.database import Database
from persistence.schema.migrating import migrate
from tests.support import pages
from tests.support.project import ROOT, environment
from tools.postgresql import PostgreSQLCluster, postgresql_programs

USERS_SQL = ROOT / "deploy" / "postgresql" / "users.sql"
RESTORE_SCRIPT = ROOT / "deploy" / "postgresql" / "prepare-restore.sh"
PROJECT_COMPOSE = ROOT / "worker" / "tooling" / "scaffold" / "project" / "docker-compose.yml"
OWNER, WORKER, READER = "component_owner", "component_worker", "component_reader"
ADMIN = "administrator"
RESTORE_PAGE = "how-to/backup-and-restore.md"
EARLIER_REVISION = "c025"  # Later migrations add tables.

_DROP_DATABASES = """
    SELECT format('DROP DATABASE %I WITH (FORCE)', datname) FROM pg_database
    WHERE NOT datistemplate AND datname <> 'postgres'
"""
_DROP_ROLES = """
    SELECT 'DROP ROLE ' || oid::regrole FROM pg_roles WHERE rolname !~ '^(pg_|postgres$)'
    ORDER BY oid DESC
"""


class Installation:
    """A private PostgreSQL server on which a test creates the database `component`."""

    def __init__(self, cluster: PostgreSQLCluster, folder: Path) -> None:
        self._cluster = cluster
        self._folder = folder
        shutil.copy(RESTORE_SCRIPT, folder)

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

    def create_administrator(self) -> None:
        """Create the kind of user that a host gives to its customer."""
        self.execute("postgres", f"CREATE ROLE {ADMIN} LOGIN CREATEROLE CREATEDB", "postgres")

    def create_users(self, administrator: str = "postgres") -> None:
        self.shell(f"psql --dbname=postgres --file={USERS_SQL}", PGUSER=administrator)

    def create_users_of_a_project(self) -> None:
        script = yaml.safe_load(PROJECT_COMPOSE.read_text())["configs"]["database-users"]["content"]
        (self._folder / "users.sql").write_text(re.sub(r"\$\{\w+\}", "secret", script))
        self.shell("psql --username=postgres -v ON_ERROR_STOP=1 --file=users.sql")

    def migrate(self, user: str = OWNER, schema: str | None = None) -> None:
        migrate(Database(self.url(user), schema=schema))

    def migrate_as_an_earlier_release(self, schema: str = "") -> None:
        with patch.dict(os.environ, DATABASE_URL=self.url(OWNER), DATABASE_SCHEMA=schema):
            upgrade(Config(toml_file=str(ROOT / "pyproject.toml")), EARLIER_REVISION)

    def join_owner(self) -> None:
        """Make the administrator a member of the owner's role, as a restore requires."""
        self.execute(ADMIN, pages.example(RESTORE_PAGE, "join-owner"), "postgres")

    def back_up(self, user: str = OWNER, database: str = "component") -> None:
        script = pages.example(RESTORE_PAGE, "back-up-postgresql")
        self.shell(script, DATABASE=self._address(user, database))

    def restore(self, user: str = "postgres", database: str = "component") -> None:
        self.run_step("prepare-restore", user, database)
        self.run_step("restore-postgresql", user, database)

    def run_step(self, example: str, user: str, database: str = "component") -> None:
        """Run one listing of the restore."""
        script = pages.example(RESTORE_PAGE, example)
        self.shell(script, PGUSER=user, PGDATABASE="postgres", DATABASE_NAME=database)

    def remove(self) -> None:
        """Drop all databases and roles that a new server does not have."""
        for query in (_DROP_DATABASES, _DROP_ROLES):
            for (statement,) in self.execute("postgres", query, "postgres"):
                self.execute("postgres", statement, "postgres")

    def connect(self, user: str, database: str = "component") -> psycopg.Connection[Any]:
        return psycopg.connect(self._address(user, database), autocommit=True)

    def execute(self, user: str, statement: str, database: str = "component") -> list[Any]:
        with self.connect(user, database) as connection:
            cursor = connection.execute(statement.encode())
            return cursor.fetchall() if cursor.description else []

    def url(self, user: str, database: str = "component") -> str:
        return self._cluster.url(database).replace("postgres@", f"{user}@")

    def _address(self, user: str, database: str = "component") -> str:
        return self.url(quote(user), quote(database)).replace("+psycopg", "")
