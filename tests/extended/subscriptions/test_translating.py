"""Which foreign events are translated, and into what."""

import pytest

from tests.support.journeys import journeys_of
from tests.support.waiting import wait_for


@pytest.fixture
def sample(system):
    with journeys_of(system) as sample:
        yield sample


def test_events_match_by_exchange_name_and_version(sample):
    sample.declare_and_bind_queue()
    sample.arrive("first-version", message_id="both")
    second = {"headers": {"schema-version": 2}}
    sample.publish({"journey": 1, "town": "its-repeat"}, message_id="both", **second)
    sample.publish({"journey": 1, "town": "second-version"}, **second)
    sample.arrive("third-version", headers={"schema-version": 3})
    sample.arrive("of-another-exchange", type="trip.Departed", key="trip.Departed")
    sample.arrive("no-id", message_id=None)
    sample.arrive("raises")
    consumer = sample.consume()
    by_key = {"kind": "direct", "key": "trip.Arrived", "type": None, "message_id": None}
    wait_for(lambda: sample.arrive("direct", **by_key), "the binding")
    sample.arrive("direct", **by_key)
    departure = {"kind": "topic", "key": "trip.Departed", "type": None, "message_id": "both"}
    wait_for(lambda: sample.arrive("topic", **departure), "the binding")
    sample.wait_for_place("from-topic")

    assert consumer.stop() == 0
    assert sample.places() == ["first-version", "second-version", "direct", "from-topic"]
    assert sample.system.query("SELECT kind FROM dead_letters ORDER BY id") == [
        ("unknown-type",),
        ("invalid",),
        ("failed",),
    ]
    assert sample.system.waiting(sample.queue) == 0


def test_an_event_can_become_a_task(sample):
    sample.declare_and_bind_queue()
    for _ in range(2):
        sample.arrive("unknown", message_id="1")
    sample.start("tasks")
    consumer = sample.consume()
    sample.wait_for_place("found")

    assert consumer.stop() == 0
    assert sample.places() == ["found"]
    outcomes = [outcome for (outcome,) in sample.system.query("SELECT outcome FROM inbox")]
    assert {outcome.get("exchange") for outcome in outcomes} == {sample.exchange("fanout"), None}
