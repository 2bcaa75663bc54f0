"""The common base class of the entries of `AGGREGATES` and `SERVICES`."""

import sys
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import cached_property
from types import ModuleType
from typing import Any, ClassVar

from domain import Listener
from domain.ids import AggregateId, AggregateIdType, parse_aggregate_id
from domain.introspection import class_checks
from domain.introspection.annotations import qualified_class_name
from domain.messages import Command, Event, Snapshot, Task
from persistence.unit_of_work import UnitOfWork
from schemas import CommandSchema, EventSchema
from schemas.catalogue import derive_missing_schemas_and_fields, limit_length_of_text_keys
from worker.definition.give_up import check_give_up_methods
from worker.settings import Settings

AggregateKindAndId = tuple[str, AggregateId]  # the kind of an aggregate, and its id
Dependencies = Callable[[UnitOfWork, Settings], dict[str, Any]]
Schemas = Sequence[type[CommandSchema | EventSchema]]


class Entry(ABC):
    """A name, a handler with its messages, and the key by which its commands keep their order.

    Wait lists, shards, histories and headers treat both kinds of entries alike. To them, each key
    of an application service is an aggregate without a row. `Aggregate` describes the attributes.
    """

    list_name: ClassVar[str]  # of the tuple in the project's module
    leading_parameters: ClassVar[tuple[str, ...]]  # of the handler, before its dependencies

    name: str
    handler: type[Any]
    commands: ModuleType
    schemas: Schemas
    keys: tuple[str, ...]
    others: Mapping[str, str]
    listeners: Sequence[Callable[[UnitOfWork], Listener]]
    dependencies: Dependencies | None
    snapshot: bool
    publish: bool

    @cached_property
    @abstractmethod
    def id_type(self) -> AggregateIdType:
        """The type of its key, without a `NewType`: `UUID`, `int` or `str`."""

    @property
    @abstractmethod
    def events(self) -> list[type[Event]]:
        """Its own public events."""

    @property
    def has_order(self) -> bool:
        """Whether some of its commands belong together, and so to one shard."""
        return True

    @property
    def snapshot_class(self) -> type[Snapshot] | None:
        """The class of its snapshot messages, or None if it offers none."""
        return None

    @property
    def handler_events(self) -> Sequence[type[Event]]:
        """The public events that its handler may save."""
        return self.events

    def parse_id(self, text: str) -> AggregateId:
        """Convert text, such as a part of a URL or the header `aggregate-id`, to an id.

        Args:
            text: The id as text. A text id is taken as it is, including its case and spaces.

        Returns:
            The id, as a `UUID`, an `int` or a `str`.

        Raises:
            ValueError: No aggregate of this kind can have that id.
        """
        try:
            return parse_aggregate_id(text, self.id_type)
        except ValueError as error:
            raise ValueError(f"{text!r} is not a valid {self.name} id. {error}") from None

    def key(self, command: Command) -> AggregateId:
        """Return the id of the aggregate that a command is for.

        Args:
            command: A command that this entry's handler accepts.

        Returns:
            The value of the first field in `keys`.
        """
        aggregate_id: AggregateId = getattr(command, self.keys[0])
        return aggregate_id

    def referenced_aggregates(self, command: Command) -> Iterable[AggregateKindAndId]:
        """Yield the kind and id of each aggregate that a command's id fields refer to.

        Args:
            command: A command that this entry's handler accepts.

        Yields:
            The kind and id of each aggregate. Fields that are missing or None are skipped.
        """
        for name, kind in self.aggregate_kind_by_id_field.items():
            aggregate_id = getattr(command, name, None)
            if aggregate_id is not None:
                yield kind, aggregate_id

    @cached_property
    def aggregate_kind_by_id_field(self) -> dict[str, str]:
        """The kind of aggregate that each field in `keys` and `others` refers to."""
        return {**dict.fromkeys(self.keys, self.name), **self.others}

    def _check_handler(self) -> None:
        class_checks.check_handler_methods(self.handler)
        class_checks.check_handler_methods_are_synchronous(self.handler)
        check_give_up_methods(self.handler, handled=())
        for command in sorted_command_classes(self.handler):
            class_checks.check_command_class(command)

    def _check_events(self) -> None:
        for event in self.handler_events:
            class_checks.check_public_event_class(event, self.handler)
        for event in self.events:
            class_checks.check_event_id_type(event, self.id_type)

    def _complete_schemas(
        self, published: Mapping[type[Any], type[Event]], further: Sequence[type[Event]] = ()
    ) -> Schemas:
        """Return the written schemas and the derived ones.

        Args:
            published: The public event for each class that a written schema may name instead.
            further: Messages beside its commands and events.
        """
        handled = self.handler.commands()
        commands = [cls for cls in command_classes_in_module(self.commands) if cls in handled]
        messages: list[type[Command | Event]] = [*commands, *self.events, *further]
        types = {message: f"{self.name}.{message.__name__}" for message in messages}
        schemas = derive_missing_schemas_and_fields(self.schemas, types, published)
        if self.id_type is str:
            return tuple(limit_length_of_text_keys(schema, self.keys) for schema in schemas)
        return schemas


def sorted_command_classes(handler: type[Any]) -> list[type[Command]]:
    """Return the command classes that a command handler accepts, sorted by qualified name."""
    return sorted(handler.commands(), key=qualified_class_name)


def command_classes_in_module(module: ModuleType) -> list[type[Command]]:
    """Return the command classes that a module defines, in source order, without its tasks."""
    classes = (value for value in vars(module).values() if isinstance(value, type))
    commands = (cls for cls in classes if issubclass(cls, Command) and not issubclass(cls, Task))
    return [command for command in commands if command.__module__ == module.__name__]


def command_module_of(handler: type[Any]) -> ModuleType:
    """Return the module that defines a handler's command classes, or else the handler's module."""
    commands = sorted_command_classes(handler)
    defining_class = commands[0] if commands else handler
    return sys.modules[defining_class.__module__]
