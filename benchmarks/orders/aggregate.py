"""The order process in ddd-component: a module of `AGGREGATES`."""

from dataclasses import dataclass
from datetime import timedelta
from time import sleep
from typing import NewType
from uuid import UUID

from benchmarks.orders.workload import CHARGE_SECONDS, CHARGES_AT_ONCE, DEADLINE_SECONDS
from domain import AggregateRoot, Change, Command, CommandHandler, InternalCommand, Task, handles
from worker import Aggregate, TaskHandler

OrderID = NewType("OrderID", UUID)

TIME_TO_PAY = timedelta(seconds=DEADLINE_SECONDS)


@dataclass(frozen=True, kw_only=True)
class Place(Command):
    order_id: OrderID
    has_card: bool


@dataclass(frozen=True, kw_only=True)
class Charge(Task):
    order_id: OrderID


@dataclass(frozen=True, kw_only=True)
class Pay(InternalCommand):
    order_id: OrderID


@dataclass(frozen=True, kw_only=True)
class Expire(InternalCommand):
    order_id: OrderID


@dataclass(eq=False)
class OrderDTO:
    id: OrderID
    has_card: bool
    state: str = "open"
    version: int = 0


class Order(AggregateRoot[OrderDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Placed:
        """The order waits for its payment."""

    @dataclass(frozen=True, kw_only=True)
    class Paid:
        """The card was charged."""

    @dataclass(frozen=True, kw_only=True)
    class Expired:
        """The order was not paid in time."""

    def pay(self) -> Paid:
        self.dto.state = "paid"
        return self.Paid()

    def expire(self) -> Expired:
        self.dto.state = "expired"
        return self.Expired()


class OrderHandler(CommandHandler[Order]):
    @handles(Place)
    def place(self, command: Place) -> Change:
        self.repository.require_new(command.order_id)
        order = Order(OrderDTO(command.order_id, command.has_card))
        change = self.saved(order, Order.Placed())
        if command.has_card:
            change = change.then(Charge(order_id=order.id))
        return change.then(Expire(order_id=order.id), after=TIME_TO_PAY)

    @handles(Pay)
    def pay(self, command: Pay) -> Change:
        order = self.repository.get(command.order_id)
        return self.saved(order, order.pay())

    @handles(Expire)
    def expire(self, command: Expire) -> Change:
        order = self.repository.get(command.order_id)
        # With a backlog, a deadline can overtake a charge. The work must not depend on that.
        if order.dto.has_card:
            return self.unchanged()
        return self.saved(order, order.expire())


class Payments(TaskHandler):
    concurrency = CHARGES_AT_ONCE

    @handles(Charge)
    def charge(self, task: Charge) -> Pay:
        sleep(CHARGE_SECONDS)
        return Pay(order_id=task.order_id)


AGGREGATES = (Aggregate(name="order", handler=OrderHandler),)
TASK_HANDLERS = (Payments,)
