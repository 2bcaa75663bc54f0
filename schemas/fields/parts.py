"""Schemas of objects, whose fields follow from dataclasses."""

import dataclasses
import decimal
import enum
import typing
from copy import copy
from datetime import date, datetime
from typing import Any, ClassVar, TypeVar, get_args, get_origin
from uuid import UUID

from marshmallow import fields, missing

from domain.attributes import Kind, field_type, has_default, kind_of, name_of
from domain.definition_error import DefinitionError
from domain.messages import Event
from schemas.fields.base import Field
from schemas.fields.containers import List, Mapping, Set
from schemas.fields.fast_schema import FastSchema
from schemas.fields.numbers import Boolean, Decimal, Float, Integer
from schemas.fields.text import Date, Enum, Literal, Text, Timestamp, Uuid

S = TypeVar("S", bound="FastSchema")


class PartSchema(FastSchema):
    """The schema of a part, such as a line of an order; `part` is its dataclass."""

    part: ClassVar[type[Any]]


class Nested(Field[Any]):
    """A JSON object that the schema of a part describes."""

    invalid = 'Not a JSON object, such as {"name": …}.'

    def __init__(self, schema: type[PartSchema], **options: Any) -> None:
        super().__init__(**options)
        self.schema = with_all_fields(schema, schema.part)()

    def to_wire(self, value: Any) -> dict[str, Any]:
        if not isinstance(value, self.schema.part):
            raise self.unwritable()
        if type(value) is not self.schema.part:
            self._require_no_added_fields(type(value))
        return self.schema.write(value)

    def _require_no_added_fields(self, subclass: type[Any]) -> None:
        """Raise `ValueError` if a subclass of the part has fields that would not be written."""
        known = {field.attribute or name for name, field in self.schema.fields.items()}
        known.update(field.name for field in dataclasses.fields(self.schema.part))
        added = [field.name for field in dataclasses.fields(subclass) if field.name not in known]
        if added:
            raise ValueError(
                f"{self.name} cannot be written: {name_of(subclass)} adds the field {added[0]} to"
                f" {name_of(self.schema.part)}, and it would be dropped"
            )

    def from_wire(self, value: Any) -> Any:
        if not isinstance(value, dict):
            raise self.refusal()
        return self.schema.part(**self.schema.read(value))


_FIELDS: dict[Any, type[Field[Any]]] = {
    str: Text,
    int: Integer,
    float: Float,
    decimal.Decimal: Decimal,
    bool: Boolean,
    date: Date,
    datetime: Timestamp,
    UUID: Uuid,
}
_CONTAINER_EXAMPLES: dict[type[Any], str] = {
    tuple: "tuple[int, ...]",
    list: "list[int]",
    set: "set[int]",
    frozenset: "frozenset[int]",
    dict: "dict[str, int]",
}


def derived(base: type[S], described: type[Any], /, **named: Any) -> type[S]:
    """Return the schema of a class of which nothing is written. `named`: more attributes."""
    named |= {"__module__": described.__module__, "__qualname__": described.__qualname__}
    return type(described.__name__, (base,), named)


def with_all_fields(schema: type[S], described: type[Any]) -> type[S]:
    """Return the schema with the fields of its class that it lacks, or raise `TypeError`.

    What a hook or an upcaster makes of fields only its author knows: then nothing is added.
    """
    if any(schema._hooks.values()) or getattr(schema, "upcast", None):
        return schema
    written = {field.attribute or name: name for name, field in schema._declared_fields.items()}
    added: dict[str, Any] = {}
    is_event = issubclass(described, Event)  # its computed fields are published, too
    attributes = [field for field in dataclasses.fields(described) if field.init or is_event]
    is_partial = any(field.name not in written for field in attributes)
    for field in attributes:
        must_be_there = is_partial if is_event else not has_default(field)
        if field.name not in written:
            kind = kind_of(field_type(described, field.name))
            if kind.type is UUID and field.default_factory is not dataclasses.MISSING:
                kind.meta.setdefault("description", "Left out: the component picks one.")
            try:
                added[field.name] = _field(kind, required=must_be_there)
            except DefinitionError:
                raise  # it names its own class and field
            except (TypeError, ValueError, RecursionError) as error:
                place = f"{name_of(described)}.{field.name}"
                raise TypeError(f"{place} has no form on the wire: {error}") from error
            if field.default is None:  # as in `note: str = None`
                added[field.name].writes_null = True
        elif must_be_there:
            declared: Any = schema._declared_fields[written[field.name]]
            if not declared.required and declared.load_default is missing:
                added[written[field.name]] = required = copy(declared)
                required.required = True
    return derived(schema, schema, **added) if added else schema


def _field(kind: Kind, **options: Any) -> Field[Any]:
    """Return the field that takes such values; raise `TypeError` or `ValueError` if none does."""
    field = _field_of_type(kind, options)
    field.writes_null = kind.is_optional
    return field


def _field_of_type(kind: Kind, options: dict[str, Any]) -> Field[Any]:
    options |= kind.meta
    options["metadata"] = {n: options.pop(n) for n in ("description", "example") if n in options}
    if kind.is_optional:
        options["allow_none"] = True
    origin, arguments = get_origin(kind.type), get_args(kind.type)
    if kind.type is decimal.Decimal and not {"digits", "places"} <= options.keys():
        raise TypeError("say `Annotated[Decimal, Meta(digits=18, places=2)]`, for instance")
    if kind.type in _FIELDS:
        return _FIELDS[kind.type](**options)
    if origin is typing.Literal:
        return Literal(arguments, **options)
    if (origin or kind.type) in _CONTAINER_EXAMPLES:
        return _container_field(origin or kind.type, arguments, options)
    if isinstance(kind.type, type) and issubclass(kind.type, enum.Enum):
        return Enum(kind.type, **options)
    if isinstance(kind.type, type) and dataclasses.is_dataclass(kind.type):
        return Nested(derived(PartSchema, kind.type, part=kind.type), **options)
    raise TypeError(
        f"use {', '.join(known.__name__ for known in _FIELDS)}, an Enum or a Literal of texts, a"
        " dataclass, tuple[X, ...], list[X], set[X], frozenset[X], dict[str, X] or X | None, or"
        " write a schema with this field"
    )


def _container_field(
    container: type[Any], arguments: tuple[Any, ...], options: dict[str, Any]
) -> Field[Any]:
    """Return the field of `container[arguments]`; raise `TypeError` if there is none."""
    if container is dict and len(arguments) == 2 and arguments[0] is str:
        return Mapping(_field(kind_of(arguments[1])), **options)
    if container is tuple and arguments[1:] == (...,):
        return List(_field(kind_of(arguments[0])), **options)
    if container is list and len(arguments) == 1:
        return List(_field(kind_of(arguments[0])), read_as=list, **options)
    if container in (set, frozenset) and len(arguments) == 1:
        inner = _field(kind_of(arguments[0]))
        if not _is_hashable(inner):
            raise TypeError(
                "the items of a set must be hashable: use frozen dataclasses, tuples and frozensets"
            )
        return Set(inner, read_as=container, **options)
    raise TypeError(f"name the type of its items, as in {_CONTAINER_EXAMPLES[container]}")


def _is_hashable(field: fields.Field[Any]) -> bool:
    """Tell whether the values that a derived field reads can be items of a set."""
    if isinstance(field, List):
        return field.read_as in (tuple, frozenset) and _is_hashable(field.inner)
    if isinstance(field, Nested):
        has_hash = field.schema.part.__hash__ is not None
        return has_hash and all(map(_is_hashable, field.schema.fields.values()))
    return not isinstance(field, Mapping)
