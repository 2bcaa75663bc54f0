"""The fixtures that give a test our databases.

They are registered before other plugins, so that they hide none of theirs, such as the `postgresql`
of pytest-postgresql. `fixtures.py` does the work.
"""

from pathlib import Path
from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:  # The plugin has not located our packages yet.
    from persistence.engine.database import Database


@pytest.fixture(scope="session")
def sqlite_template(_worker_sqlite_template: Path) -> Path:
    """The path of a migrated SQLite file, which is copied for each test."""
    return _worker_sqlite_template


@pytest.fixture
def sqlite(_worker_sqlite: "Database") -> "Database":
    """A migrated SQLite database for one test."""
    return _worker_sqlite


@pytest.fixture(scope="session")
def postgresql_template(_worker_postgresql_template: str) -> str:
    """The name of a migrated PostgreSQL database, which is copied for each test."""
    return _worker_postgresql_template


@pytest.fixture
def postgresql(_worker_postgresql: "Database") -> "Database":
    """A migrated PostgreSQL database for one test, on the server in `DATABASE_URL`."""
    return _worker_postgresql
