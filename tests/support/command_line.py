"""Run commands of the worker's command line in the test's own process."""

import os
import sys
import threading
from collections.abc import Mapping, Sequence
from contextlib import contextmanager
from unittest.mock import patch

from click import testing
from click.testing import Result

from worker.cli import cli


class _ResultWithBothStreams(Result):
    @property
    def output(self) -> str:
        return self.stdout + self.stderr


class _RunnerOfOldClick(testing.CliRunner):
    """Keeps standard error apart, and adds it to `output`, as click does from 8.2 on."""

    def __init__(self, **options) -> None:
        super().__init__(mix_stderr=False, **options)

    @contextmanager
    def isolation(self, *arguments, **options):
        with super().isolation(*arguments, **options) as streams:
            sys.stderr.reconfigure(write_through=True)
            yield streams

    def invoke(self, *arguments, **options) -> Result:
        return _ResultWithBothStreams(**vars(super().invoke(*arguments, **options)))


IS_OLD_CLICK = hasattr(testing.CliRunner(), "mix_stderr")
CliRunner = _RunnerOfOldClick if IS_OLD_CLICK else testing.CliRunner


def worker(*words: str, input: str | None = None) -> Result:
    """Run `worker` with these arguments; `input` is its standard input."""
    return CliRunner().invoke(cli, words, input=input)


def output_of(arguments: Sequence[str], environment: Mapping[str, str]) -> str:
    """Run a command that must succeed in exactly this environment; return its standard output."""
    with (
        patch.dict(os.environ, environment, clear=True),
        # The command replaces both hooks, and pytest would miss errors in the test's threads.
        patch.object(sys, "excepthook", sys.excepthook),
        patch.object(threading, "excepthook", threading.excepthook),
    ):
        result = CliRunner().invoke(cli, arguments, catch_exceptions=False)
    assert result.exit_code == 0, result.output
    return result.stdout
