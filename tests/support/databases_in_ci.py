"""Choose on which databases CI runs a test. `make long` runs it on both in any case.

A module of logic that hardly depends on the database imports the fixture `sqlite_in_ci`, which
replaces `database` there. Its tests of what does depend on it have one of the marks.
"""

import pytest

from persistence.engine.database import Database


@pytest.fixture(
    name="database", params=["sqlite", pytest.param("postgresql", marks=pytest.mark.long)]
)
def sqlite_in_ci(request: pytest.FixtureRequest) -> Database:
    """A migrated database of this test's own: SQLite, and in `long` PostgreSQL."""
    return request.getfixturevalue(request.param)


both_in_ci = pytest.mark.parametrize("database", ["sqlite", "postgresql"], indirect=True)
postgresql_in_ci = pytest.mark.parametrize(
    "database", [pytest.param("sqlite", marks=pytest.mark.long), "postgresql"], indirect=True
)
