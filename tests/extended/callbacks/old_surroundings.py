"""Plays the senders, subscribers and callers of the old callbacks, and reads their tables."""

import json
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any, NamedTuple

import pika
from sqlalchemy import Connection

from tests.support.system import Process, System
from tests.support.waiting import wait_for
from worker.amqp.pika_patches import keeps_floats

DIRECT_REPLY_TO = "amq.rabbitmq.reply-to"
REPLY_QUEUE = "the caller's queue"
NO_EFFECTS = {"old_orders": [], "old_stock": ["('apple', 5)"], "old_notes": []}

_TABLES = """
    CREATE TABLE old_orders (
        id serial PRIMARY KEY, ref text NOT NULL UNIQUE,
        amount integer NOT NULL DEFAULT 0, status text NOT NULL DEFAULT 'new'
    );
    CREATE TABLE old_stock (sku text PRIMARY KEY, quantity integer CHECK (quantity >= 0));
    CREATE TABLE old_notes (
        id serial PRIMARY KEY, text text NOT NULL, data bytea,
        order_id integer REFERENCES old_orders DEFERRABLE INITIALLY DEFERRED
    )
"""
# TRUNCATE would wait for the transactions that some callbacks leave open.
_RESET = """
    DELETE FROM old_notes; DELETE FROM old_orders; DELETE FROM old_stock;
    INSERT INTO old_stock VALUES ('apple', 5);
    SELECT setval('old_orders_id_seq', 1, false), setval('old_notes_id_seq', 1, false)
"""


class Message(NamedTuple):
    body: bytes
    properties: dict[str, Any]


@dataclass(frozen=True)
class Case:
    """The messages for one callback.

    It sends `republished_count` further ones to its own queue, and requeues `requeued_count`.
    """

    messages: tuple[Message, ...]
    republished_count: int = 0
    requeued_count: int = 0
    has_dead_letter_exchange: bool = False
    declares: bool = False


@dataclass
class Result:
    """The rows by table and the messages by receiver, as text, so that types count too."""

    effects: dict[str, list[str]]
    reasons: list[str] = field(default_factory=list)


