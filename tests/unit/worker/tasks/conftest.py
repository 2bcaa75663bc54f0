import pytest

from tests.unit.worker.tasks.harness import TaskHarness


@pytest.fixture
def harness(database):
    return TaskHarness(database)
