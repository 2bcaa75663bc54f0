"""A type checker compares the command of a method with the class in its `@handles`."""

import os
import re
import subprocess
from pathlib import Path

import pytest

from tests.support.project import PYTHON, ROOT

pytestmark = pytest.mark.slow

HEADER = """
from collections.abc import Iterable, Iterator
from typing import Any, assert_type

from domain import Change, Command, CommandHandler, handles

class Open(Command): ...
class OpenJointly(Open): ...
class Close(Command): ...
"""
CORRECT = """
class Handler(CommandHandler[Any]):
    @handles(Open)
    def exact(self, command: Open) -> Change:
        raise NotImplementedError

    @handles(OpenJointly)
    def base_class(self, command: Open) -> Iterable[Change]:
        return [self.exact(command=command)]

    @handles(Open)
    def union(self, command: Open | Close) -> list[Change]:
        return []

    @handles(Close)
    def generator(self, close: Close, note: str = "") -> Iterator[Change]:
        yield from self.union(close)

    @handles(Close)
    def other_result(self, command: Command) -> int:
        return 1

class Subclass(Handler):
    @handles(Open)
    def exact(self, command: Open) -> Change:
        return super().exact(command)

def call(handler: Handler) -> None:
    assert_type(handler.exact(Open()), Change)
    assert_type(handler.base_class(Open()), Iterable[Change])
    assert_type(handler.other_result(Open()), int)
"""
WRONG = """
class Handler(CommandHandler[Any]):
    @handles(Open)  # error
    def other_command(self, command: Close) -> Change:
        raise NotImplementedError

    @handles(Open)  # error
    def subclass(self, command: OpenJointly) -> Change:
        raise NotImplementedError

    @handles(Open)  # error
    def no_command(self) -> Change:
        raise NotImplementedError

    @handles(Open)
    def exact(self, command: Open) -> Change:
        return self.exact(Close())  # error

handles(str)  # error
"""


@pytest.fixture(scope="module")
def mypy_output(tmp_path_factory: pytest.TempPathFactory) -> str:
    directory: Path = tmp_path_factory.mktemp("typing")
    (directory / "correct.py").write_text(HEADER + CORRECT)
    (directory / "wrong.py").write_text(HEADER + WRONG)
    result = subprocess.run(
        [PYTHON, "-m", "mypy", "--strict", "correct.py", "wrong.py"],
        cwd=directory,
        env={**os.environ, "MYPYPATH": str(ROOT)},
        capture_output=True,
        text=True,
        timeout=240,
        check=False,
    )
    assert "checked 2 source files" in result.stdout, result.stdout + result.stderr
    return result.stdout


def test_correct_methods_are_accepted_and_keep_their_signatures(mypy_output):
    assert "correct.py" not in mypy_output


def test_each_method_that_does_not_accept_its_command_is_reported(mypy_output):
    lines = enumerate((HEADER + WRONG).splitlines(), start=1)
    expected = {number for number, line in lines if line.endswith("# error")}
    reported = re.findall(r"^wrong\.py:(\d+): error", mypy_output, re.MULTILINE)
    assert set(map(int, reported)) == expected, mypy_output
