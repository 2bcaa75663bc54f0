"""Bookings with a yearly schedule: `AGGREGATES=tests.upgrades.scheduled_bookings`."""

from datetime import datetime

from tests.sample import with_tasks
from worker import Schedule


def book_the_year(at: datetime) -> with_tasks.Book:
    return with_tasks.Book(booking_id=at.year)


AGGREGATES = with_tasks.AGGREGATES
TASK_HANDLERS = with_tasks.TASK_HANDLERS
SCHEDULES = (Schedule("yearly", "0 0 1 1 *", book_the_year),)
