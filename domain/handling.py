"""The facades and their ports, once for all aggregates: commands go in, events come out."""

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, fields, is_dataclass, make_dataclass
from inspect import getmembers
from types import NoneType
from typing import Any, ClassVar, Generic, Protocol, TypeVar, get_args
from uuid import UUID

from domain.attributes import kinds
from domain.exceptions import AlreadyExists, NotFound
from domain.messages import Command, Event

Listener = Callable[[Event], None]


class Aggregate(Protocol):
    """What the facade has to know of an aggregate."""

    @property
    def id(self) -> UUID: ...


class DTO(Protocol):
    """What is kept of an aggregate. `version` counts its events; the repository raises it."""

    id: Any
    version: int


A = TypeVar("A", bound=Aggregate)
D = TypeVar("D", bound=DTO)
V = TypeVar("V")


class AggregateRoot(Generic[D]):
    """An aggregate that changes its DTO, and hides it from all but its repository."""

    def __init__(self, dto: D) -> None:
        self.dto = dto

    @property
    def id(self) -> Any:
        return self.dto.id


class Repository(ABC, Generic[A]):
    """Keeps aggregates and, in the same transaction, the events that changed them.

    `name` is what people and subscribers call such an aggregate.
    """

    name: str

    @abstractmethod
    def find(self, aggregate_id: UUID) -> A | None:
        """Return the aggregate as this transaction sees it, or None."""

    @abstractmethod
    def save(self, aggregate: A, events: Sequence[Event]) -> None:
        """Store the aggregate and its new events, and raise its version by one an event."""

    @abstractmethod
    def remove(self, aggregate: A, events: Sequence[Event]) -> None:
        """Delete the aggregate; these events are its last."""

    def get(self, aggregate_id: UUID) -> A:
        """Return the aggregate or raise `NotFound`."""
        aggregate = self.find(aggregate_id)
        if aggregate is None:
            raise NotFound(self.name, aggregate_id)
        return aggregate

    def require_new(self, aggregate_id: UUID) -> None:
        """Raise `AlreadyExists` where there is such an aggregate."""
        if self.find(aggregate_id) is not None:
            raise AlreadyExists(self.name, aggregate_id)


@dataclass(frozen=True, slots=True)
class Change:
    """What a command did to one aggregate: `happened` holds the aggregate's own events."""

    keep: Callable[[Any, Sequence[Event]], None]
    aggregate: Aggregate
    happened: tuple[object, ...]


Execute = Callable[[Any, Any], Change | Iterable[Change]]
E = TypeVar("E", bound=Execute)


def handles(command: type[Command]) -> Callable[[E], E]:
    """Mark the method of a `CommandHandler` that executes commands of this class."""

    def mark(method: E) -> E:
        method.handles = command  # type: ignore[attr-defined]  # a mark that functions may carry
        return method

    return mark


class CommandHandler(Generic[A]):
    """The facade for changes: every command goes through `handle`, dispatched by its class.

    An aggregate returns its own events, such as `Entity.Updated`. The component publishes a
    subclass with the ids and the time added, which is generated unless `events` lists one.
    Listeners hear of an event once it is saved, in the transaction that saved it.
    """

    events: ClassVar[tuple[type[Event], ...]] = ()
    _methods: ClassVar[dict[type[Command], Execute]] = {}
    _public: ClassVar[dict[type, tuple[type[Event], str]]] = {}

    def __init_subclass__(cls) -> None:
        methods = getmembers(cls, lambda member: hasattr(member, "handles"))
        cls._methods = {method.handles: method for _, method in methods}
        if not isinstance(cls.events, tuple | list):
            return  # one class without the comma of a tuple is refused when the component starts
        if cls._methods and (missing := unpublished(aggregate_of(cls), cls.events)):
            cls.events = (*cls.events, *published(missing, key_of(cls)))
        cls._public = {
            base: (event, next(iter(names_of_aggregate(event, base)), ""))
            for event in cls.events
            for base in own_events(event)
        }

    def __init__(self, repository: Repository[A]) -> None:
        self.repository = repository
        self._listeners: list[Listener] = []

    def register(self, listener: Listener) -> None:
        if listener not in self._listeners:
            self._listeners.append(listener)

    def unregister(self, listener: Listener) -> None:
        if listener in self._listeners:
            self._listeners.remove(listener)

    def handle(self, command: Command) -> list[Event]:
        """Apply the command and return its events, at least one; the first is the outcome.

        Raises `DomainError` where the domain rejects the command; nothing is saved then.
        """
        method = self._methods.get(type(command))
        if method is None:
            raise TypeError(f"no command handler for {type(command).__name__}")
        result = method(self, command)
        changes = [result] if isinstance(result, Change) else result
        events = [event for change in changes for event in self._keep(change, command)]
        if not events:
            raise TypeError(
                f"{type(self).__qualname__}.{method.__name__} returned no event:"
                " a command that is applied has at least one, its outcome"
            )
        for event in events if self._listeners else ():
            for listener in self._listeners:
                listener(event)
        return events

    @classmethod
    def commands(cls) -> set[type[Command]]:
        """Return the command classes that `handle` knows."""
        return set(cls._methods)

    def saved(
        self, aggregate: Any, *happened: object, repository: Repository[Any] | None = None
    ) -> Change:
        """Say that the aggregate is to be stored; `repository`: of an aggregate of another kind."""
        return Change((repository or self.repository).save, aggregate, happened)

    def removed(
        self, aggregate: Any, *happened: object, repository: Repository[Any] | None = None
    ) -> Change:
        """Say that the aggregate is to be deleted."""
        return Change((repository or self.repository).remove, aggregate, happened)

    def _keep(self, change: Change, command: Command) -> list[Event]:
        """Store the aggregate with the component's events, made of its own, and return them."""
        events = []
        for happened in change.happened:
            public = self._public.get(type(happened))
            if public is None:
                raise TypeError(
                    f"{type(self).__qualname__}.events has no class that extends"
                    f" {type(happened).__qualname__}"
                )
            event_class, id_field = public
            values: dict[str, Any] = {id_field: change.aggregate.id, **vars(happened)}
            events.append(event_class(command_id=command.command_id, **values))
        change.keep(change.aggregate, events)
        return events


