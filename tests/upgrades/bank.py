"""Plays the systems around `wallet_component`: the owner of its tables, queue and exchanges."""

import json
from collections import defaultdict
from typing import Any
from uuid import uuid4

import pika
from sqlalchemy import Column, Integer, MetaData, NullPool, Table, create_engine

from tests.support.foreign import SentCommand, parameters_without_heartbeat
from tests.support.system import System
from tests.upgrades.release import as_text

EXCHANGES = "ledger", "archive"
PUBLICATIONS = "outbox_publications"
FAILING_CENTS = 13
UNTRANSLATABLE_CENTS = 128


class Bank:
    """Declares the foreign queue, and each exchange with a queue of the same name.

    Attributes:
        name: How these names begin. The ids of the transfers' commands depend on it.
        queue: The foreign queue.
    """

    def __init__(self, system: System, name: str | None = None) -> None:
        self._system = system
        self._sender = system.sender()
        self.name = name or f"bank.{uuid4().hex}"
        self.queue = f"{self.name}.transfers"
        self._connection = pika.BlockingConnection(parameters_without_heartbeat(system.amqp_url))
        self._channel = self._connection.channel()
        self._channel.confirm_delivery()
        self._channel.queue_declare(self.queue, durable=True)
        self._exchanges = [f"{self.name}.{suffix}" for suffix in EXCHANGES]
        self.declare_exchanges()

    def declare_exchanges(self) -> None:
        for exchange in self._exchanges:
            self._channel.exchange_declare(exchange, "fanout", durable=True)
            self._channel.queue_declare(exchange, durable=True)

    def delete_exchanges(self) -> None:
        for exchange in self._exchanges:
            self._channel.exchange_delete(exchange)

    def bind(self, *suffixes: str) -> None:
        for suffix in suffixes:
            self._channel.queue_bind(f"{self.name}.{suffix}", f"{self.name}.{suffix}")

    def make_tables(self) -> None:
        """Create the application's tables, with four empty wallets."""
        metadata = MetaData()
        for table, names in {"wallets": ["cents"], "bookings": ["wallet_id", "cents"]}.items():
            columns = [Column(name, Integer, nullable=False) for name in names]
            Table(table, metadata, Column("id", Integer, primary_key=True), *columns)
        metadata.create_all(create_engine(self._system.database_url, poolclass=NullPool))
        self._system.execute("INSERT INTO wallets VALUES (1, 0), (2, 0), (3, 0), (4, 0)")

    def book(self, wallet_id: int, cents: int, **properties: Any) -> SentCommand:
        """Send a command to the component's own queue."""
        body = {"command_id": str(uuid4()), "wallet_id": wallet_id, "cents": cents}
        command = SentCommand("wallet.Book", body, properties)
        self._sender.send([command])
        return command

    def transfer(self, wallet_id: int, cents: int) -> None:
        """Send a message to the foreign queue. One with the same arguments is a repeat."""
        properties = pika.BasicProperties(message_id=f"{wallet_id}-{cents}", delivery_mode=2)
        body = json.dumps({"wallet": wallet_id, "cents": cents})
        self._channel.basic_publish("", self.queue, body, properties, mandatory=True)

    def take_publications(self) -> dict[str, list[dict[str, Any]]]:
        """Empty the queues of the exchanges. The keys are like `ledger wallet.1`."""
        taken = defaultdict(list)
        for suffix, queue in zip(EXCHANGES, self._exchanges, strict=True):
            for _ in range(self._system.waiting(queue)):
                method, properties, body = self._channel.basic_get(queue, auto_ack=True)
                taken[f"{suffix} {method.routing_key}"].append(as_text(queue, properties, body))
        return dict(taken)

    def bookings(self) -> dict[str, list[int]]:
        """Return the amounts that have taken effect, in their order, by the wallet's id."""
        amounts = defaultdict(list)
        for wallet, cents in self._system.query(
            "SELECT wallet_id, cents FROM bookings ORDER BY id"
        ):
            amounts[str(wallet)].append(cents)
        return dict(amounts)

    def close(self) -> None:
        for exchange in self._exchanges:
            self._channel.exchange_delete(exchange)
        for queue in (self.queue, *self._exchanges, f"{self._system.name}.subscriptions"):
            self._channel.queue_delete(queue)
        self._connection.close()
