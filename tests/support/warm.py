"""Processes without a second of imports each: forks of one that has done them, and nothing else."""

import atexit
import os
import socket
import subprocess
import sys
from collections.abc import Mapping, Sequence
from functools import cache
from pathlib import Path
from tempfile import TemporaryFile
from typing import IO, Any

from tests.support import parent
from tests.support.project import PACKAGES, ROOT

_ENVIRONMENT = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"}
_READ_BY_LIBRARIES = ("COVERAGE", "OTEL_PROPAGATORS", "OTEL_PYTHON", "PROMETHEUS")  # at import
_LIBRARIES = (
    *("alembic.command", "alembic.config", "click", "environs", "marshmallow", "orjson", "pika"),
    *("opentelemetry.propagate", "opentelemetry.trace", "prometheus_client", "structlog"),
    *("psycopg", "sqlite3", "sqlalchemy.dialects.postgresql", "sqlalchemy.dialects.sqlite"),
    *("sqlalchemy.orm", "rich.progress", "rich.table", "importlib.metadata", "tomllib"),
    *("apispec.ext.marshmallow", "jinja2"),  # nothing that imports a plugin of pytest, as anyio
)
_OURS = tuple(
    f"worker.cli.{name}"
    for name in ("commands", "processes", "dead", "sending", "showing", "scaffolding")
)


class Popen(subprocess.Popen[Any]):
    """For `python -m` and `python -c`: a fork, where that is the same as a new process."""

    def __init__(
        self, command: Sequence[str], *, env: Mapping[str, str], cwd: Path = ROOT, **options: Any
    ) -> None:
        self._parent = None
        if can_be(command[0], env) and "preexec_fn" not in options:
            path = [str(cwd), *filter(None, env.get("PYTHONPATH", "").split(":"))]
            is_ours = parent.READ_BY_US not in env and _leads_to_us(path)
            modules = (*_LIBRARIES, *_OURS) if is_ours else _LIBRARIES
            self._parent = _parent(modules, env.get("PYTHONWARNINGS", ""))
        super().__init__(command, env=env, cwd=cwd, **options)

    def _execute_child(self, *arguments: Any) -> None:
        if self._parent:
            parent.execute(self._parent, self, *arguments)
        else:
            super()._execute_child(*arguments)


def start(
    words: Sequence[str],
    environment: Mapping[str, str],
    folder: Path,
    out: IO[bytes],
    err: IO[bytes],
    python: str = sys.executable,
) -> Popen:
    """Start `python -m` with these words in a folder."""
    return Popen([python, "-m", *words], env=environment, cwd=folder, stdout=out, stderr=err)


def run(
    words: Sequence[str],
    environment: Mapping[str, str],
    folder: Path = ROOT,
    python: str = sys.executable,
    seconds: float = 240,
) -> subprocess.CompletedProcess[str]:
    """Run the same to its end."""
    with TemporaryFile() as out, TemporaryFile() as err:
        with start(words, environment, folder, out, err, python) as process:
            try:
                code = process.wait(seconds)
            finally:
                process.kill()
        said, complained = (os.pread(f.fileno(), 10**9, 0).decode() for f in (out, err))
    return subprocess.CompletedProcess(words, code, said, complained)


def script(text: str, environment: Mapping[str, str]) -> subprocess.CompletedProcess[str]:
    """Run `python -c`, and return when its last process has closed the pipes."""
    pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True}
    with Popen([sys.executable, "-c", text], env=environment, **pipes) as process:
        try:
            said, complained = process.communicate(timeout=30)
        finally:
            process.kill()
    return subprocess.CompletedProcess(text, process.returncode, said, complained)


def can_be(python: str, environment: Mapping[str, str]) -> bool:
    """Tell whether a new process would import the same libraries in the same way."""
    is_told = any(name.startswith(_READ_BY_LIBRARIES) for name in (*environment, *_ENVIRONMENT))
    return (sys.platform, python) == ("linux", sys.executable) and not is_told


def _leads_to_us(path: list[str]) -> bool:
    """Tell whether our packages would be found here, and not in a copy or in another release."""
    having = (Path(one) for one in path if any(Path(one, name).exists() for name in PACKAGES))
    return next(having, ROOT) == ROOT


@cache
def _parent(modules: tuple[str, ...], warnings: str) -> socket.socket:
    """Start a process that others are forks of; it ends with us."""
    ours, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    with theirs:
        process = subprocess.Popen(
            [sys.executable, "-P", parent.__file__, str(theirs.fileno()), ROOT, *modules],
            env={**_ENVIRONMENT, "PYTHONWARNINGS": warnings},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            pass_fds=[theirs.fileno()],
        )
    process.returncode = 0  # nobody waits for it
    atexit.register(ours.close)
    return ours
