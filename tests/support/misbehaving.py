"""A worker whose aggregate misbehaves on demand: `python -m tests.support.misbehaving consume`.

It is the first one in `AGGREGATES`. The value of its `UpdateValue` says how: `bug`, or `bug, …`,
raises on every attempt, `tell …` does so with the value in its words, `bug until N` on the attempts
before the Nth, `exit` ends the process, `exit until N` does so before the Nth start, `hang` never
returns, `slow` takes 50 ms, `thread` starts a thread that never ends, `fork` a process that ends by
`sys.exit`, `unstorable` leaves a state that PostgreSQL refuses. `PATIENCE`: seconds after which the
watchdog ends a process. `STARTS`: a folder with a file for each command that is to `exit until N`,
as long as it was started often.

Where `HOLD` names a folder, a `Create` raises on its first attempt; on the second it says so with a
file `held` there, and goes on when there is a file `go`.
"""

import os
import sys
import warnings
from collections import Counter
from collections.abc import Callable
from pathlib import Path
from threading import Event, Thread
from time import sleep
from typing import Any

from domain import Change
from tests.support.waiting import wait_for
from worker.cli import main, processes
from worker.composition import import_aggregate_definitions

Method = Callable[[Any, Any], Change]

_attempts: Counter[object] = Counter()


def _started(command: Any) -> int:
    """Count a start of this command for all processes, and return how many there were."""
    with (Path(os.environ["STARTS"]) / str(command.command_id)).open("ab") as starts:
        starts.write(b".")
        return starts.tell()


def held(sane: Method) -> Method:
    """Return the method of a handler that waits for a file to go on."""

    def create(handler: Any, command: Any) -> Change:
        _attempts[command.command_id] += 1
        if _attempts[command.command_id] == 1:
            raise RuntimeError("the handler has a bug, for now")
        folder = Path(os.environ["HOLD"])
        (folder / "held").touch()
        wait_for((folder / "go").exists, "the file to go on")
        return sane(handler, command)

    return create


def misbehaving(sane: Method) -> Method:
    """Return the method of a handler that does what the value says."""

    def update(handler: Any, command: Any) -> Change:
        _attempts[command.command_id] += 1
        if command.value == "exit":
            os._exit(1)
        _, until, number = command.value.partition("exit until ")
        if until and _started(command) < int(number):
            os._exit(1)
        if command.value == "hang":
            Event().wait()
        if command.value == "slow":
            sleep(0.05)
        if command.value == "thread":
            Thread(target=Event().wait).start()
        if command.value == "fork":
            with warnings.catch_warnings(action="ignore"):  # Python warns of the other threads.
                child = os.fork()
            if not child:
                sys.exit(7)
            assert os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) == 7
        change = sane(handler, command)
        if command.value == "bug" or command.value.startswith("bug, "):
            raise RuntimeError("the handler has a bug")
        if command.value.startswith("tell "):
            raise RuntimeError(f"cannot take {command.value}")
        _, until, number = command.value.partition("bug until ")
        if until and _attempts[command.command_id] < int(number):
            raise RuntimeError("the handler has a bug, for now")
        if command.value == "unstorable":
            change.aggregate.dto.value = "\0"
        return change

    return update


if __name__ == "__main__":
    kind = import_aggregate_definitions()[0]
    methods, commands = kind.handler._methods, kind.commands
    methods[commands.UpdateValue] = misbehaving(methods[commands.UpdateValue])
    if "HOLD" in os.environ:
        methods[commands.Create] = held(methods[commands.Create])
    if "PATIENCE" in os.environ:
        processes.hang_timeout_seconds = lambda settings: float(os.environ["PATIENCE"])
    main()
