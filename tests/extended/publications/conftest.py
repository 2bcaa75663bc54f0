"""Fixtures for all tests of this folder."""

import pytest

from tests.support.publications import bus_of


@pytest.fixture
def bus(system):
    with bus_of(system) as bus:
        yield bus
