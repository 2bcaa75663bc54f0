"""An entry of `AGGREGATES`, and how its table, key, events and schemas are derived."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, make_dataclass, replace
from functools import cache, cached_property
from types import ModuleType
from typing import Any

from domain import CommandHandler, Listener
from domain.ids import AggregateIdType
from domain.introspection import DefinitionError, class_checks
from domain.introspection.annotations import qualified_class_name, resolve_dataclass_field_types
from domain.introspection.keys import find_key
from domain.introspection.public_events import (
    BASE_EVENT_FIELD_NAMES,
    domain_event_of,
    event_with_key,
    is_event_generated_for_aggregate,
    is_generated_event,
    public_events_by_domain_event,
)
from domain.introspection.reflection import aggregate_class_of, dto_class_of, nested_classes
from domain.messages import Event, Snapshot
from persistence.aggregates.id_columns import id_type_of_dto
from persistence.aggregates.repository import ORMRepository
from persistence.aggregates.views import SQLViews
from persistence.engine.database import Database
from persistence.mapping import Mapping as TableMapping
from persistence.mapping import register_aggregate_mapping
from persistence.table_derivation import plural, table
from persistence.unit_of_work import UnitOfWork, create_repository
from schemas import CommandSchema, EventSchema
from worker.definition.entry import Entry, command_module_of, sorted_command_classes
from worker.runtime.exceptions import SettingsError
from worker.settings import Settings

CommandHandlerClass = type[CommandHandler[Any]]
_EventReplacements = Mapping[type[Event], type[Event]]

DERIVED: Any = None  # the default of a part that is derived from the classes

_NAMES_THAT_THE_WORKER_USES = frozenset({"commands", "events", "handle"})


@dataclass(frozen=True, kw_only=True)
class Aggregate(Entry):
    """Registers one kind of aggregate with the component, as an entry of `AGGREGATES`.

    Only `name` and `handler` are required. The table, the schemas, the view and the key are derived
    from the handler's classes, unless you pass them.

    **The key** is chosen by the first of these rules that applies. If none does, the process does
    not start, and asks for `keys`.

    1. The first name in `keys`.
    2. The field that all commands have, and that has the `NewType` of the DTO's `id` or the name
        `<aggregate>_id`, after the entry or the class. If several fields qualify, the one with both
        the type and the name is chosen.
    3. A `UUID` field that is the first one in every command, unless a type or a name suggests
        another field. An `int` or `str` key is never chosen by its position.

    An aggregate without commands has the key `<aggregate>_id`. If the key is `command_id`, events
    carry the aggregate's id as `id`. A handler that a unit test creates without its entry does not
    know `keys`. It uses rules 2 and 3, and otherwise `<aggregate>_id`.

    **A private aggregate** keeps all its events from the exchange, replies, `republish` and the
    catalogue. Single events cannot be hidden, because subscribers would wait at the gap in the
    versions. `expected-version` and `new-version` refer to the command's own aggregate, also if the
    outcome is an event of another one. To hide a command too, make it an `InternalCommand`. In a
    test, `world.published` and `world.outcomes` have no private event. Collect them with a
    listener: `world.facade.commands.register(events.append)`.

    When you make an aggregate private, events that are in the outbox are still published, and a
    repeated command gets its original outcome. `republish` leaves out the earlier events too, so
    send any that a subscriber has missed before you switch. A subscription of the component to its
    own events no longer gets them: use a reaction. If you make the aggregate public again, the
    events of the private period are never published.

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
        commands: The module that defines the commands. Every command in it must have a handler,
            so put a common base class into another module. By default, the module of the handler's
            commands.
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
            that kind, such as `{"customer_id": "customer"}`. Those aggregates are locked too. One
            that is not named here is locked when the handler loads it, which is slower if many
            commands change it at the same time. A command with an invalid id in one of these fields
            fails with the code `invalid`.
        removable: Whether the handler may remove aggregates. The last version of a removed
            aggregate is kept, so that version numbers continue if its id is used again.
        listeners: Functions that take a unit of work and return a listener. The listener is called
            with each event that this entry's handler saves, and with each event of this aggregate
            that another handler saves, in the same transaction. If several entries list one
            function, its listener hears an event once.
        dependencies: A function that takes the unit of work and the settings, and returns keyword
            arguments for the handler's constructor. It is called at the start, and for each batch.
        snapshot: Whether subscribers may request the current views of all these aggregates.
        publish: Whether its events leave the component. With False, the aggregate is private: only
            listeners, reactions and the history get its events, whichever handler saves them.

    Raises:
        DefinitionError: A class has a mistake, or the classes do not determine the key.
        SettingsError: A value of the entry has the wrong form, or a private one has `snapshot`.
        CatalogueError: A field of a message has no form in JSON.
        MappingError: A field of the DTO cannot be stored.
    """

    list_name = "AGGREGATES"
    leading_parameters = ("repository",)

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
    publish: bool = True

    def __post_init__(self) -> None:
        class_checks.check_names_are_not_hidden(
            self.handler, CommandHandler, _NAMES_THAT_THE_WORKER_USES
        )
        self._check_tuple_arguments()
        self._check_publish()
        self._derive_commands_and_root_class()
        self._derive_table_mapping_and_view()
        self._derive_key()
        rekeyed = self._events_with_key()
        self._set_frozen_field("handler", _handler_with_events(self.handler, rekeyed))
        self._check_events()
        self._derive_schemas(rekeyed)
        register_aggregate_mapping(self.name, self.mapping)

    @cached_property
    def id_type(self) -> AggregateIdType:
        """The type of this aggregate's ids, without its `NewType`: `UUID`, `int` or `str`."""
        mapping = self.mapping
        id_column = mapping.properties.get("id", mapping.table.c.get("id"))
        return id_type_of_dto(mapping.dto, id_column)

    @property
    def snapshot_class(self) -> type[Snapshot] | None:
        """The class of this aggregate's snapshot messages, or None if it offers none."""
        view: Any = self.view
        return _snapshot_class_of(view, self.name) if self.snapshot else None

    @property
    def events(self) -> list[type[Event]]:
        """The public events of this aggregate. Its handler may also publish those of others."""
        public = public_events_by_domain_event(self.handler.events)
        return [public[cls] for cls in nested_classes(self.aggregate) if cls in public]

    @property
    def handler_events(self) -> Sequence[type[Event]]:
        """The public events that its handler may save, also those of other aggregates."""
        return self.handler.events

    def repository(self, unit_of_work: UnitOfWork) -> ORMRepository[Any]:
        """Create the repository of this kind of aggregate.

        Use it in `dependencies`, to let the handler of another aggregate change this one.

        Args:
            unit_of_work: The transaction in which aggregates are loaded and saved.

        Returns:
            The repository.
        """
        return create_repository(
            unit_of_work, self._mapped_dto, self.aggregate, self.name, self.removable
        )

    @cached_property
    def _mapped_dto(self) -> type[Any]:
        self.mapping.apply()
        return self.mapping.dto

    def views(self, database: Database) -> SQLViews[Any]:
        """Create a reader for the committed state of this kind of aggregate.

        Args:
            database: The database to read.

        Returns:
            An object whose `find` and `list` return instances of `view`.
        """
        return SQLViews(database, self.view, self.mapping, self.name)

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

    def _check_publish(self) -> None:
        if not isinstance(self.publish, bool):
            raise SettingsError(f"AGGREGATES: publish of {self.name} must be True or False.")
        if self.snapshot and not self.publish:
            raise SettingsError(
                f"AGGREGATES: {self.name} has publish=False, but snapshot=True would send its state"
                " to subscribers. Remove one of the two."
            )

    def _derive_commands_and_root_class(self) -> None:
        self._check_handler()
        if self.commands is DERIVED:
            self._set_frozen_field("commands", command_module_of(self.handler))
        if self.aggregate is DERIVED:
            self._set_frozen_field("aggregate", aggregate_class_of(self.handler))
        if self.aggregate is None:
            raise SettingsError(
                f"AGGREGATES: the handler of {self.name} does not name its aggregate class. Add it"
                " in brackets, as in `class AccountHandler(CommandHandler[Account])`."
            )

    def _derive_table_mapping_and_view(self) -> None:
        if self.mapping is DERIVED:
            dto = dto_class_of(self.aggregate)
            class_checks.check_dto_has_id_and_version(dto)
            self._set_frozen_field("mapping", TableMapping(dto, table(plural(self.name))))
        mappings = [self.mapping]
        while mappings:
            mapping = mappings.pop()
            class_checks.check_dto_is_trackable(mapping.dto)
            mappings += mapping.parts
        if self.view is DERIVED:
            class_checks.check_is_dataclass(self.mapping.dto)
            self._set_frozen_field("view", self.mapping.view())

    def _derive_key(self) -> None:
        if not self.keys:
            for command in sorted_command_classes(self.handler):
                # Report an unresolvable type, which may be that of the key.
                resolve_dataclass_field_types(command)
            names = [self.name, self.aggregate.__name__]
            key = find_key(
                self.handler.commands(), self.mapping.dto, names, self.others, self.id_type
            )
            self._set_frozen_field("keys", (key,))

    def _events_with_key(self) -> _EventReplacements:
        """Map each generated event to one that carries the id under this entry's key.

        A handler generates its events when its class is defined, so that a project can use them at
        once. It infers the key. Unless the entry has another, each event is mapped to itself.
        """
        generated = [
            event
            for event in self.handler.events
            if is_event_generated_for_aggregate(event, self.aggregate)
        ]
        key = self.keys[0]
        if key == "command_id":
            # Each command creates an aggregate with its own id. In events, `command_id` is taken.
            key = "id"
        if generated and key in BASE_EVENT_FIELD_NAMES:
            raise DefinitionError(
                f"The key of {qualified_class_name(self.aggregate)} is {key!r}, but in every event"
                " that name belongs to the message itself. Rename the field in the aggregate's"
                " commands."
            )
        return {event: event_with_key(event, key, self.id_type) for event in generated}

    def _derive_schemas(self, rekeyed: _EventReplacements) -> None:
        snapshots = [self.snapshot_class] if self.snapshot_class else []
        # A written schema may name a domain event, or the event that the handler has generated.
        published = {**public_events_by_domain_event(self.handler.events), **rekeyed}
        self._set_frozen_field("schemas", self._complete_schemas(published, snapshots))

    def _set_frozen_field(self, name: str, value: object) -> None:
        object.__setattr__(self, name, value)