def argument_of(generic: type[Any]) -> type[Any] | None:
    """Return the class in the brackets behind a base, as `Account` in `CommandHandler[Account]`."""
    bases = vars(generic).get("__orig_bases__", ())
    arguments = (argument for base in bases for argument in get_args(base))
    return next((argument for argument in arguments if isinstance(argument, type)), None)


def aggregate_of(handler: type[CommandHandler[Any]]) -> type[Any] | None:
    """Return whose commands it handles: as functions, since a team's handler may use any name."""
    return next(filter(None, map(argument_of, handler.__mro__)), None)


def key_of(handler: type[CommandHandler[Any]]) -> str:
    """Return the first field that all commands have and that holds an id: the aggregate's."""
    first, *others = map(kinds, handler.commands())
    common = set(first).intersection(*others) - Command.__dataclass_fields__.keys()
    return next((name for name in first if name in common and first[name].type is UUID), "id")


def unpublished(aggregate: type[Any] | None, events: Sequence[type[Event]]) -> list[type[Any]]:
    """Return the dataclasses in the aggregate (its `Event`s, if it has one) without an event."""
    marker = getattr(aggregate, "Event", NoneType if events else object)
    nested = [one for one in nested_in(aggregate) if one != marker]
    happened = [one for one in nested if is_dataclass(one) and issubclass(one, marker)]
    extended = [base for event in events for base in own_events(event)]
    extended += [base for one in happened for base in one.__mro__[1:]]  # common to several
    return [one for one in happened if one not in extended]


def nested_in(aggregate: type[Any] | None) -> list[type[Any]]:
    """Return the classes in an aggregate, and in those that it extends."""
    bases = reversed(getattr(aggregate, "__mro__", ()))
    members = {name: member for base in bases for name, member in vars(base).items()}
    return [member for member in members.values() if isinstance(member, type)]


def published(happened: Iterable[type[Any]], key: str) -> Iterator[type[Event]]:
    """Give events that say what these say, and by `key` whose they are."""
    options: Any = {"frozen": True, "kw_only": True}
    keyed = make_dataclass("Keyed", [(key, UUID)], bases=(Event,), **options)
    for one in happened:
        about = {"__doc__": one.__doc__, "__module__": one.__module__}
        yield make_dataclass(one.__name__, (), bases=(one, keyed), namespace=about, **options)


def own_events(event: type[Event]) -> list[type]:
    """Return the class of the aggregate's event that a component's event extends, if any."""
    bases = (base for base in event.__mro__ if not issubclass(base, Event) and is_dataclass(base))
    return list(bases)[:1]


def names_of_aggregate(event: type[Event], own: type) -> list[str]:
    """Return the fields that neither `own` nor every event has: one, the aggregate's id."""
    known = {f.name for base in (own, Event) for f in fields(base)}
    return [f.name for f in fields(event) if f.name not in known]


class Views(ABC, Generic[V]):
    """Read access to aggregates of one kind, possibly from another database than the commands'."""

    name: str

    def find(self, aggregate_id: UUID) -> V | None:
        """Return the committed state of the aggregate, or None."""
        return next(iter(self.list(limit=1, id=aggregate_id)), None)

    @abstractmethod
    def list(self, *, after: UUID | None = None, limit: int = 100, **equal: Any) -> Sequence[V]:
        """Return those whose fields equal these, in the order of their ids, `after` an id."""


class QueryHandler(Generic[V]):
    """The facade for reads: it changes nothing."""

    def __init__(self, views: Views[V]) -> None:
        self.views = views

    def get(self, aggregate_id: UUID) -> V:
        """Return the view or raise `NotFound`."""
        view = self.views.find(aggregate_id)
        if view is None:
            raise NotFound(self.views.name, aggregate_id)
        return view
