"""Runs `ON_START` again, so that it declares what the broker may have lost.

That happens in a process of its own, since it may do what one process must not do twice.
"""

import os
import subprocess
import sys
from threading import Event, Thread
from time import monotonic, sleep

from persistence.config.environment import working_folder
from worker.runtime.logs.logger import log

INTERVAL_SECONDS = 10.0
TIMEOUT_SECONDS = 60.0
MAX_RUNS_FOR_ONE_NEED = 3  # A function that cannot be repeated would fail for ever.
_PROGRAM = "from worker.cli.resources import start_project_and_exit; start_project_and_exit()"
_FOLDER = working_folder()  # The project's code may call `os.chdir` later.


class Declarer:
    """Starts that process at once, and then at most every ten seconds.

    Attributes:
        is_needed: Whether the project has `ON_START`, and uses queues or exchanges of others.
    """

    def __init__(self, *, is_needed: bool) -> None:
        self.is_needed = is_needed
        self._is_due = Event()
        self._is_resting = False
        if is_needed:
            Thread(target=self._run, name="declarer", daemon=True).start()

    def note_reconnect(self) -> None:
        """Ask for a run in any case: nobody can see whether a binding is lost."""
        self._is_due.set()

    def note_missing(self) -> None:
        """Ask for a run, unless one is recent. The caller repeats this while the need lasts."""
        if not self._is_resting:
            self._is_due.set()

    def _run(self) -> None:
        failure_count = 0
        while self._is_due.wait():
            self._is_resting = True
            self._is_due.clear()
            next_at = monotonic() + INTERVAL_SECONDS
            failure_count = 0 if _run_on_start() else failure_count + 1
            if failure_count % MAX_RUNS_FOR_ONE_NEED:
                self._is_due.set()
            sleep(max(0.0, next_at - monotonic()))
            self._is_resting = False


def _run_on_start() -> bool:
    log.info("running ON_START again")
    try:
        subprocess.run(
            [sys.executable, "-c", _PROGRAM],
            stdin=subprocess.DEVNULL,
            cwd=_FOLDER,
            env=os.environ | {"PYTHONPATH": os.pathsep.join(sys.path)},
            timeout=TIMEOUT_SECONDS,
            check=True,
        )
    except (OSError, subprocess.SubprocessError) as error:
        log.error("ON_START has failed", error=type(error).__name__)
        return False
    return True
