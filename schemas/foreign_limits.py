"""Refuses limits of Pydantic, annotated-types and msgspec in incoming fields: nobody enforces them.

Those libraries are recognized by their names, and never imported.
"""

from __future__ import annotations  # for `fields.Field[Any]` in marshmallow 3

import dataclasses
from numbers import Number
from typing import Annotated, Any, get_args

from marshmallow import Schema, fields, validate

from domain.introspection.annotations import (
    annotation_extras,
    field_type_or_any,
    parse_annotation,
    qualified_class_name,
)
from schemas.checks import walk_schema_fields
from schemas.errors import CatalogueError
from schemas.fields import Nested
from schemas.fields.fast_schema import descriptor_of_items

_LIBRARIES = frozenset({"annotated_types", "msgspec", "pydantic"})
# The attributes in which these libraries keep a limit, with the arguments of `Meta` for the same.
_OUR_NAMES_BY_LIMIT: dict[str, tuple[str, ...]] = {
    "gt": ("min",),
    "ge": ("min",),
    "lt": ("max",),
    "le": ("max",),
    "min_length": ("min_length", "min_items"),
    "max_length": ("max_length", "max_items"),
    "max_digits": ("digits",),
    "decimal_places": ("places",),
    "multiple_of": (),
    "pattern": (),
    "uuid_version": (),
    "func": (),  # of a validator
}
# The limits of `Meta` include their value.
_BEYOND_LIMIT = {"gt": "<the first value above {}>", "lt": "<the last value below {}>"}
# These classes are limits by themselves.
_LIMIT_CLASS_NAMES = ("EmailStr", "FutureDate", "FutureDatetime", "PastDate", "PastDatetime")
# Every decimal has these, so they do not show that somebody has thought of its limits.
_FORM_OF_DECIMALS = frozenset({"digits", "places"})


def check_foreign_limits(schema: Schema, cls: type[Any], enclosing: tuple[type, ...] = ()) -> None:
    """Check that each limit of another library in a dataclass has one of ours beside it.

    Args:
        schema: The schema that reads the dataclass.
        cls: A command, a subscribed event, or a part of one.
        enclosing: The dataclasses that contain this one.

    Raises:
        CatalogueError: A field would accept the values that its type forbids.
    """
    if cls in enclosing:
        return
    if "__pydantic_validator__" in vars(cls):
        # A dataclass of Pydantic enforces its own limits, but not those of its parts.
        for field in walk_schema_fields(schema):
            if isinstance(field, Nested):
                check_foreign_limits(field.schema, field.schema.part, (*enclosing, cls))
        return
    by_attribute = {
        field.attribute or name: field
        for name, field in schema.load_fields.items()
        if not _is_validated_by_method(schema, name)
    }
    for attribute in dataclasses.fields(cls):
        if attribute.name not in by_attribute:
            continue
        hint = field_type_or_any(cls, attribute.name)
        if type(attribute.default).__name__ == "FieldInfo":  # as in `n: int = Field(gt=0)`
            hint = Annotated[hint, attribute.default]
        place = f"{qualified_class_name(cls)}.{attribute.name}"
        _check_field(by_attribute[attribute.name], hint, place, (*enclosing, cls))


def _is_validated_by_method(schema: Schema, name: str) -> bool:
    for _, _, options in schema._hooks["validates"]:
        # marshmallow 3 takes one name.
        if name in options.get("field_names", [options.get("field_name")]):
            return True
    return False


def _check_field(field: Any, hint: Any, place: str, enclosing: tuple[type, ...]) -> None:
    if _is_read_by_project(field):
        return
    if not field.validators:
        for extra in annotation_extras(hint):
            for name, value in _limits_of(extra).items():
                if not _has_counterpart(name, getattr(field, "limit_names", frozenset())):
                    raise CatalogueError(_describe(place, name, value))
    plain = parse_annotation(hint).type
    if isinstance(plain, type) and dataclasses.is_dataclass(plain) and hasattr(field, "schema"):
        check_foreign_limits(field.schema, plain, enclosing)
    for item_hint in get_args(plain):
        _check_field(descriptor_of_items(field) or field, item_hint, place, enclosing)


def _is_read_by_project(field: fields.Field[Any]) -> bool:
    """Tell whether the project's code converts the value, and so decides what is valid."""
    is_custom = _package_of(type(field)) not in ("marshmallow", "schemas")
    return is_custom or isinstance(field, fields.Function | fields.Method)


def _package_of(cls: type[Any]) -> str:
    return cls.__module__.partition(".")[0]


def _limits_of(extra: Any) -> dict[str, Any]:
    """Return the limits in one of the objects that `Annotated` adds to a type, by name."""
    if isinstance(extra, validate.Validator):
        return {"func": extra}
    cls = extra if isinstance(extra, type) else type(extra)
    if _LIBRARIES.isdisjoint(map(_package_of, cls.__mro__)) or "Serializer" in cls.__name__:
        return {}
    if cls.__name__ in _LIMIT_CLASS_NAMES:
        return {cls.__name__: None}
    limits = {name: getattr(extra, name, None) for name in _OUR_NAMES_BY_LIMIT}
    limits = {name: value for name, value in limits.items() if value is not None}
    if limits.get("min_length") == 0:
        del limits["min_length"]
    if cls.__name__ == "FieldInfo":
        for inner in getattr(extra, "metadata", ()):
            limits |= _limits_of(inner)
    return limits


def _has_counterpart(name: str, our_limits: frozenset[str]) -> bool:
    """Tell whether a limit of ours has the same purpose. Any will do if `Meta` has no such one."""
    if our_names := _OUR_NAMES_BY_LIMIT.get(name):
        return not our_limits.isdisjoint(our_names)
    return bool(our_limits - _FORM_OF_DECIMALS)


def _describe(place: str, name: str, value: Any) -> str:
    written = name if value is None else f"{name}={value!r}"
    if name == "func":
        written = f"the validator {getattr(value, '__name__', type(value).__name__)}"
    problem = f"{place} has a limit of another library, which is not enforced: {written}."
    our_names = _OUR_NAMES_BY_LIMIT.get(name)
    if not our_names or not isinstance(value, Number):
        return (
            f"{problem} `Meta` has no such limit: check the value in `__post_init__`, and remove"
            " the limit from the type."
        )
    shown = _BEYOND_LIMIT.get(name, "{}").format(value)
    metas = " or ".join(f"`Meta({each}={shown})`" for each in our_names)
    return (
        f"{problem} Add {metas} from `domain` to its `Annotated`. If you have written a schema that"
        " declares the field, set the limit there instead."
    )
