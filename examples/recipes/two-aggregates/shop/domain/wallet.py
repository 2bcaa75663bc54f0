from dataclasses import dataclass
from typing import Annotated, NewType

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    DomainError,
    Meta,
    handles,
    message,
)

WalletID = NewType("WalletID", int)
Cents = Annotated[int, Meta(min=0)]


@message
class Open(Command):
    wallet_id: WalletID
    cents: Cents


@message
class Transfer(Command):
    wallet_id: WalletID
    to_id: WalletID
    cents: Cents


class Overdraft(DomainError):
    code = "overdraft"


class SameWallet(DomainError):
    code = "same-wallet"


@dataclass
class WalletDTO:
    id: WalletID
    cents: int
    version: int = 0


class Wallet(AggregateRoot[WalletDTO]):
    @message
    class Opened:
        """The wallet was opened."""

    @message
    class Withdrawn:
        cents: int

    @message
    class Deposited:
        cents: int

    def withdraw(self, cents: int) -> Withdrawn:
        if cents > self.dto.cents:
            raise Overdraft(f"The wallet {self.id} has only {self.dto.cents} cents.")
        self.dto.cents -= cents
        return self.Withdrawn(cents=cents)

    def deposit(self, cents: int) -> Deposited:
        self.dto.cents += cents
        return self.Deposited(cents=cents)


class WalletHandler(CommandHandler[Wallet]):
    @handles(Open)
    def open(self, command: Open) -> Change:
        self.repository.require_new(command.wallet_id)
        return self.saved(Wallet(WalletDTO(command.wallet_id, command.cents)), Wallet.Opened())

    @handles(Transfer)
    def transfer(self, command: Transfer) -> list[Change]:
        if command.wallet_id == command.to_id:
            raise SameWallet("A transfer needs two different wallets.")
        source = self.repository.get(command.wallet_id)
        target = self.repository.get(command.to_id)
        return [
            self.saved(source, source.withdraw(command.cents)),
            self.saved(target, target.deposit(command.cents)),
        ]
