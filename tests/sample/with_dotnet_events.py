"""Payments that a .NET service announces: `AGGREGATES=tests.sample.with_dotnet_events`."""

import os
from dataclasses import dataclass
from decimal import Decimal

from sqlalchemy import Engine

from domain import AggregateRoot, Change, CommandHandler, DomainError, InternalCommand, handles
from worker import Aggregate, Subscription

EXCHANGE = os.environ.get("BILLING_EXCHANGE", "billing")


@dataclass(frozen=True, kw_only=True)
class Credit(InternalCommand):
    """Add a payment to the balance of an order. Each repeat would add it again."""

    order_id: int
    cents: int


@dataclass
class BalanceDTO:
    id: int
    cents: int = 0
    version: int = 0


class Balance(AggregateRoot[BalanceDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Credited:
        """A payment was added."""

        cents: int


class Overdrawn(DomainError):
    """A refund exceeds the balance."""

    code = "overdrawn"


class BalanceHandler(CommandHandler[Balance]):
    @handles(Credit)
    def credit(self, command: Credit) -> Change:
        balance = self.repository.find(command.order_id) or Balance(BalanceDTO(command.order_id))
        if balance.dto.cents + command.cents < 0:
            raise Overdrawn("The refund exceeds the balance.")
        balance.dto.cents += command.cents
        return self.saved(balance, Balance.Credited(cents=command.cents))


@dataclass(frozen=True, kw_only=True)
class OrderPaid:
    """A payment or a refund has been made."""

    Id: str
    OrderId: int
    Amount: Decimal


@dataclass(frozen=True, kw_only=True)
class OrderPaidWithNote(OrderPaid):
    """The mistake of the faulty release: not every event has a note."""

    Note: str


def paid(event: OrderPaid) -> Credit | None:
    if not event.Amount:
        return None
    return Credit(order_id=event.OrderId, cents=int(event.Amount * 100))


def paid_with_note(event: OrderPaidWithNote) -> Credit | None:
    return paid(event)


def divide_by_zero(event: OrderPaid) -> Credit:
    return Credit(order_id=event.OrderId // 0, cents=1)


BALANCE = Aggregate(name="balance", handler=BalanceHandler, keys=("order_id",))
AGGREGATES = (BALANCE,)
_function = paid_with_note if os.environ.get("BILLING_RELEASE") == "faulty" else paid
SUBSCRIPTIONS = (Subscription(EXCHANGE, "OrderPaid", _function, id=lambda event: event.Id),)

# No migration creates this table, so other tests must not find it among the program's tables.
BALANCE.mapping.table.metadata.remove(BALANCE.mapping.table)


def make_table(engine: Engine) -> None:
    """Create the table of balances."""
    BALANCE.mapping.table.create(engine, checkfirst=True)
