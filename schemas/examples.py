"""Generates example values from JSON Schemas, for the catalogue."""

from typing import Any
from uuid import UUID, uuid5

from schemas.fields.containers import sort_key
from schemas.fields.text import STORABLE

Json = dict[str, Any]  # an object, such as a schema or a body


def _example(schema: Json, parts: dict[str, Json], whole: bool) -> Any:  # noqa: PLR0911
    """Return a value that is as the schema says; `whole`: with what may be left out."""
    if "examples" in schema or "enum" in schema:
        return (schema.get("examples") or schema["enum"])[0]
    if "anyOf" in schema:
        return _example(schema["anyOf"][0], parts, whole)
    if "$ref" in schema:  # with what may be left out, it would never end
        return _example(parts[schema["$ref"].rpartition("/")[2]], parts, whole=False)
    if "properties" in schema:
        names = schema["properties"] if whole else schema.get("required", ())
        return {name: _example(schema["properties"][name], parts, whole) for name in names}
    if "items" in schema:
        item, count = _example(schema["items"], parts, whole), max(1, schema.get("minItems", 0))
        if count > 1 and schema.get("uniqueItems"):
            return _distinct_examples(schema["items"], item, count)
        return [item] * count
    if "additionalProperties" in schema:
        value = _example(schema["additionalProperties"], parts, whole)
        count = max(1, schema.get("minProperties", 0))
        return {f"name {number}": value for number in range(1, count + 1)}
    types = schema.get("type", "anything")  # of a field of marshmallow's own, which has no example
    type_ = types if isinstance(types, str) else types[0]
    if type_ == "boolean":
        return True
    if type_ in ("integer", "number"):
        return max(schema.get("minimum", 7), min(7, schema.get("maximum", 7)))
    if type_ == "string" and not schema.keys() & {"format", "pattern"}:
        return "hello"[: schema.get("maxLength")].ljust(schema.get("minLength", 0), "!")
    raise LookupError(f"no example of {schema}")


def _distinct_examples(schema: Json, example: Any, count: int) -> list[Any]:
    """Return `count` different values of a schema; raise `LookupError` if none are known."""
    values: list[Any] = []
    if "enum" in schema:
        values = schema["enum"]
    elif schema.get("format") == "uuid":
        values = [str(uuid5(UUID(example), str(number))) for number in range(count)]
    elif type(example) in (int, float):
        nearby = [example + step for step in (*range(count), *range(-1, -count, -1))]
        values = [n for n in nearby if schema.get("minimum", n) <= n <= schema.get("maximum", n)]
    elif isinstance(example, str) and schema.get("pattern", STORABLE) == STORABLE:
        numbers = [str(number) for number in range(count)]
        values = [example[: -len(n)] + n for n in numbers if len(n) <= len(example)]
    if len(values) < count:
        raise LookupError(f"no {count} examples of {schema}")
    return sorted(values[:count], key=sort_key)
