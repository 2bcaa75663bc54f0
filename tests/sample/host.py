"""The models of an unfriendly application, and aggregates in two of its tables.

Accounts are written in bulk. Cards are written by the ORM, because their model has an `onupdate`.
"""

from dataclasses import dataclass, field
from datetime import datetime
from decimal import Decimal
from enum import Enum
from typing import Annotated, Any
from uuid import UUID

import sqlalchemy as sa
from sqlalchemy.dialects.postgresql import ARRAY, CITEXT, JSONB
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column

from domain import AggregateRoot, Change, Command, CommandHandler, DomainError, Meta, handles
from persistence import Mapping
from worker import Aggregate

Money = Annotated[Decimal, Meta(digits=18, places=3)]


class State(Enum):
    OPEN = "open"
    BLOCKED = "blocked"


class Tier(Enum):
    BASIC = "basic"
    GOLD = "gold"


class Base(DeclarativeBase):
    pass


class Columns:
    version: Mapped[int]
    balance: Mapped[Decimal] = mapped_column(sa.Numeric(20, 3))
    is_overdrawn: Mapped[bool] = mapped_column(sa.Computed("balance < 0", persisted=True))
    state: Mapped[str] = mapped_column(sa.Text)
    reference: Mapped[str | None] = mapped_column(sa.String(36))
    tier: Mapped[str] = mapped_column(sa.Enum("basic", "gold", name="tier"))
    email: Mapped[str | None] = mapped_column(CITEXT)
    tags: Mapped[list[str]] = mapped_column(ARRAY(sa.Text))
    options: Mapped[Any] = mapped_column(JSONB, nullable=True)
    due_at: Mapped[datetime | None] = mapped_column(sa.DateTime(timezone=True))
    created_at: Mapped[datetime] = mapped_column(server_default=sa.func.now())


class AccountRow(Columns, Base):
    __tablename__ = "accounts"
    id: Mapped[int] = mapped_column(sa.Identity(always=True), primary_key=True)


class CardRow(Columns, Base):
    __tablename__ = "cards"
    id: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    changed_at: Mapped[datetime | None] = mapped_column(onupdate=sa.func.now())


class Booking(Base):
    __tablename__ = "bookings"
    id: Mapped[int] = mapped_column(sa.Identity(always=True), primary_key=True)
    card_id: Mapped[int] = mapped_column(
        sa.ForeignKey("cards.id", deferrable=True, initially="DEFERRED")
    )
    amount: Mapped[Decimal] = mapped_column(sa.Numeric(20, 3))


class Audit(Base):
    __tablename__ = "audit"
    id: Mapped[int] = mapped_column(sa.Identity(always=True), primary_key=True)
    cause: Mapped[str]
    state: Mapped[Any] = mapped_column(JSONB)
    at: Mapped[datetime] = mapped_column(server_default=sa.func.now())


@dataclass(frozen=True, kw_only=True)
class Edit:
    """What to change. A blocked row refuses a negative amount."""

    amount: Money | None = None
    state: State | None = None
    reference: UUID | None = None
    tier: Tier | None = None
    email: str | None = None
    tag: str | None = None
    option: str | None = None
    due_at: datetime | None = None


@dataclass(frozen=True, kw_only=True)
class EditAccount(Command):
    account_id: int
    edit: Edit


@dataclass(frozen=True, kw_only=True)
class EditCard(Command):
    card_id: int
    edit: Edit


@dataclass(frozen=True, kw_only=True)
class CloseCard(Command):
    card_id: int


@dataclass
class Fields:
    id: int
    balance: Money = Decimal(0)
    state: State = State.OPEN
    reference: UUID | None = None
    tier: Tier = Tier.BASIC
    email: str | None = None
    tags: list[str] = field(default_factory=list)
    options: dict[str, Any] | None = field(default_factory=dict)
    due_at: datetime | None = None
    version: int = 0


@dataclass
class AccountDTO(Fields):
    pass


@dataclass
class CardDTO(Fields):
    pass


class Blocked(DomainError):
    """It pays nothing out."""


def apply(dto: Fields, edit: Edit) -> str:
    """Change a DTO, and return how the handler has found three of its fields."""
    found = f"{dto.state!r} {dto.reference!r} {dto.due_at}"
    if edit.amount is not None:
        if edit.amount < 0 and dto.state is State.BLOCKED:
            raise Blocked
        dto.balance += edit.amount
    for name in ("state", "reference", "tier", "email", "due_at"):
        if getattr(edit, name) is not None:
            setattr(dto, name, getattr(edit, name))
    if edit.tag:
        dto.tags.append(edit.tag)
    if edit.option and dto.options is None:
        dto.options = {edit.option: True}
    elif edit.option:
        dto.options[edit.option] = True
    return found


class Account(AggregateRoot[AccountDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Edited:
        """Something has changed."""

        found: str


class Card(AggregateRoot[CardDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Edited:
        """Something has changed."""

        found: str

    @dataclass(frozen=True, kw_only=True)
    class Closed:
        """It is gone."""


class AccountHandler(CommandHandler[Account]):
    @handles(EditAccount)
    def edit(self, command: EditAccount) -> Change:
        account = self.repository.get(command.account_id)
        return self.saved(account, Account.Edited(found=apply(account.dto, command.edit)))


class CardHandler(CommandHandler[Card]):
    def __init__(self, repository: Any, unit_of_work: Any) -> None:
        super().__init__(repository)
        self.unit_of_work = unit_of_work

    @handles(EditCard)
    def edit(self, command: EditCard) -> Change:
        card = self.repository.find(command.card_id) or Card(CardDTO(command.card_id))
        found = apply(card.dto, command.edit)
        if command.edit.amount is not None:
            booking = {"card_id": command.card_id, "amount": command.edit.amount}
            self.unit_of_work.session.execute(sa.insert(Booking).values(booking))
        return self.saved(card, Card.Edited(found=found))

    @handles(CloseCard)
    def close(self, command: CloseCard) -> Change:
        return self.removed(self.repository.get(command.card_id), Card.Closed())


# Others migrate the table, so the component's model need not know that the id is an identity.
_accounts = AccountRow.__table__.to_metadata(sa.MetaData())
_accounts.c.id.server_default = _accounts.c.id.identity = None
AGGREGATES = (
    Aggregate(name="account", handler=AccountHandler, mapping=Mapping(AccountDTO, _accounts)),
    Aggregate(
        name="card",
        handler=CardHandler,
        mapping=Mapping(CardDTO, CardRow.__table__),
        removable=True,
        dependencies=lambda unit_of_work, _: {"unit_of_work": unit_of_work},
    ),
)
