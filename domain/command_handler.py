"""The base class of command handlers, their decorator, and how they create public events."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field, is_dataclass
from datetime import datetime, timedelta
from typing import (
    TYPE_CHECKING,
    Any,
    ClassVar,
    Generic,
    ParamSpec,
    Protocol,
    Self,
    TypeAlias,
    TypeVar,
    overload,
)

from domain.aggregate_root import A, HasID
from domain.context import CommandContext
from domain.event_factory import PublicEventFactory, factories_by_domain_event
from domain.fallback import FallbackAttribute
from domain.follow_ups import FollowUp
from domain.introspection.public_events import (
    generate_missing_public_events,
)
from domain.introspection.reflection import aggregate_class_of, methods_decorated_with_handles
from domain.messages import Command, CommandAccepted, Event
from domain.publication import Publication
from domain.repository import Repository

Listener: TypeAlias = Callable[[Event], None]
"""A function that is called with each public event after the event is saved.

It runs in the transaction of the command. If it raises an exception, the command is not applied.
"""


@dataclass(frozen=True, slots=True)
class Change:
    """The effect of a command on one aggregate, as returned by a method under `@handles`.

    Create it with `saved`, `removed` or `unchanged` of the `CommandHandler`. Nothing is stored
    until the method has returned it.

    Attributes:
        aggregate: The aggregate that was created, changed or removed, if any.
        domain_events: The events that the aggregate returned, in order.
        follow_ups: The commands that `then` has added, in order.
        publications: The publications that it has added, in order.
    """

    store: Callable[[Any, Sequence[Event]], None] | None
    aggregate: HasID | None
    domain_events: tuple[object, ...]
    follow_ups: list[FollowUp] = field(default_factory=list)
    publications: list[Publication] = field(default_factory=list)
    repository: Repository[Any] | None = None

    def then(
        self,
        command: Command | Publication,
        *,
        after: timedelta | None = None,
        at: datetime | None = None,
    ) -> Self:
        """Add a follow-up: a command that the component applies after this one has committed.

        The follow-up is stored together with this change, and only if that is applied. Without
        `after` or `at` it is due at once, but other commands may come between. Follow-ups with the
        same time and aggregate keep their order.

        A handler cannot cancel a follow-up. The handler of a deadline checks the aggregate's state,
        and returns `unchanged()` if the deadline is obsolete.

        Args:
            command: A command for any aggregate of this component, or a `Task`. It gets a
                `command_id` that is derived from that of its parent, the running command. Or a
                `Publication`, which is sent at once, in the order of this change's aggregate. After
                `unchanged()` or `done()`, that is the aggregate or the key of the running command.
            after: A delay, counted from the handler's `now`.
            at: A time with a time zone.

        Returns:
            This same change, so that calls can be chained.

        Raises:
            ValueError: Both `after` and `at` are given, or `at` has no time zone. Or one of them is
                given for a publication.

        Example:
            ```python
            expire = Expire(order_id=order.id)
            return self.saved(order, placed).then(expire, after=timedelta(minutes=30))
            ```
        """
        if not isinstance(command, Publication):
            self.follow_ups.append(FollowUp(command, after, at))
        elif after is None and at is None:
            self.publications.append(command)
        else:
            raise ValueError(
                "A publication has no delay. Delay a command instead, and let its handler publish."
            )
        return self


HandlerMethod: TypeAlias = Callable[[Any, Any], Change | Iterable[Change]]

C_co = TypeVar("C_co", covariant=True)
C_contra = TypeVar("C_contra", contravariant=True)
P = ParamSpec("P")
R = TypeVar("R")
R_co = TypeVar("R_co", covariant=True)


class MethodAcceptingCommand(Protocol[C_contra, P, R_co]):
    """For type checkers: a method that can be called with a command of a given class.

    A method must match both overloads. The first one checks the type of its command. The second
    one captures its signature, so that `@handles` does not narrow a base class or a union.
    """

    @overload
    def __call__(self, handler: Any, command: C_contra, /) -> Any: ...

    @overload
    def __call__(self, *args: P.args, **kwargs: P.kwargs) -> R_co: ...


class HandlesDecorator(Protocol[C_co]):
    """For type checkers: the decorator that `handles` returns for one class of commands."""

    def __call__(self, method: MethodAcceptingCommand[C_co, P, R], /) -> Callable[P, R]:
        """Mark a method as the handler of a command class, and return it unchanged."""


def handles[C: Command](command: type[C]) -> HandlesDecorator[C]:
    """Mark the method of a `CommandHandler` or `TaskHandler` for the commands of one class.

    The method takes the command. In a `CommandHandler` it returns a `Change`, or an iterable of
    them if it changes several aggregates. In a `TaskHandler` it returns its follow-ups. A type
    checker reports a method whose parameter does not accept the class.

    Args:
        command: The class of the commands. A subclass of it needs a method of its own.

    Returns:
        A decorator that marks the method and returns it.

    Example:
        ```python
        @handles(Deposit)
        def deposit(self, command: Deposit) -> Change:
            account = self.repository.get(command.account_id)
            return self.saved(account, account.deposit(command.amount))
        ```
    """

    def mark_method(method: Any) -> Any:
        method.handles = command
        return method

    return mark_method


class CommandHandler(Generic[A]):
    """The base class of the handler that executes the commands of one kind of aggregate.

    The type argument is the class of the aggregate. Write one method under `@handles` for each
    command. The methods run in a transaction while all other commands wait, so put a call to
    another system into a `Task`.

    An aggregate returns domain events, such as `Account.Deposited`. The handler turns each into a
    public event: a subclass with the ids and the time added. Listeners are called with an event
    once it is saved, in the transaction that saved it.

    Args:
        repository: The repository of the handler's kind of aggregate.

    Attributes:
        repository: Loads aggregates in the transaction of the current command.
        now: The time at which the command is applied, in UTC and by the database's clock. `after`
            in `Change.then` counts from it. Each command has its own, later than that of the
            command before it. In a scenario, it is `world.now`.
        context: The `CommandContext` of the running command, which tells who has sent it. A unit
            test may assign one. An attribute of your own with this name takes its place.
        events: The classes of the public events. List those that the project defines itself, and
            those of other aggregates that the handler changes. The rest is generated and appended.

    Example:
        ```python
        class AccountHandler(CommandHandler[Account]):
            @handles(Deposit)
            def deposit(self, command: Deposit) -> Change:
                account = self.repository.get(command.account_id)
                return self.saved(account, account.deposit(command.amount))
        ```
    """

    if TYPE_CHECKING:
        now: datetime
        context: CommandContext
    else:
        now = FallbackAttribute(lambda handler: handler.repository.now())
        context = FallbackAttribute(lambda handler: handler.repository.command_context())
    events: ClassVar[tuple[type[Event], ...]] = ()
    _methods: ClassVar[dict[type[Command], HandlerMethod]] = {}
    _event_factories: ClassVar[dict[type[Any], PublicEventFactory]] = {}

    def __init_subclass__(cls) -> None:
        """Collect the methods under `@handles`, and generate the missing public events."""
        cls._methods = {
            method.handles: method for method in methods_decorated_with_handles(cls).values()
        }
        if not isinstance(cls.events, tuple | list):
            return  # Probably a tuple without its comma. The checks at startup report it.
        aggregate_class = aggregate_class_of(cls)
        if aggregate_class:
            cls.events = generate_missing_public_events(aggregate_class, cls.events, cls._methods)
        cls._event_factories = factories_by_domain_event(cls.events)

    def __init__(self, repository: Repository[A]) -> None:
        self.repository = repository
        self._listeners: list[Listener] = []

    def register(self, listener: Listener) -> None:
        """Add a listener. Adding the same listener again has no effect.

        Args:
            listener: The function to call with each saved event. Listeners are called in the
                order of their registration.
        """
        if listener not in self._listeners:
            self._listeners.append(listener)

    def unregister(self, listener: Listener) -> None:
        """Remove a listener. Removing one that is not registered has no effect.

        Args:
            listener: A function that was passed to `register`.
        """
        if listener in self._listeners:
            self._listeners.remove(listener)

    def handle(self, command: Command) -> list[Event]:
        """Execute a command, store its changes, and call the listeners.

        Override this method in a base class to put code around your handlers, and return the result
        of `super().handle(command)`. It also gets the commands that have no sender, such as those
        of a schedule, so a header may be missing in `context`. It ends before the commit, and can
        run several times for one command. Reset each context variable that you set.

        Args:
            command: An instance of a class that a method names in `@handles`.

        Returns:
            The public events, at least one. The first published one is the command's outcome. After
            `unchanged()`, the only event is a `CommandAccepted`, which listeners do not hear.

        Raises:
            DomainError: The domain rejects the command. Nothing is saved.
            TypeError: No method handles the command, or the method returned no event, or an event
                that has no public class.
        """
        method = self._methods.get(type(command))
        if method is None:
            raise TypeError(f"no command handler for {type(command).__name__}")

        result = method(self, command)
        if result is None:
            raise TypeError(
                f"{type(self).__qualname__}.{method.__name__} returned None. Return the result of"
                " `saved`, `removed` or `unchanged`."
            )
        changes = (result,) if isinstance(result, Change) else result
        events: list[Event] = []
        is_unchanged = False
        has_stored = False
        for change in changes:
            if change.store is None:
                is_unchanged = True
            else:
                has_stored = True
                events += self._save_aggregate_and_events(change, command)
            if change.follow_ups:
                self.repository.schedule(change.follow_ups)
            if change.publications:
                self._add_publications(change)
        if is_unchanged and not has_stored:
            command_type = f"{self.repository.name}.{type(command).__name__}"
            return [CommandAccepted(command_id=command.command_id, command_type=command_type)]
        if not events:
            raise TypeError(
                f"{type(self).__qualname__}.{method.__name__} returned no event. An applied command"
                " needs at least one as its outcome: pass it to `saved` or `removed`, or return"
                " only `unchanged()`."
            )

        if self._listeners:
            for event in events:
                for listener in self._listeners:
                    listener(event)
        return events

    @classmethod
    def commands(cls) -> set[type[Command]]:
        """List the commands that this handler executes.

        Returns:
            The classes that its methods name in `@handles`, including inherited methods.
        """
        return set(cls._methods)

    def saved(
        self, aggregate: HasID, *domain_events: object, repository: Repository[Any] | None = None
    ) -> Change:
        """Build the `Change` that a handler method returns to store a new or modified aggregate.

        Args:
            aggregate: The aggregate to store.
            *domain_events: The events that the aggregate returned, in order.
            repository: The repository of the aggregate, if it is of another kind than the
                handler's own.

        Returns:
            The change. It takes effect only if the method under `@handles` returns it.
        """
        repository = repository or self.repository
        return Change(repository.save, aggregate, domain_events, repository=repository)

    def removed(
        self, aggregate: HasID, *domain_events: object, repository: Repository[Any] | None = None
    ) -> Change:
        """Build the `Change` that a handler method returns to delete an aggregate.

        The aggregate must be registered with `removable=True`.

        The removal cancels no follow-up. Their handlers must expect that the aggregate is gone, or
        that a new one has its id.

        Args:
            aggregate: The aggregate to delete.
            *domain_events: The final events of the aggregate, in order.
            repository: The repository of the aggregate, if it is of another kind than the
                handler's own.

        Returns:
            The change. It takes effect only if the method under `@handles` returns it.
        """
        repository = repository or self.repository
        return Change(repository.remove, aggregate, domain_events, repository=repository)

    def unchanged(self) -> Change:
        """Build the result of a command that has nothing to do.

        The command counts as applied, with the outcome `CommandAccepted`, and the aggregate keeps
        its version. As after a rejection, the handler's changes to aggregates are undone. If its
        SQL has changed a row, the attempt fails. The follow-ups and publications that `then` adds
        to the result are stored.

        The aggregate does not have to exist. In a list of changes, this one adds only its
        follow-ups, and the first published event of the others is the outcome.

        Returns:
            A change that stores no aggregate.

        Example:
            ```python
            order = self.repository.get(command.order_id)
            if not order.is_open:
                return self.unchanged()
            ```
        """
        return Change(None, None, ())

    def _add_publications(self, change: Change) -> None:
        repository = change.repository or self.repository
        aggregate_id = None if change.aggregate is None else change.aggregate.id
        repository.add_publications(change.publications, aggregate_id)

    def _save_aggregate_and_events(self, change: Change, command: Command) -> list[Event]:
        assert change.store is not None
        assert change.aggregate is not None
        events = []
        for domain_event in change.domain_events:
            factory = self._event_factories.get(type(domain_event))
            if factory is None:
                raise _unknown_event_error(type(self), type(domain_event))
            events.append(factory.create(domain_event, change.aggregate.id, command.command_id))
        change.store(change.aggregate, events.copy())
        return events


def _unknown_event_error(handler: type[Any], event: type[Any]) -> TypeError:
    is_nested = "." in event.__qualname__
    if is_nested and not is_dataclass(event):
        return TypeError(
            f"{event.__qualname__} is no event, because it has no decorator. Put `@message` before"
            " it, and define it in its aggregate."
        )
    return TypeError(
        f"{handler.__qualname__}.events has no class that extends {event.__qualname__}. Define the"
        " event in its aggregate as a class under `@message` that no other event extends, or list"
        " its public event in `events`. For an event of another kind of aggregate, set `events` to"
        " the `events` of that kind's handler."
    )
