"""Derives the fields of a schema from a dataclass, including nested dataclasses ("parts")."""

from __future__ import annotations  # for `fields.Field[Any]` in marshmallow 3

import dataclasses
import decimal
import enum
import typing
from copy import copy
from typing import Any, ClassVar, get_args, get_origin
from uuid import UUID

from marshmallow import fields, missing

from domain.introspection import DefinitionError
from domain.introspection.annotations import (
    ParsedAnnotation,
    dataclass_field_has_default,
    field_type_or_any,
    parse_annotation,
    qualified_class_name,
    resolve_field_annotation,
)
from domain.json_values import JsonValue
from domain.messages import Command, Event
from schemas.fields import json_values
from schemas.fields.base import Field
from schemas.fields.containers import List, Mapping, Set
from schemas.fields.fast_schema import FastSchema
from schemas.fields.scalar_types import SCALAR_TYPE_NAMES, SCALAR_TYPES
from schemas.fields.text import Enum, Literal


class PartSchema(FastSchema):
    """The base class for the schema of a dataclass nested in a message, such as an order item.

    Declare only the fields that need a special form: the others are derived from the dataclass. Use
    the schema in a `Nested` field. A field of the dataclass with `init=False` is published only if
    the schema declares it. A schema with a hook of marshmallow derives nothing.

    Attributes:
        part: The dataclass.

    Example:
        ```python
        class LineSchema(PartSchema):
            part = Line

            product = fields.Text(max_length=40, data_key="productName")
        ```
    """

    part: ClassVar[type[Any]]


class Nested(Field[Any]):
    """A schema field for a nested dataclass, as a JSON object.

    Args:
        schema: The schema class of the dataclass.
        **options: The options of a marshmallow field.

    Raises:
        TypeError: The dataclass has a field whose type has no JSON form.

    Example:
        ```python
        lines = List(Nested(LineSchema), required=True)
        ```
    """

    invalid = 'Not a JSON object, such as {"name": …}.'

    def __init__(self, schema: type[PartSchema], **options: Any) -> None:
        super().__init__(**options)
        self.schema = add_schema_fields_from_dataclass(schema, schema.part)()

    def to_wire(self, value: Any) -> dict[str, Any]:
        """Serialize an instance of the dataclass. A subclass that adds fields is refused."""
        if not isinstance(value, self.schema.part):
            raise self.unwritable()
        if type(value) is not self.schema.part:
            self._refuse_subclass_with_extra_fields(type(value))
        return self.schema.write(value)

    def _refuse_subclass_with_extra_fields(self, subclass: type[Any]) -> None:
        known = {field.attribute or name for name, field in self.schema.fields.items()}
        known.update(field.name for field in dataclasses.fields(self.schema.part))
        added = [field.name for field in dataclasses.fields(subclass) if field.name not in known]
        if added:
            raise ValueError(
                f"{self.name} cannot be written: {qualified_class_name(subclass)} adds the field"
                f" {added[0]} to {qualified_class_name(self.schema.part)}, and it would be dropped"
            )

    def from_wire(self, value: Any) -> Any:
        """Validate a JSON object, and create an instance of the dataclass from it."""
        if not isinstance(value, dict):
            raise self.refusal()
        return self.schema.part(**self.schema.read(value))


_STANDARD_FIELD_NAMES = frozenset({*Command.__dataclass_fields__, *Event.__dataclass_fields__})
_EXAMPLE_ANNOTATION_BY_CONTAINER: dict[type[Any], str] = {
    tuple: "tuple[int, ...]",
    list: "list[int]",
    set: "set[int]",
    frozenset: "frozenset[int]",
    dict: "dict[str, int], or dict[str, JsonValue] with `from domain import JsonValue`",
}


def make_schema_class[S: "FastSchema"](
    base: type[S], named_after: type[Any], /, **attributes: Any
) -> type[S]:
    """Create a subclass of a schema at run time.

    Args:
        base: The schema class to extend.
        named_after: The class whose name and module the subclass gets, for error messages.
        **attributes: The fields and other class attributes of the subclass.
    """
    attributes |= {"__module__": named_after.__module__, "__qualname__": named_after.__qualname__}
    return type(named_after.__name__, (base,), attributes)


