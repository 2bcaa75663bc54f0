"""The billing as an aggregate, written as in the manual: a module of `AGGREGATES`.

It also runs on release 0.8.
"""

import os
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from sqlalchemy import bindparam, update

from benchmarks.billing import commands, models
from domain import AggregateRoot, Change, CommandHandler, JsonValue, Repository, handles, message
from persistence import Mapping, UnitOfWork
from worker import Aggregate, Settings

customers: Any = models.Customer.__table__
ADD_PAYMENT = (
    update(customers)
    .where(customers.c.id == bindparam("customer"))
    .values(paid_cents=customers.c.paid_cents + bindparam("cents"))
)


@dataclass
class AccountDTO:
    id: UUID
    customer_id: int
    number: int
    email: str
    plan: str
    settings: dict[str, JsonValue]
    balance: int
    invoice_count: int
    version: int = 0


class Account(AggregateRoot[AccountDTO]):
    @message
    class Changed:
        by: str


class Books:
    """The application's other tables."""

    def __init__(self, unit_of_work: UnitOfWork) -> None:
        self._unit_of_work = unit_of_work

    def add_entry(self, command: commands.Charge | commands.RecordPayment, cents: int) -> None:
        key = {"id": command.command_id, "booked_on": command.booked_on}
        row = {"account_id": command.account_id, "cents": cents}
        self._unit_of_work.insert(models.LedgerEntry, key | row)

    def add_invoice(self, command: commands.IssueInvoice, number: str) -> None:
        row = {"account_id": command.account_id, "number": number, "cents": command.cents}
        self._unit_of_work.insert(models.Invoice, {"id": command.command_id, **row})

    def add_payment(self, customer_id: int, cents: int) -> None:
        self._unit_of_work.session.execute(ADD_PAYMENT, {"customer": customer_id, "cents": cents})


class Accounts(CommandHandler[Account]):
    def __init__(self, repository: Repository[Account], books: Books) -> None:
        super().__init__(repository)
        self.books = books

    @handles(commands.Charge)
    def charge(self, command: commands.Charge) -> Change:
        account = self.repository.get(command.account_id)
        if not command.cents:
            return self.unchanged()
        account.dto.balance -= command.cents
        self.books.add_entry(command, -command.cents)
        return self.saved(account, Account.Changed(by="Charge"))

    @handles(commands.RecordPayment)
    def record_payment(self, command: commands.RecordPayment) -> Change:
        account = self.repository.get(command.account_id)
        if not command.cents:
            return self.unchanged()
        self.books.add_payment(account.dto.customer_id, command.cents)
        account.dto.balance += command.cents
        self.books.add_entry(command, command.cents)
        return self.saved(account, Account.Changed(by="RecordPayment"))

    @handles(commands.IssueInvoice)
    def issue_invoice(self, command: commands.IssueInvoice) -> Change:
        account = self.repository.get(command.account_id)
        if not command.cents:
            return self.unchanged()
        account.dto.invoice_count += 1
        number = models.invoice_number(account.dto.number, account.dto.invoice_count)
        self.books.add_invoice(command, number)
        return self.saved(account, Account.Changed(by="IssueInvoice"))

    @handles(commands.ChangePlan)
    def change_plan(self, command: commands.ChangePlan) -> Change:
        account = self.repository.get(command.account_id)
        if not command.plan:
            return self.unchanged()
        account.dto.plan = command.plan
        return self.saved(account, Account.Changed(by="ChangePlan"))

    @handles(commands.ChangeEmail)
    def change_email(self, command: commands.ChangeEmail) -> Change:
        account = self.repository.get(command.account_id)
        if not command.email:
            return self.unchanged()
        account.dto.email = command.email
        return self.saved(account, Account.Changed(by="ChangeEmail"))

    @handles(commands.SetLanguage)
    def set_language(self, command: commands.SetLanguage) -> Change:
        account = self.repository.get(command.account_id)
        if not command.language:
            return self.unchanged()
        account.dto.settings = account.dto.settings | {"language": command.language}
        return self.saved(account, Account.Changed(by="SetLanguage"))


def dependencies(unit_of_work: UnitOfWork, settings: Settings) -> dict[str, Any]:
    return {"books": Books(unit_of_work)}


MAPPING = Mapping(AccountDTO, models.Account.__table__)
AGGREGATES = (
    Aggregate(name="account", handler=Accounts, mapping=MAPPING, dependencies=dependencies),
)
LANES = int(os.environ.get("BENCH_LANES", "1"))
HARMLESS_TRIGGERS = ("set_updated_at",)
