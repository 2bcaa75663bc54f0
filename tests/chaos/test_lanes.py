"""The short version of `make chaos ARGS=--lanes`."""

from collections.abc import Iterator

import pytest

from tests.chaos.lanes.checker import Harm
from tests.chaos.lanes.run import Fault, Plan, run
from tests.chaos.lanes.traffic import Kind, kind_of
from tools.rabbitmq import RabbitMQNode, private_rabbitmq

pytestmark = [pytest.mark.server, pytest.mark.slow]

EACH_FAULT_ONCE = (
    (Fault.KILL, Kind.AGGREGATE),
    (Fault.STOP, Kind.SERVICE),
    (Fault.CRASH_DATABASE, Kind.AGGREGATE),
    (Fault.CRASH_BROKER, Kind.SERVICE),
)


@pytest.fixture(scope="module")
def broker() -> Iterator[RabbitMQNode]:
    with private_rabbitmq() as node:
        yield node


def test_through_kills_stops_and_crashes_each_key_ends_as_one_at_a_time(
    broker: RabbitMQNode,
) -> None:
    outcome = run(Plan(commands=600, faults=EACH_FAULT_ONCE), broker, say=print)
    print(outcome.lane_use)
    assert outcome.harm == {}
    assert outcome.rejected_count
    assert outcome.repeat_count
    assert outcome.lane_use[Kind.AGGREGATE].sharing_count


@pytest.mark.long
def test_the_run_catches_lanes_that_ignore_the_keys(broker: RabbitMQNode) -> None:
    plan = Plan(commands=400, faults=EACH_FAULT_ONCE[:1])
    harm = run(plan, broker, say=print, mutant="lanes_without_keys").harm
    assert {kind_of(int(str(key))) for key in harm[Harm.LINES]} == set(Kind)
