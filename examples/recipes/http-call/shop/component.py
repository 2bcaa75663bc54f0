from pathlib import Path

from environs import Env
from worker import Aggregate

from shop.domain.booking import BookingHandler
from shop.payments import Payments, PaymentSettings

NAME = "shop"
MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"

AGGREGATES = (Aggregate(name="booking", handler=BookingHandler),)
TASK_HANDLERS = (Payments,)


def read_team_settings(env: Env) -> PaymentSettings:
    return PaymentSettings(payments_url=env.str("PAYMENTS_URL"))
