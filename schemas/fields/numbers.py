"""Marshmallow fields for numbers and booleans, limited to values that the database can store."""

import decimal
import re
import sys
from enum import Enum
from typing import Any

from schemas.fields import json_numbers
from schemas.fields.base import Field
from schemas.fields.decimal_pattern import decimal_range_pattern
from schemas.fields.json_numbers import InexactlyParsedFloat, converts_to_float_losslessly

# A signed integer of 64 bits is at least the negative of this, and less than this.
INT64_LIMIT = 2**63
# The pattern of a range nests a group for each digit, and engines limit that depth.
MAX_DECIMAL_DIGITS = 100
_UNLIMITED_CONTEXT = decimal.Context(decimal.MAX_PREC, traps=[decimal.InvalidOperation])


class Integer(Field[int]):
    """A schema field for an `int`, as a JSON number. A whole float such as `7.0` is accepted too.

    Args:
        min: The lowest value. Defaults to that of a signed integer of 64 bits.
        max: The highest value. Defaults to that of a signed integer of 64 bits.
        **options: The options of a marshmallow field.
    """

    def __init__(
        self, *, min: int = -INT64_LIMIT, max: int = INT64_LIMIT - 1, **options: Any
    ) -> None:
        super().__init__(**options)
        self._min = min
        self._max = max
        self._example = sorted((min, 7, max))[1]
        self.invalid = f"Not an integer from {min} to {max}, such as {self._example}."

    def json_schema(self) -> dict[str, Any]:
        """Return the JSON Schema of an integer field, with its minimum and maximum."""
        limits = {"minimum": self._min, "maximum": self._max}
        return {"type": "integer", **limits, "examples": [self._example]}

    def to_wire(self, value: int) -> int:
        """Return an outgoing value if it is an `int` or an `IntEnum` (no `bool`) in the range."""
        if type(value) is not int and isinstance(value, Enum) and isinstance(value, int):
            value = int(value)
        if type(value) is not int or not self._min <= value <= self._max:
            raise self.unwritable()
        return value

    def from_wire(self, value: Any) -> int:
        """Check that a received JSON number is whole and in the field's range; return an `int`."""
        # Many programs have only floats, and write 7 as 7.0.
        number = json_numbers.to_int_if_whole(value)
        if type(number) is not int or not self._min <= number <= self._max:
            raise self.refusal()
        return number


class Float(Field[float]):
    """A schema field for a finite floating-point number of 64 bits, as a JSON number.

    A sender may write `7`, `0.1` or `0.10000000000000001`, which is how some libraries print `0.1`.
    A number that a float cannot hold is refused, not rounded, such as `1e400`, `1e-400` or
    `9007199254740993`. NaN and the infinities are refused too, even if a handler has computed them.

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
        """Return the JSON Schema of a float field, with its minimum and maximum if it has any."""
        return {"type": "number", **self._limits, "examples": [self._example]}

    def to_wire(self, value: float) -> float:
        """Serialize a number as a float; raise if it is out of range or would be rounded."""
        if not self._is_in_range(value) or float(value) != value:
            raise self.unwritable()
        return float(value)

    def from_wire(self, value: Any) -> float:
        """Convert a received JSON number to a float; raise if out of range or inexact."""
        if not self._is_in_range(value):
            raise self.refusal()
        number = float(value)
        if isinstance(value, InexactlyParsedFloat) and not converts_to_float_losslessly(
            value.written, number
        ):
            raise self.refusal()
        if isinstance(value, int) and not converts_to_float_losslessly(
            decimal.Decimal(value), number
        ):
            raise self.refusal()
        return number

    def _is_in_range(self, value: object) -> bool:
        if not isinstance(value, float | int) or isinstance(value, bool):
            return False
        return self._min <= value <= self._max  # false for NaN


class Decimal(Field[decimal.Decimal]):
    """A schema field for an exact `decimal.Decimal`, as a JSON string such as `"12.50"`.

    A JSON number is refused, because many programs round them. A sender may write fewer decimal
    places; events have all of them.

    Args:
        digits: The total number of digits, at most 100.
        places: The number of digits after the decimal point.
        min: The lowest value. Defaults to the lowest that the digits allow.
        max: The highest value. Defaults to the highest that the digits allow.
        **options: The options of a marshmallow field.

    Raises:
        ValueError: `digits` is above 100, or `places` is negative or above `digits`.

    Example:
        ```python
        amount = Decimal(digits=18, places=2, min=0, required=True)
        ```
    """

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
        if not 0 <= places <= digits <= MAX_DECIMAL_DIGITS:
            raise ValueError(
                f"Decimal(digits={digits}, places={places}): at most {MAX_DECIMAL_DIGITS} digits"
                " are allowed, and places must be between 0 and digits"
            )
        self._exact_context = decimal.Context(
            digits, traps=[decimal.Inexact, decimal.InvalidOperation]
        )
        self._places = places
        # The present context would round the limits, by default to 28 digits.
        with decimal.localcontext(_UNLIMITED_CONTEXT):
            self._smallest_unit = decimal.Decimal(1).scaleb(-places)
            largest = (10**digits - 1) * self._smallest_unit
            self._min = decimal.Decimal(str(-largest if min is None else min))
            self._max = decimal.Decimal(str(largest if max is None else max))
            self._pattern = re.compile(decimal_range_pattern(self._min, self._max, places))
            example = decimal.Decimal("12.5").quantize(self._smallest_unit, decimal.ROUND_DOWN)
        self._example = f"{sorted((self._min, example, self._max))[1]:f}"
        self.invalid = (
            f"Not a number as text, from {self._min:f} to {self._max:f} with at most {places}"
            f' decimal places, such as "{self._example}".'
        )

    def json_schema(self) -> dict[str, Any]:
        """Return the JSON Schema of a decimal string, with a regex for its range and precision."""
        return {
            "type": "string",
            "pattern": self._pattern.pattern,
            "x-minimum": f"{self._min:f}",
            "x-maximum": f"{self._max:f}",
            "x-places": self._places,
            "examples": [self._example],
        }

    def to_wire(self, value: decimal.Decimal) -> str:
        """Format a decimal as a fixed-point string; raise if out of range or inexact."""
        try:
            exact = value.quantize(self._smallest_unit, context=self._exact_context)
            fits = self._min <= exact <= self._max
        except (AttributeError, decimal.DecimalException) as error:
            raise self.unwritable() from error
        if not fits:
            raise self.unwritable()
        return format(exact if exact else abs(exact), "f")  # write -0 as 0

    def from_wire(self, value: Any) -> decimal.Decimal:
        """Parse a `Decimal` from a received string; raise if its range or precision is wrong."""
        if not isinstance(value, str) or not self._pattern.fullmatch(value):
            raise self.refusal()
        number = decimal.Decimal(value)
        return number if number else abs(number)


class Boolean(Field[bool]):
    """A schema field for a `bool`, as JSON `true` or `false`. Numbers and strings are refused.

    Args:
        **options: The options of a marshmallow field.
    """

    invalid = "Not a boolean: true or false."

    def json_schema(self) -> dict[str, Any]:
        """Return the JSON Schema of a boolean field."""
        return {"type": "boolean", "examples": [True]}

    def to_wire(self, value: bool) -> bool:
        """Check that an outgoing value is a `bool`, and return it unchanged."""
        if not isinstance(value, bool):
            raise self.unwritable()
        return value

    def from_wire(self, value: Any) -> bool:
        """Check that a received JSON value is `true` or `false`, and return it."""
        if not isinstance(value, bool):
            raise self.refusal()
        return value
