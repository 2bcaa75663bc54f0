"""Collects the schemas of a component, and looks them up by class, public name and version."""

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from copy import copy
from operator import attrgetter
from typing import Any

from marshmallow import ValidationError

from domain.ids import MAX_TEXT_ID_LENGTH
from domain.introspection import DefinitionError
from domain.introspection.annotations import qualified_class_name
from domain.introspection.public_events import candidate_keys, is_generated_event
from domain.messages import Command, InternalCommand
from schemas.base import CommandSchema, EventSchema, MessageClass, SchemaClass
from schemas.checks import (
    check_hooks_lose_no_field,
    check_schema_matches_message_class,
    make_field_refuse_rounding,
    walk_schema_fields,
)
from schemas.errors import CatalogueError, NotUpcast
from schemas.fields import Text
from schemas.fields.parts import (
    add_schema_fields_from_dataclass,
    declared_json_names,
    make_schema_class,
)
from schemas.foreign_limits import check_foreign_limits
from schemas.validators import make_false_invalid

_get_schema_version = attrgetter("version")


class SchemaCatalogue:
    """An index of all message schemas of a component. Creating it validates them.

    Args:
        schemas: The schema classes of all commands and events, in all their versions.

    Attributes:
        by_class: The newest schema of each message class.
        commands: The schemas of commands, by public name and version.
        events: The schemas of each event class, the oldest version first.
        published_events: The same without `private_events`, which only the history stores.

    Raises:
        CatalogueError: Two schemas conflict, or a schema does not match its class.
    """

    def __init__(
        self, schemas: Iterable[SchemaClass], private_events: Collection[MessageClass] = ()
    ) -> None:
        instances = [schema_class() for schema_class in schemas]
        commands = [schema for schema in instances if isinstance(schema, CommandSchema)]
        events = [schema for schema in instances if isinstance(schema, EventSchema)]

        oldest_first = sorted(instances, key=_get_schema_version)
        self.by_class = {schema.message: schema for schema in oldest_first}
        self.commands = {(schema.type, schema.version): schema for schema in commands}
        self.events: dict[MessageClass, list[EventSchema]] = {
            schema.message: [] for schema in events
        }
        for event_schema in sorted(events, key=_get_schema_version):
            self.events[event_schema.message].append(event_schema)
        self.published_events = {
            event: versions
            for event, versions in self.events.items()
            if event not in private_events
        }

        self._check_each_event_has_one_name()
        _check_message_names_are_unique(instances)
        for schema in instances:
            check_schema_matches_message_class(schema)
        for schema in self.by_class.values():  # An older version need not have today's fields.
            if isinstance(schema, EventSchema):
                check_hooks_lose_no_field(schema)
            else:
                check_foreign_limits(schema, schema.message)
        for schema in commands:
            make_false_invalid(schema)
        for schema in instances:  # Commands are written, too, as follow-ups.
            for field in walk_schema_fields(schema):
                make_field_refuse_rounding(field)
        self._check_upcasters_have_targets()

    def add_builtin_commands(self, schemas: Iterable[SchemaClass]) -> None:
        """Add the schemas of built-in commands whose names are free, without validating them."""
        for schema_class in schemas:
            schema = schema_class()
            assert isinstance(schema, CommandSchema)
            self.by_class[schema.message] = schema
            self.commands[schema.type, schema.version] = schema

    def upcast(self, schema: CommandSchema, content: dict[str, Any]) -> dict[str, Any]:
        """Convert the content of an older version of a command to the arguments of its class.

        An exception of an upcaster passes through: it is the project's fault, not the sender's.

        Args:
            schema: The schema of the version that was sent.
            content: The JSON object, which `schema` has already validated.

        Raises:
            NotUpcast: The schema of the newest version refuses the converted content.
        """
        # An upcaster cannot change the id or the timestamp that the sender gave the command.
        envelope = {
            name: content[schema.wire_name(name)]
            for name in Command.__dataclass_fields__
            if schema.wire_name(name) in content
        }
        while upcaster := type(schema).upcast:
            schema = self.commands[schema.type, schema.version + 1]
            content = {**upcaster(dict(content))}
            content |= {schema.wire_name(name): value for name, value in envelope.items()}
        try:
            return schema.read(content)
        except ValidationError as error:
            raise NotUpcast(
                f"the upcasters of {schema.type} returned content that is invalid in version"
                f" {schema.version}: {error.messages_dict}"
            ) from None

    def _check_each_event_has_one_name(self) -> None:
        for first, *others in self.events.values():
            for other in others:
                if other.type != first.type:
                    raise CatalogueError(
                        f"{qualified_class_name(type(first))} and"
                        f" {qualified_class_name(type(other))} are both schemas of the"
                        f" event {qualified_class_name(first.message)}, which can be published"
                        " under one name only"
                    )

    def _check_upcasters_have_targets(self) -> None:
        for (name, version), schema in self.commands.items():
            if type(schema).upcast and (name, version + 1) not in self.commands:
                raise CatalogueError(
                    f"{name} version {version} has an upcaster to version {version + 1}, which has"
                    " no schema"
                )


