"""Startup checks that a project's aggregate definitions, handlers and schemas are consistent."""

import logging
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import is_dataclass
from datetime import datetime
from typing import Any
from uuid import UUID

from domain.ids import AggregateIdType
from domain.introspection import DefinitionError
from domain.introspection.annotations import (
    field_type_or_any,
    is_compatible_with_type,
    parse_annotation,
    qualified_class_name,
    signature,
)
from domain.introspection.class_checks import describe_field_type
from domain.introspection.public_events import candidate_keys, domain_event_of
from domain.introspection.reflection import methods_decorated_with_handles, nested_classes
from domain.messages import Command
from domain.type_names import with_article
from schemas import fields
from schemas.base import MessageSchema
from schemas.catalogue import SchemaCatalogue
from schemas.errors import CatalogueError
from schemas.fields.scalar_types import SCALAR_TYPES
from worker.definition.aggregate import Aggregate
from worker.definition.entry import Entry, command_classes_in_module, sorted_command_classes
from worker.runtime.exceptions import SettingsError

_SCHEMA_FIELD_BY_ID_TYPE = {each: SCALAR_TYPES[each].own for each in (UUID, int, str)}
# A method under `@handles` may have one of these names if the inherited one is never called.
_NAMES_THAT_HANDLERS_CALL = frozenset({"register", "removed", "saved", "unchanged", "unregister"})


def check_aggregate_definitions(entries: Sequence[Entry], catalogue: SchemaCatalogue) -> None:
    """Validate the aggregate definitions against each other and against their message schemas.

    Raises:
        CatalogueError: A schema, handler, key or event is missing, duplicated or inconsistent.
        DefinitionError: An id, a key or a command's `timestamp` has the wrong type.
    """
    mistake = next(_describe_definition_mistakes(entries, catalogue), None)
    if mistake:
        raise CatalogueError(mistake)
    entries_by_name = {entry.name: entry for entry in entries}
    for entry in entries:
        if isinstance(entry, Aggregate):
            _require_supported_id_type(entry)
    for entry in entries:
        for command in sorted_command_classes(entry.handler):
            schema = catalogue.by_class[command]
            _require_datetime_timestamp_field(command, schema)
            for key, kind in entry.aggregate_kind_by_id_field.items():
                if key in command.__dataclass_fields__:
                    _require_key_of_id_type(command, key, schema, entries_by_name[kind])


def check_handler_dependencies(entry: Entry, dependencies: Mapping[str, Any]) -> None:
    """Raise `SettingsError` unless a handler's constructor fits its configured dependencies."""
    try:
        signature(entry.handler).bind(*entry.leading_parameters, **dependencies)
    except TypeError as error:
        _, _, quoted = str(error).partition("'")
        parameter, _, _ = quoted.partition("'")
        if not parameter and entry.leading_parameters:
            problem = "must take the repository as its first parameter."
        elif parameter in dependencies:
            problem = f"does not take {parameter!r}, which `dependencies` gives."
        else:
            problem = f"needs {parameter!r}: name it in `dependencies`."
        handler = f"{qualified_class_name(entry.handler)}, the handler of {entry.name},"
        raise SettingsError(f"{entry.list_name}: {handler} {problem}") from error


def warn_of_hidden_methods(entry: Aggregate) -> None:
    """Log a warning for each method under `@handles` that hides one which handlers may call."""
    for name in methods_decorated_with_handles(entry.handler):
        if name in _NAMES_THAT_HANDLERS_CALL:
            # Not `warnings`, which a project's tests may turn into errors, and not structlog, which
            # writes to standard output in a program that has not configured it.
            logging.getLogger(__name__).warning(
                f"{qualified_class_name(entry.handler)}.{name} is under `@handles`, and hides"
                f" `CommandHandler.{name}`: `self.{name}(...)` no longer calls that. Rename the"
                f" method, for example to `on_{name}`: its name is not part of any message."
            )


def _describe_definition_mistakes(
    entries: Sequence[Entry], catalogue: SchemaCatalogue
) -> Iterator[str]:
    """Yield an error message for each mistake in the aggregate definitions, in a stable order."""
    for entry in entries:
        for message in (*sorted_command_classes(entry.handler), *entry.handler_events):
            if message not in catalogue.by_class:
                yield f"{qualified_class_name(message)} has no schema"

    yield from _describe_shared_names(entries)
    kinds = {entry.name for entry in entries if isinstance(entry, Aggregate)}
    handler_counts = Counter(
        command for entry in entries for command in sorted_command_classes(entry.handler)
    )
    for entry in entries:
        for command in command_classes_in_module(entry.commands):
            if command not in handler_counts:
                yield f"{qualified_class_name(command)} has no handler"
        for kind in entry.others.values():
            if kind not in kinds:
                yield f"{entry.name} names the unknown aggregate {kind} in `others`"
        if isinstance(entry, Aggregate):
            yield from _describe_non_dataclass_events(entry)
            yield from _describe_missing_keys(entry)
            yield from _describe_invalid_public_events(entry)
    for command, count in handler_counts.items():
        if count > 1:
            yield f"{command.__qualname__} has two handlers"


