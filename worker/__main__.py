"""`python -m worker …`: answers signals from the first moment on; the heavy imports come after."""

import os
import re
import signal
import sys
from importlib import import_module
from pathlib import Path
from types import FrameType

PROCESSES = ("run", "consume", "relay")
NAMES = ("domain", "schemas", "persistence", "worker")
FOLDER = Path(__file__).parents[1]
_OF_OUR_NAMES = re.compile(rf"\n({'|'.join(NAMES)})/".encode())
_OURSELVES = b"\nworker/__main__.py,"


def main() -> None:
    """Run the command line. As process 1, we would be deaf to signals until it is imported."""
    # Who started us may have blocked signals, or not want to hear how its children end.
    signal.pthread_sigmask(signal.SIG_SETMASK, ())
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    for number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
        if signal.getsignal(number) is not signal.SIG_IGN:  # as `nohup` sets it
            signal.signal(number, _end)
    for number in (signal.SIGUSR1, signal.SIGUSR2, signal.SIGTTOU):
        signal.signal(number, signal.SIG_IGN)  # left alone, they would end or stop us

    if trouble := trouble_with_packages():
        sys.exit(f"Error: {trouble}")
    from worker.cli import main as command_line  # noqa: PLC0415

    command_line()


def _end(number: int, frame: FrameType | None) -> None:
    """End well what had not taken anything yet; what was to do something has not done it."""
    os._exit(0 if sys.argv[1:2] in ([name] for name in PROCESSES) else 128 + number)


def trouble_with_packages() -> str | None:
    """Import our packages, whatever else is on the path; return why that cannot be, if so."""
    sys.path.insert(0, str(FOLDER))
    try:
        paths = {name: Path(import_module(name).__path__[0]) for name in NAMES}
    finally:
        sys.path.remove(str(FOLDER))
    for name, path in paths.items():
        if path != FOLDER / name:
            return (
                f"The package {name} was imported from {path}, but the component needs that in"
                f" {FOLDER}: take {path.parent} out of Python's path."
            )
    # Another distribution may have files in our folders: pip lets one replace those of another.
    # `importlib.metadata` would take thirty milliseconds for what takes one or two here.
    for record in FOLDER.glob("*.dist-info/RECORD"):
        files = b"\n" + record.read_bytes()
        if (name_of_ours := _OF_OUR_NAMES.search(files)) and _OURSELVES not in files:
            other = record.parent.name.partition("-")[0]
            return (
                f"The distribution {other} has a package {name_of_ours[1].decode()}, as"
                " ddd-component has: install each into a virtual environment of its own."
            )
    return None


if __name__ == "__main__":
    main()
