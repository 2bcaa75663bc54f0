"""Fixtures for the tests of this folder."""

import pytest

from tests.extended.callbacks import hurried
from tests.support.banks import bank_of
from tools.rabbitmq import private_rabbitmq


@pytest.fixture
def bank(system):
    """The old wallet, with its queues."""
    with bank_of(system, module=hurried.__name__) as bank:
        bank.declare()
        yield bank


@pytest.fixture(scope="package")
def node():
    """A broker that a test may restart."""
    with private_rabbitmq() as node:
        yield node
