"""What other teams may know of the messages: their JSON Schemas, and an example of each."""

import re
from typing import Any, NamedTuple

from apispec import APISpec
from apispec.ext.marshmallow.openapi import OpenAPIConverter
from marshmallow import RAISE, Schema, fields

from schemas import fields as ours
from schemas.base import CommandSchema, EventSchema, MessageSchema
from schemas.catalogue import Catalogue
from schemas.checks import all_fields
from schemas.examples import Json, _example

# Of OpenAPI, and not of draft-07 of JSON Schema: apispec passes them on.
_OPENAPIS = {"deprecated", "example", "externalDocs", "nullable", "readOnly", "writeOnly", "xml"}
# Finds what Python's patterns may have, and not all of those of Go, PHP, Java, .NET and JavaScript:
# a group that begins with a question mark, but `(?:`, or an escape such as `\Z` or `\1`.
_ONLY_HERE = re.compile(
    r"(?:[^\\]|\\.)*?(?:\(\?(?!:)|\\(?![dDwWsSbBtnrfv\W]|x[0-9a-fA-F]{2}))", re.DOTALL
)
# Of validators, which are asked when a message is read, never when it is written.
_LIMITS = {"field2default", "field2choices", "field2range", "field2length", "field2pattern"}


class Described(NamedTuple):
    """One message: `examples` are bodies, a full one and, where it differs, the least."""

    type: str
    version: int
    message: Any  # the class of the command or event
    payload: Json
    examples: list[Json]
    wire_names: dict[str, str]  # by the attributes of the class


class Contract(NamedTuple):
    """All messages; `parts` are schemas of objects that contain themselves, by name."""

    commands: list[Described]
    events: list[Described]
    parts: dict[str, Json]


class Converter(OpenAPIConverter):
    """Describes what a sender may write (`written=False`), or what a subscriber has to read."""

    def __init__(self, *, written: bool) -> None:
        super().__init__("3.1.0", self._name_of_part, APISpec("", "", "3.1.0"))
        self.parts: dict[str, Json] = {}
        self._within = ""  # the title of the object that is being described
        self._written = written
        if written:
            functions = self.attribute_functions
            self.attribute_functions = [f for f in functions if f.__name__ not in _LIMITS]

    def described(self, schema: CommandSchema | EventSchema) -> Described:
        payload = self.schema2jsonschema(schema)
        try:
            full, least = (_example(payload, self.parts, whole) for whole in (True, False))
            examples = [full] if full == least else [full, least]
        except LookupError:
            examples = []  # a field of a team's own gives none
        names = {name: schema.wire_name(name) for name in schema.message.__dataclass_fields__}
        return Described(schema.type, schema.version, schema.message, payload, examples, names)

    def field2property(self, field: fields.Field[Any]) -> Json:
        """Return the JSON Schema of a field, with null where that is allowed."""
        result = super().field2property(field)
        if isinstance(field, ours.Field):
            by_field = field.written_schema() if self._written else field.json_schema()
            if isinstance(field, ours.Nested):
                by_field = self.resolve_nested_schema(field.schema)
            elif isinstance(field, ours.List | ours.Mapping):
                word = "items" if isinstance(field, ours.List) else "additionalProperties"
                by_field = {**by_field, word: self.field2property(field.inner)}
            result = {**by_field, **result}
        if _ONLY_HERE.match(result.get("pattern", "")):
            result["x-pattern"] = result.pop("pattern")
        if "example" in result:
            result["examples"] = [result["example"]]
        kept = {n: v for n, v in result.items() if n not in _OPENAPIS and v is not None}
        # In an optional field, null is as absent, both ways.
        may_be_absent = isinstance(field.parent, Schema) and not field.required
        return _with_null(kept) if field.allow_none or may_be_absent else kept

    def schema2jsonschema(self, schema: Schema) -> Json:
        """Return an object: closed where unknown fields are refused, open for subscribers."""
        if isinstance(schema, MessageSchema):
            title = schema.type if schema.version == 1 else f"{schema.type}.v{schema.version}"
        else:
            part = getattr(schema, "part", type(schema))
            title = self._name_of_part(schema) or f"{self._within}.{part.__name__}"
        outer, self._within = self._within, title
        used = schema.dump_fields if self._written else schema.load_fields
        # apispec gives this method no types.
        described = self.fields2jsonschema(used)  # type: ignore[no-untyped-call]
        self._within = outer
        # Generators name a class after the title: `OrderPlaceV2` after order.Place.v2.
        name = "".join(word[:1].upper() + word[1:] for word in re.split(r"[\W_]+", title))
        result: Json = {"title": name, **described}
        if not self._written and schema.unknown == RAISE:
            result["additionalProperties"] = False
        return result

    def resolve_nested_schema(self, schema: Schema) -> Json:
        """Return the object that a part is; a reference to it where it contains itself."""
        if schema.many:
            return {"type": "array", "items": self.resolve_nested_schema(type(schema)())}
        name = self._name_of_part(schema)
        if name is None:
            return self.schema2jsonschema(schema)
        if name not in self.parts:
            self.parts[name] = {}  # known from here on, as it comes again inside
            self.parts[name] = self.schema2jsonschema(schema)
        return {"$ref": f"#/components/schemas/{name}"}

    def _name_of_part(self, schema: Schema) -> str | None:
        kind = type(schema)
        nested = (f for f in all_fields(schema) if isinstance(f, ours.Nested | fields.Nested))
        contains_itself = any(type(field.schema) is kind for field in nested)
        direction = "event" if self._written else "command"
        return f"{direction}.{kind.__name__}" if contains_itself else None


def _with_null(schema: Json) -> Json:
    if "$ref" in schema:
        return {"anyOf": [schema, {"type": "null"}]}
    if "anyOf" in schema or "type" not in schema:
        return schema
    types = schema["type"] if isinstance(schema["type"], list) else [schema["type"]]
    result = {**schema, "type": [*types, *({"null"} - set(types))]}
    if "enum" in schema and None not in schema["enum"]:
        result["enum"] = [*schema["enum"], None]
    return result


def describe(catalogue: Catalogue) -> Contract:
    reading, writing = Converter(written=False), Converter(written=True)
    commands = [reading.described(schema) for schema in catalogue.commands.values()]
    events = [writing.described(s) for versions in catalogue.events.values() for s in versions]
    return Contract(commands, events, reading.parts | writing.parts)
