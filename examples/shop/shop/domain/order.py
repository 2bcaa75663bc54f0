"""The aggregate `Order`: its commands, tasks, state, events and handler. No input or output.

An internal command reports a fact, which can come late or twice. Its handler looks at the state
and returns `unchanged()` if there is nothing to do: a rejection would become a dead letter.
"""

from dataclasses import dataclass
from datetime import timedelta
from decimal import Decimal
from enum import Enum
from typing import Annotated, NewType

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    DomainError,
    InternalCommand,
    Meta,
    Repository,
    Task,
    handles,
    message,
)

OrderID = NewType("OrderID", int)  # the order's number, which the sender chooses
Money = Annotated[Decimal, Meta(digits=18, places=2)]


@dataclass(frozen=True, kw_only=True)
class Line:
    """One product of an order. The limits ensure that each total is positive and fits `Money`."""

    sku: Annotated[str, Meta(min_length=1, max_length=40, example="tea")]
    quantity: Annotated[int, Meta(min=1, max=1_000)]
    unit_price: Annotated[Decimal, Meta(digits=9, places=2, min=Decimal("0.01"))]


@message
class Place(Command):
    """Place an order, and charge its total to a card."""

    order_id: Annotated[OrderID, Meta(min=1)]
    lines: Annotated[tuple[Line, ...], Meta(min_items=1, max_items=100)]
    card: Annotated[str, Meta(min_length=1, max_length=100, description="The provider's token.")]


@message
class Pay(InternalCommand):
    """Record that the provider has taken the money."""

    order_id: OrderID
    charge_id: str


@message
class Decline(InternalCommand):
    """Record that the provider has declined the card."""

    order_id: OrderID


@message
class Expire(InternalCommand):
    """End the order if it is still unpaid."""

    order_id: OrderID


@message
class RecordRefund(InternalCommand):
    """Record that the provider has returned the money of a charge."""

    order_id: OrderID
    charge_id: str


@message
class RecordFailedRefund(InternalCommand):
    """Record that the refund of a charge was given up."""

    order_id: OrderID
    charge_id: str


@message
class Ship(InternalCommand):
    """Record that the order's parcel has been dispatched."""

    order_id: OrderID


@message
class Charge(Task):
    """Ask the provider to take the money."""

    order_id: OrderID
    amount: Money
    card: str


@message
class Refund(Task):
    """Ask the provider to return the money of a charge."""

    order_id: OrderID
    charge_id: str


class OrderNotPaid(DomainError):
    """A parcel was dispatched for an order that is not paid. A person must look at it."""

    code = "order-not-paid"


class OrderState(Enum):
    OPEN = "open"
    PAID = "paid"
    SHIPPED = "shipped"
    DECLINED = "declined"
    EXPIRED = "expired"
    REFUNDED = "refunded"
    REFUND_FAILED = "refund-failed"


@dataclass(eq=False)
class OrderDTO:
    """The stored state of one order. Each field is a table column."""

    id: OrderID
    lines: tuple[Line, ...]
    total: Money
    state: OrderState = OrderState.OPEN
    charge_ids: tuple[str, ...] = ()  # each charge that has paid the order or is being refunded
    version: int = 0


