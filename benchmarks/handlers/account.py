"""An aggregate that gets no commands. The large project has many copies of this module."""

from dataclasses import dataclass
from typing import Any
from uuid import UUID

from sqlalchemy import BigInteger, Column, Table, Uuid, func, select

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    DomainError,
    Event,
    Listener,
    Repository,
    handles,
)
from persistence import Mapping, UnitOfWork, metadata
from worker import Aggregate


@dataclass
class DepositLimit:
    unit_of_work: UnitOfWork
    deposits: Table

    def check(self, amount: int) -> None:
        largest = self.unit_of_work.session.scalar(select(func.max(self.deposits.c.amount)))
        if largest and amount > 2 * largest:
            raise DomainError("This deposit is unusually large.")


@dataclass(frozen=True, kw_only=True)
class Deposit(Command):
    account_id: UUID
    amount: int


@dataclass
class AccountDTO:
    id: UUID
    owner: str
    balance: int = 0
    version: int = 0


class Account(AggregateRoot[AccountDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Deposited:
        amount: int

    def deposit(self, amount: int) -> Deposited:
        self.dto.balance += amount
        return self.Deposited(amount=amount)


class AccountHandler(CommandHandler[Account]):
    def __init__(self, repository: Repository[Account], limit: DepositLimit | None = None) -> None:
        super().__init__(repository)
        self._limit = limit

    @handles(Deposit)
    def deposit(self, command: Deposit) -> Change:
        if self._limit:
            self._limit.check(command.amount)
        account = self.repository.get(command.account_id)
        return self.saved(account, account.deposit(command.amount))


def define(number: int) -> Aggregate:
    """Define the aggregate. One in three has a listener, and one in three a dependency."""
    deposits = Table(
        f"deposits_{number}",
        metadata,
        Column("event_id", Uuid, primary_key=True),
        Column("amount", BigInteger, nullable=False),
    )

    def record_deposits(unit_of_work: UnitOfWork) -> Listener:
        def on_event(event: Event) -> None:
            if isinstance(event, Account.Deposited):
                unit_of_work.insert(deposits, {"event_id": event.event_id, "amount": event.amount})

        return on_event

    options: list[dict[str, Any]] = [
        {},
        {"listeners": (record_deposits,)},
        {"dependencies": lambda unit, _: {"limit": DepositLimit(unit, deposits)}},
    ]
    return Aggregate(
        name=f"account_{number}",
        handler=AccountHandler,
        keys=("account_id",),
        mapping=Mapping(AccountDTO, Table(f"accounts_{number}", metadata)),
        **options[number % len(options)],
    )
