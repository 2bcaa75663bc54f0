"""Locks the aggregates of a batch, and passes each command to its command handler."""

import os
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping
from contextlib import AbstractContextManager
from typing import Any, NoReturn

from domain import CommandHandler, Listener
from domain.ids import AggregateId
from domain.introspection import DefinitionError
from domain.messages import Command, Event
from persistence.aggregates.identity_map import SavedEvent
from persistence.aggregates.repository import ORMRepository
from persistence.batches.batch import Batch
from persistence.columns.copies import unshared
from persistence.engine.errors import LockTimeout
from persistence.unit_of_work import UnitOfWork
from worker.definition.aggregate import Aggregate
from worker.definition.entry import AggregateKindAndId, Entry
from worker.handler_state import HandlerState
from worker.runtime.exceptions import Quit, as_failure
from worker.settings import Settings

# Called between the steps of a batch, each of which may be slow. It may raise to end the batch.
Heartbeat = Callable[[], None]
Handler = CommandHandler[Any]
ListenerFactory = Callable[[UnitOfWork], Listener]

MAX_LISTENER_ROUNDS = 10  # of events that listeners save in answer to each other


def noop_heartbeat() -> None:
    """Do nothing. This is the heartbeat for code that has no broker connection to keep alive."""


class Dispatcher:
    """The command handlers and repositories of all aggregates, for one transaction.

    Each segment has its own. The first creates all of them. A later one creates each at its first
    use, because a factory may be slow. But a factory that has used the session is called for every
    segment, since it may add hooks. So are all from the first that has cached something by the
    unit of work, since they may work together through that.

    A handler that a command has changed is created anew, together with its dependencies.

    Attributes:
        needs_new_segment: A second call of a factory in this one might add its hooks twice, or get
            cached dependencies.
    """

    def __init__(
        self,
        entries: Collection[Aggregate],
        aggregate_by_command: Mapping[type[Command], Entry],
        settings: Settings,
        batch: Batch,
        heartbeat: Heartbeat,
        replacements: Mapping[str, Mapping[str, Any]] | None = None,
    ) -> None:
        """Create the handlers. A test's `replacements` override dependencies, by aggregate name."""
        self._batch = batch
        self._heartbeat = heartbeat
        self._aggregate_by_command = aggregate_by_command
        self._entries = entries
        self._aggregates = {each.name: each for each in entries}
        self._settings = settings
        self._replacements = replacements or {}
        self._has_listeners = any(entry.listeners for entry in entries)
        self._eager_handlers: list[Entry] = []
        self._eager_listeners: list[ListenerFactory] = []
        self._enter_segment()
        with self._batch.calling_factories():
            self._call_all_factories()

    @classmethod
    def without_handlers(cls, settings: Settings, batch: Batch) -> Dispatcher:
        """Create one for commands of application services, which have no aggregate."""
        return cls((), {}, settings, batch, noop_heartbeat)

    def _enter_segment(self) -> None:
        # A new object, because a project may cache what it has loaded by its unit of work. An
        # earlier one that a project has kept acts on the new segment, too.
        self._unit = UnitOfWork(self._batch)
        self._repositories: dict[str, ORMRepository[Any]] = {}
        self._handlers: dict[str, Handler] = {}
        self._states: dict[str, HandlerState] = {}
        self._prepared: set[str] = set()
        self.needs_new_segment = False
        saved_events = self._batch.segment.saved_events
        self._listeners = _Listeners(self._aggregates, self._unit, saved_events)

    def _call_all_factories(self) -> None:
        batch = self._batch
        attribute_count = len(vars(self._unit))

        def may_affect_others(earlier_request_count: int) -> bool:
            has_cache = batch.is_unit_a_key or len(vars(self._unit)) > attribute_count
            return has_cache or batch.session_request_count > earlier_request_count

        for entry in self._entries:
            request_count = batch.session_request_count
            self.handler_of(entry)
            if may_affect_others(request_count):
                self._eager_handlers.append(entry)
        for aggregate in self._aggregates.values():
            for factory in aggregate.listeners:
                request_count = batch.session_request_count
                self._listeners.created_by(factory)
                if may_affect_others(request_count):
                    self._eager_listeners.append(factory)

    def begin_segment(self) -> None:
        """Go on with the batch's new segment."""
        self._enter_segment()
        if not (self._eager_handlers or self._eager_listeners):
            return
        with self._batch.calling_factories():
            for entry in self._eager_handlers:
                self.handler_of(entry)
            for factory in self._eager_listeners:
                self._listeners.created_by(factory)

    def prepare(self, command: Command | None) -> None:
        """Create what a command of a batch with several needs, before it begins."""
        aggregate = self._aggregate_by_command.get(type(command)) if command else None
        if aggregate is None or aggregate.name in self._prepared:
            return
        if aggregate.name in self._aggregates:  # and no application service
            with self._batch.calling_factories():
                self.handler_of(aggregate)
                self._listeners.of_aggregate(aggregate.name)
            self._prepared.add(aggregate.name)

    def prepare_for_sharing(self, command: Command | None) -> None:
        """Do the same, and note the state of its handler for `drop_handler_if_changed`."""
        aggregate = self._aggregate_by_command.get(type(command)) if command else None
        if aggregate and aggregate.name not in self._states and aggregate.name in self._aggregates:
            self.prepare(command)
            self._states[aggregate.name] = HandlerState(self._handlers[aggregate.name])

    def drop_handler_if_changed(self, command: Command) -> None:
        aggregate = self._aggregate_by_command[type(command)]
        if self._states[aggregate.name].has_changed():
            del self._states[aggregate.name], self._handlers[aggregate.name]
            self._prepared.remove(aggregate.name)
            self.needs_new_segment |= aggregate in self._eager_handlers

    def aggregates_of(self, command: Command | None) -> Iterable[AggregateKindAndId]:
        """Return the kind and id of each aggregate that a command names."""
        aggregate = self._aggregate_by_command.get(type(command)) if command else None
        return aggregate.referenced_aggregates(command) if command and aggregate else ()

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
        ids_by_kind: dict[str, set[AggregateId]] = defaultdict(set)
        for command in commands:
            for kind, aggregate_id in self.aggregates_of(command):
                ids_by_kind[kind].add(aggregate_id)

        skipped: set[AggregateKindAndId] = set()
        for kind in self._aggregates:  # All consumers lock the kinds in this order.
            ids = ids_by_kind.get(kind)
            if not ids:
                continue
            if kind in skipped_kinds:
                skipped.update((kind, aggregate_id) for aggregate_id in ids)
                continue
            self._heartbeat()
            try:
                locked_by_others = self._repository(kind).lock(ids, wait=wait)
            except LockTimeout as error:
                error.aggregate_type = kind
                raise
            skipped.update((kind, aggregate_id) for aggregate_id in locked_by_others)
        return skipped

    def handler_of(self, entry: Entry) -> Handler:
        """Return the handler of an entry."""
        if entry.name not in self._handlers:
            self._handlers[entry.name] = self._create_handler(entry)
        return self._handlers[entry.name]

    def _create_handler(self, entry: Entry) -> Handler:
        repository = self._repository(entry.name)
        handler: CommandHandler[Any] = entry.handler(repository, **self._dependencies_of(entry))
        if self._has_listeners and entry.handler.commands():
            # Through the class, because a method under `@handles` may be named `register`.
            CommandHandler.register(handler, self._listeners.notify)
        return handler

    def _dependencies_of(self, entry: Entry) -> dict[str, Any]:
        dependencies = entry.dependencies(self._unit, self._settings) if entry.dependencies else {}
        return {**dependencies, **self._replacements.get(entry.name, {})}

    def _repository(self, kind: str) -> ORMRepository[Any]:
        if kind not in self._repositories:
            self._repositories[kind] = self._aggregates[kind].repository(self._unit)
        return self._repositories[kind]

    def version(self, command: Command | None) -> int | None:
        """Return the current version of the command's aggregate, or None if it has no aggregate."""
        if not command:
            return None
        aggregate = self._aggregate_by_command.get(type(command))
        if aggregate is None or aggregate.name not in self._aggregates:
            return None
        return self._repository(aggregate.name).version(aggregate.key(command))

    def handle(self, command: Command) -> list[Event]:
        """Run a command's handler and the listeners. Return its events, with its outcome first.

        Raises:
            DomainError: The domain rejected the command.
        """
        aggregate = self._aggregate_by_command[type(command)]
        handler = self.handler_of(aggregate)
        command = unshared(command)  # A repeated batch needs the command as it has arrived.
        if not self._has_listeners:
            return handler.handle(command)
        self._listeners.begin_command(aggregate.name)
        events = handler.handle(command)
        self._listeners.notify()  # An overriding `handle` may have saved further events.
        return events


