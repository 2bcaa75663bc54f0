"""`@message` is `@dataclass(frozen=True, kw_only=True)`, for type checkers and for a project."""

import re
import subprocess

import pytest

from tests.support.new_project import NewProject
from tests.support.project import PYTHON, ROOT, environment
from tools.node import node_modules

pytestmark = pytest.mark.slow

LONG_FORM = "@dataclass(frozen=True, kw_only=True)"
PROGRAM = """\
from dataclasses import asdict, dataclass, field, replace

from domain import Command, message


@message
class Pay(Command):
    notes: list[str] = field(default_factory=list)
    order_id: int = field(repr=False)


@dataclass(frozen=True, kw_only=True)
class PayLater(Pay):
    days: int


@message
class Paid:
    cents: int


pay = Pay(order_id=7)
asdict(replace(pay, order_id=8))
PayLater(order_id=7, days=1, command_id=pay.command_id)

Pay(order_id=7, order=7)  # error
Pay(order_id="7")  # error
Pay()  # error
Paid(500)  # error
print(pay.order)  # error
pay.order_id = 8  # error
pay.command_id = pay.command_id  # error
Paid(cents=500).cents = 1  # error
"""


def mypy():
    return [PYTHON, "-m", "mypy", "--strict", "--follow-imports=silent"]


def pyright():
    return [node_modules() / ".bin" / "pyright", "--pythonpath", PYTHON]


@pytest.mark.parametrize("checker", [mypy, pyright])
def test_a_type_checker_reports_exactly_the_marked_lines(checker, tmp_path):
    (tmp_path / "program.py").write_text(PROGRAM)
    result = subprocess.run(
        [*checker(), "program.py"],
        cwd=tmp_path,
        env=environment(MYPYPATH=str(ROOT)),
        capture_output=True,
        text=True,
        timeout=240,
        check=False,
    )
    lines = enumerate(PROGRAM.splitlines(), start=1)
    expected = {number for number, line in lines if line.endswith("# error")}
    reported = re.findall(r"program\.py:(\d+):(?:\d+ -)? error", result.stdout)
    assert set(map(int, reported)) == expected, result.stdout + result.stderr


def test_switching_to_it_changes_neither_the_catalogue_nor_a_table(tmp_path):
    project = NewProject(tmp_path)
    project.call("shop new aggregate order")
    file = project.folder / "shop/domain/order.py"
    short = file.read_text()
    assert "handles, message\n" in short
    assert short.count("@message") == 4

    file.write_text(short.replace("@message", LONG_FORM))
    before = project.call("shop catalog", "shop new migration nothing")
    assert "order.UpdateValue" in before
    assert "No migration is needed" in before

    file.write_text(short)
    assert project.call("shop catalog", "shop new migration nothing") == before


def test_an_aggregate_may_be_named_message(tmp_path):
    project = NewProject(tmp_path)
    project.call("shop new aggregate message")
    assert "5 passed" in project.call("pytest -k 'memory and not rule'")
