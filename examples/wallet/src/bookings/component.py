import json
import os
from pathlib import Path

import pika
from domain import Change, DomainError, InternalCommand, Publication, handles, message
from worker import RawMessage, Service, ServiceHandler, Subscription

from wallet.models import Base, Wallet


@message
class Book(InternalCommand):
    wallet_id: int
    cents: int


def translate(old: RawMessage) -> Book:
    booking = json.loads(old.body)
    return Book(wallet_id=booking["walletId"], cents=booking["cents"])


class Wallets(ServiceHandler):
    @handles(Book)
    def book(self, command: Book) -> Change:
        wallet = self.session.get(Wallet, command.wallet_id, with_for_update=True)
        if wallet is None:
            raise DomainError("There is no such wallet.")
        wallet.balance += command.cents
        booked = {"walletId": wallet.id, "balance": wallet.balance}
        return self.done().then(Publication(exchange="bank", routing_key="booked", body=booked))


def declare() -> None:
    with pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])) as connection:
        channel = connection.channel()
        channel.queue_declare("wallet.bookings", durable=True)
        channel.exchange_declare("bank", "topic", durable=True)
        channel.queue_declare("statements", durable=True)  # a subscriber's queue
        channel.queue_bind("statements", "bank", "booked")


NAME = "bookings"
MIGRATIONS = Path(__file__).parent / "migrations"
ON_START = (declare,)
SUBSCRIPTIONS = (Subscription.of_queue("wallet.bookings", translate),)
SERVICES = (Service(name="wallet", handler=Wallets, key="wallet_id", metadata=Base.metadata),)
PUBLICATION_EXCHANGES = ("bank",)
