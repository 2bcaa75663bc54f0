"""The class `Aggregate`, which registers an aggregate with its handler, table and schemas."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from types import ModuleType
from typing import Any

from domain import CommandHandler, Listener
from domain.ids import AggregateId, AggregateIdType, parse_aggregate_id
from domain.introspection import class_checks
from domain.introspection.attributes import resolve_dataclass_field_types
from domain.introspection.keys import find_aggregate_id_field
from domain.introspection.reflection import aggregate_class_of
from domain.messages import Command, Event, Snapshot
from persistence.aggregates.id_columns import id_type_of_dto
from persistence.aggregates.repository import ORMRepository
from persistence.aggregates.views import SQLViews
from persistence.engine.database import Database
from persistence.mapping import Mapping as TableMapping
from persistence.mapping import register_aggregate_mapping
from persistence.unit_of_work import UnitOfWork
from schemas import CommandSchema, EventSchema
from schemas.catalogue import limit_length_of_text_keys
from worker.definition import derivation
from worker.runtime.exceptions import SettingsError
from worker.settings import Settings

AggregateKindAndId = tuple[str, AggregateId]  # the kind of an aggregate, and its id
DERIVED: Any = None  # the default of a part that is derived from the classes

_NAMES_THAT_THE_WORKER_USES = frozenset({"commands", "events", "handle"})


@dataclass(frozen=True, kw_only=True)
class Aggregate:
    """Registers one kind of aggregate with the component, as an entry of `AGGREGATES`.

    Only `name` and `handler` are required. The table, the schemas, the view and the key are derived
    from the handler's classes, unless you pass them.

    Example:
        ```python
        AGGREGATES = (
            Aggregate(name="customer", handler=CustomerHandler),
            Aggregate(name="account", handler=AccountHandler, keys=("account_id", "to_id")),
        )
        ```

    Attributes:
        name: The aggregate's name in message types, headers and the command line, such as
            `account`. A derived table is named by its plural.
        handler: The command handler class. If its generated events do not carry the id under the
            first of `keys`, this attribute holds a subclass whose events do.
        commands: The module that defines the commands. Every command in it must have a handler.
            By default, the module of the handler's commands.
        schemas: Schema classes for messages whose JSON form you define yourself. The schemas of
            all other messages are derived, and added to this attribute.
        aggregate: The class of the aggregate. By default, the type argument of the handler's base
            class, such as `Account` in `CommandHandler[Account]`.
        mapping: The mapping of the DTO to its table. By default, a table with a column for each
            field of the DTO.
        view: The dataclass that queries return. Each field must be a column of the aggregate's
            table. By default, it is derived from the DTO.
        keys: The command fields that hold ids of this kind of aggregate. Every command must have
            the first one: it identifies the aggregate that the command is for, and events carry the
            id under its name. All aggregates that a batch refers to are locked first, in the order
            of their ids. By default, one key is derived from the commands. Each key has the type
            of the DTO's `id`.
        others: The command fields that hold ids of other kinds of aggregates, each with the name of
            that kind, such as `{"customer_id": "customer"}`. Those aggregates are locked too.
        removable: Whether the handler may remove aggregates. The last version of a removed
            aggregate is kept, so that version numbers continue if its id is used again.
        listeners: Functions that take a unit of work and return a listener. The listener is called
            with each event that this entry's handler saves, and with each event of this aggregate
            that another handler saves, in the same transaction. If several entries list one
            function, its listener hears an event once.
        dependencies: A function that takes the unit of work and the settings, and returns keyword
            arguments for the handler's constructor. It is called at the start, and for each batch.
        snapshot: Whether subscribers may request the current views of all these aggregates.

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
    mapping: TableMapping = DERIVED
    view: type[Any] = DERIVED
    keys: tuple[str, ...] = DERIVED
    others: Mapping[str, str] = field(default_factory=dict)
    removable: bool = False
    listeners: Sequence[Callable[[UnitOfWork], Listener]] = ()
    dependencies: Callable[[UnitOfWork, Settings], dict[str, Any]] | None = None
    snapshot: bool = False

    def __post_init__(self) -> None:
        class_checks.check_names_are_not_hidden(
            self.handler, CommandHandler, _NAMES_THAT_THE_WORKER_USES
        )
        self._check_tuple_arguments()
        self._derive_commands_and_root_class()
        self._derive_table_mapping_and_view()
        self._derive_id_field_name()
        self._derive_public_events_and_schemas()
        register_aggregate_mapping(self.name, self.mapping)

    @cached_property
    def id_type(self) -> AggregateIdType:
        """The type of this aggregate's ids, without its `NewType`: `UUID`, `int` or `str`."""
        mapping = self.mapping
        id_column = mapping.properties.get("id", mapping.table.c.get("id"))
        return id_type_of_dto(mapping.dto, id_column)

    def parse_id(self, text: str) -> AggregateId:
        """Convert text, such as a part of a URL or the header `aggregate-id`, to an id.

        Args:
            text: The id as text. A text id is taken as it is, including its case and spaces.

        Returns:
            The id, as an instance of `id_type`.

        Raises:
            ValueError: No aggregate of this kind can have that id.
        """
        try:
            return parse_aggregate_id(text, self.id_type)
        except ValueError as error:
            raise ValueError(f"{text!r} is not a valid {self.name} id. {error}") from None

    @property
    def snapshot_class(self) -> type[Snapshot] | None:
        """The class of this aggregate's snapshot messages, or None if it offers none."""
        view: Any = self.view
        return derivation.build_snapshot_message_class(view, self.name) if self.snapshot else None

    @property
    def events(self) -> list[type[Event]]:
        """The public events of this aggregate. Its handler may also publish those of others."""
        return derivation.public_event_classes_of_aggregate(self.handler, self.aggregate)

    def repository(self, unit_of_work: UnitOfWork) -> ORMRepository[Any]:
        """Create the repository of this kind of aggregate.

        Use it in `dependencies`, to let the handler of another aggregate change this one.

        Args:
            unit_of_work: The transaction in which aggregates are loaded and saved.

        Returns:
            The repository.
        """
        self.mapping.apply()
        dtos = unit_of_work.identity_map(self.mapping.dto, self.name, removable=self.removable)
        return ORMRepository(dtos, self.aggregate, self.name, unit_of_work.follow_ups)

    def views(self, database: Database) -> SQLViews[Any]:
        """Create a reader for the committed state of this kind of aggregate.

        Args:
            database: The database to read.

        Returns:
            An object whose `find` and `list` return instances of `view`.
        """
        return SQLViews(database, self.view, self.mapping, self.name)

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

    def _check_tuple_arguments(self) -> None:
        """Reject a single value where a tuple is required, as in `("account_id")` with no comma."""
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
                    f"AGGREGATES: {name} of {self.name} must be a tuple, even for one value:"
                    f" {name}=({item},)."
                )
        if not isinstance(self.others, Mapping):
            raise SettingsError(
                f"AGGREGATES: others of {self.name} must map each field to a kind of aggregate,"
                ' such as others={"customer_id": "customer"}.'
            )

    def _derive_commands_and_root_class(self) -> None:
        class_checks.check_handler_methods(self.handler)
        for command in derivation.sorted_command_classes(self.handler):
            class_checks.check_command_class(command)
        if self.commands is DERIVED:
            self._set_frozen_field("commands", derivation.command_module_of_handler(self.handler))
        if self.aggregate is DERIVED:
            self._set_frozen_field("aggregate", aggregate_class_of(self.handler))
        if self.aggregate is None:
            raise SettingsError(
                f"AGGREGATES: the handler of {self.name} does not name its aggregate class. Add it"
                " in brackets, as in `class AccountHandler(CommandHandler[Account])`."
            )

    def _derive_table_mapping_and_view(self) -> None:
        if self.mapping is DERIVED:
            self._set_frozen_field(
                "mapping", derivation.derive_aggregate_table_mapping(self.name, self.aggregate)
            )
        mappings = [self.mapping]
        while mappings:
            mapping = mappings.pop()
            class_checks.check_dto_is_trackable(mapping.dto)
            mappings += mapping.parts
        if self.view is DERIVED:
            class_checks.check_is_dataclass(self.mapping.dto)
            self._set_frozen_field("view", self.mapping.view())

    def _derive_id_field_name(self) -> None:
        if not self.keys:
            for command in derivation.sorted_command_classes(self.handler):
                # Report an unresolvable type, which may be that of the key.
                resolve_dataclass_field_types(command)
            names = [self.name, self.aggregate.__name__]
            key = find_aggregate_id_field(
                self.handler.commands(), self.mapping.dto, names, self.others, self.id_type
            )
            self._set_frozen_field("keys", (key,))

    def _derive_public_events_and_schemas(self) -> None:
        replacements = derivation.event_classes_with_aggregate_id(
            self.handler, self.aggregate, self.keys[0], self.id_type
        )
        self._set_frozen_field(
            "handler", derivation.subclass_handler_with_other_events(self.handler, replacements)
        )
        for event in self.handler.events:
            class_checks.check_public_event_class(event, self.handler)
        for event in self.events:
            class_checks.check_event_id_type(event, self.id_type)

        handled = self.handler.commands()
        commands = [
            cls for cls in derivation.command_classes_in_module(self.commands) if cls in handled
        ]
        snapshots = [self.snapshot_class] if self.snapshot_class else []
        messages: list[type[Command | Event]] = [*commands, *self.events, *snapshots]
        schemas = derivation.derive_missing_message_schemas(
            self.name, messages, self.schemas, self.handler, replacements
        )
        if self.id_type is str:
            schemas = tuple(limit_length_of_text_keys(schema, self.keys) for schema in schemas)
        self._set_frozen_field("schemas", schemas)

    def _set_frozen_field(self, name: str, value: object) -> None:
        object.__setattr__(self, name, value)
