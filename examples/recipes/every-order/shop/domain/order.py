"""An order with a race, which its test finds. docs/how-to/every-order.md has the mend."""

from dataclasses import dataclass
from datetime import timedelta

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    DomainError,
    InternalCommand,
    Task,
    handles,
    message,
)


@message
class Place(Command):
    order_id: int


@message
class Cancel(Command):
    order_id: int


@message
class Pay(InternalCommand):
    order_id: int


@message
class Expire(InternalCommand):
    order_id: int


@message
class Charge(Task):
    order_id: int


@message
class Refund(Task):
    order_id: int


@dataclass
class OrderDTO:
    id: int
    state: str = "open"
    version: int = 0


class Order(AggregateRoot[OrderDTO]):
    @message
    class Moved:
        state: str

    def move_to(self, state: str) -> Moved:
        self.dto.state = state
        return self.Moved(state=state)


class OrderHandler(CommandHandler[Order]):
    @handles(Place)
    def place(self, command: Place) -> Change:
        self.repository.require_new(command.order_id)
        order = Order(OrderDTO(command.order_id))
        change = self.saved(order, order.move_to("open")).then(Charge(order_id=order.id))
        return change.then(Expire(order_id=order.id), after=timedelta(minutes=30))

    @handles(Pay)
    def pay(self, command: Pay) -> Change:
        order = self.repository.get(command.order_id)
        if order.dto.state != "open":
            return self.unchanged()
        return self.saved(order, order.move_to("paid"))

    @handles(Cancel)
    def cancel(self, command: Cancel) -> Change:
        order = self.repository.get(command.order_id)
        if order.dto.state == "paid":
            return self.saved(order, order.move_to("refunded")).then(Refund(order_id=order.id))
        if order.dto.state != "open":
            raise DomainError(f"The order is already {order.dto.state}.")
        return self.saved(order, order.move_to("cancelled"))

    @handles(Expire)
    def expire(self, command: Expire) -> Change:
        order = self.repository.get(command.order_id)
        if order.dto.state != "open":
            return self.unchanged()
        return self.saved(order, order.move_to("expired"))
