"""Gives work to a component that runs `stored_work`, and checks that all of it took effect once."""

import json
from collections import Counter
from collections.abc import Iterable
from typing import Any
from uuid import uuid4

import pika
from sqlalchemy import NullPool, create_engine

from tests.support.foreign import ReceivedMessage, SentCommand, parameters_without_heartbeat
from tests.support.system import System
from tests.upgrades import stored_work
from tests.upgrades.stored_work import GIVE_UP_PLACE, RUN_AMOUNTS, RUN_PLACE, TASK_PLACES

PARCEL_ID = 0  # of the delivery that all foreign events are about
AMOUNT = 10
ONLY_SHARD = {"SHARD_KEYS": ",".join("0123456789abcdef")}  # It owns every aggregate.
IS_RUN = "properties ->> 'type' = 'RunSchedule'"
TABLE_BY_EVENT = {
    "booking.Booked": "bookings",
    "timer.Started": "timers",
    "timer.Rung": "timers",
    "delivery.Moved": "deliveries",
}


class Workload:
    """A sender and a foreign publisher.

    Attributes:
        exchange: The publisher's exchange. The ids of its events' commands depend on this name.
        places: The places of the foreign events so far, which are also their ids.
        settings: What each process of the component needs.
        effects: The events that must be published in the end, as `describe` names them.
        folder: The `ATTEMPTS_FOLDER` of the task handler.
    """

    def __init__(self, system: System, exchange: str | None = None) -> None:
        self._system = system
        self._sender = system.sender()
        self.exchange = exchange or f"carrier.{uuid4().hex}"
        self._connection = pika.BlockingConnection(parameters_without_heartbeat(system.amqp_url))
        self._channel = self._connection.channel()
        self._channel.confirm_delivery()
        self._channel.exchange_declare(self.exchange, "fanout")
        self._commands: list[SentCommand] = []
        self.places: list[str] = []
        self.effects: list[str] = []
        self.folder = system.folder / f"{system.name}-attempts"
        self.folder.mkdir()
        self.settings: dict[str, Any] = {
            "AGGREGATES": stored_work.__name__,
            "CARRIER_EXCHANGE": self.exchange,
            "ATTEMPTS_FOLDER": str(self.folder),
        }

    def make_tables(self) -> None:
        engine = create_engine(self._system.database_url, poolclass=NullPool)
        for aggregate in stored_work.AGGREGATES:
            aggregate.mapping.table.create(engine)

    def book(self, booking_id: int) -> None:
        """Send a command that causes a task."""
        self._send("booking.Book", booking_id=booking_id, amount=AMOUNT)
        self.effects += [f"booking.Booked {booking_id}", *_task_effects(booking_id, AMOUNT)]

    def start_timer(self, seconds: int, times: int = 1) -> str:
        """Send a command that causes a series of deadlines, and return the timer's id."""
        timer_id = str(uuid4())
        self._send("timer.Start", timer_id=timer_id, seconds=seconds, times=times)
        self.effects.append(f"timer.Started {timer_id}")
        self.effects += [f"timer.Rung {timer_id} {remaining}" for remaining in range(times)]
        return timer_id

    def scan(self, place: str) -> None:
        """Publish a new foreign event."""
        self.publish(place)
        self.places.append(place)
        self.effects.append(f"delivery.Moved {PARCEL_ID} {place}")

    def publish(self, place: str) -> None:
        """Publish the foreign event whose id is this place."""
        properties = pika.BasicProperties(type="parcel.Scanned", message_id=place)
        body = json.dumps({"parcel": PARCEL_ID, "place": place})
        self._channel.basic_publish(self.exchange, "", body, properties, mandatory=True)

    def repeat_all(self) -> None:
        """Send each command and each foreign event again, with its id."""
        self._sender.send_at_once(self._commands)
        for place in self.places:
            self.publish(place)

    def expect_run(self, planned_timestamp: int) -> None:
        self.effects.append(f"delivery.Moved {planned_timestamp} {RUN_PLACE}")
        for amount in RUN_AMOUNTS:
            self.effects += _task_effects(planned_timestamp, amount)

    def refuse(self, booking_id: int) -> None:
        """Have the task of a booking given up. Its usual effects are those of a replay."""
        (self.folder / f"refuse-{booking_id}").touch()
        self.effects.append(f"delivery.Moved {booking_id} {GIVE_UP_PLACE}")

    def attempts(self) -> list[tuple[str, str]]:
        """Return the fields and the `command_id` of the task of each attempt that has begun."""
        lines = (self.folder / "attempts").read_text().splitlines()
        return [(fields, task_id) for fields, _, task_id in (x.rpartition(" ") for x in lines)]

    def assert_each_effect_once(self, messages: Iterable[ReceivedMessage]) -> None:
        """Compare `effects` with the published events, and with the versions in the tables."""
        # A relay may publish an event again, with the same id.
        events = {message.properties.message_id: message for message in messages}.values()
        published, expected = Counter(map(describe, events)), Counter(self.effects)
        lost, doubled = expected - published, published - expected
        assert not lost, f"lost: {lost}"
        assert not doubled, f"doubled: {doubled}"
        changes = Counter(TABLE_BY_EVENT[event.type] for event in events)
        for table, count in changes.items():
            assert self._system.query(f"SELECT sum(version) FROM {table}") == [(count,)]

    def close(self) -> None:
        self._channel.exchange_delete(self.exchange)
        self._channel.queue_delete(f"{self._system.name}.subscriptions")
        self._connection.close()

    def _send(self, type_: str, **fields: object) -> None:
        command = SentCommand(type_, {"command_id": str(uuid4()), **fields})
        self._sender.send([command])
        self._commands.append(command)


def describe(event: ReceivedMessage) -> str:
    """Return the type of an event, and the values of its own fields."""
    names = "booking_id", "timer_id", "delivery_id", "remaining", "place"
    return " ".join([event.type, *(str(event.body[name]) for name in names if name in event.body)])


def _task_effects(booking_id: int, amount: int) -> list[str]:
    return [f"delivery.Moved {booking_id} {place} {amount}" for place in TASK_PLACES]
