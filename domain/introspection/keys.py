"""Finds an aggregate's key: the field of its commands that holds the id of the aggregate."""

import re
from collections.abc import Collection, Sequence
from dataclasses import dataclass, fields
from typing import Any, NewType
from uuid import UUID

from domain.ids import AggregateIdType
from domain.introspection import DefinitionError
from domain.introspection.annotations import (
    field_type_or_any,
    newtype_wrappers_of,
    parse_annotation,
    qualified_class_name,
)
from domain.messages import Command

TypesByFieldName = dict[str, Any]


class KeyNotFound(DefinitionError):
    """The field with the aggregate's id cannot be inferred, and must be named in `keys`."""


def default_key(aggregate_name: str) -> str:
    """Derive the id field's name from an aggregate's name: `BankAccount` -> `bank_account_id`."""
    words = re.sub(r"(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])|\W+", "_", aggregate_name)
    return f"{words.lower()}_id"


def declared_id_type(dto: type[Any] | None) -> AggregateIdType:
    """Return `int` or `str` if a DTO's `id` has that type, also through `NewType`; else `UUID`."""
    plain = parse_annotation(field_type_or_any(dto, "id")).type if dto else UUID
    id_type: AggregateIdType = plain if plain in (int, str) else UUID
    return id_type


def find_key(
    commands: Collection[type[Command]],
    dto: type[Any] | None,
    aggregate_names: Sequence[str],
    ids_of_others: Collection[str] = (),
    id_type: AggregateIdType = UUID,
) -> str:
    """Find the field that holds the aggregate's id in every command.

    A field is *marked* if it has the `NewType` of the DTO's id, or the name `<aggregate>_id`. If
    all commands share exactly one marked field, that is the key. Otherwise, if the id is a UUID,
    the key is the first UUID field that they share, provided that it is the first in each, and that
    the classes do not point to another field. An `int` or `str` key is never found by its position:
    any quantity or name would fit. The result does not depend on the order of `commands`.

    Args:
        commands: The commands of the aggregate. Without any, the key is `<aggregate>_id`.
        dto: The class of the aggregate's DTO, if it is known.
        aggregate_names: The names of the aggregate, such as those of its entry and its class.
        ids_of_others: The fields that are known to hold ids of other kinds of aggregates.
        id_type: The type of the aggregate's id, without its `NewType`.

    Returns:
        The name of the field.

    Raises:
        KeyNotFound: No field fits, or several do.
    """
    names = [default_key(name) for name in aggregate_names]
    if not commands:
        return next((name for name in names if name.isidentifier()), "id")

    finder = _KeyFinder(
        commands=[_command_payload_field_types(command) for command in commands],
        conventional_names=names,
        id_type=_newtype_of_dto_id(dto),
        plain_id_type=id_type,
        dto_fields=set(getattr(dto, "__dataclass_fields__", ())) - {"id"},
        ids_of_others=ids_of_others,
    )
    marked = finder.best_marked_fields()
    if len(marked) == 1:
        return marked[0]
    if id_type is not UUID:
        raise KeyNotFound(_unmarked_key_message(commands, aggregate_names[0], id_type, marked))
    first = finder.first_shared_uuid()
    if first is not None and (
        first in marked or not (marked or finder.points_to_another_key(first))
    ):
        return first
    raise KeyNotFound(_key_not_found_message(commands, aggregate_names[0], finder.candidates()))


