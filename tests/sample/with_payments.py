"""Charges with every kind of cause: `AGGREGATES=tests.sample.with_payments`."""

import os
from dataclasses import dataclass
from pathlib import Path

from domain import handles
from tests.sample.with_tasks import AGGREGATES, Book, Charge
from worker import Subscription, TaskHandler, on_give_up

__all__ = ["AGGREGATES", "NAME", "SUBSCRIPTIONS", "TASK_HANDLERS"]

NAME = "shop"
EXCHANGE = os.environ.get("ORDER_EXCHANGE", "orders")


@dataclass(frozen=True, kw_only=True)
class Ordered:
    number: int


def book(event: Ordered) -> Book:
    return Book(booking_id=event.number)


def charge(event: Ordered) -> Charge:
    return Charge(booking_id=event.number, amount=10)


class Payments(TaskHandler):
    @handles(Charge)
    def charge(self, task: Charge) -> None:
        with Path(os.environ["KEYS_FILE"]).open("a") as keys:
            print(task.command_id, file=keys)

    @on_give_up(Charge)
    def refund(self, task: Charge, reason: str) -> Charge:
        return Charge(booking_id=task.booking_id, amount=-task.amount)


TASK_HANDLERS = (Payments,)
SUBSCRIPTIONS = (
    Subscription(EXCHANGE, "order.Placed", book),
    Subscription(EXCHANGE, "order.Shipped", charge),
    *([] if "ORDER_EXCHANGE" in os.environ else [Subscription.of_queue("orders", charge)]),
)
