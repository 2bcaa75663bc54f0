"""An entry of `AGGREGATES`: an aggregate with its handler, table and schemas."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from types import ModuleType
from typing import Any
from uuid import UUID

from domain import class_checks
from domain.attributes import field_types
from domain.handling import CommandHandler, Listener
from domain.keys import find_key
from domain.messages import Command, Event, Snapshot
from domain.reflection import aggregate_of
from persistence.aggregates.views import SQLViews
from persistence.engine.database import Database
from persistence.mapping import Mapping as Mapped
from persistence.unit_of_work import ORMRepository, UnitOfWork
from schemas.message import CommandSchema, EventSchema
from worker import derivation
from worker.runtime.exceptions import SettingsError
from worker.settings import Settings

Named = tuple[str, UUID]  # the kind of an aggregate, and its id
DERIVED: Any = None  # the default of a part that is derived from the classes


@dataclass(frozen=True, kw_only=True)
class Aggregate:
    """An entry of `AGGREGATES`. Only `name` and `handler` are required; the rest is derived.

    Example:
        `Aggregate(name="account", handler=AccountHandler, keys=("account_id", "to_id"))`

    Attributes:
        name: The aggregate's name in message types, headers and the command line.
        handler: The class of its command handler. If the handler's generated events lack the first
            of `keys`, the entry holds a subclass whose events have it.
        commands: The module that defines its commands.
        schemas: The schemas that are written. The entry adds the derived ones.
        aggregate: The class of the aggregate.
        mapping: The DTO and its table.
        view: The dataclass that queries return.
        keys: The fields of its commands that hold ids of its kind. Every command has the first,
            which names the aggregate that the command is for; events carry the id under that name.
            All aggregates that a batch names are locked first, in the order of their ids.
        others: The fields that hold ids of another kind, each with the name of that kind.
        removable: Whether the handler removes aggregates. The last version of each is kept.
        listeners: Functions that create a listener for a unit of work.
        dependencies: A function that returns further keyword arguments for the handler.
        snapshot: Whether subscribers may ask for the present values of the view.

    Raises:
        DefinitionError: A class has a mistake, or the classes do not determine the key.
        SettingsError: A value of the entry has the wrong form.
        CatalogueError: A field of a message has no form in JSON.
        MappingError: A field of the DTO cannot be stored.
    """

    name: str
    handler: type[CommandHandler[Any]]
    commands: ModuleType = DERIVED
    schemas: Sequence[type[CommandSchema | EventSchema]] = ()
    aggregate: type[Any] = DERIVED
    mapping: Mapped = DERIVED
    view: type[Any] = DERIVED
    keys: tuple[str, ...] = DERIVED
    others: Mapping[str, str] = field(default_factory=dict)
    removable: bool = False
    listeners: Sequence[Callable[[UnitOfWork], Listener]] = ()
    dependencies: Callable[[UnitOfWork, Settings], dict[str, Any]] | None = None
    snapshot: bool = False

    def __post_init__(self) -> None:
        self._check_collections()
        self._derive_classes()
        self._derive_storage()
        self._derive_keys()
        self._derive_messages()

    @property
    def state(self) -> type[Snapshot] | None:
        """The class of this aggregate's snapshot messages, or None if it offers none."""
        view: Any = self.view
        return derivation.snapshot_class(view, self.name) if self.snapshot else None

    @property
    def events(self) -> list[type[Event]]:
        """The public events of this aggregate. Its handler may also publish those of others."""
        return derivation.own_public_events(self.handler, self.aggregate)

    def repository(self, unit_of_work: UnitOfWork) -> ORMRepository[Any]:
        """Return the repository of these aggregates in a unit of work."""
        self.mapping.apply()
        dtos = unit_of_work.dtos(self.mapping.dto, self.name, removable=self.removable)
        return ORMRepository(dtos, self.aggregate, self.name)

    def views(self, database: Database) -> SQLViews[Any]:
        """Return read access to the committed state of these aggregates."""
        return SQLViews(database, self.view, self.mapping, self.name)

    def key(self, command: Command) -> UUID:
        """Return the id of the aggregate that a command is for."""
        aggregate_id: UUID = getattr(command, self.keys[0])
        return aggregate_id

    def named_by(self, command: Command) -> Iterable[Named]:
        """Return the kinds and ids of all aggregates that the command names."""
        for name, kind in self._kind_by_field.items():
            if (aggregate_id := getattr(command, name, None)) is not None:
                yield kind, aggregate_id

    @cached_property
    def _kind_by_field(self) -> dict[str, str]:
        return {**dict.fromkeys(self.keys, self.name), **self.others}

    def _check_collections(self) -> None:
        """Refuse a single value in the place of a tuple: `("account_id")` lacks its comma."""
        sequences = {
            "keys": () if self.keys is DERIVED else self.keys,
            "schemas": self.schemas,
            "listeners": self.listeners,
            "parts": () if self.mapping is DERIVED else self.mapping.parts,
            "events": self.handler.events,
        }
        for name, value in sequences.items():
            if not isinstance(value, tuple | list):
                item = getattr(value, "__name__", repr(value))
                raise SettingsError(
                    f"AGGREGATES: {name} of {self.name} must be a tuple, also for one value:"
                    f" {name}=({item},)."
                )
        if not isinstance(self.others, Mapping):
            raise SettingsError(
                f"AGGREGATES: others of {self.name} must map each field to a kind of aggregate,"
                ' such as others={"customer_id": "customer"}.'
            )

    def _derive_classes(self) -> None:
        class_checks.check_handler_methods(self.handler)
        for command in derivation.sorted_commands(self.handler):
            class_checks.check_command(command)
        if self.commands is DERIVED:
            self._set("commands", derivation.command_module(self.handler))
        if self.aggregate is DERIVED:
            self._set("aggregate", aggregate_of(self.handler))
        if self.aggregate is None:
            raise SettingsError(
                f"AGGREGATES: the handler of {self.name} does not say whose commands it handles:"
                " write its class in brackets, such as `class CommandHandler(Base[Account])`."
            )

    def _derive_storage(self) -> None:
        if self.mapping is DERIVED:
            self._set("mapping", derivation.derive_mapping(self.name, self.aggregate))
        mappings = [self.mapping]
        while mappings:
            mapping = mappings.pop()
            class_checks.check_dto(mapping.dto)
            mappings += mapping.parts
        if self.view is DERIVED:
            class_checks.check_is_dataclass(self.mapping.dto)
            self._set("view", self.mapping.view())

    def _derive_keys(self) -> None:
        if not self.keys:
            for command in derivation.sorted_commands(self.handler):
                field_types(command)  # report an unresolvable type, which may be that of the key
            names = [self.name, self.aggregate.__name__]
            key = find_key(self.handler.commands(), self.mapping.dto, names, self.others)
            self._set("keys", (key,))

    def _derive_messages(self) -> None:
        replacements = derivation.events_with_key(self.handler, self.aggregate, self.keys[0])
        self._set("handler", derivation.replace_events(self.handler, replacements))
        for event in self.handler.events:
            class_checks.check_event(event, self.handler)

        handled = self.handler.commands()
        commands = [c for c in derivation.commands_of(self.commands) if c in handled]
        snapshots = [self.state] if self.state else []
        messages: list[type[Command | Event]] = [*commands, *self.events, *snapshots]
        schemas = derivation.derive_schemas(
            self.name, messages, self.schemas, self.handler, replacements
        )
        self._set("schemas", schemas)

    def _set(self, name: str, value: object) -> None:
        object.__setattr__(self, name, value)  # the class is frozen
