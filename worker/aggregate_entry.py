"""An entry of `AGGREGATES`: an aggregate with its handler, table and schemas."""

import sys
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, fields, make_dataclass
from functools import cache, cached_property
from types import ModuleType
from typing import Any, get_type_hints
from uuid import UUID

from domain import handling
from domain.handling import CommandHandler, Listener
from domain.messages import Command, Snapshot
from persistence.aggregates.views import SQLViews
from persistence.engine.database import Database
from persistence.mapping import Mapping as Mapped
from persistence.mapping import plural, table
from persistence.unit_of_work import ORMRepository, UnitOfWork
from schemas.message import CommandSchema, EventSchema, schemas_of
from worker.runtime.exceptions import SettingsError
from worker.settings import Settings

Named = tuple[str, UUID]  # the kind of an aggregate, and its id
DERIVED: Any = None  # follows from the classes, unless it is written


@dataclass(frozen=True, kw_only=True)
class Aggregate:
    """An aggregate and its parts. Its name and its handler are enough; what is written wins.

    `name`: what people and subscribers call it. `keys`: the fields of its commands that hold ids of
    its kind; every command has the first, which is the aggregate that the command is for.
    `others`: fields that hold ids of another kind, and its name. What the keys name is locked, in
    the order of ids, before the first command of a batch is handled.
    `listeners`: each is made for a unit of work, in whose transaction it hears.
    `removable`: its handler removes some; the last version of one that is gone is kept.
    `dependencies`: what else the handler is made with, as keyword arguments.
    `snapshot`: subscribers that join late may be sent the fields of the view.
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
        """Fill in what follows. Raise where it cannot, or a comma is missing behind one value."""
        handler = self.handler
        self._derive("aggregate", lambda: handling.aggregate_of(handler))
        if self.aggregate is None:
            raise SettingsError(
                f"AGGREGATES: the handler of {self.name} does not say whose commands it handles:"
                " write its class in brackets, such as `class CommandHandler(Base[Account])`."
            )
        of_commands = next(iter(handler.commands()), handler).__module__
        self._derive("commands", lambda: sys.modules[of_commands])
        self._derive("keys", lambda: (handling.key_of(handler),))
        if self.mapping is DERIVED:
            hints = get_type_hints(self.aggregate.__init__)
            dto = handling.argument_of(self.aggregate) or next(iter(hints.values()))
            object.__setattr__(self, "mapping", Mapped(dto, table(plural(self.name))))
        self._derive("view", self.mapping.view)
        several = {name: getattr(self, name) for name in ("keys", "schemas", "listeners")}
        several |= {"parts": self.mapping.parts, "events": handler.events}
        for name, value in several.items():
            if not isinstance(value, tuple | list):
                one = getattr(value, "__name__", repr(value))
                raise SettingsError(
                    f"AGGREGATES: {name} of {self.name} must be a tuple, also for one value:"
                    f" {name}=({one},)."
                )
        published = {base: event for event in handler.events for base in handling.own_events(event)}
        events = [published[e] for e in handling.nested_in(self.aggregate) if e in published]
        events += [self.state] if self.state else []
        names = {m: f"{self.name}.{m.__name__}" for m in (*commands_of(self.commands), *events)}
        object.__setattr__(self, "schemas", schemas_of(self.schemas, names, published))

    def _derive(self, name: str, value: Callable[[], Any]) -> None:
        if getattr(self, name) is DERIVED:
            object.__setattr__(self, name, value())

    @property
    def state(self) -> type[Snapshot] | None:
        view: Any = self.view
        return _state(view, self.name) if self.snapshot else None

    def repository(self, unit_of_work: UnitOfWork) -> ORMRepository[Any]:
        self.mapping.apply()
        dtos = unit_of_work.dtos(self.mapping.dto, self.name, removable=self.removable)
        return ORMRepository(dtos, self.aggregate, self.name)

    def views(self, database: Database) -> SQLViews[Any]:
        return SQLViews(database, self.view, self.mapping, self.name)

    def key(self, command: Command) -> UUID:
        aggregate_id: UUID = getattr(command, self.keys[0])
        return aggregate_id

    def named_by(self, command: Command) -> Iterable[Named]:
        """Return the kinds and ids of all aggregates that the command names."""
        for name, kind in self._kinds.items():
            if (aggregate_id := getattr(command, name, None)) is not None:
                yield kind, aggregate_id

    @cached_property
    def _kinds(self) -> dict[str, str]:
        return {**dict.fromkeys(self.keys, self.name), **self.others}


@cache
def _state(view: Any, name: str) -> type[Snapshot]:
    """Return the message with the fields of the view of the aggregates with this name."""
    hints = get_type_hints(view, include_extras=True)
    if taken := hints.keys() & Snapshot.__dataclass_fields__.keys():
        reason = f"its view has a field {taken.pop()!r}, as every event has"
        raise SettingsError(f"AGGREGATES: {name} cannot be in snapshots: {reason}.")
    columns = [(field.name, hints[field.name]) for field in fields(view)]
    about = {"__module__": view.__module__, "__doc__": Snapshot.__doc__}
    options: Any = {"frozen": True, "kw_only": True, "namespace": about}
    return make_dataclass("Snapshot", columns, bases=(Snapshot,), **options)


def commands_of(module: ModuleType) -> list[type[Command]]:
    classes = (value for value in vars(module).values() if isinstance(value, type))
    return [c for c in classes if issubclass(c, Command) and c.__module__ == module.__name__]
