"""New commands and waiting commands share the consumer's time, and keep their order."""

from uuid import uuid4

import pytest

from persistence.engine.database import Database
from persistence.engine.errors import (
    StatementRefused,
    TransactionConflict,
)
from persistence.engine.queries import MAX_QUERY_PAGE_BYTES
from persistence.stored_messages import StoredCommand
from persistence.waiting.kinds import NewWaitingCommand, Reason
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
from worker.consumer import batcher
from worker.consumer.contention import Contention
from worker.consumer.pending import BatchSizer, Deliveries
from worker.dispatch import noop_heartbeat
from worker.processing import transaction
from worker.processing.decoding import CommandDecoder
from worker.processing.processor import Processor
from worker.processing.scheduler import Scheduler


@pytest.fixture
def harness(sqlite: Database) -> FailingBatchLoop:
    return FailingBatchLoop(sqlite)


def test_a_due_command_that_a_new_one_has_to_follow_is_tried_once(harness):
    thing = uuid4()
    harness.deliver(create(thing), headers=IN_AN_HOUR)
    harness.go_on(fine)
    harness.make_all_due()
    harness.deliver(update(thing, "new"))
    assert harness.go_on(fine) == {"retrying": 2, "applied": 2}
    assert harness.tried[1:] == [[2], [1, 2]], "the new command joins the list"


def test_a_new_command_comes_behind_a_date_for_which_a_batch_had_no_room(harness):
    """What is due is read up to a number of commands, and up to a number of bytes."""
    thing, database = uuid4(), harness.component.database
    harness.deliver(create(thing))
    harness.deliver(update(thing, "dated"), headers=IN_AN_HOUR)
    harness.go_on(fine)
    harness.make_all_due()
    with harness.component.open_batch() as batch:
        for _ in range(2):
            batch.waiting.append_at(
                NewWaitingCommand(StoredCommand(b" " * MAX_QUERY_PAGE_BYTES)),
                None,
                LONG_AGO,
                Reason.ATTEMPT,
            )
        batch.commit()
    harness.deliver(update(thing, "new"))
    harness.go_on(fine)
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
    monkeypatch.setattr(batcher, "monotonic", clock)
    monkeypatch.setattr(transaction, "monotonic", clock)  # It measures the commit.
    return clock


def store_due_commands(harness: FailingBatchLoop, count: int) -> None:
    for _ in range(count):
        harness.deliver(create(uuid4()), headers=IN_AN_HOUR)
    harness.go_on(fine)
    harness.make_all_due()
    harness.tried.clear()


@pytest.mark.parametrize(("cost_of_due", "cost_of_new"), [(1, 1), (5, 1), (1, 5)])
def test_queue_and_table_get_half_of_the_time_each(
    harness, clock, monkeypatch, cost_of_due, cost_of_new
):
    spent = {"table": 0, "queue": 0}

    def take_time(tags: list[int]) -> None:
        source, cost = ("table", cost_of_due) if tags[0] <= 60 else ("queue", cost_of_new)
        spent[source] += cost * len(tags)
        clock.now += cost * len(tags) / 1024

    store_due_commands(harness, 60)
    monkeypatch.setattr(BatchSizer, "size", 2)
    harness.settle(60, take_time, steps=30)
    assert min(spent.values()) >= 30
    assert abs(spent["table"] - spent["queue"]) <= 2 * max(cost_of_due, cost_of_new)


def test_due_and_new_commands_take_turns_in_batches_of_one(harness, clock, monkeypatch):
    def take_time(tags: list[int]) -> None:
        clock.now += 1 / 1024

    store_due_commands(harness, 2)
    monkeypatch.setattr(BatchSizer, "size", 1)
    harness.settle(2, take_time)
    assert harness.tried == [[3], [1], [4], [2]]


def test_the_table_saves_up_no_time_while_it_has_no_work(harness, clock, monkeypatch):
    def take_time(tags: list[int]) -> None:
        clock.now += 1 / 1024

    for _ in range(3):
        harness.deliver(create(uuid4()), headers=IN_AN_HOUR)
    harness.go_on(fine)
    monkeypatch.setattr(BatchSizer, "size", 1)
    harness.settle(10, take_time)
    harness.make_all_due()
    harness.tried.clear()
    harness.settle(3, take_time)
    assert [tags[0] <= 3 for tags in harness.tried] in ([False, True] * 3, [True, False] * 3)


