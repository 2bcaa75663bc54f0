"""The tables of tests/README.md name tests that exist, in the suites that they say."""

import re
import subprocess

import pytest

from tests.support.kill_points import CONSUMER_POINTS, RELAY_POINTS
from tests.support.pages import page_path
from tests.support.project import PYTHON, ROOT, environment

pytestmark = pytest.mark.slow


def collected_by(target: str) -> list[str]:
    """Return the tests that a target of the Makefile runs, as paths below `tests`."""
    make = ["make", "--silent", "--old-file=setup", f"PYTHON={PYTHON}", target]
    variables = environment(PYTEST_ADDOPTS="--collect-only --quiet", PYTHONWARNINGS="")
    output = subprocess.check_output(make, cwd=ROOT, env=variables, text=True, timeout=240)
    return re.findall(r"^tests/(.+::.+)$", output, re.MULTILINE)


def table(heading: str) -> list[list[str]]:
    """Return the cells of each row of the table in a section."""
    text = (ROOT / "tests" / "README.md").read_text()
    section = text.partition(f"\n## {heading}\n")[2].partition("\n## ")[0]
    _, _, *rows = (line for line in section.splitlines() if line.startswith("|"))
    return [[cell.strip() for cell in row.split("|")[1:-1]] for row in rows]


def missing(names: list[str], tests: list[str]) -> list[str]:
    """Return the names that are no folder, file or function of these tests."""
    patterns = {name: re.compile(rf"{re.escape(name)}(/|::|\[|$)") for name in names}
    return [name for name, pattern in patterns.items() if not any(map(pattern.match, tests))]


def test_make_test_runs_the_named_tests_of_each_promise_and_feature_and_each_kill_point():
    tests = collected_by("test")
    rows = table("Promises")
    page = page_path("explanation/promises.md").read_text()
    numbers = [promise.partition(".")[0] for promise, _ in rows if promise]
    assert numbers == re.findall(r"^(\d+)\. ", page, re.MULTILINE)
    assert missing([f"integration/{name.strip('`')}" for _, name in rows], tests) == []

    names = [name for _, cell, _ in table("Features") for name in re.findall("`(.+?)`", cell)]
    assert missing(names, tests) == []

    kills = [test for test in tests if test.startswith("integration/test_kill_points.py")]
    killed_at = {test.partition("[postgresql-")[2].removesuffix("]") for test in kills}
    assert killed_at >= {*CONSUMER_POINTS, *RELAY_POINTS}


def test_make_test_extended_runs_the_named_tests_of_each_feature():
    names = [name for _, _, cell in table("Features") for name in re.findall("`(.+?)`", cell)]
    assert missing(names, collected_by("test-extended")) == []
