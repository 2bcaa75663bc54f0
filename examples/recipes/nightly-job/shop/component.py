from pathlib import Path

from worker import Aggregate, Schedule

from shop.domain.membership import MembershipHandler
from shop.jobs import Jobs, find_overdue_memberships

NAME = "shop"
MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"

AGGREGATES = (Aggregate(name="membership", handler=MembershipHandler),)
TASK_HANDLERS = (Jobs,)
SCHEDULES = (
    Schedule("end-memberships", "0 3 * * *", find_overdue_memberships, zone="Europe/Prague"),
)