class Surroundings:
    def __init__(
        self, system: System, connection: pika.BlockingConnection, database: Connection
    ) -> None:
        self.system = system
        self._database = database
        self._connection = connection
        self._channel = connection.channel()
        self._channel.confirm_delivery()
        self._queues: list[str] = []
        self._heard: dict[str, list[str]] = {}
        self._done_count = 0

    def name(self, suffix: str) -> str:
        return f"{self.system.name}.{suffix}"

    def create(self, cases: dict[str, Case]) -> None:
        self._database.exec_driver_sql(_TABLES)
        for name in ("heard", "work", "replies", "prices", "done", "plain", "end"):
            self._declare(name)
        for name in ("shop", "unlisted"):
            self._channel.exchange_declare(self.name(name), "topic", durable=True)
            self._channel.queue_bind(self.name("heard"), self.name(name), "#")
        for name, case in cases.items():
            arguments = {"x-dead-letter-exchange": self.name("shop")}
            self._declare(name, arguments if case.has_dead_letter_exchange else None)
        self._channel.basic_consume(self.name("prices"), self._tell_the_price, auto_ack=True)
        self._channel.basic_consume(self.name("done"), self._count_done, auto_ack=True)
        self._channel.basic_consume(DIRECT_REPLY_TO, self._hear_directly, auto_ack=True)

    def delete(self) -> None:
        with self._connection.channel() as channel:
            for queue in (*self._queues, self.name("subscriptions")):
                channel.queue_delete(queue)
            for name in ("shop", "unlisted", "declared"):
                channel.exchange_delete(self.name(name))

    def run_under_pika(self, consumer: Process, name: str, case: Case) -> Result:
        self._send(name, case)
        call_count = len(case.messages) + case.republished_count + case.requeued_count
        self._ask(consumer, "plain", json.dumps([name, call_count]))
        assert self._waiting_count(name) == 0, name
        return Result(self._take_effects(case))

    def run_in_the_component(self, consumer: Process, name: str, case: Case) -> Result:
        self._database.exec_driver_sql("DELETE FROM inbox; DELETE FROM dead_letters")
        self._send(name, case)

        count = len(case.messages)

        def has_settled() -> bool:
            return len(self._query("SELECT 1 FROM inbox WHERE status <> 'retrying'")) >= count

        self._wait_for(consumer, has_settled, f"the messages of {name}")
        # Each round lets a message that the callback has sent to its own queue come back.
        for _ in range(2 * case.republished_count + 1):
            self._ask(consumer, "end", "")
            self._wait_for(consumer, self._has_sent_all, f"the publications of {name}")
        letters = self._query("SELECT reason FROM dead_letters ORDER BY id")
        return Result(self._take_effects(case), [str(reason) for (reason,) in letters])

    def _has_sent_all(self) -> bool:
        return not self._query("SELECT 1 FROM outbox_publications UNION SELECT 1 FROM outbox")

    def _declare(self, name: str, arguments: dict[str, Any] | None = None) -> None:
        self._queues.append(self.name(name))
        self._channel.queue_declare(self.name(name), durable=True, arguments=arguments)

    def _waiting_count(self, name: str) -> int:
        return int(self._channel.queue_declare(self.name(name), passive=True).method.message_count)

    def _send(self, name: str, case: Case) -> None:
        self._database.exec_driver_sql(_RESET)
        self._heard = {}
        for body, given in case.messages:
            properties = pika.BasicProperties(**given)
            if properties.reply_to == REPLY_QUEUE:
                properties.reply_to = self.name("replies")
            self._channel.basic_publish("", self.name(name), body, properties)

    def _ask(self, consumer: Process, queue: str, body: str) -> None:
        before = self._done_count
        asking = pika.BasicProperties(reply_to=self.name("done"))
        self._channel.basic_publish("", self.name(queue), body, asking)
        self._wait_for(consumer, lambda: self._done_count > before, f"the end of {body}")

    def _wait_for(self, consumer: Process, condition: Callable[[], bool], what: str) -> None:
        def is_over() -> bool:
            self._connection.process_data_events()
            assert consumer.code is None, consumer.log()[-5000:]
            return condition()

        wait_for(is_over, what, 30, every=0.01)

    def _take_effects(self, case: Case) -> dict[str, list[str]]:
        for name in ("heard", "work", "replies"):
            self._empty(name)
        if case.declares:
            self._declare("declared", {"x-max-priority": 5})  # A refused callback has not.
            self._empty("declared")
            self._channel.queue_delete(self.name("declared"))
        self._connection.process_data_events()
        return {table: self._read_rows(table) for table in NO_EFFECTS} | self._heard

    def _read_rows(self, table: str) -> list[str]:
        return [ascii(tuple(row)) for row in self._query(f"SELECT * FROM {table} ORDER BY 1")]

    def _query(self, sql: str) -> list[Any]:
        return list(self._database.exec_driver_sql(sql))

    def _empty(self, name: str) -> None:
        for _ in range(100):
            with keeps_floats.set(True):  # An earlier test may have patched this process's pika.
                method, properties, body = self._channel.basic_get(self.name(name), auto_ack=True)
            if method is None:
                return
            self._hear(name, method, properties, body)

    def _hear(self, receiver: str, method: Any, properties: Any, body: bytes) -> None:
        # A message without a delivery mode may become persistent.
        properties.delivery_mode = properties.delivery_mode or 2
        given = {name: value for name, value in vars(properties).items() if value is not None}
        given.pop("wire_bytes", None)  # The patch adds it.
        message = method.exchange, method.routing_key, body, given
        if "replies" in receiver:  # Only the replies to one call have an order.
            receiver += f" to {properties.correlation_id}"
        self._heard.setdefault(receiver, []).append(ascii(message))

    def _hear_directly(self, channel: Any, *delivery: Any) -> None:
        self._hear("direct replies", *delivery)

    def _count_done(self, *delivery: Any) -> None:
        self._done_count += 1

    def _tell_the_price(self, channel: Any, method: Any, properties: Any, body: bytes) -> None:
        answer = pika.BasicProperties(correlation_id=properties.correlation_id)
        channel.basic_publish("", properties.reply_to, str(body[0]), answer)
        properties.reply_to = "a new queue"
        self._hear("prices", method, properties, body)
