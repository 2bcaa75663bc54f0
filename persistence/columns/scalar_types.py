"""The scalar types that a field of a DTO may have, and the column type and JSON form of each."""

import math
import re
from collections.abc import Callable
from datetime import date, datetime, timedelta
from decimal import Decimal, InvalidOperation
from enum import Enum
from typing import Any, NamedTuple
from uuid import UUID

import sqlalchemy as sa

from domain.durations import format_iso_duration, parse_iso_duration
from domain.type_names import with_article
from persistence.columns.decimals import DecimalLimits, ExactDecimal
from persistence.columns.durations import Duration
from persistence.columns.json_forms import (
    JsonConverter,
    PlainJsonConverter,
    ScalarJsonConverter,
    StoredTypeMismatch,
    require_stored_json_type,
)
from persistence.columns.scalars import FiniteFloat, Timestamp

_INTEGER_TEXT_PATTERN = re.compile(r"0|-?[1-9][0-9]*")
_ISO_DATE_STRING_LENGTH = len("2026-01-31")


class StoredForms(NamedTuple):
    """How a scalar is stored: in a column of its own, and in the JSON of a value object."""

    column: type[sa.types.TypeEngine[Any]]
    json: JsonConverter


def fixed_precision_decimal_converter(digits: int, places: int) -> JsonConverter:
    declared = f"Meta(digits={digits}, places={places})"
    if not 0 <= places <= digits:
        raise TypeError(f"{declared}: places must be between 0 and digits")
    limits = DecimalLimits(digits, places)

    def write(number: Decimal) -> str:
        exact = limits.fit(number)
        if exact is None:
            raise ValueError(f"a number does not fit {declared}: round it before it is stored")
        return str(exact)

    def read(stored: Any) -> Decimal:
        number = _decimal_from_json(stored)
        if limits.fit(number) is None:
            raise StoredTypeMismatch(f"the stored number does not fit {declared}")
        return number

    return ScalarJsonConverter(Decimal, write, read)


# A part may have had another type when it was stored. It is read if the conversion is exact.


def _str_from_json(stored: Any) -> str:
    if type(stored) is not int:
        require_stored_json_type(stored, str, str)
    return str(stored)


def _int_from_json(stored: Any) -> int:
    if not (type(stored) is str and _INTEGER_TEXT_PATTERN.fullmatch(stored)):
        require_stored_json_type(stored, int, int)
    return int(stored)


def _bool_from_json(stored: Any) -> bool:
    require_stored_json_type(stored, bool, bool)
    return bool(stored)


def _decimal_from_json(stored: Any) -> Decimal:
    if type(stored) is not int:
        require_stored_json_type(stored, str, Decimal)
    try:
        return Decimal(stored)
    except InvalidOperation:
        raise StoredTypeMismatch("the stored text is not a number") from None


def _datetime_from_json(text: str) -> datetime:
    if len(text) <= _ISO_DATE_STRING_LENGTH:  # Python would add midnight.
        raise StoredTypeMismatch("no time is stored, but the class declares datetime")
    return datetime.fromisoformat(text)


def _json_string_converter(
    python_type: type, to_text: Callable[[Any], str], from_text: Callable[[str], Any]
) -> JsonConverter:
    def read(stored: Any) -> Any:
        require_stored_json_type(stored, str, python_type)
        return from_text(stored)

    return ScalarJsonConverter(python_type, to_text, read)


class _IntJsonConverter(PlainJsonConverter):
    """A JSON converter for integers. It also accepts an `IntEnum`, which equals its number."""

    def write(self, value: Any) -> Any:
        if type(value) is int:
            return value
        is_member = isinstance(value, Enum) and isinstance(value, int)
        return super().write(int(value) if is_member else value)


class _FloatJsonConverter(JsonConverter):
    """A JSON converter for finite floats. It also accepts an int that a float holds exactly."""

    def write(self, value: Any) -> float:
        if type(value) not in (float, int):
            raise TypeError(f"{with_article(type(value))} stands where a float should")
        number = float(value)
        if not math.isfinite(number) or number != value:
            raise ValueError("a number is not finite, or a float cannot hold it exactly")
        return number

    def read(self, stored: Any) -> float:
        if type(stored) is not int:
            require_stored_json_type(stored, float, float)
        return self.write(stored)


SCALAR_TYPES: dict[type, StoredForms] = {
    str: StoredForms(sa.Text, PlainJsonConverter(str, str, _str_from_json)),
    int: StoredForms(sa.BigInteger, _IntJsonConverter(int, int, _int_from_json)),
    bool: StoredForms(sa.Boolean, PlainJsonConverter(bool, bool, _bool_from_json)),
    float: StoredForms(FiniteFloat, _FloatJsonConverter()),
    Decimal: StoredForms(ExactDecimal, ScalarJsonConverter(Decimal, str, _decimal_from_json)),
    UUID: StoredForms(sa.Uuid, _json_string_converter(UUID, str, UUID)),
    date: StoredForms(sa.Date, _json_string_converter(date, date.isoformat, date.fromisoformat)),
    datetime: StoredForms(
        Timestamp, _json_string_converter(datetime, datetime.isoformat, _datetime_from_json)
    ),
    timedelta: StoredForms(
        Duration, _json_string_converter(timedelta, format_iso_duration, parse_iso_duration)
    ),
}
