"""What two JSON Schemas of one thing do not share: where the newer takes less, and where more."""

from collections.abc import Iterator
from math import inf
from typing import Any

from schemas.fields import Date, Timestamp
from schemas.fields.text import STORABLE

Json = dict[str, Any]  # an object, such as a schema or a document
Parts = tuple[Json, Json]  # what a `$ref` of the older and of the newer schema can name

_ALL = frozenset({"null", "boolean", "integer", "number", "string", "array", "object"})

# The name of a rule without its side, the path of the field inside the message, and the detail.
Difference = tuple[str, str, str]


def differences(
    old: Json, new: Json, parts: Parts, field: str = "", seen: frozenset[Any] = frozenset()
) -> Iterator[Difference]:
    pair = reference(old), reference(new)
    if all(pair):
        if pair in seen:  # a part that contains itself
            return
        seen |= {pair}
    old, new = map(_plain, (old, new), parts)
    for aspect, less, more, detail in _aspects(old, new):
        when_less, when_more = _LESS_AND_MORE.get(aspect, ("narrowed", "widened"))
        if less:
            yield f"{aspect}-{when_less}", field, detail
        if more:
            yield f"{aspect}-{when_more}", field, detail
    if any(old.get(word) != new.get(word) for word in ("anyOf", "oneOf", "allOf", "not")):
        yield "unclear", field, ""
    if old.get("default") != new.get("default"):
        yield "default-changed", field, f"{old.get('default')!r} is now {new.get('default')!r}"
    yield from _fields(old, new, field)
    before, now = (schema.get("properties", {}) for schema in (old, new))
    inside = [(name, before[name], now[name]) for name in before if name in now]
    for word, name in (("items", "[]"), ("additionalProperties", "*"), ("propertyNames", "")):
        if isinstance(old.get(word), dict) and isinstance(new.get(word), dict):
            inside.append((name, old[word], new[word]))
    for name, was, is_now in inside:
        yield from differences(was, is_now, parts, _joined(field, name), seen)


def reference(schema: Json) -> str:
    """Return the name of the part that stands for the schema, null aside; "" where none does."""
    references = (one["$ref"] for one in (schema, *schema.get("anyOf", ())) if "$ref" in one)
    return next(references, "").rpartition("/")[2]


def _plain(schema: Json, parts: Json) -> Json:
    """Return the schema without a reference, and null as a type and not as an alternative."""
    if "$ref" in schema:
        return _plain(parts[reference(schema)], parts)
    others = [one for one in schema.get("anyOf", ()) if one != {"type": "null"}]
    if len(others) == 1 and len(schema["anyOf"]) == 2:
        only = _plain(others[0], parts)
        return {**only, "type": sorted(_types(only) | {"null"})}
    return schema


def _fields(old: Json, new: Json, field: str) -> Iterator[Difference]:
    """Yield which fields are gone, new, or required in one of the two schemas alone."""
    before, now = (schema.get("properties", {}).keys() for schema in (old, new))
    must_before, must_now = (set(schema.get("required", ())) for schema in (old, new))
    for kind, names in (
        ("field-removed", before - now),
        ("field-added", now - before - must_now),
        ("required-field-added", (now - before) & must_now),
        ("field-required", before & now & (must_now - must_before)),
        ("field-uncertain", before & now & (must_before - must_now)),
    ):
        yield from ((kind, _joined(field, name), "") for name in sorted(names))


_LESS_AND_MORE = {
    "null": ("refused", "added"),
    "value": ("removed", "added"),
    "repeats": ("refused", "allowed"),
    "fields": ("closed", "opened"),
}
# The aspect of each limit, and what holds where it is not set: an upper one is infinite then.
_LIMITS = {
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
# Patterns that refuse only what every release has refused, and how the first release wrote them.
_AS_FIRST = {
    **dict.fromkeys((STORABLE, r"^[^\x00]*$"), r"^[^\u0000]*$"),
    **{field().json_schema()["pattern"]: None for field in (Date, Timestamp)},
}


def _aspects(old: Json, new: Json) -> Iterator[tuple[str, bool, bool, str]]:
    """Yield each aspect, whether the newer schema takes less there, or more, and the detail."""
    types, new_types = _types(old), _types(new)
    gone, come = types - new_types, new_types - types
    detail = f"{_listed(types)} is now {_listed(new_types)}"
    yield "type", bool(gone - {"null"}), bool(come - {"null"}), detail
    yield "null", "null" in gone, "null" in come, ""
    for word, (aspect, unset) in _LIMITS.items():
        before, now = old.get(word, unset), new.get(word, unset)
        less, more = now < before, now > before
        if unset != inf:  # a higher lower limit takes less
            less, more = more, less
        yield aspect, less, more, _changed(word, old.get(word), new.get(word))
    # Whether one pattern takes all that another one does cannot be told; of a step it can.
    for word in ("pattern", "format", "multipleOf"):
        # A pattern that only Python knows is an `x-pattern`.
        forms: list[Any] = [schema.get(word, schema.get(f"x-{word}")) for schema in (old, new)]
        before, now = (_AS_FIRST.get(form, form) for form in forms)
        less, more = before != now and now is not None, before != now and before is not None
        if less and more and word == "multipleOf":
            less, more = before % now != 0, now % before != 0
        yield "form", less, more, _changed(word, before, now)
    before, now = ([one["const"]] if "const" in one else one.get("enum") for one in (old, new))
    if before is None or now is None:  # a schema that lists no values takes all
        yield "value", now is not None, before is not None, ""
    else:
        lost = [f"{value!r} is gone" for value in before if value is not None and value not in now]
        added = [f"{value!r} is new" for value in now if value is not None and value not in before]
        yield "value", bool(lost), bool(added), ", ".join(lost + added)
    unique, was_unique = bool(new.get("uniqueItems")), bool(old.get("uniqueItems"))
    yield "repeats", unique > was_unique, unique < was_unique, ""
    # How open an object is: 0 closed, 1 to values of one kind, 2 to all.
    others = (schema.get("additionalProperties", True) for schema in (old, new))
    before, now = (1 if isinstance(more, dict) else 2 * bool(more) for more in others)
    yield "fields", now < before, now > before, ""


def _types(schema: Json) -> frozenset[str]:
    named = schema.get("type", _ALL)
    types = {named} if isinstance(named, str) else set(named)
    return frozenset(types | {"integer"} if "number" in types else types)


def _listed(types: frozenset[str]) -> str:
    hidden = {"null", "integer"} if "number" in types else {"null"}
    return "anything" if types == _ALL else " or ".join(sorted(types - hidden)) or "null"


def _changed(word: str, before: Any, now: Any) -> str:
    before, now = ("none" if value is None else value for value in (before, now))
    return f"{word} {before} is now {now}"


def _joined(field: str, name: str) -> str:
    return f"{field}.{name}" if field and name else field or name
