from dataclasses import dataclass
from decimal import Decimal
from typing import Annotated

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    InternalCommand,
    Meta,
    handles,
    message,
)

Money = Annotated[Decimal, Meta(digits=12, places=2)]


@message
class Reserve(Command):
    seat_id: int


@message
class RecordPayment(InternalCommand):
    seat_id: int
    amount: Money


@dataclass
class SeatDTO:
    id: int
    paid: Money = Decimal("0.00")
    version: int = 0


class Seat(AggregateRoot[SeatDTO]):
    @message
    class Reserved:
        """The seat was reserved."""

    @message
    class PaymentRecorded:
        """A payment for the seat has arrived."""

        total: Money

    def record_payment(self, amount: Decimal) -> PaymentRecorded:
        self.dto.paid += amount
        return self.PaymentRecorded(total=self.dto.paid)


class SeatHandler(CommandHandler[Seat]):
    @handles(Reserve)
    def reserve(self, command: Reserve) -> Change:
        self.repository.require_new(command.seat_id)
        return self.saved(Seat(SeatDTO(command.seat_id)), Seat.Reserved())

    @handles(RecordPayment)
    def record_payment(self, command: RecordPayment) -> Change:
        seat = self.repository.get(command.seat_id)
        return self.saved(seat, seat.record_payment(command.amount))
