"""Functions that generate an aggregate's default table, message schemas and snapshot class."""

import sys
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import make_dataclass
from functools import cache
from types import ModuleType
from typing import Any

from domain import CommandHandler
from domain.ids import AggregateIdType
from domain.introspection import DefinitionError
from domain.introspection.attributes import qualified_class_name, resolve_dataclass_field_types
from domain.introspection.class_checks import check_dto_has_id_and_version
from domain.introspection.public_events import (
    BASE_EVENT_FIELD_NAMES,
    domain_event_of,
    event_class_with_id_field,
    is_event_generated_for_aggregate,
)
from domain.introspection.reflection import dto_class_of, nested_classes
from domain.messages import Command, Event, Snapshot, Task
from persistence.mapping import Mapping as TableMapping
from persistence.table_derivation import plural, table
from schemas.base import SchemaClass
from schemas.catalogue import derive_missing_schemas_and_fields
from worker.runtime.exceptions import SettingsError

CommandHandlerClass = type[CommandHandler[Any]]
EventClassReplacements = Mapping[type[Event], type[Event]]


def sorted_command_classes(handler: CommandHandlerClass) -> list[type[Command]]:
    """Return the command classes that a command handler accepts, sorted by qualified name."""
    return sorted(handler.commands(), key=qualified_class_name)


def command_module_of_handler(handler: CommandHandlerClass) -> ModuleType:
    """Return the module that defines a handler's command classes, or else the handler's module."""
    commands = sorted_command_classes(handler)
    defining_class = commands[0] if commands else handler
    return sys.modules[defining_class.__module__]


def command_classes_in_module(module: ModuleType) -> list[type[Command]]:
    """Return the command classes that a module defines, in source order, without its tasks."""
    classes = (value for value in vars(module).values() if isinstance(value, type))
    commands = (cls for cls in classes if issubclass(cls, Command) and not issubclass(cls, Task))
    return [command for command in commands if command.__module__ == module.__name__]


def derive_aggregate_table_mapping(name: str, aggregate: type[Any]) -> TableMapping:
    """Map the DTO of an aggregate to a new table, whose name is the plural of `name`.

    Raises:
        DefinitionError: The aggregate names no DTO, or the DTO lacks `id` or `version`.
        MappingError: The table exists already, or a field cannot be stored.
    """
    dto = dto_class_of(aggregate)
    check_dto_has_id_and_version(dto)
    return TableMapping(dto, table(plural(name)))


def event_classes_with_aggregate_id(
    handler: CommandHandlerClass, aggregate: type[Any], key: str, id_type: AggregateIdType
) -> EventClassReplacements:
    """Build variants of an aggregate's generated events that carry its id in the field `key`.

    A handler generates its events when its class is defined, before the entry names the key.

    Args:
        handler: The handler of the aggregate.
        aggregate: The class of the aggregate.
        key: The field of the commands that holds the aggregate's id.
        id_type: The type of that id.

    Returns:
        The variant for each generated event; the event itself if it has that key already.

    Raises:
        DefinitionError: Events cannot have a field with the name of the key.
    """
    generated = [
        event for event in handler.events if is_event_generated_for_aggregate(event, aggregate)
    ]
    if key == "command_id":
        # Each command creates an aggregate with the command's id. In events, `command_id` is taken.
        key = "id"
    if generated and key in BASE_EVENT_FIELD_NAMES:
        raise DefinitionError(
            f"The key of {qualified_class_name(aggregate)} is {key!r}, but in every event that name"
            " belongs to the message itself. Rename the field in the aggregate's commands."
        )
    return {event: event_class_with_id_field(event, key, id_type) for event in generated}


def subclass_handler_with_other_events(
    handler: CommandHandlerClass, replacements: EventClassReplacements
) -> CommandHandlerClass:
    """Subclass a command handler to replace its event classes. Return it as is if none changes.

    The handler itself is never changed, so that one entry cannot affect another.
    """
    events = tuple(replacements.get(event, event) for event in handler.events)
    if events == tuple(handler.events):
        return handler
    namespace = {
        "__module__": handler.__module__,
        "__qualname__": handler.__qualname__,
        "events": events,
    }
    return type(handler.__name__, (handler,), namespace)


def public_event_classes_of_aggregate(
    handler: CommandHandlerClass, aggregate: type[Any]
) -> list[type[Event]]:
    """Return the public event class for each domain event class nested in an aggregate class."""
    public = _public_events_by_domain_event(handler.events)
    return [public[cls] for cls in nested_classes(aggregate) if cls in public]


def derive_missing_message_schemas(
    name: str,
    messages: Iterable[type[Command | Event]],
    written: Sequence[SchemaClass],
    handler: CommandHandlerClass,
    replacements: EventClassReplacements,
) -> tuple[SchemaClass, ...]:
    """Complete an aggregate's explicit message schemas, and generate those that are missing.

    Args:
        name: The name of the aggregate, with which the type of each message begins.
        messages: The commands and events that need a schema.
        written: The schemas that the entry lists.
        handler: The handler of the aggregate. A listed schema may name a domain event in place
            of the handler's public event.
        replacements: The events that the handler publishes in place of its generated ones.

    Returns:
        The schemas of all versions of the messages.

    Raises:
        CatalogueError: A field has no form in JSON.
    """
    types = {message: f"{name}.{message.__name__}" for message in messages}
    return derive_missing_schemas_and_fields(
        written, types, {**_public_events_by_domain_event(handler.events), **replacements}
    )


@cache
def build_snapshot_message_class(view: Any, name: str) -> type[Snapshot]:
    """Build a `Snapshot` message class with the fields of an aggregate's view dataclass.

    Raises:
        SettingsError: The view has a field with a name that every event uses.
    """
    types = resolve_dataclass_field_types(view)
    reserved = sorted(BASE_EVENT_FIELD_NAMES.intersection(types))
    if reserved:
        raise SettingsError(
            f"AGGREGATES: {name} cannot be in snapshots: its view has a field {reserved[0]!r}, as"
            " every event has. Rename the field, or name a `view` without it."
        )
    options: Any = {"frozen": True, "kw_only": True, "namespace": {"__doc__": Snapshot.__doc__}}
    snapshot = make_dataclass("Snapshot", types.items(), bases=(Snapshot,), **options)
    snapshot.__module__ = view.__module__
    return snapshot


def _public_events_by_domain_event(events: Iterable[type[Event]]) -> dict[type[Any], type[Event]]:
    """Map each domain event class to the public event class that extends it."""
    public_events = {}
    for event in events:
        domain_event = domain_event_of(event)
        if domain_event:
            public_events[domain_event] = event
    return public_events
