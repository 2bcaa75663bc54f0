"""Parses JSON numbers, and detects those that lose digits when they become a float."""

import decimal
import sys
from math import isfinite
from typing import Any

_FLOAT_DIGITS = 17  # significant digits that identify any float
_FLOAT_INTEGERS = 2**53  # every integer up to this one is a float
_quiet = decimal.Context(traps=[])  # makes NaN of an exponent that no Decimal can have


class Rounded(float):
    """The float nearest to a JSON number, where a field may need the number as it was written."""

    written: decimal.Decimal


def read_float(text: str) -> float:
    """Return the float that a JSON number with a fraction or an exponent is, or a `Rounded`."""
    number = float(text)
    is_whole = number.is_integer()
    if not is_whole and len(text) <= _FLOAT_DIGITS and abs(number) >= sys.float_info.min:
        return number
    written = decimal.Decimal(text, _quiet)
    if written == number or (not is_whole and _denotes(written, number)):
        return number
    rounded = Rounded(number)
    rounded.written = written
    return rounded


def _denotes(written: decimal.Decimal, number: float) -> bool:
    """Tell whether `written` is a way to print the float, and so loses nothing by becoming it."""
    if not (written.is_finite() and isfinite(number)):
        return False
    if written == decimal.Decimal(repr(number)):
        return True
    digits = len("".join(map(str, written.as_tuple().digits)).rstrip("0")) or 1
    # Some JSON libraries print a last digit that identifies the float, but is not the nearest.
    if digits <= _FLOAT_DIGITS and sys.float_info.min <= abs(number) < _FLOAT_INTEGERS:
        return True
    return written == decimal.Decimal(f"{number:.{digits - 1}e}")


def whole(value: Any) -> Any:
    """Return the integer that a JSON number is, also as 7.0 or 7e0; anything else as it is."""
    if not isinstance(value, float) or not value.is_integer():
        return value
    if isinstance(value, Rounded):
        return int(value.written) if value.written == value.written.to_integral_value() else value
    return int(value)
