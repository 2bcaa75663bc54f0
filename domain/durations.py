"""Converts between a `timedelta` and its ISO 8601 text, such as `PT30M`, without rounding."""

import re
from datetime import timedelta
from fractions import Fraction

MICROSECOND = timedelta(microseconds=1)
MAX_DURATION = (2**63 - 1) * MICROSECOND  # SQLite's largest integer
INVALID_DURATION = 'Not an ISO 8601 duration, such as "PT30M" or "P7D".'

# Java gives each part a sign of its own, as in PT-1M-1.5S.
_NUMBER = "[+-]?[0-9]{1,20}(?:[.,][0-9]{1,20})?"
DURATION_PATTERN = re.compile(
    f"[+-]?P({_NUMBER}W)?({_NUMBER}D)?(?:T({_NUMBER}H)?({_NUMBER}M)?({_NUMBER}S)?)?"
)
_YEARS_OR_MONTHS_PATTERN = re.compile(f"[+-]?P{_NUMBER}[YM]")
_SECONDS_BY_UNIT = {"W": 7 * 86_400, "D": 86_400, "H": 3600, "M": 60, "S": 1}


def format_iso_duration(value: timedelta) -> str:
    """Write a duration with days as its largest unit, as in `P400DT1.5S` or `-PT30M`."""
    duration = check_duration(value)
    if not duration:
        return "PT0S"
    sign = "-" if duration.days < 0 else ""
    length = abs(duration)
    minutes, seconds = divmod(length.seconds, 60)
    hours, minutes = divmod(minutes, 60)
    exact_seconds = f"{seconds}.{length.microseconds:06}".rstrip("0").removesuffix(".")
    parts = {"H": str(hours), "M": str(minutes), "S": exact_seconds}
    time = "".join(number + unit for unit, number in parts.items() if number != "0")
    days = f"{length.days}D" if length.days else ""
    return f"{sign}P{days}T{time}".removesuffix("T")


def parse_iso_duration(text: str) -> timedelta:
    """Read a duration, in which a day has 24 hours. Raise `ValueError` with a sender's remedy."""
    if _YEARS_OR_MONTHS_PATTERN.match(text):
        raise ValueError(
            'Years and months have no fixed length: send days, such as "P365D" or "P30D".'
            ' Minutes follow a T, as in "PT30M".'
        )
    match = DURATION_PATTERN.fullmatch(text)
    if match is None or text.endswith(("P", "T")):
        raise ValueError(INVALID_DURATION)
    parts = filter(None, match.groups())
    seconds = sum(map(_to_seconds, parts), Fraction())
    microseconds = seconds * 1_000_000
    if microseconds.denominator != 1:
        raise ValueError("Has parts of a microsecond: send seconds with at most 6 decimal places.")
    if abs(microseconds) > MAX_DURATION // MICROSECOND:
        raise ValueError(f"Is longer than {MAX_DURATION.days} days.")
    duration = int(microseconds) * MICROSECOND
    return -duration if text.startswith("-") else duration


def check_duration(value: object) -> timedelta:
    """Return a plain `timedelta` that both databases can store, or raise why there is none."""
    if not isinstance(value, timedelta):
        raise TypeError(f"expected timedelta, got {type(value).__name__}")
    plain = timedelta(value.days, value.seconds, value.microseconds)
    if value != plain:  # That of pandas has nanoseconds.
        raise ValueError("the duration has parts of a microsecond")
    if abs(plain) > MAX_DURATION:
        raise ValueError(f"the duration is longer than {MAX_DURATION.days} days")
    return plain


def _to_seconds(part: str) -> Fraction:
    number = Fraction(part[:-1].replace(",", "."))
    return number * _SECONDS_BY_UNIT[part[-1]]
