"""Marks for tests that begin with an empty database, and that hardly depend on its kind."""

import pytest


def _in_ci(kind: str, other: str) -> pytest.MarkDecorator:
    kinds = [kind, pytest.param(other, marks=pytest.mark.long)]
    return pytest.mark.parametrize("empty_database_url", kinds, indirect=True)


empty_sqlite_in_ci = _in_ci("sqlite", other="postgresql")
empty_postgresql_in_ci = _in_ci("postgresql", other="sqlite")
