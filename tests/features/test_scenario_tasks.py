"""Tasks and schedules in scenarios and through `wire`."""

from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from types import SimpleNamespace
from typing import Any
from uuid import uuid4
from zoneinfo import ZoneInfo

import pytest
from pytest_bdd import given, scenario

from domain import Task
from domain.ids import derive_command_id
from persistence.engine.database import Database
from persistence.tables import dead_letters
from tests.sample import with_task_settings, with_tasks
from tests.sample.with_task_settings import (
    BROKEN_YEAR,
    CLOSED_YEAR,
    Closed,
    NotConfirmed,
    ProviderSettings,
    SendReceipt,
)
from tests.sample.with_tasks import Book, Charge, Confirm, Decline
from worker import Aggregate, TeamSettings
from worker.definition.schedule import run_command
from worker.processing.follow_ups import InvalidFollowUp
from worker.runtime.exceptions import SettingsError
from worker.testing import Wire, World, steps
from worker.testing.backends import Backend, MemoryBackend, SQLBackend
from worker.testing.scenarios import Facade

HOUR = timedelta(hours=1)
DAY = timedelta(days=1)
TOKYO = ZoneInfo("Asia/Tokyo")
BOOKING_ID = 7


@dataclass(frozen=True, kw_only=True)
class Unhandled(Task):
    pass


