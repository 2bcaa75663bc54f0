"""A schedule: an entry of `SCHEDULES`, its checks, and the commands that are its runs."""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta, tzinfo
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from domain.follow_ups import FollowUp, follow_ups_from_result
from domain.ids import derive_command_id
from domain.introspection import DefinitionError
from domain.introspection.functions import check_function
from domain.messages import CommandID, RunSchedule
from worker.definition.cron import CronTimes, why_cron_misleads
from worker.runtime.exceptions import SettingsError

MAX_SCHEDULE_NAME_LENGTH = 100
_MACHINE_ZONE_NAME = "localtime"  # Some systems have this link, but their zones may differ.


@dataclass(frozen=True)
class Schedule:
    """A function that the consumer calls once for each time of a cron expression.

    List it in `SCHEDULES`. The function runs in the consumer's transaction, so it must not do input
    or output: let it return a task for that. After an outage, the first missed run happens late,
    and later missed runs are skipped.

    A run is a built-in internal command of the type `RunSchedule`, with the fields `schedule` and
    `planned_at`. Its `command_id` is derived from these two. If the function raises a
    `DomainError`, the run becomes a dead letter at once. A replay gets the original planned time.

    A new or renamed schedule has its first run at the first planned time after a consumer with that
    code has begun. After a schedule was changed, renamed or removed, a stored or replayed run whose
    time is no longer planned ends unchanged, without calling the function.

    The inbox remembers a run for `INBOX_RETENTION_DAYS`. If an operator makes a run happen earlier
    than that before its planned time, it is stored again, and happens a second time. A cancelled
    run stays cancelled for as long as its entry in the inbox or its dead letter is kept.

    Attributes:
        name: Identifies the schedule among those of the component. The ids of its runs are derived
            from it.
        cron: Minute, hour, day of month, month and day of week, as in Debian's cron. With six
            fields, the first one has the seconds. If the minute or the hour begins with `*`, an
            hour that the clock skips has no run, and one that it repeats has runs both times.
        function: Takes the planned time, in the schedule's zone. Returns a command, a task, a list
            of them, or `None`: these are the follow-ups of the run.
        zone: The IANA name of the time zone whose clock `cron` refers to. Every process checks it
            at its start, and so needs the time zone database. Update that when a zone changes its
            rules.

    Raises:
        DefinitionError: An attribute is invalid, or `cron` never fires or is misleading.

    Example:
        ```python
        def nightly(at: datetime) -> Reconcile:
            return Reconcile(until=at)


        SCHEDULES = (Schedule("nightly", "0 3 * * *", nightly, zone="Europe/Prague"),)
        ```
    """

    name: str
    cron: str
    function: Callable[[datetime], object]
    zone: str = "UTC"
    _time_zone: tzinfo = field(init=False, repr=False, compare=False)
    _times: CronTimes = field(init=False, repr=False, compare=False)

    def __post_init__(self) -> None:
        _check_name(self.name)
        subject = f"The schedule {self.name!r}"
        time_zone = _load_zone(self.zone, subject)
        object.__setattr__(self, "_time_zone", time_zone)
        object.__setattr__(self, "_times", _parse_cron(self.cron, time_zone, subject))
        check_function(self.function, self._function_name, "the planned time")

    def next_time(self, after: datetime) -> datetime:
        """Compute the first planned time that is later than a given time.

        Args:
            after: A time with a time zone.

        Returns:
            The planned time, in UTC.

        Raises:
            ValueError: `after` has no time zone, or no planned time follows it.
        """
        _require_time_zone(after)
        planned_at = self._times.first_after(after)
        if planned_at is None:
            raise ValueError(f"The schedule {self.name!r} has no time after {after.isoformat()}.")
        return planned_at

    def is_planned_at(self, time: datetime) -> bool:
        """Tell whether a time is one of the planned times.

        Args:
            time: A time with a time zone.

        Returns:
            True if the cron expression fires at exactly this time.

        Raises:
            ValueError: `time` has no time zone.
        """
        _require_time_zone(time)
        time = time.astimezone(UTC)
        return self._times.first_after(time - timedelta.resolution) == time

    def follow_ups(self, planned_at: datetime) -> list[FollowUp]:
        """Call the function, as a run does. Its exceptions pass through, and nothing is stored.

        Args:
            planned_at: A time with a time zone. The function gets it in the schedule's zone.

        Returns:
            The commands and tasks that the function has returned.

        Raises:
            TypeError: The function has returned something else than commands.
            ValueError: `planned_at` has no time zone.
        """
        _require_time_zone(planned_at)
        result = self.function(planned_at.astimezone(self._time_zone))
        return follow_ups_from_result(result, self._function_name)

    @property
    def _function_name(self) -> str:
        return f"The function of the schedule {self.name!r}"


