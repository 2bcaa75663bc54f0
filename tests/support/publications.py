"""Run the sample of publications, and play the owner and the subscribers of its exchanges."""

import json
from collections import defaultdict
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import groupby
from typing import Any

import pika

from persistence.engine.database import Database
from tests.sample import with_publications
from tests.support.foreign import Sender
from tests.support.samples import command
from tests.support.system import Process, System
from tests.support.waiting import wait_for

SAMPLE = {"AGGREGATES": with_publications.__name__}
TABLE = "outbox_publications"
FULL = {"x-max-length": 3, "x-overflow": "reject-publish"}


class Bus:
    """Declares exchanges of the sample by their suffixes, each with a queue of the same name."""

    def __init__(self, system: System) -> None:
        self.system = system
        self._values: dict[str, dict[int, list[int]]] = defaultdict(lambda: defaultdict(list))

    def name(self, suffix: str = "bus") -> str:
        return f"{self.system.name}-{suffix}"

    @contextmanager
    def channel(self) -> Iterator[Any]:
        with pika.BlockingConnection(pika.URLParameters(self.system.amqp_url)) as connection:
            yield connection.channel()

    def declare(self, suffix: str = "bus", kind: str = "headers", limits: Any = None) -> None:
        self.declare_exchange(suffix, kind)
        self.bind(suffix, limits)

    def declare_exchange(self, suffix: str = "bus", kind: str = "headers") -> None:
        with self.channel() as channel:
            channel.exchange_declare(self.name(suffix), kind, durable=True)

    def bind(self, suffix: str = "bus", limits: Any = None) -> None:
        name = self.name(suffix)
        with self.channel() as channel:
            channel.queue_declare(name, durable=True, arguments=limits)
            channel.queue_bind(name, name, "#", {"x-match": "all", "kind": "gauge"})

    def start(self, *arguments: str, **options: Any) -> Process:
        return self.system.start(*arguments, **SAMPLE | options)

    def set_values(self, gauge_count: int, change_count: int, suffix: str = "bus") -> None:
        """Send the values from 0 on to each gauge."""
        self.send(
            command("gauge.Set", gauge_id=gauge, value=value, suffix=suffix)
            for gauge in range(gauge_count)
            for value in range(change_count)
        )

    def publish(self, *arguments: dict[str, Any], gauge_id: int = 1, **properties: Any) -> None:
        """Have one command publish these. The default exchange is the bus."""
        filled = [{"exchange": self.name(), "body": {}} | each for each in arguments]
        self.send([command("gauge.Publish", properties, gauge_id=gauge_id, arguments=filled)])

    def send(self, commands: Any) -> None:
        sender = Sender(self.system.amqp_url, self.system.queue)
        sender.send_at_once(commands)
        sender.close()

    def unsent(self, suffix: str = "bus") -> int:
        return self.system.count(TABLE, f"exchange = '{self.name(suffix)}'")

    def wait_until_unsent(self, count: int, suffix: str = "bus") -> None:
        wait_for(lambda: self.unsent(suffix) == count, f"{count} unsent publications", 60)

    def take(self, suffix: str = "bus") -> dict[int, list[int]]:
        """Empty a queue, and return all values that it has ever had, by gauge."""
        with self.channel() as channel:
            while body := channel.basic_get(self.name(suffix), auto_ack=True)[2]:
                content = json.loads(body)
                self._values[suffix][content["gauge"]].append(content["value"])
        return dict(self._values[suffix])

    def wait_for_values(self, gauge_count: int, change_count: int, suffix: str = "bus") -> None:
        """Wait for each gauge's last value. A repeat may only follow its original at once."""

        def is_complete() -> bool:
            last_values = [values[-1] for values in self.take(suffix).values()]
            return last_values == [change_count - 1] * gauge_count and not self.unsent(suffix)

        wait_for(is_complete, f"all values on {suffix}", 90)
        heard = self.take(suffix).items()
        sequences = {gauge: [value for value, _ in groupby(values)] for gauge, values in heard}
        assert sequences == {gauge: list(range(change_count)) for gauge in range(gauge_count)}

    def count_repeats(self, suffix: str = "bus") -> int:
        return sum(len(values) - len(set(values)) for values in self.take(suffix).values())


@contextmanager
def bus_of(system: System) -> Iterator[Bus]:
    """Create the sample's table; delete the exchanges and queues afterwards."""
    with Database(system.database_url) as database:
        with_publications.make_table(database.engine)
    bus = Bus(system)
    try:
        yield bus
    finally:
        with bus.channel() as channel:
            for suffix in (*with_publications.SUFFIXES, "calls"):
                channel.queue_delete(bus.name(suffix))
                channel.exchange_delete(bus.name(suffix))
            channel.queue_delete(f"{system.name}.subscriptions")