def add_schema_fields_from_dataclass[S: "FastSchema"](
    schema: type[S], dataclass: type[Any], default_json_names: dict[str, str] | None = None
) -> type[S]:
    """Extend a schema with a derived field for each field of the dataclass that it lacks.

    A schema with hooks or an upcaster is returned unchanged, because these may rename, add or
    remove fields.

    Args:
        schema: The schema class to extend.
        dataclass: The class that it describes.
        default_json_names: Names in messages, by attribute, for fields without a `Meta(name=...)`.

    Raises:
        TypeError: The type of a field has no JSON form.
        DefinitionError: The annotation of a field cannot be resolved, or its name is not usable.
    """
    if any(schema._hooks.values()) or getattr(schema, "upcast", None):
        return schema
    declared_names = {
        field.attribute or name: name for name, field in schema._declared_fields.items()
    }
    is_event = issubclass(dataclass, Event)
    # An event also publishes its fields with `init=False`.
    attributes = [field for field in dataclasses.fields(dataclass) if field.init or is_event]
    is_incomplete = any(attribute.name not in declared_names for attribute in attributes)

    added: dict[str, Any] = {}
    for attribute in attributes:
        is_required = is_incomplete if is_event else not dataclass_field_has_default(attribute)
        if attribute.name not in declared_names:
            added[attribute.name] = _field_for_attribute(dataclass, attribute, is_required)
        elif is_required:
            name = declared_names[attribute.name]
            declared: Any = schema._declared_fields[name]
            if not declared.required and declared.load_default is missing:
                added[name] = copy(declared)
                added[name].required = True

    json_names = (default_json_names or {}) | declared_json_names(dataclass)
    added |= _copy_fields_with_json_names(schema._declared_fields | added, json_names)
    check_json_names_are_unique(dataclass, schema._declared_fields | added, json_names)
    return make_schema_class(schema, schema, **added) if added else schema


def _copy_fields_with_json_names(
    schema_fields: dict[str, Any], json_names: dict[str, str]
) -> dict[str, Any]:
    """Return renamed copies of schema fields, except those that their schema has named itself."""
    renamed = {}
    for name, field in schema_fields.items():
        if name in json_names and field.data_key is None and field.attribute is None:
            renamed[name] = copy(field)
            renamed[name].data_key = json_names[name]
    return renamed


def _field_for_attribute(
    dataclass: type[Any], attribute: dataclasses.Field[Any], is_required: bool
) -> Field[Any]:
    annotation = parse_annotation(resolve_field_annotation(dataclass, attribute.name))
    if annotation.type is UUID and attribute.default_factory is not dataclasses.MISSING:
        annotation.meta.setdefault("description", "Generated by the component if it is omitted.")
    try:
        field = _field_for_type(annotation, required=is_required)
    except DefinitionError:
        raise  # its message already names a class and a field
    except (TypeError, ValueError, RecursionError) as error:
        place = f"{qualified_class_name(dataclass)}.{attribute.name}"
        raise TypeError(f"{place} has no form on the wire: {error}") from error
    if attribute.default is None:  # as in `note: str = None`
        field.writes_null = True
    return field


def _field_for_type(annotation: ParsedAnnotation, **options: Any) -> Field[Any]:
    field = _field_with_limits(annotation, options)
    field.writes_null = annotation.is_optional
    return field


def _field_with_limits(annotation: ParsedAnnotation, options: dict[str, Any]) -> Field[Any]:
    options |= annotation.meta
    options.pop("name", None)  # the enclosing schema names its fields, and items have no names
    options["metadata"] = {
        name: options.pop(name) for name in ("description", "example") if name in options
    }
    if annotation.is_optional:
        options["allow_none"] = True
    origin = get_origin(annotation.type)
    arguments = get_args(annotation.type)
    if annotation.type is decimal.Decimal and not {"digits", "places"} <= options.keys():
        raise TypeError("say `Annotated[Decimal, Meta(digits=18, places=2)]`, for instance")
    if annotation.type in SCALAR_TYPES:
        return SCALAR_TYPES[annotation.type].own(**options)
    if annotation.type is JsonValue:
        return json_values.JsonValue(**options)
    if origin is typing.Literal:
        return Literal(arguments, **options)
    if (origin or annotation.type) in _EXAMPLE_ANNOTATION_BY_CONTAINER:
        return _field_for_container(origin or annotation.type, arguments, options)
    if isinstance(annotation.type, type) and issubclass(annotation.type, enum.Enum):
        return Enum(annotation.type, **options)
    if isinstance(annotation.type, type) and dataclasses.is_dataclass(annotation.type):
        return Nested(
            make_schema_class(PartSchema, annotation.type, part=annotation.type), **options
        )
    raise TypeError(
        f"use {SCALAR_TYPE_NAMES}, JsonValue, an Enum or a Literal of texts, a"
        " dataclass, tuple[X, ...], list[X], set[X], frozenset[X], dict[str, X] or X | None, or"
        " write a schema with this field"
    )


