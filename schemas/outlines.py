"""Tells which keys in the JSON of a message are names of fields, and which are data."""

from typing import Any

from marshmallow import Schema, fields

from schemas import fields as wire_fields
from schemas.checks import walk_schema_fields
from schemas.fields.fast_schema import descriptor_of_items

# In free-form JSON, the keys are data at every depth.
_OUTLINE_OF_JSON_VALUE: dict[str, Any] = {}
_OUTLINE_OF_JSON_VALUE["additionalProperties"] = _OUTLINE_OF_JSON_VALUE


def outline_of_schema(schema: Schema, enclosing: frozenset[type] = frozenset()) -> dict[str, Any]:
    """Return a JSON Schema with only `properties` and `additionalProperties`.

    A list has the outline of its items. A schema that contains itself is not entered again.
    """
    if type(schema) in enclosing:
        return {}
    enclosing |= {type(schema)}
    properties = {
        field.data_key or name: _outline_of_field(field, enclosing)
        for name, field in schema.fields.items()
    }
    return {"properties": properties}


def _outline_of_field(field: object, enclosing: frozenset[type]) -> dict[str, Any]:
    if field is None:
        return {}
    if isinstance(field, wire_fields.JsonValue):
        return _OUTLINE_OF_JSON_VALUE
    if isinstance(field, wire_fields.Nested | fields.Nested):
        return outline_of_schema(field.schema, enclosing)
    items = _outline_of_field(descriptor_of_items(field), enclosing)
    is_mapping = isinstance(field, wire_fields.Mapping | fields.Dict)
    return {"additionalProperties": items} if is_mapping else items


def field_names_of_schema(schema: Schema) -> set[str]:
    """Return the JSON keys of all fields of a schema, at any depth."""
    return {field.data_key or field.name or "" for field in walk_schema_fields(schema)}
