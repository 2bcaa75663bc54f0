"""Runs the commands of a scenario with the consumer's code, and tells how each has ended."""

from collections import defaultdict, deque
from collections.abc import Callable, Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager, nullcontext
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any, NoReturn
from uuid import UUID

from domain import CommandHandler, QueryHandler, Repository
from domain.exceptions import DomainError
from domain.ids import AggregateIdType
from domain.introspection.annotations import signature
from domain.messages import Command, CommandAccepted, Event, Task
from persistence.application import is_django_connection
from persistence.batches.batch import Batch
from persistence.batches.service_batch import ServiceBatch
from persistence.engine.database import Database
from persistence.inbox.results import DUPLICATE, IGNORED, RETRYING
from persistence.unit_of_work import UnitOfWork
from schemas.catalogue import derive_missing_schemas_and_fields
from schemas.codec import MessageCodec
from schemas.errors import Undecodable
from worker.amqp.wire import checked_sender_headers
from worker.component import Component
from worker.composition import build_message_codec, import_definition
from worker.definition.aggregate import Aggregate
from worker.definition.aggregate_checks import check_handler_dependencies
from worker.definition.component import ComponentDefinition
from worker.definition.service import Service, ServiceHandler
from worker.dispatch import Dispatcher, Heartbeat, noop_heartbeat
from worker.processing.decoding import DecodedMessage
from worker.processing.transaction import BatchResult
from worker.runtime.exceptions import Quit
from worker.settings import Settings
from worker.testing.backends import Backend, read_test_settings
from worker.testing.commands import encode_command, has_derived_id
from worker.testing.django_writes import DjangoWriteWatch
from worker.testing.memory import MemoryRepository
from worker.testing.restoring import restoring
from worker.testing.service_watch import watching_service
from worker.testing.timeline import Timeline


@dataclass
class Ending:
    """Observes one command. It raises the exception of a failed attempt, so no retry is stored.

    Attributes:
        events: The events that its handler has returned, if it was applied.
        error: The reason, if it was refused.
        has_ended: False if it waits or is a repeat.
    """

    events: list[Event] = field(default_factory=list)
    error: DomainError | Undecodable | None = None
    has_ended: bool = False

    def applied(self, events: list[Event]) -> None:
        self.events = events

    def refused(self, error: DomainError | Undecodable) -> None:
        bug = error.bug if isinstance(error, Undecodable) else None
        if bug is not None and not isinstance(bug, DomainError):
            self.failed(bug)
        self.error = bug or error

    def failed(self, error: BaseException) -> NoReturn:
        original = error.__cause__ if isinstance(error, Quit) else None
        raise original or error


