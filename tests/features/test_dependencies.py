"""A handler that depends on another aggregate and on settings, tried by scenarios' own means."""

from dataclasses import replace
from typing import Any
from uuid import uuid4

import pytest

from domain import Change, handles
from domain.exceptions import NotFound
from tests.sample.aggregates import AGGREGATES, ORDER
from tests.sample.order import CommandHandler, Order, OrderView, Place
from tests.sample.thing import Create, UpdateValue
from tests.sample.with_projection import metadata
from worker import Aggregate
from worker.testing import World
from worker.testing.backends import Backend, MemoryBackend


class Handler(CommandHandler):
    """An order is placed for a thing, which hears of it."""

    events = (*CommandHandler.events, *AGGREGATES[0].handler.events)

    def __init__(self, repository: Any, *, things: Any, component: str) -> None:
        super().__init__(repository)
        self.things, self.component = things, component

    @handles(Place)
    def place(self, command: Place) -> list[Change]:
        thing = self.things.get(command.order_id)
        return [
            self.saved(*Order.place(command.order_id, f"{thing.dto.value} of {self.component}")),
            self.saved(thing, thing.update("ordered"), repository=self.things),
        ]


@pytest.fixture
def kind() -> Aggregate:
    def dependencies(unit_of_work: Any, settings: Any) -> dict[str, Any]:
        things = AGGREGATES[0].repository(unit_of_work)
        return {"things": things, "component": settings.component_name}

    return replace(ORDER, handler=Handler, dependencies=dependencies)


@pytest.fixture(autouse=True)
def _others(backend: Backend, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("AGGREGATES", "tests.sample.aggregates")
    if not isinstance(backend, MemoryBackend):
        metadata.create_all(backend._database.engine)


def test_a_handler_changes_another_aggregate_that_a_scenario_has_made(world: World) -> None:
    world.handle(Create(thing_id=world.id))
    world.handle(UpdateValue(thing_id=world.id, value="blue"))
    world.handle(Place(order_id=world.id))
    assert world.error is None
    assert world.view() == OrderView(world.id, "blue of tests", 1)
    thing = world.view(of="thing")
    assert (thing.value, thing.version) == ("ordered", 3)


def test_nothing_is_kept_where_the_other_one_is_not_there(world: World) -> None:
    world.handle(Place(order_id=uuid4()))
    assert isinstance(world.error, NotFound)
