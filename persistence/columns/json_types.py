"""Builds the JSON converter for each Python type that a value object may contain."""

import enum
from dataclasses import fields, is_dataclass
from decimal import Decimal
from typing import Any, Literal, get_args, get_origin

from domain.introspection.annotations import (
    ParsedAnnotation,
    parse_annotation,
    parse_field_annotations,
    qualified_class_name,
    signature,
)
from domain.json_values import JsonValue
from persistence.columns.json_forms import (
    DataclassJsonConverter,
    DictJsonConverter,
    JsonConverter,
    JsonValueConverter,
    OptionalJsonConverter,
    ScalarJsonConverter,
    SequenceJsonConverter,
    SetJsonConverter,
)
from persistence.columns.scalar_types import SCALAR_TYPES, fixed_precision_decimal_converter

_SUPPORTED_TYPES_DESCRIPTION = (
    f"{', '.join(scalar.__name__ for scalar in SCALAR_TYPES)}, an Enum or a Literal of texts,"
    " JsonValue, X | None, tuple[X, ...], list[X], set[X], frozenset[X], dict[str, X], or a"
    " dataclass of them"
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
    if kind.type is JsonValue:
        return JsonValueConverter()
    if kind.type is Decimal and {"digits", "places"} <= kind.meta.keys():
        return fixed_precision_decimal_converter(kind.meta["digits"], kind.meta["places"])
    if get_origin(kind.type) is Literal:
        return _literal_json_converter(get_args(kind.type))
    if isinstance(kind.type, type) and issubclass(kind.type, enum.Enum):
        return _enum_json_converter(kind.type)
    if isinstance(kind.type, type) and kind.type in SCALAR_TYPES:
        return SCALAR_TYPES[kind.type].json
    return None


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
