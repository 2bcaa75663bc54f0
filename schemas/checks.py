"""Checks at startup that a schema matches the class of its message."""

import dataclasses
from collections.abc import Iterator
from typing import Any

from marshmallow import Schema, fields, missing

from domain.attributes import has_default, name_of
from schemas import fields as ours
from schemas.base import CommandSchema, EventSchema
from schemas.errors import CatalogueError
from schemas.fields.fast_schema import FastSchema

_COMPUTED = (fields.Constant, fields.Function, fields.Method)  # need no attribute


def _check_message(schema: CommandSchema | EventSchema) -> None:
    """Raise `CatalogueError` where it does not fit its class; hooks and upcasters hide that."""
    way = "load" if isinstance(schema, CommandSchema) else "dump"
    has_hooks = schema._hooks[f"pre_{way}"] or schema._hooks[f"post_{way}"]
    if not (has_hooks or getattr(schema, "upcast", None)):
        _check_fields(schema, schema.message)
    for field in all_fields(schema):
        if better := _better_field(field):
            raise CatalogueError(
                f"field {field.name!r} of {name_of(type(schema))} is marshmallow's"
                f" {type(field).__name__}, whose values JSON cannot take: use {better}"
            )
        if isinstance(field, ours.Nested):
            _check_fields(field.schema, field.schema.part)


def _check_fields(schema: FastSchema, message: type[Any]) -> None:
    """Compare the fields. A sender must give those for which the class has no default."""
    is_event = isinstance(schema, EventSchema)
    described = {field.attribute or name: field for name, field in schema.fields.items()}
    for field in dataclasses.fields(message):
        by_schema = described.pop(field.name, None)
        if is_event or has_default(field) or not field.init:
            continue
        if by_schema is None or not (by_schema.required or by_schema.load_default is not missing):
            raise CatalogueError(
                f"{name_of(type(schema))} must have a field {field.name!r} that is required, as"
                f" {name_of(message)} has no default"
            )
    for name, by_schema in described.items():  # what the class does not have
        # An event may also publish a property.
        is_read = is_event and hasattr(message, name)
        if not is_read and not isinstance(by_schema, _COMPUTED):
            raise CatalogueError(
                f"{name_of(type(schema))} has a field {name!r}, which {name_of(message)} has not"
            )


def _better_field(field: fields.Field[Any]) -> str | None:
    """Return what to use instead of a field that makes of a value what JSON cannot take."""
    if isinstance(field, fields.Decimal) and not field.as_string:
        return "schemas.fields.Decimal, which is text"
    if isinstance(field, fields.Float) and field.allow_nan:
        return "schemas.fields.Decimal, or leave allow_nan out"
    if isinstance(field, fields.Enum) and field.by_value:
        values = [member.value for member in field.enum]
        if not all(isinstance(value, str | int | float | None) for value in values):
            return "schemas.fields.Enum, and text as values"
    return None


def all_fields(schema: Schema, seen: frozenset[type] = frozenset()) -> Iterator[fields.Field[Any]]:
    """Yield the fields, and those inside them; a schema may contain itself."""
    if type(schema) in seen:
        return
    waiting = list(schema.fields.values())
    for field in waiting:  # which gets longer meanwhile
        yield field
        if isinstance(field, ours.Nested | fields.Nested):
            yield from all_fields(field.schema, seen | {type(schema)})
        elif isinstance(field, ours.List | ours.Mapping | fields.List):
            waiting.append(field.inner)
        elif isinstance(field, fields.Dict):
            waiting += filter(None, (field.key_field, field.value_field))
        elif isinstance(field, fields.Tuple):
            waiting += field.tuple_fields
