"""Reports the next run of each schedule."""

from worker.operations.doctor.findings import BACKLOG_CHECK_SUBJECT, CheckFinding
from worker.operations.schedule_status import ScheduleStatus, describe_next_run


def report_next_run(schedule: ScheduleStatus) -> CheckFinding:
    """Name a schedule's next run. The check of the waiting commands reports an overdue one."""
    return BACKLOG_CHECK_SUBJECT.ok(describe_next_run(schedule))
