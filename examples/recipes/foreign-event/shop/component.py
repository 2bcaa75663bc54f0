from pathlib import Path

from worker import Aggregate, Subscription

from shop.billing import payment_received
from shop.domain.seat import SeatHandler

NAME = "shop"
MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"

AGGREGATES = (Aggregate(name="seat", handler=SeatHandler),)
SUBSCRIPTIONS = (
    Subscription("billing", "PaymentReceived", payment_received, id=lambda event: event.id),
)