def _describe_shared_names(entries: Sequence[Entry]) -> Iterator[str]:
    for name, count in Counter(entry.name for entry in entries).items():
        namesakes = [entry for entry in entries if entry.name == name]
        if count > 1 and all(isinstance(entry, Aggregate) for entry in namesakes):
            yield f"two aggregates are named {name}"
        elif count > 1:
            yield f"an application service and another entry are both named {name}"


def _describe_non_dataclass_events(entry: Aggregate) -> Iterator[str]:
    event_base = getattr(entry.aggregate, "Event", None)
    events = [cls for cls in nested_classes(entry.aggregate) if event_base in cls.__mro__[1:]]
    common_bases = {base for event in events for base in event.__mro__[1:]}
    for event in events:
        if not is_dataclass(event) and event not in common_bases:
            name = qualified_class_name(event)
            yield f"{name} needs `@message` before it"


def _describe_missing_keys(entry: Aggregate) -> Iterator[str]:
    commands = sorted_command_classes(entry.handler)
    key = entry.keys[0]
    further_keys = [*entry.keys[1:], *entry.others]
    for command in commands:
        if key not in command.__dataclass_fields__:
            yield f"{qualified_class_name(command)} has no field {key!r}, its aggregate's key"
    for name in further_keys:
        if not any(name in command.__dataclass_fields__ for command in commands):
            yield f"{entry.name} names a key {name!r}, which is a field of none of its commands"


def _describe_invalid_public_events(entry: Aggregate) -> Iterator[str]:
    """Yield an error message for each public event that is not a domain event plus one id field."""
    for event in entry.handler.events:
        domain_event = domain_event_of(event)
        id_fields = candidate_keys(event)
        if domain_event is None:
            aggregate_name = entry.aggregate.__qualname__
            yield f"{qualified_class_name(event)} extends none of the events of {aggregate_name}"
        elif not id_fields and entry.keys[0] in domain_event.__dataclass_fields__:
            yield (
                f"{qualified_class_name(event)} must repeat `{entry.keys[0]}:"
                f" {entry.id_type.__name__}`, to mark it as the id"
            )
        elif len(id_fields) != 1:
            yield (
                f"{qualified_class_name(event)} must have one field more than"
                f" {domain_event.__qualname__}, the"
                f" id of its {entry.name}, and has {id_fields or 'none'}"
            )


def _require_supported_id_type(entry: Aggregate) -> None:
    dto = entry.mapping.dto
    if is_compatible_with_type(field_type_or_any(dto, "id"), entry.id_type):
        return
    # An explicit UUID column takes precedence over the annotation.
    if not getattr(entry.mapping.column("id").type, "as_uuid", False):
        raise DefinitionError(
            f"{describe_field_type(dto, 'id')}, but the id of an aggregate must be a UUID, an int"
            " or a str. Declare it as one of these, or as a `NewType` of one."
        )


def _require_key_of_id_type(
    command: type[Command], key: str, schema: MessageSchema, target: Entry
) -> None:
    expected_field = _SCHEMA_FIELD_BY_ID_TYPE[target.id_type]
    wire_field = _schema_field_for_attribute(schema, key)
    if target.id_type is UUID and isinstance(wire_field, fields.Uuid):
        return  # an explicit schema takes precedence over the annotation
    expected = f"the id of the {target.name} is {with_article(target.id_type)}"
    if not _can_hold_id(field_type_or_any(command, key), target.id_type):
        raise DefinitionError(
            f"{describe_field_type(command, key)}, but it is a key, and {expected}. Declare it as"
            f" `{target.id_type.__name__}`, or correct `keys` or `others` in the aggregate's entry."
        )
    may_be_converted = any(schema._hooks.values()) or hasattr(command, "__post_init__")
    wrong_fields = set(_SCHEMA_FIELD_BY_ID_TYPE.values()) - {expected_field}
    if type(wire_field) in wrong_fields and not may_be_converted:
        raise DefinitionError(
            f"{qualified_class_name(type(schema))} reads the key {key!r} of"
            f" {qualified_class_name(command)} as {type(wire_field).__name__}, but {expected}."
            f" Use `{expected_field.__name__}`."
        )


def _can_hold_id(hint: Any, id_type: AggregateIdType) -> bool:
    """Tell whether a key's annotation fits a type of id. `bool` is no `int`, an enum no `str`."""
    if id_type is UUID:
        return is_compatible_with_type(hint, UUID)
    return parse_annotation(hint).type in (id_type, Any, object)


def _require_datetime_timestamp_field(command: type[Command], schema: MessageSchema) -> None:
    is_read_as_datetime = isinstance(
        _schema_field_for_attribute(schema, "timestamp"), fields.Timestamp
    )
    if is_read_as_datetime and not is_compatible_with_type(
        field_type_or_any(command, "timestamp"), datetime
    ):
        raise DefinitionError(
            f"{describe_field_type(command, 'timestamp')}, but in every command that name is the"
            " datetime at which it was sent. Rename the field."
        )


def _schema_field_for_attribute(schema: MessageSchema, attribute: str) -> object:
    by_attribute = {field.attribute or name: field for name, field in schema.fields.items()}
    return by_attribute.get(attribute)
