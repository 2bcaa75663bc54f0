"""Bookings whose task handler uses settings, reads aggregates and can fail, with a schedule."""

from dataclasses import dataclass
from datetime import datetime, timedelta

from domain import DomainError, Task, handles
from domain.follow_ups import FollowUp
from tests.sample.with_tasks import BOOKING, Book, Charge, Confirm, Decline
from worker import Schedule, TaskHandler, TeamSettings

CLOSED_YEAR = 2001
BROKEN_YEAR = 2002


@dataclass(frozen=True, kw_only=True)
class ProviderSettings(TeamSettings):
    card_limit: int = 100
    is_provider_down: bool = False


@dataclass(frozen=True, kw_only=True)
class SendReceipt(Task):
    """Mail the receipt of a booking."""

    booking_id: int


class NotConfirmed(DomainError):
    code = "not-confirmed"


class Closed(DomainError):
    code = "closed"


class CheckedPayments(TaskHandler[ProviderSettings]):
    @handles(Charge)
    def charge(self, task: Charge) -> Decline | list[Confirm | FollowUp]:
        if self.settings.is_provider_down:
            raise ConnectionError("The provider is down.")
        if task.amount > self.settings.card_limit:
            return Decline(booking_id=task.booking_id)
        receipt = FollowUp(SendReceipt(booking_id=task.booking_id), after=timedelta(hours=1))
        return [Confirm(booking_id=task.booking_id), receipt]

    @handles(SendReceipt)
    def send_receipt(self, task: SendReceipt) -> None:
        if self.queries("booking").get(task.booking_id).state != "confirmed":
            raise NotConfirmed("The booking is not confirmed.")


def book_the_day(at: datetime) -> Book:
    """Create a booking whose id is the planned date, such as 20300101."""
    if at.year == CLOSED_YEAR:
        raise Closed("No bookings in this year.")
    if at.year == BROKEN_YEAR:
        raise RuntimeError("a bug")
    return Book(booking_id=int(f"{at:%Y%m%d}"))


AGGREGATES = (BOOKING,)
TASK_HANDLERS = (CheckedPayments,)
SCHEDULES = (Schedule("daily", "0 0 * * *", book_the_day, zone="Asia/Tokyo"),)
