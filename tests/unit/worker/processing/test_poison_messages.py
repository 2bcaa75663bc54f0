"""Crash counts find the command that ends its processes."""

from unittest.mock import Mock
from uuid import uuid4

import pytest

from persistence.batches.batch import Batch
from persistence.engine.database import Database
from persistence.engine.errors import (
    DatabaseUnavailable,
)
from persistence.tables import dead_letters, retries
from persistence.waiting import crash_counts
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
from worker.processing.processor import Processor


@pytest.fixture
def harness(sqlite: Database) -> FailingBatchLoop:
    return FailingBatchLoop(sqlite)


def test_what_has_returned_twice_is_set_aside_in_its_order_before_anything_is_applied(harness):
    thing = uuid4()
    harness.settle(1, fine)
    for body in (create(thing), update(thing, "red"), update(thing, "blue")):
        harness.deliver(body, is_suspected_poison=True)
    harness.deliver(update(thing, "new"))
    harness.go_on(fine, steps=1)
    assert harness.reasons() == ["attempt", "turn", "turn"]
    assert harness.tried[1:] == [[2, 3, 4]]
    harness.takes_waiting = True
    harness.scheduler.wake_up()
    assert harness.go_on(fine)["applied"] == 5
    assert "new" in [row["value"] for row in rows(harness.component.database, things)]


def test_commands_without_an_aggregate_are_set_aside_too(harness):
    for tag in (1, 2):
        command_id = uuid4()
        body = {"command_id": str(command_id), "cancels": str(uuid4())}
        harness.intake.waiting.append(Delivery(tag, True, message("CancelCommand", body)))
        harness.tags[command_id] = tag
    harness.go_on(fine, steps=1)
    assert harness.reasons() == ["attempt"] * 2


def test_commands_with_which_a_process_has_ended_are_applied_alone(harness):
    harness.settle(3, objecting(REFUSED, 1, 2, 3))
    before = len(harness.tried)
    harness.make_all_due(starts=1)
    assert harness.go_on(fine)["applied"] == 3
    assert harness.tried[before:] == [[1], [2], [3]]


def test_a_command_that_ends_every_process_becomes_a_dead_letter(harness):
    harness.settle(1, objecting(REFUSED, 1))
    harness.make_all_due(starts=harness.component.settings.max_attempts)
    assert harness.go_on(fine)["failed"] == 1
    (letter,) = rows(harness.component.database, dead_letters)
    assert letter["kind"] == "crash"


@pytest.mark.parametrize("starts", [0, 1])
def test_a_start_is_counted_until_the_process_has_survived_it(harness, monkeypatch, starts):
    """A process that ends takes nothing back; a second one waits before it tries the command."""

    def waiting() -> tuple[int, bool]:
        (row,) = rows(harness.component.database, retries)
        return row["starts"], row["due_at"] > harness.component.database.now()

    def write(batch: Batch) -> None:
        raise DatabaseUnavailable("gone")

    def look_and_survive(processor: Processor) -> None:
        during.append(waiting())
        survive(processor)

    during: list[tuple[int, bool]] = []
    survive = Processor.lower_crash_counts
    harness.settle(1, objecting(REFUSED, 1))
    harness.make_all_due(starts)
    monkeypatch.setattr(Batch, "write", write)
    monkeypatch.setattr(Processor, "lower_crash_counts", look_and_survive)
    with pytest.raises(DatabaseUnavailable):
        harness.go_on(fine)
    assert during[-1] == (starts + 1, starts > 0)
    assert waiting()[0] == starts


def test_a_start_that_an_outage_has_left_is_taken_for_no_death(harness, monkeypatch):
    add_to_counts = crash_counts._add_to_counts

    def only_raise(database: Database, row_ids: set[int], addend: int) -> set[int]:
        if addend < 0:
            raise DatabaseUnavailable("gone")
        return add_to_counts(database, row_ids, addend)

    harness.settle(1, objecting(REFUSED, 1))
    harness.make_all_due(starts=harness.component.settings.max_attempts - 1)
    with monkeypatch.context() as outage:
        outage.setattr(crash_counts, "_add_to_counts", only_raise)
        outage.setattr(Batch, "write", Mock(side_effect=DatabaseUnavailable("gone")))
        with pytest.raises(DatabaseUnavailable):
            harness.go_on(fine)
    harness.make_all_due(starts=harness.component.settings.max_attempts)  # as it is, but due
    harness.connect()
    assert harness.go_on(fine)["applied"] == 1


def test_a_count_is_lowered_when_a_lost_session_no_longer_locks_its_row(postgresql):
    harness = FailingBatchLoop(postgresql)
    harness.settle(1, objecting(REFUSED, 1))
    (row,) = rows(postgresql, retries)
    counts = crash_counts.CommandCrashCounts()
    counts.raise_counts(postgresql, [row["id"]])
    with postgresql.engine.begin() as lost_session:
        lost_session.execute(retries.select().with_for_update())
        counts.lower_counts(postgresql)
    counts.raise_counts(postgresql, [row["id"]])
    assert rows(postgresql, retries)[0]["starts"] == 1
    counts.lower_counts(postgresql)
    assert rows(postgresql, retries)[0]["starts"] == 0
