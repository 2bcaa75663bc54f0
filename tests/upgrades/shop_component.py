"""The `component.py` of the recorded project: cards, whose top-ups write SQL and cause a task.

Do not import this file, because it adds tables to the component's metadata.
"""

import asyncio
from dataclasses import dataclass
from pathlib import Path

from sqlalchemy import BigInteger, Column, Table, Uuid
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    DomainError,
    Event,
    InternalCommand,
    Listener,
    Repository,
    Task,
    handles,
)
from persistence import UnitOfWork, metadata
from worker import Aggregate, TaskHandler

balances = Table(
    "balances",
    metadata,
    Column("event_id", Uuid, primary_key=True),
    Column("balance", BigInteger, nullable=False),
)


class Base(DeclarativeBase):
    metadata = metadata


class Receipt(Base):
    __tablename__ = "receipts"

    id: Mapped[int] = mapped_column(primary_key=True)
    cents: Mapped[int]


@dataclass(frozen=True, kw_only=True)
class TopUp(Command):
    card_id: int
    cents: int


@dataclass(frozen=True, kw_only=True)
class Charge(Task):
    cents: int


@dataclass(frozen=True, kw_only=True)
class Collect(InternalCommand):
    till_id: int
    cents: int


class NegativeAmount(DomainError):
    """A top-up cannot take money from a card."""

    code = "negative-amount"


@dataclass
class CardDTO:
    id: int
    balance: int = 0
    version: int = 0


class Card(AggregateRoot[CardDTO]):
    @dataclass(frozen=True, kw_only=True)
    class ToppedUp:
        balance: int


@dataclass
class TillDTO:
    id: int
    cents: int = 0
    version: int = 0


class Till(AggregateRoot[TillDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Collected:
        cents: int


class CardHandler(CommandHandler[Card]):
    def __init__(self, repository: Repository[Card], unit_of_work: UnitOfWork) -> None:
        super().__init__(repository)
        self._unit_of_work = unit_of_work

    @handles(TopUp)
    def top_up(self, command: TopUp) -> Change:
        # The receipt comes first, so that a rejection has to discard it.
        self._unit_of_work.session.add(Receipt(cents=command.cents))
        if command.cents < 0:
            raise NegativeAmount("The amount is negative.")
        card = self.repository.find(command.card_id) or Card(CardDTO(command.card_id))
        card.dto.balance += command.cents
        change = self.saved(card, Card.ToppedUp(balance=card.dto.balance))
        return change.then(Charge(cents=command.cents))


class TillHandler(CommandHandler[Till]):
    @handles(Collect)
    def collect(self, command: Collect) -> Change:
        till = self.repository.find(command.till_id) or Till(TillDTO(command.till_id))
        till.dto.cents += command.cents
        return self.saved(till, Till.Collected(cents=command.cents))


class Payments(TaskHandler):
    @handles(Charge)
    async def charge(self, task: Charge) -> Collect:
        await asyncio.sleep(0)
        return Collect(till_id=1, cents=task.cents)


def record_balances(unit_of_work: UnitOfWork) -> Listener:
    def on_event(event: Event) -> None:
        if isinstance(event, Card.ToppedUp):
            unit_of_work.insert(balances, {"event_id": event.event_id, "balance": event.balance})

    return on_event


NAME = "shop"
MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"
AGGREGATES = (
    Aggregate(
        name="card",
        handler=CardHandler,
        dependencies=lambda unit_of_work, _: {"unit_of_work": unit_of_work},
        listeners=(record_balances,),
    ),
    Aggregate(name="till", handler=TillHandler, publish=False),
)
TASK_HANDLERS = (Payments,)
