"""The entry point of `python -m worker`. It sets up signal handling before the slow imports."""

import os
import re
import signal
import sys
from importlib import import_module
from pathlib import Path
from types import FrameType

LONG_RUNNING_CLI_COMMANDS = ("run", "consume", "relay", "tasks", "dev")
TOP_LEVEL_PACKAGES = ("domain", "schemas", "persistence", "worker")
INSTALL_FOLDER = Path(__file__).parents[1]
# These two match lines of a RECORD file, which lists the files of an installed distribution.
_PIP_RECORD_OUR_PACKAGES_PATTERN = re.compile(rf"\n({'|'.join(TOP_LEVEL_PACKAGES)})/".encode())
_PIP_RECORD_LINE_OF_THIS_FILE = b"\nworker/__main__.py,"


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


def import_packages_or_report_conflict() -> str | None:
    """Import the four top-level packages, even if others with their names come first on the path.

    Returns:
        An error message if a foreign package takes the place of one of them, otherwise None.
    """
    sys.path.insert(0, str(INSTALL_FOLDER))
    try:
        paths = {name: Path(import_module(name).__path__[0]) for name in TOP_LEVEL_PACKAGES}
    finally:
        sys.path.remove(str(INSTALL_FOLDER))
    for name, path in paths.items():
        if path != INSTALL_FOLDER / name:
            return (
                f"The package {name} was imported from {path}, but the component needs the one in"
                f" {INSTALL_FOLDER}. Remove {path.parent} from Python's path."
            )
    return _find_overlapping_distribution()


def _find_overlapping_distribution() -> str | None:
    """Return an error message if another distribution has installed files into our packages."""
    # pip lets one distribution overwrite the files of another. Reading the RECORD files takes one
    # or two milliseconds; `importlib.metadata` would take thirty.
    for record in INSTALL_FOLDER.glob("*.dist-info/RECORD"):
        lines = b"\n" + record.read_bytes()
        overlap = _PIP_RECORD_OUR_PACKAGES_PATTERN.search(lines)
        if overlap and _PIP_RECORD_LINE_OF_THIS_FILE not in lines:
            distribution = record.parent.name.partition("-")[0]
            return (
                f"The distribution {distribution} has a package {overlap[1].decode()}, as"
                " ddd-component does. Install them into separate virtual environments."
            )
    return None


if __name__ == "__main__":
    main()
