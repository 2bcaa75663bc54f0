"""Run commands of the worker's command line in the test's own process."""

import os
import sys
import threading
from collections.abc import Mapping, Sequence
from unittest.mock import patch

from click.testing import CliRunner, Result

from worker.cli import cli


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
