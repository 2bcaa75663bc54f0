import re
from datetime import UTC, datetime, time, timedelta
from typing import Any

import click

_UNITS = {"s": "seconds", "m": "minutes", "h": "hours", "d": "days"}


class _Time(click.ParamType[Any]):
    """A length, as a number and a unit; or a time in UTC, as ISO 8601 writes it."""

    def __init__(self, name: str, examples: str) -> None:
        self.name = name
        self._examples = examples

    def convert(
        self, value: Any, parameter: click.Parameter | None, context: click.Context | None
    ) -> timedelta | datetime:
        number, unit = value[:-1], value[-1:]
        if unit in _UNITS and number.isdecimal() and len(number) <= 5:
            return timedelta(**{_UNITS[unit]: int(number)})
        try:
            if self is PAST and (clock := re.fullmatch(r"(\d\d?):(\d\d)", value)):
                now = datetime.now(UTC)
                today = datetime.combine(now, time(int(clock[1]), int(clock[2])), UTC)
                return today - timedelta(days=today > now)
            moment = datetime.fromisoformat("" if self is AGO else value)
            return moment.replace(tzinfo=UTC) if moment.tzinfo is None else moment.astimezone(UTC)
        except ValueError:
            self.fail(f"{value!r} is not a time such as {self._examples}.", parameter, context)
        except OverflowError:
            self.fail(f"{value} is out of the range of times.", parameter, context)


AGO = _Time("AGO", "90s, 30m, 1h or 7d")
MOMENT = _Time("TIME", "90s, 30m, 1h, 7d, or 2026-12-24T18:00 in UTC")
PAST = _Time("TIME", "90s, 30m, 1h, 7d, or 18:00 or 2026-12-24T18:00 in UTC")


def time_before(now: datetime, when: timedelta | datetime) -> datetime:
    """Return the time that a length before now stands for; a time stays as it is."""
    return now - when if isinstance(when, timedelta) else when
