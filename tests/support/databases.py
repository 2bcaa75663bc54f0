"""Choose the database on which CI runs a test that hardly depends on its kind.

Its run on the other database is `long`. If that concerns most tests of a module, the module imports
the fixture `sqlite_by_default`, and marks the exceptions.
"""

import pytest

from persistence.engine.database import Database

_SQLITE = ["sqlite", pytest.param("postgresql", marks=pytest.mark.long)]
_POSTGRESQL = [pytest.param("sqlite", marks=pytest.mark.long), "postgresql"]

on_sqlite = pytest.mark.parametrize("database", _SQLITE, indirect=True)
on_postgresql = pytest.mark.parametrize("database", _POSTGRESQL, indirect=True)
on_both = pytest.mark.parametrize("database", ["sqlite", "postgresql"], indirect=True)
on_empty_sqlite = pytest.mark.parametrize("empty_database_url", _SQLITE, indirect=True)
on_empty_postgresql = pytest.mark.parametrize("empty_database_url", _POSTGRESQL, indirect=True)


@pytest.fixture(name="database", params=_SQLITE)
def sqlite_by_default(request: pytest.FixtureRequest) -> Database:
    """A migrated database of this test's own: SQLite, and in `long` PostgreSQL."""
    return request.getfixturevalue(request.param)