class Order(AggregateRoot[OrderDTO]):
    """The aggregate. Its methods check business rules, change the state and return events."""

    @message
    class Placed:
        """The order was placed, and waits for its payment."""

        lines: tuple[Line, ...]
        total: Money

    @message
    class Paid:
        """The order was paid in time, and can be packed."""

        lines: tuple[Line, ...]
        total: Money

    @message
    class Declined:
        """The provider has declined the card."""

    @message
    class Expired:
        """The order was not paid in time."""

    @message
    class RefundRequested:
        """A payment came when the order was no longer open, and will be returned."""

        charge_id: str

    @message
    class Refunded:
        """A payment was returned."""

        charge_id: str

    @message
    class RefundFailed:
        """A payment may not have been returned. A person must check that with the provider."""

        charge_id: str

    @message
    class Shipped:
        """The order is on its way to the customer."""

    @classmethod
    def place(cls, order_id: OrderID, lines: tuple[Line, ...]) -> tuple[Order, Placed]:
        total = sum((line.quantity * line.unit_price for line in lines), Decimal(0))
        return cls(OrderDTO(order_id, lines, total)), cls.Placed(lines=lines, total=total)

    @property
    def is_open(self) -> bool:
        return self.dto.state is OrderState.OPEN

    @property
    def is_shipped(self) -> bool:
        return self.dto.state is OrderState.SHIPPED

    def knows_charge(self, charge_id: str) -> bool:
        return charge_id in self.dto.charge_ids

    def pay(self, charge_id: str) -> Paid:
        self.dto.charge_ids += (charge_id,)
        self.dto.state = OrderState.PAID
        return self.Paid(lines=self.dto.lines, total=self.dto.total)

    def decline(self) -> Declined:
        self.dto.state = OrderState.DECLINED
        return self.Declined()

    def expire(self) -> Expired:
        self.dto.state = OrderState.EXPIRED
        return self.Expired()

    def request_refund(self, charge_id: str) -> RefundRequested:
        self.dto.charge_ids += (charge_id,)
        return self.RefundRequested(charge_id=charge_id)

    def record_refund(self, charge_id: str) -> Refunded:
        # A paid order stays paid, and one refund does not make up for another that has failed.
        is_only_charge = self.dto.charge_ids == (charge_id,)
        if is_only_charge or self.dto.state in (OrderState.EXPIRED, OrderState.DECLINED):
            self.dto.state = OrderState.REFUNDED
        return self.Refunded(charge_id=charge_id)

    def record_failed_refund(self, charge_id: str) -> RefundFailed:
        if self.dto.state not in (OrderState.PAID, OrderState.SHIPPED):
            self.dto.state = OrderState.REFUND_FAILED
        return self.RefundFailed(charge_id=charge_id)

    def ship(self) -> Shipped:
        if self.dto.state is not OrderState.PAID:
            raise OrderNotPaid(f"The order {self.id} is {self.dto.state.value}, not paid.")
        self.dto.state = OrderState.SHIPPED
        return self.Shipped()


class OrderHandler(CommandHandler[Order]):
    """Handles each command: loads the aggregate, calls it, and returns the change to save."""

    def __init__(self, repository: Repository[Order], time_to_pay: timedelta) -> None:
        super().__init__(repository)
        self._time_to_pay = time_to_pay

    @handles(Place)
    def place(self, command: Place) -> Change:
        self.repository.require_new(command.order_id)
        order, placed = Order.place(command.order_id, command.lines)
        return (
            self.saved(order, placed)
            .then(Charge(order_id=order.id, amount=placed.total, card=command.card))
            .then(Expire(order_id=order.id), after=self._time_to_pay)
        )

    @handles(Pay)
    def pay(self, command: Pay) -> Change:
        order = self.repository.get(command.order_id)
        if order.knows_charge(command.charge_id):
            return self.unchanged()  # Both `Charge` and the reconciliation have reported it.
        if order.is_open:
            return self.saved(order, order.pay(command.charge_id))
        refund = Refund(order_id=order.id, charge_id=command.charge_id)
        return self.saved(order, order.request_refund(command.charge_id)).then(refund)

    @handles(Decline)
    def decline(self, command: Decline) -> Change:
        order = self.repository.get(command.order_id)
        if not order.is_open:
            return self.unchanged()  # The deadline was quicker than the provider.
        return self.saved(order, order.decline())

    @handles(Expire)
    def expire(self, command: Expire) -> Change:
        order = self.repository.get(command.order_id)
        if not order.is_open:
            return self.unchanged()  # Nothing cancels a deadline, so most end here.
        return self.saved(order, order.expire())

    @handles(RecordRefund)
    def record_refund(self, command: RecordRefund) -> Change:
        # This comes once: each charge gets one `Refund`, and a task's result takes effect once.
        order = self.repository.get(command.order_id)
        return self.saved(order, order.record_refund(command.charge_id))

    @handles(RecordFailedRefund)
    def record_failed_refund(self, command: RecordFailedRefund) -> Change:
        order = self.repository.get(command.order_id)
        return self.saved(order, order.record_failed_refund(command.charge_id))

    @handles(Ship)
    def ship(self, command: Ship) -> Change:
        order = self.repository.get(command.order_id)
        if order.is_shipped:
            return self.unchanged()  # The parcel was announced again, under another event id.
        return self.saved(order, order.ship())
