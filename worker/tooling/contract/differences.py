"""Compares two versions of a JSON Schema: where the new one accepts fewer values, or more."""

from collections.abc import Iterator
from math import inf
from typing import Any, NamedTuple

from schemas.fields import Date, Timestamp
from schemas.fields.text import STORABLE_TEXT_PATTERN

JsonObject = dict[str, Any]  # a JSON object, such as a schema or a document

_ALL_JSON_TYPES = frozenset({"null", "boolean", "integer", "number", "string", "array", "object"})

# The last words of the rule ids for an aspect, when the schema accepts fewer values and when it
# accepts more. All other aspects are "narrowed" and "widened".
_CHANGE_VERBS_BY_SCHEMA_CONSTRAINT = {
    "null": ("refused", "added"),
    "value": ("removed", "added"),
    "repeats": ("refused", "allowed"),
    "fields": ("closed", "opened"),
}
# The aspect of each limit, and its value if it is not set. That is `inf` for the upper limits.
_KIND_AND_DEFAULT_BY_LIMIT_KEYWORD = {
    "maxLength": ("length", inf),
    "minLength": ("length", 0),
    "maximum": ("range", inf),
    "exclusiveMaximum": ("range", inf),
    "minimum": ("range", -inf),
    "exclusiveMinimum": ("range", -inf),
    "maxItems": ("count", inf),
    "minItems": ("count", 0),
    "maxProperties": ("count", inf),
    "minProperties": ("count", 0),
}
# These patterns refuse only values that every release has refused. Each is compared as the pattern
# that the first release published in its place (None: it had none), so that it is not a change.
_EQUIVALENT_LEGACY_REGEX_PATTERNS = {
    **dict.fromkeys((STORABLE_TEXT_PATTERN, r"^[^\x00]*$"), r"^[^\u0000]*$"),
    **{field().json_schema()["pattern"]: None for field in (Date, Timestamp)},
}
# The keywords that hold a schema of contents, each with its segment in the path of a field.
_PATH_SEGMENT_BY_KEYWORD = {"items": "[]", "additionalProperties": "*", "propertyNames": ""}


class SchemaDefinitions(NamedTuple):
    """The named schemas that a `$ref` can refer to, in the old and in the new document."""

    old: JsonObject
    new: JsonObject


class JsonSchemaDifference(NamedTuple):
    """One difference between two JSON Schemas.

    Attributes:
        kind: The id of a rule without `command-` or `event-`, such as `length-narrowed`.
        path: The path of the field in the message, such as `lines.[].price`.
        detail: The old and the new value, if they help.
    """

    kind: str
    path: str
    detail: str = ""


class _SchemaConstraintChange(NamedTuple):
    """The change of one aspect of a schema, such as its type. Both flags may be set."""

    aspect: str
    accepts_fewer: bool
    accepts_more: bool
    detail: str = ""


def schema_differences(
    old: JsonObject,
    new: JsonObject,
    definitions: SchemaDefinitions,
    path: str = "",
    seen: frozenset[Any] = frozenset(),
) -> Iterator[JsonSchemaDifference]:
    """Yield the differences between two versions of a JSON Schema, at any depth.

    Args:
        old: The released schema.
        new: The current schema.
        definitions: The targets of references.
        path: The path of the field that the schemas describe. Empty for a whole message.
        seen: The pairs of references that are being compared further up.
    """
    references = (reference_name(old), reference_name(new))
    if all(references):
        if references in seen:  # a recursive schema
            return
        seen |= {references}
    old = _resolve_schema(old, definitions.old)
    new = _resolve_schema(new, definitions.new)

    for aspect, accepts_fewer, accepts_more, detail in _compare_schema_constraints(old, new):
        narrowed, widened = _CHANGE_VERBS_BY_SCHEMA_CONSTRAINT.get(aspect, ("narrowed", "widened"))
        if accepts_fewer:
            yield JsonSchemaDifference(f"{aspect}-{narrowed}", path, detail)
        if accepts_more:
            yield JsonSchemaDifference(f"{aspect}-{widened}", path, detail)
    if any(old.get(keyword) != new.get(keyword) for keyword in ("anyOf", "oneOf", "allOf", "not")):
        yield JsonSchemaDifference("unclear", path)
    if old.get("default") != new.get("default"):
        detail = f"{old.get('default')!r} is now {new.get('default')!r}"
        yield JsonSchemaDifference("default-changed", path, detail)
    yield from _compare_field_presence(old, new, path)
    for segment, old_inner, new_inner in _common_subschemas(old, new):
        inner_path = _join_field_path(path, segment)
        yield from schema_differences(old_inner, new_inner, definitions, inner_path, seen)


