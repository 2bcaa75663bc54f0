"""Re-export the repository backends of `worker.testing`, and open a database read-only."""

from persistence.engine.database import Database
from worker.testing.backends import TEST_COMPONENT_NAME, Backend, MemoryBackend, SQLBackend
from worker.testing.scenarios import Facade, aggregate_named

__all__ = [
    "TEST_COMPONENT_NAME",
    "Backend",
    "Facade",
    "MemoryBackend",
    "SQLBackend",
    "aggregate_named",
    "reading",
]


def reading(database: Database) -> Database:
    """Open the same database read-only. The caller must dispose of it."""
    return Database(database.url.render_as_string(hide_password=False), read_only=True)
