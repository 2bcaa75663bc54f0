from decimal import Decimal
from typing import Annotated
from uuid import UUID

from domain import Meta, message

from shop.domain.seat import RecordPayment


@message
class PaymentReceived:
    id: Annotated[UUID, Meta(name="Id")]
    seat_id: Annotated[int, Meta(name="SeatId")]
    amount: Annotated[Decimal, Meta(name="Amount", digits=12, places=2)]
    purpose: Annotated[str, Meta(name="Purpose")]


def payment_received(event: PaymentReceived) -> RecordPayment | None:
    if event.purpose != "course":
        return None
    return RecordPayment(seat_id=event.seat_id, amount=event.amount)
