from pathlib import Path

from worker import Aggregate

from shop.domain.stock import ArticleHandler, ReservationHandler, take_stock

NAME = "shop"
MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"

AGGREGATES = (
    Aggregate(name="article", handler=ArticleHandler),
    Aggregate(name="reservation", handler=ReservationHandler, others={"article_id": "article"}),
)
REACTIONS = (take_stock,)
