"""Builds an HTML form's fields from a command's JSON Schema, and a body from the filled form."""

import json
from typing import Any

from worker.operations.drafts import parse_json_or_keep_text
from worker.runtime.showing import pretty_json
from worker.tooling.contract.page import types_of

JsonSchema = dict[str, Any]

# Keeps the command's properties apart from the form's own fields, `type` and `check`.
FORM_FIELD_PREFIX = "field."


def form_fields_for_schema(schema: JsonSchema, id_name: str = "command_id") -> list[dict[str, Any]]:
    """Return the template data of an HTML form field for each property of a command's schema.

    The command id, whose property is named `id_name`, gets no field, because it is generated.
    """
    required_names = schema.get("required", [])
    return [
        _describe_form_field(name, property_schema, is_required=name in required_names)
        for name, property_schema in schema.get("properties", {}).items()
        if name != id_name
    ]


def _describe_form_field(name: str, schema: JsonSchema, *, is_required: bool) -> dict[str, Any]:
    """Return the template data of the HTML form field for one JSON Schema property."""
    types = _non_null_json_schema_types(schema)
    choices = _enum_choices_as_text(schema)
    if choices:
        kind = "choice"
    elif types and types <= {"string", "integer", "number"}:
        kind = "text"
    else:
        kind = "json"
    example = next(iter(schema.get("examples", ())), "")
    return {
        "name": name,
        "is_required": is_required,
        "kind": kind,
        "about": schema.get("description", ""),
        "example": example if isinstance(example, str) else pretty_json(example),
        "choices": choices,
    }


def _enum_choices_as_text(schema: JsonSchema) -> list[str]:
    """Return the values of an enum or a boolean, as JSON text unless the type is a string."""
    types = _non_null_json_schema_types(schema)
    if types == {"boolean"}:
        return ["true", "false"]
    values = [value for value in schema.get("enum", ()) if value is not None]
    if types == {"string"}:
        return values
    return [json.dumps(value) for value in values]


def command_body_from_form(schema: JsonSchema, form: dict[str, str]) -> dict[str, Any]:
    """Build a command's body from a submitted form.

    Empty fields are left out. A field is parsed as JSON unless its schema asks for a string.
    """
    body: dict[str, Any] = {}
    for name, property_schema in schema.get("properties", {}).items():
        text = form.get(FORM_FIELD_PREFIX + name)
        if not text:
            continue
        is_string = _non_null_json_schema_types(property_schema) == {"string"}
        body[name] = text if is_string else parse_json_or_keep_text(text)
    return body


def _non_null_json_schema_types(schema: JsonSchema) -> set[str]:
    """Return the JSON types that a schema allows, except `null`."""
    return set(types_of(schema)) - {"null"}
