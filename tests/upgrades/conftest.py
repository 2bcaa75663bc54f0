"""Fixtures for tests that run this release and an earlier one on the same component."""

from collections.abc import Callable, Iterator
from functools import cache
from pathlib import Path

import pytest

from tests.support.system import System
from tests.upgrades.release import Release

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
def code_of(tmp_path_factory: pytest.TempPathFactory) -> Callable[[Release], Path]:
    """Return what checks out a release. Tests share the folder, and so its compiled files."""

    @cache
    def check_out(release: Release) -> Path:
        if not release.is_in_history:
            pytest.skip(f"{release.commit} is not in this clone")
        return release.check_out(tmp_path_factory.mktemp(release.commit))

    return check_out


@pytest.fixture
def old(release: Release, code_of: Callable[[Release], Path]) -> Path:
    """The folder of an earlier release's own code."""
    return code_of(release)
