"""Generates and reads the classes of public events.

A *domain event*, such as `Account.Deposited`, is what an aggregate returns. Its *public event*
extends it and `Event`, and adds the aggregate's id. A project may write that class; otherwise it
is generated.
"""

from collections.abc import Collection, Iterable, Sequence
from contextlib import suppress
from dataclasses import fields, is_dataclass, make_dataclass
from functools import cache
from typing import Any, NamedTuple, TypeGuard

from domain.ids import AggregateIdType
from domain.introspection import DefinitionError
from domain.introspection.annotations import get_annotations, qualified_class_name
from domain.introspection.keys import (
    KeyNotFound,
    declared_id_type,
    default_key,
    find_key,
)
from domain.introspection.reflection import dto_class_of, nested_classes
from domain.messages import Command, Event

BASE_EVENT_FIELD_NAMES = frozenset(field.name for field in fields(Event))
"""The fields that every public event has."""

# Holds the `_GeneratedEventOrigin` of a generated class.
_GENERATED_FROM_ATTRIBUTE_NAME = "__generated_from__"


class _GeneratedEventOrigin(NamedTuple):
    """A generated event class's aggregate and type of id, and whether the handler had commands."""

    aggregate: type[Any]
    id_type: AggregateIdType
    has_commands: bool


def generate_missing_public_events(
    aggregate: type[Any], listed: Sequence[type[Event]], commands: Collection[type[Command]]
) -> tuple[type[Event], ...]:
    """Add a generated public event for each domain event of an aggregate that has none yet.

    Args:
        aggregate: The class of the aggregate.
        listed: The public events that a handler lists or inherits, also of other aggregates.
        commands: The commands of the handler, from which the name of the id field follows.

    Returns:
        The listed events, followed by the generated ones.

    Raises:
        DefinitionError: A domain event cannot be extended.
    """
    if commands:
        # Replace the events of a base handler that had no commands to take the key from.
        listed = [
            event
            for event in listed
            if not (
                is_event_generated_for_aggregate(event, aggregate)
                and _is_event_generated_without_commands(event)
            )
        ]
    covered = {domain_event_of(event) for event in listed}
    missing = [
        event for event in _domain_event_classes_of(aggregate, listed) if event not in covered
    ]
    if not missing:
        return tuple(listed)
    dto = None
    with suppress(DefinitionError):  # The aggregate's entry may name the DTO, or reports this.
        dto = dto_class_of(aggregate)
    origin = _GeneratedEventOrigin(aggregate, declared_id_type(dto), has_commands=bool(commands))
    key = _infer_key(aggregate, dto, commands)
    return (*listed, *(_generate_public_event(event, key, origin) for event in missing))


def generate_service_events(
    handler: type[Any], key: str | None, id_type: AggregateIdType
) -> list[type[Event]]:
    """Generate a public event for each domain event in the handler of an application service."""
    origin = _GeneratedEventOrigin(handler, id_type, has_commands=True)
    nested = _domain_event_classes_of(handler, listed=())
    events = [event for event in nested if not issubclass(event, Command)]
    return [_generate_public_event(event, key, origin) for event in events]


def event_with_key(event: type[Event], key: str, id_type: AggregateIdType) -> type[Event]:
    """Return a variant of a generated event that carries the aggregate's id in the field `key`."""
    generated: Any = event
    origin = vars(event)[_GENERATED_FROM_ATTRIBUTE_NAME]
    if candidate_keys(event) == [key] and origin.id_type is id_type:
        return event
    return _regenerate_event_with_key(generated, key, origin._replace(id_type=id_type))


def is_public_event(value: object) -> TypeGuard[type[Event]]:
    """Tell whether a value is a subclass of `Event`."""
    return isinstance(value, type) and issubclass(value, Event)


def is_generated_event(event: object) -> bool:
    """Tell whether a public event was generated, and not written in the project."""
    return is_public_event(event) and _GENERATED_FROM_ATTRIBUTE_NAME in vars(event)


def is_event_generated_for_aggregate(event: type[Event], aggregate: type[Any]) -> bool:
    """Tell whether a public event was generated for this aggregate or one of its bases."""
    return (
        is_generated_event(event)
        and vars(event)[_GENERATED_FROM_ATTRIBUTE_NAME].aggregate in aggregate.__mro__
    )


def domain_event_of(event: object) -> type[Any] | None:
    """Return the domain event that a public event extends, or None if there is none."""
    bases = event.__mro__ if is_public_event(event) else ()
    return next((b for b in bases if is_dataclass(b) and not issubclass(b, Event)), None)


