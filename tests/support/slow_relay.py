"""Run a relay that hesitates between a confirm and its delete, and that stops itself on request.

It stops by SIGSTOP if the file `PAUSE_FILE` exists, and removes that. The file's text names the
method of its session after which it stops.
"""

import os
import signal
from pathlib import Path
from time import sleep

from persistence.engine import process_locks
from persistence.relay_session import RelaySession
from worker.cli import main
from worker.relay import relay

HESITATION_SECONDS = 0.15


def stop_after(name: str, hesitation: float = 0.0) -> None:
    method = getattr(RelaySession, name)
    request = Path(os.environ["PAUSE_FILE"])

    def call(*arguments):
        sleep(hesitation)
        result = method(*arguments)
        if result != [] and request.exists() and request.read_text() == name:
            request.unlink()
            os.kill(os.getpid(), signal.SIGSTOP)
        return result

    setattr(RelaySession, name, call)


if __name__ == "__main__":
    process_locks.IDLE_SESSION_TIMEOUT_SECONDS = 2.0
    relay.DATABASE_KEEPALIVE_SECONDS = 0.3
    stop_after("read_publications")
    stop_after("delete_publications", HESITATION_SECONDS)
    main()
