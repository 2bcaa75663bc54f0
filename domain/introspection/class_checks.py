"""Functions that validate the definition of one handler, command, event or DTO class.

Each check raises `DefinitionError` for the first mistake that it finds.
"""

from collections.abc import Collection
from dataclasses import MISSING, Field, fields, is_dataclass
from datetime import datetime
from inspect import Parameter
from typing import Any
from uuid import UUID

from domain.ids import AggregateIdType
from domain.introspection import DefinitionError
from domain.introspection.annotations import (
    field_type_or_any,
    get_annotations,
    is_compatible_with_type,
    parse_annotation,
    qualified_class_name,
    signature,
)
from domain.introspection.functions import check_is_synchronous
from domain.introspection.public_events import (
    BASE_EVENT_FIELD_NAMES,
    candidate_keys,
    domain_event_of,
    is_public_event,
)
from domain.introspection.reflection import methods_decorated_with_handles
from domain.messages import Command, Event
from domain.type_names import with_article

# Without an inner `class Event`, a value object inside an aggregate counts as an event, too.
_NOT_AN_EVENT_HINT = "If this class is not an event, derive the events from an inner `class Event`."


def check_handler_methods(handler: type[Any]) -> None:
    """Check that each `@handles` method is the only one for a `Command` class."""
    method_names: dict[type[Command], str] = {}
    methods = methods_decorated_with_handles(handler)
    for name, method in methods.items():
        place = f"{qualified_class_name(handler)}.{name}"
        command = method.handles
        if not (isinstance(command, type) and issubclass(command, Command)):
            raise DefinitionError(
                f"{place} handles {command!r}, which is not a command. Derive it from `Command`."
            )
        # Of two methods for a command, the alphabetically last one is used. That is intended
        # only if a subclass has added it.
        earlier_name = method_names.get(command, name)
        is_different_method = methods[earlier_name] != method
        if is_different_method and not _is_defined_in_deeper_subclass(handler, name, earlier_name):
            raise DefinitionError(
                f"{qualified_class_name(handler)} has two methods for"
                f" {qualified_class_name(command)}: {earlier_name} and"
                f" {name}. Remove one, or give an overriding method the name of the one that it"
                " replaces."
            )
        method_names[command] = name


def check_handler_methods_are_synchronous(handler: type[Any]) -> None:
    """Check that no `@handles` method is `async`."""
    for name, method in methods_decorated_with_handles(handler).items():
        check_is_synchronous(method, f"{qualified_class_name(handler)}.{name}")


def check_names_are_not_hidden(handler: type[Any], base: type[Any], names: Collection[str]) -> None:
    """Raise `DefinitionError` if a method under `@handles` has one of these names of its base."""
    for name in methods_decorated_with_handles(handler):
        if name in names:
            raise DefinitionError(
                f"{qualified_class_name(handler)}.{name} is under `@handles`, but hides"
                f" `{base.__name__}.{name}`, which this handler needs. Rename the method, for"
                f" example to `on_{name}`: its name is not part of any message."
            )


def check_command_class(command: type[Command]) -> None:
    """Check that a command is a dataclass, and that it does not use `command_id` for other data."""
    _check_has_dataclass_decorator(command)
    if not is_compatible_with_type(field_type_or_any(command, "command_id"), UUID):
        raise DefinitionError(
            f"{describe_field_type(command, 'command_id')}, but in every command that name is the"
            " UUID by which repeats are recognized. Rename the field."
        )


def check_public_event_class(event: object, handler: type[Any]) -> None:
    """Check that a public event class can be constructed from the domain event that it extends."""
    if not is_public_event(event):
        raise DefinitionError(
            f"{qualified_class_name(handler)}.events lists {event!r}, which does not extend"
            " `Event`. For the events of another aggregate, list the `events` of its handler."
        )
    domain_event = domain_event_of(event)
    if domain_event is not None:
        _check_has_dataclass_decorator(domain_event)
        _check_reserved_event_fields(domain_event)
        _check_event_id_fields_not_shadowed(event, domain_event)
        _check_event_constructor_arguments(event, domain_event)


def check_event_id_type(event: type[Event], id_type: AggregateIdType) -> None:
    """Check that the field in which a public event carries its aggregate's id can hold that id."""
    id_fields = candidate_keys(event)
    domain_event = domain_event_of(event)
    if domain_event is None or len(id_fields) != 1:
        return  # The checks at startup report these mistakes.
    # With a UUID, a public event may declare `str`: both have the same form in JSON.
    for cls in (domain_event,) if id_type is UUID else (domain_event, event):
        if not is_compatible_with_type(field_type_or_any(cls, id_fields[0]), id_type):
            raise DefinitionError(
                f"{describe_field_type(cls, id_fields[0])}, but the published event carries the id"
                f" of its aggregate, {with_article(id_type)}, under that name. Change the type,"
                " or rename the field."
            )


