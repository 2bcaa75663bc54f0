from dataclasses import dataclass
from enum import Enum
from typing import NewType

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    InternalCommand,
    Task,
    handles,
    message,
)

BookingID = NewType("BookingID", int)


@message
class Book(Command):
    booking_id: BookingID
    cents: int


@message
class Charge(Task):
    booking_id: BookingID
    cents: int


@message
class Confirm(InternalCommand):
    booking_id: BookingID
    charge_reference: str


@message
class Decline(InternalCommand):
    booking_id: BookingID


@message
class RequestReview(InternalCommand):
    booking_id: BookingID


class BookingState(Enum):
    OPEN = "open"
    IN_REVIEW = "in review"
    CONFIRMED = "confirmed"
    DECLINED = "declined"


@dataclass
class BookingDTO:
    id: BookingID
    state: BookingState = BookingState.OPEN
    charge_reference: str | None = None
    version: int = 0


class Booking(AggregateRoot[BookingDTO]):
    @message
    class Booked:
        """The booking was made, and waits for its payment."""

    @message
    class Confirmed:
        """The card was charged."""

    @message
    class Declined:
        """The provider has declined the card."""

    @message
    class ReviewRequested:
        """The charge was given up. A person must find out whether it was made."""

    def confirm(self, charge_reference: str) -> Confirmed:
        self.dto.state = BookingState.CONFIRMED
        self.dto.charge_reference = charge_reference
        return self.Confirmed()

    def decline(self) -> Declined:
        self.dto.state = BookingState.DECLINED
        return self.Declined()

    def request_review(self) -> ReviewRequested:
        self.dto.state = BookingState.IN_REVIEW
        return self.ReviewRequested()


class BookingHandler(CommandHandler[Booking]):
    @handles(Book)
    def book(self, command: Book) -> Change:
        self.repository.require_new(command.booking_id)
        booking = Booking(BookingDTO(command.booking_id))
        change = self.saved(booking, Booking.Booked())
        return change.then(Charge(booking_id=booking.id, cents=command.cents))

    @handles(Confirm)
    def confirm(self, command: Confirm) -> Change:
        booking = self.repository.get(command.booking_id)
        return self.saved(booking, booking.confirm(command.charge_reference))

    @handles(Decline)
    def decline(self, command: Decline) -> Change:
        booking = self.repository.get(command.booking_id)
        return self.saved(booking, booking.decline())

    @handles(RequestReview)
    def request_review(self, command: RequestReview) -> Change:
        booking = self.repository.get(command.booking_id)
        if booking.dto.state is not BookingState.OPEN:
            return self.unchanged()  # A replay of the charge was quicker.
        return self.saved(booking, booking.request_review())
