"""Send a steady stream of commands, and observe the consumers that apply them."""

import re
from collections.abc import Iterable, Sequence
from uuid import uuid4

from tests.support.checker import check
from tests.support.foreign import SentCommand, create, update
from tests.support.health import get
from tests.support.system import Process, System
from tests.support.waiting import wait_for
from worker.tooling.dev.ports import find_free_port


class Traffic:
    """Sends updates to several things, and checks that they are applied in order."""

    def __init__(self, system: System, things: int = 20) -> None:
        self._system = system
        self._sender = system.sender()
        self.subscriber = system.subscriber()
        self.things = [str(uuid4()) for _ in range(things)]
        self.sent: list[SentCommand] = []
        self.send(map(create, self.things))

    def send(self, commands: Iterable[SentCommand]) -> None:
        commands = list(commands)
        self.sent += commands
        self._sender.send(commands)

    def send_bad(self, command: SentCommand) -> None:
        """Send a message that must become a dead letter."""
        self._sender.send([command])

    def change(self, times: int, value: str | None = None) -> None:
        """Change one thing after the other; without a value, each time to another one."""
        start = len(self.sent)
        things = self.things
        self.send(
            update(things[i % len(things)], value or f"value {i}")
            for i in range(start, start + times)
        )

    def settle(self, dead: Sequence[SentCommand] = (), seconds: float = 60) -> None:
        """Wait until all work is done, and assert that every command was applied in order."""
        system, all_sent = self._system, len(self.sent) + len(dead)
        wait_for(lambda: self.subscriber.distinct() >= all_sent, "all events", seconds)
        wait_for(lambda: system.waiting() == 0, "an empty queue")
        wait_for(lambda: system.count("outbox") == system.count("retries") == 0, "nothing left")
        problems = check(system, self.sent, self.subscriber.all(), dead=dead).problems
        assert not problems, "\n".join(problems[:20])


def start_consumers(
    system: System, count: int = 2, module: str = "worker", **settings: str
) -> list[Process]:
    """Start consumers that log each batch, and wait until each is active or on standby."""
    ports = [find_free_port() for _ in range(count)]
    told = {"LOG_LEVEL": "debug", **settings}
    consumers = [
        system.start("consume", module=module, HTTP_PORT=str(port), **told) for port in ports
    ]
    wait_for(lambda: all(get(port, "/livez")[0] == 200 for port in ports), "the consumers")
    wait_for(lambda: system.has_consumer(system.queue), "one that works")
    return consumers


def batches(consumer: Process) -> int:
    """Return how many batches a consumer has settled."""
    return consumer.log().count('"batch"')


def settled(consumer: Process) -> int:
    """Return how many commands a consumer has committed and acknowledged."""
    lines = (line for line in consumer.log().splitlines() if '"batch"' in line)
    return sum(int(count) for line in lines for count in re.findall(r'"commands": ?(\d+)', line))


def working(consumers: Sequence[Process], more: int = 1) -> Process:
    """Return the first consumer that settles so many batches from now on."""
    before = {consumer.pid: batches(consumer) for consumer in consumers}
    found: list[Process] = []

    def works() -> bool:
        found[:] = [x for x in consumers if batches(x) >= before[x.pid] + more]
        return bool(found)

    wait_for(works, "a consumer that works")
    return found[0]
