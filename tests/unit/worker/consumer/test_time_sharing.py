"""New commands and waiting commands share the consumer's time, and keep their order."""

from uuid import uuid4

import pytest

from persistence.engine.database import Database
from persistence.engine.errors import (
    StatementRefused,
    TransactionConflict,
)
from persistence.engine.queries import MAX_PAGE_BYTES
from persistence.messages.models import StoredCommand
from tests.sample.thing_table import things
from tests.support.component import rows
from tests.support.failing_batches import (
    IN_AN_HOUR,
    REFUSED,
    FailingBatchLoop,
    fine,
    objecting,
)
from tests.support.messages import create, update
from tests.support.retrying import LONG_AGO
from worker.consumer import batch_loop
from worker.consumer.batch_size import BatchSizer
from worker.consumer.scheduler import Scheduler


@pytest.fixture
def world(sqlite: Database) -> FailingBatchLoop:
    return FailingBatchLoop(sqlite)


def test_a_due_command_that_a_new_one_has_to_follow_is_tried_once(world):
    thing = uuid4()
    world.deliver(create(thing), headers=IN_AN_HOUR)
    world.go_on(fine)
    world.make_all_due()
    world.deliver(update(thing, "new"))
    assert world.go_on(fine) == {"retrying": 2, "applied": 2}
    assert world.tried[1:] == [[2], [1, 2]], "the new command joins the list"


def test_a_new_command_comes_behind_a_date_for_which_a_batch_had_no_room(world):
    """What is due is read up to a number of commands, and up to a number of bytes."""
    thing, database = uuid4(), world.component.database
    world.deliver(create(thing))
    world.deliver(update(thing, "dated"), headers=IN_AN_HOUR)
    world.go_on(fine)
    world.make_all_due()
    with world.component.unit_of_work() as unit:
        for _ in range(2):
            unit.retries.add(StoredCommand(b" " * MAX_PAGE_BYTES), LONG_AGO)
        unit.commit()
    world.deliver(update(thing, "new"))
    world.go_on(fine)
    assert [row["value"] for row in rows(database, things)] == ["new"]


class Clock:
    """The loop's clock. It only moves by the time that a test gives to each command."""

    def __init__(self) -> None:
        self.now = 0.0

    def __call__(self) -> float:
        return self.now


@pytest.fixture
def clock(monkeypatch: pytest.MonkeyPatch) -> Clock:
    clock = Clock()
    monkeypatch.setattr(batch_loop, "monotonic", clock)
    return clock


def store_due_commands(world: FailingBatchLoop, count: int) -> None:
    for _ in range(count):
        world.deliver(create(uuid4()), headers=IN_AN_HOUR)
    world.go_on(fine)
    world.make_all_due()
    world.tried.clear()


@pytest.mark.parametrize(("cost_of_due", "cost_of_new"), [(1, 1), (5, 1), (1, 5)])
def test_queue_and_table_get_half_of_the_time_each(
    world, clock, monkeypatch, cost_of_due, cost_of_new
):
    spent = {"table": 0, "queue": 0}

    def take_time(tags: list[int]) -> None:
        source, cost = ("table", cost_of_due) if tags[0] <= 60 else ("queue", cost_of_new)
        spent[source] += cost * len(tags)
        clock.now += cost * len(tags) / 1024

    store_due_commands(world, 60)
    monkeypatch.setattr(BatchSizer, "size", 2)
    world.settle(60, take_time, steps=30)
    assert min(spent.values()) >= 30
    assert abs(spent["table"] - spent["queue"]) <= 2 * max(cost_of_due, cost_of_new)


def test_due_and_new_commands_take_turns_in_batches_of_one(world, clock, monkeypatch):
    def take_time(tags: list[int]) -> None:
        clock.now += 1 / 1024

    store_due_commands(world, 2)
    monkeypatch.setattr(BatchSizer, "size", 1)
    world.settle(2, take_time)
    assert world.tried == [[3], [1], [4], [2]]


