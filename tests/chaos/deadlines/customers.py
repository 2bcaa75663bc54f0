"""Customers who place orders, and pay at once, around the deadline, or never."""

import random
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from enum import Enum
from uuid import uuid4

from tests.chaos.deadlines import bookkeeper
from tests.support.foreign import ReceivedMessage, Sender, SentCommand, Subscriber
from tests.support.system import System

MIN_DEADLINE_SECONDS = 2.0
MAX_DEADLINE_SECONDS = 6.0
# A payment around the deadline is sent up to so long before or after it.
MAX_PAYMENT_OFFSET_SECONDS = 0.5
POLL_INTERVAL_SECONDS = 0.02
ORDERS_BETWEEN_JOURNAL_COMMANDS = 20


class Payment(Enum):
    """When the customer of an order pays."""

    AT_ONCE = "at once"
    AROUND_DEADLINE = "around the deadline"
    # A backlog in the queue delays the payments above, so that most come late, but not these.
    DATED = "at once, dated around the deadline"
    NEVER = "never"


_PAYMENTS_OF_TWENTY_ORDERS = (
    *(Payment.AT_ONCE, Payment.NEVER) * 8,
    *(Payment.AT_ONCE, Payment.AROUND_DEADLINE),
    *(Payment.AT_ONCE, Payment.DATED),
)


@dataclass(frozen=True)
class SentOrder:
    """An order as its customer remembers it.

    Attributes:
        id: The number of the order.
        payment: When the customer pays.
        delay: The time from placing the order to its deadline.
        sent_at: A time before `place` was sent.
        place: The command that places the order.
        pay: The command that pays for it, or None if the customer never pays.
    """

    id: int
    payment: Payment
    delay: timedelta
    sent_at: datetime
    place: SentCommand
    pay: SentCommand | None

    @property
    def commands(self) -> list[SentCommand]:
        return [self.place, self.pay] if self.pay else [self.place]


def new_order(order_id: int) -> SentOrder:
    """Return an order with a random deadline. Its id decides when it is paid."""
    payment = _PAYMENTS_OF_TWENTY_ORDERS[order_id % 20]
    seconds = random.uniform(MIN_DEADLINE_SECONDS, MAX_DEADLINE_SECONDS)
    place_body = {"command_id": str(uuid4()), "order_id": order_id, "seconds": seconds}
    pay_body = {"command_id": str(uuid4()), "order_id": order_id}
    pay = SentCommand("order.Pay", pay_body)
    if payment is Payment.DATED:
        delay_milliseconds = round(1000 * (seconds + _random_offset_seconds()))
        pay.properties["headers"] = {"x-delay": delay_milliseconds}
    return SentOrder(
        id=order_id,
        payment=payment,
        delay=timedelta(seconds=seconds),
        sent_at=datetime.now(UTC),
        place=SentCommand("order.Place", place_body),
        pay=None if payment is Payment.NEVER else pay,
    )


class Customers:
    """Sends the commands of all orders.

    Attributes:
        orders: The orders so far, by their ids, which count from 0.
        journal_commands: The commands for the journal so far. There are none without a journal.
    """

    def __init__(self, system: System, subscriber: Subscriber, *, has_journal: bool) -> None:
        self.orders: dict[int, SentOrder] = {}
        self.journal_commands: list[SentCommand] = []
        self._has_journal = has_journal
        self._system = system
        self._subscriber = subscriber
        self._sender = system.sender()
        self._messages_read = 0

    def place(self, count: int) -> range:
        """Send more orders, with the payments that come at once, and return their ids."""
        order_ids = range(len(self.orders), len(self.orders) + count)
        commands: list[SentCommand] = []
        for order in map(new_order, order_ids):
            self.orders[order.id] = order
            pays_later = order.payment is Payment.AROUND_DEADLINE
            commands += [order.place] if pays_later else order.commands
            if self._has_journal and len(self.orders) % ORDERS_BETWEEN_JOURNAL_COMMANDS == 0:
                for_journal = bookkeeper.new_commands(tenant=f"tenant {order.id}")
                self.journal_commands += for_journal
                commands += for_journal
        self._sender.send_at_once(commands)
        return order_ids

    @contextmanager
    def paying_around_deadlines(self) -> Iterator[None]:
        """Send the remaining payments from a thread, which goes on during the faults."""
        stop = threading.Event()
        with ThreadPoolExecutor(1) as executor:
            paying = executor.submit(self._pay_until_stopped, stop)
            try:
                yield
            finally:
                stop.set()
                paying.result()

    def _pay_until_stopped(self, stop: threading.Event) -> None:
        pay_at: dict[int, datetime] = {}
        paid_ids: set[int] = set()
        with closing(Sender(self._system.amqp_url, self._system.queue)) as sender:
            while not stop.wait(POLL_INTERVAL_SECONDS):
                for event in self._read_new_placed_events():
                    order = self.orders[event.body["order_id"]]
                    if order.payment is Payment.AROUND_DEADLINE and order.id not in paid_ids:
                        pay_at[order.id] = _time_around_deadline(order, event)
                now = datetime.now(UTC)
                due_ids = [order_id for order_id, time in pay_at.items() if time <= now]
                payments = [self.orders[order_id].pay for order_id in due_ids]
                sender.send(filter(None, payments))
                for order_id in due_ids:
                    paid_ids.add(order_id)
                    del pay_at[order_id]

    def _read_new_placed_events(self) -> list[ReceivedMessage]:
        messages = self._subscriber.heard[self._messages_read :]
        self._messages_read += len(messages)
        return [message for message in messages if message.type == "order.Placed"]


def _time_around_deadline(order: SentOrder, placed: ReceivedMessage) -> datetime:
    deadline = datetime.fromisoformat(placed.body["timestamp"]) + order.delay
    return deadline + timedelta(seconds=_random_offset_seconds())


def _random_offset_seconds() -> float:
    return random.uniform(-MAX_PAYMENT_OFFSET_SECONDS, MAX_PAYMENT_OFFSET_SECONDS)
