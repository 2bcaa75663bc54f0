"""A task that a payment of `tests.sample.with_dotnet_events` can cause."""

from dataclasses import dataclass

from domain import Task, handles
from tests.sample.with_dotnet_events import OrderPaid
from worker import TaskHandler


@dataclass(frozen=True, kw_only=True)
class Thank(Task):
    """Thank the customer."""

    order_id: int


class Mail(TaskHandler):
    @handles(Thank)
    def thank(self, task: Thank) -> None:
        """Send nothing."""


def thank(event: OrderPaid) -> Thank:
    return Thank(order_id=event.OrderId)
