"""Orders whose payment races with a deadline and a cancellation. A late payment is refunded."""

from dataclasses import dataclass
from datetime import timedelta
from time import sleep

from sqlalchemy import Engine

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    DomainError,
    InternalCommand,
    Task,
    handles,
)
from worker import Aggregate, TaskHandler, on_give_up

ANSWERS = ("pay", "decline", "refuse")


@dataclass(frozen=True, kw_only=True)
class Place(Command):
    """Create an order. The provider gives `answer` after `answer_seconds`."""

    order_id: int
    deadline_seconds: float = 60
    answer: str = "pay"
    answer_seconds: float = 0


@dataclass(frozen=True, kw_only=True)
class Cancel(Command):
    order_id: int


@dataclass(frozen=True, kw_only=True)
class Reserve(InternalCommand):
    order_id: int


@dataclass(frozen=True, kw_only=True)
class Pay(InternalCommand):
    order_id: int


@dataclass(frozen=True, kw_only=True)
class Ship(InternalCommand):
    order_id: int


@dataclass(frozen=True, kw_only=True)
class Decline(InternalCommand):
    order_id: int


@dataclass(frozen=True, kw_only=True)
class Abandon(InternalCommand):
    order_id: int


@dataclass(frozen=True, kw_only=True)
class Expire(InternalCommand):
    order_id: int


@dataclass(frozen=True, kw_only=True)
class RecordRefund(InternalCommand):
    order_id: int


@dataclass(frozen=True, kw_only=True)
class Charge(Task):
    order_id: int
    answer: str
    seconds: float


@dataclass(frozen=True, kw_only=True)
class Refund(Task):
    order_id: int


@dataclass
class OrderDTO:
    id: int
    state: str = "open"
    version: int = 0


class Order(AggregateRoot[OrderDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Changed:
        state: str


class OrderHandler(CommandHandler[Order]):
    @handles(Place)
    def place(self, command: Place) -> Change:
        order_id = command.order_id
        self.repository.require_new(order_id)
        charge = Charge(order_id=order_id, answer=command.answer, seconds=command.answer_seconds)
        return (
            self._change(Order(OrderDTO(order_id)), "open")
            .then(Reserve(order_id=order_id))
            .then(charge)
            .then(Expire(order_id=order_id), after=timedelta(seconds=command.deadline_seconds))
        )

    @handles(Reserve)
    def reserve(self, command: Reserve) -> Change:
        return self._change_if(command.order_id, "open", "reserved")

    @handles(Pay)
    def pay(self, command: Pay) -> Change:
        order = self.repository.get(command.order_id)
        if order.dto.state == "reserved":
            return self._change(order, "paid").then(Ship(order_id=order.id))
        return self._change(order, "refunding").then(Refund(order_id=order.id))

    @handles(Ship)
    def ship(self, command: Ship) -> Change:
        return self._change_if(command.order_id, "paid", "shipped")

    @handles(Decline)
    def decline(self, command: Decline) -> Change:
        return self._change_if(command.order_id, "reserved", "declined")

    @handles(Abandon)
    def abandon(self, command: Abandon) -> Change:
        return self._change_if(command.order_id, "reserved", "abandoned")

    @handles(Expire)
    def expire(self, command: Expire) -> Change:
        return self._change_if(command.order_id, "reserved", "expired")

    @handles(RecordRefund)
    def record_refund(self, command: RecordRefund) -> Change:
        return self._change_if(command.order_id, "refunding", "refunded")

    @handles(Cancel)
    def cancel(self, command: Cancel) -> Change:
        order = self.repository.get(command.order_id)
        if order.dto.state in ("open", "reserved"):
            return self._change(order, "cancelled")
        if order.dto.state == "paid":
            return self._change(order, "refunding").then(Refund(order_id=order.id))
        raise DomainError(f"The order is {order.dto.state}.")

    def _change_if(self, order_id: int, expected: str, state: str) -> Change:
        order = self.repository.get(order_id)
        return self._change(order, state) if order.dto.state == expected else self.unchanged()

    def _change(self, order: Order, state: str) -> Change:
        order.dto.state = state
        return self.saved(order, Order.Changed(state=state))


class Payments(TaskHandler):
    concurrency = 32

    @handles(Charge)
    def charge(self, task: Charge) -> Pay | Decline:
        sleep(task.seconds)
        if task.answer == "refuse":
            raise DomainError("The provider refuses the request.")
        result = Pay if task.answer == "pay" else Decline
        return result(order_id=task.order_id)

    @on_give_up(Charge)
    def abandon(self, task: Charge, reason: str) -> Abandon:
        return Abandon(order_id=task.order_id)

    @handles(Refund)
    def refund(self, task: Refund) -> RecordRefund:
        return RecordRefund(order_id=task.order_id)


ORDER = Aggregate(name="order", handler=OrderHandler)
AGGREGATES = (ORDER,)
TASK_HANDLERS = (Payments,)

# No migration creates this table, so other tests must not find it among the program's tables.
ORDER.mapping.table.metadata.remove(ORDER.mapping.table)


def make_table(engine: Engine) -> None:
    """Create the table of orders."""
    ORDER.mapping.table.create(engine, checkfirst=True)
