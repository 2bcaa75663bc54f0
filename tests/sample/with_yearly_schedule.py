"""Bookings with a yearly schedule: `AGGREGATES=tests.sample.with_yearly_schedule`."""

from datetime import datetime

from tests.sample.with_tasks import AGGREGATES, TASK_HANDLERS, Charge
from worker import Schedule

__all__ = ["AGGREGATES", "SCHEDULES", "TASK_HANDLERS"]


def charge_fee(at: datetime) -> Charge:
    return Charge(booking_id=1, amount=at.year)


SCHEDULES = (Schedule("yearly", "0 3 1 1 *", charge_fee, zone="Europe/Prague"),)
