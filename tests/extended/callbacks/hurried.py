"""Run a worker that soon takes a free queue. With `SHORT_CALLS`, it also gives up a call soon."""

import os

from worker.cli import main, processes
from worker.consumer import foreign_queue
from worker.settings import Settings

if __name__ == "__main__":
    foreign_queue.BROKER_REQUEUE_WAIT_SECONDS = 0.2
    if "SHORT_CALLS" in os.environ:
        Settings.call_seconds = 1.0
        processes.hang_timeout_seconds = lambda _: 4.0
    main()
