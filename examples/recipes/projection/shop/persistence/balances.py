from domain import Event, Listener
from persistence import UnitOfWork, metadata
from sqlalchemy import BigInteger, Column, Table, Uuid

from shop.domain.card import Card

balances = Table(
    "balances",
    metadata,
    Column("event_id", Uuid, primary_key=True),
    Column("card_id", Uuid, nullable=False),
    Column("balance", BigInteger, nullable=False),
)


def record_balances(unit_of_work: UnitOfWork) -> Listener:
    def on_event(event: Event) -> None:
        if isinstance(event, Card.ToppedUp):
            row = {"event_id": event.event_id, "card_id": event.card_id, "balance": event.balance}
            unit_of_work.insert(balances, row)

    return on_event