@pytest.fixture(autouse=True)
def project(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("AGGREGATES", with_task_settings.__name__)
    module = SimpleNamespace(read_team_settings=lambda env: ProviderSettings())
    monkeypatch.setattr("worker.settings._project_module", lambda: module)


@pytest.fixture
def kind(backend: Backend) -> Aggregate:
    if isinstance(backend, SQLBackend):
        with_tasks.make_table(backend._database.engine)
    return with_tasks.BOOKING


@pytest.fixture
def wire(database: Database) -> Wire:
    with_tasks.make_table(database.engine)
    return Wire(database, with_task_settings.__name__)


@pytest.fixture(params=["world", "wire"])
def booked(request: pytest.FixtureRequest) -> World | Wire:
    """A scenario in memory, or a `Wire` on SQLite, in which one `Charge` is due."""
    if request.param == "world":
        world = World(Facade(with_tasks.BOOKING, MemoryBackend()))
        world.handle(Book(booking_id=BOOKING_ID))
        return world
    database = request.getfixturevalue("sqlite")
    with_tasks.make_table(database.engine)
    wire = Wire(database, with_task_settings.__name__)
    wire.send("booking.Book", booking_id=BOOKING_ID)
    return wire


def waiting_classes(tester: World | Wire) -> list[type[Any]]:
    return [type(follow_up.command) for follow_up in tester.follow_ups]


@scenario("tasks.feature", "A booking is charged, and gets a receipt")
def test_the_steps_for_tasks(backend: Backend) -> None:
    """Run the scenario on each backend."""


@scenario("tasks.feature", "A schedule creates a booking")
def test_the_step_for_schedules(backend: Backend) -> None:
    """Run the scenario on each backend."""


@given("a booking")
def a_booking(world: World) -> None:
    world.handle(Book(booking_id=world.id))


def test_the_steps_fail_if_other_tasks_are_due() -> None:
    world = World(Facade(with_tasks.BOOKING, MemoryBackend()))
    a_booking(world)
    with pytest.raises(AssertionError, match=r"No task Refund is due\. Due tasks: Charge\."):
        steps.the_task_is_due(world, "Refund")
    with pytest.raises(AssertionError):
        steps.no_task_is_due(world)


def test_a_scenario_sees_a_task_and_gives_its_result(world: World) -> None:
    book = Book(booking_id=world.id, amount=25)
    world.handle(book)
    (charge,) = world.tasks
    assert charge.amount == 25
    assert charge.command_id == derive_command_id(book.command_id, "task.Charge", 0)
    world.complete_task(charge, Decline(booking_id=world.id))
    assert (world.tasks, world.view().state) == ([], "open")
    world.advance()
    assert world.view().state == "declined"
    decline_id = derive_command_id(charge.command_id, "booking.Decline", 0)
    assert world.outcomes[-1].command_id == decline_id


def test_wire_publishes_the_events_of_a_given_result(wire: Wire) -> None:
    command_id = uuid4()
    wire.send("booking.Book", booking_id=BOOKING_ID, command_id=command_id)
    (charge,) = wire.tasks
    assert charge.command_id == derive_command_id(command_id, "task.Charge", 0)
    wire.advance(HOUR)
    wire.complete_task(charge, Decline(booking_id=BOOKING_ID))
    assert [follow_up.due_at for follow_up in wire.follow_ups] == [wire.now]
    (declined,) = wire.advance()
    decline_id = derive_command_id(charge.command_id, "booking.Decline", 0)
    assert (declined.type, declined.body["command_id"]) == ("booking.Declined", str(decline_id))


def test_queries_read_the_scenario_and_a_domain_error_ends_the_task(world: World) -> None:
    world.handle(Book(booking_id=world.id))
    receipt = SendReceipt(booking_id=world.id)
    world.complete_task(world.tasks[0], [receipt, receipt, Confirm(booking_id=world.id)])
    early, late = world.tasks
    world.run_task(early)
    assert isinstance(world.error, NotConfirmed)
    world.error = None
    world.advance()
    world.run_task(late)
    assert (world.error, world.follow_ups) == (None, [])


def test_on_wire_a_domain_error_is_raised_and_makes_a_dead_letter(wire: Wire) -> None:
    wire.send("booking.Book", booking_id=BOOKING_ID)
    wire.complete_task(wire.tasks[0], SendReceipt(booking_id=BOOKING_ID))
    with pytest.raises(NotConfirmed):
        wire.run_task(wire.tasks[0])
    (letter,) = wire.component.database.read(dead_letters.select())
    assert (letter.kind, letter.type, wire.tasks) == ("rejected", "task.SendReceipt", [])


def test_advance_runs_no_task_and_no_schedule(booked: World | Wire) -> None:
    tasks = booked.tasks
    booked.advance(timedelta(days=30))
    assert booked.tasks == tasks
    assert waiting_classes(booked) == [Charge]


def test_a_failed_task_keeps_its_id_and_gets_the_given_settings(booked: World | Wire) -> None:
    (charge,) = booked.tasks
    with pytest.raises(ConnectionError):
        booked.run_task(charge, settings=ProviderSettings(is_provider_down=True))
    assert booked.tasks == [charge]
    booked.run_task(charge, settings=ProviderSettings(card_limit=1))
    assert waiting_classes(booked) == [Decline]


def test_a_task_with_a_date_cannot_end_before_it(booked: World | Wire) -> None:
    booked.run_task(booked.tasks[0])
    booked.advance()
    (waiting,) = booked.follow_ups
    assert (booked.tasks, waiting.due_at) == ([], booked.now + HOUR)
    assert isinstance(waiting.command, SendReceipt)
    with pytest.raises(ValueError, match="SendReceipt is due only in 1:00:00"):
        booked.run_task(waiting.command)
    booked.advance(HOUR)
    booked.run_task(waiting.command)
    assert booked.follow_ups == []


def test_a_task_ends_only_once(booked: World | Wire) -> None:
    (charge,) = booked.tasks
    booked.complete_task(charge)
    with pytest.raises(ValueError, match=r"The task Charge with the id \S+ does not wait"):
        booked.complete_task(charge, Confirm(booking_id=BOOKING_ID))
    assert booked.follow_ups == []


def test_bad_input_is_refused_and_the_task_keeps_waiting(booked: World | Wire) -> None:
    (charge,) = booked.tasks
    tester: Any = booked
    with pytest.raises(TypeError, match="The method for Charge must return None, a command"):
        tester.complete_task(charge, "paid")
    with pytest.raises(InvalidFollowUp, match="Unhandled is not a task of any class"):
        tester.complete_task(charge, [Confirm(booking_id=BOOKING_ID), Unhandled()])
    with pytest.raises(InvalidFollowUp, match="Confirm cannot be"):
        tester.complete_task(charge, Confirm(booking_id=-(2**70)))
    with pytest.raises(TypeError, match="Pass one of the entries of `tasks`"):
        tester.run_task(Charge)
    with pytest.raises(SettingsError, match="needs settings of the class ProviderSettings"):
        tester.run_task(charge, settings=TeamSettings())
    with pytest.raises(TypeError, match="`settings` must be an instance"):
        tester.run_task(charge, settings={"card_limit": 1})
    assert waiting_classes(booked) == [Charge]


def test_handle_refuses_a_task() -> None:
    world = World(Facade(with_tasks.BOOKING, MemoryBackend()))
    with pytest.raises(TypeError, match="Charge is a task"):
        world.handle(Charge(booking_id=BOOKING_ID, amount=1))


def dates_after(now: datetime, count: int) -> list[int]:
    """Return the ids of the bookings that the next runs of the schedule create."""
    return [int(f"{now.astimezone(TOKYO) + days * DAY:%Y%m%d}") for days in range(1, count + 1)]


def test_a_schedule_runs_once_for_a_given_time_with_the_ids_of_production(
    booked: World | Wire,
) -> None:
    now, at = booked.now, datetime(2020, 1, 1, 15, tzinfo=UTC)
    booked.run_schedule("daily", at=at)
    (book,) = (each.command for each in booked.follow_ups if isinstance(each.command, Book))
    run_id = run_command("daily", at).command_id
    assert book.command_id == derive_command_id(run_id, "tests", "booking.Book")
    assert (book.booking_id, booked.now) == (20200102, now)
    with pytest.raises(ValueError, match="has already run for 2020-01-02T00:00:00"):
        booked.run_schedule("daily", at=at.astimezone(TOKYO))


def test_a_started_schedule_runs_at_each_time_that_has_not_run(booked: World | Wire) -> None:
    booked.complete_task(booked.tasks[0])
    started_at = booked.now
    booked.start_schedule("daily")
    booked.run_schedule("daily")
    booked.run_schedule("daily")
    booked.advance(4 * DAY)
    assert [charge.booking_id for charge in booked.tasks] == dates_after(started_at, 4)
    midnight = started_at.astimezone(TOKYO).replace(hour=0, minute=0, second=0, microsecond=0)
    due_times = [started_at, started_at, midnight + 3 * DAY, midnight + 4 * DAY]
    assert [follow_up.due_at for follow_up in booked.follow_ups] == due_times


def test_wire_returns_the_events_of_a_started_schedule(wire: Wire) -> None:
    dates = dates_after(wire.now, 2)
    wire.start_schedule("daily")
    assert [event.body["booking_id"] for event in wire.advance(2 * DAY)] == dates


def test_a_wrong_name_or_time_of_a_schedule_is_refused(booked: World | Wire) -> None:
    tester: Any = booked
    for method in (booked.run_schedule, booked.start_schedule):
        with pytest.raises(KeyError, match=r"no schedule 'weekly'\. Its schedules: daily"):
            method("weekly")
    with pytest.raises(ValueError, match=r"plans no run at .* next time is 2020-01-01T15:00:00"):
        booked.run_schedule("daily", at=datetime(2020, 1, 1, tzinfo=UTC))
    with pytest.raises(ValueError, match="needs a time zone"):
        booked.run_schedule("daily", at=datetime.fromisoformat("2020-01-01"))
    with pytest.raises(TypeError, match="`at` must be a datetime, not str"):
        tester.run_schedule("daily", at="2020-01-01")


def test_a_scenario_shows_the_errors_of_a_schedule() -> None:
    world = World(Facade(with_tasks.BOOKING, MemoryBackend()))
    world.run_schedule("daily", at=datetime(CLOSED_YEAR, 1, 1, tzinfo=TOKYO))
    assert isinstance(world.error, Closed)
    with pytest.raises(RuntimeError, match="a bug"):
        world.run_schedule("daily", at=datetime(BROKEN_YEAR, 1, 1, tzinfo=TOKYO))
    assert world.follow_ups == []


def test_wire_retries_a_failing_run_until_it_is_a_dead_letter(wire: Wire) -> None:
    wire.run_schedule("daily", at=datetime(BROKEN_YEAR, 1, 1, tzinfo=TOKYO))
    assert not wire.component.database.read(dead_letters.select())
    assert wire.advance(7 * DAY) == []
    (letter,) = wire.component.database.read(dead_letters.select())
    assert (letter.type, letter.kind) == ("RunSchedule", "failed")
