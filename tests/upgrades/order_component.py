"""The `component.py` of a project whose orders have decimals, an enum and value objects.

Do not import this file, because it adds a table to the component's metadata.
"""

from dataclasses import dataclass
from datetime import datetime
from decimal import Decimal
from enum import Enum
from pathlib import Path
from typing import Annotated
from uuid import UUID

from domain import AggregateRoot, Change, Command, CommandHandler, Meta, handles, message
from worker import Aggregate

Money = Annotated[Decimal, Meta(digits=18, places=2)]


class Status(Enum):
    OPEN = "open"
    PAID = "paid"


@dataclass(frozen=True)
class Address:
    city: str
    zip: str | None = None


@dataclass(frozen=True)
class Line:
    product: str
    price: Money


@message
class Create(Command):
    order_id: UUID


@message
class Revise(Command):
    order_id: UUID
    total: Money
    status: Status
    address: Address
    lines: tuple[Line, ...]
    paid_at: datetime


@message
class AddLine(Command):
    order_id: UUID
    line: Line


@dataclass
class OrderDTO:
    id: UUID
    value: str | None = None
    total: Money = Decimal("0.00")
    status: Status = Status.OPEN
    address: Address | None = None
    lines: tuple[Line, ...] = ()
    paid_at: datetime | None = None
    version: int = 0


class Order(AggregateRoot[OrderDTO]):
    @message
    class Created:
        """The order was created."""

    @message
    class Revised:
        total: Money
        status: Status
        address: Address
        lines: tuple[Line, ...]
        paid_at: datetime

    def revise(self, total, status, address, lines, paid_at) -> Revised:
        dto = self.dto
        dto.total, dto.status, dto.address = total, status, address
        dto.lines, dto.paid_at = lines, paid_at
        return self.Revised(
            total=total, status=status, address=address, lines=lines, paid_at=paid_at
        )

    def add_line(self, line: Line) -> Revised:
        dto = self.dto
        total, lines = dto.total + line.price, (*dto.lines, line)
        return self.revise(total, dto.status, dto.address, lines, dto.paid_at)


class OrderHandler(CommandHandler[Order]):
    @handles(Create)
    def create(self, command: Create) -> Change:
        self.repository.require_new(command.order_id)
        return self.saved(Order(OrderDTO(command.order_id)), Order.Created())

    @handles(Revise)
    def revise(self, command: Revise) -> Change:
        order = self.repository.get(command.order_id)
        values = command.total, command.status, command.address, command.lines, command.paid_at
        return self.saved(order, order.revise(*values))

    @handles(AddLine)
    def add_line(self, command: AddLine) -> Change:
        order = self.repository.get(command.order_id)
        return self.saved(order, order.add_line(command.line))


NAME = "shop"
MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"
AGGREGATES = (Aggregate(name="order", handler=OrderHandler),)
