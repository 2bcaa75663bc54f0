"""Run a worker that begins no batch while the file `GATE` exists, and says so in that file.

`PATIENCE`: the seconds after which the watchdog ends it, or gives up a callback.
"""

import os
from contextlib import suppress
from pathlib import Path

from worker.cli import main, processes
from worker.consumer import foreign_queue
from worker.consumer.consumer import Consumer
from worker.settings import Settings

QUIET_POLLS = 5  # for the deliveries that are on their way


def behind_gate(wait_for_work):
    def wait(consumer, *arguments):
        wait_for_work(consumer, *arguments)
        quiet_count = QUIET_POLLS
        while quiet_count < QUIET_POLLS or gate.exists():
            quiet_count += 1
            with suppress(FileNotFoundError), gate.open("r+") as file:
                file.write("waiting")
                quiet_count = 0
            consumer._pause(0.02)

    gate = Path(os.environ["GATE"])
    return wait


if __name__ == "__main__":
    foreign_queue.BROKER_REQUEUE_WAIT_SECONDS = 0.2
    Consumer._wait_for_work = behind_gate(Consumer._wait_for_work)
    if "PATIENCE" in os.environ:
        Settings.call_seconds = float(os.environ["PATIENCE"])
        processes.hang_timeout_seconds = lambda _: float(os.environ["PATIENCE"])
    main()
