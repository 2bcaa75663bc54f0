"""Describes the messages of a component as JSON Schemas with examples, for other teams."""

from __future__ import annotations  # for `fields.Field[Any]` in marshmallow 3

import re
from typing import Any, NamedTuple
from uuid import UUID, uuid5

from apispec import APISpec
from apispec.ext.marshmallow.openapi import OpenAPIConverter
from marshmallow import RAISE, Schema, fields

from domain.messages import InternalCommand
from schemas import fields as wire_fields
from schemas.base import CommandSchema, EventSchema, MessageSchema
from schemas.catalogue import SchemaCatalogue
from schemas.checks import walk_schema_fields
from schemas.defaults import constant_defaults
from schemas.fields.containers import set_item_sort_key
from schemas.fields.text import STORABLE_TEXT_PATTERN

JsonObject = dict[str, Any]  # a JSON object, such as a schema or a body

_EXAMPLE_NUMBER = 7

# apispec emits these keywords of OpenAPI, which draft-07 of JSON Schema does not have.
_OPENAPI_ONLY_KEYWORDS = {
    "deprecated",
    "example",
    "externalDocs",
    "nullable",
    "readOnly",
    "writeOnly",
    "xml",
}
# Matches a regular expression that uses syntax which Go, PHP, Java, .NET or JavaScript may lack: a
# group that begins with a question mark, except `(?:`, or an escape such as `\Z` or `\1`.
_PYTHON_ONLY_REGEX_SYNTAX = re.compile(
    r"(?:[^\\]|\\.)*?(?:\(\?(?!:)|\\(?![dDwWsSbBtnrfv\W]|x[0-9a-fA-F]{2}))", re.DOTALL
)
# The methods of apispec that describe defaults and validators. These apply only when a message is
# read, so they promise nothing about an event.
_APISPEC_CONVERTERS_FOR_INPUT_ONLY = {
    "field2default",
    "field2choices",
    "field2range",
    "field2length",
    "field2pattern",
}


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
    if json_type == "string" and not schema.keys() & {"format", "x-format", "pattern"}:
        return "hello"[: schema.get("maxLength")].ljust(schema.get("minLength", 0), "!")
    raise LookupError(f"no example of {schema}")


def _distinct_examples(schema: JsonObject, example: Any, count: int) -> list[Any]:
    values: list[Any] = []
    if "enum" in schema:
        values = schema["enum"]
    elif schema.get("format") == "uuid":
        values = [str(uuid5(UUID(example), str(number))) for number in range(count)]
    elif schema.get("x-format") == "duration":
        values = [f"P{days}D" for days in range(1, count + 1)]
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


class MessageDescription(NamedTuple):
    """The public description of one version of a command or event.

    Attributes:
        type: The public name of the message.
        version: The version of its schema.
        message: The class of the command or event.
        payload: The JSON Schema of the body.
        examples: A body with all fields and, if it differs, one with only the required fields.
        wire_names: The JSON key of each attribute of the class.
        paths_with_defaults: For a command, the paths of the fields that have a constant default.
    """

    type: str
    version: int
    message: Any
    payload: JsonObject
    examples: list[JsonObject]
    wire_names: dict[str, str]
    paths_with_defaults: list[str]


class MessageContract(NamedTuple):
    """The descriptions of all commands and events of a component.

    Attributes:
        commands: One description for each version of each command that senders may send.
        internal_commands: The same for the commands that only the component itself sends.
        events: One description for each version of each published event.
        parts: The JSON Schemas of recursive nested objects, by the name that `$ref` uses.
    """

    commands: list[MessageDescription]
    internal_commands: list[MessageDescription]
    events: list[MessageDescription]
    parts: dict[str, JsonObject]


def build_message_contract(catalogue: SchemaCatalogue) -> MessageContract:
    """Generate the JSON Schema and the examples of every message in the catalogue."""
    command_converter = JsonSchemaConverter(for_events=False)
    event_converter = JsonSchemaConverter(for_events=True)
    commands: list[MessageDescription] = []
    internal_commands: list[MessageDescription] = []
    for command_schema in catalogue.commands.values():
        is_internal = issubclass(command_schema.message, InternalCommand)
        descriptions = internal_commands if is_internal else commands
        descriptions.append(command_converter.describe_message(command_schema))
    events = [
        event_converter.describe_message(schema)
        for versions in catalogue.published_events.values()
        for schema in versions
    ]
    parts = command_converter.parts | event_converter.parts
    return MessageContract(commands, internal_commands, events, parts)


