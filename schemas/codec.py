"""Converts the JSON content of a message to a command, and a command or event to JSON text."""

from collections.abc import Iterator, Mapping
from difflib import get_close_matches
from typing import Any
from uuid import UUID

from marshmallow import ValidationError

from domain.ids import AggregateId, AggregateIdType, why_id_is_invalid
from domain.messages import Command, CommandID, Event, InternalCommand, Task
from schemas import json_body
from schemas.base import CommandSchema
from schemas.catalogue import SchemaCatalogue
from schemas.errors import Undecodable, json_nested_too_deeply_error
from schemas.fields import Uuid
from schemas.fields.fast_schema import normalize_nulls_and_whole_floats
from schemas.fields.json_numbers import to_int_if_whole

EncodedEvent = tuple[str, int, str]  # a message's public type, its schema version, and its body
IdTypesByField = Mapping[str, AggregateIdType]

# The sender controls the number and the size of validation errors, so both are limited.
_MAX_INVALID_FIELDS_IN_ERROR = 10
_MAX_FIELD_PATH_LENGTH = 80
_MAX_ERROR_TEXT_LENGTH = 200
_MAX_SUGGESTED_COMMAND_TYPES = 10

_UUID_FIELD = Uuid()


def uuid_or_none(value: object) -> CommandID | None:
    """Parse a value as a UUID, or return None if it is not one."""
    try:
        return CommandID(_UUID_FIELD.deserialize(value))
    except ValidationError:
        return None


class MessageCodec:
    """Decodes commands and encodes messages, with the schemas of a component.

    Args:
        catalogue: The schemas.
        checked_keys: For each command class, the fields whose values must be valid ids.
        aliases: Further types under which commands are decoded, by the type of their schemas.
    """

    def __init__(
        self,
        catalogue: SchemaCatalogue,
        checked_keys: Mapping[type[Command], IdTypesByField] | None = None,
        aliases: Mapping[str, str] | None = None,
    ) -> None:
        self._catalogue = catalogue
        self._commands = dict(catalogue.commands)
        for (name, version), schema in catalogue.commands.items():
            if aliases and name in aliases:
                self._commands[aliases[name], version] = schema
        self._checked_keys = checked_keys or {}
        self.internal_command_types = frozenset(
            type
            for (type, _), schema in self._commands.items()
            if issubclass(schema.message, InternalCommand)
        )
        self.task_class_by_type: dict[str, type[Task]] = {
            type: schema.message
            for (type, _), schema in sorted(self._commands.items())
            if issubclass(schema.message, Task)
        }

    def command_types(self) -> list[str]:
        """Return the public names of the commands that senders may send, sorted."""
        return sorted({type for type, _ in self._commands} - self.internal_command_types)

    def event_types(self) -> list[str]:
        """Return the public names of the published events and outcomes, sorted."""
        published = self._catalogue.published_events
        return sorted({each.type for schemas in published.values() for each in schemas})

    def command_id_name(self, type: str, version: object = 1) -> str:
        """Return the JSON key of `command_id` in a command, whose schema may have renamed it.

        `type` and `version` may be unvalidated values from a sender.
        """
        if not isinstance(version, int | float):
            return "command_id"
        schema = self._commands.get((type, to_int_if_whole(version)))
        return schema.wire_name("command_id") if schema else "command_id"

    def decode(self, type: str, content: dict[str, Any], version: int = 1) -> Command:
        """Validate the content of a message, and create its command.

        Exceptions of an upcaster, and of the command's constructor, pass through.

        Args:
            type: The public name of the command.
            content: The parsed JSON body.
            version: The schema version that the sender used.

        Raises:
            Undecodable: The name or version is unknown, or the content is invalid.
        """
        schema = self._commands.get((type, version))
        if schema is None:
            raise self._unknown_command_type_error(type, version)
        try:
            arguments = schema.read(content)
        except ValidationError as error:
            error.__traceback__ = None  # break the reference cycle with marshmallow's frames
            raise invalid_content_error(error) from error
        except RecursionError as error:
            raise json_nested_too_deeply_error() from error
        if schema.__class__.upcast:
            arguments = self._catalogue.upcast(
                schema, normalize_nulls_and_whole_floats(schema, content)
            )
        command = schema.message(**arguments)
        if self._checked_keys:
            self._check_keys(command, schema)
        return command

    def _check_keys(self, command: Command, schema: CommandSchema) -> None:
        """Raise `Undecodable` if a key holds a value that no aggregate can have as its id.

        The finished command is checked, because an upcaster or `__post_init__` may set a key.
        """
        for key, id_type in self._checked_keys.get(type(command), {}).items():
            value = getattr(command, key, None)
            broken_rule = None if value is None else why_id_is_invalid(value, id_type)
            if broken_rule:
                wire_name = _wire_names_by_attribute(schema).get(key, key)
                raise invalid_content_error(ValidationError({wire_name: [broken_rule]}))

    def _unknown_command_type_error(self, type: str, version: int) -> Undecodable:
        versions = [str(number) for name, number in self._commands if name == type]
        if versions:
            hint = f"Its versions: {', '.join(versions)}."
        else:
            nearest = get_close_matches(
                type, self.command_types(), _MAX_SUGGESTED_COMMAND_TYPES, cutoff=0
            )
            hint = f"The nearest: {', '.join(nearest)}."
        reason = f"There is no command {type!r} in version {version}. {hint}"
        return Undecodable("unknown-type", reason)

    def command_schema(self, type: str, version: int) -> CommandSchema:
        """Return the schema of a known command, by its public name and version."""
        return self._commands[type, version]

    def has_upcaster(self, type: str, version: int) -> bool:
        """Tell whether this is an older version of a command, which an upcaster converts."""
        schema = self._commands.get((type, version))
        return schema is not None and schema.__class__.upcast is not None

    def newest_schema(self, command: Command) -> CommandSchema:
        """Return the schema with which a command is written."""
        schema = self._catalogue.by_class[type(command)]
        assert isinstance(schema, CommandSchema)
        return schema

    def command_class(self, type: str, version: int) -> Any:
        """Return the class of the command with this public name and version, or None."""
        schema = self._commands.get((type, version))
        return schema.message if schema else None

    def read_id_field(
        self, type: str, version: int, content: dict[str, Any], field: str, id_type: AggregateIdType
    ) -> AggregateId | None:
        """Read an aggregate's id from a command's raw content, without running the project's code.

        An older version may have another name for the field. An `int` or `str` id is then taken
        from the fields that the command's class no longer has, if just one of them fits.
        """
        if id_type is UUID:
            return self.read_uuid_field(type, version, content, field)
        schema = self._commands[type, version]
        wire_names = _wire_names_by_attribute(schema)
        former_fields = wire_names.keys() - schema.message.__dataclass_fields__.keys()
        candidates = [field] if field in wire_names else former_fields
        values = [to_int_if_whole(content.get(wire_names[name])) for name in candidates]
        ids = [value for value in values if why_id_is_invalid(value, id_type) is None]
        return ids[0] if len(ids) == 1 else None

    def read_uuid_field(
        self, type: str, version: int, content: dict[str, Any], field: str
    ) -> UUID | None:
        """Read a UUID field from a command's raw content, without running code of the project.

        An older version may have another name for the field. In that case, return the first UUID
        in a field that the command's class no longer has.
        """
        schema = self._commands[type, version]
        wire_names = _wire_names_by_attribute(schema)
        if field in wire_names:
            return uuid_or_none(content.get(wire_names[field]))
        class_fields = schema.message.__dataclass_fields__
        for name, wire_name in wire_names.items():
            if name in class_fields:
                continue
            found = uuid_or_none(content.get(wire_name))
            if found:
                return found
        return None

    def encode(self, message: Command | Event) -> EncodedEvent:
        """Serialize a message in its newest version, to its public type, version and JSON body."""
        schema = self._catalogue.by_class[type(message)]
        return schema.type, schema.version, json_body.to_compact_json(schema.write(message))

    def type_of(self, message: Command | Event) -> str:
        """Return the public name of a message's class, such as `order.Expire`."""
        return self._catalogue.by_class[type(message)].type

    def encode_with_id(self, command: Command, command_id: UUID) -> EncodedEvent:
        """Serialize a command in its newest version, with another `command_id` than its own."""
        schema = self._catalogue.by_class[type(command)]
        content = schema.write(command)
        content[schema.wire_name("command_id")] = str(command_id)
        return schema.type, schema.version, json_body.to_compact_json(content)

    def encode_versions(self, event: Event) -> list[EncodedEvent]:
        """Serialize an event once for each version in which it is published, the oldest first."""
        schemas = self._catalogue.events[type(event)]
        return [
            (schema.type, schema.version, json_body.to_compact_json(schema.write(event)))
            for schema in schemas
        ]


