"""Collects the schemas of a component, and looks them up by class, public name and version."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from operator import attrgetter
from typing import Any

from marshmallow import ValidationError

from domain.attributes import name_of
from domain.definition_error import DefinitionError
from domain.messages import Command
from schemas.base import CommandSchema, EventSchema, MessageClass, SchemaClass
from schemas.checks import _check_message, all_fields
from schemas.errors import CatalogueError, NotUpcast
from schemas.fields.parts import derived, with_all_fields
from schemas.fields.rounding import forbid_rounding

_version = attrgetter("version")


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
