"""Run a callback for numbered bookings, and play their sender and their subscriber."""

import json
import signal
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import groupby
from typing import Any

import pika

from tests.support.system import Process, System
from tests.support.traces import Traces
from tests.support.waiting import wait_for

WALLET = "tests.sample.with_old_wallet"
TIMEOUT_SECONDS = 120
_CREATE_TABLES = """
    CREATE TABLE wallets (id integer PRIMARY KEY, balance integer NOT NULL);
    INSERT INTO wallets VALUES (1, 0), (2, 0);
    CREATE TABLE entries (id serial PRIMARY KEY, number integer NOT NULL)
"""


class Bank:
    """The queue of bookings, and an exchange with the queue of its subscriber.

    `settings` go to each `System.start`. It keeps no connection, so the broker may restart.
    """

    def __init__(self, system: System, sample: str, **settings: str) -> None:
        self.system = system
        self.bookings = f"{system.name}-bookings"
        self.exchange = f"{system.name}-bank"
        self.statements = f"{system.name}-statements"
        self.traces = Traces(system.folder)
        self.settings = {"AGGREGATES": sample, "TRACES": str(system.folder), **settings}
        self.sent_count = 0
        self._heard: list[Any] = []

    @contextmanager
    def channel(self) -> Iterator[Any]:
        with pika.BlockingConnection(pika.URLParameters(self.system.amqp_url)) as connection:
            yield connection.channel()

    def declare(self, queue_type: str = "classic") -> None:
        with self.channel() as channel:
            arguments = {"x-queue-type": queue_type}
            channel.queue_declare(self.bookings, durable=True, arguments=arguments)
            channel.exchange_declare(self.exchange, "fanout", durable=True)
            channel.queue_declare(self.statements, durable=True)
            channel.queue_bind(self.statements, self.exchange)

    def start(self, role: str, **options: Any) -> Process:
        return self.system.start(role, **self.settings | options)

    def send(self, count: int = 1, **fields: object) -> None:
        """Send the next numbers, each with an id. The first number is 0."""
        with self.channel() as channel:
            channel.tx_select()
            for number in range(self.sent_count, self.sent_count + count):
                properties = pika.BasicProperties(message_id=f"booking-{number}", delivery_mode=2)
                body = json.dumps({"number": number, **fields})
                channel.basic_publish("", self.bookings, body, properties)
            channel.tx_commit()
        self.sent_count += count

    def send_until_gate(self, count: int, place: str) -> str:
        """Send bookings, and return the gate at which the middle one has stopped."""
        gate = f"{place} {self.sent_count + count // 2}"
        self.traces.close_gate(gate)
        self.send(count)
        self.wait_at(gate)
        return gate

    def wait_at(self, gate: str) -> None:
        wait_for(lambda: self.traces.has_reached(gate), f"a call at {gate}", TIMEOUT_SECONDS, 0.05)

    def calls(self) -> list[int]:
        return [int(number) for number in self.traces.read("calls")]

    def count_repeated_calls(self) -> int:
        calls = self.calls()
        return len(calls) - len(set(calls))

    def entries(self) -> list[object]:
        return [number for (number,) in self.system.query("SELECT number FROM entries ORDER BY id")]

    def heard(self) -> list[Any]:
        """Empty the subscriber's queue, and return all bodies that it has ever had."""
        with self.channel() as channel:
            while body := channel.basic_get(self.statements, auto_ack=True)[2]:
                self._heard.append(json.loads(body))
        return self._heard

    def wait_until_ended(self) -> None:
        """Wait until each booking is applied or a dead letter."""
        wait_for(
            lambda: self.system.count("inbox", "status <> 'retrying'") >= self.sent_count,
            "the end of all bookings",
            TIMEOUT_SECONDS,
            every=0.1,
        )

    def check(self, failed: tuple[int, ...] = ()) -> None:
        """Assert that each booking but the failed ones took effect once, and was heard, in order.

        A repeated publication may only follow its original at once.
        """
        self.wait_until_ended()
        expected = [number for number in range(self.sent_count) if number not in failed]
        assert self.entries() == expected
        assert self.system.count("dead_letters") == len(failed)

        def is_all_sent() -> bool:
            self.heard()  # A full queue needs room.
            return not self.system.count("outbox_publications")

        wait_for(is_all_sent, "all publications", TIMEOUT_SECONDS, every=0.1)
        assert [number for number, _ in groupby(self.heard())] == expected


@contextmanager
def bank_of(system: System, sample: str = WALLET, **settings: str) -> Iterator[Bank]:
    """Create the tables; delete the queues and the exchange afterwards."""
    system.execute(_CREATE_TABLES)
    bank = Bank(system, sample, **settings)
    try:
        yield bank
    finally:
        with bank.channel() as channel:
            for queue in (bank.bookings, bank.statements):
                channel.queue_delete(queue)
            channel.exchange_delete(bank.exchange)


def kill(process: Process) -> None:
    process.signal(signal.SIGKILL)
    assert process.wait() == -signal.SIGKILL, process.log()
