"""Run a component under load, with proxies before its servers that can cut them off."""

from collections.abc import Iterator
from contextlib import closing
from time import monotonic
from uuid import uuid4

import pytest
from sqlalchemy import make_url

from tests.support.checker import check
from tests.support.foreign import SentCommand, create, update
from tests.support.health import get
from tests.support.proxy import Proxy
from tests.support.system import Process, System
from tests.support.waiting import wait_for
from worker.tooling.dev.ports import find_free_port

HEARTBEAT = 4  # seconds: short, so that silence is noticed soon


def wait_until_ready(port: int, seconds: float) -> None:
    wait_for(lambda: get(port, "/readyz")[0] == 200, "ready", seconds)


def wait_until_not_ready(port: int, reason: str, seconds: float) -> None:
    def says_so() -> bool:
        status, said = get(port, "/readyz")
        return status == 503 and reason in said

    wait_for(says_so, f"503 {reason}", seconds)


class ProxiedSystem:
    """A component under load, with a proxy before each of its servers; senders do without."""

    def __init__(self, system: System, broker: Proxy, database: Proxy) -> None:
        self.system = system
        self.broker = broker
        self.database = database
        self.subscriber = system.subscriber()
        self._sender = system.sender()
        self.things = [str(uuid4()) for _ in range(20)]
        self.sent: list[SentCommand] = []
        self.ports = find_free_port(), find_free_port()
        self.behind = {
            "AMQP_URL": f"amqp://guest:guest@127.0.0.1:{broker.port}/%2F?heartbeat={HEARTBEAT}",
            "DATABASE_URL": make_url(system.database_url)
            .set(port=database.port)
            .render_as_string(hide_password=False),
            "BATCH_SIZE": "50",
            "DRAIN_TIMEOUT": "5",
            "LOG_LEVEL": "debug",
        }
        self.consumer = self.start_consumer()
        self.consumers = [self.consumer]
        self.relay = system.start("relay", **self.behind, HTTP_PORT=str(self.ports[1]))

    def start_consumer(self, module: str = "worker") -> Process:
        return self.system.start(
            "consume", module=module, **self.behind, HTTP_PORT=str(self.ports[0])
        )

    def send(self, count: int) -> None:
        if not self.sent:
            self._send([create(thing) for thing in self.things])
        start = len(self.sent)
        self._send([update(self.things[i % 20], f"{start + i}") for i in range(count)])

    def _send(self, commands: list[SentCommand]) -> None:
        self._sender.send(commands)
        self.sent += commands

    def wait_until_ready(self, seconds: float = 30) -> None:
        for port in self.ports:
            wait_until_ready(port, seconds)

    def wait_until_not_ready(self, *reasons: str) -> None:
        """Wait until both say so, or those whose reason is given do: within two heartbeats."""
        until = monotonic() + 2 * HEARTBEAT
        for port, reason in zip(self.ports, reasons or ("", ""), strict=False):
            wait_until_not_ready(port, reason, until - monotonic())

    def wait_until_settled(self, seconds: float = 60) -> None:
        wait_for(lambda: self.subscriber.distinct() >= len(self.sent), "all events", seconds)
        wait_for(lambda: self.system.waiting() == 0, "an empty queue", seconds)
        wait_for(lambda: self.system.count("outbox") == 0, "an empty outbox", seconds)

    def check(self) -> None:
        """Nothing lost, doubled, out of order, dead or restarted."""
        assert check(self.system, self.sent, self.subscriber.heard).problems == []
        for process in (self.consumer, self.relay):
            assert process.code is None, process.log()
            assert "Traceback" not in process.log()


@pytest.fixture
def proxied(system: System) -> Iterator[ProxiedSystem]:
    amqp_port = make_url(system.amqp_url).port
    database_port = make_url(system.database_url).port
    assert amqp_port is not None
    assert database_port is not None
    with closing(Proxy(amqp_port)) as broker, closing(Proxy(database_port)) as database:
        proxied = ProxiedSystem(system, broker, database)
        proxied.wait_until_ready()
        proxied.send(20)
        try:
            proxied.wait_until_settled()
        except AssertionError as error:
            for process in (proxied.consumer, proxied.relay):
                error.add_note(f"{process.role}, exit code {process.code}: {process.log()[-3000:]}")
            raise
        yield proxied


def lines(process: Process, words: str) -> int:
    return sum(words in line for line in process.log().splitlines())