class JsonSchemaConverter(OpenAPIConverter):
    """Converts marshmallow schemas to JSON Schema, draft-07.

    Args:
        for_events: Describe the output of a schema, which subscribers must be able to read.
            Otherwise, describe the input that it accepts from senders.

    Attributes:
        parts: The JSON Schemas of the recursive nested objects found so far, by name.
    """

    def __init__(self, *, for_events: bool) -> None:
        super().__init__("3.1.0", self._recursive_schema_ref_name, APISpec("", "", "3.1.0"))
        self.parts: dict[str, JsonObject] = {}
        self._enclosing_title = ""
        self._for_events = for_events
        if for_events:
            self.attribute_functions = [
                function
                for function in self.attribute_functions
                if function.__name__ not in _APISPEC_CONVERTERS_FOR_INPUT_ONLY
            ]

    def describe_message(self, schema: CommandSchema | EventSchema) -> MessageDescription:
        """Generate the JSON Schema and the examples of one message."""
        payload = self.schema2jsonschema(schema)
        attributes = schema.message.__dataclass_fields__
        defaults = constant_defaults(schema) if isinstance(schema, CommandSchema) else {}
        return MessageDescription(
            type=schema.type,
            version=schema.version,
            message=schema.message,
            payload=payload,
            examples=example_message_bodies(payload, self.parts),
            wire_names={name: schema.wire_name(name) for name in attributes},
            paths_with_defaults=sorted(defaults),
        )

    def field2property(self, field: fields.Field[Any]) -> JsonObject:
        """Return the JSON Schema of a field, including null if the field allows it."""
        result = super().field2property(field)
        if isinstance(field, wire_fields.Field):
            result = {**self._json_schema_declared_by_field(field), **result}
        if _PYTHON_ONLY_REGEX_SYNTAX.match(result.get("pattern", "")):
            result["x-pattern"] = result.pop("pattern")
        if "example" in result:
            result["examples"] = [result["example"]]
        result = {
            keyword: value
            for keyword, value in result.items()
            if keyword not in _OPENAPI_ONLY_KEYWORDS and value is not None
        }
        # In an optional field, null means the same as omitting it, in commands and in events.
        is_optional = isinstance(field.parent, Schema) and not field.required
        if field.allow_none or is_optional:
            return _make_json_schema_nullable(result)
        return result

    def schema2jsonschema(self, schema: Schema) -> JsonObject:
        """Convert a marshmallow schema to JSON Schema. That of an event allows extra properties."""
        title = self._dotted_title(schema)
        outer_title = self._enclosing_title
        self._enclosing_title = title
        schema_fields = schema.dump_fields if self._for_events else schema.load_fields
        # apispec has no annotations for this method.
        converted = self.fields2jsonschema(schema_fields)  # type: ignore[no-untyped-call]
        self._enclosing_title = outer_title

        # Code generators name a class after the title: order.Place.v2 becomes `OrderPlaceV2`.
        class_name = "".join(word[:1].upper() + word[1:] for word in re.split(r"[\W_]+", title))
        result: JsonObject = {"title": class_name, **converted}
        if not self._for_events and schema.unknown == RAISE:
            result["additionalProperties"] = False
        return result

    def resolve_nested_schema(self, schema: Schema) -> JsonObject:
        """Return the JSON Schema of a nested object: inline, or a `$ref` if it is recursive."""
        if schema.many:
            return {"type": "array", "items": self.resolve_nested_schema(type(schema)())}
        name = self._recursive_schema_ref_name(schema)
        if name is None:
            return self.schema2jsonschema(schema)
        if name not in self.parts:
            self.parts[name] = {}  # a placeholder, which ends the recursion of the next line
            self.parts[name] = self.schema2jsonschema(schema)
        return {"$ref": f"#/components/schemas/{name}"}

    def _json_schema_declared_by_field(self, field: wire_fields.Field[Any]) -> JsonObject:
        """Return the JSON Schema that a field of `schemas.fields` declares, with its contents."""
        declared = field.written_schema() if self._for_events else field.json_schema()
        if isinstance(field, wire_fields.Nested):
            return self.resolve_nested_schema(field.schema)
        if isinstance(field, wire_fields.List):
            return {**declared, "items": self.field2property(field.inner)}
        if isinstance(field, wire_fields.Mapping):
            return {**declared, "additionalProperties": self.field2property(field.inner)}
        return declared

    def _dotted_title(self, schema: Schema) -> str:
        """Return the title of a message or nested object, such as `order.Place.v2.Line`."""
        if isinstance(schema, MessageSchema):
            return schema.type if schema.version == 1 else f"{schema.type}.v{schema.version}"
        part = getattr(schema, "part", type(schema))
        return self._recursive_schema_ref_name(schema) or f"{self._enclosing_title}.{part.__name__}"

    def _recursive_schema_ref_name(self, schema: Schema) -> str | None:
        """Return the name for a `$ref` to a recursive schema, or None if it is not recursive."""
        is_recursive = any(
            isinstance(field, wire_fields.Nested | fields.Nested)
            and type(field.schema) is type(schema)
            for field in walk_schema_fields(schema)
        )
        if not is_recursive:
            return None
        prefix = "event" if self._for_events else "command"
        return f"{prefix}.{type(schema).__name__}"


def _make_json_schema_nullable(schema: JsonObject) -> JsonObject:
    if "$ref" in schema:
        return {"anyOf": [schema, {"type": "null"}]}
    if "anyOf" in schema or "type" not in schema:
        return schema
    types = schema["type"] if isinstance(schema["type"], list) else [schema["type"]]
    result = {**schema, "type": [*types, *({"null"} - set(types))]}
    if "enum" in schema and None not in schema["enum"]:
        result["enum"] = [*schema["enum"], None]
    return result
