"""Builds the JSON converter for each Python type that a value object may contain."""

import enum
import math
import re
from collections.abc import Callable
from dataclasses import fields, is_dataclass
from datetime import date, datetime
from decimal import Decimal, InvalidOperation
from typing import Any, Literal, get_args, get_origin
from uuid import UUID

from domain.introspection.annotations import (
    ParsedAnnotation,
    parse_annotation,
    parse_field_annotations,
    qualified_class_name,
    signature,
)
from persistence.columns.decimals import DecimalLimits
from persistence.columns.json_forms import (
    DataclassJsonConverter,
    DictJsonConverter,
    JsonConverter,
    OptionalJsonConverter,
    PlainJsonConverter,
    ScalarJsonConverter,
    SequenceJsonConverter,
    SetJsonConverter,
    StoredTypeMismatch,
    require_stored_json_type,
)

_INTEGER_TEXT_PATTERN = re.compile(r"0|-?[1-9][0-9]*")
_ISO_DATE_STRING_LENGTH = len("2026-01-31")
_SUPPORTED_TYPES_DESCRIPTION = (
    "str, int, bool, float, Decimal, UUID, date, datetime, an Enum or a Literal of texts, X | None,"
    " tuple[X, ...], list[X], set[X], frozenset[X], dict[str, X], or a dataclass of them"
)


def json_converter_for_type(annotation: Any) -> JsonConverter:
    """Return the JSON converter for a type. Raise `TypeError` if it cannot be stored exactly."""
    return _build_json_converter(parse_annotation(annotation), enclosing=())


def _build_json_converter(kind: ParsedAnnotation, enclosing: tuple[type, ...]) -> JsonConverter:
    """Build the JSON converter for a type that is nested inside the dataclasses `enclosing`."""
    form = _scalar_json_converter(kind) or _composite_json_converter(kind.type, enclosing)
    if form is None:
        raise TypeError(
            f"{kind.type!r} cannot be stored exactly in a ValueObject: use"
            f" {_SUPPORTED_TYPES_DESCRIPTION}"
        )
    return OptionalJsonConverter(form) if kind.is_optional else form


def _scalar_json_converter(kind: ParsedAnnotation) -> JsonConverter | None:
    if kind.type is Decimal and {"digits", "places"} <= kind.meta.keys():
        return _fixed_precision_decimal_converter(kind.meta["digits"], kind.meta["places"])
    if get_origin(kind.type) is Literal:
        return _literal_json_converter(get_args(kind.type))
    if isinstance(kind.type, type) and issubclass(kind.type, enum.Enum):
        return _enum_json_converter(kind.type)
    return _JSON_CONVERTER_BY_SCALAR_TYPE.get(kind.type) if isinstance(kind.type, type) else None


def _composite_json_converter(
    python_type: Any, enclosing: tuple[type, ...]
) -> JsonConverter | None:
    if isinstance(python_type, type) and is_dataclass(python_type):
        return _dataclass_json_converter(python_type, enclosing)
    origin = get_origin(python_type)
    arguments = get_args(python_type)
    if not arguments:
        return None
    if origin is list or (origin is tuple and arguments[1:] == (...,)):
        return SequenceJsonConverter(
            origin, _build_json_converter(parse_annotation(arguments[0]), enclosing)
        )
    if origin in (set, frozenset):
        return SetJsonConverter(
            origin, _build_json_converter(parse_annotation(arguments[0]), enclosing)
        )
    if origin is dict and parse_annotation(arguments[0]).type is str:
        return DictJsonConverter(_build_json_converter(parse_annotation(arguments[-1]), enclosing))
    return None


def _dataclass_json_converter(
    dataclass_type: type[Any], enclosing: tuple[type, ...]
) -> JsonConverter:
    name = qualified_class_name(dataclass_type)
    if dataclass_type in enclosing:
        raise TypeError(f"{name} contains itself: store the inner values as a flat tuple")
    field_kinds = parse_field_annotations(dataclass_type)
    parts = {}
    for field in fields(dataclass_type):
        if not field.init:
            continue
        try:
            parts[field.name] = _build_json_converter(
                field_kinds[field.name], (*enclosing, dataclass_type)
            )
        except (TypeError, ValueError) as error:
            raise TypeError(f"{name}.{field.name}: {error}") from error
    try:
        signature(dataclass_type).bind(**parts)
    except TypeError as error:
        raise TypeError(
            f"{name} cannot be loaded from its fields ({error}): its constructor must take exactly"
            " them, so give each InitVar a default"
        ) from error
    return DataclassJsonConverter(dataclass_type, parts)


def _enum_json_converter(members: type[enum.Enum]) -> JsonConverter | None:
    if not all(isinstance(member.value, str) for member in members):
        return None
    return ScalarJsonConverter(members, lambda member: member.value, members)


def _literal_json_converter(allowed: tuple[Any, ...]) -> JsonConverter | None:
    if not all(type(text) is str for text in allowed):
        return None

    def check(text: Any) -> Any:
        if text not in allowed:
            raise ValueError(f"{text!r} is not one of {', '.join(map(repr, allowed))}")
        return text

    return ScalarJsonConverter(str, check, check)


def _fixed_precision_decimal_converter(digits: int, places: int) -> JsonConverter:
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


class _FloatJsonConverter(JsonConverter):
    """A JSON converter for finite floats. It also accepts an int that a float holds exactly."""

    def write(self, value: Any) -> float:
        if type(value) not in (float, int):
            raise TypeError(f"a {type(value).__name__} stands where a float should")
        number = float(value)
        if not math.isfinite(number) or number != value:
            raise ValueError("a number is not finite, or a float cannot hold it exactly")
        return number

    def read(self, stored: Any) -> float:
        if type(stored) is not int:
            require_stored_json_type(stored, float, float)
        return self.write(stored)


_JSON_CONVERTER_BY_SCALAR_TYPE: dict[type, JsonConverter] = {
    str: PlainJsonConverter(str, str, _str_from_json),
    int: PlainJsonConverter(int, int, _int_from_json),
    bool: PlainJsonConverter(bool, bool, _bool_from_json),
    float: _FloatJsonConverter(),
    Decimal: ScalarJsonConverter(Decimal, str, _decimal_from_json),
    UUID: _json_string_converter(UUID, str, UUID),
    date: _json_string_converter(date, date.isoformat, date.fromisoformat),
    datetime: _json_string_converter(datetime, datetime.isoformat, _datetime_from_json),
}