def rekey_events_of_other_aggregates(entries: Sequence[Aggregate]) -> tuple[Aggregate, ...]:
    """Make handlers that publish another aggregate's events use that aggregate's id field name.

    A handler copies those events from the other handler's class, before any entry has named a key.
    """
    published = [event for entry in entries for event in entry.events]
    by_domain_event = {domain_event_of(event): event for event in published}
    linked = []
    for entry in entries:
        replacements = {
            event: by_domain_event.get(domain_event_of(event), event)
            for event in entry.handler.events
            if is_generated_event(event) and event not in published
        }
        handler = _handler_with_events(entry.handler, replacements)
        linked.append(entry if handler is entry.handler else replace(entry, handler=handler))
    return tuple(linked)


def _handler_with_events(
    handler: CommandHandlerClass, replacements: _EventReplacements
) -> CommandHandlerClass:
    """Return the handler as it is if no event is replaced, and otherwise a subclass.

    The project's class is never changed: its tests use it without an entry, and two entries may
    give it different keys.
    """
    events = tuple(replacements.get(event, event) for event in handler.events)
    if events == tuple(handler.events):
        return handler
    namespace = {
        "__module__": handler.__module__,
        "__qualname__": handler.__qualname__,
        "events": events,
    }
    return type(handler.__name__, (handler,), namespace)


@cache
def _snapshot_class_of(view: Any, name: str) -> type[Snapshot]:
    """Build a `Snapshot` message class with the fields of an aggregate's view dataclass.

    Raises:
        SettingsError: The view has a field with a name that every event uses.
    """
    types = resolve_dataclass_field_types(view)
    reserved = sorted(BASE_EVENT_FIELD_NAMES.intersection(types))
    if reserved:
        raise SettingsError(
            f"AGGREGATES: {name} cannot be in snapshots: its view has a field {reserved[0]!r}, as"
            " every event has. Rename the field, or name a `view` without it."
        )
    options: Any = {"frozen": True, "kw_only": True, "namespace": {"__doc__": Snapshot.__doc__}}
    snapshot = make_dataclass("Snapshot", types.items(), bases=(Snapshot,), **options)
    snapshot.__module__ = view.__module__
    return snapshot
