from pathlib import Path

from worker import Aggregate

from shop.domain.card import CardHandler
from shop.persistence.balances import record_balances

NAME = "shop"
MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"

AGGREGATES = (Aggregate(name="card", handler=CardHandler, listeners=(record_balances,)),)
