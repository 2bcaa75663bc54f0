"""The schemas of commands and events, their catalogue, and whether they fit together."""

import dataclasses
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from operator import attrgetter
from typing import Any, ClassVar

from marshmallow import Schema, ValidationError, fields, missing

from domain import messages
from domain.attributes import has_default, name_of
from domain.definition_error import DefinitionError
from domain.messages import Command, Event
from schemas import fields as ours
from schemas.fields import Timestamp, Uuid
from schemas.fields.base import said
from schemas.fields.parts import FastSchema, derived, with_all_fields
from schemas.fields.rounding import forbid_rounding

_ONCE = "Made by the sender, one for each command. Sent again under its id, it is applied once."


class CatalogueError(Exception):
    """The schemas do not fit each other or the domain: a mistake in the program, found at start."""


class NotUpcast(Exception):
    """What an upcaster made fits no schema: a mistake in the program, found with the command."""


@dataclasses.dataclass(eq=False, repr=False)
class Undecodable(Exception):
    """A body that is no command. `kind` is the dead letter's; `errors` names the fields.

    `reason` is public, `bug` is not: what the program raised where it could not even refuse.
    """

    kind: str
    reason: str
    errors: dict[str, list[str]] = dataclasses.field(default_factory=dict)
    bug: Exception | None = None

    def __str__(self) -> str:
        return self.reason


def too_deep() -> Undecodable:
    """Return the fault of a body whose objects and lists are more than Python can follow."""
    return Undecodable("malformed", "The body is nested too deeply.")


class MessageSchema(FastSchema):
    """One message on the wire: `type` is its public name, `version` its `schema-version`."""

    type: ClassVar[str]
    version: ClassVar[int] = 1


class CommandSchema(MessageSchema):
    """The schema of one command class; loads what a sender published.

    `upcast`: of an earlier version, a static method that makes of its content that of the next.
    """

    message: ClassVar[type[Command]]
    upcast: ClassVar[Callable[[dict[str, Any]], dict[str, Any]] | None] = None

    command_id = Uuid(required=True, metadata=said(_ONCE))
    timestamp = Timestamp(metadata=said("When it was decided. Left out: when it arrives."))


class EventSchema(MessageSchema):
    """The schema of one event class; dumps what subscribers read."""

    message: ClassVar[type[Any]]  # the aggregate's own event names the one that is published

    event_id = Uuid(required=True, metadata=said("The same whenever it is published again."))
    command_id = Uuid(required=True, metadata=said("The command that it came of."))
    timestamp = Timestamp(required=True, metadata=said("When it happened."))


_COMPUTED = (fields.Constant, fields.Function, fields.Method)  # need no attribute
_version = attrgetter("version")

MessageClass = type[Command | Event]
SchemaClass = type[CommandSchema | EventSchema]


class Catalogue:
    """Which public name and version belongs to which class."""

    def __init__(self, schemas: Iterable[SchemaClass]) -> None:
        every = [schema_class() for schema_class in schemas]
        # Of a message with several versions, the newest.
        self.by_class = {schema.message: schema for schema in sorted(every, key=_version)}
        self.commands = {(s.type, s.version): s for s in every if isinstance(s, CommandSchema)}
        events = [schema for schema in every if isinstance(schema, EventSchema)]
        self.events: dict[MessageClass, list[EventSchema]] = {s.message: [] for s in events}
        for schema in sorted(events, key=_version):
            self.events[schema.message].append(schema)
        for first, *others in self.events.values():
            for other in (schema for schema in others if schema.type != first.type):
                raise CatalogueError(
                    f"{name_of(type(first))} and {name_of(type(other))} are both schemas of the"
                    f" event {name_of(first.message)}, which can be published under one name only"
                )
        names = Counter((schema.type, schema.version) for schema in every)
        for name, version in (name for name, count in names.items() if count > 1):
            raise CatalogueError(f"two schemas are named {name} version {version}")
        for message_schema in every:
            _check_message(message_schema)
        for field in (field for schema in events for field in all_fields(schema)):
            forbid_rounding(field)
        for (name, version), command in self.commands.items():
            if type(command).upcast and (name, version + 1) not in self.commands:
                raise CatalogueError(
                    f"{name} version {version} has an upcaster to version {version + 1}, of which"
                    " there is no schema"
                )

    def upcast(self, schema: CommandSchema, content: dict[str, Any]) -> dict[str, Any]:
        """Return the fields of the command; `content` is what its own schema has let through.

        Raises `NotUpcast`, or what an author's upcaster raises: the sender has done nothing wrong.
        """
        # Whatever an upcaster does, a command stays the one that its sender named.
        kept = {n: value for n, value in content.items() if n in Command.__dataclass_fields__}
        while step := type(schema).upcast:
            content = {**step(dict(content)), **kept}
            schema = self.commands[schema.type, schema.version + 1]
        try:
            return schema.read(content)
        except ValidationError as error:
            raise NotUpcast(
                f"what the upcasters of an earlier {schema.type} make does not fit version"
                f" {schema.version}: {error.messages_dict}"
            ) from None


