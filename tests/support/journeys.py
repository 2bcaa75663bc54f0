"""Run the sample of journeys, and publish events to it as another system would."""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any
from uuid import uuid4

import pika

from persistence.engine.database import Database
from tests.sample import with_events_and_commands
from tests.support.foreign import create, parameters_without_heartbeat
from tests.support.health import get
from tests.support.system import Process, System
from tests.support.waiting import wait_for
from worker.tooling.dev.ports import find_free_port

EXCHANGE_TYPES = ("fanout", "direct", "topic")
READING = "reading subscribed events"


class Journeys:
    """A component that subscribes to one exchange of each type, and the publisher of its events."""

    def __init__(self, system: System, connection: pika.BlockingConnection) -> None:
        self.system = system
        self.queue = f"{system.name}.subscriptions"
        self.channel = connection.channel()
        self.channel.confirm_delivery()
        self.sender = system.sender()
        self._health_port = 0

    def exchange(self, kind: str) -> str:
        return f"{self.system.name}.{kind}"

    def declare_exchange(self, kind: str) -> None:
        self.channel.exchange_declare(self.exchange(kind), kind)

    def declare_and_bind_queue(self) -> None:
        """Let events wait in the queue before a consumer starts, which then begins at once."""
        arguments = {
            "x-queue-type": "quorum",
            "x-delivery-limit": 2**31 - 1,
            "x-overflow": "reject-publish",
        }
        self.channel.queue_declare(self.queue, durable=True, arguments=arguments)
        self.channel.queue_bind(self.queue, self.exchange("fanout"))

    def start(self, role: str, **settings: str) -> Process:
        return self.system.start(role, AGGREGATES=with_events_and_commands.__name__, **settings)

    def consume(self, **settings: str) -> Process:
        """Start a consumer whose readiness `is_ready` tells."""
        self._health_port = find_free_port()

        return self.start("consume", HTTP_PORT=str(self._health_port), **settings)

    def is_ready(self) -> bool:
        return get(self._health_port, "/readyz")[0] == 200

    def publish(
        self, body: dict[str, Any], kind: str = "fanout", key: str = "", **properties: Any
    ) -> bool:
        """Publish an event, and return whether a queue has taken it."""
        properties = {"type": "trip.Arrived", "message_id": str(uuid4()), **properties}
        exchange = self.exchange(kind) if kind else ""
        try:
            self.channel.basic_publish(
                exchange, key, json.dumps(body), pika.BasicProperties(**properties), mandatory=True
            )
        except pika.exceptions.UnroutableError:
            return False
        return True

    def arrive(self, place: str, journey: int = 1, **options: Any) -> bool:
        return self.publish({"journey": journey, "place": place}, **options)

    def places(self, journey: int = 1) -> list[str]:
        table = with_events_and_commands.JOURNEY.mapping.table.name
        rows = self.system.query(f"SELECT places FROM {table} WHERE id = :id", id=journey)
        return str(rows[0][0]).split() if rows else []

    def wait_for_place(self, place: str, journey: int = 1) -> None:
        wait_for(lambda: place in self.places(journey), f"the place {place}")

    def apply_a_command(self) -> None:
        """Send a command for another table, and wait until it is applied."""
        command = create()
        self.sender.send([command])
        is_applied = f"command_id = '{command.command_id}' AND status = 'applied'"
        wait_for(lambda: self.system.count("inbox", is_applied), "the command")


@contextmanager
def journeys_of(system: System) -> Iterator[Journeys]:
    """Create the table and the exchanges; delete those, and the queue, afterwards."""
    with Database(system.database_url) as database:
        with_events_and_commands.make_table(database.engine)
    with pika.BlockingConnection(parameters_without_heartbeat(system.amqp_url)) as connection:
        sample = Journeys(system, connection)
        for kind in EXCHANGE_TYPES:
            sample.declare_exchange(kind)
        try:
            yield sample
        finally:
            channel = connection.channel()
            channel.queue_delete(sample.queue)
            for kind in EXCHANGE_TYPES:
                channel.exchange_delete(sample.exchange(kind))
