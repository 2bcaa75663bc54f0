"""Share SQLAlchemy's cache of compiled statements among the engines of all tests.

Each test has a new engine, which would compile the same statements again. In a run of 300 unit
tests that takes 21 CPU seconds, sharing cuts the time in `SQLCompiler` from 1.05 to 0.07 seconds.
"""

from typing import Any

import pytest
from sqlalchemy import Engine
from sqlalchemy.util import LRUCache

from persistence.engine.database import Database


class _SharedCache(LRUCache[Any, Any]):
    """A cache whose keys begin with the dialect's name, not with each engine's dialect object."""

    def get(self, key: Any, default: Any = None) -> Any:
        return super().get(_with_dialect_name(key), default)

    def __setitem__(self, key: Any, value: Any) -> None:
        super().__setitem__(_with_dialect_name(key), value)


def _with_dialect_name(key: tuple[Any, ...]) -> tuple[Any, ...]:
    dialect, *rest = key
    return dialect.name, *rest


_COMPILED = _SharedCache(1000)


def share_compiled(engine: Engine) -> None:
    engine.update_execution_options(compiled_cache=_COMPILED)


@pytest.fixture(autouse=True)
def shared_statements(monkeypatch: pytest.MonkeyPatch) -> None:
    """Share it also with each `Database` that a command, a console or `world` opens by itself."""
    initialise = Database.__init__

    def initialise_and_share(database: Database, *arguments: Any, **options: Any) -> None:
        initialise(database, *arguments, **options)
        if not database.schema:  # A compiled statement has the name of its schema.
            share_compiled(database.engine)

    monkeypatch.setattr(Database, "__init__", initialise_and_share)
