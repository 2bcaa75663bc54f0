"""Reads the JSON of another system's events into dataclasses, leniently."""

import dataclasses
import enum
import typing
from typing import Any, get_args, get_origin

from marshmallow import EXCLUDE, ValidationError, missing

from domain.introspection import DefinitionError
from domain.introspection.annotations import (
    ParsedAnnotation,
    dataclass_field_has_default,
    parse_annotation,
    qualified_class_name,
    resolve_field_annotation,
    signature,
)
from domain.json_values import JsonValue
from schemas.codec import invalid_content_error
from schemas.envelope import Envelope
from schemas.fields import json_values
from schemas.fields.base import Field
from schemas.fields.containers import List
from schemas.fields.foreign_values import (
    AMBIGUOUS,
    ForeignEnum,
    ForeignLiteral,
    ForeignMapping,
    to_object_if_empty,
)
from schemas.fields.parts import (
    Nested,
    PartSchema,
    check_json_names_are_unique,
    declared_json_names,
    field_values_are_hashable,
    make_schema_class,
)
from schemas.fields.scalar_types import SCALAR_TYPE_NAMES, SCALAR_TYPES
from schemas.json_body import parse_foreign_json_array, parse_foreign_json_body

_SUPPORTED_TYPES_HINT = (
    f"use {SCALAR_TYPE_NAMES}, JsonValue, an Enum, a Literal, a dataclass, tuple[X, ...], list[X],"
    " set[X], frozenset[X], dict[str, X] or X | None, or omit a field that you do not need"
)

_EnclosingClasses = tuple[type[Any], ...]


class ForeignEventReader[EventT]:
    """Creates instances of one dataclass from the bodies of foreign events.

    Unknown fields are ignored at every depth, and decimals are read exactly from JSON numbers.

    Attributes:
        schema: The schema that is derived from the dataclass, without its envelope.
        envelope_fields: The names of the fields that get the envelope.

    Raises:
        TypeError: The type of a field has no JSON form.
        DefinitionError: The annotation of a field cannot be resolved, or its name is not usable.
    """

    def __init__(self, event_class: type[EventT]) -> None:
        self._event_class = event_class
        self.schema = _derive_schema(event_class)
        self.envelope_fields = _envelope_fields(event_class)

    def read(self, body: bytes, envelope: Envelope | None = None) -> EventT:
        """Parse and validate a body. Exceptions of the dataclass's constructor pass through.

        Raises:
            Undecodable: The body is not a JSON object, or a field is missing or invalid.
        """
        content = parse_foreign_json_body(body)
        try:
            return self._create(content, envelope)
        except ValidationError as error:
            raise invalid_content_error(error) from error

    def read_array(self, body: bytes, envelope: Envelope | None = None) -> list[EventT]:
        """Read a JSON array of such objects, with the errors of `read` for its first bad item."""
        events = []
        for index, item in enumerate(parse_foreign_json_array(body)):
            try:
                events.append(self._create(to_object_if_empty(item), envelope))
            except ValidationError as error:
                at_index = ValidationError({str(index): error.messages})
                raise invalid_content_error(at_index) from error
        return events

    def _create(self, content: object, envelope: Envelope | None) -> EventT:
        if not isinstance(content, dict):
            raise ValidationError("Not a JSON object.")
        envelopes = {name: envelope or Envelope() for name in self.envelope_fields}
        return self._event_class(**self.schema.read(content), **envelopes)


class ForeignObjectSchema(PartSchema):
    """The schema of a foreign event, or of an object in it. Unknown fields are ignored."""

    class Meta:
        """The options of marshmallow."""

        unknown = EXCLUDE
        register = False

    def read(self, content: dict[str, Any]) -> dict[str, Any]:
        """Return the values of the known fields by attribute, or raise `ValidationError`."""
        values = {}
        errors: dict[str, Any] = {}
        for name, field in self.fields.items():
            key = field.data_key or name
            value = content.get(key, missing)
            is_absent = value is missing or (value is None and not field.allow_none)
            if is_absent and not field.required:
                continue
            if value is missing:
                errors[key] = [_describe_missing_field(key, content)]
                continue
            if value is AMBIGUOUS:
                errors[key] = ["The name occurs twice in one object."]
                continue
            try:
                values[name] = field.deserialize(value)
            except ValidationError as error:
                errors[key] = error.messages
        if errors:
            raise ValidationError(errors)
        return values


class _ForeignObject(Nested):
    """A field for a nested dataclass, whose schema is complete already."""

    def __init__(self, schema: ForeignObjectSchema, **options: Any) -> None:
        Field.__init__(self, **options)
        self.schema = schema

    def from_wire(self, value: Any) -> Any:
        return super().from_wire(to_object_if_empty(value))


def _envelope_fields(dataclass: type[Any]) -> list[str]:
    names = [attribute.name for attribute in dataclasses.fields(dataclass) if attribute.init]
    return [
        name
        for name in names
        if parse_annotation(resolve_field_annotation(dataclass, name)).type is Envelope
    ]


