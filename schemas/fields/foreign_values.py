"""Fields for the values of foreign events, which accept more spellings than those of commands.

They only read. A spelling is accepted if it has one meaning, and no number is rounded.
"""

import decimal
import enum
import re
from collections.abc import Iterable
from json import dumps
from typing import Any
from uuid import UUID

from schemas.fields.base import Field
from schemas.fields.containers import Mapping
from schemas.fields.json_numbers import (
    InexactlyParsedFloat,
    parse_json_float_keeping_digits,
    to_int_if_whole,
)
from schemas.fields.numbers import Boolean, Float, Integer
from schemas.fields.text import Uuid

# On each side of the point. Without a limit, the few bytes of 1E+999999999 would fill the memory.
MAX_FOREIGN_DECIMAL_DIGITS = 1000
# In a foreign event, this stands for the values of a name that occurs twice in one object.
AMBIGUOUS = object()

_MAX_CHOICES_IN_ERROR = 10
_JSON_TYPE_BY_CHOICE_TYPE: dict[type, str] = {str: "string", int: "integer", bool: "boolean"}
_NON_RAISING_DECIMAL_CONTEXT = decimal.Context(traps=[])  # an exponent out of range gives NaN
_DECIMAL_TEXT_PATTERN = re.compile(r"[+-]?[0-9]+(\.[0-9]+)?([eE][+-]?[0-9]+)?")
_UUID_DIGITS_PATTERN = re.compile("[0-9a-fA-F]{32}")
# Without leading zeros, which may mean an octal number, or belong to a code such as "007".
_INTEGER_TEXT_PATTERN = re.compile("-?(0|[1-9][0-9]{0,99})")
_BOOLEAN_BY_TEXT = {"true": True, "false": False, "1": True, "0": False}


def to_object_if_empty(value: Any) -> Any:
    """Return `{}` for `[]`, as PHP writes an empty map. Return other values unchanged."""
    return {} if value == [] else value


def _to_int_if_quoted(value: Any) -> Any:
    """Read digits in quotes, as protobuf writes large integers. Return other values unchanged."""
    if isinstance(value, str) and _INTEGER_TEXT_PATTERN.fullmatch(value):
        return int(value)
    return value


class ForeignInteger(Integer):
    """A field for an `int`, from a whole number, or from digits in quotes."""

    def from_wire(self, value: Any) -> int:
        """Read a whole number; raise if it has a fraction or is out of range."""
        return super().from_wire(_to_int_if_quoted(value))


class ForeignFloat(Float):
    """A field for a finite `float`, from a number that may stand in quotes."""

    def from_wire(self, value: Any) -> float:
        """Read a number; raise if it is out of range or would be rounded."""
        if isinstance(value, str) and _DECIMAL_TEXT_PATTERN.fullmatch(value):
            value = parse_json_float_keeping_digits(value)
        return super().from_wire(value)


class ForeignBoolean(Boolean):
    """A field for a `bool`, from `true`, `false`, 1 or 0, which may stand in quotes."""

    def from_wire(self, value: Any) -> bool:
        """Read a boolean from one of its spellings."""
        if isinstance(value, str | int):
            value = _BOOLEAN_BY_TEXT.get(str(value).lower(), value)
        return super().from_wire(value)


class ForeignMapping(Mapping):
    """A field for a `dict`, from a JSON object or an empty array."""

    def from_wire(self, value: Any) -> dict[str, Any]:
        """Read each value of an object; raise if it has a name twice."""
        if isinstance(value, dict) and AMBIGUOUS in value.values():
            raise self.refusal("Has the same name twice.")
        return super().from_wire(to_object_if_empty(value))


