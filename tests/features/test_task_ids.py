"""Two projects give different ids to the tasks of one cause, and one project always the same."""

import pytest
from sqlalchemy import delete

from domain.ids import derive_command_id
from persistence.tables import inbox
from tests.sample import with_payments
from tests.sample.with_tasks import BOOKING, Charge
from worker.amqp.shards import routing_key
from worker.testing import World
from worker.testing.backends import MemoryBackend
from worker.testing.scenarios import Facade

ORDER = {"number": 7}


@pytest.fixture
def start(monkeypatch):
    monkeypatch.setenv("AGGREGATES", with_payments.__name__)

    def start(name: str, component_name: str = "component") -> World:
        monkeypatch.setattr(with_payments, "NAME", name)
        monkeypatch.setenv("COMPONENT_NAME", component_name)
        return World(Facade(BOOKING, MemoryBackend()))

    return start


def event_with_task(world):
    world.deliver("order.Shipped", ORDER, message_id="1")


def event_with_command(world):
    world.deliver("order.Placed", ORDER, message_id="1")


def foreign_queue(world):
    world.deliver("orders", ORDER, message_id="1")


def giving_up(world):
    event_with_task(world)
    world.give_up(*world.tasks)


@pytest.mark.parametrize("cause", [event_with_task, event_with_command, foreign_queue, giving_up])
def test_the_id_of_a_task_depends_on_the_name_of_the_project(start, cause):
    ids = []
    for names in (("shop", "shop-1"), ("shop", "shop-2"), ("cafe", "shop-1")):
        world = start(*names)
        cause(world)
        (task,) = world.tasks
        ids.append(task.command_id)
    assert ids[0] == ids[1] != ids[2]
    assert set(map(routing_key, ids)) == {"1"}


def test_a_repeat_adds_no_task_while_the_inbox_has_the_event_or_its_task(start):
    world = start("shop")
    event_with_task(world)
    (task,) = world.tasks
    world.deliver_again()
    world.execute(delete(inbox).where(inbox.c.command_id != task.command_id))
    world.deliver_again()
    assert world.tasks == [task]
    assert world.commands == []


def test_the_results_of_a_stored_task_do_not_depend_on_the_name(start):
    world = start("shop")
    event_with_task(world)
    (task,) = world.tasks
    world.complete_task(task, Charge(booking_id=7, amount=1))
    assert world.tasks[0].command_id == derive_command_id(task.command_id, "task.Charge", 0)
