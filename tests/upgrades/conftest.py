"""Fixtures for tests that run this release and the previous one on the same component."""

from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from tests.support.system import System
from tests.upgrades.release import PREVIOUS

# What was recorded grows old; nothing of it shall be forgotten for that.
KEPT = {"AGGREGATES": "worker.aggregates", "INBOX_RETENTION_DAYS": "36500", "RETRY_DELAYS": "0"}


@pytest.fixture
def make_bare_system(amqp_url: str, tmp_path: Path) -> Iterator[Callable[[str], System]]:
    """Return what makes a component that has declared nothing and migrated nothing yet."""
    systems = []

    def make(database_url: str) -> System:
        systems.append(System(amqp_url, database_url, tmp_path, **KEPT))
        return systems[-1]

    yield make
    for system in systems:
        system.close()


@pytest.fixture(scope="session")
def old(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The folder of the previous release's code. Tests share it, and so its compiled files."""
    if not PREVIOUS.is_in_history:
        pytest.skip(f"{PREVIOUS.commit} is not in this clone")
    return PREVIOUS.check_out(tmp_path_factory.mktemp(PREVIOUS.commit))
