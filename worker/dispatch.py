"""Locks the aggregates of a batch, and passes each command to its command handler."""

import os
from collections.abc import Callable, Collection, Iterable, Mapping
from contextlib import AbstractContextManager
from typing import Any, NoReturn

from domain import CommandHandler, Listener
from domain.ids import AggregateId
from domain.introspection import DefinitionError
from domain.messages import Command, Event
from persistence.aggregates.repository import ORMRepository
from persistence.engine.errors import LockTimeout
from persistence.unit_of_work import UnitOfWork
from worker.definition.aggregate import Aggregate, AggregateKindAndId
from worker.runtime.exceptions import Quit, as_failure
from worker.settings import Settings

# Called between the steps of a batch, each of which may be slow. It may raise to end the batch.
Heartbeat = Callable[[], None]

MAX_LISTENER_ROUNDS = 10  # of events that listeners save in answer to each other


def noop_heartbeat() -> None:
    """Do nothing. This is the heartbeat for code that has no broker connection to keep alive."""


class Dispatcher:
    """The command handlers and repositories of all aggregates, bound to one unit of work."""

    def __init__(
        self,
        aggregates: Collection[Aggregate],
        aggregate_by_command: Mapping[type[Command], Aggregate],
        settings: Settings,
        unit_of_work: UnitOfWork,
        heartbeat: Heartbeat,
        replacements: Mapping[str, Mapping[str, Any]] | None = None,
    ) -> None:
        """Create the handlers. A test's `replacements` override dependencies, by aggregate name."""
        self._heartbeat = heartbeat
        self._aggregate_by_command = aggregate_by_command
        self._repositories: dict[str, ORMRepository[Any]] = {}
        self._handler_by_name: dict[str, CommandHandler[Any]] = {}
        self._handlers: dict[type[Command], CommandHandler[Any]] = {}
        for aggregate in aggregates:
            repository = aggregate.repository(unit_of_work)
            self._repositories[aggregate.name] = repository
            dependencies = {}
            if aggregate.dependencies:
                dependencies = aggregate.dependencies(unit_of_work, settings)
            if replacements:
                dependencies = {**dependencies, **replacements.get(aggregate.name, {})}
            handler = aggregate.handler(repository, **dependencies)
            self._handler_by_name[aggregate.name] = handler
            self._handlers |= dict.fromkeys(aggregate.handler.commands(), handler)
        self._listeners: _Listeners | None = None
        if any(aggregate.listeners for aggregate in aggregates):
            self._listeners = _Listeners(aggregates, unit_of_work)
            for handler in self._handlers.values():
                # Through the class, because a method under `@handles` may be named `register`.
                CommandHandler.register(handler, self._listeners.notify)

    def lock(
        self, commands: Iterable[Command], *, wait: bool = True, skipped_kinds: Collection[str] = ()
    ) -> set[AggregateKindAndId]:
        """Lock and load the aggregates that the commands refer to.

        Args:
            commands: The commands of the batch.
            wait: Whether to wait for aggregates that another transaction has locked, or skip them.
            skipped_kinds: The names of the kinds of aggregates to skip without trying to lock them.

        Returns:
            The kind and id of each aggregate that was skipped.

        Raises:
            LockTimeout: The wait for a lock timed out. The error names the kind of aggregate.
        """
        ids_by_kind: dict[str, set[AggregateId]] = {kind: set() for kind in self._repositories}
        for command in commands:
            aggregate = self._aggregate_by_command.get(type(command))
            if aggregate:
                for kind, aggregate_id in aggregate.referenced_aggregates(command):
                    ids_by_kind[kind].add(aggregate_id)

        skipped: set[AggregateKindAndId] = set()
        for kind, ids in ids_by_kind.items():
            if kind in skipped_kinds:
                skipped.update((kind, aggregate_id) for aggregate_id in ids)
                continue
            self._heartbeat()
            try:
                locked_by_others = self._repositories[kind].lock(ids, wait=wait)
            except LockTimeout as error:
                error.aggregate_type = kind
                raise
            skipped.update((kind, aggregate_id) for aggregate_id in locked_by_others)
        return skipped

    def handler_of(self, aggregate: Aggregate) -> CommandHandler[Any]:
        """Return the command handler of an entry."""
        return self._handler_by_name[aggregate.name]

    def version(self, command: Command | None) -> int | None:
        """Return the current version of the command's aggregate, or None if it has no aggregate."""
        if not command:
            return None
        aggregate = self._aggregate_by_command.get(type(command))
        if aggregate is None:
            return None
        return self._repositories[aggregate.name].version(aggregate.key(command))

    def handle(self, command: Command) -> list[Event]:
        """Run a command's handler and the listeners. Return its events, with its outcome first.

        Raises:
            DomainError: The domain rejected the command.
        """
        handler = self._handlers[type(command)]
        if self._listeners is None:
            return handler.handle(command)
        self._listeners.begin_command(self._aggregate_by_command[type(command)].name)
        events = handler.handle(command)
        self._listeners.notify()  # An overriding `handle` may have saved further events.
        return events


