"""The two kinds of storage on which test scenarios run: memory, and a SQL database."""

from collections import defaultdict
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from typing import Any, NoReturn
from unittest.mock import patch

import pytest

from domain import Repository, Views
from domain.exceptions import DomainError
from domain.follow_ups import FollowUp
from persistence.engine.database import Database
from persistence.engine.errors import SavepointsRequired
from persistence.unit_of_work import UnitOfWork
from worker.definition.aggregate import Aggregate
from worker.settings import Settings, read_settings
from worker.testing.memory import DTOsByAggregateType, InMemoryViewReader, MemoryRepository

TEST_COMPONENT_NAME = "tests"  # the name of the component in tests


def read_test_settings() -> Settings:
    """Read the settings from the environment, and replace the component's name by `tests`."""
    return replace(read_settings(), component_name=TEST_COMPONENT_NAME)


class NothingChanged(Exception):
    """Undoes the side effects of a handler that has returned `unchanged()`, as a rejection does."""


class _TestSkippingUnitOfWork:
    """Replaces the unit of work in memory, and skips any test that uses it."""

    def __getattr__(self, name: str) -> NoReturn:
        pytest.skip("This test needs SQL, so it runs only on the databases.")


class MemoryBackend:
    """Stores the aggregates of a scenario in memory."""

    def __init__(self) -> None:
        self.unit_of_work: Any = _TestSkippingUnitOfWork()
        self._committed: DTOsByAggregateType = defaultdict(dict)
        self._repositories: dict[str, MemoryRepository] = {}
        self._follow_ups: list[FollowUp] = []

    def scheduled_follow_ups(self) -> list[FollowUp]:
        """Return the follow-ups that the current command has scheduled, in order."""
        return self._follow_ups

    def has_saved_events(self) -> bool:
        """Tell whether the current command has saved or removed an aggregate."""
        return any(repository.saved for repository in self._repositories.values())

    def views(self, kind: Aggregate) -> Views[Any]:
        """Return a reader of read-only views of the committed aggregates of one type."""
        return InMemoryViewReader(kind.view, kind.name, self._committed)

    @contextmanager
    def transaction(self, kind: Aggregate) -> Iterator[Repository[Any]]:
        """Provide a repository for one command, and commit its changes unless the block raises."""
        repositories = self._repositories = {}
        self._follow_ups = []

        def get_repository(kind: Aggregate, unit_of_work: object) -> MemoryRepository:
            if kind.name not in repositories:
                dtos = dict(self._committed[kind.name])
                repositories[kind.name] = MemoryRepository(
                    kind.aggregate,
                    kind.name,
                    dtos,
                    follow_ups=self._follow_ups,
                    id_type=kind.id_type,
                )
            return repositories[kind.name]

        # A `dependencies` function gets the repositories of other aggregates by this method.
        with patch.object(Aggregate, "repository", get_repository):
            yield get_repository(kind, None)
        for name, repository in repositories.items():
            self._committed[name] = repository.dtos


class SQLBackend:
    """Stores the aggregates of a scenario in a database. Queries use the read-only `reader`."""

    def __init__(self, database: Database, reader: Database) -> None:
        self._database = database
        self._reader = reader

    def scheduled_follow_ups(self) -> list[FollowUp]:
        """Return the follow-ups that the current command has scheduled, in order."""
        return list(self.unit_of_work.follow_ups)

    def has_saved_events(self) -> bool:
        """Tell whether the current command has saved or removed an aggregate."""
        return bool(self.unit_of_work.saved_events())

    def views(self, kind: Aggregate) -> Views[Any]:
        """Return a reader of read-only views of the committed aggregates of one type."""
        return kind.views(self._reader)

    @contextmanager
    def transaction(self, kind: Aggregate) -> Iterator[Repository[Any]]:
        """Provide a repository for one command, and commit its changes unless the block raises."""
        with UnitOfWork(self._database, TEST_COMPONENT_NAME) as unit_of_work:
            self.unit_of_work: Any = unit_of_work
            repository = kind.repository(unit_of_work)
            try:
                with unit_of_work.command():
                    yield repository
            except (DomainError, NothingChanged):
                # As in a batch, the command is undone, and the transaction still commits.
                unit_of_work.commit()
                raise
            except SavepointsRequired as error:
                # The command is alone in its transaction, so the rollback undoes its SQL.
                cause = error.__cause__
                if isinstance(cause, DomainError | NothingChanged):
                    raise cause from None
                raise
            unit_of_work.commit()


Backend = MemoryBackend | SQLBackend
