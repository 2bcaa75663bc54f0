"""The runs of schedules, as commands with derived ids. Nothing here reads or stores anything."""

from collections.abc import Iterable
from datetime import UTC, datetime

from domain.ids import derive_command_id
from domain.messages import CommandID, RunSchedule
from worker.definition.schedule import Schedule


def run_command(schedule_name: str, planned_at: datetime) -> RunSchedule:
    """Create the command for one run. Every process and every release gives it the same id."""
    planned_at = planned_at.astimezone(UTC)
    command_id = derive_command_id("schedule", schedule_name, planned_at.isoformat())
    return RunSchedule(
        command_id=CommandID(command_id),
        timestamp=planned_at,
        schedule=schedule_name,
        planned_at=planned_at,
    )


def next_runs(schedules: Iterable[Schedule], now: datetime) -> list[tuple[Schedule, RunSchedule]]:
    """List each schedule with its first run after `now`, whether or not that is stored yet."""
    return [(each, run_command(each.name, each.next_time(now))) for each in schedules]


def find_schedule_of_run(schedules: Iterable[Schedule], run: RunSchedule) -> Schedule | None:
    """Return the schedule that has a run's name and plans its time; None if there is none."""
    for schedule in schedules:
        if schedule.name == run.schedule and schedule.is_planned_at(run.planned_at):
            return schedule
    return None
