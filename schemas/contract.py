"""Describes the messages of a component as JSON Schemas with examples, for other teams."""

import re
from typing import Any, NamedTuple

from apispec import APISpec
from apispec.ext.marshmallow.openapi import OpenAPIConverter
from marshmallow import RAISE, Schema, fields

from domain.messages import InternalCommand
from schemas import fields as wire_fields
from schemas.base import CommandSchema, EventSchema, MessageSchema
from schemas.catalogue import MessageSchemaCatalogue
from schemas.checks import walk_schema_fields
from schemas.defaults import constant_defaults
from schemas.examples import JsonObject, example_message_bodies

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
        events: One description for each version of each event.
        parts: The JSON Schemas of recursive nested objects, by the name that `$ref` uses.
    """

    commands: list[MessageDescription]
    internal_commands: list[MessageDescription]
    events: list[MessageDescription]
    parts: dict[str, JsonObject]


def build_message_contract(catalogue: MessageSchemaCatalogue) -> MessageContract:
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
        for versions in catalogue.events.values()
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
    """Return a JSON Schema that accepts null in addition to the values of `schema`."""
    if "$ref" in schema:
        return {"anyOf": [schema, {"type": "null"}]}
    if "anyOf" in schema or "type" not in schema:
        return schema
    types = schema["type"] if isinstance(schema["type"], list) else [schema["type"]]
    result = {**schema, "type": [*types, *({"null"} - set(types))]}
    if "enum" in schema and None not in schema["enum"]:
        result["enum"] = [*schema["enum"], None]
    return result