def reference_name(schema: JsonObject) -> str:
    """Return the last segment of a schema's `$ref`, also inside `anyOf`; "" if it has none."""
    for candidate in (schema, *schema.get("anyOf", ())):
        if "$ref" in candidate:
            return str(candidate["$ref"]).rpartition("/")[2]
    return ""


def _resolve_schema(schema: JsonObject, definitions: JsonObject) -> JsonObject:
    """Follow a schema's `$ref`, and turn an `anyOf` with null into a nullable type."""
    if "$ref" in schema:
        return _resolve_schema(definitions[reference_name(schema)], definitions)
    alternatives = schema.get("anyOf", ())
    non_null = [alternative for alternative in alternatives if alternative != {"type": "null"}]
    if len(non_null) == 1 and len(alternatives) == 2:
        resolved = _resolve_schema(non_null[0], definitions)
        return {**resolved, "type": sorted(_accepted_json_types(resolved) | {"null"})}
    return schema


def _common_subschemas(
    old: JsonObject, new: JsonObject
) -> Iterator[tuple[str, JsonObject, JsonObject]]:
    """Yield the path segment and both schemas of each field or item that both versions have."""
    new_properties = new.get("properties", {})
    for name, old_property in old.get("properties", {}).items():
        if name in new_properties:
            yield name, old_property, new_properties[name]
    for keyword, segment in _PATH_SEGMENT_BY_KEYWORD.items():
        if isinstance(old.get(keyword), dict) and isinstance(new.get(keyword), dict):
            yield segment, old[keyword], new[keyword]


def _compare_field_presence(
    old: JsonObject, new: JsonObject, path: str
) -> Iterator[JsonSchemaDifference]:
    """Yield the fields that were removed, were added, or became required or optional."""
    old_names = old.get("properties", {}).keys()
    new_names = new.get("properties", {}).keys()
    old_required = set(old.get("required", ()))
    new_required = set(new.get("required", ()))
    names_by_kind = {
        "field-removed": old_names - new_names,
        "field-added": new_names - old_names - new_required,
        "required-field-added": (new_names - old_names) & new_required,
        "field-required": old_names & new_names & (new_required - old_required),
        "field-uncertain": old_names & new_names & (old_required - new_required),
    }
    for kind, names in names_by_kind.items():
        for name in sorted(names):
            yield JsonSchemaDifference(kind, _join_field_path(path, name))


def _compare_schema_constraints(
    old: JsonObject, new: JsonObject
) -> Iterator[_SchemaConstraintChange]:
    """Compare the constraints that two schemas put on a value itself, not on its contents."""
    yield from _compare_types(old, new)
    yield from _compare_schema_limits(old, new)
    yield from _compare_patterns_and_formats(old, new)
    yield _compare_allowed_values(old, new)

    was_unique = bool(old.get("uniqueItems"))
    is_unique = bool(new.get("uniqueItems"))
    yield _SchemaConstraintChange("repeats", is_unique > was_unique, is_unique < was_unique)

    old_openness = _openness_to_unknown_fields(old)
    new_openness = _openness_to_unknown_fields(new)
    yield _SchemaConstraintChange(
        "fields", new_openness < old_openness, new_openness > old_openness
    )


def _compare_types(old: JsonObject, new: JsonObject) -> Iterator[_SchemaConstraintChange]:
    old_types = _accepted_json_types(old)
    new_types = _accepted_json_types(new)
    removed = old_types - new_types
    added = new_types - old_types
    detail = f"{_format_json_types(old_types)} is now {_format_json_types(new_types)}"
    yield _SchemaConstraintChange("type", bool(removed - {"null"}), bool(added - {"null"}), detail)
    yield _SchemaConstraintChange("null", "null" in removed, "null" in added)


