"""The connections to other systems: calls to the payment provider, and the events of shipping."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from datetime import datetime, timedelta
from typing import Any, ClassVar

import httpx
from domain import Command, Task, handles, message
from worker import AsyncTaskHandler, Rate, RetryLater, on_give_up

from shop.domain.order import (
    Charge,
    Decline,
    OrderID,
    OrderState,
    Pay,
    RecordFailedRefund,
    RecordRefund,
    Refund,
    Ship,
)
from shop.settings import ShopSettings

HTTP_TIMEOUT_SECONDS = 15
DEFAULT_RETRY_AFTER_SECONDS = 30
CHARGES_PER_PAGE = 200
RECONCILED_PERIOD = timedelta(days=7)  # more than a day, because an outage can skip nights


@message
class Reconcile(Task):
    """Search one page of the provider's charges for those that their orders do not know."""

    until: datetime
    after_charge_id: str = ""


def nightly(at: datetime) -> Reconcile:
    return Reconcile(until=at)


async def wait_if_asked(response: httpx.Response) -> None:
    """End the attempt if the provider gets too many calls, and come back when it says."""
    if response.status_code == httpx.codes.TOO_MANY_REQUESTS:
        header = response.headers.get("Retry-After", "")
        seconds = int(header) if header.isdecimal() else DEFAULT_RETRY_AFTER_SECONDS
        raise RetryLater(after=timedelta(seconds=max(seconds, 1)))


class Payments(AsyncTaskHandler[ShopSettings]):
    """Calls the payment provider. An exception causes another attempt, with the same key."""

    retry_for = timedelta(hours=12)  # less than the time for which providers remember keys
    rate_limit = Rate(50, per=timedelta(seconds=1))  # for all three tasks, in all processes
    provider: ClassVar[httpx.AsyncClient]

    @classmethod
    @asynccontextmanager
    async def lifespan(cls, settings: ShopSettings) -> AsyncIterator[None]:
        cls.provider = httpx.AsyncClient(
            base_url=settings.payments_url,
            timeout=HTTP_TIMEOUT_SECONDS,
            event_hooks={"response": [wait_if_asked]},
        )
        async with cls.provider:
            yield

    @handles(Charge)
    async def charge(self, task: Charge) -> Pay | Decline | None:
        # A query blocks, so it runs in a thread.
        order = await asyncio.to_thread(lambda: self.queries("order").get(task.order_id))
        if order.state is not OrderState.OPEN:
            return None  # If an earlier attempt took the money, the reconciliation finds it.
        response = await self.provider.post(
            "/charges",
            json={"order": task.order_id, "amount": str(task.amount), "card": task.card},
            # The key names this project, because a task of another one can have the same id.
            headers={"Idempotency-Key": f"shop-charge-{task.command_id}"},
        )
        if response.status_code == httpx.codes.PAYMENT_REQUIRED:
            return Decline(order_id=task.order_id)
        response.raise_for_status()  # An error is not a "no": the card may have been charged.
        return Pay(order_id=task.order_id, charge_id=response.json()["id"])

    @handles(Refund)
    async def refund(self, task: Refund) -> RecordRefund:
        response = await self.provider.post(
            "/refunds",
            json={"charge": task.charge_id},
            headers={"Idempotency-Key": f"shop-refund-{task.command_id}"},
        )
        response.raise_for_status()
        return RecordRefund(order_id=task.order_id, charge_id=task.charge_id)

    @on_give_up(Refund)  # `Charge` needs no such method: the order has a deadline.
    async def report_failed_refund(self, task: Refund, reason: str) -> RecordFailedRefund:
        return RecordFailedRefund(order_id=task.order_id, charge_id=task.charge_id)

    @handles(Reconcile)
    async def reconcile(self, task: Reconcile) -> list[Command]:
        response = await self.provider.get(
            "/charges",
            params={
                "since": (task.until - RECONCILED_PERIOD).isoformat(),
                "until": task.until.isoformat(),
                "after": task.after_charge_id,
                "limit": CHARGES_PER_PAGE,
            },
        )
        response.raise_for_status()
        charges = response.json()
        follow_ups = await asyncio.to_thread(self._pay_unknown_charges, charges)
        if len(charges) == CHARGES_PER_PAGE:
            follow_ups.append(Reconcile(until=task.until, after_charge_id=charges[-1]["id"]))
        return follow_ups

    def _pay_unknown_charges(self, charges: list[dict[str, Any]]) -> list[Command]:
        return [
            Pay(order_id=charge["order"], charge_id=charge["id"])
            for charge in charges
            if not charge["is_refunded"] and self._is_unknown(charge["order"], charge["id"])
        ]

    def _is_unknown(self, order_id: OrderID, charge_id: str) -> bool:
        if not self.owns("order", order_id):
            return False  # Each shard runs this task, and reports the charges of its own orders.
        # A charge without an order is reported too. Its `Pay` becomes a dead letter, for a person.
        order = self.queries("order").views.find(order_id)
        return order is None or charge_id not in order.charge_ids


@message
class Dispatched:
    """The fields that shop needs of the event `parcel.Dispatched`."""

    order_id: OrderID


def dispatched(event: Dispatched) -> Ship:
    return Ship(order_id=event.order_id)
