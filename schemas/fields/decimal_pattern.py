"""Builds the regular expression that matches the decimal numbers of a range."""

import decimal
from math import ceil


def pattern_between(low: decimal.Decimal, high: decimal.Decimal, places: int) -> str:
    """Return what matches a number from `low` to `high`, without leading zeros or needless sign."""
    # No look-around: every dialect of regular expressions knows the rest.
    below = _between(max(decimal.Decimal(0), -high), -low, places) if low <= 0 else []
    above = _between(max(decimal.Decimal(0), low), high, places) if high >= 0 else []
    if below == above:
        return f"^-?({'|'.join(above)})$"
    return f"^({'|'.join([*(f'-{part}' for part in below), *above])})$"


def _between(low: decimal.Decimal, high: decimal.Decimal, places: int) -> list[str]:
    """Return one alternative for each number of digits before the point; full ones are joined."""
    least, most = ceil(low.scaleb(places)), int(high.scaleb(places))
    full: list[int] = []
    parts = []
    for length in range(len(str(int(low))), len(str(int(high))) + 1):
        digits = length + places
        smallest, largest = 10 ** (digits - 1) if length > 1 else 0, 10**digits - 1
        if length > 1 and least <= smallest and largest <= most:
            full.append(length)
        else:
            begin = str(max(least, smallest)).zfill(digits)
            end = str(min(most, largest)).zfill(digits)
            parts.append(_rest(begin, end, length))
    if full:
        behind = _rest("0" * places, "9" * places, 0)
        parts.append(f"[1-9][0-9]{_times(full[0] - 1, full[-1] - 1)}{behind}")
    return parts


def _rest(low: str, high: str, whole: int) -> str:
    """Match the digits from `low` to `high`, `whole` of them before the point."""
    # Zeros at the end may be left out behind the point, and then the point too.
    if not low:
        return ""
    may_end = whole <= 0 and not low.strip("0")
    if may_end and not high.strip("9"):
        if whole < 0:
            return f"[0-9]{_times(0, len(low))}"
        digits = f"[0-9]{_times(1, len(low))}"
    else:
        parts = _by_first_digit(low, high, whole - 1)
        digits = parts[0] if len(parts) == 1 else f"({'|'.join(parts)})"
    if whole == 0:
        digits = rf"\.{digits}"
    return f"({digits})?" if may_end else digits


def _by_first_digit(low: str, high: str, whole: int) -> list[str]:
    """Return one alternative for all first digits that the same digits may follow."""
    first, last, others = int(low[0]), int(high[0]), len(low) - 1
    digits: dict[tuple[str, str], list[int]] = {}  # by the least and the most that may follow
    for digit in range(first, last + 1):
        least = low[1:] if digit == first else "0" * others
        most = high[1:] if digit == last else "9" * others
        digits.setdefault((least, most), []).append(digit)
    return [
        (f"[{same[0]}-{same[-1]}]" if len(same) > 1 else str(same[0])) + _rest(*ends, whole)
        for ends, same in digits.items()
    ]


def _times(least: int, most: int) -> str:
    if least == most:
        return "" if least == 1 else f"{{{least}}}"
    return "?" if (least, most) == (0, 1) else f"{{{least},{most}}}"
