"""The `component.py` of the recorded project: cards, whose top-ups write SQL and cause a task.

Do not import this file, because it adds tables to the component's metadata.
"""

import asyncio
from dataclasses import dataclass, field
from datetime import timedelta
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
    JsonValue,
    Listener,
    Repository,
    Task,
    handles,
    message,
)
from persistence import UnitOfWork, metadata
from worker import Aggregate, AsyncTaskHandler

balances = Table(
    "balances",
    metadata,
    Column("event_id", Uuid, primary_key=True),
    Column("balance", BigInteger, nullable=False),
)
# The trigger `copy_balance` keeps this table up to date.
copies = Table(
    "copies",
    metadata,
    Column("card_id", BigInteger, primary_key=True),
    Column("balance", BigInteger, nullable=False),
)


class Base(DeclarativeBase):
    metadata = metadata


class Receipt(Base):
    __tablename__ = "receipts"

    id: Mapped[int] = mapped_column(primary_key=True)
    cents: Mapped[int]


@message
class TopUp(Command):
    card_id: int
    cents: int
    extension: timedelta
    details: dict[str, JsonValue]


@message
class Charge(Task):
    cents: int
    extension: timedelta
    details: JsonValue


@message
class Collect(InternalCommand):
    till_id: int
    cents: int
    extension: timedelta
    details: JsonValue


class NegativeAmount(DomainError):
    """A top-up cannot take money from a card."""

    code = "negative-amount"


@dataclass
class CardDTO:
    id: int
    balance: int = 0
    validity: timedelta = timedelta(0)
    details: dict[str, JsonValue] = field(default_factory=dict)
    version: int = 0


class Card(AggregateRoot[CardDTO]):
    @message
    class ToppedUp:
        balance: int
        extension: timedelta
        details: dict[str, JsonValue]


@dataclass
class TillDTO:
    id: int
    cents: int = 0
    extensions: tuple[timedelta, ...] = ()
    details: JsonValue = None
    version: int = 0


class Till(AggregateRoot[TillDTO]):
    @message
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
        card.dto.validity += command.extension
        card.dto.details = {**card.dto.details, **command.details}
        values = {"extension": command.extension, "details": command.details}
        change = self.saved(card, Card.ToppedUp(balance=card.dto.balance, **values))
        return change.then(Charge(cents=command.cents, **values))


class TillHandler(CommandHandler[Till]):
    @handles(Collect)
    def collect(self, command: Collect) -> Change:
        till = self.repository.find(command.till_id) or Till(TillDTO(command.till_id))
        till.dto.cents += command.cents
        till.dto.extensions += (command.extension,)
        till.dto.details = [*(till.dto.details or ()), command.details]
        return self.saved(till, Till.Collected(cents=command.cents))


class Payments(AsyncTaskHandler):
    @handles(Charge)
    async def charge(self, task: Charge) -> Collect:
        await asyncio.sleep(0)
        return Collect(till_id=1, cents=task.cents, extension=task.extension, details=task.details)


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
HARMLESS_TRIGGERS = ("copy_balance",)
