"""Two shards of `tests.sample.with_shards`: the first on PostgreSQL, the second on SQLite."""

import json
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from uuid import uuid4

import pika
from sqlalchemy import NullPool, create_engine

from examples.shards import routing_key
from tests.sample import with_shards
from tests.support.system import System, running_system

LOW_KEYS = "0,1,2,3,4,5,6,7"
HIGH_KEYS = "8,9,a,b,c,d,e,f"
LOW_BOXES = [box for box in with_shards.ALL_BOXES if routing_key(box) in LOW_KEYS]
HIGH_BOXES = [box for box in with_shards.ALL_BOXES if routing_key(box) in HIGH_KEYS]


class Shards:
    """Two migrated shards, whose processes a test starts."""

    def __init__(self, low: System, high: System, exchange: str) -> None:
        self.low = low
        self.high = high
        self.exchange = exchange

    def __iter__(self) -> Iterator[System]:
        return iter((self.low, self.high))

    def announce(self, type_: str, body: object) -> None:
        """Publish an event of another system, which both shards receive."""
        properties = pika.BasicProperties(type=type_, message_id=str(uuid4()))
        with pika.BlockingConnection(pika.URLParameters(self.low.amqp_url)) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            channel.basic_publish(f"{self.exchange}.news", "", json.dumps(body), properties)


def items_by_box(shard: System) -> dict[object, object]:
    return dict(shard.query("SELECT id, items FROM boxes"))


@contextmanager
def two_shards(amqp_url: str, database_urls: tuple[str, str], folder: Path) -> Iterator[Shards]:
    exchange = f"t{uuid4().hex[:10]}"
    with ExitStack() as stack:
        connection = pika.BlockingConnection(pika.URLParameters(f"{amqp_url}?heartbeat=0"))
        channel = stack.enter_context(connection).channel()
        channel.exchange_declare(f"{exchange}.news", "fanout")
        stack.callback(channel.exchange_delete, f"{exchange}.news")
        stack.callback(channel.exchange_delete, exchange)
        systems = []
        for keys, url in zip((LOW_KEYS, HIGH_KEYS), database_urls, strict=True):
            with_shards.make_table(create_engine(url, poolclass=NullPool))
            own_folder = folder / keys[0]
            own_folder.mkdir()
            settings = {
                "AGGREGATES": with_shards.__name__,
                "COMMAND_EXCHANGE": exchange,
                "SHARD_KEYS": keys,
            }
            system = stack.enter_context(running_system(amqp_url, url, own_folder, **settings))
            stack.callback(channel.queue_delete, f"{system.name}.subscriptions")
            for claim in ("commands.lock1", "subscriptions.lock"):
                stack.callback(channel.exchange_delete, f"{system.name}.{claim}")
            systems.append(system)
        yield Shards(*systems, exchange)
