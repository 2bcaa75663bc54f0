"""The entry point of the command line: `python -m worker`, or the script of a project."""

import signal
import sys

from persistence.config.project import cli_program_name
from worker.cli.commands import cli

# These commands run unattended, and their output is a log. People or scripts read the others.
UNATTENDED_CLI_COMMANDS = ("migrate", "declare", "run", "consume", "relay", "tasks")


def main() -> None:
    """Run the command line, and report an expected error as one message without a traceback."""
    is_service = len(sys.argv) > 1 and sys.argv[1] in UNATTENDED_CLI_COMMANDS
    if not is_service:
        signal.signal(signal.SIGINT, signal.default_int_handler)

    def set_up_process() -> None:
        """Set up the output streams and the signal handlers, just before a command runs."""
        # Imported here, because `--help` needs neither.
        from worker.runtime.logs.logger import start_logs  # noqa: PLC0415
        from worker.runtime.logs.output import make_output_nonblocking  # noqa: PLC0415
        from worker.runtime.stack_dumps import install_stack_dump_signal_handlers  # noqa: PLC0415

        # A service drops output rather than block on a slow reader. Other commands must not.
        make_output_nonblocking(include_stdout=is_service)
        start_logs()
        install_stack_dump_signal_handlers()

    try:
        cli(prog_name=cli_program_name(), obj=set_up_process)
    except Exception as error:
        # Imported here, because they would slow down `--help`.
        from worker.cli.errors import exit_with_error, message_for_user_fixable_error  # noqa: PLC0415
        from worker.runtime.logs.error_records import report_fatal_error  # noqa: PLC0415

        if is_service:
            report_fatal_error(error)
        if is_service and message_for_user_fixable_error(error) is None:
            raise  # a bug: its traceback belongs in the service's log
        exit_with_error(error)
