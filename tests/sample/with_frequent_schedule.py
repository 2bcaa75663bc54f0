"""A schedule that creates a booking each second."""

from datetime import datetime

from tests.sample.with_tasks import AGGREGATES, TASK_HANDLERS, Book, make_table
from worker import Schedule

__all__ = ["AGGREGATES", "SCHEDULES", "TASK_HANDLERS", "make_table"]


def book(at: datetime) -> Book:
    """Create the booking whose id is the planned time. A second run for that time is rejected."""
    return Book(booking_id=int(at.timestamp()))


SCHEDULES = (
    Schedule("each-second", "* * * * * *", book),
    # However slow a takeover is, the next consumer finds the run of this schedule stored.
    Schedule("leap-day", "0 0 29 2 *", lambda _at: None),
)
