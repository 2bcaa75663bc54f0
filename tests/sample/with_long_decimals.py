"""A foreign table whose decimals have more digits than 64 bits or Python's context hold."""

from dataclasses import dataclass
from decimal import Decimal, localcontext
from typing import Annotated

import sqlalchemy as sa

from domain import AggregateRoot, Change, Command, CommandHandler, Meta, handles
from persistence import Mapping, ValueObject
from worker import Aggregate, Subscription

Tokens = Annotated[Decimal, Meta(digits=38, places=18)]


@dataclass(frozen=True)
class Payment:
    amount: Tokens


@dataclass(frozen=True, kw_only=True)
class Fill(Command):
    vault_id: int
    amount: Tokens


@dataclass
class VaultDTO:
    id: int
    balance: Tokens = Decimal(0)
    turnover: Tokens = Decimal(0)
    latest: Payment | None = None
    version: int = 0


class Vault(AggregateRoot[VaultDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Filled:
        balance: Tokens
        turnover: Tokens
        latest: Payment


class VaultHandler(CommandHandler[Vault]):
    @handles(Fill)
    def fill(self, command: Fill) -> Change:
        vault = self.repository.find(command.vault_id) or Vault(VaultDTO(command.vault_id))
        dto = vault.dto
        with localcontext(prec=76):
            dto.balance += command.amount
            dto.turnover += abs(command.amount)
        dto.latest = Payment(command.amount)
        filled = Vault.Filled(balance=dto.balance, turnover=dto.turnover, latest=dto.latest)
        return self.saved(vault, filled)


@dataclass(frozen=True, kw_only=True)
class Mined:
    vault_id: int
    amount: Tokens


def mined(event: Mined) -> Fill:
    return Fill(vault_id=event.vault_id, amount=event.amount)


VAULTS = Mapping(
    VaultDTO,
    sa.Table(
        "vaults",
        sa.MetaData(),
        sa.Column("id", sa.BigInteger, primary_key=True),
        sa.Column("balance", sa.Numeric(38, 18)),
        sa.Column("turnover", sa.Numeric()),
        sa.Column("latest", ValueObject(Payment)),
        sa.Column("version", sa.Integer),
    ),
)
AGGREGATES = (Aggregate(name="vault", handler=VaultHandler, mapping=VAULTS),)
SUBSCRIPTIONS = (Subscription("mine", "Mined", mined),)
