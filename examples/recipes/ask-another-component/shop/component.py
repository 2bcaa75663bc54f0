from pathlib import Path

from worker import Aggregate

from shop.domain.meal import MealHandler
from shop.kitchen import Kitchen

NAME = "shop"
MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"

AGGREGATES = (Aggregate(name="meal", handler=MealHandler),)
TASK_HANDLERS = (Kitchen,)
