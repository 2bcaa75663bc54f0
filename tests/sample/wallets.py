"""An aggregate in the tables of an application: `AGGREGATES=tests.sample.wallets`."""

from dataclasses import dataclass, field
from datetime import datetime
from decimal import Decimal
from typing import Annotated

from sqlalchemy import DateTime, Float, ForeignKey, Numeric
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column, relationship

from domain import AggregateRoot, Change, Command, CommandHandler, Meta, handles
from persistence import Mapping
from worker import Aggregate

Amount = Annotated[Decimal, Meta(digits=18, places=4)]


class Base(DeclarativeBase):
    pass


class WalletRow(Base):
    __tablename__ = "wallets"
    wallet_id: Mapped[int] = mapped_column(primary_key=True)
    balance: Mapped[Decimal] = mapped_column(Numeric(14, 2))
    rating: Mapped[float] = mapped_column(Float)
    closed_at: Mapped[datetime | None] = mapped_column(DateTime(timezone=True))
    revision: Mapped[int]
    owner: Mapped[str | None]
    writer: Mapped[str] = mapped_column(default="inserted", onupdate="updated")


class CardRow(Base):
    __tablename__ = "cards"
    __table_args__ = ({"schema": "bank"},)
    number: Mapped[int] = mapped_column(primary_key=True)
    wallet_id: Mapped[int] = mapped_column(ForeignKey("wallets.wallet_id"))
    balance: Mapped[Decimal] = mapped_column(Numeric(14, 2))
    version: Mapped[int]
    colour: Mapped[str | None]


class EntryRow(Base):
    __tablename__ = "entries"
    card: Mapped[int] = mapped_column(ForeignKey("bank.cards.number"), primary_key=True)
    position: Mapped[int] = mapped_column(primary_key=True)
    amount: Mapped[Decimal] = mapped_column(Numeric(14, 2))
    note: Mapped[str | None]


@dataclass(frozen=True, kw_only=True)
class Deposit(Command):
    wallet_id: int
    amount: Amount


@dataclass(frozen=True, kw_only=True)
class Charge(Command):
    card_id: int
    amount: Amount


@dataclass
class WalletDTO:
    id: int
    balance: Decimal = Decimal(0)
    rating: float = 0.1
    closed_at: datetime | None = None
    version: int = 0


@dataclass
class EntryDTO:
    position: int
    amount: Decimal


@dataclass
class CardDTO:
    id: int
    entries: list[EntryDTO] = field(default_factory=list)
    version: int = 0


class Wallet(AggregateRoot[WalletDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Deposited:
        """An amount was added."""


class Card(AggregateRoot[CardDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Charged:
        """An entry was added."""


class WalletHandler(CommandHandler[Wallet]):
    @handles(Deposit)
    def deposit(self, command: Deposit) -> Change:
        wallet = self.repository.find(command.wallet_id) or Wallet(WalletDTO(command.wallet_id))
        wallet.dto.balance += command.amount
        return self.saved(wallet, Wallet.Deposited())


class CardHandler(CommandHandler[Card]):
    @handles(Charge)
    def charge(self, command: Charge) -> Change:
        card = self.repository.get(command.card_id)
        card.dto.entries.append(EntryDTO(len(card.dto.entries), command.amount))
        return self.saved(card, Card.Charged())


_wallets, _cards = WalletRow.__table__, CardRow.__table__
WALLETS = Mapping(WalletDTO, _wallets, {"id": _wallets.c.wallet_id, "version": _wallets.c.revision})
CARDS = Mapping(
    CardDTO,
    _cards,
    {"id": _cards.c.number, "entries": relationship(EntryDTO)},
    parts=(Mapping(EntryDTO, EntryRow.__table__),),
)
AGGREGATES = (
    Aggregate(name="wallet", handler=WalletHandler, mapping=WALLETS),
    Aggregate(name="card", handler=CardHandler, mapping=CARDS),
)
