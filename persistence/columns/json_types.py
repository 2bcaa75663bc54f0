"""The Python types that a value object may contain, and the JSON form of each."""

import enum
import inspect
import math
import re
from collections.abc import Callable
from dataclasses import fields, is_dataclass
from datetime import date, datetime
from decimal import Decimal, InvalidOperation
from typing import Any, Literal, get_args, get_origin
from uuid import UUID

from domain.attributes import (
    ParsedAnnotation,
    parse_annotation,
    parse_field_annotations,
    qualified_name,
)
from persistence.columns.decimals import ExactDecimal
from persistence.columns.json_forms import (
    DataclassForm,
    DictForm,
    Form,
    OptionalForm,
    ScalarForm,
    SequenceForm,
    SetForm,
    StoredTypeMismatch,
    require_stored_type,
)

_INTEGER_TEXT = re.compile(r"0|-?[1-9][0-9]*")
_DATE_LENGTH = len("2026-01-31")
_SUPPORTED = (
    "str, int, bool, float, Decimal, UUID, date, datetime, an Enum or a Literal of texts, X | None,"
    " tuple[X, ...], list[X], set[X], frozenset[X], dict[str, X], or a dataclass of them"
)


def form_of(annotation: Any) -> Form:
    """Return the form of a type. Raise `TypeError` if its values cannot be stored exactly."""
    return _form(parse_annotation(annotation), enclosing=())


def _form(kind: ParsedAnnotation, enclosing: tuple[type, ...]) -> Form:
    """Return the form of a type that is used inside the dataclasses `enclosing`."""
    form = _scalar_form(kind) or _composite_form(kind.type, enclosing)
    if form is None:
        raise TypeError(
            f"{kind.type!r} cannot be stored exactly in a ValueObject: use {_SUPPORTED}"
        )
    return OptionalForm(form) if kind.is_optional else form


def _scalar_form(kind: ParsedAnnotation) -> Form | None:
    if kind.type is Decimal and {"digits", "places"} <= kind.meta.keys():
        return _limited_decimal_form(ExactDecimal(kind.meta["digits"], kind.meta["places"]))
    if get_origin(kind.type) is Literal:
        return _literal_form(get_args(kind.type))
    if isinstance(kind.type, type) and issubclass(kind.type, enum.Enum):
        return _enum_form(kind.type)
    return _PLAIN_FORMS.get(kind.type) if isinstance(kind.type, type) else None


def _composite_form(python_type: Any, enclosing: tuple[type, ...]) -> Form | None:
    if isinstance(python_type, type) and is_dataclass(python_type):
        return _dataclass_form(python_type, enclosing)
    origin = get_origin(python_type)
    arguments = get_args(python_type)
    if not arguments:
        return None
    if origin is list or (origin is tuple and arguments[1:] == (...,)):
        return SequenceForm(origin, _form(parse_annotation(arguments[0]), enclosing))
    if origin in (set, frozenset):
        return SetForm(origin, _form(parse_annotation(arguments[0]), enclosing))
    if origin is dict and parse_annotation(arguments[0]).type is str:
        return DictForm(_form(parse_annotation(arguments[-1]), enclosing))
    return None


def _dataclass_form(dataclass_type: type[Any], enclosing: tuple[type, ...]) -> Form:
    name = qualified_name(dataclass_type)
    if dataclass_type in enclosing:
        raise TypeError(f"{name} contains itself: store the inner values as a flat tuple")
    field_kinds = parse_field_annotations(dataclass_type)
    parts = {}
    for field in fields(dataclass_type):
        if not field.init:
            continue
        try:
            parts[field.name] = _form(field_kinds[field.name], (*enclosing, dataclass_type))
        except (TypeError, ValueError) as error:
            raise TypeError(f"{name}.{field.name}: {error}") from error
    try:
        inspect.signature(dataclass_type).bind(**parts)
    except TypeError as error:
        raise TypeError(
            f"{name} cannot be loaded from its fields ({error}): its constructor must take exactly"
            " them, so give each InitVar a default"
        ) from error
    return DataclassForm(dataclass_type, parts)


def _enum_form(members: type[enum.Enum]) -> Form | None:
    if not all(isinstance(member.value, str) for member in members):
        return None
    return ScalarForm(members, lambda member: member.value, members)


def _literal_form(allowed: tuple[Any, ...]) -> Form | None:
    if not all(type(text) is str for text in allowed):
        return None

    def check(text: Any) -> Any:
        if text not in allowed:
            raise ValueError(f"{text!r} is not one of {', '.join(map(repr, allowed))}")
        return text

    return ScalarForm(str, check, check)


def _limited_decimal_form(limits: ExactDecimal) -> Form:
    def write(number: Decimal) -> str:
        return str(limits.fitting(number))

    def read(stored: Any) -> Decimal:
        number = _read_decimal(stored)
        try:
            limits.fitting(number)
        except ValueError:
            raise StoredTypeMismatch(f"the stored number does not fit {limits!r}") from None
        return number

    return ScalarForm(Decimal, write, read)


# A part may have had another type when it was stored. It is read if the conversion is exact.


def _read_text(stored: Any) -> str:
    if type(stored) is not int:
        require_stored_type(stored, str, str)
    return str(stored)


def _read_integer(stored: Any) -> int:
    if not (type(stored) is str and _INTEGER_TEXT.fullmatch(stored)):
        require_stored_type(stored, int, int)
    return int(stored)


def _read_boolean(stored: Any) -> bool:
    require_stored_type(stored, bool, bool)
    return bool(stored)


def _read_decimal(stored: Any) -> Decimal:
    if type(stored) is not int:
        require_stored_type(stored, str, Decimal)
    try:
        return Decimal(stored)
    except InvalidOperation:
        raise StoredTypeMismatch("the stored text is not a number") from None


def _read_datetime(text: str) -> datetime:
    if len(text) <= _DATE_LENGTH:  # Python would add midnight.
        raise StoredTypeMismatch("no time is stored, but the class declares datetime")
    return datetime.fromisoformat(text)


def _text_form(
    python_type: type, to_text: Callable[[Any], str], from_text: Callable[[str], Any]
) -> Form:
    def read(stored: Any) -> Any:
        require_stored_type(stored, str, python_type)
        return from_text(stored)

    return ScalarForm(python_type, to_text, read)


class _FloatForm(Form):
    """A finite float. As in annotations, an int is accepted too, if a float holds it exactly."""

    def write(self, value: Any) -> float:
        if type(value) not in (float, int):
            raise TypeError(f"a {type(value).__name__} stands where a float should")
        number = float(value)
        if not math.isfinite(number) or number != value:
            raise ValueError("a number is not finite, or a float cannot hold it exactly")
        return number

    def read(self, stored: Any) -> float:
        if type(stored) is not int:
            require_stored_type(stored, float, float)
        return self.write(stored)


_PLAIN_FORMS: dict[type, Form] = {
    str: ScalarForm(str, str, _read_text),
    int: ScalarForm(int, int, _read_integer),
    bool: ScalarForm(bool, bool, _read_boolean),
    float: _FloatForm(),
    Decimal: ScalarForm(Decimal, str, _read_decimal),
    UUID: _text_form(UUID, str, UUID),
    date: _text_form(date, date.isoformat, date.fromisoformat),
    datetime: _text_form(datetime, datetime.isoformat, _read_datetime),
}
