"""Orders that expire unless they are paid: `AGGREGATES=tests.chaos.deadlines.aggregate`.

Only the worker's processes import this module: other samples have a table `orders`, too.
"""

from dataclasses import dataclass
from datetime import timedelta

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    DomainError,
    InternalCommand,
    handles,
)
from tests.chaos.deadlines.journal import JOURNAL
from worker import Aggregate


@dataclass(frozen=True, kw_only=True)
class Place(Command):
    """Place an order, which expires after `seconds` unless it is paid."""

    order_id: int
    seconds: float


@dataclass(frozen=True, kw_only=True)
class Pay(Command):
    """Pay for an order."""

    order_id: int


@dataclass(frozen=True, kw_only=True)
class Expire(InternalCommand):
    """End an order unless it is paid."""

    order_id: int


class OrderExpired(DomainError):
    """The payment has come after the deadline."""

    code = "expired"


@dataclass
class OrderDTO:
    id: int
    state: str = "open"
    version: int = 0


class Order(AggregateRoot[OrderDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Placed:
        """The order was placed."""

    @dataclass(frozen=True, kw_only=True)
    class Paid:
        """The order was paid in time."""

    @dataclass(frozen=True, kw_only=True)
    class Expired:
        """The order was not paid in time."""


class OrderHandler(CommandHandler[Order]):
    """Has no guard against a repeated `Pay` or `Expire`, so that a repeat shows as an event."""

    @handles(Place)
    def place(self, command: Place) -> Change:
        self.repository.require_new(command.order_id)
        change = self.saved(Order(OrderDTO(command.order_id)), Order.Placed())
        delay = timedelta(seconds=command.seconds)
        return change.then(Expire(order_id=command.order_id), after=delay)

    @handles(Pay)
    def pay(self, command: Pay) -> Change:
        order = self.repository.get(command.order_id)
        if order.dto.state == "expired":
            raise OrderExpired("The order has expired.")
        order.dto.state = "paid"
        return self.saved(order, Order.Paid())

    @handles(Expire)
    def expire(self, command: Expire) -> Change:
        order = self.repository.get(command.order_id)
        if order.dto.state == "paid":
            return self.unchanged()
        order.dto.state = "expired"
        return self.saved(order, Order.Expired())


AGGREGATES = (Aggregate(name="order", handler=OrderHandler), JOURNAL)
