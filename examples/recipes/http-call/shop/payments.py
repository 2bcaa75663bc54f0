from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass
from datetime import timedelta
from typing import ClassVar

import httpx
from domain import DomainError, handles
from worker import AsyncTaskHandler, Rate, RetryLater, TeamSettings, on_give_up

from shop.domain.booking import Charge, Confirm, Decline, RequestReview


@dataclass(frozen=True, kw_only=True)
class PaymentSettings(TeamSettings):
    payments_url: str


class ChargeInvalid(DomainError):
    """The provider cannot accept the request as it is."""

    code = "charge-invalid"


class Payments(AsyncTaskHandler[PaymentSettings]):
    retry_for = timedelta(hours=6)  # less than the time for which the provider remembers keys
    rate_limit = Rate(5, per=timedelta(seconds=1))
    client: ClassVar[httpx.AsyncClient]

    @classmethod
    @asynccontextmanager
    async def lifespan(cls, settings: PaymentSettings) -> AsyncIterator[None]:
        async with httpx.AsyncClient(base_url=settings.payments_url, timeout=5) as cls.client:
            yield

    @handles(Charge)
    async def charge(self, task: Charge) -> Confirm | Decline:
        response = await self.client.post(
            "/charges",
            json={"booking": task.booking_id, "cents": task.cents},
            # Once the key is in use, never change it.
            headers={"Idempotency-Key": f"shop-charge-{task.command_id}"},
        )
        if response.status_code == httpx.codes.TOO_MANY_REQUESTS:
            header = response.headers.get("Retry-After", "")
            seconds = max(int(header), 1) if header.isdecimal() else 30
            raise RetryLater(after=timedelta(seconds=seconds))
        if response.status_code == httpx.codes.PAYMENT_REQUIRED:
            return Decline(booking_id=task.booking_id)
        if response.status_code == httpx.codes.UNPROCESSABLE_ENTITY:
            raise ChargeInvalid(f"The provider cannot charge {task.cents} cents.")
        response.raise_for_status()  # Any other error causes another attempt.
        return Confirm(booking_id=task.booking_id, charge_reference=response.json()["id"])

    @on_give_up(Charge)
    async def review(self, task: Charge, reason: str) -> RequestReview:
        return RequestReview(booking_id=task.booking_id)
