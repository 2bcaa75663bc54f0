"""Processes without a second of imports each: forks of one that has done them, and nothing else."""

import atexit
import json
import os
import select
import signal
import socket
import subprocess
import sys
from collections.abc import Mapping, Sequence
from contextlib import suppress
from functools import cache
from pathlib import Path
from tempfile import TemporaryFile
from typing import IO, TypeAlias

from tests.support.project import PACKAGES, ROOT

Started: TypeAlias = "subprocess.Popen[bytes] | WarmProcess"

_ENVIRONMENT = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"}
_READ_BY_LIBRARIES = ("COVERAGE", "OTEL_PROPAGATORS", "OTEL_PYTHON", "PROMETHEUS")  # at import
_READ_BY_US = "STARTED_BY_DEV"
_LIBRARIES = (
    *("alembic.command", "alembic.config", "click", "environs", "marshmallow", "orjson", "pika"),
    *("opentelemetry.propagate", "opentelemetry.trace", "prometheus_client", "structlog"),
    *("psycopg", "sqlite3", "sqlalchemy.dialects.postgresql", "sqlalchemy.dialects.sqlite"),
    *("sqlalchemy.orm", "rich.progress", "rich.table", "importlib.metadata", "tomllib"),
)
_OURS = tuple(
    f"worker.cli.{name}"
    for name in ("commands", "processes", "dead", "sending", "showing", "scaffolding")
)


def start(
    words: Sequence[str],
    environment: Mapping[str, str],
    folder: Path,
    out: IO[bytes],
    err: IO[bytes],
    python: str = sys.executable,
) -> Started:
    """Start `python -m` with these words in a folder; as a fork, where that is the same."""
    if not can_be(python, environment):
        command = [python, "-m", *words]
        return subprocess.Popen(command, env=environment, cwd=folder, stdout=out, stderr=err)
    path = [str(folder), *filter(None, environment.get("PYTHONPATH", "").split(":"))]
    is_ours = _READ_BY_US not in environment and _leads_to_us(path)
    modules = (*_LIBRARIES, *_OURS) if is_ours else _LIBRARIES
    parent = _parent(modules, environment.get("PYTHONWARNINGS", ""))
    return WarmProcess(parent, words, environment, path, out, err)


def run(
    words: Sequence[str],
    environment: Mapping[str, str],
    folder: Path = ROOT,
    python: str = sys.executable,
    seconds: float = 240,
) -> subprocess.CompletedProcess[str]:
    """Run the same to its end."""
    with TemporaryFile() as out, TemporaryFile() as err:
        process = start(words, environment, folder, out, err, python)
        try:
            code = process.wait(seconds)
        finally:
            process.send_signal(signal.SIGKILL)
        said, complained = (os.pread(f.fileno(), 10**9, 0).decode() for f in (out, err))
    return subprocess.CompletedProcess(words, code, said, complained)


def can_be(python: str, environment: Mapping[str, str]) -> bool:
    """Tell whether a new process would import the same libraries in the same way."""
    is_told = any(name.startswith(_READ_BY_LIBRARIES) for name in (*environment, *_ENVIRONMENT))
    return (sys.platform, python) == ("linux", sys.executable) and not is_told


def _leads_to_us(path: list[str]) -> bool:
    """Tell whether our packages would be found here, and not in a copy or in another release."""
    having = (Path(one) for one in path if any(Path(one, name).exists() for name in PACKAGES))
    return next(having, ROOT) == ROOT


class WarmProcess:
    """`python -m …`, as `Popen` gives it. `path`: its folder, then PYTHONPATH; `files`: output."""

    def __init__(
        self,
        parent: socket.socket,
        words: Sequence[str],
        environment: Mapping[str, str],
        path: list[str],
        *files: IO[bytes],
    ) -> None:
        self.args = words
        self.returncode: int | None = None
        told, theirs = os.pipe()
        request = json.dumps([words, dict(environment), path]).encode()
        socket.send_fds(parent, [request], [*(file.fileno() for file in files), theirs])
        os.close(theirs)
        self._told = os.fdopen(told, "rb", buffering=0)  # `select` knows nothing of a buffer
        self.pid = int(self._told.readline())

    def wait(self, timeout: float | None = None) -> int:
        if self.returncode is None:
            if not select.select([self._told], [], [], timeout)[0]:
                raise subprocess.TimeoutExpired(self.args, timeout or 0)
            with self._told:
                self.returncode = int(self._told.readline())
        return self.returncode

    def poll(self) -> int | None:
        with suppress(subprocess.TimeoutExpired):
            self.wait(0)
        return self.returncode

    def send_signal(self, number: int) -> None:
        if self.poll() is None:
            with suppress(ProcessLookupError):  # it has ended, and we are about to hear of it
                os.kill(self.pid, number)


@cache
def _parent(modules: tuple[str, ...], warnings: str) -> socket.socket:
    """Start a process that others are forks of; it ends with us."""
    ours, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    with theirs:
        script = Path(__file__).with_name("parent.py")
        parent = subprocess.Popen(
            [sys.executable, "-P", script, str(theirs.fileno()), ROOT, *modules],
            env={**_ENVIRONMENT, "PYTHONWARNINGS": warnings},
            pass_fds=[theirs.fileno()],
        )
    parent.returncode = 0  # nobody waits for it
    atexit.register(ours.close)
    return ours
