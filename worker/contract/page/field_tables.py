"""Template filters that describe the fields of a JSON Schema in the tables of the page."""

from collections.abc import Iterator

from schemas.fields.numbers import INT64
from worker.contract.differences import Json, reference


def general(schema: Json) -> Json:
    """Return what is said of all messages, where it is said of one: it names no type."""
    texts = {"type": "The public name.", "aggregate-type": "What such an aggregate is called."}
    named = {name: {"type": "string", "description": text} for name, text in texts.items()}
    fields = schema["properties"].items()
    return {**schema, "properties": {name: named.get(name, field) for name, field in fields}}


def rows(schema: Json, path: str = "") -> Iterator[tuple[str, Json, bool]]:
    """Give each field with its path, such as `lines[].price`, and whether it is required."""
    for name, field in schema.get("properties", {}).items():
        yield f"{path}{name}", field, name in schema.get("required", ())
        inner, below = field, f"{path}{name}."
        while "items" in inner or isinstance(inner.get("additionalProperties"), dict):
            below = f"{below[:-1]}{'[]' if 'items' in inner else '{}'}."
            inner = inner["items"] if "items" in inner else inner["additionalProperties"]
        yield from rows(inner, below)


def kind(schema: Json) -> str:
    if part := reference(schema):
        return f"object ({part})"
    if "items" in schema:
        return f"{'set' if schema.get('uniqueItems') else 'list'}: {kind(schema['items'])}"
    if isinstance(schema.get("additionalProperties"), dict):
        return f"names and {kind(schema['additionalProperties'])}"
    if "x-places" in schema:
        return "decimal, as text"
    if "const" in schema:
        return f"always {schema['const']}"
    types = ["text" if one == "string" else one for one in types_of(schema) if one != "null"]
    formats = {"uuid": "UUID", "date-time": "date-time (RFC 3339)", "date": "date (ISO 8601)"}
    return formats.get(schema.get("format", ""), " or ".join(types) or "anything")


def limits(schema: Json) -> Iterator[str]:
    if "enum" in schema:
        yield "one of " + ", ".join(str(value) for value in schema["enum"] if value is not None)
    if "x-places" in schema:
        yield f"{schema['x-minimum']} to {schema['x-maximum']}, {schema['x-places']} places"
    least, most = schema.get("minimum", -INT64), schema.get("maximum", INT64 - 1)
    if "number" in types_of(schema):
        if schema.keys() & {"minimum", "maximum"}:
            yield _between(schema.get("minimum"), schema.get("maximum"))
    elif (least, most) != (-INT64, INT64 - 1):
        yield _between(least if least > -INT64 else None, most if most < INT64 - 1 else None)
    for of, unit in (("Length", "characters"), ("Items", "items"), ("Properties", "names")):
        if f"min{of}" in schema or f"max{of}" in schema:
            yield f"{_between(schema.get(f'min{of}'), schema.get(f'max{of}'))} {unit}"
    if "default" in schema:
        yield f"else {schema['default']}"
    if "items" in schema:
        yield from (f"each {limit}" for limit in limits(schema["items"]))


def _between(least: float | None, most: float | None) -> str:
    if most is None:
        return f"{least} or more"
    return f"at most {most}" if least is None else f"{least} to {most}"


def types_of(schema: Json) -> list[str]:
    types = schema.get("type", [])
    return types if isinstance(types, list) else [types]