def _require_time_zone(time: datetime) -> None:
    if time.utcoffset() is None:
        raise ValueError(f"The time {time.isoformat()} needs a time zone.")


def _check_name(name: object) -> None:
    is_text = isinstance(name, str) and name.isprintable() and name == name.strip()
    if not (is_text and 1 <= len(str(name)) <= MAX_SCHEDULE_NAME_LENGTH):
        raise DefinitionError(
            f"The name of a schedule must be a string of 1 to {MAX_SCHEDULE_NAME_LENGTH} printable"
            f" characters, without spaces at its ends, not {name!r}."
        )


def _load_zone(zone: object, subject: str) -> tzinfo:
    if zone == "UTC":
        return UTC  # It needs no time zone database.
    problem = (
        f"{subject} has the unknown time zone {zone!r}. Give an IANA name as a string, such as"
        ' "Europe/Prague". If the system has no time zone database, install the package tzdata.'
    )
    if not isinstance(zone, str) or zone == _MACHINE_ZONE_NAME:
        raise DefinitionError(problem)
    try:
        return ZoneInfo(zone)
    except ZoneInfoNotFoundError, ValueError, OSError:
        raise DefinitionError(problem) from None


def _parse_cron(cron: object, zone: tzinfo, subject: str) -> CronTimes:
    remedy = 'Give minute, hour, day of month, month and day of week, such as "0 3 * * *".'
    if not isinstance(cron, str):
        raise DefinitionError(f"{subject} needs a string as its cron expression. {remedy}")
    try:
        times = CronTimes(cron, zone)
    except ValueError as error:
        raise DefinitionError(
            f"{subject} has the invalid cron expression {cron!r}: {error}. {remedy}"
        ) from None
    if times.first_after(datetime.now(UTC)) is None:
        raise DefinitionError(
            f"{subject} has the cron expression {cron!r}, which never fires: no date has that day"
            " of month, month and day of week."
        )
    if problem := why_cron_misleads(cron):
        raise DefinitionError(f"{subject} has the misleading cron expression {cron!r}: {problem}")
    return times


def check_schedules(entries: Iterable[object]) -> None:
    """Raise `SettingsError` unless each entry is a `Schedule` with a name of its own."""
    names: set[str] = set()
    for entry in entries:
        if not isinstance(entry, Schedule):
            raise SettingsError(
                f"SCHEDULES lists {entry!r}, which is not a `Schedule`. Write"
                " `Schedule(name, cron, function)`."
            )
        if entry.name in names:
            raise SettingsError(
                f"SCHEDULES has two schedules with the name {entry.name!r}. Rename one of them."
            )
        names.add(entry.name)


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


def past_runs(schedule: Schedule, now: datetime) -> Iterator[RunSchedule]:
    """Yield a run for each planned time until `now`, the latest first. Not all have happened."""
    return (run_command(schedule.name, time) for time in schedule._times.times_until(now))


def find_schedule_of_run(schedules: Iterable[Schedule], run: RunSchedule) -> Schedule | None:
    """Return the schedule that has a run's name and plans its time; None if there is none."""
    for schedule in schedules:
        if schedule.name == run.schedule and schedule.is_planned_at(run.planned_at):
            return schedule
    return None
