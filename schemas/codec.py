"""From bytes to messages and back: JSON, and the schema that a type names."""

from collections.abc import Iterator
from difflib import get_close_matches
from typing import Any
from uuid import UUID

from marshmallow import ValidationError

from domain.messages import Command, CommandID, Event
from schemas.catalogue import Catalogue
from schemas.digests import digest as digest  # noqa  TEMPORARY
from schemas.digests import digests_of_equals as digests_of_equals  # noqa  TEMPORARY
from schemas.errors import Undecodable, too_deep
from schemas.fields import Uuid
from schemas.fields.fast_schema import normal
from schemas.fields.json_numbers import whole
from schemas.json_body import compact
from schemas.json_body import compact as compact  # noqa  TEMPORARY
from schemas.json_body import parse as parse  # noqa  TEMPORARY

EncodedEvent = tuple[str, int, str]  # a message's public type, its schema version, and its body

_uuid = Uuid()


def uuid_or_none(value: object) -> CommandID | None:
    try:
        return CommandID(_uuid.deserialize(value))
    except ValidationError:
        return None


class Codec:
    """Turns (type, content) into a command, and a message into (type, version, JSON text)."""

    def __init__(self, catalogue: Catalogue) -> None:
        self._catalogue = catalogue

    def command_types(self) -> list[str]:
        return sorted({type for type, _ in self._catalogue.commands})

    def command_id_name(self, type: str, version: object = 1) -> str:
        """Return the name under which the body of such a command has its `command_id`.

        `type` and `version` may be whatever a sender wrote.
        """
        is_number = isinstance(version, int | float)
        schema = self._catalogue.commands.get((type, whole(version))) if is_number else None
        return schema.wire_name("command_id") if schema else "command_id"

    def decode(self, type: str, content: dict[str, Any], version: int = 1) -> Command:
        """Return the command. Raises `Undecodable`, and what the class of the command raises."""
        schema = self._catalogue.commands.get((type, version))
        if schema is None:
            reason = f"There is no command {type!r} in version {version}."
            if versions := [str(v) for known, v in self._catalogue.commands if known == type]:
                more = f"Its versions: {', '.join(versions)}."
            else:
                nearest = get_close_matches(type, self.command_types(), n=10, cutoff=0)
                more = f"The nearest: {', '.join(nearest)}."
            raise Undecodable("unknown-type", f"{reason} {more}")
        try:
            fields = schema.read(content)
        except ValidationError as error:
            error.__traceback__ = None  # marshmallow's frames refer to it, and it to them
            errors = dict(sorted(_by_field(error.messages_dict))[:10])  # the sender chose how many
            reason = " ".join(f"{name}: {' '.join(texts)}" for name, texts in errors.items())
            raise Undecodable("invalid", reason, errors) from error
        except RecursionError as error:
            raise too_deep() from error
        if schema.__class__.upcast:
            fields = self._catalogue.upcast(schema, normal(schema, content))
        return schema.message(**fields)

    def command_class(self, type: str, version: int) -> Any:
        """Return the class of the command with this public name and version, or None."""
        schema = self._catalogue.commands.get((type, version))
        return schema.message if schema else None

    def id_in(self, type: str, version: int, content: dict[str, Any], field: str) -> UUID | None:
        """Return the id that a command's `field` would get, without running code of the project.

        An earlier version may have another name for the field. Then the first id is taken whose
        name the command's class does not have any more.
        """
        schema = self._catalogue.commands[type, version]
        wire_names = {
            each.attribute or name: each.data_key or name for name, each in schema.fields.items()
        }
        if field in wire_names:
            return uuid_or_none(content.get(wire_names[field]))
        present_names = schema.message.__dataclass_fields__
        for name, wire_name in wire_names.items():
            if name not in present_names and (found := uuid_or_none(content.get(wire_name))):
                return found
        return None

    def encode(self, message: Command | Event) -> EncodedEvent:
        """Return the message's public type, its newest schema version and its body."""
        schema = self._catalogue.by_class[type(message)]
        return schema.type, schema.version, compact(schema.write(message))

    def encode_versions(self, event: Event) -> list[EncodedEvent]:
        """Return the same of every version in which the event is published, the oldest first."""
        shapes = self._catalogue.events[type(event)]
        return [(s.type, s.version, compact(s.write(event))) for s in shapes]


def _by_field(messages: dict[Any, Any], path: str = "") -> Iterator[tuple[str, list[str]]]:
    """Yield the path of each field, such as `lines.0.price`, and what is wrong with it."""
    for name, wrong in messages.items():
        if isinstance(wrong, dict):
            yield from _by_field(wrong, f"{path}{name}.")
        else:
            texts = [wrong] if isinstance(wrong, str) else wrong
            yield _storable(f"{path}{name}")[:80], [_storable(str(text))[:200] for text in texts]


def _storable(text: str) -> str:
    return text.encode(errors="backslashreplace").decode().replace("\0", "\\x00")
