"""A nightly job that ends all memberships whose last day has passed.

A task cannot write, and may return 10,000 commands and tasks at most. So it reads one page of
memberships, and returns a command for each that must end, and a task for the next page.

If each aggregate knows its time in advance, a deadline is simpler. Use a job if the rule can
change, or must cover aggregates that already exist.

- The command decides, not the task. The task reads without a lock, and an aggregate can change
  before its command is applied. The same check makes it harmless if two runs overlap.
- After a crash, only the present page is read again. A page that becomes a dead letter ends that
  night's job, and its replay continues there.
- Other commands go on, with about half of the consumer's time. To spread the load, return the next
  page as `FollowUp(task, after=timedelta(seconds=10))`.
- Nothing reports the end of the job. If you need that, count the results, as many-tasks does.
- If the job moves money, use a key of the business as the idempotency key, such as account and
  month. See docs/reference/restore.md#ids-of-follow-ups-and-tasks.
"""

from datetime import date, datetime

from domain import Command, Task, handles, message
from worker import TaskHandler

from shop.domain.membership import EndIfOverdue

PAGE_SIZE = 1_000  # A page must be read within the handler's timeout.


@message
class FindOverdue(Task):
    today: date
    after_id: int | None = None


def find_overdue_memberships(planned_at: datetime) -> FindOverdue:
    return FindOverdue(today=planned_at.date())  # The time is in the schedule's zone.


class Jobs(TaskHandler):
    @handles(FindOverdue)
    def find_overdue(self, task: FindOverdue) -> list[Command]:
        memberships = self.queries("membership").views
        page = memberships.list(is_active=True, after=task.after_id, limit=PAGE_SIZE)
        follow_ups: list[Command] = [
            EndIfOverdue(membership_id=membership.id, today=task.today)
            for membership in page
            if membership.last_day < task.today
        ]
        if len(page) == PAGE_SIZE:
            follow_ups.append(FindOverdue(today=task.today, after_id=page[-1].id))
        return follow_ups
