"""Run the sample of foreign queues, and play their owner, senders and old consumer."""

import json
import signal
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any
from uuid import uuid4

import pika

from persistence.engine.database import Database
from tests.sample import with_events_and_commands, with_foreign_queues
from tests.support.foreign import create, parameters_without_heartbeat
from tests.support.health import get
from tests.support.system import Process, System
from tests.support.waiting import hold, wait_for
from worker.tooling.dev.ports import find_free_port

TABLE = with_events_and_commands.JOURNEY.mapping.table.name
CLASSIC = {"x-queue-type": "classic", "x-max-priority": 5}
QUORUM = {"x-queue-type": "quorum"}
SMALL_BATCHES = {"BATCH_SIZE": "5", "PREFETCH_COUNT": "100"}
WAITING = "waiting until the queue's other consumer stops"


class Owner:
    """Declares the queues `old` and `plain` of the sample, and publishes to them."""

    def __init__(self, system: System, connection: pika.BlockingConnection) -> None:
        self.system = system
        self.old = f"{system.name}-old"
        self.plain = f"{system.name}-plain"
        self.channel = connection.channel()
        self.port = 0

    def declare(self, arguments: dict[str, Any], *queues: str) -> None:
        for queue in queues or (self.old, self.plain):
            self.channel.queue_declare(queue, durable=True, arguments=arguments)

    def consume(self, **settings: str) -> Process:
        self.port = find_free_port()
        sample = {"AGGREGATES": with_foreign_queues.__name__, "HTTP_PORT": str(self.port)}
        return self.system.start("consume", **sample | settings)

    def send(self, queue: str, place: str, journey: int = 1, **properties: Any) -> None:
        if queue == self.old:
            properties.setdefault("message_id", str(uuid4()))
        body = json.dumps({"journey": journey, "place": place})
        self.channel.basic_publish("", queue, body, pika.BasicProperties(**properties))

    def fill(self, queue: str, total: int, journey_count: int = 20) -> dict[int, list[str]]:
        """Send numbered places, and return those of each journey, which have one priority."""
        sent: dict[int, list[str]] = {}
        for number in range(total):
            journey = number % journey_count + 1
            sent.setdefault(journey, []).append(str(number))
            self.send(queue, str(number), journey, priority=journey % 3)
        wait_for(lambda: self.system.waiting(queue) >= total, "all messages")
        return sent

    def consumer_count(self, queue: str) -> int:
        return int(self.channel.queue_declare(queue, passive=True).method.consumer_count)

    def places(self) -> dict[int, list[str]]:
        rows = self.system.query(f"SELECT id, places FROM {TABLE}")
        return {int(str(journey)): str(places).split() for journey, places in rows}

    def place_count(self) -> int:
        return sum(map(len, self.places().values()))

    def is_unread(self, queue: str) -> bool | None:
        """Return the last consumer's metric for a queue, or None if it has none."""
        for line in get(self.port, "/metrics")[1].splitlines():
            if line.startswith("component_unread_queues") and f'queue="{queue}"' in line:
                return line.endswith("1.0")
        return None

    def wait_until_read(self, queue: str) -> None:
        wait_for(lambda: self.is_unread(queue) is False, f"a reader of {queue}")

    def apply_a_command(self) -> None:
        command = create()
        self.system.sender().send([command])
        wait_for(lambda: self.system.count("inbox", "type = 'thing.Create'"), "the command")

    @contextmanager
    def old_consumer(self, queue: str, held_count: int = 0) -> Iterator[None]:
        """Be a hand-written consumer, which holds some messages and then closes its connection."""
        with pika.BlockingConnection(parameters_without_heartbeat(self.system.amqp_url)) as old:
            channel = old.channel()
            channel.basic_qos(prefetch_count=held_count or 1)
            held: list[object] = []
            channel.basic_consume(queue, lambda *delivery: held.append(delivery))
            wait_for(lambda: old.process_data_events() or len(held) >= held_count, "its messages")
            yield


@contextmanager
def owner_of(system: System) -> Iterator[Owner]:
    """Create the table; delete the queues afterwards."""
    with Database(system.database_url) as database:
        with_events_and_commands.make_table(database.engine)
    with pika.BlockingConnection(parameters_without_heartbeat(system.amqp_url)) as connection:
        owner = Owner(system, connection)
        try:
            yield owner
        finally:
            channel = connection.channel()
            for queue in (owner.old, owner.plain):
                channel.queue_delete(queue)


def end_consumers_at_work(
    owner: Owner, signals: list[signal.Signals], total: int, **settings: str
) -> Iterator[Process]:
    """End the active one of two consumers with each signal. Yield each that becomes active."""
    active = owner.consume(**SMALL_BATCHES, **settings)
    active.wait_for_log('"consuming"')
    yield active
    for number in signals:
        standby = owner.consume(**SMALL_BATCHES, **settings)
        before = owner.place_count()
        wait_for(lambda n=before: owner.place_count() > n + 30, "progress", every=0.01)
        active.signal(number)
        assert active.wait() == (0 if number == signal.SIGTERM else -number)
        assert owner.place_count() < total, "it was ended at work"
        active = standby
        yield active


def take_over_through_kills_and_stops(
    owner: Owner, total: int, rounds: int, **settings: str
) -> None:
    """Replace the old consumer, and assert that each message takes effect once and in order."""
    sent = owner.fill(owner.old, total)
    signals = [signal.SIGKILL, signal.SIGTERM] * rounds
    consumers = end_consumers_at_work(owner, signals, total, **settings)
    with owner.old_consumer(owner.old, held_count=50):
        next(consumers).wait_for_log(WAITING)
        owner.wait_until_read(owner.plain)
        hold(0.5, lambda: owner.consumer_count(owner.old) == 1)
        assert owner.is_unread(owner.old)
    *_, last = consumers
    wait_for(lambda: owner.place_count() >= total, "all messages", 120)

    assert last.stop() == 0
    assert owner.places() == sent
    assert owner.system.waiting(owner.old) == owner.system.count("dead_letters") == 0
