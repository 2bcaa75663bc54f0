"""What a scenario sees of an aggregate with `publish=False`."""

from dataclasses import replace

import pytest

from domain import CommandAccepted
from tests.sample import with_private_events
from tests.sample.with_private_events import COUNTER, COUPON, Count, Counter, Coupon, Issue, Print
from worker.runtime.exceptions import SettingsError
from worker.testing import Wire, World
from worker.testing.facade import Facade


@pytest.fixture
def world(backend, monkeypatch):
    monkeypatch.setenv("AGGREGATES", with_private_events.__name__)
    with_private_events.make_table(backend.database.engine)
    return World(Facade(None, backend))


def published(world):
    return [event.type for event in world.published]


def test_a_command_with_only_private_events_is_accepted_and_takes_effect(world):
    outcome = world.client.call(Count(counter_id=1))
    assert (outcome.type, outcome.new_version) == ("CommandAccepted", 1)
    assert [type(event) for event in world.outcomes] == [CommandAccepted]
    assert (published(world), world.view(1).version) == (["CommandAccepted"], 1)


def test_the_outcome_is_the_first_published_event_with_the_version_of_the_commands_aggregate(world):
    for _ in range(5):
        world.handle(Count(counter_id=1))
    issued = world.client.call(Issue(counter_id=1, coupon_id=70))
    printed = world.client.call(Print(coupon_id=70, counter_id=1))
    assert (issued.type, issued.new_version) == ("coupon.Issued", 6)
    assert (printed.type, printed.new_version) == ("coupon.Printed", 2)
    assert published(world)[5:] == ["coupon.Issued", "coupon.Printed"]
    assert [type(event).__name__ for event in world.outcomes[5:]] == ["Issued", "Printed"]


def test_listeners_and_reactions_get_private_events_and_an_internal_command_is_silent(world):
    events = []
    world.facade.commands.register(events.append)
    world.handle(Count(counter_id=1, note="twice"))
    world.advance()
    assert [event.note for event in events if isinstance(event, Counter.Counted)] == ["twice", ""]
    assert published(world) == ["CommandAccepted"]


def test_the_published_event_of_a_listener_can_be_the_outcome(world, monkeypatch):
    (issued,) = [event for event in COUPON.events if issubclass(event, Coupon.Issued)]

    def issue_coupon(unit_of_work):
        coupon = Coupon(with_private_events.CouponDTO(70))
        return lambda event: COUPON.repository(unit_of_work).save(
            coupon, [issued(coupon_id=70, command_id=event.command_id)]
        )

    counter = replace(COUNTER, listeners=(issue_coupon,))
    monkeypatch.setattr(with_private_events, "AGGREGATES", (COUPON, counter))
    assert world.client.call(Count(counter_id=1)).type == "coupon.Issued"
    assert (published(world), type(world.outcomes[0])) == (["coupon.Issued"], issued)


def test_wire_returns_no_private_event(database):
    with_private_events.make_table(database.engine)
    wire = Wire(database, with_private_events.__name__)
    (accepted,) = wire.send("counter.Count", counter_id=1, note="twice")
    assert (accepted.type, wire.advance()) == ("CommandAccepted", [])


@pytest.mark.parametrize("value", ["false", None])
def test_publish_is_true_or_false(value):
    with pytest.raises(SettingsError, match="publish of counter must be True or False"):
        replace(COUNTER, publish=value)


def test_a_private_aggregate_cannot_offer_snapshots():
    with pytest.raises(SettingsError, match="counter has publish=False, but snapshot=True"):
        replace(COUNTER, snapshot=True)
