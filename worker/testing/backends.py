"""Part of `worker.testing.fixtures`."""

from collections import defaultdict
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from typing import Any, NoReturn
from unittest.mock import patch

import pytest

from domain.exceptions import DomainError
from domain.handling import Repository, Views
from persistence.engine.database import Database
from persistence.unit_of_work import UnitOfWork
from worker.component import Aggregate
from worker.settings import Settings, read_settings
from worker.testing.memory import Kept, MemoryRepository, MemoryViews

COMPONENT = "tests"


def settings() -> Settings:
    """Return the settings of the environment, with the team's own, for a component of tests."""
    return replace(read_settings(), component_name=COMPONENT)


class _NoSQL:
    def __getattr__(self, name: str) -> NoReturn:
        pytest.skip("This needs SQL: it is tried on the databases.")


class MemoryBackend:
    """Where the aggregates of a scenario are kept."""

    def __init__(self) -> None:
        self.unit_of_work: Any = _NoSQL()
        self._kept: Kept = defaultdict(dict)

    def views(self, kind: Aggregate) -> Views[Any]:
        return MemoryViews(kind.view, kind.name, self._kept)

    @contextmanager
    def transaction(self, kind: Aggregate) -> Iterator[Repository[Any]]:
        """Give a repository for one command; a block that is left by an exception keeps nothing."""
        used: dict[str, MemoryRepository] = {}

        def repository(kind: Aggregate, _: object) -> MemoryRepository:
            new = MemoryRepository(kind.aggregate, kind.name, dict(self._kept[kind.name]))
            return used.setdefault(kind.name, new)

        # `dependencies` ask an aggregate's entry for its repository.
        with patch.object(Aggregate, "repository", repository):
            yield repository(kind, None)
        self._kept.update({name: repository.dtos for name, repository in used.items()})


class SQLBackend:
    """The same in a database. `reader`: the same database, as the query side sees it."""

    def __init__(self, database: Database, reader: Database) -> None:
        self._database, self._reader = database, reader

    def views(self, kind: Aggregate) -> Views[Any]:
        return kind.views(self._reader)

    @contextmanager
    def transaction(self, kind: Aggregate) -> Iterator[Repository[Any]]:
        with UnitOfWork(self._database, COMPONENT) as unit:
            self.unit_of_work: Any = unit
            repository = kind.repository(unit)
            try:
                with unit.command():
                    yield repository
            except DomainError:  # as in a batch: its command is undone, and the rest is committed
                unit.commit()
                raise
            unit.commit()


Backend = MemoryBackend | SQLBackend