class _Listeners:
    """Passes each saved event once to the listeners of its handler and of its aggregate."""

    def __init__(
        self,
        aggregates: Mapping[str, Aggregate],
        unit_of_work: UnitOfWork,
        saved_events: list[SavedEvent],
    ) -> None:
        self._aggregates = aggregates
        self._unit = unit_of_work
        # A list: a factory need not be hashable, and each `object.method` has another identity.
        self._created: list[tuple[ListenerFactory, Listener]] = []
        self._by_aggregate: dict[str, list[Listener]] = {}
        self._saved_events = saved_events  # the list that the repositories extend
        self._heard_count = 0
        self._handled_aggregate = ""

    def created_by(self, factory: ListenerFactory) -> Listener:
        """Return the listener of a factory, which all entries share."""
        for known_factory, listener in self._created:
            if known_factory == factory:
                return listener
        listener = _create_listener(factory, self._unit)
        self._created.append((factory, listener))
        return listener

    def of_aggregate(self, name: str) -> list[Listener]:
        if name not in self._by_aggregate:
            factories = self._aggregates[name].listeners if name in self._aggregates else ()
            self._by_aggregate[name] = list(map(self.created_by, factories))
        return self._by_aggregate[name]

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
            for listener in self.of_aggregate(name):
                if listener not in listeners:
                    listeners.append(listener)
        return listeners


def _create_listener(factory: ListenerFactory, unit_of_work: UnitOfWork) -> Listener:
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
