from pathlib import Path

from worker import Aggregate

from shop.domain.voucher import VoucherHandler
from shop.metrics import count_events
from shop.tracker import start_sentry

NAME = "shop"
MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"

AGGREGATES = (Aggregate(name="voucher", handler=VoucherHandler, listeners=(count_events,)),)
ON_START = (start_sentry,)