class Facade:
    """Runs the commands of a scenario, each in a transaction of its own.

    Args:
        kind: The entry under test, which replaces its namesake in the project. It may be None.
        backend: The database of the scenario.

    Attributes:
        backend: The database of the scenario.
        repository: The repository of `kind` in the current transaction, or in the last one.
        commands: Collects listeners by `register`, for the handler of `kind`, or else for all.
        timeline: The clock of the scenario, and what waits for it.
    """

    def __init__(self, kind: Aggregate | None, backend: Backend) -> None:
        self._kind = kind
        self.backend = backend
        self.repository: Repository[Any] = (
            MemoryRepository(kind.aggregate, kind.name) if kind else MemoryRepository(object, "")
        )
        self.commands = CommandHandler[Any](self.repository)
        self.timeline = Timeline(self._create_component)
        self._django_writes = DjangoWriteWatch()
        self._replacements: dict[str, dict[str, Any]] = defaultdict(dict)  # by aggregate name
        self._error_by_command_id: dict[UUID | None, DomainError | Undecodable | None] = {}

    @property
    def has_kind(self) -> bool:
        return self._kind is not None

    @property
    def kind(self) -> Aggregate:
        """The entry of the aggregate under test."""
        if self._kind is None:
            raise LookupError(
                "It is not clear which aggregate is meant. Use an id of your own, or write a"
                ' fixture `kind` that returns the aggregate: aggregate_named("…").'
            )
        return self._kind

    @property
    def id_type(self) -> AggregateIdType:
        """The type of the ids of `kind`, or else of the keys of the project's only entry."""
        entries = self._definition.entries
        return entries[0].id_type if len(entries) == 1 else self.kind.id_type

    @cached_property
    def queries(self) -> QueryHandler[Any]:
        """The query handler of `kind`, which sees committed changes."""
        return QueryHandler(self.backend.views(self.kind))

    def handle(self, command: Command) -> list[Event]:
        """Handle a command of any aggregate, and return its events or raise its error."""
        ending = self.apply(self.encode(command))
        if ending.error is not None:
            raise ending.error
        return ending.events

    def encode(
        self, command: Command, headers: Mapping[str, str | int] | None = None
    ) -> DecodedMessage:
        """Return a command as the consumer gets it: from a sender, or as a waiting follow-up.

        Raises:
            TypeError: No command handler takes it.
        """
        name = type(command).__name__
        if isinstance(command, Task):
            raise TypeError(
                f"{name} is a task. Handle the command that causes it, and pass the entry of"
                " `tasks` to `run_task` or `complete_task`."
            )
        timeline = self.timeline
        if timeline.component.aggregate_for(command) is None:
            error = TypeError(f"no command handler for {name}")
            error.add_note("Check that its aggregate is in AGGREGATES, or its handler in SERVICES.")
            raise error
        own_headers = checked_sender_headers(headers)
        if has_derived_id(command):
            waiting = timeline.find_waiting(command.command_id)
            if waiting and waiting.command == command:
                if own_headers:
                    raise TypeError(f"This {name} is a follow-up, and has its parent's headers.")
                return waiting
        message = encode_command(timeline.component.codec, command, own_headers)
        return timeline.decoder.decode(message)

    def apply(self, item: DecodedMessage) -> Ending:
        """Apply a message at once. An exception of the project's code propagates."""
        ending = Ending()
        entry = self.timeline.component.aggregate_for(item.command)
        with self.timeline.running(), self._watching_django(entry, item):
            if isinstance(entry, Service):
                batch = self._apply_to_service(item, ending)
            else:
                batch = self.timeline.create_processor().apply_at_once(item, ending)
        ((_, result),) = batch.settled
        ending.has_ended = result not in (DUPLICATE, IGNORED, RETRYING)
        if ending.has_ended:
            self._error_by_command_id.setdefault(item.command_id, ending.error)
        elif result == DUPLICATE:
            ending.error = self._error_by_command_id.get(item.command_id)
        return ending

    def _watching_django(self, entry: object, item: DecodedMessage) -> AbstractContextManager[None]:
        if isinstance(entry, Service) and is_django_connection(entry.database):
            return nullcontext()
        return self._django_writes.watching(item.message.type)

    def _apply_to_service(self, item: DecodedMessage, ending: Ending) -> BatchResult:
        with watching_service(item.message.type):
            batch = self.timeline.create_processor().apply_at_once(item, ending)
        for event in ending.events:  # Its handler takes no listeners.
            if self._kind is None and not isinstance(event, CommandAccepted):
                for listener in self.commands._listeners:
                    listener(event)
        return batch

    @contextmanager
    def restoring(self) -> Iterator[None]:
        """Restore the timeline and the remembered errors after a block, but not the database."""
        with restoring(self, "_error_by_command_id"), self.timeline.restoring():
            yield

    def replace(self, handler: type[Any], dependencies: Mapping[str, Any]) -> None:
        """Override dependencies of the entries with this handler. See `World.replace`."""
        # An entry may hold a generated subclass of the project's handler.
        entries = [
            entry
            for entry in self._definition.entries
            if isinstance(handler, type) and issubclass(entry.handler, handler)
        ]
        if not entries:
            names = ", ".join(entry.handler.__qualname__ for entry in self._definition.entries)
            raise LookupError(
                f"No entry of AGGREGATES has the handler {handler!r}. Their handlers: {names}."
            )
        try:
            signature(handler).bind_partial(*entries[0].leading_parameters, **dependencies)
        except TypeError as error:
            raise TypeError(f"The constructor of {handler.__qualname__} {error}.") from None
        for entry in entries:
            self._replacements[entry.name] |= dependencies

    @cached_property
    def _definition(self) -> ComponentDefinition:
        project = import_definition()
        kind = self._kind
        if kind is None:
            return project
        if kind not in project.aggregates:
            kind = _with_schemas_of_all_commands(kind)
        own_commands = kind.handler.commands()
        other_kinds = [
            other
            for other in project.aggregates
            if other.name != kind.name and own_commands.isdisjoint(other.handler.commands())
        ]
        return replace(project, aggregates=(kind, *other_kinds))

    def _create_component(self) -> Component:
        self.backend.prepare(self._definition.aggregates)
        return _ScenarioComponent(
            self._definition,
            self.backend.database,
            self._create_handlers,
            self._create_service_handler,
        )

    def _create_handlers(self, batch: Batch) -> Dispatcher:
        """Create the handlers for one transaction, with the test's dependencies and listeners."""
        component = self.timeline.component
        entries = component.aggregates
        settings = component.settings
        if any(entry.dependencies for entry in entries):
            settings = read_test_settings(component.database)  # The test may have set a variable.
        entry_by_command = component.aggregate_by_command
        try:
            dispatcher = Dispatcher(
                entries, entry_by_command, settings, batch, noop_heartbeat, self._replacements
            )
        except TypeError:
            self._check_dependencies(UnitOfWork(batch), settings)  # The start has a clearer error.
            raise
        if self._kind:
            entries = entries[:1]
            self.repository = self._kind.repository(UnitOfWork(batch))
        for entry in entries:
            self._register_listeners(dispatcher.handler_of(entry))
        return dispatcher

    def _create_service_handler(self, service: Service, batch: ServiceBatch) -> ServiceHandler:
        component = self.timeline.component
        # The test may have set a variable.
        settings = (
            read_test_settings(component.database) if service.dependencies else component.settings
        )
        dependencies = {**service.call_factory(batch, settings), **self._replacements[service.name]}
        check_handler_dependencies(service, dependencies)
        return service.create_handler(batch, dependencies)

    def _check_dependencies(self, unit: UnitOfWork, settings: Settings) -> None:
        for entry in self._definition.aggregates:
            dependencies = entry.dependencies(unit, settings) if entry.dependencies else {}
            check_handler_dependencies(entry, {**dependencies, **self._replacements[entry.name]})

    def _register_listeners(self, handler: CommandHandler[Any]) -> None:
        # A handler may have given this name to a command's method.
        is_hidden = hasattr(handler.register, "handles")
        register = CommandHandler.register if is_hidden else type(handler).register
        for listener in self.commands._listeners:
            register(handler, listener)


