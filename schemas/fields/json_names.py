"""Reads and checks the names that `Meta(name=...)` gives to the fields of messages."""

import dataclasses
from collections.abc import Mapping
from typing import Any

from marshmallow import fields

from domain.introspection import DefinitionError
from domain.introspection.attributes import (
    field_type_or_any,
    parse_annotation,
    qualified_class_name,
)
from domain.messages import Command, Event

_STANDARD_FIELD_NAMES = frozenset({*Command.__dataclass_fields__, *Event.__dataclass_fields__})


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
    schema_fields: Mapping[str, fields.Field[Any]],
    json_names: Mapping[str, str],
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
