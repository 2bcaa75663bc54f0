"""Fields of numbers, each with a limit that both databases can hold."""

import decimal
import re
import sys
from math import ceil, isfinite
from typing import Any

from schemas.fields.base import Field

INT64 = 2**63
MAX_DIGITS = 18  # as many as an integer of 64 bits has for certain
_FLOAT_DIGITS = 17  # significant digits that identify any float
_FLOAT_INTEGERS = 2**53  # every integer up to this one is a float
_quiet = decimal.Context(traps=[])  # makes NaN of an exponent that no Decimal can have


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


class Integer(Field[int]):
    """A whole number; of 64 bits where no other limit is given."""

    def __init__(self, *, min: int = -INT64, max: int = INT64 - 1, **options: Any) -> None:
        super().__init__(**options)
        self._min, self._max = min, max
        self._example = sorted((min, 7, max))[1]
        self.invalid = f"Not an integer from {min} to {max}, such as {self._example}."

    def json_schema(self) -> dict[str, Any]:
        limits = {"minimum": self._min, "maximum": self._max}
        return {"type": "integer", **limits, "examples": [self._example]}

    def to_wire(self, value: int) -> int:
        if type(value) is not int or not self._min <= value <= self._max:
            raise self.unwritable()
        return value

    def from_wire(self, value: Any) -> int:
        number = whole(value)  # many programs have only floats, and write 7 as 7.0
        if type(number) is not int or not self._min <= number <= self._max:
            raise self.refusal()
        return number


class Float(Field[float]):
    """A finite floating-point number of 64 bits, as a JSON number.

    A number with more digits than a float holds is refused, not rounded.

    Args:
        min: The lowest value, if there is one.
        max: The highest value, if there is one.
        **options: The options of a marshmallow field.
    """

    def __init__(
        self,
        *,
        min: float | decimal.Decimal | None = None,
        max: float | decimal.Decimal | None = None,
        **options: Any,
    ) -> None:
        super().__init__(**options)
        self._min = -sys.float_info.max if min is None else float(min)
        self._max = sys.float_info.max if max is None else float(max)
        self._limits = {} if min is None else {"minimum": self._min}
        self._limits |= {} if max is None else {"maximum": self._max}
        self._example = sorted((self._min, 1.5, self._max))[1]
        limits = "".join(f", {name} {limit}" for name, limit in self._limits.items())
        self.invalid = f"Not a finite number that a float holds{limits}, such as {self._example}."

    def json_schema(self) -> dict[str, Any]:
        return {"type": "number", **self._limits, "examples": [self._example]}

    def to_wire(self, value: float) -> float:
        if not self._is_in_range(value) or float(value) != value:
            raise self.unwritable()
        return float(value)

    def from_wire(self, value: Any) -> float:
        if not self._is_in_range(value):
            raise self.refusal()
        number = float(value)
        if isinstance(value, Rounded) and not _denotes(value.written, number):
            raise self.refusal()
        if isinstance(value, int) and not _denotes(decimal.Decimal(value), number):
            raise self.refusal()
        return number

    def _is_in_range(self, value: object) -> bool:
        if not isinstance(value, float | int) or isinstance(value, bool):
            return False
        return self._min <= value <= self._max  # false for NaN


class Decimal(Field[decimal.Decimal]):
    """Exact, as text such as "12.50", never a float: `digits` in all, `places` after the point."""

    def __init__(
        self,
        *,
        digits: int,
        places: int,
        min: decimal.Decimal | int | None = None,
        max: decimal.Decimal | int | None = None,
        **options: Any,
    ) -> None:
        super().__init__(**options)
        if not 0 <= places <= digits <= MAX_DIGITS:
            raise ValueError(
                f"Decimal(digits={digits}, places={places}): at most {MAX_DIGITS} digits can be"
                " stored exactly, and no more places than digits"
            )
        self._exact = decimal.Context(digits, traps=[decimal.Inexact, decimal.InvalidOperation])
        self._places = places
        self._unit = decimal.Decimal(1).scaleb(-places)
        largest = (10**digits - 1) * self._unit
        self._min = decimal.Decimal(-largest if min is None else min)
        self._max = decimal.Decimal(largest if max is None else max)
        self._pattern = re.compile(pattern_between(self._min, self._max, places))
        half = decimal.Decimal("12.5").quantize(self._unit, rounding=decimal.ROUND_DOWN)
        self._example = f"{sorted((self._min, half, self._max))[1]:f}"
        self.invalid = (
            f"Not a number as text, from {self._min:f} to {self._max:f} with at most {places}"
            f' decimal places, such as "{self._example}".'
        )

    def json_schema(self) -> dict[str, Any]:
        return {
            "type": "string",
            "pattern": self._pattern.pattern,
            "x-minimum": f"{self._min:f}",
            "x-maximum": f"{self._max:f}",
            "x-places": self._places,
            "examples": [self._example],
        }

    def to_wire(self, value: decimal.Decimal) -> str:
        try:
            exact = value.quantize(self._unit, context=self._exact)
            fits = self._min <= exact <= self._max
        except (AttributeError, decimal.DecimalException) as error:
            raise self.unwritable() from error
        if not fits:
            raise self.unwritable()
        return format(exact if exact else abs(exact), "f")  # there is no -0

    def from_wire(self, value: Any) -> decimal.Decimal:
        if not isinstance(value, str) or not self._pattern.fullmatch(value):
            raise self.refusal()
        number = decimal.Decimal(value)
        return number if number else abs(number)


class Boolean(Field[bool]):
    invalid = "Not a boolean: true or false."

    def json_schema(self) -> dict[str, Any]:
        return {"type": "boolean", "examples": [True]}

    def to_wire(self, value: bool) -> bool:
        if not isinstance(value, bool):
            raise self.unwritable()
        return value

    def from_wire(self, value: Any) -> bool:
        if not isinstance(value, bool):
            raise self.refusal()
        return value