def _compare_schema_limits(old: JsonObject, new: JsonObject) -> Iterator[_SchemaConstraintChange]:
    for keyword, (aspect, default) in _KIND_AND_DEFAULT_BY_LIMIT_KEYWORD.items():
        is_lowered = new.get(keyword, default) < old.get(keyword, default)
        is_raised = new.get(keyword, default) > old.get(keyword, default)
        detail = _format_schema_keyword_change(keyword, old.get(keyword), new.get(keyword))
        if default == inf:  # an upper limit
            yield _SchemaConstraintChange(aspect, is_lowered, is_raised, detail)
        else:
            yield _SchemaConstraintChange(aspect, is_raised, is_lowered, detail)


def _compare_patterns_and_formats(
    old: JsonObject, new: JsonObject
) -> Iterator[_SchemaConstraintChange]:
    """Yield how `pattern`, `format` and `multipleOf` differ between two JSON Schemas.

    It cannot be decided here whether one pattern or format includes another, so a replacement
    counts as both narrower and wider. For `multipleOf`, it can.
    """
    for keyword in ("pattern", "format", "multipleOf"):
        old_value = _normalized_constraint_value(old, keyword)
        new_value = _normalized_constraint_value(new, keyword)
        accepts_fewer = old_value != new_value and new_value is not None
        accepts_more = old_value != new_value and old_value is not None
        if accepts_fewer and accepts_more and keyword == "multipleOf":
            accepts_fewer = old_value % new_value != 0
            accepts_more = new_value % old_value != 0
        detail = _format_schema_keyword_change(keyword, old_value, new_value)
        yield _SchemaConstraintChange("form", accepts_fewer, accepts_more, detail)


def _normalized_constraint_value(schema: JsonObject, keyword: str) -> Any:
    """Return the value of a JSON Schema keyword, with equivalent regex patterns mapped to one."""
    # A pattern or a format that validators would misread is published as `x-pattern` or `x-format`.
    value = schema.get(keyword, schema.get(f"x-{keyword}"))
    return _EQUIVALENT_LEGACY_REGEX_PATTERNS.get(value, value)


def _compare_allowed_values(old: JsonObject, new: JsonObject) -> _SchemaConstraintChange:
    """Return how the values that `enum` or `const` allow differ between two JSON Schemas."""
    old_values = [old["const"]] if "const" in old else old.get("enum")
    new_values = [new["const"]] if "const" in new else new.get("enum")
    if old_values is None or new_values is None:
        return _SchemaConstraintChange("value", new_values is not None, old_values is not None)
    removed = [value for value in old_values if value is not None and value not in new_values]
    added = [value for value in new_values if value is not None and value not in old_values]
    details = [f"{value!r} is gone" for value in removed] + [f"{value!r} is new" for value in added]
    return _SchemaConstraintChange("value", bool(removed), bool(added), ", ".join(details))


def _openness_to_unknown_fields(schema: JsonObject) -> int:
    """Rank `additionalProperties`: 0 if forbidden, 1 if restricted by a schema, 2 if allowed."""
    additional = schema.get("additionalProperties", True)
    if isinstance(additional, dict):
        return 1
    return 2 if additional else 0


def _accepted_json_types(schema: JsonObject) -> frozenset[str]:
    """Return the JSON types that a schema accepts. `number` includes `integer`."""
    declared = schema.get("type", _ALL_JSON_TYPES)
    types = {declared} if isinstance(declared, str) else set(declared)
    if "number" in types:
        types.add("integer")
    return frozenset(types)


def _format_json_types(types: frozenset[str]) -> str:
    """Format a set of JSON types as text for a report, such as `integer or string`."""
    if types == _ALL_JSON_TYPES:
        return "anything"
    omitted = {"null", "integer"} if "number" in types else {"null"}
    return " or ".join(sorted(types - omitted)) or "null"


def _format_schema_keyword_change(keyword: str, old_value: Any, new_value: Any) -> str:
    old_text = "none" if old_value is None else old_value
    new_text = "none" if new_value is None else new_value
    return f"{keyword} {old_text} is now {new_text}"


def _join_field_path(path: str, segment: str) -> str:
    return ".".join(filter(None, (path, segment)))
