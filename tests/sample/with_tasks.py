"""Bookings that a task charges: `AGGREGATES=tests.sample.with_tasks`."""

from dataclasses import dataclass

from sqlalchemy import Engine

from domain import AggregateRoot, Change, Command, CommandHandler, InternalCommand, Task, handles
from worker import Aggregate, TaskHandler

CARD_LIMIT = 1000


@dataclass(frozen=True, kw_only=True)
class Book(Command):
    """Create a booking, and charge its amount."""

    booking_id: int
    amount: int = 10


@dataclass(frozen=True, kw_only=True)
class Charge(Task):
    """Charge the customer's card."""

    booking_id: int
    amount: int


@dataclass(frozen=True, kw_only=True)
class Confirm(InternalCommand):
    """Record that the card was charged."""

    booking_id: int


@dataclass(frozen=True, kw_only=True)
class Decline(InternalCommand):
    """Record that the card was declined."""

    booking_id: int


@dataclass
class BookingDTO:
    id: int
    state: str = "open"
    version: int = 0


class Booking(AggregateRoot[BookingDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Booked:
        """The booking was created."""

    @dataclass(frozen=True, kw_only=True)
    class Confirmed:
        """The booking was paid."""

    @dataclass(frozen=True, kw_only=True)
    class Declined:
        """The booking could not be paid."""


class BookingHandler(CommandHandler[Booking]):
    @handles(Book)
    def book(self, command: Book) -> Change:
        self.repository.require_new(command.booking_id)
        change = self.saved(Booking(BookingDTO(command.booking_id)), Booking.Booked())
        return change.then(Charge(booking_id=command.booking_id, amount=command.amount))

    @handles(Confirm)
    def confirm(self, command: Confirm) -> Change:
        booking = self.repository.get(command.booking_id)
        booking.dto.state = "confirmed"
        return self.saved(booking, Booking.Confirmed())

    @handles(Decline)
    def decline(self, command: Decline) -> Change:
        booking = self.repository.get(command.booking_id)
        booking.dto.state = "declined"
        return self.saved(booking, Booking.Declined())


class Payments(TaskHandler):
    @handles(Charge)
    def charge(self, task: Charge) -> Confirm | Decline:
        if task.amount > CARD_LIMIT:
            return Decline(booking_id=task.booking_id)
        return Confirm(booking_id=task.booking_id)


BOOKING = Aggregate(name="booking", handler=BookingHandler)
AGGREGATES = (BOOKING,)
TASK_HANDLERS = (Payments,)

# No migration creates this table, so other tests must not find it among the program's tables.
BOOKING.mapping.table.metadata.remove(BOOKING.mapping.table)


def make_table(engine: Engine) -> None:
    """Create the table of bookings."""
    BOOKING.mapping.table.create(engine, checkfirst=True)
