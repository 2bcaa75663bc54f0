"""Accounts, whose transfer is a debit, a credit as its follow-up, and a report to the source.

If the target is closed, the money goes back. A transfer can be cancelled until it is released,
an hour after its debit. An account has one transfer at a time.
"""

from dataclasses import dataclass
from datetime import timedelta

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    DomainError,
    InternalCommand,
    handles,
)
from persistence import Mapping
from persistence.table_derivation import table
from worker import Aggregate

TIME_TO_CANCEL = timedelta(hours=1)


@dataclass(frozen=True, kw_only=True)
class Open(Command):
    account_id: int
    cents: int


@dataclass(frozen=True, kw_only=True)
class Close(Command):
    """Close an account, and pay out its money."""

    account_id: int


@dataclass(frozen=True, kw_only=True)
class Transfer(Command):
    account_id: int
    target_id: int
    cents: int


@dataclass(frozen=True, kw_only=True)
class Cancel(Command):
    account_id: int


@dataclass(frozen=True, kw_only=True)
class Release(InternalCommand):
    account_id: int
    target_id: int
    transfer_number: int


@dataclass(frozen=True, kw_only=True)
class Credit(InternalCommand):
    account_id: int
    source_id: int
    cents: int


@dataclass(frozen=True, kw_only=True)
class Settle(InternalCommand):
    account_id: int
    returned_cents: int


class Refused(DomainError):
    code = "refused"


@dataclass
class AccountDTO:
    id: int
    cents: int
    held_cents: int = 0  # debited, and not yet released
    sent_cents: int = 0  # released, and not yet settled
    paid_out_cents: int = 0
    transfer_number: int = 0  # of the latest transfer
    is_closed: bool = False
    version: int = 0


class Account(AggregateRoot[AccountDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Changed:
        cents: int

    @property
    def has_transfer(self) -> bool:
        return bool(self.dto.held_cents or self.dto.sent_cents)


class AccountHandler(CommandHandler[Account]):
    @handles(Open)
    def open(self, command: Open) -> Change:
        self.repository.require_new(command.account_id)
        return self._changed(Account(AccountDTO(command.account_id, command.cents)))

    @handles(Close)
    def close(self, command: Close) -> Change:
        account = self.repository.get(command.account_id)
        if account.has_transfer:
            raise Refused("The money of a transfer may still come back.")
        account.dto.paid_out_cents += account.dto.cents
        account.dto.cents = 0
        account.dto.is_closed = True
        return self._changed(account)

    @handles(Transfer)
    def transfer(self, command: Transfer) -> Change:
        source = self.repository.get(command.account_id)
        if source.has_transfer or source.dto.cents < command.cents:
            raise Refused("The account has another transfer, or too little money.")
        source.dto.cents -= command.cents
        source.dto.held_cents = command.cents
        source.dto.transfer_number += 1
        release = Release(
            account_id=source.id,
            target_id=command.target_id,
            transfer_number=source.dto.transfer_number,
        )
        return self._changed(source).then(release, after=TIME_TO_CANCEL)

    @handles(Cancel)
    def cancel(self, command: Cancel) -> Change:
        source = self.repository.get(command.account_id)
        if not source.dto.held_cents:
            raise Refused("No transfer waits for its release.")
        source.dto.cents += source.dto.held_cents
        source.dto.held_cents = 0
        return self._changed(source)

    @handles(Release)
    def release(self, command: Release) -> Change:
        source = self.repository.get(command.account_id)
        cents = source.dto.held_cents
        if not cents or command.transfer_number != source.dto.transfer_number:
            return self.unchanged()  # The transfer was cancelled.
        source.dto.held_cents = 0
        source.dto.sent_cents = cents
        credit = Credit(account_id=command.target_id, source_id=source.id, cents=cents)
        return self._changed(source).then(credit)

    @handles(Credit)
    def credit(self, command: Credit) -> Change:
        target = self.repository.get(command.account_id)
        returned_cents = command.cents if target.dto.is_closed else 0
        target.dto.cents += command.cents - returned_cents
        settle = Settle(account_id=command.source_id, returned_cents=returned_cents)
        return self._changed(target).then(settle)

    @handles(Settle)
    def settle(self, command: Settle) -> Change:
        source = self.repository.get(command.account_id)
        source.dto.cents += command.returned_cents
        source.dto.sent_cents = 0
        return self._changed(source)

    def _changed(self, account: Account) -> Change:
        return self.saved(account, Account.Changed(cents=account.dto.cents))


ACCOUNT = Aggregate(
    name="account", handler=AccountHandler, mapping=Mapping(AccountDTO, table("bank_accounts"))
)
AGGREGATES = (ACCOUNT,)

# No migration creates this table, so other tests must not find it among the program's tables.
ACCOUNT.mapping.table.metadata.remove(ACCOUNT.mapping.table)
