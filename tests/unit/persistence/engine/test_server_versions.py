"""Servers that are too old are refused at the start."""

import pytest

from persistence.engine.database_checks import check_database_is_supported
from persistence.engine.errors import UnsuitableDatabase
from tests.support.component import ping

OLD = {
    "postgresql": ((13, 23), "PostgreSQL 13.23 is too old: 14 is the least. Upgrade it."),
    "sqlite": (
        (3, 34, 1),
        "SQLite 3.34.1 is too old: 3.35 is the least. Use a Python that has a newer one.",
    ),
}


def test_a_version_that_lacks_what_we_need_is_refused_in_a_sentence(database, monkeypatch):
    ping(database)  # it is asked once, with the first connection
    dialect = database.engine.dialect
    version, said = OLD[dialect.name]
    monkeypatch.setattr(dialect, "server_version_info", version)
    with pytest.raises(UnsuitableDatabase) as error:
        check_database_is_supported(database)
    assert str(error.value) == said


def test_the_least_version_is_taken(database, monkeypatch):
    ping(database)
    dialect = database.engine.dialect
    least = {"postgresql": (14, 0), "sqlite": (3, 35, 0)}[dialect.name]
    monkeypatch.setattr(dialect, "server_version_info", least)
    check_database_is_supported(database)
