"""The databases on which test scenarios run, and the settings of a test."""

import logging
import shutil
import weakref
from collections.abc import Iterable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager
from dataclasses import replace
from functools import cache
from pathlib import Path
from tempfile import mkdtemp
from typing import Any
from unittest.mock import patch

import pytest

from domain import Repository, Views
from persistence.application import MetaData
from persistence.batches.batch import Batch
from persistence.engine.database import Database
from persistence.engine.sessions import PostgresConnection, SQLiteConnection
from persistence.mapping import Mapping
from persistence.schema.without_migrations import (
    WORLD_DATABASE_ADVICE,
    create_foreign_tables,
    create_missing_tables,
    create_sqlite_file,
    turn_off_fsync,
    why_sqlite_is_unfit,
)
from persistence.unit_of_work import UnitOfWork
from worker.composition import import_definition
from worker.definition.aggregate import Aggregate
from worker.settings import Settings, read_settings

log = logging.getLogger(__name__)

TEST_COMPONENT_NAME = "tests"  # the name of the component in tests

_ALLOW_IDLE_TRANSACTIONS = (
    "SELECT set_config('idle_in_transaction_session_timeout', '0', %(is_local)s)"
)


class PausableDatabase(Database):
    """A test's database, whose transactions survive a handler that is stopped in a debugger."""

    def open_session(self) -> PostgresConnection | SQLiteConnection:
        session = super().open_session()
        if isinstance(session, PostgresConnection):
            session.configure(_ALLOW_IDLE_TRANSACTIONS)
        return session


def read_test_settings(database: Database | None = None) -> Settings:
    """Read the settings from the environment, but with the name `tests` and a test's database."""
    settings = replace(read_settings(), component_name=TEST_COMPONENT_NAME)
    if database is None:
        return settings
    url = _url_of(database)
    return replace(
        settings, database_url=url, read_database_url=url, database_schema=database.schema
    )


def reading_settings_once() -> AbstractContextManager[object]:
    """Save the time of reading the settings again, in a block that sets no variable."""
    return patch(f"{__name__}.read_settings", cache(read_settings))


def open_reader(database: Database) -> Database:
    """Open a test's database once more, as the queries of a task do. The caller closes it."""
    url = _url_of(database)
    return PausableDatabase(url, read_only=True, refuses_writes=True, schema=database.schema)


class NeedsPostgreSQL(pytest.skip.Exception):  # type: ignore[misc,name-defined]  # pytest sets the attribute
    """Skips a run on SQLite. The plugin fails it instead if no other run takes its place."""

    def __init__(self, reason: str, is_named: bool) -> None:
        super().__init__(reason)
        self.is_named = is_named


def is_postgresql_named() -> bool:
    """Tell whether `DATABASE_URL` names a server on which tests can create their databases."""
    return not read_settings().database_url.startswith("sqlite")


def require_sqlite_fits(
    mappings: Sequence[Mapping], service_metadata: Sequence[MetaData] = ()
) -> None:
    """Raise `NeedsPostgreSQL` if the component has foreign tables that need PostgreSQL."""
    if reason := why_sqlite_is_unfit(mappings, service_metadata):
        raise NeedsPostgreSQL(reason, is_postgresql_named())


def log_omissions(omissions: list[str]) -> None:
    """Log the parts missing from a test's database. pytest shows the log if the test fails."""
    if omissions:
        log.warning("%s", "\n".join([*omissions, WORLD_DATABASE_ADVICE]))


def _url_of(database: Database) -> str:
    return database.url.render_as_string(hide_password=False)


class Backend:
    """The database of one scenario."""

    _database: Database
    _reader: Database

    @property
    def database(self) -> Database:
        """The database that commands change."""
        return self._database

    @property
    def reader(self) -> Database:
        """The same database, opened for queries."""
        return self._reader

    def prepare(self, aggregates: Iterable[Aggregate]) -> None:
        """Create the tables of these aggregates, unless that is left to migrations."""

    def views(self, kind: Aggregate) -> Views[Any]:
        """Return a reader of read-only views of the committed aggregates of one type."""
        self.prepare([kind])
        return kind.views(self.reader)

    @contextmanager
    def transaction(self, kind: Aggregate) -> Iterator[Repository[Any]]:
        """Provide a repository, and commit its changes unless the block raises."""
        self.prepare([kind])
        with Batch(self.database, TEST_COMPONENT_NAME) as batch:
            batch.segment.bypass.forbid()  # The block cannot be repeated.
            repository = kind.repository(UnitOfWork(batch))
            with batch.segment.command():
                yield repository
            batch.commit()


class SQLBackend(Backend):
    """A migrated database, and the same one opened for queries. The caller closes both."""

    def __init__(self, database: Database, reader: Database) -> None:
        self._database = database
        self._reader = reader


class MemoryBackend(Backend):
    """A temporary SQLite database whose tables are made from the classes, at its first use."""

    def __init__(self) -> None:
        folder = mkdtemp(prefix="scenario-")
        self._path = Path(folder, "component.db")
        self._database = Database(f"sqlite:///{self._path}")
        turn_off_fsync(self._database)
        self._reader = open_reader(self._database)
        self._prepared_mappings: list[Mapping] = []
        self.close = weakref.finalize(self, _delete, folder, self._database, self._reader)

    @property
    def database(self) -> Database:
        self._create_file()
        return self._database

    @property
    def reader(self) -> Database:
        self._create_file()
        return self._reader

    def prepare(self, aggregates: Iterable[Aggregate]) -> None:
        new = [each.mapping for each in aggregates if each.mapping not in self._prepared_mappings]
        if not new:
            return
        require_sqlite_fits(new)
        create_missing_tables(self.database, new)
        self._prepared_mappings += new

    def _create_file(self) -> None:
        if not self._path.exists():
            definition = import_definition()
            require_sqlite_fits((), definition.service_metadata)
            create_sqlite_file(self._path)
            log_omissions(create_foreign_tables(self._database, (), definition.service_metadata))
            self.prepare(definition.aggregates)


def _delete(folder: str, *databases: Database) -> None:
    for database in databases:
        database.dispose()
    shutil.rmtree(folder)
