"""Tracks which runs of schedules a test has made, and which ones `advance` makes next."""

from collections.abc import Sequence
from contextlib import AbstractContextManager
from datetime import datetime
from uuid import UUID

from domain.messages import RunSchedule
from worker.definition.schedule import Schedule, run_command
from worker.testing.restoring import restoring


def schedule_named(schedules: Sequence[Schedule], name: str) -> Schedule:
    """Return the schedule with this name, or raise a `KeyError` that lists the others."""
    for schedule in schedules:
        if schedule.name == name:
            return schedule
    names = ", ".join(schedule.name for schedule in schedules) or "none"
    raise KeyError(f"SCHEDULES has no schedule {name!r}. Its schedules: {names}.")


class ScheduleRunTracker:
    """Lets each planned time of a schedule run at most once in a test."""

    def __init__(self) -> None:
        self._finished_run_ids: set[UUID] = set()
        self._started: dict[str, tuple[Schedule, RunSchedule]] = {}  # with its next run, by name

    @property
    def next_runs(self) -> list[RunSchedule]:
        """The next run of each started schedule."""
        return [run for _, run in self._started.values()]

    def restoring(self) -> AbstractContextManager[None]:
        """Forget the runs of a block when it ends."""
        return restoring(self, "_finished_run_ids", "_started")

    def start(self, schedule: Schedule, now: datetime) -> None:
        """Let `next_due_run` return the runs of a schedule that are planned after `now`."""
        self._started.setdefault(schedule.name, (schedule, self._first_open_run(schedule, now)))

    def next_due_run(self, until: datetime) -> RunSchedule | None:
        """Return the earliest open run of the started schedules, unless it is after `until`."""
        due_runs = (run for run in self.next_runs if run.planned_at <= until)
        return min(due_runs, key=lambda run: run.planned_at, default=None)

    def requested_run(self, schedule: Schedule, at: datetime | None, now: datetime) -> RunSchedule:
        """Return the run for the time `at`, or else one that is due, or the next open one.

        Raises:
            TypeError: `at` is neither None nor a datetime.
            ValueError: `at` has no time zone, is not a planned time, or has had its run.
        """
        if at is None:
            _, next_run = self._started.get(schedule.name, (None, None))
            return next_run or self._first_open_run(schedule, now)
        if not isinstance(at, datetime):
            raise TypeError(f"`at` must be a datetime, not {type(at).__name__}.")
        subject = f"The schedule {schedule.name!r}"
        if not schedule.is_planned_at(at):
            next_time = schedule.next_time(at).astimezone(at.tzinfo)
            raise ValueError(
                f"{subject} plans no run at {at.isoformat()}. Its next time is"
                f" {next_time.isoformat()}."
            )
        run = run_command(schedule.name, at)
        if run.command_id in self._finished_run_ids:
            raise ValueError(f"{subject} has already run for {at.isoformat()}.")
        return run

    def finish(self, run: RunSchedule, now: datetime) -> None:
        """Record that a run has happened. After a late one, the missed runs are skipped."""
        self._finished_run_ids.add(run.command_id)
        if run.schedule not in self._started:
            return
        schedule, next_run = self._started[run.schedule]
        if next_run.command_id == run.command_id:
            after = max(run.planned_at, now)
            self._started[run.schedule] = schedule, self._first_open_run(schedule, after)

    def _first_open_run(self, schedule: Schedule, after: datetime) -> RunSchedule:
        run = run_command(schedule.name, schedule.next_time(after))
        while run.command_id in self._finished_run_ids:
            run = run_command(schedule.name, schedule.next_time(run.planned_at))
        return run
