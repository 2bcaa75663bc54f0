"""Checks that a schema matches the class of its message, and that its fields lose no value."""

from __future__ import annotations  # for `fields.Field[Any]` in marshmallow 3

import dataclasses
from collections.abc import Iterable, Iterator
from datetime import datetime
from decimal import Decimal
from typing import Any

from marshmallow import Schema, fields, missing

from domain.introspection.annotations import dataclass_field_has_default, qualified_class_name
from schemas import fields as wire_fields
from schemas.base import CommandSchema, EventSchema
from schemas.errors import CatalogueError
from schemas.fields.fast_schema import FastSchema

_COMPUTED_FIELD_TYPES = (fields.Constant, fields.Function, fields.Method)  # they read no attribute
# Subclasses are not checked: a project's own field may convert values on purpose.
_FIELD_TYPES_THAT_MAY_ROUND = (fields.Integer, fields.Float, fields.Decimal, fields.Date)


def check_schema_matches_message_class(schema: CommandSchema | EventSchema) -> None:
    """Check that a message schema matches its dataclass, and that its fields produce valid JSON.

    The fields of a schema with hooks or an upcaster are not compared with the class, because these
    may rename, add or remove fields.

    Raises:
        CatalogueError: The schema has a mistake.
    """
    direction = "load" if isinstance(schema, CommandSchema) else "dump"
    has_hooks = schema._hooks[f"pre_{direction}"] or schema._hooks[f"post_{direction}"]
    if not (has_hooks or getattr(schema, "upcast", None)):
        _check_fields_match_class(schema, schema.message)
    for field in walk_schema_fields(schema):
        replacement = _replacement_for_non_json_field(field)
        if replacement:
            raise CatalogueError(
                f"field {field.name!r} of {qualified_class_name(type(schema))} is marshmallow's"
                f" {type(field).__name__}, whose values JSON cannot take: use {replacement}"
            )
        if isinstance(field, wire_fields.Nested):
            _check_fields_match_class(field.schema, field.schema.part)


def _check_fields_match_class(schema: FastSchema, message: type[Any]) -> None:
    """Check that a schema requires each field without a default, and has no unknown field."""
    is_event = isinstance(schema, EventSchema)
    unmatched = {field.attribute or name: field for name, field in schema.fields.items()}
    for field in dataclasses.fields(message):
        schema_field = unmatched.pop(field.name, None)
        if is_event or dataclass_field_has_default(field) or not field.init:
            continue
        if schema_field is None or not (
            schema_field.required or schema_field.load_default is not missing
        ):
            raise CatalogueError(
                f"{qualified_class_name(type(schema))} must have a field {field.name!r} that is"
                f" required, as {qualified_class_name(message)} has no default"
            )
    for name, schema_field in unmatched.items():
        # The class has no such field, but an event may publish a property.
        is_property = is_event and hasattr(message, name)
        if not is_property and not isinstance(schema_field, _COMPUTED_FIELD_TYPES):
            raise CatalogueError(
                f"{qualified_class_name(type(schema))} has a field {name!r}, which"
                f" {qualified_class_name(message)} does not have"
            )


def check_hooks_lose_no_field(schema: EventSchema) -> None:
    """Check that an event's schema, and each one in it, declares all fields if it has a hook.

    Raises:
        CatalogueError: A field would be missing from the event.
    """
    _check_declares_all(schema, schema.message, dataclasses.fields(schema.message))
    for field in walk_schema_fields(schema):
        if isinstance(field, wire_fields.Nested):
            part = field.schema.part
            # Without a hook, a part's fields with `init=False` are not published either.
            attributes = [each for each in dataclasses.fields(part) if each.init]
            _check_declares_all(field.schema, part, attributes)


def _check_declares_all(
    schema: Schema, cls: type[Any], attributes: Iterable[dataclasses.Field[Any]]
) -> None:
    declared = set(schema.declared_fields)
    for field in schema.declared_fields.values():
        declared.add((field.attribute or "").partition(".")[0])
    lacking = [each.name for each in attributes if each.name not in declared]
    if lacking and any(schema._hooks.values()):
        raise CatalogueError(
            f"{qualified_class_name(type(schema))} has a hook, so none of its fields is derived"
            f" from {cls.__qualname__}, and the event would lack these: {', '.join(lacking)}."
            " Declare each in the schema. To leave one out, or if the hook adds it, declare it as"
            " `marshmallow.fields.Raw(load_only=True)`."
        )


def _replacement_for_non_json_field(field: fields.Field[Any]) -> str | None:
    if isinstance(field, fields.Decimal) and not field.as_string:
        return "schemas.fields.Decimal, which is text"
    if isinstance(field, fields.Float) and field.allow_nan:
        return "schemas.fields.Decimal, or leave allow_nan out"
    if isinstance(field, fields.Enum) and field.by_value:
        values = [member.value for member in field.enum]
        if not all(isinstance(value, str | int | float | None) for value in values):
            return "schemas.fields.Enum, and text as values"
    return None


def walk_schema_fields(
    schema: Schema, seen: frozenset[type] = frozenset()
) -> Iterator[fields.Field[Any]]:
    """Yield all fields of a schema, including the items of containers and nested schemas.

    Args:
        schema: The schema, which may contain itself.
        seen: The classes of the enclosing schemas, which are not entered again.
    """
    if type(schema) in seen:
        return
    pending = list(schema.fields.values())
    for field in pending:  # the loop appends to this list
        yield field
        if isinstance(field, wire_fields.Nested | fields.Nested):
            yield from walk_schema_fields(field.schema, seen | {type(schema)})
        elif isinstance(field, wire_fields.List | wire_fields.Mapping | fields.List):
            pending.append(field.inner)
        elif isinstance(field, fields.Dict):
            pending += filter(None, (field.key_field, field.value_field))
        elif isinstance(field, fields.Tuple):
            pending += field.tuple_fields


def make_field_refuse_rounding(field: fields.Field[Any]) -> None:
    """Patch a marshmallow field to raise `ValueError` instead of rounding a value that it dumps.

    Its `Integer` writes 7.5 as 7, its `Decimal` rounds to its places, and its `Date` drops a time.
    """
    if type(field) not in _FIELD_TYPES_THAT_MAY_ROUND or "_serialize" in vars(field):
        return
    serialize = field._serialize

    def serialize_exactly(value: Any, attr: str | None, obj: Any, **options: Any) -> Any:
        written = serialize(value, attr, obj, **options)
        if _lost_precision_in_serializing(value, written):
            raise ValueError(
                f"{field.name} cannot be written: marshmallow's {type(field).__name__} would round"
                f" the {type(value).__name__}"
            )
        return written

    vars(field)["_serialize"] = serialize_exactly


def _lost_precision_in_serializing(value: object, written: object) -> bool:
    if type(value) in (int, float, Decimal):
        return Decimal(str(value)) != Decimal(str(written))
    return isinstance(value, datetime)