def test_the_table_saves_up_no_time_while_it_has_no_work(world, clock, monkeypatch):
    def take_time(tags: list[int]) -> None:
        clock.now += 1 / 1024

    for _ in range(3):
        world.deliver(create(uuid4()), headers=IN_AN_HOUR)
    world.go_on(fine)
    monkeypatch.setattr(BatchSizer, "size", 1)
    world.settle(10, take_time)
    world.make_all_due()
    world.tried.clear()
    world.settle(3, take_time)
    assert [tags[0] <= 3 for tags in world.tried] in ([False, True] * 3, [True, False] * 3)


def test_batches_of_slow_waiting_commands_shrink_so_that_new_ones_stay_quick(world, clock):
    def take_time(tags: list[int]) -> None:
        clock.now += len(tags) * batch_loop.WAITING_BATCH_SECONDS / 5.5

    store_due_commands(world, 60)
    world.go_on(take_time)
    assert [len(tags) for tags in world.tried] == [50, 5, 5]


def test_batches_from_a_few_long_lists_grow_again_after_a_slow_one(world, clock):
    def be_slow_once(tags: list[int]) -> None:
        if len(world.tried) == 1:
            clock.now += len(tags) * batch_loop.WAITING_BATCH_SECONDS / 32.5

    for thing in [uuid4(), uuid4(), uuid4()] * 60:
        world.deliver(update(thing), headers=IN_AN_HOUR)
    world.go_on(fine)
    world.make_all_due()
    world.tried.clear()
    world.go_on(be_slow_once)
    assert [len(tags) for tags in world.tried[:3]] == [50, 32, 50]


def test_a_long_timeout_of_the_queue_gives_the_table_no_long_turn(world, clock, monkeypatch):
    timeouts = [TransactionConflict("deadlock")]

    def take_time(tags: list[int]) -> None:
        if timeouts and tags[0] > 10:
            clock.now += 1000
            raise timeouts.pop()
        clock.now += world.component.settings.batch_seconds

    store_due_commands(world, 10)
    monkeypatch.setattr(BatchSizer, "size", 1)
    world.settle(2, take_time)
    assert world.tried[:5] == [[11], [11], [1], [2], [12]]


def test_new_commands_go_on_while_waiting_commands_cannot_be_read(world, clock, monkeypatch):
    def take_time(tags: list[int]) -> None:
        clock.now += 1 / 1024

    def fail(scheduler: Scheduler, limit: int) -> None:
        take_time([])
        raise REFUSED

    monkeypatch.setattr(Scheduler, "take_due", fail)
    monkeypatch.setattr(BatchSizer, "size", 1)
    for _ in range(3):
        with pytest.raises(StatementRefused):
            world.settle(1, take_time)
    assert world.results == {"applied": 3}


def test_two_rows_are_applied_for_each_that_joins_before_more_is_taken(world, clock, monkeypatch):
    """The clock stands still, so the queue would have every turn."""
    thing = uuid4()
    world.deliver(create(thing), headers=IN_AN_HOUR)
    for number in range(9):
        world.deliver(update(thing, str(number)), headers=IN_AN_HOUR)
    world.go_on(fine)
    world.make_all_due()
    world.tried.clear()
    monkeypatch.setattr(BatchSizer, "size", 2)
    world.deliver(update(thing, "joins"))
    world.deliver(update(thing, "joins too"))
    world.settle(4, fine, steps=5)
    assert world.tried == [[11, 12], [1, 2], [3, 4], [13, 14], [15, 16]]


def test_a_due_date_comes_before_a_new_command_while_the_queue_has_the_turn(world, clock):
    thing = uuid4()
    world.deliver(create(thing))
    world.deliver(update(thing, "dated"), headers=IN_AN_HOUR)
    world.settle(1, objecting(REFUSED, 3))
    world.make_all_due()
    world.tried.clear()
    world.deliver(update(thing, "new"))
    world.go_on(fine)
    assert world.tried[0] == [4]
    assert world.reasons() == []
    assert "new" in [row["value"] for row in rows(world.component.database, things)]
