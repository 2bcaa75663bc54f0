"""Fields of numbers, each with a limit that both databases can hold."""

import decimal
import re
import sys
from typing import Any

from schemas.fields.base import Field
from schemas.fields.decimal_pattern import pattern_between
from schemas.fields.json_numbers import Rounded, _denotes, whole
from schemas.fields.json_numbers import read_float as read_float  # noqa  TEMPORARY
from schemas.fields.json_numbers import whole as whole  # noqa  TEMPORARY

INT64 = 2**63
MAX_DIGITS = 18  # as many as an integer of 64 bits has for certain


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