def _derive_schema(dataclass: type[Any], enclosing: _EnclosingClasses = ()) -> ForeignObjectSchema:
    """Create the schema that reads a dataclass from foreign JSON.

    Args:
        dataclass: The class of an event, or of an object in it.
        enclosing: The dataclasses that contain this one.

    Raises:
        TypeError: The type of a field has no JSON form, or the constructor needs other arguments.
        DefinitionError: The annotation of a field cannot be resolved, or its name is not usable.
    """
    if dataclass in enclosing:
        raise TypeError(f"{qualified_class_name(dataclass)} contains itself")
    if issubclass(dataclass, Envelope):
        raise TypeError("use `Envelope` itself, as a field of the event's own class")
    envelope_fields = [] if enclosing else _envelope_fields(dataclass)
    json_names = declared_json_names(dataclass)
    schema_fields = {}
    for attribute in dataclasses.fields(dataclass):
        if attribute.init and attribute.name not in envelope_fields:
            field = _field_for_attribute(dataclass, attribute, (*enclosing, dataclass))
            field.data_key = json_names.get(attribute.name)
            schema_fields[attribute.name] = field
    check_json_names_are_unique(dataclass, schema_fields, json_names)
    _check_constructor(dataclass, [*schema_fields, *envelope_fields])

    base = make_schema_class(ForeignObjectSchema, dataclass, part=dataclass)
    schema_class = make_schema_class(base, dataclass)
    schema_class._declared_fields = dict(schema_fields)  # a field may be named `Meta` or `part`
    return schema_class()


def _check_constructor(dataclass: type[Any], field_names: list[str]) -> None:
    try:
        signature(dataclass).bind(**dict.fromkeys(field_names))
    except TypeError as error:
        raise TypeError(
            f"{qualified_class_name(dataclass)} cannot be created from its fields: {error}"
        ) from error


def _field_for_attribute(
    dataclass: type[Any], attribute: dataclasses.Field[Any], enclosing: _EnclosingClasses
) -> Field[Any]:
    annotation = parse_annotation(resolve_field_annotation(dataclass, attribute.name))
    try:
        field = _field_for_type(annotation, enclosing)
    except DefinitionError:
        raise  # its message already names a class and a field
    except (TypeError, ValueError) as error:
        place = f"{qualified_class_name(dataclass)}.{attribute.name}"
        raise TypeError(f"{place} has no JSON form: {error}") from error
    field.required = not dataclass_field_has_default(attribute)
    return field


def _field_for_type(annotation: ParsedAnnotation, enclosing: _EnclosingClasses) -> Field[Any]:
    options = dict(annotation.meta)
    options.pop("name", None)  # the enclosing schema names its fields
    options["metadata"] = {
        name: options.pop(name) for name in ("description", "example") if name in options
    }
    options["allow_none"] = annotation.is_optional
    if annotation.type is JsonValue:
        return json_values.JsonValue(**options)
    if get_origin(annotation.type) is typing.Literal:
        return ForeignLiteral(get_args(annotation.type), **options)
    if get_origin(annotation.type) is not None:
        return _field_for_container(annotation.type, enclosing, options)
    if isinstance(annotation.type, type):
        if annotation.type in SCALAR_TYPES:
            return SCALAR_TYPES[annotation.type].foreign(**options)
        if issubclass(annotation.type, enum.Enum):
            return ForeignEnum(annotation.type, **options)
        if dataclasses.is_dataclass(annotation.type):
            return _ForeignObject(_derive_schema(annotation.type, enclosing), **options)
    raise TypeError(_SUPPORTED_TYPES_HINT)


def _field_for_container(
    hint: Any, enclosing: _EnclosingClasses, options: dict[str, Any]
) -> Field[Any]:
    container = get_origin(hint)
    arguments = get_args(hint)
    if container is dict and len(arguments) == 2 and arguments[0] is str:
        return ForeignMapping(_field_for_type(parse_annotation(arguments[1]), enclosing), **options)

    is_tuple = container is tuple and arguments[1:] == (...,)
    is_list_or_set = container in (list, set, frozenset) and len(arguments) == 1
    if not (is_tuple or is_list_or_set):
        raise TypeError(_SUPPORTED_TYPES_HINT)
    inner = _field_for_type(parse_annotation(arguments[0]), enclosing)
    if container in (set, frozenset) and not field_values_are_hashable(inner):
        raise TypeError(
            "the items of a set must be hashable: use frozen dataclasses, tuples and frozensets"
        )
    return List(inner, read_as=container, **options)  # a set drops repeated items


def _describe_missing_field(key: str, content: dict[str, Any]) -> str:
    """Say that a field is missing, and name a key that differs only in case and separators."""
    problem = "Missing data for required field."
    for other_key in content:
        if _without_case_and_separators(other_key) == _without_case_and_separators(key):
            return f'{problem} The event has "{other_key}": add `Meta(name="{other_key}")`.'
    return problem


def _without_case_and_separators(key: str) -> str:
    return key.replace("_", "").replace("-", "").lower()
