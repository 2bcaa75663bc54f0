"""Finds the fields of a command that have a constant default, and those that its schema lacks.

A field is named by its path in the JSON body: `note`, `lines.[].gift` or `prices.*.net`.
"""

from __future__ import annotations  # for `fields.Field[Any]` in marshmallow 3

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import MISSING
from dataclasses import Field as DataclassField
from functools import cache
from typing import Any, NamedTuple, get_origin

from marshmallow import Schema, fields

from schemas.base import CommandSchema
from schemas.fields.containers import Mapping
from schemas.fields.fast_schema import descriptor_of_items
from schemas.fields.parts import Nested
from schemas.json_body import parse_json_body, to_compact_json

# Any other factory may read the clock or count its calls, so its result is no constant.
_CONSTANT_FACTORIES = (list, tuple, set, frozenset, dict)


class ConstantDefault(NamedTuple):
    """The default of an attribute, and the schema's field that writes the attribute."""

    field: fields.Field[Any]
    value: object

    def equals(self, written: object) -> bool:
        """Tell whether a parsed JSON value is this default."""
        with suppress(ValueError, TypeError):  # A default that cannot be written equals no value.
            default = self.field._serialize(self.value, self.field.name, None)
            return _as_parsed({"value": default}) == {"value": written}
        return False


class _JsonObject(NamedTuple):
    """A command's body or an object in it. `prefix` is the beginning of its members' paths."""

    prefix: str
    members: dict[str, Any]
    schema: Schema


@cache
def constant_defaults(schema: CommandSchema) -> dict[str, ConstantDefault]:
    """Return the constant defaults of a command's fields at any depth, by path."""
    return dict(_find_defaults(schema, schema.message, ""))


def content_without_defaults(schema: CommandSchema, command: object) -> dict[str, Any]:
    """Return a command's parsed JSON without its id, its timestamp and fields at their default."""
    content = _as_parsed(schema.write(command))
    for name in ("command_id", "timestamp"):
        content.pop(schema.wire_name(name), None)
    defaults = constant_defaults(schema)
    for prefix, members, _ in _walk_objects(schema, content):
        for key, value in list(members.items()):
            default = defaults.get(prefix + key)
            if default and default.equals(value):
                del members[key]
    return content


def paths_at_default(schema: CommandSchema, content: dict[str, Any]) -> list[str]:
    """Return the paths at which a command's parsed JSON has nothing but the constant default."""
    defaults = constant_defaults(schema)
    differing = set()
    for prefix, members, _ in _walk_objects(schema, content) if defaults else ():
        for key, value in members.items():
            default = defaults.get(prefix + key)
            if default and not default.equals(value):
                differing.add(prefix + key)
    return [path for path in defaults if path not in differing]


def remove_unknown_fields(schema: CommandSchema, content: dict[str, Any]) -> set[str]:
    """Remove the fields that a schema lacks from a command's parsed JSON; return their paths."""
    paths = set()
    for prefix, members, inner_schema in _walk_objects(schema, content):
        for key in members.keys() - _by_json_key(inner_schema.fields).keys():
            paths.add(prefix + key)
            del members[key]
    return paths


def has_all_fields(schema: CommandSchema, content: dict[str, Any]) -> bool:
    """Tell whether a command's parsed JSON has each field that the schema writes, at any depth."""
    return all(
        _by_json_key(inner_schema.dump_fields).keys() <= members.keys()
        for _, members, inner_schema in _walk_objects(schema, content)
    )


def _find_defaults(
    schema: Schema, dataclass: type[Any], prefix: str
) -> Iterator[tuple[str, ConstantDefault]]:
    for name, field in schema.fields.items():
        path = prefix + (field.data_key or name)
        attribute = dataclass.__dataclass_fields__.get(field.attribute or name)
        default = _constant_default_of(attribute) if attribute else MISSING
        if default is not MISSING:
            yield path, ConstantDefault(field, default)
        inner: Any = field
        while item_field := descriptor_of_items(inner):
            path += ".*" if isinstance(inner, Mapping | fields.Dict) else ".[]"
            inner = item_field
        if isinstance(inner, Nested):
            yield from _find_defaults(inner.schema, inner.schema.part, f"{path}.")


def _constant_default_of(attribute: DataclassField[Any]) -> object:
    """Return the default of a dataclass's field, or `MISSING` if it has none that is constant."""
    factory: Any = attribute.default_factory
    is_constant_factory = (get_origin(factory) or factory) in _CONSTANT_FACTORIES
    return factory() if is_constant_factory else attribute.default


def _walk_objects(
    schema_or_field: Schema | fields.Field[Any], value: Any, prefix: str = ""
) -> Iterator[_JsonObject]:
    """Yield each object that a schema describes, outer ones first. The caller may remove keys."""
    descriptor = getattr(schema_or_field, "schema", schema_or_field)  # unwrap a nested field
    if isinstance(descriptor, Schema) and isinstance(value, dict):
        yield _JsonObject(prefix, value, descriptor)
        for key, field in _by_json_key(descriptor.fields).items():
            yield from _walk_objects(field, value.get(key), f"{prefix}{key}.")
        return
    item_descriptor = descriptor_of_items(descriptor)
    if item_descriptor and isinstance(value, list):
        for item in value:
            yield from _walk_objects(item_descriptor, item, f"{prefix}[].")
    if item_descriptor and isinstance(value, dict):
        for item in value.values():
            yield from _walk_objects(item_descriptor, item, f"{prefix}*.")


def _by_json_key(schema_fields: dict[str, fields.Field[Any]]) -> dict[str, fields.Field[Any]]:
    return {field.data_key or name: field for name, field in schema_fields.items()}


def _as_parsed(written: dict[str, Any]) -> dict[str, Any]:
    """Copy the output of a schema, with the values that a reader of its JSON would get."""
    return parse_json_body(to_compact_json(written).encode())
