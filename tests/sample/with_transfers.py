"""Wallets on shards, whose money moves by the subscription that docs/reference/restore.md shows.

Its exchange is replaced by `$EVENT_EXCHANGE`.
"""

import os
from dataclasses import dataclass

from sqlalchemy import Engine

from domain import AggregateRoot, Change, Command, CommandHandler, InternalCommand, handles, message
from persistence import Mapping
from persistence.table_derivation import table
from tests.support import pages
from worker import Aggregate, Envelope, Subscription


@dataclass(frozen=True, kw_only=True)
class Transfer(Command):
    wallet_id: int
    to_id: int
    cents: int


@dataclass(frozen=True, kw_only=True)
class Deposit(InternalCommand):
    wallet_id: int
    cents: int


@dataclass
class PurseDTO:
    id: int
    cents: int = 0
    version: int = 0


class Purse(AggregateRoot[PurseDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Withdrawn:
        to_id: int
        cents: int

    @dataclass(frozen=True, kw_only=True)
    class Deposited:
        cents: int


class PurseHandler(CommandHandler[Purse]):
    @handles(Transfer)
    def transfer(self, command: Transfer) -> Change:
        event = Purse.Withdrawn(to_id=command.to_id, cents=command.cents)
        return self.saved(self._add(command.wallet_id, -command.cents), event)

    @handles(Deposit)
    def deposit(self, command: Deposit) -> Change:
        event = Purse.Deposited(cents=command.cents)
        return self.saved(self._add(command.wallet_id, command.cents), event)

    def _add(self, wallet_id: int, cents: int) -> Purse:
        purse = self.repository.find(wallet_id) or Purse(PurseDTO(wallet_id))
        purse.dto.cents += cents
        return purse


def _subscriptions_of_page() -> tuple[Subscription, ...]:
    if "EVENT_EXCHANGE" not in os.environ:
        return ()
    listing = pages.example("reference/restore.md", "id-of-the-cause")
    names = {each.__name__: each for each in (message, Deposit, Envelope, Subscription)}
    namespace = {"__name__": __name__, **names}
    exec(listing.replace("shop.events", os.environ["EVENT_EXCHANGE"]), namespace)
    return namespace["SUBSCRIPTIONS"]


WALLET = Aggregate(
    name="wallet", handler=PurseHandler, mapping=Mapping(PurseDTO, table("transfer_wallets"))
)
AGGREGATES = (WALLET,)
SUBSCRIPTIONS = _subscriptions_of_page()

# No migration creates this table, so other tests must not find it among the program's tables.
WALLET.mapping.table.metadata.remove(WALLET.mapping.table)


def make_table(engine: Engine) -> None:
    """Create the table of wallets."""
    WALLET.mapping.table.create(engine, checkfirst=True)
