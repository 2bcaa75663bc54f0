"""Start `python -m` as a fork of a process that has done the imports.

They take a new process 0.9 CPU seconds, and the tests start thousands. A fork does not begin or end
exactly as a new process does, and all forks have one hash seed. A test to which that matters has
the mark `new_processes`.
"""

import atexit
import json
import os
import pkgutil
import select
import socket
import subprocess
import sys
import threading
from collections.abc import Mapping, Sequence
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import IO

import worker.cli
from tests.support import fork_server
from tests.support.project import PACKAGES, ROOT

IS_ALLOWED = False  # tests/conftest.py sets it for each test.

_LIBRARIES = (
    "alembic.command",
    "alembic.config",
    "click",
    "environs",
    "marshmallow",
    "opentelemetry.propagate",
    "pika",
    "prometheus_client",
    "psycopg",
    "rich.table",
    "sqlalchemy.dialects.postgresql",
    "sqlalchemy.dialects.sqlite",
    "sqlalchemy.orm",
    "structlog",
)
_COMMANDS = tuple(each.name for each in pkgutil.iter_modules(worker.cli.__path__, "worker.cli."))
# Variables with these prefixes take effect at the start or during the imports.
_READ_AT_START = ("COVERAGE", "LANG", "LC_", "OTEL_P", "PROMETHEUS", "PYTHON", "TZ")
_APPLIED_BY_FORK = ("PYTHONDONTWRITEBYTECODE", "PYTHONPATH", "PYTHONUNBUFFERED", "PYTHONWARNINGS")
_INHERITED = frozenset(os.environ.items())


def can_fork(variables: Mapping[str, str]) -> bool:
    """Return whether forks are allowed, and the test has set no variable that a start reads."""
    return IS_ALLOWED and _read_at_start(variables) <= _INHERITED


def _read_at_start(variables: Mapping[str, str]) -> frozenset[tuple[str, str]]:
    return frozenset(
        (name, value)
        for name, value in variables.items()
        if name.startswith(_READ_AT_START) and name not in _APPLIED_BY_FORK
    )


class ForkedProcess:
    """`python -m` in a fork, with the part of the interface of `Popen` that the tests use."""

    def __init__(
        self,
        arguments: Sequence[str],
        variables: Mapping[str, str],
        folder: Path,
        output: IO[bytes],
        errors: IO[bytes],
    ) -> None:
        self._arguments = arguments
        self._exit_code: int | None = None
        self._lock = threading.Lock()
        # An earlier release has other packages, and ours read that variable at their import.
        can_share = _imports_this_checkout(folder, variables) and "STARTED_BY_DEV" not in variables
        modules = _LIBRARIES + _COMMANDS if can_share else _LIBRARIES
        server = _start_server(modules, _read_at_start(variables))
        request = fork_server.Request([*map(str, arguments)], dict(variables), str(folder))
        reading, writing = os.pipe()
        descriptors = [writing, output.fileno(), errors.fileno()]
        socket.send_fds(server, [json.dumps(request).encode()], descriptors)
        os.close(writing)
        self._status = os.fdopen(reading, "rb", buffering=0)
        self.pid = int(self._status.readline())

    def poll(self) -> int | None:
        with self._lock:
            if self._exit_code is None and _is_readable(self._status.fileno(), 0):
                with self._status:
                    self._exit_code = int(self._status.readline())
            return self._exit_code

    def wait(self, timeout: float) -> int:
        with self._lock:
            if self._exit_code is not None:
                return self._exit_code
            status = os.dup(self._status.fileno())  # Another thread's `poll` may close the file.
        try:
            _is_readable(status, timeout)
        finally:
            os.close(status)
        exit_code = self.poll()
        if exit_code is None:
            raise subprocess.TimeoutExpired(self._arguments, timeout)
        return exit_code

    def send_signal(self, number: int) -> None:
        if self.poll() is None:
            with suppress(ProcessLookupError):
                os.kill(self.pid, number)


def _is_readable(descriptor: int, seconds: float) -> bool:
    poller = select.poll()
    poller.register(descriptor, select.POLLIN)
    return bool(poller.poll(seconds * 1000))


def _imports_this_checkout(folder: Path, variables: Mapping[str, str]) -> bool:
    """Return whether nothing on a process's path has the name of one of our packages."""
    python_path = variables.get("PYTHONPATH", "").split(os.pathsep)
    others = {folder / entry for entry in ["", *python_path]} - {ROOT}
    return not any(
        (other / f"{name}{suffix}").exists()
        for other in others
        for name in PACKAGES
        for suffix in ("", ".py")
    )


@cache
def _start_server(modules: tuple[str, ...], variables: frozenset[tuple[str, str]]) -> socket.socket:
    """Start a fork server that has imported these modules; return the socket for its requests."""
    ours, theirs = socket.socketpair(type=socket.SOCK_SEQPACKET)
    with theirs:
        server = subprocess.Popen(
            [sys.executable, "-P", fork_server.__file__, str(theirs.fileno()), ROOT, *modules],
            env=dict(variables),
            cwd=ROOT,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            pass_fds=[theirs.fileno()],
        )
    atexit.register(server.wait)
    atexit.register(ours.close)  # This runs first, and ends the server.
    return ours
