"""What every process works with: the aggregates, the codec, the database, the settings."""

import os
import sys
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, fields, make_dataclass
from functools import cache, cached_property, lru_cache
from types import ModuleType
from typing import Any, get_type_hints
from uuid import UUID

from domain import handling
from domain.handling import CommandHandler, Listener, QueryHandler
from domain.messages import CancelCommand, Command, Event, Snapshot
from persistence.aggregates.columns_map import SQLViews
from persistence.engine.database import Database
from persistence.engine.errors import Locked
from persistence.mapping import Mapping as Mapped
from persistence.mapping import plural, table
from persistence.unit_of_work import ORMRepository, UnitOfWork
from schemas.codec import Codec
from schemas.message import CommandSchema, EventSchema, Undecodable, schemas_of
from worker.runtime.exceptions import Quit, SettingsError
from worker.runtime.presence import Activity
from worker.runtime.tracing import Tracing
from worker.settings import Settings, why_not_allowed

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


class Handlers:
    """The command handlers of all aggregates, in one unit of work."""

    def __init__(self, component: "Component", unit_of_work: UnitOfWork) -> None:
        self._process = os.getpid()
        self._alive = component.alive
        self._owners = component.owners
        self._repositories: dict[str, ORMRepository[Any]] = {}
        self._handlers: dict[type[Command], CommandHandler[Any]] = {}
        for aggregate in component.aggregates:
            repository = self._repositories[aggregate.name] = aggregate.repository(unit_of_work)
            more = aggregate.dependencies
            dependencies = more(unit_of_work, component.settings) if more else {}
            handler = aggregate.handler(repository, **dependencies)
            for listener in aggregate.listeners:
                handler.register(listener(unit_of_work))
            self._handlers |= dict.fromkeys(aggregate.handler.commands(), handler)

    def lock(self, commands: Iterable[Command], *, wait: bool = True) -> set[Named]:
        """Lock and load all that these name. Unless we `wait`, return what others hold."""
        ids: dict[str, set[UUID]] = {kind: set() for kind in self._repositories}
        for command in commands:
            if owner := self._owners.get(type(command)):
                for kind, aggregate_id in owner.named_by(command):
                    ids[kind].add(aggregate_id)
        taken: set[Named] = set()
        for kind, wanted in ids.items():
            self._alive()
            try:
                left_out = self._repositories[kind].lock(wanted, wait=wait)
            except Locked as error:
                error.kind = kind
                raise
            taken.update((kind, aggregate_id) for aggregate_id in left_out)
        return taken

    def version(self, command: Command | None) -> int | None:
        if command and (owner := self._owners.get(type(command))):
            return self._repositories[owner.name].version(owner.key(command))
        return None

    def handle(self, command: Command) -> list[Event]:
        try:
            return self._handlers[type(command)].handle(command)
        except Exception:
            raise  # a refusal, or a bug: told apart by who called us
        except BaseException as error:  # no signal of ours raises: it is the handler's own
            raise Quit(error) from error
        finally:
            # A process that the handler has forked shares our connections: going on with our work,
            # it would speak on them in our name. So it ends where the handler does.
            if os.getpid() != self._process:
                raised = sys.exception()
                cause = raised.__cause__ if isinstance(raised, Quit) else raised
                if isinstance(cause, SystemExit) and isinstance(cause.code, int | None):
                    os._exit(cause.code or 0)
                os._exit(0 if cause is None else 1)  # as Python would end


class Component:
    """Everything that one process needs. It is put together in `worker.composition`."""

    def __init__(self, settings: Settings, aggregates: Iterable[Aggregate], codec: Codec) -> None:
        self.settings = settings
        self.aggregates = tuple(aggregates)
        self.owners = {c: a for a in self.aggregates for c in a.handler.commands()}
        self.codec = codec
        self.why_not_allowed = lru_cache(1000)(self._why_not_allowed)
        self.tracing = Tracing()
        # Called between the steps of a batch, each of which may be slow; what it raises ends it.
        self.alive: Callable[[], None] = lambda: None
        self.activity = Activity()
        self.database = settings.open_database()

    @cached_property
    def ruled(self) -> frozenset[str]:
        """The types that rules can name. A command can be cancelled by whoever may send it."""
        return frozenset(self.codec.command_types()) - {CancelCommand.__name__}

    def _why_not_allowed(self, type: str, user: str | None) -> str | None:
        """Return why this user may not send that. Who may send any type may send unruled ones."""
        senders = self.settings.allowed_senders
        if type in self.ruled:
            return why_not_allowed(senders, type, user)
        if any(why_not_allowed(senders, other, user) is None for other in self.ruled):
            return None
        return f"Only users in ALLOWED_SENDERS may send commands; your user_id is {user!r}."

    def owner(self, command: Command | None) -> Aggregate | None:
        """Return whose command it is; the component's own are no aggregate's."""
        return self.owners.get(type(command))  # type: ignore[arg-type]  # there is none for None

    def kinds_in_snapshots(self, named: Sequence[str] | None) -> tuple[str, ...]:
        """Return these kinds of aggregates, or all. Raises `Undecodable` if one is not sent."""
        known = [aggregate.name for aggregate in self.aggregates if aggregate.snapshot]
        for kind in named or known or ("",):
            if kind not in known:
                sent = ", ".join(known) or "none"
                reason = f"aggregates: Snapshots have none of this name; they have: {sent}."
                raise Undecodable("invalid", reason)
        return tuple(dict.fromkeys(named or known))

    def aggregate_id(self, command: Command | None) -> UUID | None:
        return owner.key(command) if command and (owner := self.owners.get(type(command))) else None

    def unit_of_work(self) -> UnitOfWork:
        return UnitOfWork(self.database, self.settings.component_name, self.alive)

    def handlers(self, unit_of_work: UnitOfWork) -> Handlers:
        return Handlers(self, unit_of_work)

    def read_database(self) -> Database:
        settings = self.settings
        return Database(settings.read_database_url, settings.database_deadline, read_only=True)

    def queries(self, name: str, database: Database) -> QueryHandler[Any]:
        """Return the reads of the aggregates of this name; raise `KeyError` if there are none."""
        aggregate = {aggregate.name: aggregate for aggregate in self.aggregates}[name]
        return QueryHandler(aggregate.views(database))
