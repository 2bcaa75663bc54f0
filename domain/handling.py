"""The command and query handlers, and the ports through which they reach stored aggregates."""

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from typing import Any, ClassVar, Generic, Protocol, TypeVar
from uuid import UUID

from domain.event_factory import EventFactory, factories_for
from domain.exceptions import AlreadyExists, NotFound
from domain.messages import Command, Event
from domain.public_events import complete_events
from domain.reflection import aggregate_of, marked_methods

Listener = Callable[[Event], None]


class Aggregate(Protocol):
    """The interface that a command handler needs of an aggregate."""

    @property
    def id(self) -> UUID: ...


class DTO(Protocol):
    """The stored state of an aggregate. `version` counts its events; the repository raises it."""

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
    """The effect of a command on one aggregate; `happened` holds its domain events."""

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

    An aggregate returns domain events, such as `Entity.Updated`. The handler turns each into a
    public event: a subclass with the ids and the time added. Listeners are called with an event
    once it is saved, in the transaction that saved it.

    Attributes:
        events: The public events. List those that are written, and those of other aggregates that
            the handler changes; the rest is generated and appended.
    """

    events: ClassVar[tuple[type[Event], ...]] = ()
    _methods: ClassVar[dict[type[Command], Execute]] = {}
    _event_factories: ClassVar[dict[type[Any], EventFactory]] = {}

    def __init_subclass__(cls) -> None:
        cls._methods = {method.handles: method for method in marked_methods(cls).values()}
        if not isinstance(cls.events, tuple | list):
            return  # one class without the comma of a tuple is refused when the component starts
        if aggregate := aggregate_of(cls):
            cls.events = complete_events(aggregate, cls.events, cls._methods)
        cls._event_factories = factories_for(cls.events)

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
        if isinstance(result, Change):
            events = self._keep(result, command)
        else:
            events = [event for change in result for event in self._keep(change, command)]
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
        """Store the aggregate with the public events of the change, and return these events."""
        events = []
        for happened in change.happened:
            factory = self._event_factories.get(type(happened))
            if factory is None:
                raise TypeError(
                    f"{type(self).__qualname__}.events has no class that extends"
                    f" {type(happened).__qualname__}. Define the event in its aggregate as a"
                    " dataclass that no other event extends, or list its public event in `events`."
                )
            events.append(factory.create(happened, change.aggregate.id, command.command_id))
        change.keep(change.aggregate, events.copy())
        return events


class Views(ABC, Generic[V]):
    """Read access to aggregates of one kind, possibly from another database than the commands'."""

    name: str

    def find(self, aggregate_id: UUID) -> V | None:
        """Return the committed state of the aggregate, or None."""
        return next(iter(self.list(limit=1, id=aggregate_id)), None)

    @abstractmethod
    def list(self, *, after: UUID | None = None, limit: int = 100, **equal: Any) -> Sequence[V]:
        """Return up to `limit` views with the given field values and ids above `after`, by id."""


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