class ForeignDecimal(Field[decimal.Decimal]):
    """A field for an exact `decimal.Decimal`, from a JSON number or a string.

    Args:
        digits: The total number of digits. It needs `places`.
        places: The number of digits after the point. Further zeros are dropped, and any other
            further digit is refused. By default, a value keeps the places that it has.
        min: The lowest value, if there is one.
        max: The highest value, if there is one.
        **options: The options of a marshmallow field.

    Raises:
        ValueError: `digits` and `places` do not fit each other.
    """

    invalid = 'Not a decimal number, such as 12.5 or "12.5".'

    def __init__(
        self,
        *,
        digits: int | None = None,
        places: int | None = None,
        min: decimal.Decimal | float | None = None,
        max: decimal.Decimal | float | None = None,
        **options: Any,
    ) -> None:
        super().__init__(**options)
        if places is not None and not 0 <= places <= MAX_FOREIGN_DECIMAL_DIGITS:
            raise ValueError(f"places must be between 0 and {MAX_FOREIGN_DECIMAL_DIGITS}")
        self._whole_digits = MAX_FOREIGN_DECIMAL_DIGITS
        if digits is not None:
            if places is None or places > digits:
                raise ValueError("digits needs places, which must be between 0 and digits")
            self._whole_digits = digits - places
        self._digits = digits
        self._places = places
        self._min = None if min is None else decimal.Decimal(str(min))
        self._max = None if max is None else decimal.Decimal(str(max))
        self._exact_context = decimal.Context(
            self._whole_digits + MAX_FOREIGN_DECIMAL_DIGITS, traps=[decimal.Inexact]
        )

    def json_schema(self) -> dict[str, Any]:
        """Return the JSON Schema of a number or a numeric string, with the declared limits."""
        limits: dict[str, Any] = {"digits": self._digits, "places": self._places}
        limits["minimum"] = None if self._min is None else f"{self._min:f}"
        limits["maximum"] = None if self._max is None else f"{self._max:f}"
        return {
            "type": ["number", "string"],
            "pattern": f"^{_DECIMAL_TEXT_PATTERN.pattern}$",
            "x-decimal": {name: limit for name, limit in limits.items() if limit is not None},
        }

    def to_wire(self, value: decimal.Decimal) -> str:
        """Format a decimal as a fixed-point string."""
        return f"{value:f}"

    def from_wire(self, value: Any) -> decimal.Decimal:
        """Read a number exactly; raise if it has more digits or places than the field allows."""
        number = self._parse(value)
        if number and number.adjusted() >= self._whole_digits:
            raise self.refusal(f"Has more than {self._whole_digits} digits before the point.")
        number = self._with_declared_places(number)
        if self._min is not None and number < self._min:
            raise self.refusal(f"Is less than {self._min:f}.")
        if self._max is not None and number > self._max:
            raise self.refusal(f"Is greater than {self._max:f}.")
        return number if number else number.copy_abs()  # read -0 as 0

    def _parse(self, value: object) -> decimal.Decimal:
        if isinstance(value, InexactlyParsedFloat):
            number = value.written
        elif type(value) is int:
            number = decimal.Decimal(value)
        elif isinstance(value, str) and _DECIMAL_TEXT_PATTERN.fullmatch(value):
            number = decimal.Decimal(value, _NON_RAISING_DECIMAL_CONTEXT)
        else:
            raise self.refusal()
        if not number.is_finite():
            raise self.refusal()
        return number

    def _with_declared_places(self, number: decimal.Decimal) -> decimal.Decimal:
        """Return an equal number that has the field's places, and no positive exponent."""
        places = self._places
        if places is None:
            written_places = -int(number.as_tuple().exponent)
            places = min(max(written_places, 0), MAX_FOREIGN_DECIMAL_DIGITS)
        try:
            return number.quantize(decimal.Decimal(f"1E-{places}"), context=self._exact_context)
        except decimal.Inexact:
            raise self.refusal(
                f"Has more than {places} decimal places, and is never rounded."
            ) from None


class ForeignUuid(Uuid):
    """A field for a `UUID` in either case: with hyphens, in braces, as a URN, or as 32 digits."""

    def json_schema(self) -> dict[str, Any]:
        """Return the JSON Schema of a UUID string."""
        return {"type": "string", "format": "uuid"}

    def from_wire(self, value: Any) -> UUID:
        """Parse a UUID from one of its usual spellings."""
        if not isinstance(value, str):
            raise self.refusal()
        value = value.removeprefix("urn:uuid:")
        if _UUID_DIGITS_PATTERN.fullmatch(value):
            return UUID(value)
        is_in_braces = value.startswith("{") and value.endswith("}")
        return super().from_wire(value[1:-1] if is_in_braces else value)


class ForeignLiteral(Field[Any]):
    """A field for one of a fixed set of strings, integers or booleans.

    Raises:
        TypeError: A value has another type.
    """

    def __init__(self, values: Iterable[object], **options: Any) -> None:
        super().__init__(**options)
        self._values = list(values)
        for value in self._values:
            if type(value) not in _JSON_TYPE_BY_CHOICE_TYPE:
                raise TypeError(f"the value {value!r} is not a string, an integer or a boolean")
        self._value_types = set(map(type, self._values))
        shown = [dumps(value, ensure_ascii=False) for value in self._values]
        ellipsis = ", …" if len(shown) > _MAX_CHOICES_IN_ERROR else ""
        self.invalid = f"Not one of {', '.join(shown[:_MAX_CHOICES_IN_ERROR])}{ellipsis}."

    def json_schema(self) -> dict[str, Any]:
        """Return the JSON Schema of the listed values."""
        types = sorted({_JSON_TYPE_BY_CHOICE_TYPE[type(value)] for value in self._values})
        return {"type": types[0] if len(types) == 1 else types, "enum": self._values}

    def to_wire(self, value: Any) -> Any:
        """Return a value unchanged."""
        return value

    def from_wire(self, value: Any) -> Any:
        """Check that a received value is listed, and return it. `true` is not 1."""
        value = self._to_listed_type(value)
        if not any(type(value) is type(each) and value == each for each in self._values):
            raise self.refusal()
        return value

    def _to_listed_type(self, value: Any) -> Any:
        if str not in self._value_types:
            value = _to_int_if_quoted(value)
        return to_int_if_whole(value)


class ForeignEnum(ForeignLiteral):
    """A field for an `enum.Enum` whose values are strings or integers.

    The class looks the value up, so combined flags and a `_missing_` method work.
    """

    def __init__(self, members: type[enum.Enum], **options: Any) -> None:
        super().__init__((member.value for member in members), **options)
        self._enum_class = members

    def json_schema(self) -> dict[str, Any]:
        """Return the JSON Schema of the members' values. Flags combine, and so are not listed."""
        if issubclass(self._enum_class, enum.Flag):
            return {"type": "integer"}
        return super().json_schema()

    def to_wire(self, value: enum.Enum) -> Any:
        """Return the value of a member."""
        return value.value

    def from_wire(self, value: Any) -> enum.Enum:
        """Return the member that has a received value; raise if there is none."""
        value = self._to_listed_type(value)
        if type(value) not in self._value_types:
            raise self.refusal()
        try:
            return self._enum_class(value)
        except ValueError as error:
            raise self.refusal() from error
