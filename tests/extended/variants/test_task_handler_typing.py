"""`mypy --strict` accepts a correct task handler, and reports the mistakes of a wrong one."""

import os
import re
import subprocess

import pytest

from tests.support.project import PYTHON, ROOT

pytestmark = [pytest.mark.slow, pytest.mark.long]

PROGRAM = """
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import assert_type

from domain import InternalCommand, Task, handles
from worker import Schedule, TaskHandler, TeamSettings
from worker.testing import World

@dataclass(frozen=True, kw_only=True)
class ShopSettings(TeamSettings):
    payments_url: str

@dataclass(frozen=True, kw_only=True)
class Charge(Task):
    order_id: int

@dataclass(frozen=True, kw_only=True)
class Reconcile(Task):
    until: datetime

@dataclass(frozen=True, kw_only=True)
class Pay(InternalCommand):
    order_id: int

class Decline(InternalCommand): ...
class OrderView: ...

class Payments(TaskHandler[ShopSettings]):
    retry_for = timedelta(minutes=25)

    @handles(Charge)
    def charge(self, task: Charge) -> Pay | Decline:
        assert_type(self.settings.payments_url, str)
        assert_type(self.queries(OrderView).get(task.order_id), OrderView)
        return Pay(order_id=task.order_id)

    @handles(Reconcile)
    def reconcile(self, task: Reconcile) -> list[Pay]:
        return []

class WithoutSettings(TaskHandler):
    @handles(Charge)
    def charge(self, task: Charge) -> None:
        assert_type(self.settings, TeamSettings)

def nightly(at: datetime) -> Reconcile:
    return Reconcile(until=at)

TASK_HANDLERS = (Payments, WithoutSettings)
SCHEDULES = (Schedule("nightly", "0 3 * * *", nightly, zone="Europe/Prague"),)

def test(world: World, results: list[Pay]) -> None:
    (charge,) = world.tasks
    world.complete_task(charge, Pay(order_id=charge.order_id))
    world.complete_task(charge, results)
    world.complete_task(charge, "paid")  # error

class Wrong(TaskHandler[ShopSettings]):
    timeout = 30  # error

    @handles(Charge)  # error
    def other_task(self, task: Reconcile) -> None:
        self.settings.mail_url  # error

class NoSettings(TaskHandler[str]): ...  # error
"""


def test_mypy_reports_exactly_the_marked_lines(tmp_path):
    (tmp_path / "program.py").write_text(PROGRAM)
    result = subprocess.run(
        [PYTHON, "-m", "mypy", "--strict", "--follow-imports=silent", "program.py"],
        cwd=tmp_path,
        env={**os.environ, "MYPYPATH": str(ROOT)},
        capture_output=True,
        text=True,
        timeout=240,
        check=False,
    )
    lines = enumerate(PROGRAM.splitlines(), start=1)
    expected = {number for number, line in lines if line.endswith("# error")}
    reported = re.findall(r"^program\.py:(\d+): error", result.stdout, re.MULTILINE)
    assert set(map(int, reported)) == expected, result.stdout + result.stderr
