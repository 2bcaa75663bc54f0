"""The scheduler takes rows from all wait lists in turn, and keeps the order within each."""

import json
from uuid import uuid4

import pytest

from persistence.tables import outbox, retries
from persistence.waiting import due_commands
from persistence.waiting.encoding import NEVER_DUE_TIMESTAMP
from tests.support.batch_loops import LoopParts
from tests.support.component import component, rows
from tests.support.databases import on_both, on_postgresql, sqlite_by_default
from tests.support.messages import CREATE, UPDATE, create, message, update
from tests.support.retrying import make_due
from worker.amqp.intake import Delivery
from worker.processing import scheduler

__all__ = ["sqlite_by_default"]

BATCH_SIZE = 20
PLACED_PER_STEP = 50
LONG_LIST = 100
IN_AN_HOUR = {"x-delay": 3_600_000}


class Consumer:
    """A batch loop with small batches, and things that exist."""

    def __init__(self, database):
        self.database = database
        self.parts = LoopParts(component(database, batch_size=BATCH_SIZE))
        self.things = [uuid4() for _ in range(3)]
        self.deliver(message(CREATE, create(thing)) for thing in self.things)
        self.work()
        database.write(outbox.delete())

    def deliver(self, messages):
        self.parts.intake.waiting += [Delivery(1, False, each) for each in messages]

    def send(self, thing, values, **headers):
        self.deliver(message(UPDATE, update(thing, value), headers=headers) for value in values)

    def work(self):
        self.parts.scheduler.wake_up()
        for _ in range(1000):
            if self.parts.loop.seconds_until_work:
                return
            self.parts.loop.step()
        raise AssertionError("The consumer does not come to rest.")

    def applied_values(self):
        return [json.loads(row["body"])["value"] for row in rows(self.database, outbox)]


@pytest.fixture
def consumer(database, monkeypatch):
    monkeypatch.setattr(scheduler, "DATED_ROWS_PLACED_PER_STEP", PLACED_PER_STEP)
    return Consumer(database)


def numbered(prefix, count):
    return [f"{prefix}{number}" for number in range(count)]


@on_postgresql
def test_a_short_list_does_not_wait_for_a_long_one_that_was_due_earlier(consumer):
    first, second, third = consumer.things
    consumer.send(first, numbered("a", LONG_LIST), **IN_AN_HOUR)
    consumer.send(second, numbered("b", 2), **IN_AN_HOUR)
    consumer.send(third, numbered("c", LONG_LIST), **IN_AN_HOUR)
    consumer.work()
    make_due(consumer.database)

    consumer.work()

    applied = consumer.applied_values()
    assert applied.index("b1") < 4 * BATCH_SIZE
    assert applied.index("c0") < 4 * BATCH_SIZE
    for prefix, count in {"a": LONG_LIST, "b": 2, "c": LONG_LIST}.items():
        assert [value for value in applied if value[0] == prefix] == numbered(prefix, count)


@on_both
@pytest.mark.parametrize("per_aggregate", [2, 100])
def test_the_first_of_many_deadlines_for_one_moment_are_applied_before_most_are_rewritten(
    consumer, per_aggregate
):
    deadlines = 8 * PLACED_PER_STEP
    things = [uuid4() for _ in range(deadlines // per_aggregate)]
    consumer.deliver(message(CREATE, create(thing)) for thing in things)
    for thing in things:
        consumer.send(thing, numbered("a", per_aggregate), **IN_AN_HOUR)
    consumer.work()
    consumer.database.write(outbox.delete())
    consumer.database.write(retries.update().values(due_at=consumer.database.now()))

    consumer.parts.scheduler.wake_up()
    for step in range(1, 4):
        consumer.parts.loop.step()
        untouched = [row for row in rows(consumer.database, retries) if row["reason"] == "date"]
        assert len(consumer.applied_values()) >= step
        assert deadlines - len(untouched) <= step * PLACED_PER_STEP


def test_a_new_command_passes_a_long_list_that_another_new_command_joins(consumer):
    first, second, _ = consumer.things
    consumer.send(first, numbered("a", LONG_LIST), **IN_AN_HOUR)
    consumer.work()
    make_due(consumer.database)
    consumer.send(first, ["a last"])
    consumer.send(second, ["b"])

    consumer.work()

    applied = consumer.applied_values()
    assert applied.index("b") < 2 * BATCH_SIZE
    applied.remove("b")
    assert applied == [*numbered("a", LONG_LIST), "a last"]


@on_both
def test_dated_rows_behind_a_blocked_list_are_due_no_longer(consumer):
    thing = consumer.things[0]
    consumer.send(thing, numbered("a", 76), **IN_AN_HOUR)
    consumer.work()
    first_id = rows(consumer.database, retries)[0]["id"]
    block = retries.update().where(retries.c.id == first_id)
    consumer.database.write(block.values(line=thing, joins=None, place=1, reason="attempt"))
    others = retries.update().where(retries.c.id != first_id)
    consumer.database.write(others.values(due_at=consumer.database.now()))

    consumer.work()

    _, *behind = rows(consumer.database, retries)
    assert {(row["line"], row["joins"], row["due_at"]) for row in behind} == {
        (thing, None, NEVER_DUE_TIMESTAMP)
    }
    places = [row["place"] for row in behind]
    assert places == sorted(set(places))
    assert consumer.applied_values() == []


@on_both
def test_each_sweep_for_stalled_lists_goes_on_where_the_last_one_ended(consumer):
    count = due_commands.WAIT_LISTS_PER_STALL_CHECK + 5
    stalled = {
        "component": "tests",
        "due_at": NEVER_DUE_TIMESTAMP,
        "body": b"",
        "properties": {},
        "place": 1,
    }
    consumer.database.write(retries.insert(), [stalled | {"line": uuid4()} for _ in range(count)])
    commands = due_commands.DueCommands(consumer.database, "tests")

    still_stalled = []
    for _ in range(2):
        commands.restart_stalled_lists()
        still_stalled.append(
            [row["due_at"] for row in rows(consumer.database, retries)].count(NEVER_DUE_TIMESTAMP)
        )

    assert still_stalled == [5, 0]
