"""The base class of command handlers, and the decorator that marks their methods."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from typing import Any, ClassVar, Generic, TypeVar

from domain.aggregate_root import A, Aggregate
from domain.event_factory import EventFactory, factories_for
from domain.messages import Command, Event
from domain.public_events import complete_events
from domain.reflection import aggregate_of, marked_methods
from domain.repository import Repository

Listener = Callable[[Event], None]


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