@dataclass(frozen=True)
class _KeyFinder:
    """Infers from field names and types which field of the commands holds the aggregate's id."""

    commands: list[TypesByFieldName]
    conventional_names: list[str]
    id_type: NewType | None
    plain_id_type: AggregateIdType
    dto_fields: set[str]
    ids_of_others: Collection[str]

    def best_marked_fields(self) -> list[str]:
        """Return shared command fields with the aggregate id's type and name, or else either."""
        typed = [name for name in self._shared_field_names() if self._has_id_type(name)]
        named = [
            name for name in self._shared_field_names() if self._has_conventional_id_name(name)
        ]
        typed_and_named = [name for name in typed if name in named]
        if typed_and_named:
            return typed_and_named
        if typed:
            named = [name for name in named if not self._has_other_id_type(name)]
        return typed + named

    def first_shared_uuid(self) -> str | None:
        """Return the first UUID field that all commands share, if it is first in each."""
        shared = self._shared_field_names()
        first_uuid_fields = set()
        for command in self.commands:
            uuids = (
                name for name, hint in command.items() if name in shared and _is_uuid_type(hint)
            )
            first_uuid_fields.add(next(uuids, None))
        return first_uuid_fields.pop() if len(first_uuid_fields) == 1 else None

    def points_to_another_key(self, unmarked: str) -> bool:
        """Tell whether the aggregate's id is probably in another command field than this one."""
        if all(any(map(self._has_id_type_or_name, command)) for command in self.commands):
            return True
        is_another_id = (
            self._has_other_id_type(unmarked)
            or unmarked in self.dto_fields
            or unmarked in self.ids_of_others
        )
        return is_another_id and len(self.candidates()) > 1

    def candidates(self) -> list[str]:
        """Return the sorted names of the command fields that could hold the aggregate's id."""
        shared = {
            name
            for name in self._shared_field_names()
            if any(map(_is_uuid_type, self._field_types_in_commands(name)))
        }
        marked = {
            name for command in self.commands for name in command if self._has_id_type_or_name(name)
        }
        return sorted(shared | marked)

    def _shared_field_names(self) -> list[str]:
        first, *others = self.commands
        return sorted(set(first).intersection(*others))

    def _field_types_in_commands(self, name: str) -> list[Any]:
        return [command[name] for command in self.commands if name in command]

    def _has_id_type_or_name(self, name: str) -> bool:
        """Tell whether a field has the `NewType` of the DTO's id, or the name `<aggregate>_id`."""
        return self._has_id_type(name) or self._has_conventional_id_name(name)

    def _has_id_type(self, name: str) -> bool:
        return any(
            self.id_type in newtype_wrappers_of(hint)
            for hint in self._field_types_in_commands(name)
        )

    def _has_other_id_type(self, name: str) -> bool:
        has_new_type = any(map(newtype_wrappers_of, self._field_types_in_commands(name)))
        return self.id_type is not None and has_new_type and not self._has_id_type(name)

    def _has_conventional_id_name(self, name: str) -> bool:
        # An order may store a text `order_id`, such as a shop's number, beside its own id.
        types = [parse_annotation(hint).type for hint in self._field_types_in_commands(name)]
        is_attribute = name in self.dto_fields and self.plain_id_type not in types
        return name in self.conventional_names and not is_attribute


def _command_payload_field_types(command: type[Command]) -> TypesByFieldName:
    """Return the types of a command's fields, except `command_id` and `timestamp`."""
    names = (field.name for field in fields(command))
    return {
        n: field_type_or_any(command, n) for n in names if n not in Command.__dataclass_fields__
    }


def _newtype_of_dto_id(dto: type[Any] | None) -> NewType | None:
    return next(iter(newtype_wrappers_of(field_type_or_any(dto, "id"))), None) if dto else None


def _is_uuid_type(hint: Any) -> bool:
    return parse_annotation(hint).type is UUID


def _unmarked_key_message(
    commands: Collection[type[Command]], aggregate: str, id_type: AggregateIdType, marked: list[str]
) -> str:
    if marked:
        return _key_not_found_message(commands, aggregate, marked)
    classes = ", ".join(sorted(map(qualified_class_name, commands)))
    return (
        f"Cannot tell which field of {classes} holds the id of the {aggregate}. Give every command"
        f" a field `{default_key(aggregate)}: {id_type.__name__}`, or give one field the"
        " same `NewType` as the DTO's `id`, or name the field in the aggregate's entry, as"
        ' `keys=("<field>",)`.'
    )


def _key_not_found_message(
    commands: Collection[type[Command]], aggregate: str, candidates: list[str]
) -> str:
    classes = ", ".join(sorted(map(qualified_class_name, commands)))
    problem = f"Cannot tell which field of {classes} holds the id of the {aggregate}"
    if len(candidates) > 1:
        return (
            f"{problem}: {' or '.join(map(repr, candidates))}. Name it in the aggregate's entry,"
            ' as `keys=("<field>",)`; every command must have that field.'
        )
    key = next(iter(candidates), default_key(aggregate))
    return (
        f"{problem}: they have no UUID field in common. Give every command a field"
        f" `{key}: UUID`, or name another one in `keys` of the aggregate's entry."
    )
