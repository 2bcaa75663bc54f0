"""`self.now` of a command handler, and `self.database` of a task handler."""

from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest

from domain import handles
from persistence.engine.errors import StatementRefused
from tests.sample import with_reactions
from tests.sample.with_reactions import (
    BOOK,
    PATRON,
    CountDemand,
    Patron,
    PatronHandler,
    PlaceHold,
    Statistics,
    holds,
)
from worker import TaskHandler
from worker.testing import MemoryRepository

DAY = timedelta(days=1)
NEW_YEAR = datetime(2040, 1, 1, tzinfo=UTC)
ANN, BOB, ATLAS = 1, 2, 70


def test_now_is_the_time_from_which_a_delay_counts(world):
    world.advance(400 * DAY)
    world.handle(PlaceHold(patron_id=ANN, book_id=ATLAS, days=3))
    assert world.view(ANN).until == world.follow_ups[-1].due_at == world.now + 3 * DAY


def test_a_waiting_command_sees_its_due_time_as_now(world):
    due_at = world.now + DAY
    world.client.send(PlaceHold(patron_id=ANN, book_id=ATLAS, days=60), deliver_at=due_at)
    world.advance(30 * DAY)
    assert world.view(ANN).until == due_at + 60 * DAY


def test_a_handler_alone_has_the_real_time():
    handler = PatronHandler(MemoryRepository(Patron, "patron"), 0, 0)
    before = datetime.now(UTC)
    assert before <= handler.now <= datetime.now(UTC)


class Assigning(PatronHandler):
    def __init__(self, *arguments, **keywords):
        super().__init__(*arguments, **keywords)
        self.now = NEW_YEAR


class WithProperty(PatronHandler):
    @property
    def now(self):
        return NEW_YEAR


class FixedClock:
    now = NEW_YEAR


class WithMixin(PatronHandler, FixedClock):
    pass


@pytest.mark.parametrize("handler", [Assigning, WithProperty, WithMixin])
def test_a_handler_may_define_now_itself(world, monkeypatch, handler):
    monkeypatch.setattr(with_reactions, "AGGREGATES", (replace(PATRON, handler=handler), BOOK))
    world.handle(PlaceHold(patron_id=ANN, book_id=ATLAS, days=1))
    assert world.view(ANN).until == NEW_YEAR + DAY


def test_a_handler_that_is_a_dataclass_may_have_a_required_field_now():
    @dataclass
    class WithField(PatronHandler):
        now: Any
        fee: int

    assert WithField(NEW_YEAR, 5).now == NEW_YEAR


def test_a_task_handler_may_have_database_as_a_field_or_from_a_mixin():
    @dataclass
    class WithField(TaskHandler):
        database: str
        port: int

    class Warehouse:
        def database(self):
            return "warehouse"

    class Exporting(TaskHandler, Warehouse):
        pass

    assert WithField("warehouse", 5).database == Exporting(None, None).database() == "warehouse"


def test_a_task_reads_a_projection_of_the_scenario(world):
    world.handle(PlaceHold(patron_id=ANN, book_id=ATLAS))
    world.handle(PlaceHold(patron_id=BOB, book_id=ATLAS))
    world.advance()
    world.run_task(world.tasks[0])
    world.advance()
    assert world.view(ATLAS).demand == 2


def run_with(world, monkeypatch, task_handler):
    monkeypatch.setattr(with_reactions, "TASK_HANDLERS", (task_handler,))
    world.handle(PlaceHold(patron_id=ANN, book_id=ATLAS))
    world.advance()
    world.run_task(*world.tasks)


def test_the_database_of_a_task_refuses_to_write(world, monkeypatch):
    class Writing(TaskHandler):
        @handles(CountDemand)
        def count_demand(self, task: CountDemand) -> None:
            self.database.read(holds.delete().returning(holds.c.book_id))

    with pytest.raises(StatementRefused, match=r"To change something, return a command"):
        run_with(world, monkeypatch, Writing)
    assert world.database.read(holds.select()) == [(ATLAS,)]


def test_a_task_handler_may_define_database_itself(world, monkeypatch):
    warehouse = []

    class Exporting(TaskHandler):
        def __init__(self, *arguments):
            super().__init__(*arguments)
            self.database = warehouse

        @handles(CountDemand)
        def count_demand(self, task: CountDemand) -> None:
            self.database.append(self.queries("book").get(task.book_id).reservations)

    run_with(world, monkeypatch, Exporting)
    assert warehouse == [1]


def test_a_task_handler_that_a_test_has_created_says_why_it_has_no_database():
    with pytest.raises(AttributeError, match=r"Run its task with `world\.run_task`"):
        Statistics(None, lambda name: None).handle(CountDemand(book_id=ATLAS))