class _Listeners:
    """Passes each saved event once to the listeners of its handler and of its aggregate."""

    def __init__(self, aggregates: Iterable[Aggregate], unit_of_work: UnitOfWork) -> None:
        self._by_aggregate = _create_listeners(aggregates, unit_of_work)
        self._saved_events = unit_of_work.saved_events()  # the list that the repositories extend
        self._heard_count = 0
        self._handled_aggregate = ""

    def begin_command(self, aggregate_name: str) -> None:
        self._handled_aggregate = aggregate_name
        self._heard_count = len(self._saved_events)

    def notify(self, _event: Event | None = None) -> None:
        """Pass on the events that the handler has saved so far, then those that listeners save."""
        self._pass_on_new_events(self._handled_aggregate)
        for _ in range(MAX_LISTENER_ROUNDS):
            if self._heard_count == len(self._saved_events):
                return
            self._pass_on_new_events()
        name = type(self._saved_events[-1].event).__qualname__
        raise RuntimeError(f"Listeners keep saving events in answer to their own, such as {name}.")

    def _pass_on_new_events(self, *further_aggregates: str) -> None:
        new_events = self._saved_events[self._heard_count :]
        self._heard_count += len(new_events)
        for saved in new_events:
            for listener in self._listeners_of(*further_aggregates, saved.aggregate_type):
                listener(saved.event)

    def _listeners_of(self, *aggregate_names: str) -> list[Listener]:
        listeners: list[Listener] = []
        for name in aggregate_names:
            for listener in self._by_aggregate.get(name, ()):
                if listener not in listeners:
                    listeners.append(listener)
        return listeners


def _create_listeners(
    aggregates: Iterable[Aggregate], unit_of_work: UnitOfWork
) -> dict[str, list[Listener]]:
    """Create the listeners of each entry, by its name. Those of one factory are shared."""
    # Lists, because a factory need not be hashable, and each `object.method` has another identity.
    factories = []
    listeners = []
    by_aggregate: dict[str, list[Listener]] = {}
    for aggregate in aggregates:
        for factory in aggregate.listeners:
            if factory not in factories:
                factories.append(factory)
                listeners.append(_create_listener(factory, unit_of_work))
            by_aggregate.setdefault(aggregate.name, []).append(listeners[factories.index(factory)])
    return by_aggregate


def _create_listener(
    factory: Callable[[UnitOfWork], Listener], unit_of_work: UnitOfWork
) -> Listener:
    listener = factory(unit_of_work)
    if not callable(listener):
        name = getattr(factory, "__qualname__", repr(factory))
        raise DefinitionError(
            f"{name} is in `listeners`, but has returned {listener!r}. Let it return the function"
            " that takes each event."
        )
    return listener


class ProjectCodeGuard(AbstractContextManager[None]):
    """Lets only ordinary exceptions, and no forked process, leave a block with a project's code.

    `SystemExit` and the like become `Quit`. Our signal handlers never raise, so they are not ours.
    """

    def __init__(self) -> None:
        self._process_id = os.getpid()

    def __exit__(self, error_class: object, error: BaseException | None, traceback: object) -> None:
        failure = None if error is None else as_failure(error)
        if os.getpid() != self._process_id:
            _exit_forked_child(failure)
        if failure is not None and failure is not error:
            raise failure


def _exit_forked_child(error: BaseException | None) -> NoReturn:
    """End a child process that a handler forked, with the status that Python would use.

    The child shares its parent's connections. If it returned from the handler, it would continue
    its parent's work on them.
    """
    if isinstance(error, Quit):
        error = error.__cause__
    if isinstance(error, SystemExit) and isinstance(error.code, int | None):
        os._exit(error.code or 0)
    os._exit(0 if error is None else 1)
