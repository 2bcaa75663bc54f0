from pathlib import Path

from domain import handles
from worker import Aggregate, TaskHandler

from shop.domain.order import Charge, OrderHandler, Pay, Refund


class Payments(TaskHandler):
    @handles(Charge)
    def charge(self, task: Charge) -> Pay | None:
        print("Charging", task.order_id)  # Call your provider, and return None if it declines.
        return Pay(order_id=task.order_id)

    @handles(Refund)
    def refund(self, task: Refund) -> None:
        print("Refunding", task.order_id)


NAME = "shop"
MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"

AGGREGATES = (Aggregate(name="order", handler=OrderHandler),)
TASK_HANDLERS = (Payments,)
