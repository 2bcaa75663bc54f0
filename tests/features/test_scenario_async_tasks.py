"""The event loop, the lifespan and the context that an `AsyncTaskHandler` gets in a scenario."""

import asyncio
from contextlib import asynccontextmanager
from contextvars import ContextVar

import pytest

from domain import handles
from tests.sample import with_tasks
from tests.sample.with_tasks import Book, Charge, Confirm, Decline
from worker import AsyncTaskHandler, TeamSettings, on_give_up
from worker.testing import GIVE_UP, World
from worker.testing.backends import MemoryBackend
from worker.testing.scenarios import Facade

TENANT = ContextVar("tenant", default="nobody")
steps = []


def note(what):
    steps.append((what, asyncio.get_running_loop()))


class Payments(AsyncTaskHandler):
    @classmethod
    @asynccontextmanager
    async def lifespan(cls, settings):
        note(f"enter with {type(settings).__name__}")
        yield
        note("leave")

    @handles(Charge)
    async def charge(self, task):
        booking = await asyncio.to_thread(self.queries("booking").get, task.booking_id)
        note(f"charge {booking.state} for {TENANT.get()}")
        TENANT.set("a customer")
        await self.go_on()
        return Confirm(booking_id=task.booking_id)

    async def go_on(self):
        pass

    @on_give_up(Charge)
    async def decline(self, task, reason):
        note("give up")
        return Decline(booking_id=task.booking_id)


@pytest.fixture
def world(monkeypatch):
    monkeypatch.setenv("AGGREGATES", with_tasks.__name__)
    monkeypatch.setattr(with_tasks, "TASK_HANDLERS", (Payments,))
    steps.clear()
    world = World(Facade(with_tasks.BOOKING, MemoryBackend()))
    world.handle(Book(booking_id=1))
    return world


def test_run_task_give_up_and_explore_share_one_loop(world):
    world.explore(lambda: None, results={Charge: lambda task: [GIVE_UP]})
    world.handle(Book(booking_id=2))
    first, second = world.tasks
    world.run_task(first)
    world.give_up(second)
    world.advance()

    assert [world.view(1).state, world.view(2).state] == ["confirmed", "declined"]
    assert [what for what, _ in steps[1::3]] == ["give up", "charge open for nobody", "give up"]
    assert len({loop for _, loop in steps}) == 1


def test_explore_enters_a_lifespan_once(world):
    world.explore(
        lambda: None,
        commands=[Book(booking_id=2)],
        results={Charge: lambda task: [GIVE_UP]},
    )
    entering, *calls, leaving = (what for what, _ in steps)
    assert (entering, set(calls), leaving) == ("enter with TeamSettings", {"give up"}, "leave")
    assert len(calls) > 1


def test_run_task_async_uses_the_loop_of_the_test_and_a_copy_of_its_context(world):
    class OwnSettings(TeamSettings):
        pass

    async def test():
        TENANT.set("the test")
        await world.run_task_async(world.tasks[0], settings=OwnSettings())
        assert TENANT.get() == "the test"
        return asyncio.get_running_loop()

    loop = asyncio.run(test())
    names = ["enter with OwnSettings", "charge open for the test", "leave"]
    assert steps == [(name, loop) for name in names]
    assert [type(each.command) for each in world.follow_ups] == [Confirm]


def test_attempts_that_overlap_share_a_lifespan(world):
    async def test():
        await asyncio.gather(*map(world.run_task_async, world.tasks))

    world.handle(Book(booking_id=2))
    asyncio.run(test())
    assert [what.split()[0] for what, _ in steps] == ["enter", "charge", "charge", "leave"]


def test_a_lifespan_is_entered_again_only_when_it_has_been_left(world, monkeypatch):
    is_leaving = asyncio.Event()

    @asynccontextmanager
    async def lifespan(cls):
        note("enter")
        yield
        is_leaving.set()
        await asyncio.sleep(0.3)
        note("leave")

    async def run_later(task):
        await is_leaving.wait()
        await world.run_task_async(task)

    async def test():
        first, second = world.tasks
        await asyncio.gather(world.run_task_async(first), run_later(second))

    monkeypatch.setattr(Payments, "lifespan", classmethod(lifespan))
    world.handle(Book(booking_id=2))
    asyncio.run(test())
    assert [what.split()[0] for what, _ in steps] == ["enter", "charge", "leave"] * 2


def test_an_error_in_leaving_the_lifespan_reaches_the_test(world, monkeypatch):
    @asynccontextmanager
    async def lifespan(cls):
        yield
        raise AssertionError("A connection is still open.")

    monkeypatch.setattr(Payments, "lifespan", classmethod(lifespan))
    with pytest.raises(AssertionError, match="still open"):
        world.run_task(world.tasks[0])


def test_a_task_can_use_the_client_of_the_scenario(world, monkeypatch):
    async def book_another(self):
        await world.client.call_async(Book(booking_id=2))

    monkeypatch.setattr(Payments, "go_on", book_another)
    world.run_task(world.tasks[0])
    assert world.view(2).state == "open"


def test_an_error_about_another_loop_names_run_task_async(world, monkeypatch):
    async def test():
        of_the_test = asyncio.get_running_loop().create_future()
        monkeypatch.setattr(Payments, "go_on", lambda _: of_the_test)
        with pytest.raises(RuntimeError, match=r"await world\.run_task_async"):
            world.run_task(world.tasks[0])

    asyncio.run(test())


def test_an_exit_reaches_the_test_after_the_lifespan_is_left(world, monkeypatch):
    async def leave(self):
        raise SystemExit(3)

    monkeypatch.setattr(Payments, "go_on", leave)
    with pytest.raises(SystemExit):
        world.run_task(world.tasks[0])
    assert (steps[-1][0], len(world.tasks)) == ("leave", 1)