def test_batches_of_slow_waiting_commands_shrink_so_that_new_ones_stay_quick(harness, clock):
    def take_time(tags: list[int]) -> None:
        clock.now += len(tags) * batcher.WAITING_COMMAND_BATCH_TARGET_SECONDS / 5.5

    store_due_commands(harness, 60)
    harness.go_on(take_time)
    assert [len(tags) for tags in harness.tried] == [50, 5, 5]


def test_batches_from_a_few_long_lists_grow_again_after_a_slow_one(harness, clock):
    def be_slow_once(tags: list[int]) -> None:
        if len(harness.tried) == 1:
            clock.now += len(tags) * batcher.WAITING_COMMAND_BATCH_TARGET_SECONDS / 32.5

    for thing in [uuid4(), uuid4(), uuid4()] * 60:
        harness.deliver(update(thing), headers=IN_AN_HOUR)
    harness.go_on(fine)
    harness.make_all_due()
    harness.tried.clear()
    harness.go_on(be_slow_once)
    assert [len(tags) for tags in harness.tried[:3]] == [50, 32, 50]


def test_a_long_timeout_of_the_queue_gives_the_table_no_long_turn(harness, clock, monkeypatch):
    timeouts = [TransactionConflict("deadlock")]

    def take_time(tags: list[int]) -> None:
        if timeouts and tags[0] > 10:
            clock.now += 1000
            raise timeouts.pop()
        clock.now += harness.component.settings.batch_seconds

    store_due_commands(harness, 10)
    monkeypatch.setattr(BatchSizer, "size", 1)
    harness.settle(2, take_time)
    assert harness.tried[:5] == [[11], [11], [1], [2], [12]]


def test_new_commands_go_on_while_waiting_commands_cannot_be_read(harness, clock, monkeypatch):
    def take_time(tags: list[int]) -> None:
        clock.now += 1 / 1024

    def fail(scheduler: Scheduler, limit: int) -> None:
        take_time([])
        raise REFUSED

    monkeypatch.setattr(Scheduler, "take_due", fail)
    monkeypatch.setattr(BatchSizer, "size", 1)
    for _ in range(3):
        with pytest.raises(StatementRefused):
            harness.settle(1, take_time)
    assert harness.results == {"applied": 3}


def test_two_rows_are_applied_for_each_that_joins_before_more_is_taken(harness, clock, monkeypatch):
    """The clock stands still, so the queue would have every turn."""
    thing = uuid4()
    harness.deliver(create(thing), headers=IN_AN_HOUR)
    for number in range(9):
        harness.deliver(update(thing, str(number)), headers=IN_AN_HOUR)
    harness.go_on(fine)
    harness.make_all_due()
    harness.tried.clear()
    monkeypatch.setattr(BatchSizer, "size", 2)
    harness.deliver(update(thing, "joins"))
    harness.deliver(update(thing, "joins too"))
    harness.settle(4, fine, steps=5)
    assert harness.tried == [[11, 12], [1, 2], [3, 4], [13, 14], [15, 16]]


def test_a_due_date_comes_before_a_new_command_while_the_queue_has_the_turn(harness, clock):
    thing = uuid4()
    harness.deliver(create(thing))
    harness.deliver(update(thing, "dated"), headers=IN_AN_HOUR)
    harness.settle(1, objecting(REFUSED, 3))
    harness.make_all_due()
    harness.tried.clear()
    harness.deliver(update(thing, "new"))
    harness.go_on(fine)
    assert harness.tried[0] == [4]
    assert harness.reasons() == []
    assert "new" in [row["value"] for row in rows(harness.component.database, things)]


def test_a_second_batcher_leaves_waiting_commands_to_the_first(harness):
    thing, component = uuid4(), harness.component
    harness.deliver(create(thing), headers=IN_AN_HOUR)
    harness.go_on(fine)
    harness.make_all_due()
    decoder = CommandDecoder(component.codec, component.settings.max_message_bytes)
    processor = Processor(component, harness.activity)
    second = batcher.Batcher(
        component,
        processor,
        Deliveries(harness.intake, decoder, harness.activity, noop_heartbeat),
        harness.scheduler,
        harness.sizer,
        Contention(component, harness.locks, processor.locked_commands),
        takes_waiting_commands=False,
    )
    assert second.seconds_until_work > 0
    assert not second.step()

    harness.deliver(update(thing, "joins"))
    assert second.step().counts == {"retrying": 1}
    assert harness.scheduler.owes_rows
    assert not second.step()

    assert harness.loop.step().counts == {"applied": 2}