def _with_schemas_of_all_commands(kind: Aggregate) -> Aggregate:
    """Add schemas for the commands that a test has defined for its own subclass of a handler."""
    known = {schema.message for schema in kind.schemas}
    names = {cls: f"{kind.name}.{cls.__name__}" for cls in kind.handler.commands() - known}
    if not names:
        return kind
    return replace(kind, schemas=(*kind.schemas, *derive_missing_schemas_and_fields((), names, {})))


_recent_codecs = deque[tuple[ComponentDefinition, MessageCodec]](maxlen=8)


def _codec_of(definition: ComponentDefinition) -> MessageCodec:
    """Reuse the codec of an earlier scenario, because building one takes longer than most tests."""
    for known, codec in _recent_codecs:
        if known == definition:
            return codec
    codec = build_message_codec(definition)
    _recent_codecs.append((definition, codec))
    return codec


class _ScenarioComponent(Component):
    """A component on a test's database, whose handlers a function creates. Anybody may send."""

    def __init__(
        self,
        definition: ComponentDefinition,
        database: Database,
        create_handlers: Callable[[Batch], Dispatcher],
        create_service_handler: Callable[[Service, ServiceBatch], ServiceHandler],
    ) -> None:
        settings = replace(read_test_settings(database), allowed_senders={})
        super().__init__(settings, definition, _codec_of(definition))
        self.database = database
        self._create_handlers = create_handlers
        self._create_service_handler = create_service_handler

    def handlers(self, batch: Batch, heartbeat: Heartbeat = noop_heartbeat) -> Dispatcher:
        return self._create_handlers(batch)

    def service_handler(self, service: Service, batch: ServiceBatch) -> ServiceHandler:
        return self._create_service_handler(service, batch)