def _wire_names_by_attribute(schema: CommandSchema) -> dict[str, str]:
    return {
        declared.attribute or name: declared.data_key or name
        for name, declared in schema.fields.items()
    }


def invalid_content_error(error: ValidationError) -> Undecodable:
    """Convert marshmallow's validation error to one that names the first invalid fields."""
    errors = dict(
        sorted(_flatten_validation_errors(error.messages_dict))[:_MAX_INVALID_FIELDS_IN_ERROR]
    )
    reason = " ".join(f"{path}: {' '.join(texts)}" for path, texts in errors.items())
    return Undecodable("invalid", reason, errors)


def _flatten_validation_errors(
    messages: dict[Any, Any], prefix: str = ""
) -> Iterator[tuple[str, list[str]]]:
    """Yield the path of each invalid field, such as `lines.0.price`, with its error messages."""
    for name, errors in messages.items():
        if isinstance(errors, dict):
            yield from _flatten_validation_errors(errors, f"{prefix}{name}.")
            continue
        path = _escape_nul_and_surrogates(f"{prefix}{name}")[:_MAX_FIELD_PATH_LENGTH]
        texts = [errors] if isinstance(errors, str) else errors
        yield (
            path,
            [_escape_nul_and_surrogates(str(text))[:_MAX_ERROR_TEXT_LENGTH] for text in texts],
        )


def _escape_nul_and_surrogates(text: str) -> str:
    """Escape NUL characters and lone surrogates, which the database cannot store."""
    return text.encode(errors="backslashreplace").decode().replace("\0", "\\x00")
