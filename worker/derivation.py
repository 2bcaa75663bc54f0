"""Derives the parts that an aggregate's entry leaves out: table, schemas and snapshot class."""

import sys
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import make_dataclass
from functools import cache
from types import ModuleType
from typing import Any

from domain.attributes import field_types, qualified_name
from domain.class_checks import check_dto_fields
from domain.definition_error import DefinitionError
from domain.handling import CommandHandler
from domain.messages import Command, Event, Snapshot
from domain.public_events import (
    ENVELOPE_FIELDS,
    domain_event_of,
    event_class_with_id_field,
    is_generated_for,
)
from domain.reflection import dto_class_of, nested_classes
from persistence.mapping import Mapping as TableMapping
from persistence.mapping import plural, table
from schemas.base import SchemaClass
from schemas.catalogue import complete_schemas
from worker.runtime.exceptions import SettingsError

HandlerClass = type[CommandHandler[Any]]
EventReplacements = Mapping[type[Event], type[Event]]


def sorted_commands(handler: HandlerClass) -> list[type[Command]]:
    """Return the commands of a handler in an order that is the same at every start."""
    return sorted(handler.commands(), key=qualified_name)


def command_module(handler: HandlerClass) -> ModuleType:
    """Return the module of a handler's commands, or that of the handler if it has none."""
    commands = sorted_commands(handler)
    defining_class = commands[0] if commands else handler
    return sys.modules[defining_class.__module__]


def commands_of(module: ModuleType) -> list[type[Command]]:
    """Return the commands that a module defines, in their order; imported ones are left out."""
    classes = (value for value in vars(module).values() if isinstance(value, type))
    commands = (cls for cls in classes if issubclass(cls, Command))
    return [command for command in commands if command.__module__ == module.__name__]


def derive_mapping(name: str, aggregate: type[Any]) -> TableMapping:
    """Map the DTO of an aggregate to a new table, whose name is the plural of `name`.

    Raises:
        DefinitionError: The aggregate names no DTO, or the DTO lacks `id` or `version`.
        MappingError: The table exists already, or a field cannot be stored.
    """
    dto = dto_class_of(aggregate)
    check_dto_fields(dto)
    return TableMapping(dto, table(plural(name)))


def events_with_key(handler: HandlerClass, aggregate: type[Any], key: str) -> EventReplacements:
    """Build variants of an aggregate's generated events that carry its id in the field `key`.

    A handler generates its events when its class is defined, before the entry names the key.

    Args:
        handler: The handler of the aggregate.
        aggregate: The class of the aggregate.
        key: The field of the commands that holds the aggregate's id.

    Returns:
        The variant for each generated event; the event itself if it has that key already.

    Raises:
        DefinitionError: Events cannot have a field with the name of the key.
    """
    generated = [event for event in handler.events if is_generated_for(event, aggregate)]
    if key == "command_id":
        # Each command creates an aggregate with the command's id. In events, `command_id` is taken.
        key = "id"
    if generated and key in ENVELOPE_FIELDS:
        raise DefinitionError(
            f"The key of {qualified_name(aggregate)} is {key!r}, but in every event that name"
            " belongs to the message itself. Rename the field in the aggregate's commands."
        )
    return {event: event_class_with_id_field(event, key) for event in generated}


def replace_events(handler: HandlerClass, replacements: EventReplacements) -> HandlerClass:
    """Return a subclass of a handler that publishes other events, or the handler if none differs.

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


def own_public_events(handler: HandlerClass, aggregate: type[Any]) -> list[type[Event]]:
    """Return the public events for the domain events inside an aggregate, in their order."""
    public = _index_by_domain_event(handler.events)
    return [public[cls] for cls in nested_classes(aggregate) if cls in public]


def derive_schemas(
    name: str,
    messages: Iterable[type[Command | Event]],
    written: Sequence[SchemaClass],
    handler: HandlerClass,
    replacements: EventReplacements,
) -> tuple[SchemaClass, ...]:
    """Complete the schemas that an entry lists, and derive one for every other message.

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
    return complete_schemas(
        written, types, {**_index_by_domain_event(handler.events), **replacements}
    )


@cache
def snapshot_class(view: Any, name: str) -> type[Snapshot]:
    """Build the message that carries the fields of a view to a subscriber.

    Raises:
        SettingsError: The view has a field with a name that every event uses.
    """
    types = field_types(view)
    reserved = sorted(ENVELOPE_FIELDS.intersection(types))
    if reserved:
        raise SettingsError(
            f"AGGREGATES: {name} cannot be in snapshots: its view has a field {reserved[0]!r}, as"
            " every event has. Rename the field, or name a `view` without it."
        )
    options: Any = {"frozen": True, "kw_only": True, "namespace": {"__doc__": Snapshot.__doc__}}
    snapshot = make_dataclass("Snapshot", types.items(), bases=(Snapshot,), **options)
    snapshot.__module__ = view.__module__
    return snapshot


def _index_by_domain_event(events: Iterable[type[Event]]) -> dict[type[Any], type[Event]]:
    """Map each domain event class to the public event class that extends it."""
    public_events = {}
    for event in events:
        domain_event = domain_event_of(event)
        if domain_event:
            public_events[domain_event] = event
    return public_events
