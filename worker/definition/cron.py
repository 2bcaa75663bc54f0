"""Computes the times at which a cron expression fires in a time zone."""

import re
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta, tzinfo
from itertools import takewhile
from typing import NamedTuple

from cronsim import CronSim, CronSimError

_CRON_FIELD_COUNT = 5  # without the optional first field, which has the seconds
_ONE_SECOND = timedelta(seconds=1)
_LONGEST_CLOCK_CHANGE = timedelta(hours=2)
_ANY_FULL_MINUTE = datetime(2000, 1, 1, tzinfo=UTC)
_SUNDAY_PATTERN = re.compile("SUN|0+")


class _Field(NamedTuple):
    """A field of a cron expression. Its values begin again after `cycle` units."""

    units: str
    cycle: int


_SECOND = _Field("seconds", 60)
_MINUTE = _Field("minutes", 60)
_HOUR = _Field("hours", 24)
_DAY = _Field("days of the month", 31)
_MONTH = _Field("months", 12)
_WEEKDAY = _Field("days of the week", 7)
_FIELDS = (_SECOND, _MINUTE, _HOUR, _DAY, _MONTH, _WEEKDAY)
_WEEKS_OF_A_MONTH = frozenset(f"{day}-{day + 6}" for day in range(1, 26))


class CronTimes:
    """The times of one cron expression in one time zone.

    Args:
        expression: Five fields, or six with the seconds first.
        zone: The time zone whose clock the expression refers to.

    Raises:
        ValueError: The expression is invalid.
    """

    def __init__(self, expression: str, zone: tzinfo) -> None:
        fields = expression.split()
        if len(fields) not in (_CRON_FIELD_COUNT, _CRON_FIELD_COUNT + 1):
            raise ValueError("Wrong number of fields")
        # cronsim adjusts for clock changes only with five fields, so the seconds are added here.
        seconds_field = fields[0] if len(fields) > _CRON_FIELD_COUNT else "0"
        *other_fields, weekdays = fields[-_CRON_FIELD_COUNT:]
        weekdays = ",".join(map(_with_last_sunday_as_seven, weekdays.split(",")))
        self._minutes_expression = " ".join([*other_fields, weekdays])
        self._zone = zone
        try:
            CronSim(self._minutes_expression, _ANY_FULL_MINUTE)
            self._offsets_in_minute = _offsets_in_minute(seconds_field)
        except CronSimError as error:
            raise ValueError(str(error)) from None

    def first_after(self, after: datetime) -> datetime | None:
        """Return the first time later than `after`, in UTC; None if there is none in 50 years."""
        # Compare in UTC only: within one zone, Python ignores which of two repeated hours is meant.
        after = after.astimezone(UTC)
        before_this_minute = after.replace(second=0, microsecond=0) - _ONE_SECOND
        # Within a repeated hour, cronsim begins with times in the past.
        for minute in CronSim(self._minutes_expression, before_this_minute.astimezone(self._zone)):
            for offset in self._offsets_in_minute:
                time = minute.astimezone(UTC) + offset
                if time > after:
                    return time
        return None

    def times_until(self, end: datetime) -> Iterator[datetime]:
        """Yield the times that are not later than `end`, in UTC, the latest first."""
        end = end.astimezone(UTC)
        # Within a repeated hour, cronsim may skip times. So it begins after any such hour.
        start = (end + _LONGEST_CLOCK_CHANGE).astimezone(self._zone)
        for minute in CronSim(self._minutes_expression, start, reverse=True):
            times = (
                minute.astimezone(UTC) + offset for offset in reversed(self._offsets_in_minute)
            )
            yield from (time for time in times if time <= end)


def _with_last_sunday_as_seven(term: str) -> str:
    """Rewrite a range such as `SAT-SUN`, since cronsim reads `SUN` as 0, the first day."""
    days, slash, step = term.upper().partition("/")
    first, _, last = days.partition("-")
    if _SUNDAY_PATTERN.fullmatch(last) and not _SUNDAY_PATTERN.fullmatch(first):
        return f"{first}-7{slash}{step}"
    return term


def _offsets_in_minute(seconds_field: str) -> list[timedelta]:
    """Return the seconds that the first of six cron fields selects, in ascending order."""
    times = CronSim(f"{seconds_field} * * * * *", _ANY_FULL_MINUTE - _ONE_SECOND)
    offsets = (time - _ANY_FULL_MINUTE for time in times)
    return list(takewhile(lambda offset: offset < timedelta(minutes=1), offsets))


def why_cron_misleads(expression: str) -> str | None:
    """Say how a valid expression differs from its evident meaning, and what to write; else None."""
    texts = expression.upper().split()
    text_by_field = dict(zip(_FIELDS[-len(texts) :], texts, strict=True))
    for field, text in text_by_field.items():
        if field is _DAY and "," in text:
            continue  # `*/32,1-7` is the idiom for days that must match the day of the week too.
        for term in text.split(","):
            if _is_misleading_step(field, term):
                advice = _advice_for_step(text_by_field, field, term)
                return (
                    f"{term} is no interval, because it only selects among the {field.cycle}"
                    f" {field.units}. {advice}"
                )
    days, weekday = text_by_field[_DAY], text_by_field[_WEEKDAY]
    if _WEEKS_OF_A_MONTH.issuperset(days.split(",")) and re.fullmatch(r"\d|[A-Z]{3}", weekday):
        return (
            f"it fires on the days {days}, and also once in every week. Write * as the day of"
            f" month, and {weekday}#1 for the first such day of a month, {weekday}#2 for the"
            " second, or its number and L for the last."
        )
    return None


def _is_misleading_step(field: _Field, term: str) -> bool:
    """Tell whether at least half of the pauses that a step causes are shorter than it says."""
    start, _, step_text = term.partition("/")
    if not step_text.isdigit():
        return False
    step = int(step_text)
    if start.startswith("L") or (field is _WEEKDAY and start.isalnum()):
        return step > 1  # These read as "every second last day", and "every second Monday".
    if "-" in start and start not in (f"0-{field.cycle - 1}", f"1-{field.cycle}"):
        return step > field.cycle
    return step > field.cycle / 2 and step != field.cycle


def _advice_for_step(text_by_field: dict[_Field, str], field: _Field, term: str) -> str:
    """Return the expression that has a step's interval, or else the ways to do without it."""
    start, _, step_text = term.partition("/")
    step = int(step_text)
    corrected = dict(text_by_field)
    while field in (_SECOND, _MINUTE) and step % field.cycle == 0:
        larger = _FIELDS[_FIELDS.index(field) + 1]
        if corrected[larger] != "*" or "," in corrected[field]:
            break
        step //= field.cycle
        corrected |= {field: start if start.isdigit() else "0", larger: f"*/{step}"}
        if larger.cycle % step == 0:
            return f'Write "{" ".join(corrected.values())}".'
        field, start = larger, "*"
    return (
        'Write the values as a list, as in "0,45 * * * *". For an interval that no list gives, let'
        " it fire more often, and return None from the function to skip a run."
    )
