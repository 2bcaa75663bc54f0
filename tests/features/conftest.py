"""What our scenarios have in the place of `worker.testing`'s fixtures; the steps are its own."""

from datetime import timedelta
from typing import NoReturn

import pytest

from tests.sample.things import THING
from tests.support.fixtures import make_system
from tests.support.statement_cache import shared_statements
from tests.support.system import System
from tests.support.wire import WireWithServers
from worker import Aggregate
from worker.testing import Wire
from worker.testing.fixtures import backend, world
from worker.testing.steps import it_is_refused, the_outcome_is

__all__ = [
    "backend",
    "it_is_refused",
    "make_system",
    "shared_statements",
    "the_outcome_is",
    "world",
]

_NEEDS_TEST_CLOCK = "This test needs the clock of `wire`, which real processes do not follow."


class WireWithRealClock(WireWithServers):
    """Sends commands to real processes, and skips any test that needs to move their clock."""

    @property
    def _timeline(self) -> NoReturn:
        pytest.skip(_NEEDS_TEST_CLOCK)

    def deliver(self, event: object, body: object = None, **options: object) -> NoReturn:
        pytest.skip("This test delivers a foreign event, which `wire` does only in its process.")

    def advance(self, by: timedelta = timedelta(0)) -> NoReturn:
        pytest.skip(_NEEDS_TEST_CLOCK)


@pytest.fixture
def kind() -> Aggregate:
    """Which aggregate the scenarios are about: a test file may say another one."""
    return THING


@pytest.fixture
def aggregates() -> str:
    """Which module lists the aggregates that `wire` leads to: a test file may say another one."""
    return "tests.sample.things"


@pytest.fixture(params=["sqlite", "postgresql"])
def wire(request: pytest.FixtureRequest, aggregates: str) -> Wire:
    """Send commands: on SQLite in this process, on PostgreSQL by a broker to real processes."""
    value = request.getfixturevalue
    if request.param == "sqlite":
        return Wire(value("sqlite"), aggregates)
    system: System = value("make_system")(value("migrated_postgresql_url"), AGGREGATES=aggregates)
    system.work()
    return WireWithRealClock(system)
