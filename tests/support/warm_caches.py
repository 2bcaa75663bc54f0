"""Let the commands and consoles in a test's process reuse what earlier ones have compiled."""

from typing import Any

import pytest

from persistence.engine.database import Database
from persistence.schema import history, migrating
from tests.support.statement_cache import share_compiled

_OWN_HISTORY = history.MigrationHistory()  # It reads the files of the migrations only once.


@pytest.fixture(autouse=True)
def warm_caches(monkeypatch: pytest.MonkeyPatch) -> None:
    """Share the compiled statements and the component's migrations among all new `Database`s."""
    initialise = Database.__init__

    def initialise_and_share(database: Database, *arguments: Any, **options: Any) -> None:
        initialise(database, *arguments, **options)
        if not database.schema:  # A compiled statement has the name of its schema.
            share_compiled(database.engine)

    monkeypatch.setattr(Database, "__init__", initialise_and_share)
    monkeypatch.setattr(migrating, "histories", lambda: [_OWN_HISTORY, *history.histories()[1:]])
