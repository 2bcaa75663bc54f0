"""`mypy --strict` accepts a correct subscription, and reports the mistakes of a wrong one."""

import os
import re
import subprocess

import pytest

from tests.support.project import PYTHON, ROOT

pytestmark = [pytest.mark.slow, pytest.mark.long]

PROGRAM = """
from dataclasses import dataclass
from typing import assert_type

from domain import InternalCommand
from worker import Subscription

@dataclass(frozen=True, kw_only=True)
class Ship(InternalCommand):
    order_id: int

@dataclass(frozen=True, kw_only=True)
class Dispatched:
    id: str
    order_id: int

@dataclass
class Lost:
    number: int

def dispatched(event: Dispatched) -> Ship:
    return Ship(order_id=event.order_id)

def lost(event: Lost) -> Ship | None:
    return None

def several(event: Lost) -> list[Ship]:
    return []

ONE = (Subscription("shipping.events", "parcel.Dispatched", dispatched),)
SUBSCRIPTIONS: tuple[Subscription, ...] = (
    Subscription("a", "b", dispatched, id=lambda event: event.id),
    Subscription("a", "c", lost, version=2, id=lambda event: assert_type(event, Lost).number),
    Subscription("a", "d", lost, id=lambda event: event.id),  # error
    Subscription("a", "e", several),  # error
    Subscription("a", "f", lost, version="2"),  # error
)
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
