"""Drive consumers in the test's process through locks, failures and crashes."""

import json
from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import suppress
from random import Random
from typing import Any
from unittest.mock import patch
from uuid import UUID, uuid4

import pytest

from domain.messages import Command
from persistence.batches.batch import Batch
from persistence.columns import metadata
from persistence.engine.database import Database
from persistence.tables import inbox, outbox, retries
from persistence.waiting.crash_counts import CommandCrashCounts
from persistence.waiting.due_commands import DueCommands
from tests.sample.thing_table import things
from tests.support.batch_loops import LoopParts
from tests.support.component import component, rows
from tests.support.messages import CREATE, UPDATE, create, message, update
from tests.support.retrying import make_due
from worker.amqp.intake import Delivery
from worker.amqp.wire import ReceivedMessage
from worker.definition.entry import AggregateKindAndId
from worker.dispatch import Dispatcher
from worker.processing import scheduler

THINGS = [UUID(int=2**100 + i) for i in range(3)]
MAX_STEPS = 500
ROUNDS = 60  # after which whatever waits must have ended


class Crash(BaseException):
    """The process dies here."""


class WaitListHarness:
    """A queue, consumers, and others who lock things."""

    def __init__(self, database: Database, seed: int, consumers: int = 1, **settings: Any) -> None:
        self.database = database
        self.chance = Random(seed)
        self.locked: set[UUID] = set()
        self.broken: set[UUID] = set()
        self.queue: list[ReceivedMessage] = []
        self.sent: dict[UUID, list[str]] = defaultdict(list)
        settings = {"max_attempts": 1000, **settings}
        self.component = component(database, self._sabotage, **settings)
        self.consumers = [self._consumer() for _ in range(consumers)]
        for thing in THINGS:
            self.queue.append(message(CREATE, create(thing)))
        self.take()

    def _sabotage(self, command: Command) -> None:
        if getattr(command, "thing_id", None) in self.broken:
            raise RuntimeError("the handler has a bug")

    def send(self, thing: UUID, **headers: Any) -> str:
        content = update(thing, f"{len(self.sent[thing])}")
        self.sent[thing].append(content["command_id"])
        self.queue.append(message(UPDATE, content, headers=headers))
        return content["command_id"]

    def line(self, thing: UUID, length: int) -> None:
        """Make a line of commands that have found a lock, which is free again."""
        self.locked = {thing}
        for _ in range(length):
            self.send(thing)
        self.take()
        assert len(self.waiting()) == length
        self.locked.clear()

    def cancel(self, command_id: str) -> str:
        """Send the wish to cancel a command, and return its id."""
        content = {"command_id": str(uuid4()), "cancels": command_id}
        self.queue.append(message("CancelCommand", content))
        return content["command_id"]

    def _consumer(self) -> LoopParts:
        return LoopParts(self.component)

    def take(self, count: int = 1000, *, acks: bool = True) -> None:
        """Apply what is first in the queue; without `acks`, it comes again."""
        consumer = self.chance.choice(self.consumers)
        consumer.scheduler.wake_up()
        consumer.intake.waiting += [Delivery(1, False, one) for one in self.queue[:count]]
        self._work(consumer)
        if acks:
            del self.queue[:count]

    def take_due(self) -> None:
        """Let the time of all have come that wait for one, and apply what is due."""
        make_due(self.database)
        consumer = self.chance.choice(self.consumers)
        consumer.scheduler.wake_up()
        self._work(consumer)

    def _work(self, consumer: LoopParts) -> None:
        """Let a consumer do all that it can now; things that others have locked are left out."""
        lock = Dispatcher.lock

        def leave_out(
            handlers: Dispatcher, commands: Any, **options: Any
        ) -> set[AggregateKindAndId]:
            taken = {("thing", thing) for thing in self.locked}
            return taken | lock(handlers, commands, **options)

        with patch.object(Dispatcher, "lock", leave_out):
            for _ in range(MAX_STEPS):
                if consumer.loop.seconds_until_work:
                    return
                consumer.loop.step()
        raise AssertionError("The consumer does not come to rest.")

    def keep_busy(self, thing: UUID, batch_size: int, batches: int) -> list[int]:
        """Keep the queue full of commands for a thing; return its list's length at each batch.

        The scheduler is never given a share of the time, so it only applies the rows that it owes.
        """
        (consumer,) = self.consumers
        lengths = []
        with patch.object(scheduler.Scheduler, "take_due", return_value=[]):
            while len(lengths) < batches:
                if not consumer.intake:
                    lengths.append(len(self.waiting()))
                    for _ in range(batch_size):
                        self.send(thing)
                    consumer.intake.waiting += [Delivery(1, False, one) for one in self.queue]
                    self.queue.clear()
                consumer.loop.step()
        return lengths

    def die(self, do: Callable[[], None]) -> None:
        """A consumer dies before its commit; another one begins, which has counted nothing."""
        with patch.object(Batch, "write", self.end_process), suppress(Crash):
            do()
        self.consumers = [self._consumer() for _ in self.consumers]

    def end_process(self, *_: Any) -> None:
        for consumer in self.consumers:  # nobody lowers the counts that were raised
            consumer.activity.crash_counts = CommandCrashCounts()
        raise Crash

    def waiting(self) -> list[dict[str, Any]]:
        return rows(self.database, retries)

    def applied(self, thing: UUID) -> list[str]:
        """Return the commands that have changed it, in the order of its versions."""
        events = [row for row in rows(self.database, outbox) if row["aggregate_id"] == thing]
        events.sort(key=lambda row: row["headers"]["aggregate-version"])
        return [json.loads(row["body"])["command_id"] for row in events][1:]  # but its creation

    def end(self) -> None:
        """Let every fault be over, and all end that waits."""
        self.locked.clear()
        self.broken.clear()
        for _ in range(ROUNDS):
            self.take()
            if not self.waiting():
                break
            DueCommands(self.database, "tests").restart_stalled_lists()
            self.take_due()
        assert not self.waiting()
        self.take()
        assert {*self.endings().values()} <= {"applied", "rejected", "failed"}

    def endings(self) -> dict[str, str]:
        return {str(row["command_id"]): row["status"] for row in rows(self.database, inbox)}


@pytest.fixture
def empty(database: Database) -> Iterator[Callable[[], Database]]:
    """Return what empties the database for another run."""

    def clean() -> Database:
        with database.engine.begin() as connection:
            for table in (*metadata.sorted_tables, things):
                connection.execute(table.delete())
        return database

    return clean
