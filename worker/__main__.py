"""The entry point of `python -m worker`. It sets up signal handling before the slow imports."""

import os
import signal
import sys
from types import FrameType

from worker.package_clashes import import_packages_or_report_conflict

LONG_RUNNING_CLI_COMMANDS = ("run", "consume", "relay", "tasks", "dev")


def main() -> None:
    """Run the command line with the arguments in `sys.argv`.

    The environment variable `AGGREGATES` names the module that lists the aggregates. Call this
    function in the main thread, because it installs signal handlers.

    Raises:
        SystemExit: The command has ended. The exception carries its exit status.

    Example:
        ```python
        os.environ["AGGREGATES"] = "shop.component"
        worker.main()
        ```
    """
    _install_startup_signal_handlers()
    conflict = import_packages_or_report_conflict()
    if conflict:
        sys.exit(f"Error: {conflict}")
    from worker.cli import main as command_line  # noqa: PLC0415

    command_line()


def _install_startup_signal_handlers() -> None:
    """Install signal handlers for the startup, since a container's PID 1 ignores unhandled ones."""
    # The parent process may have blocked signals or ignored SIGCHLD, and both are inherited.
    signal.pthread_sigmask(signal.SIG_SETMASK, ())
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    for signal_number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
        if signal.getsignal(signal_number) is not signal.SIG_IGN:  # respect `nohup`
            signal.signal(signal_number, _exit_on_signal)
    # By default, these signals would end or suspend the process.
    for signal_number in (signal.SIGUSR1, signal.SIGUSR2, signal.SIGTTOU):
        signal.signal(signal_number, signal.SIG_IGN)


def _exit_on_signal(signal_number: int, frame: FrameType | None) -> None:
    """Handle a stop signal at startup: exit with 0 for a service, else with 128 plus the signal.

    A service has taken no message yet, so it stops cleanly. Any other command has not done its job.
    """
    is_service = len(sys.argv) > 1 and sys.argv[1] in LONG_RUNNING_CLI_COMMANDS
    os._exit(0 if is_service else 128 + signal_number)


if __name__ == "__main__":
    main()
