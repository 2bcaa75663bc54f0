"""A worker that kills itself at a chosen point: `python -m tests.support.kill_points consume`.

The points live here, in the tests' own process; the product has no such switch. `KILL_POINT` names
the point, `KILL_AT` at which arrival there (1 is the first). The file `KILL_MARK` is written just
before, to prove that the point was reached.
"""

import os
import signal
from collections.abc import Callable
from pathlib import Path
from typing import Any

from alembic.operations import Operations

from persistence.batches.batch import Batch
from persistence.inbox.store import Inbox
from persistence.relay_session import RelaySession
from worker.amqp.broker import Broker
from worker.amqp.intake import Intake
from worker.cli import main
from worker.processing.processor import Processor
from worker.relay.publisher import BatchPublisher

CONSUMER_POINTS = {
    "after receive": (Processor, "apply", "before"),
    "after inbox read": (Inbox, "read_together_with", "after"),
    "before flush": (Batch, "write", "before"),
    "before commit": (Batch, "write", "after"),
    "after commit before ack": (Intake, "acknowledge", "before"),
    "after ack": (Intake, "acknowledge", "after"),
}
RELAY_POINTS = {
    "relay after read": (RelaySession, "read_oldest", "after"),
    "after publish before confirm": (BatchPublisher, "_publish_next_batch", "after"),
    "after confirm before delete": (RelaySession, "delete_outbox", "before"),
}
MIGRATION_POINTS = {"during migration": (Operations, "create_table", "after")}
# Two arrive also with nothing to do; these count only with something to lose.
_WITH_ROWS = {"relay after read", "after confirm before delete"}
_WRITTEN = {"after ack", "after publish before confirm"}


class _Fuse:
    def __init__(self, point: str, at: int, mark: Path) -> None:
        self._point = point
        self._left = at
        self._mark = mark

    def arrive(self) -> None:
        self._left -= 1
        if self._left == 0:
            self._mark.write_text(self._point)
            os.kill(os.getpid(), signal.SIGKILL)


def arm(point: str, fuse: _Fuse) -> None:
    """Make the process kill itself before or after the kill point's method."""
    owner, name, when = {**CONSUMER_POINTS, **RELAY_POINTS, **MIGRATION_POINTS}[point]
    method: Callable[..., Any] = getattr(owner, name)

    def wrapped(self: Any, *arguments: Any, **keywords: Any) -> Any:
        if point == "after confirm before delete":
            arguments = (list(arguments[0]),)
            if not arguments[0]:
                return method(self, *arguments)
        # Without a name, it only asks the database something.
        if owner is Batch and not self._component_name:
            return method(self, *arguments, **keywords)
        if when == "before":
            fuse.arrive()
        result = method(self, *arguments, **keywords)
        if point == "after publish before confirm" and not (self.kind == "event" and self._sent):
            return result
        if when == "after" and (point not in _WITH_ROWS or result):
            if point in _WRITTEN:
                _flush(self._broker)
            fuse.arrive()
        return result

    setattr(owner, name, wrapped)


def _flush(broker: Broker) -> None:
    """Let the broker really have what was written, so that the point is where its name says."""
    for _ in range(3):
        broker.step(0)


if __name__ == "__main__":
    fuse = _Fuse(
        os.environ["KILL_POINT"], int(os.environ["KILL_AT"]), Path(os.environ["KILL_MARK"])
    )
    arm(os.environ["KILL_POINT"], fuse)
    main()
