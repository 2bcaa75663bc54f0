"""Start a consumer or a relay from the fork server of `multiprocessing`, to save the imports.

A new process spends 0.8 CPU seconds on imports, and the tests start several hundred of them.
A fork does not begin or exit exactly as a new process does, so tests of that do not use it.
"""

import multiprocessing.connection
import os
import pkgutil
import runpy
import sys
import threading
import warnings
from collections.abc import Mapping, Sequence
from contextlib import ExitStack, chdir, suppress
from pathlib import Path
from subprocess import TimeoutExpired
from unittest.mock import patch

import worker.cli
from tests.support.project import ROOT

# Variables with these prefixes take effect during the imports, which a fork does not repeat.
_READ_AT_IMPORT = ("COVERAGE", "OTEL_PROPAGATORS", "OTEL_PYTHON", "PROMETHEUS", "STARTED_BY_DEV")
_DATABASE_DRIVERS = ("psycopg", "sqlalchemy.dialects.postgresql", "sqlalchemy.dialects.sqlite")
_CLI_MODULES = [module.name for module in pkgutil.iter_modules(worker.cli.__path__, "worker.cli.")]

_CONTEXT = multiprocessing.get_context("forkserver")
_CONTEXT.set_forkserver_preload([__name__, *_DATABASE_DRIVERS, *_CLI_MODULES])
# An exit code can be read only once, and starting a process reads those of all the others.
_EXIT_CODE_LOCK = threading.Lock()


def can_fork(environment: Mapping[str, str]) -> bool:
    """Return whether a fork behaves like a new process that has this environment."""
    return not any(name.startswith(_READ_AT_IMPORT) for name in environment)


class ForkedProcess:
    """`python -m` in a fork, with the part of the interface of `Popen` that the tests use."""

    def __init__(self, arguments: Sequence[str], environment: Mapping[str, str], log: Path) -> None:
        self._arguments = arguments
        self._process = _CONTEXT.Process(
            target=_run_module, args=(arguments, dict(environment), log), daemon=True
        )
        with _EXIT_CODE_LOCK, chdir(ROOT):
            self._process.start()
        self.pid = self._process.pid

    def poll(self) -> int | None:
        with _EXIT_CODE_LOCK:
            return self._process.exitcode

    def wait(self, timeout: float) -> int:
        multiprocessing.connection.wait([self._process.sentinel], timeout)
        exit_code = self.poll()
        if exit_code is None:
            raise TimeoutExpired(self._arguments, timeout)
        return exit_code

    def send_signal(self, number: int) -> None:
        if self.poll() is None:
            with suppress(ProcessLookupError):
                os.kill(self.pid, number)


def _run_module(arguments: Sequence[str], environment: Mapping[str, str], log: Path) -> None:
    """Do in the fork what `python -m` does, with both output streams going to `log`."""
    with log.open("wb") as file:
        os.dup2(file.fileno(), 1)
        os.dup2(file.fileno(), 2)
    os.environ.clear()
    os.environ.update(environment)
    if environment.get("PYTHONWARNINGS") == "error":
        warnings.simplefilter("error")
    sys.argv[:] = arguments
    # `multiprocessing` skips the `atexit` handlers, and the worker flushes its log in one.
    with ExitStack() as exit_handlers, patch("atexit.register", exit_handlers.callback):
        try:
            runpy.run_module(arguments[0], run_name="__main__", alter_sys=True)
        except Exception:
            sys.excepthook(*sys.exc_info())
            sys.exit(1)
