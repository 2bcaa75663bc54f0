"""Treat the tables of the samples as a project's own."""

import pytest


@pytest.fixture(autouse=True)
def samples_have_own_tables(monkeypatch: pytest.MonkeyPatch) -> None:
    """Write the samples' tables as a project's. They are foreign only to spare a migration."""
    for module in ("identity_map", "objects_map"):
        monkeypatch.setattr(f"persistence.aggregates.{module}.has_foreign_table", lambda _: False)
