"""Run the sample with lanes, and send its steps to the aggregate, the service or the callback."""

import json
from collections import defaultdict
from contextlib import closing, contextmanager
from itertools import count
from uuid import uuid4

import pika
from sqlalchemy import NullPool, create_engine

from tests.sample import with_lanes
from tests.support.foreign import Sender
from tests.support.samples import command
from tests.support.waiting import wait_for

KINDS = ("aggregate", "service", "callback")
KEY_COUNT = 50
TIMEOUT_SECONDS = 120


def start_consumer(system, **settings):
    gate = str(system.folder / "gate")
    return system.start("consume", module="tests.support.in_lanes", GATE=gate, **settings)


@contextmanager
def in_one_batch(system, consumer, queue):
    """Let a consumer of `start_consumer` get all that a block sends, before its next batch."""
    gate = system.folder / "gate"
    gate.touch()
    wait_for(lambda: gate.read_text() or consumer.code is not None, "a consumer that waits", 60)
    yield
    wait_for(lambda: system.waiting(queue) == 0, "the deliveries")
    gate.unlink()


class Steps:
    """Numbered commands for one kind of code. `settings` go to each consumer."""

    def __init__(self, system, kind, **settings):
        self.system = system
        self.kind = kind
        self.queue = f"{system.name}-steps" if kind == "callback" else system.queue
        self.settings = {"AGGREGATES": with_lanes.__name__, "RETRY_DELAYS": "0.05", **settings}
        self.sent_ids = set()
        self._numbers = count()
        with create_engine(system.database_url, poolclass=NullPool).begin() as connection:
            with_lanes.metadata.create_all(connection)
            rows = [{"id": key, "luggage": "", "version": 1} for key in range(KEY_COUNT)]
            connection.execute(with_lanes.drivers.insert(), rows)
            connection.execute(with_lanes.totals.insert(), [{"id": n, "amount": 0} for n in (0, 1)])
        if kind == "callback":
            self.settings["WITH_CALLBACK"] = "1"
            with pika.BlockingConnection(pika.URLParameters(system.amqp_url)) as connection:
                options = {"durable": True, "arguments": {"x-queue-type": "quorum"}}
                connection.channel().queue_declare(self.queue, **options)

    def step(self, key, action="", **fields):
        fields |= {"number": next(self._numbers), "action": action}
        if self.kind == "aggregate":
            return command("driver.Drive", driver_id=key, **fields)
        return command("ledger.Book", ledger_id=key, **fields)

    def send(self, commands, has_ids=True):
        """Put commands into the queue at once."""
        with closing(Sender(self.system.amqp_url, self.queue)) as sender:
            if self.kind != "callback":
                sender.send_at_once(commands)
            else:
                with sender.at_once():
                    for each in commands:
                        body = {name: each.body[name] for name in ("number", "action")}
                        content = json.dumps(body | {"key": each.body["ledger_id"]}).encode()
                        sender.send_raw(content, message_id=str(uuid4()) if has_ids else None)
        self.sent_ids |= {each.command_id for each in commands}

    def start(self, **settings):
        return start_consumer(self.system, **self.settings | settings)

    def start_and_warm_up(self, **settings):
        """Return a consumer that knows the steps of aggregates to be slow."""
        self.send([self.step(KEY_COUNT - 1) for _ in range(3)])
        consumer = self.start(**settings)
        self.wait_until_ended()
        self.system.execute("DELETE FROM journal")
        return consumer

    def apply(self, consumer, commands, **options):
        self.send_to(consumer, commands, **options)
        self.wait_until_ended()

    def send_to(self, consumer, commands, **options):
        with in_one_batch(self.system, consumer, self.queue):
            self.send(commands, **options)

    def count_ended(self):
        return self.system.count("inbox", "status <> 'retrying'")

    def wait_until_ended(self):
        wait_for(lambda: self.count_ended() >= len(self.sent_ids), "all", TIMEOUT_SECONDS, 0.05)

    def numbers_by_key(self):
        numbers = defaultdict(list)
        for key, number in self.system.query("SELECT key, number FROM journal ORDER BY id"):
            numbers[key].append(number)
        return numbers

    def threads(self):
        return {thread for (thread,) in self.system.query("SELECT thread FROM journal")}


def numbers_by_key(commands):
    numbers = defaultdict(list)
    for each in commands:
        numbers[each.body.get("driver_id", each.body.get("ledger_id"))].append(each.body["number"])
    return numbers


def lanes(lane_count):
    return {f"lane {number + 1}" for number in range(lane_count)}
