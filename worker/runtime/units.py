"""Formats counts and durations for people to read."""

_SECONDS_PER_UNIT = {"days": 86400, "h": 3600, "min": 60}


def format_count_with_noun(number: int, noun: str) -> str:
    """Format a number with a singular or plural noun: `1 dead letter`, `2,000 dead letters`."""
    return f"{number:,} {noun}" if number == 1 else f"{number:,} {noun}s"


def format_duration(seconds: float) -> str:
    """Format a duration in the largest unit that fits twice: `90 s`, `3 min`, `25 h`, `4 days`."""
    for unit, unit_seconds in _SECONDS_PER_UNIT.items():
        if abs(seconds) >= 2 * unit_seconds:
            return f"{seconds / unit_seconds:.0f} {unit}"
    return f"{seconds:.0f} s"
