"""Foreign events in scenarios and through `wire`."""

from dataclasses import replace
from datetime import UTC, date, datetime
from decimal import Decimal
from typing import Any
from uuid import uuid4

import pytest
from pytest_bdd import scenario, then

from domain.ids import derive_command_id
from persistence.engine.database import Database
from persistence.tables import dead_letters
from schemas.errors import Undecodable
from tests.sample import with_subscriptions, with_varied_subscriptions
from tests.sample.with_subscriptions import Scanned
from tests.sample.with_varied_subscriptions import Lost, Unit, UnknownParcel, Weighed, Weight
from worker import Aggregate
from worker.testing import Wire, World
from worker.testing.backends import Backend, MemoryBackend, SQLBackend
from worker.testing.scenarios import Facade

BRNO = {"parcel": 7, "place": "Brno"}
WEIGHED = Weighed(
    id=uuid4(),
    parcel=7,
    weights=(Weight(Decimal("12.50"), Unit.GRAM),),
    labels=frozenset({"fragile"}),
    day=date(2030, 1, 2),
    at=datetime(2030, 1, 2, 3, tzinfo=UTC),
)


@pytest.fixture(autouse=True)
def project(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("AGGREGATES", with_varied_subscriptions.__name__)


@pytest.fixture
def kind(backend: Backend) -> Aggregate:
    if isinstance(backend, SQLBackend):
        with_subscriptions.make_table(backend._database.engine)
    return with_subscriptions.DELIVERY


@pytest.fixture
def in_memory() -> World:
    return World(Facade(with_subscriptions.DELIVERY, MemoryBackend()), id=7)


@pytest.fixture
def wire(database: Database) -> Wire:
    with_subscriptions.make_table(database.engine)
    return Wire(database, with_varied_subscriptions.__name__)


@scenario("scenario_events.feature", "An event arrives twice")
def test_the_steps(backend: Backend) -> None:
    """Run the scenario on each backend."""


@then("each delivery has moved once")
def each_delivery_has_moved_once(world: World) -> None:
    assert len(world.outcomes) == 2
    assert world.view().place == 'the "$id" depot'
    assert world.view(world.other_id).place == "Linz"


@pytest.mark.parametrize(
    "body", [BRNO, Scanned(parcel=7, place="Brno"), '{"parcel":7,"place":"Brno","driver":1}']
)
def test_an_event_becomes_the_command_of_production(in_memory: World, body: object) -> None:
    in_memory.deliver("parcel.Scanned", body, message_id="m1")
    (command,) = in_memory.commands
    assert command.command_id == derive_command_id("event", "carrier", "parcel.Scanned", "m1")
    assert in_memory.view().place == "Brno"


def test_the_function_gets_an_equal_instance_and_the_id_comes_from_it(in_memory: World) -> None:
    in_memory.deliver(WEIGHED)
    in_memory.deliver(replace(WEIGHED, note="a repeat"))
    assert in_memory.view().place == repr(WEIGHED)


def test_another_body_under_a_known_id_is_refused(in_memory: World) -> None:
    in_memory.deliver("parcel.Scanned", BRNO, message_id="m1")
    in_memory.deliver("parcel.Scanned", BRNO | {"place": "Linz"}, message_id="m1")
    assert in_memory.error.kind == "command-id-reused"
    assert in_memory.view().version == 1
    in_memory.deliver("parcel.Scanned", BRNO)
    in_memory.deliver("parcel.Scanned", BRNO)
    assert in_memory.view().version == 3


def test_a_function_that_returns_none_causes_nothing(in_memory: World, wire: Wire) -> None:
    in_memory.deliver("parcel.Scanned", BRNO | {"place": ""})
    assert (in_memory.commands, in_memory.error) == ([], None)
    assert wire.deliver("parcel.Scanned", BRNO | {"place": ""}) == []


@pytest.mark.parametrize(
    ("choice", "place"),
    [({"exchange": "abroad"}, "Brno, abroad"), ({"version": 2}, "Brno, version 2")],
)
def test_a_test_chooses_a_subscription(in_memory: World, choice: Any, place: str) -> None:
    in_memory.deliver("parcel.Seen", BRNO, **choice)
    assert in_memory.view().place == place


@pytest.mark.parametrize(
    ("arguments", "error", "message"),
    [
        (("parcel.Scaned", BRNO), LookupError, "No subscription.*Scaned.*has: .*'parcel.Scanned'"),
        (("parcel.Scanned", Lost(parcel=7)), LookupError, "No subscription matches.*Lost"),
        ((WEIGHED.weights[0],), LookupError, "No subscription matches.*Weight"),
        (("parcel.Seen", BRNO), LookupError, "Several subscriptions.*'abroad'"),
        (("parcel.Scanned",), TypeError, "a name and a body"),
        ((BRNO,), TypeError, "a name and a body"),
        ((Lost,), TypeError, "a name and a body"),
        (("parcel.Scanned", {"parcel": 1j}), TypeError, "the type complex"),
    ],
)
def test_a_mistake_in_the_test(
    in_memory: World, arguments: Any, error: type[Exception], message: str
) -> None:
    with pytest.raises(error, match=message):
        in_memory.deliver(*arguments)


def test_nothing_can_be_repeated_before_the_first_event(in_memory: World) -> None:
    with pytest.raises(LookupError, match="none has been delivered"):
        in_memory.deliver_again()


def test_a_scenario_keeps_refusals_and_raises_bugs(in_memory: World) -> None:
    in_memory.deliver("parcel.Scanned", b'{"parcel": 7}')
    assert isinstance(in_memory.error, Undecodable)
    assert list(in_memory.error.errors) == ["place"]

    in_memory.deliver(Lost(parcel=-1))
    assert isinstance(in_memory.error, UnknownParcel)

    with pytest.raises(ZeroDivisionError):
        in_memory.deliver(Lost(parcel=0))
    assert in_memory.commands == []


def test_an_event_may_become_a_task(in_memory: World, wire: Wire) -> None:
    for test in (in_memory, wire):
        test.deliver("parcel.Delayed", BRNO)
        test.deliver_again()
        (locate,) = test.tasks
        test.run_task(locate)
    in_memory.advance()
    assert in_memory.view().place == "found"
    assert [event.body["place"] for event in wire.advance()] == ["found"]


def test_wire_publishes_the_events_once(wire: Wire) -> None:
    (moved,) = wire.deliver("parcel.Scanned", BRNO)
    assert (moved.type, moved.body["place"]) == ("delivery.Moved", "Brno")
    assert wire.deliver_again() == []


def test_wire_stores_a_dead_letter_and_raises_its_error(wire: Wire) -> None:
    with pytest.raises(Undecodable, match="place"):
        wire.deliver("parcel.Scanned", {"parcel": 7})
    with pytest.raises(ZeroDivisionError):
        wire.deliver(Lost(parcel=0))
    rows = wire.component.database.read(dead_letters.select())
    assert {(row.kind, row.type) for row in rows} == {
        ("invalid", "parcel.Scanned"),
        ("failed", "parcel.Lost"),
    }