def check_dto_is_trackable(dto: type[Any]) -> None:
    """Check that a DTO class is not frozen and has no slots, so that the repository can set it."""
    parameters = getattr(dto, "__dataclass_params__", None)
    if parameters is not None and parameters.frozen:
        raise DefinitionError(
            f"{qualified_class_name(dto)} is frozen, but the repository has to set the fields of a"
            " DTO, such as `version`. Remove `frozen=True`."
        )
    if not any("__dict__" in vars(base) for base in dto.__mro__):
        raise DefinitionError(
            f"{qualified_class_name(dto)} has slots, but the repository needs the `__dict__` of a"
            " DTO to track its fields. Remove `slots=True` or `__slots__`."
        )


def check_dto_has_id_and_version(dto: type[Any]) -> None:
    """Check that a table can be derived from a DTO: it is a dataclass with `id` and `version`."""
    check_is_dataclass(dto)
    _check_has_dataclass_decorator(dto)
    for name, declaration in {"id": "id: UUID", "version": "version: int = 0"}.items():
        if name not in dto.__dataclass_fields__:
            raise DefinitionError(
                f"{qualified_class_name(dto)} has no field {name!r}, which every DTO needs. Add"
                f" `{declaration}`."
            )


def check_is_dataclass(cls: type[Any]) -> None:
    """Check that a class is a dataclass, so that other parts can be derived from its fields."""
    if not is_dataclass(cls):
        raise DefinitionError(
            f"{qualified_class_name(cls)} is not a dataclass. Put `@dataclass` before it."
        )


def describe_field_type(cls: type[Any], name: str) -> str:
    """Return `<class>.<field> has the type <type>`, as the beginning of an error message."""
    plain = parse_annotation(field_type_or_any(cls, name)).type
    type_name = plain.__name__ if isinstance(plain, type) else repr(plain)
    return f"{qualified_class_name(cls)}.{name} has the type {type_name}"


def _is_defined_in_deeper_subclass(cls: type[Any], attribute: str, other_attribute: str) -> bool:
    """Tell whether `attribute` comes from a more derived class than `other_attribute`."""
    return _inheritance_depth(cls, attribute) < _inheritance_depth(cls, other_attribute)


def _inheritance_depth(cls: type[Any], attribute: str) -> int:
    return next(depth for depth, base in enumerate(cls.__mro__) if attribute in vars(base))


def _check_has_dataclass_decorator(cls: type[Any]) -> None:
    for name, annotation in get_annotations(cls).items():
        if name in cls.__dataclass_fields__ or "ClassVar" in str(annotation):
            continue
        is_constant = hasattr(cls, name) and not isinstance(getattr(cls, name), Field)
        if not is_constant and "__dataclass_fields__" not in vars(cls):
            raise DefinitionError(
                f"{qualified_class_name(cls)}.{name} is not a field, because the class has no"
                " decorator of its own. Put `@message` before it, or the `@dataclass(...)` of its"
                " base class."
            )


def _check_reserved_event_fields(domain_event: type[Any]) -> None:
    """Check a domain event's use of the reserved names `command_id`, `event_id`, `timestamp`."""
    own_fields = {field.name: field for field in fields(domain_event)}
    if "command_id" in own_fields:
        raise DefinitionError(
            f"{qualified_class_name(domain_event)}.command_id has the name under which every event"
            " carries the id of its command. Rename or remove the field."
            f" {_NOT_AN_EVENT_HINT}"
        )
    if "event_id" in own_fields and own_fields["event_id"].default_factory is MISSING:
        raise DefinitionError(
            f"{qualified_class_name(domain_event)}.event_id would become the id of the message, so"
            " subscribers"
            " would take different events for repeats. Rename the field or, if it is the id of the"
            " message, give it `field(default_factory=uuid4)`."
            f" {_NOT_AN_EVENT_HINT}"
        )
    timestamp_type = field_type_or_any(domain_event, "timestamp")
    if "timestamp" in own_fields and not is_compatible_with_type(timestamp_type, datetime):
        raise DefinitionError(
            f"{describe_field_type(domain_event, 'timestamp')}, but in every event that name is the"
            " datetime at which it happened. Rename the field."
            f" {_NOT_AN_EVENT_HINT}"
        )


def _check_event_id_fields_not_shadowed(event: type[Event], domain_event: type[Any]) -> None:
    id_fields = candidate_keys(event)
    for name in sorted(BASE_EVENT_FIELD_NAMES.union(id_fields)):
        if isinstance(getattr(event, name, None), property):
            raise DefinitionError(
                f"{qualified_class_name(domain_event)}.{name} is a property, but the published"
                " event has a field of that name. Rename the property."
            )


def _check_event_constructor_arguments(event: type[Event], domain_event: type[Any]) -> None:
    """Check that there is a value for each required parameter of a public event."""
    available = {
        "command_id",
        *candidate_keys(event),
        *(f.name for f in fields(domain_event)),
    }
    for name, parameter in signature(event).parameters.items():
        is_variadic = parameter.kind in (Parameter.VAR_POSITIONAL, Parameter.VAR_KEYWORD)
        if name not in available and parameter.default is Parameter.empty and not is_variadic:
            raise DefinitionError(
                f"{qualified_class_name(event)}.{name} is required, but is not a field of"
                f" {qualified_class_name(domain_event)}. Make it a field there, or give it a"
                " default."
            )
