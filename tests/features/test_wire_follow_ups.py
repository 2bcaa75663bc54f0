"""Follow-ups through `wire`, on both databases."""

from datetime import timedelta
from uuid import uuid4

import pytest

from persistence.engine.database import Database
from tests.sample import with_follow_ups
from tests.sample.with_follow_ups import Ring
from worker.testing import Wire

MINUTE = timedelta(minutes=1)
TIMER_ID = uuid4()


@pytest.fixture
def wire(database: Database) -> Wire:
    with_follow_ups.make_table(database.engine)
    return Wire(database, with_follow_ups.__name__)


def test_advance_returns_the_events_of_due_follow_ups(wire: Wire) -> None:
    started_at = wire.now
    wire.send("timer.Start", timer_id=TIMER_ID, times=3)
    (waiting,) = wire.follow_ups
    assert (type(waiting.command), waiting.due_at) == (Ring, started_at + MINUTE)
    assert wire.advance(MINUTE - timedelta(microseconds=1)) == []
    first, second = wire.advance(1.5 * MINUTE)
    assert (first.body["remaining"], second.body["remaining"]) == (2, 1)
    assert first.body["command_id"] == str(waiting.command.command_id)
    assert [each.due_at for each in wire.follow_ups] == [started_at + 3 * MINUTE]


def test_a_command_waits_behind_the_due_follow_ups_of_its_aggregate(wire: Wire) -> None:
    wire.send("timer.Start", timer_id=TIMER_ID)
    (accepted,) = wire.send("timer.Tinker", timer_id=TIMER_ID, way="unchanged")
    assert accepted.type == "CommandAccepted"
    assert wire.send("timer.Tinker", timer_id=TIMER_ID, way="save") == []
    assert len(wire.follow_ups) == 3
    types = [event.type.removeprefix("timer.") for event in wire.advance()]
    assert types == ["Rung", "Rung", "Started", "Rung", "Rung"]


def test_a_failing_follow_up_is_tried_again_until_it_is_given_up(wire: Wire) -> None:
    wire.send("timer.Start", timer_id=TIMER_ID, seconds=10**7)
    wire.send("timer.Tinker", timer_id=TIMER_ID, way="bug later")
    assert wire.advance() == []
    assert wire.follow_ups[0].due_at > wire.now
    (failed,) = wire.advance(timedelta(days=7))
    assert failed.type == "CommandFailed"


def test_a_sender_can_use_neither_an_internal_command_nor_a_derived_id(wire: Wire) -> None:
    wire.send("timer.Start", timer_id=TIMER_ID)
    derived_id = wire.follow_ups[0].command.command_id
    (internal,) = wire.send("timer.Ring", timer_id=TIMER_ID)
    (reserved,) = wire.send("timer.Start", timer_id=uuid4(), command_id=derived_id)
    assert internal.body["code"] == reserved.body["code"] == "not-allowed"
    assert [event.type for event in wire.advance(MINUTE)] == ["timer.Rung"]


def test_a_follow_up_that_causes_itself_for_ever_fails_the_test(
    wire: Wire, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("worker.testing.follow_ups.MAX_CHAIN_LENGTH_WITHOUT_DELAY", 5)
    wire.send("timer.Start", timer_id=TIMER_ID, seconds=0, times=10)
    with pytest.raises(AssertionError, match=r"timer\.Ring seems to cause itself for ever"):
        wire.advance()
