"""The command line: `python -m worker …`, or that of a project."""

import signal
import sys

from persistence.config.project import program
from worker.cli.commands import cli

OURS = ("migrate", "declare", "run", "consume", "relay")  # a log is all that they say


def main() -> None:
    """Run the command line; what a person can mend is told in one sentence."""
    is_ours = sys.argv[1:2] in ([name] for name in OURS)
    if not is_ours:
        signal.signal(signal.SIGINT, signal.default_int_handler)

    def begin() -> None:
        from worker.runtime.logs import take_over  # noqa: PLC0415 - `--help` needs neither
        from worker.runtime.watchdog import show_stacks_on_signals  # noqa: PLC0415

        take_over(output=is_ours)  # what a person asks for is worth waiting until it is read
        show_stacks_on_signals()

    try:
        cli(prog_name=program(), obj=begin)
    except Exception as error:
        from worker.cli.errors import fail  # noqa: PLC0415

        fail(error, is_ours=is_ours)
