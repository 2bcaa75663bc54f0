from pathlib import Path

from worker import Aggregate

from shop.domain.basket import BasketHandler
from shop.persistence.basket import MAPPING

NAME = "shop"
MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"

AGGREGATES = (Aggregate(name="basket", handler=BasketHandler, mapping=MAPPING),)
