"""Gives the schema fields that hold text ids the length limits of an id, for the catalogue."""

from collections.abc import Collection
from copy import copy

from domain.ids import MAX_TEXT_ID_LENGTH
from schemas.base import CommandSchema, SchemaClass
from schemas.fields import Text
from schemas.fields.parts import make_schema_class


def limit_length_of_text_keys(schema: SchemaClass, keys: Collection[str]) -> SchemaClass:
    """Return a command's schema with the keys limited to the length of a text id.

    Stricter limits of the project stay. The schema of an event is returned unchanged.
    """
    if not issubclass(schema, CommandSchema):
        return schema
    limited = {
        name: _with_length_of_text_id(field)
        for name, field in schema._declared_fields.items()
        if isinstance(field, Text) and (field.attribute or name) in keys
    }
    return make_schema_class(schema, schema, **limited) if limited else schema


def _with_length_of_text_id(field: Text) -> Text:
    limited = copy(field)
    limited._min_length = max(field._min_length, 1)
    limited._max_length = min(field._max_length or MAX_TEXT_ID_LENGTH, MAX_TEXT_ID_LENGTH)
    return limited
