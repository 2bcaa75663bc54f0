"""Jinja filters that turn JSON Schemas into the field tables of the HTML message catalogue."""

from collections.abc import Iterator

from schemas.fields.numbers import INT64_LIMIT
from worker.tooling.contract.differences import JsonObject, reference_name

_GENERIC_HEADER_DESCRIPTIONS = {
    "type": "The public name of the message.",
    "aggregate-type": "The name of the kind of aggregate.",
    "aggregate-id": "The id of the aggregate, as text. It is unique within its `aggregate-type`.",
}
_LABEL_BY_JSON_SCHEMA_FORMAT = {
    "uuid": "UUID",
    "date-time": "date-time (RFC 3339)",
    "date": "date (ISO 8601)",
    "duration": "duration (ISO 8601, without years or months)",
}
_UNIT_BY_SCHEMA_LIMIT_SUFFIX = {"Length": "characters", "Items": "items", "Properties": "names"}


def for_any_message(schema: JsonObject) -> JsonObject:
    """Copy a JSON Schema, making the fields that differ between messages accept any string."""
    properties = dict(schema["properties"])
    for name, description in _GENERIC_HEADER_DESCRIPTIONS.items():
        if name in properties:
            properties[name] = {"type": "string", "description": description}
    return {**schema, "properties": properties}


def field_rows(schema: JsonObject, prefix: str = "") -> Iterator[tuple[str, JsonObject, bool]]:
    """Yield `(path, schema, is_required)` for each field of a JSON Schema, nested ones too."""
    for name, field in schema.get("properties", {}).items():
        path = f"{prefix}{name}"
        yield path, field, name in schema.get("required", ())
        inner = field
        while "items" in inner or isinstance(inner.get("additionalProperties"), dict):
            if "items" in inner:
                path += "[]"
                inner = inner["items"]
            else:
                path += "{}"
                inner = inner["additionalProperties"]
        yield from field_rows(inner, f"{path}.")


def type_label(schema: JsonObject) -> str:
    """Return a readable label for the type of a JSON Schema, such as `list: UUID`."""
    referenced = reference_name(schema)
    if referenced:
        return f"object ({referenced})"
    if "items" in schema:
        collection = "set" if schema.get("uniqueItems") else "list"
        return f"{collection}: {type_label(schema['items'])}"
    if isinstance(schema.get("additionalProperties"), dict):
        return f"names and {type_label(schema['additionalProperties'])}"
    if schema.keys() & {"x-places", "x-decimal"}:
        return (
            "decimal, as a number or text" if "number" in types_of(schema) else "decimal, as text"
        )
    if "const" in schema:
        return f"always {schema['const']}"
    names = ["text" if name == "string" else name for name in types_of(schema) if name != "null"]
    format_name = schema.get("format") or schema.get("x-format", "")
    return _LABEL_BY_JSON_SCHEMA_FORMAT.get(format_name, " or ".join(names) or "anything")


def limit_labels(schema: JsonObject) -> Iterator[str]:
    """Yield labels for a JSON Schema's limits and default, such as `at most 80 characters`."""
    if "enum" in schema:
        yield "one of " + ", ".join(str(value) for value in schema["enum"] if value is not None)
    if "x-places" in schema:
        yield f"{schema['x-minimum']} to {schema['x-maximum']}, {schema['x-places']} places"
    yield from _foreign_decimal_labels(schema.get("x-decimal", {}))
    yield from _number_range_labels(schema)
    for suffix, unit in _UNIT_BY_SCHEMA_LIMIT_SUFFIX.items():
        if f"min{suffix}" in schema or f"max{suffix}" in schema:
            yield f"{_format_range(schema.get(f'min{suffix}'), schema.get(f'max{suffix}'))} {unit}"
    if "default" in schema:
        yield f"else {schema['default']}"
    if "items" in schema:
        yield from (f"each {label}" for label in limit_labels(schema["items"]))


def types_of(schema: JsonObject) -> list[str]:
    """Return the `type` of a JSON Schema as a list, which is empty if there is none."""
    types = schema.get("type", [])
    return types if isinstance(types, list) else [types]


def _foreign_decimal_labels(limits: JsonObject) -> Iterator[str]:
    if limits.keys() & {"minimum", "maximum"}:
        yield _format_range(limits.get("minimum"), limits.get("maximum"))
    for unit in ("digits", "places"):
        if unit in limits:
            yield f"{limits[unit]} {unit}"


def _number_range_labels(schema: JsonObject) -> Iterator[str]:
    """Yield a label such as `1 to 9` for a numeric JSON Schema, omitting the bounds of int64."""
    if "number" in types_of(schema):
        if schema.keys() & {"minimum", "maximum"}:
            yield _format_range(schema.get("minimum"), schema.get("maximum"))
        return
    lowest = -INT64_LIMIT
    highest = INT64_LIMIT - 1
    minimum = schema.get("minimum", lowest)
    maximum = schema.get("maximum", highest)
    if (minimum, maximum) != (lowest, highest):
        yield _format_range(
            minimum if minimum > lowest else None, maximum if maximum < highest else None
        )


def _format_range(minimum: float | None, maximum: float | None) -> str:
    if maximum is None:
        return f"{minimum} or more"
    if minimum is None:
        return f"at most {maximum}"
    return f"{minimum} to {maximum}"