def _check_message_names_are_unique(schemas: Iterable[CommandSchema | EventSchema]) -> None:
    counts = Counter((schema.type, schema.version) for schema in schemas)
    for (name, version), count in counts.items():
        if count > 1:
            raise CatalogueError(f"two schemas are named {name} version {version}")


def derive_missing_schemas_and_fields(
    written: Sequence[SchemaClass],
    names: Mapping[type[Any], str],
    published: Mapping[type[Any], MessageClass],
) -> tuple[SchemaClass, ...]:
    """Add omitted fields to a project's message schemas, and derive missing schemas from classes.

    Only the newest version of a message gets the fields of the class that its schema omits.

    Args:
        written: The schemas that the project defines.
        names: The default public name of each message class. A schema's `type` overrides it.
        published: The public event of each domain event.

    Returns:
        The schemas of all versions of all messages.

    Raises:
        CatalogueError: The type of a field has no JSON form.
        DefinitionError: The annotation of a field cannot be resolved.
    """
    schemas: list[Any] = []
    for schema in written:
        message = published.get(schema.message, schema.message)
        public_name = getattr(schema, "type", None) or names.get(message, message.__name__)
        schemas.append(make_schema_class(schema, schema, message=message, type=public_name))

    newest = {schema.message: schema for schema in sorted(schemas, key=_get_schema_version)}
    for message, public_name in names.items():
        latest = newest.get(message)
        if latest is None:
            newest[message] = _create_envelope_only_schema(message, type=public_name)
        elif getattr(latest, "upcast", None):
            # The last upcaster converts to the class as it is now, which is one version further.
            newest[message] = _create_envelope_only_schema(
                message, type=latest.type, version=latest.version + 1
            )
        else:
            continue
        schemas.append(newest[message])

    try:
        return tuple(
            add_schema_fields_from_dataclass(
                schema, schema.message, _json_name_of_event_key(schema.message, names)
            )
            if schema in newest.values()
            else schema
            for schema in schemas
        )
    except DefinitionError:
        raise  # a subclass of TypeError whose message is complete already
    except TypeError as error:
        raise CatalogueError(str(error)) from error


def _json_name_of_event_key(message: type[Any], messages: Iterable[type[Any]]) -> dict[str, str]:
    """Return the name in messages that a generated event's key field takes from the commands.

    Args:
        message: Any message class of an aggregate.
        messages: All message classes of that aggregate.

    Returns:
        The name by the key's attribute, if all public commands give the key the same
        `Meta(name=...)`. Otherwise, and for any other message, an empty dictionary.
    """
    if not (is_generated_event(message) and candidate_keys(message)):
        return {}
    key = candidate_keys(message)[0]
    json_names = {
        declared_json_names(command).get(key, key)
        for command in messages
        if issubclass(command, Command) and not issubclass(command, InternalCommand)
    }
    if len(json_names) != 1 or key in json_names:
        return {}
    return {key: json_names.pop()}


def _create_envelope_only_schema(message: type[Any], **attributes: Any) -> type[Any]:
    """Create a schema class for a message, with only the fields that every message has."""
    base = CommandSchema if issubclass(message, Command) else EventSchema
    return make_schema_class(base, message, message=message, **attributes)


def limit_length_of_text_keys(schema: SchemaClass, keys: Collection[str]) -> SchemaClass:
    """Return a command's schema with the keys limited to the length of a text id.

    Stricter limits of the project stay. The schema of an event is returned unchanged.
    """
    if not issubclass(schema, CommandSchema):
        return schema
    limited = {
        name: _with_length_of_text_id(field)
        for name, field in schema._declared_fields.items()
        if isinstance(field, Text) and (field.attribute or name) in keys
    }
    return make_schema_class(schema, schema, **limited) if limited else schema


def _with_length_of_text_id(field: Text) -> Text:
    limited = copy(field)
    limited._min_length = max(field._min_length, 1)
    limited._max_length = min(field._max_length or MAX_TEXT_ID_LENGTH, MAX_TEXT_ID_LENGTH)
    return limited