def public_events_by_domain_event(events: Iterable[type[Event]]) -> dict[type[Any], type[Event]]:
    """Map each domain event to the public event that extends it."""
    public_events = {}
    for event in events:
        domain_event = domain_event_of(event)
        if domain_event:
            public_events[domain_event] = event
    return public_events


def candidate_keys(event: type[Event]) -> list[str]:
    """Return the fields of a public event that may be the aggregate's id. A valid event has one.

    These are the fields that it adds to its domain event. If it adds none, they are the fields of
    the domain event that it declares again.
    """
    names = [field.name for field in fields(event) if field.name not in BASE_EVENT_FIELD_NAMES]
    inherited = getattr(domain_event_of(event), "__dataclass_fields__", ())
    added = [name for name in names if name not in inherited]
    if added:
        return added
    public_bases = filter(is_public_event, event.__mro__)
    declared = {name for base in public_bases for name in get_annotations(base)}
    return [name for name in names if name in declared]


def _is_event_generated_without_commands(generated: type[Event]) -> bool:
    return not vars(generated)[_GENERATED_FROM_ATTRIBUTE_NAME].has_commands


def _domain_event_classes_of(
    aggregate: type[Any], listed: Sequence[type[Event]]
) -> list[type[Any]]:
    """Return the dataclasses in an aggregate that are events, without their common bases.

    An inner class `Event` marks them. Without one, every dataclass in the aggregate is an event,
    unless the project writes the aggregate's public events itself.
    """
    nested = nested_classes(aggregate)
    marker = getattr(aggregate, "Event", object)
    if marker is object and any(_is_handwritten_public_event(event, nested) for event in listed):
        return []
    events = [cls for cls in nested if is_dataclass(cls) and marker in cls.__mro__[1:]]
    common_bases = {base for event in events for base in event.__mro__[1:]}
    return [event for event in events if event not in common_bases]


def _is_handwritten_public_event(event: type[Event], nested: list[type[Any]]) -> bool:
    """Tell whether a public event class is handwritten and extends an event of this aggregate.

    A domain event outside any class counts as an event of this aggregate.
    """
    domain_event = domain_event_of(event)
    if domain_event is None or is_generated_event(event):
        return False
    is_inside_a_class = "." in domain_event.__qualname__.rpartition("<locals>.")[2]
    return domain_event in nested or not is_inside_a_class


def _infer_key(
    aggregate: type[Any], dto: type[Any] | None, commands: Collection[type[Command]]
) -> str:
    """Infer the name of the aggregate's id field from a handler's commands, or use a default.

    That happens in unit tests. An unknown key is no error here: the aggregate's entry may name it,
    and reports it if it does not.
    """
    try:
        key = find_key(
            list(filter(is_dataclass, commands)),
            dto,
            [aggregate.__name__],
            id_type=declared_id_type(dto),
        )
    except KeyNotFound:
        key = default_key(aggregate.__name__)
    return "id" if key in BASE_EVENT_FIELD_NAMES else key


@cache
def _regenerate_event_with_key(
    generated: Any, key: str, origin: _GeneratedEventOrigin
) -> type[Event]:
    # Cached, so that a copy of an entry gets the classes that its schemas refer to.
    domain_event, _ = generated.__bases__
    return _generate_public_event(domain_event, key, origin)


def _generate_public_event(
    domain_event: type[Any], key: str | None, origin: _GeneratedEventOrigin
) -> type[Event]:
    options: Any = {"frozen": True, "kw_only": True}
    namespace: dict[str, Any] = {
        "__doc__": domain_event.__doc__,
        "__module__": domain_event.__module__,
        _GENERATED_FROM_ATTRIBUTE_NAME: origin,
    }
    if hasattr(domain_event, "__post_init__"):
        # It has run on the domain event. A second run could change the values again.
        namespace["__post_init__"] = lambda *_: None
    try:
        key_fields = [(key, origin.id_type)] if key else []
        keyed = make_dataclass("Keyed", key_fields, bases=(Event,), **options)
        bases = (domain_event, keyed)
        event = make_dataclass(
            domain_event.__name__, (), bases=bases, namespace=namespace, **options
        )
    except TypeError as error:
        raise DefinitionError(
            f"{qualified_class_name(domain_event)} cannot be published with the key {key!r}:"
            f" {error}. Declare it with `@message`."
        ) from error
    event.__module__ = domain_event.__module__  # `make_dataclass` resets it
    return event
