"""Run a module or a script in a new Python process, and capture its output."""

import os
import subprocess
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path

from tests.support.project import ROOT


def run(
    arguments: Sequence[str],
    environment: Mapping[str, str],
    folder: Path = ROOT,
    python: str = sys.executable,
    seconds: float = 240,
) -> subprocess.CompletedProcess[str]:
    """Run `python -m` with these arguments in `folder`; kill it after `seconds`."""
    return subprocess.run(
        [python, "-m", *arguments],
        env=environment,
        cwd=folder,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        encoding="utf-8",
        timeout=seconds,
        check=False,
    )


def script(source: str, environment: Mapping[str, str]) -> subprocess.CompletedProcess[str]:
    """Run `python -c`, and return when the script and its child processes have closed the pipes."""
    return subprocess.run(
        [sys.executable, "-c", source],
        env=environment,
        cwd=ROOT,
        capture_output=True,
        encoding="utf-8",
        timeout=30,
        check=False,
    )


def worker_error(*arguments: str, **settings: str) -> str:
    """Run a command of the worker that must fail, and return its single line of error."""
    defaults = {"AGGREGATES": "tests.sample.things", "DATABASE_URL": "", "PYTHONWARNINGS": "error"}
    result = run(["worker", *arguments], {**os.environ, **defaults, **settings}, seconds=60)
    assert result.returncode == 1, result
    assert len(result.stderr.strip().splitlines()) == 1, result.stderr
    return result.stderr
