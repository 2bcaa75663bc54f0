"""Fixtures for all tests of this folder."""

import pytest

from tests.support.shop import Shop


@pytest.fixture(scope="session")
def new_shop(tmp_path_factory: pytest.TempPathFactory) -> Shop:
    """A new project with the aggregate `order`. Tests work on copies."""
    return Shop.begin(tmp_path_factory.mktemp("new_shop"))
