"""Crash counts find the command that ends its processes."""

from unittest.mock import Mock
from uuid import uuid4

import pytest

from persistence.engine.database import Database
from persistence.engine.errors import (
    DatabaseUnavailable,
)
from persistence.messages import crash_counts
from persistence.tables import dead_letters, retries
from persistence.unit_of_work import UnitOfWork
from tests.sample.thing_table import things
from tests.support.component import rows
from tests.support.failing_batches import (
    REFUSED,
    FailingBatchLoop,
    fine,
    objecting,
)
from tests.support.messages import create, message, update
from worker.amqp.intake import Delivery
from worker.consumer.batch import BatchProcessor


@pytest.fixture
def world(sqlite: Database) -> FailingBatchLoop:
    return FailingBatchLoop(sqlite)


def test_what_has_returned_twice_is_set_aside_in_its_order_before_anything_is_applied(world):
    thing = uuid4()
    world.settle(1, fine)
    for body in (create(thing), update(thing, "red"), update(thing, "blue")):
        world.deliver(body, maybe_poison=True)
    world.deliver(update(thing, "new"))
    world.go_on(fine, steps=1)
    assert world.reasons() == ["attempt", "turn", "turn"]
    assert world.tried[1:] == [[2, 3, 4]]
    world.takes_waiting = True
    world.scheduler.wake_up()
    assert world.go_on(fine)["applied"] == 5
    assert "new" in [row["value"] for row in rows(world.component.database, things)]


def test_commands_without_an_aggregate_are_set_aside_too(world):
    for tag in (1, 2):
        command_id = uuid4()
        body = {"command_id": str(command_id), "cancels": str(uuid4())}
        world.intake.waiting.append(Delivery(tag, True, message("CancelCommand", body)))
        world.tags[command_id] = tag
    world.go_on(fine, steps=1)
    assert world.reasons() == ["attempt"] * 2


def test_commands_with_which_a_process_has_ended_are_applied_alone(world):
    world.settle(3, objecting(REFUSED, 1, 2, 3))
    before = len(world.tried)
    world.make_all_due(starts=1)
    assert world.go_on(fine)["applied"] == 3
    assert world.tried[before:] == [[1], [2], [3]]


def test_a_command_that_ends_every_process_becomes_a_dead_letter(world):
    world.settle(1, objecting(REFUSED, 1))
    world.make_all_due(starts=world.component.settings.max_attempts)
    assert world.go_on(fine)["failed"] == 1
    (letter,) = rows(world.component.database, dead_letters)
    assert letter["kind"] == "crash"


@pytest.mark.parametrize("starts", [0, 1])
def test_a_start_is_counted_until_the_process_has_survived_it(world, monkeypatch, starts):
    """A process that ends takes nothing back; a second one waits before it tries the command."""

    def waiting() -> tuple[int, bool]:
        (row,) = rows(world.component.database, retries)
        return row["starts"], row["due_at"] > world.component.database.now()

    def write(unit: UnitOfWork) -> None:
        raise DatabaseUnavailable("gone")

    def look_and_survive(processor: BatchProcessor) -> None:
        during.append(waiting())
        survive(processor)

    during: list[tuple[int, bool]] = []
    survive = BatchProcessor.lower_crash_counts
    world.settle(1, objecting(REFUSED, 1))
    world.make_all_due(starts)
    monkeypatch.setattr(UnitOfWork, "write", write)
    monkeypatch.setattr(BatchProcessor, "lower_crash_counts", look_and_survive)
    with pytest.raises(DatabaseUnavailable):
        world.go_on(fine)
    assert during[-1] == (starts + 1, starts > 0)
    assert waiting()[0] == starts


def test_a_start_that_an_outage_has_left_is_taken_for_no_death(world, monkeypatch):
    add_to_counts = crash_counts._add_to_counts

    def only_raise(database: Database, row_ids: set[int], addend: int) -> set[int]:
        if addend < 0:
            raise DatabaseUnavailable("gone")
        return add_to_counts(database, row_ids, addend)

    world.settle(1, objecting(REFUSED, 1))
    world.make_all_due(starts=world.component.settings.max_attempts - 1)
    with monkeypatch.context() as outage:
        outage.setattr(crash_counts, "_add_to_counts", only_raise)
        outage.setattr(UnitOfWork, "write", Mock(side_effect=DatabaseUnavailable("gone")))
        with pytest.raises(DatabaseUnavailable):
            world.go_on(fine)
    world.make_all_due(starts=world.component.settings.max_attempts)  # as it is, but due
    world.connect()
    assert world.go_on(fine)["applied"] == 1
