"""Plant a mistake in a copy of a component, and paste the steps that `explore` prints for it."""

import json
import os
from collections.abc import Callable, Sequence
from pathlib import Path
from textwrap import dedent
from typing import Any

from tests.support import interpreter
from tests.support.project import ROOT
from worker.testing import World
from worker.testing.backends import MemoryBackend
from worker.testing.facade import Facade


def plant(file: Path, correct: str, wrong: str) -> None:
    source = file.read_text()
    assert source.count(correct) == 1
    file.write_text(source.replace(correct, wrong))


def run_program(arguments: Sequence[str], component: str, folder: Path) -> dict[str, Any]:
    """Run a module on the component in `folder`, and return the JSON that it prints last."""
    path = os.pathsep.join([str(folder), str(ROOT)])
    result = interpreter.run(arguments, {**os.environ, "AGGREGATES": component, "PYTHONPATH": path})
    assert result.returncode == 0, result.stderr
    return json.loads(result.stdout.splitlines()[-1])


def new_world() -> World:
    return World(Facade(None, MemoryBackend()))


def describe(error: BaseException | None) -> str:
    return f"{type(error).__name__}: {error}"


def steps_of(failure: AssertionError) -> str:
    return dedent(str(failure).split("\n\n")[1])


def run_steps(
    world: World, steps: str, names: dict[str, Any], check: Callable[[World], None]
) -> str | None:
    """Run printed steps and the check, and describe their error."""
    try:
        exec(steps, names | {"world": world})
        check(world)
    except AssertionError as error:
        is_dead_letter = steps.endswith("assert world.error is None")
        return describe(world.error if is_dead_letter else error)
    return None