def schemas_of(
    written: Sequence[SchemaClass],
    names: Mapping[type[Any], str],
    published: Mapping[type[Any], MessageClass],
) -> tuple[SchemaClass, ...]:
    """Return the schemas that are written, and those that follow from the classes of messages.

    `names`: each message with the public name that it gets unless a schema has another.
    `published`: the component's events by the aggregate's own. Only the newest version of a message
    has all fields of its class.
    """
    schemas: list[Any] = []
    for schema in written:
        message = published.get(schema.message, schema.message)
        type = getattr(schema, "type", None) or names.get(message, message.__name__)
        schemas.append(derived(schema, schema, message=message, type=type))
    newest = {schema.message: schema for schema in sorted(schemas, key=_version)}
    for message, name in names.items():
        last = newest.get(message)
        if last is None or getattr(last, "upcast", None):  # which leads to the class as it is now
            base = CommandSchema if issubclass(message, Command) else EventSchema
            about = {"type": last.type, "version": last.version + 1} if last else {"type": name}
            newest[message] = derived(base, message, message=message, **about)
            schemas.append(newest[message])
    try:
        return tuple(
            with_all_fields(schema, schema.message) if schema in newest.values() else schema
            for schema in schemas
        )
    except DefinitionError:
        raise  # it is a whole sentence already
    except TypeError as error:
        raise CatalogueError(str(error)) from error


def _check_message(schema: CommandSchema | EventSchema) -> None:
    """Raise `CatalogueError` where it does not fit its class; hooks and upcasters hide that."""
    way = "load" if isinstance(schema, CommandSchema) else "dump"
    has_hooks = schema._hooks[f"pre_{way}"] or schema._hooks[f"post_{way}"]
    if not (has_hooks or getattr(schema, "upcast", None)):
        _check_fields(schema, schema.message)
    for field in all_fields(schema):
        if better := _better_field(field):
            raise CatalogueError(
                f"field {field.name!r} of {name_of(type(schema))} is marshmallow's"
                f" {type(field).__name__}, whose values JSON cannot take: use {better}"
            )
        if isinstance(field, ours.Nested):
            _check_fields(field.schema, field.schema.part)


def _check_fields(schema: FastSchema, message: type[Any]) -> None:
    """Compare the fields. A sender must give those for which the class has no default."""
    is_event = isinstance(schema, EventSchema)
    described = {field.attribute or name: field for name, field in schema.fields.items()}
    for field in dataclasses.fields(message):
        by_schema = described.pop(field.name, None)
        if is_event or has_default(field) or not field.init:
            continue
        if by_schema is None or not (by_schema.required or by_schema.load_default is not missing):
            raise CatalogueError(
                f"{name_of(type(schema))} must have a field {field.name!r} that is required, as"
                f" {name_of(message)} has no default"
            )
    for name, by_schema in described.items():  # what the class does not have
        # An event may also publish a property.
        is_read = is_event and hasattr(message, name)
        if not is_read and not isinstance(by_schema, _COMPUTED):
            raise CatalogueError(
                f"{name_of(type(schema))} has a field {name!r}, which {name_of(message)} has not"
            )


def _better_field(field: fields.Field[Any]) -> str | None:
    """Return what to use instead of a field that makes of a value what JSON cannot take."""
    if isinstance(field, fields.Decimal) and not field.as_string:
        return "schemas.fields.Decimal, which is text"
    if isinstance(field, fields.Float) and field.allow_nan:
        return "schemas.fields.Decimal, or leave allow_nan out"
    if isinstance(field, fields.Enum) and field.by_value:
        values = [member.value for member in field.enum]
        if not all(isinstance(value, str | int | float | None) for value in values):
            return "schemas.fields.Enum, and text as values"
    return None


def all_fields(schema: Schema, seen: frozenset[type] = frozenset()) -> Iterator[fields.Field[Any]]:
    """Yield the fields, and those inside them; a schema may contain itself."""
    if type(schema) in seen:
        return
    waiting = list(schema.fields.values())
    for field in waiting:  # which gets longer meanwhile
        yield field
        if isinstance(field, ours.Nested | fields.Nested):
            yield from all_fields(field.schema, seen | {type(schema)})
        elif isinstance(field, ours.List | ours.Mapping | fields.List):
            waiting.append(field.inner)
        elif isinstance(field, fields.Dict):
            waiting += filter(None, (field.key_field, field.value_field))
        elif isinstance(field, fields.Tuple):
            waiting += field.tuple_fields


class CommandRejected(EventSchema):
    message = messages.CommandRejected

    def write(self, message: Any) -> dict[str, Any]:
        """Write the rejection, also if its `DomainError` has a code that is no text."""
        if not isinstance(message.code, str):
            code = getattr(message.code, "value", message.code)  # of an enum member
            message = dataclasses.replace(message, code=str(code))
        return super().write(message)


class CommandFailed(EventSchema):
    message = messages.CommandFailed

    command_id = Uuid(
        allow_none=True,
        metadata=said("The command; null in the answer to a message in which no id was found."),
    )


# The messages that every component has.
_COMMANDS = messages.CancelCommand, messages.SendSnapshot
_EVENTS = messages.CommandCancelled, messages.SnapshotBegun, messages.SnapshotSent
_NAMES = {message: message.__name__ for message in (*_COMMANDS, *_EVENTS)}
SCHEMAS = schemas_of([CommandRejected, CommandFailed], _NAMES, published={})
