"""Generates example values from JSON Schemas, for the catalogue."""

from typing import Any
from uuid import UUID, uuid5

from schemas.fields.containers import set_item_sort_key
from schemas.fields.text import STORABLE_TEXT_PATTERN

JsonObject = dict[str, Any]  # a JSON object, such as a schema or a body

_EXAMPLE_NUMBER = 7


def example_message_bodies(
    schema: JsonObject, definitions: dict[str, JsonObject]
) -> list[JsonObject]:
    """Return example message bodies: one with all fields, and one with only the required ones.

    The list is empty if a field has no example, as a project's custom field may.

    Args:
        schema: The JSON Schema of the body.
        definitions: The schemas that a `$ref` can refer to, by name.
    """
    try:
        full = _example_value_for_json_schema(schema, definitions, include_optional=True)
        minimal = _example_value_for_json_schema(schema, definitions, include_optional=False)
    except LookupError:
        return []
    return [full] if full == minimal else [full, minimal]


def _example_value_for_json_schema(  # noqa: PLR0911 - one return for each kind of schema
    schema: JsonObject, definitions: dict[str, JsonObject], include_optional: bool
) -> Any:
    """Return a value that is valid for a JSON Schema, or raise `LookupError` if none is known."""

    def example_of(inner_schema: JsonObject) -> Any:
        return _example_value_for_json_schema(inner_schema, definitions, include_optional)

    if "examples" in schema or "enum" in schema:
        return (schema.get("examples") or schema["enum"])[0]
    if "anyOf" in schema:
        return example_of(schema["anyOf"][0])
    if "$ref" in schema:
        # The schema is recursive: with its optional fields, the example would be infinite.
        name = schema["$ref"].rpartition("/")[2]
        return _example_value_for_json_schema(
            definitions[name], definitions, include_optional=False
        )
    if "properties" in schema:
        names = schema["properties"] if include_optional else schema.get("required", ())
        return {name: example_of(schema["properties"][name]) for name in names}
    if "items" in schema:
        item = example_of(schema["items"])
        count = max(1, schema.get("minItems", 0))
        if count > 1 and schema.get("uniqueItems"):
            return _distinct_examples(schema["items"], item, count)
        return [item] * count
    if "additionalProperties" in schema:
        value = example_of(schema["additionalProperties"])
        count = max(1, schema.get("minProperties", 0))
        return {f"name {number}": value for number in range(1, count + 1)}
    return _scalar_example(schema)


def _scalar_example(schema: JsonObject) -> Any:
    """Return an example boolean, number or string for a JSON Schema that gives no example."""
    types = schema.get("type", "anything")
    json_type = types if isinstance(types, str) else types[0]
    if json_type == "boolean":
        return True
    if json_type in ("integer", "number"):
        number = min(_EXAMPLE_NUMBER, schema.get("maximum", _EXAMPLE_NUMBER))
        return max(schema.get("minimum", _EXAMPLE_NUMBER), number)
    if json_type == "string" and not schema.keys() & {"format", "pattern"}:
        return "hello"[: schema.get("maxLength")].ljust(schema.get("minLength", 0), "!")
    raise LookupError(f"no example of {schema}")


def _distinct_examples(schema: JsonObject, example: Any, count: int) -> list[Any]:
    """Return `count` distinct example values for a JSON Schema, or raise `LookupError`."""
    values: list[Any] = []
    if "enum" in schema:
        values = schema["enum"]
    elif schema.get("format") == "uuid":
        values = [str(uuid5(UUID(example), str(number))) for number in range(count)]
    elif type(example) in (int, float):
        nearby = [example + step for step in (*range(count), *range(-1, -count, -1))]
        values = [n for n in nearby if schema.get("minimum", n) <= n <= schema.get("maximum", n)]
    elif (
        isinstance(example, str)
        and schema.get("pattern", STORABLE_TEXT_PATTERN) == STORABLE_TEXT_PATTERN
    ):
        suffixes = [str(number) for number in range(count)]
        values = [
            example[: -len(suffix)] + suffix for suffix in suffixes if len(suffix) <= len(example)
        ]
    if len(values) < count:
        raise LookupError(f"no {count} examples of {schema}")
    return sorted(values[:count], key=set_item_sort_key)
