"""The start, the doctor and a project's tests refuse code that will not do what it says."""

import json
from pathlib import Path
from subprocess import CalledProcessError

import pytest

from tests.sample import with_tasks
from tests.support import interpreter
from tests.support.project import ROOT, environment
from worker.tooling.dev.ports import find_free_port

CARELESS_CODE = """
from typing import Annotated
import pydantic
"""
TEST = """
from careless import Book

def test_charge(world):
    world.handle(Book(booking_id=1, amount=-5))
    world.run_task(*world.tasks)
"""
LIMIT = "careless.Book.amount has a limit of another library, which is not enforced: gt=0."
META = "Add `Meta(min=<the first value above 0>)`"


@pytest.fixture
def variables(tmp_path):
    sample = Path(with_tasks.__file__).read_text().partition("# No migration")[0]
    sample = sample.replace("amount: int = 10", "amount: Annotated[int, pydantic.Field(gt=0)]")
    (tmp_path / "careless.py").write_text(CARELESS_CODE + sample)
    return {"AGGREGATES": "careless", "PYTHONPATH": f"{tmp_path}:{ROOT}"}


def test_the_start_and_the_doctor_refuse_a_foreign_limit(system, variables):
    tasks = system.start("tasks", **variables)
    assert tasks.wait() == 1
    assert LIMIT in tasks.log()

    with pytest.raises(CalledProcessError) as failure:
        system.call(
            "doctor", "--json", MANAGEMENT_URL=f"http://127.0.0.1:{find_free_port()}", **variables
        )
    findings = json.loads(failure.value.stdout)["findings"]
    (limit,) = (each for each in findings if LIMIT in each["sentence"])
    assert limit["code"] == "invalid-definition"
    assert META in limit["sentence"]


@pytest.mark.parametrize("role", ["consume", "relay", "tasks"])
def test_each_process_refuses_a_coroutine_in_a_task_handler(system, variables, tmp_path, role):
    module = tmp_path / "careless.py"
    module.write_text(module.read_text().replace("def charge", "async def charge"))
    process = system.start(role, **variables)
    assert process.wait() == 1
    assert "careless.Payments.charge is `async`" in process.log()
    assert "`AsyncTaskHandler`" in process.log()


SEATS = """
from dataclasses import dataclass
from sqlalchemy import text
from domain import AggregateRoot, Command, CommandHandler, handles, message
from worker import Aggregate

@dataclass
class SeatDTO:
    id: int
    guest: str = ""
    version: int = 0

class Seat(AggregateRoot[SeatDTO]):
    @message
    class Reserved:
        guest: str

@message
class Reserve(Command):
    seat_id: int

class Seats(CommandHandler[Seat]):
    def __init__(self, repository, unit):
        super().__init__(repository)
        self.unit = unit

    @handles(Reserve)
    def reserve(self, command):
        if command.seat_id == 2:
            self.unit.session.execute(text("INSERT INTO seats VALUES (2, 'Bob', 1)"))
            return self.unchanged()
        seat = Seat(SeatDTO(command.seat_id))
        seat.dto.gust = "Ann"
        return self.saved(seat, Seat.Reserved(guest="Ann"))

options = {"dependencies": lambda unit, _: {"unit": unit}}
AGGREGATES = (Aggregate(name="seat", handler=Seats, **options),)
"""
TEST_OF_SEATS = """
from seats import Reserve

def test_attribute(world):
    world.handle(Reserve(seat_id=1))

def test_write(world):
    world.handle(Reserve(seat_id=2))
"""


@pytest.mark.slow
def test_a_test_with_world_fails_on_a_mistake_in_a_handler(tmp_path):
    (tmp_path / "seats.py").write_text(SEATS)
    (tmp_path / "test_seats.py").write_text(TEST_OF_SEATS)
    arguments = ["pytest", "-p", "worker.testing", "-W", "error", "-k", "memory"]
    variables = environment(AGGREGATES="seats", PYTHONPATH=f"{tmp_path}:{ROOT}")
    done = interpreter.run(arguments, variables, tmp_path)
    assert "2 failed" in done.stdout, done.stdout + done.stderr
    for words in "no field `gust`", "has written to the database, and returned `unchanged()`":
        assert words in done.stdout


@pytest.mark.slow
def test_a_test_with_world_fails_on_a_foreign_limit(tmp_path, variables):
    (tmp_path / "test_careless.py").write_text(TEST)
    arguments = ["pytest", "-p", "worker.testing", "-W", "error", "-k", "memory"]
    done = interpreter.run(arguments, environment(**variables), tmp_path)
    assert done.returncode == 1, done.stdout + done.stderr
    for words in LIMIT, META:
        assert words in done.stdout
