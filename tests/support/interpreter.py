"""Run a module or a script in another Python process, and capture its output."""

import os
import signal
import subprocess
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path
from tempfile import TemporaryFile
from typing import IO

from tests.support.forking import ForkedProcess, can_fork
from tests.support.project import ROOT

Started = subprocess.Popen[bytes] | ForkedProcess


def start(
    arguments: Sequence[str],
    environment: Mapping[str, str],
    folder: Path,
    python: str,
    *,
    output: IO[bytes],
    errors: IO[bytes],
) -> Started:
    """Start `python -m` with these arguments in `folder`: as a fork, where that is the same."""
    if python == sys.executable and can_fork(environment):
        return ForkedProcess(arguments, environment, folder, output, errors)
    return subprocess.Popen(
        [python, "-m", *arguments],
        env=environment,
        cwd=folder,
        stdin=subprocess.DEVNULL,
        stdout=output,
        stderr=errors,
    )


def run(
    arguments: Sequence[str],
    environment: Mapping[str, str],
    folder: Path = ROOT,
    python: str = sys.executable,
    seconds: float = 240,
) -> subprocess.CompletedProcess[str]:
    """Run `python -m` with these arguments in `folder`; kill it after `seconds`."""
    with TemporaryFile() as output, TemporaryFile() as errors:
        process = start(arguments, environment, folder, python, output=output, errors=errors)
        try:
            exit_code = process.wait(seconds)
        finally:
            process.send_signal(signal.SIGKILL)
            process.wait(30)
        return subprocess.CompletedProcess(arguments, exit_code, _read(output), _read(errors))


def _read(file: IO[bytes]) -> str:
    file.seek(0)
    return file.read().decode()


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
