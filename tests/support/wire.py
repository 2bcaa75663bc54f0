"""A variant of `worker.testing.Wire` that goes through a broker and real processes."""

from typing import Any

from tests.support.foreign import SentCommand
from tests.support.system import System
from tests.support.waiting import wait_for
from worker.testing import Wire
from worker.testing.wire import Published


class WireWithServers(Wire):
    """A consumer and a relay as processes, with a broker between them and us."""

    def __init__(self, system: System) -> None:
        """`system` is running."""
        self._sender, self._subscriber = system.sender(), system.subscriber()
        self._system = system

    def _apply_command_and_return_events(
        self, type: str, body: dict[str, Any], headers: dict[str, Any]
    ) -> list[Published]:
        command = SentCommand(type, body, {"headers": headers})
        self._sender.send([command])
        wait_for(lambda: self._of(command), f"the outcome of {type}")
        # The events of one command are committed together.
        wait_for(lambda: self._system.count("outbox") == 0, "all events")
        self._subscriber.all()
        return self._of(command)

    def _of(self, command: SentCommand) -> list[Published]:
        return [
            Published(heard.type, heard.body, heard.headers)
            for heard in list(self._subscriber.heard)
            if heard.headers.get("causation-id") == command.command_id
        ]
