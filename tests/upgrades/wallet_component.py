"""The `component.py` of a recorded project: a service that reads a foreign queue, and publishes.

The names of the queue and the exchanges begin with `BANK`. While `HAS_BUGS` is set, the handler
fails for 13 cents, and the subscription's function for 128.
"""

import os
from pathlib import Path

from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column

from domain import Change, Command, DomainError, Publication, handles, message
from worker import Service, ServiceHandler, Subscription

BANK = os.environ["BANK"]
HAS_BUGS = "HAS_BUGS" in os.environ


class Base(DeclarativeBase):
    pass


class Wallet(Base):
    __tablename__ = "wallets"

    id: Mapped[int] = mapped_column(primary_key=True)
    cents: Mapped[int]


class Booking(Base):
    __tablename__ = "bookings"

    id: Mapped[int] = mapped_column(primary_key=True)
    wallet_id: Mapped[int]
    cents: Mapped[int]


@message
class Book(Command):
    wallet_id: int
    cents: int


@message
class Transfer:
    wallet: int
    cents: int


class Wallets(ServiceHandler):
    @message
    class Booked:
        balance: int

    @handles(Book)
    def book(self, command: Book) -> Change:
        # The booking comes first, so that a rejection or a failure has to undo it.
        self.session.add(Booking(wallet_id=command.wallet_id, cents=command.cents))
        wallet = self.session.get_one(Wallet, command.wallet_id, with_for_update=True)
        if command.cents < 0:
            raise DomainError("The amount is negative.")
        if HAS_BUGS and command.cents == 13:
            raise ValueError("The handler has not been corrected yet.")
        wallet.cents += command.cents
        entry = Publication(
            exchange=f"{BANK}.ledger",
            routing_key=f"wallet.{wallet.id}",
            body={"cents": command.cents, "city": "Žilina"},
            headers={"v": 2, "tags": ["ž", True, None], "origin": {"branch": 7}},
        )
        copy = Publication(
            exchange=f"{BANK}.archive",
            routing_key=f"wallet.{wallet.id}",
            body=b"\x00\xff" + str(command.cents).encode(),
            type="Copy",
            message_id=f"copy-{wallet.id}-{wallet.cents}",
            correlation_id=f"wallet-{wallet.id}",
            content_type="application/octet-stream",
            content_encoding="identity",
            mandatory=True,
        )
        return self.done(self.Booked(balance=wallet.cents)).then(entry).then(copy)


def translate(transfer: Transfer) -> Book:
    if HAS_BUGS and transfer.cents == 128:
        raise ValueError("The function has not been corrected yet.")
    return Book(wallet_id=transfer.wallet, cents=transfer.cents)


NAME = "shop"
MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"
SERVICES = (Service(name="wallet", handler=Wallets, key="wallet_id", metadata=Base.metadata),)
SUBSCRIPTIONS = (Subscription.of_queue(f"{BANK}.transfers", translate),)
PUBLICATION_EXCHANGES = (f"{BANK}.ledger", f"{BANK}.archive")
