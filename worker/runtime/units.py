"""Formats counts and durations for people, and parses the durations and times that they enter."""

import re
from datetime import UTC, datetime, time, timedelta
from typing import Any

import click

_SECONDS_PER_UNIT = {"days": 86400, "h": 3600, "min": 60}

_DURATION_UNITS = {"s": "seconds", "m": "minutes", "h": "hours", "d": "days"}
_MAX_DURATION_DIGITS = 5
_ONE_DAY = timedelta(days=1)
_UTC_SUFFIX = re.compile(r" ?(in )?UTC$", re.IGNORECASE)

# An age, a time of day in UTC, or a date and time.
PastTime = timedelta | time | datetime


def format_estimate(count: int, *, is_estimate: bool) -> str:
    """Format a number, with the word `about` if it is estimated."""
    return f"about {count:,}" if is_estimate else f"{count:,}"


def format_count_with_noun(number: int, noun: str) -> str:
    """Format a number with a singular or plural noun: `1 dead letter`, `2,000 dead letters`."""
    return f"{number:,} {noun}" if number == 1 else f"{number:,} {noun}s"


def format_utc_time(moment: datetime) -> str:
    """Format a time in UTC, as in `2026-12-24 18:00:00`."""
    return moment.astimezone(UTC).strftime("%Y-%m-%d %H:%M:%S")


def format_period_options(since: datetime, until: datetime | None) -> tuple[str, str]:
    """Return values for `--since` and `--until`, in whole seconds. An open end is empty."""
    pattern = "%Y-%m-%dT%H:%M:%SZ"
    end = (until + timedelta(seconds=1)).astimezone(UTC).strftime(pattern) if until else ""
    return since.astimezone(UTC).strftime(pattern), end


def format_duration(seconds: float) -> str:
    """Format a duration in the largest unit that fits twice: `90 s`, `3 min`, `25 h`, `4 days`."""
    for unit, unit_seconds in _SECONDS_PER_UNIT.items():
        if abs(seconds) >= 2 * unit_seconds:
            return f"{seconds / unit_seconds:.0f} {unit}"
    return f"{seconds:.0f} s"


class _DurationParamType(click.ParamType):  # type: ignore[type-arg]  # generic from click 8.4 on
    """A Click parameter type for a duration, such as `30m`."""

    name = "AGO"
    examples = "90s, 30m, 1h or 7d"

    def convert(
        self, value: Any, parameter: click.Parameter | None, context: click.Context | None
    ) -> PastTime:
        number = value[:-1]
        unit = value[-1:]
        if unit in _DURATION_UNITS and number.isdecimal() and len(number) <= _MAX_DURATION_DIGITS:
            return timedelta(**{_DURATION_UNITS[unit]: int(number)})
        try:
            return self._parse_time(value)
        except ValueError:
            self.fail(f"{value!r} is not a time such as {self.examples}.", parameter, context)
        except OverflowError:
            self.fail(f"{value} is out of the range of times.", parameter, context)

    def _parse_time(self, text: str) -> datetime | time:
        """Reject an absolute time with `ValueError`. Subclasses override this to parse one."""
        raise ValueError(text)


class _DurationOrTimeParamType(_DurationParamType):
    """A Click parameter type for a duration or an ISO 8601 time, which is in UTC by default."""

    name = "TIME"
    examples = "90s, 30m, 1h, 7d, or YYYY-MM-DDTHH:MM in UTC"

    def _parse_time(self, text: str) -> datetime | time:
        without_suffix = _UTC_SUFFIX.sub("", text)
        parsed = datetime.fromisoformat(without_suffix)
        if parsed.utcoffset() and without_suffix != text:
            raise ValueError(text)  # It names two zones.
        if parsed.tzinfo is None:
            return parsed.replace(tzinfo=UTC)
        return parsed.astimezone(UTC)


class _PastTimeParamType(_DurationOrTimeParamType):
    """A Click parameter type that also takes a time of day, for `resolve_past_time`."""

    examples = "90s, 30m, 1h, 7d, or 18:00 or 2026-12-24T18:00 in UTC"

    def _parse_time(self, text: str) -> datetime | time:
        match = re.fullmatch(r"(\d\d?):(\d\d)(?::(\d\d))?", _UTC_SUFFIX.sub("", text))
        if not match:
            return super()._parse_time(text)
        return time(int(match[1]), int(match[2]), int(match[3] or 0))


DURATION_CLICK_TYPE = _DurationParamType()
DURATION_OR_TIME_CLICK_TYPE = _DurationOrTimeParamType()
PAST_TIME_CLICK_TYPE = _PastTimeParamType()


def resolve_past_time(now: datetime, when: PastTime) -> datetime:
    """Count an age back from `now`, and take the latest occurrence of a time of day."""
    if isinstance(when, timedelta):
        return now - when
    if isinstance(when, time):
        today = datetime.combine(now, when, UTC)
        return today - _ONE_DAY if today > now else today
    return when


def resolve_end_of_period(now: datetime, start: datetime, until: PastTime) -> datetime:
    """Resolve the end of a period, at most `now`. A time of day may be one that is yet to come."""
    end = resolve_past_time(now, until)
    if isinstance(until, time) and end < start:
        upcoming = end + _ONE_DAY
        # A time late tomorrow is more likely a start and an end that were swapped.
        if upcoming.date() == now.date() or upcoming - now < _ONE_DAY / 2:
            end = upcoming
    return min(now, end)