def _field_for_container(
    container: type[Any], arguments: tuple[Any, ...], options: dict[str, Any]
) -> Field[Any]:
    if container is dict and len(arguments) == 2 and arguments[0] is str:
        return Mapping(_field_for_type(parse_annotation(arguments[1])), **options)
    if container is tuple and arguments[1:] == (...,):
        return List(_field_for_type(parse_annotation(arguments[0])), **options)
    if container is list and len(arguments) == 1:
        return List(_field_for_type(parse_annotation(arguments[0])), read_as=list, **options)
    if container in (set, frozenset) and len(arguments) == 1:
        inner = _field_for_type(parse_annotation(arguments[0]))
        if not field_values_are_hashable(inner):
            raise TypeError(
                "the items of a set must be hashable: use frozen dataclasses, tuples and frozensets"
            )
        return Set(inner, read_as=container, **options)
    example = _EXAMPLE_ANNOTATION_BY_CONTAINER[container]
    raise TypeError(f"name the type of its items, as in {example}")


def field_values_are_hashable(field: fields.Field[Any]) -> bool:
    """Tell whether a schema field deserializes to hashable values, which can be items of a set."""
    if isinstance(field, List):
        return field.read_as in (tuple, frozenset) and field_values_are_hashable(field.inner)
    if isinstance(field, Nested):
        has_hash = field.schema.part.__hash__ is not None
        return has_hash and all(map(field_values_are_hashable, field.schema.fields.values()))
    return not isinstance(field, Mapping | json_values.JsonValue)


def declared_json_names(dataclass: type[Any]) -> dict[str, str]:
    """Return the name in messages of each field of a dataclass that has a `Meta(name=...)`.

    Raises:
        DefinitionError: A name is not printable text, or belongs to a standard field of messages.
    """
    json_names = {}
    for field in dataclasses.fields(dataclass):
        annotation = parse_annotation(field_type_or_any(dataclass, field.name))
        json_name = annotation.meta.get("name", field.name)
        if json_name != field.name:
            _check_json_name(dataclass, field.name, json_name)
            json_names[field.name] = json_name
    return json_names


def check_json_names_are_unique(
    dataclass: type[Any],
    schema_fields: dict[str, Any],
    json_names: dict[str, str],
) -> None:
    """Check that no two fields of a schema share a name that `Meta` has given.

    Args:
        dataclass: The class that the schema describes.
        schema_fields: All fields of the schema, by their name in Python.
        json_names: The names from `Meta`, by attribute.

    Raises:
        DefinitionError: Two fields have the same name in messages.
    """
    for json_name in json_names.values():
        owners = [
            name for name, field in schema_fields.items() if (field.data_key or name) == json_name
        ]
        if len(owners) > 1:
            raise DefinitionError(
                f"The fields {owners[0]} and {owners[1]} of {qualified_class_name(dataclass)} are"
                f" both named {json_name!r} in messages. Give one of them another `Meta(name=...)`."
            )


def _check_json_name(dataclass: type[Any], attribute: str, json_name: object) -> None:
    subject = f"{qualified_class_name(dataclass)}.{attribute} has `Meta(name={json_name!r})`"
    if not (isinstance(json_name, str) and json_name and json_name.isprintable()):
        raise DefinitionError(
            f"{subject}. A name must be text of one or more printable characters."
        )
    if issubclass(dataclass, Command | Event) and json_name in _STANDARD_FIELD_NAMES:
        raise DefinitionError(
            f"{subject}, but that name belongs to the message itself. Choose another name."
        )
