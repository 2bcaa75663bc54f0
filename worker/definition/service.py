"""An application service: an entry of `SERVICES`, and the base class of its handler."""

from collections.abc import Callable
from datetime import datetime
from functools import cached_property
from types import ModuleType
from typing import TYPE_CHECKING, Any, ClassVar, NamedTuple
from uuid import UUID

from domain import Change, CommandContext
from domain.event_factory import factories_by_domain_event
from domain.fallback import FallbackAttribute
from domain.ids import AggregateId, AggregateIdType
from domain.introspection import DefinitionError, class_checks
from domain.introspection.annotations import (
    parse_annotation,
    qualified_class_name,
    resolve_dataclass_field_types,
)
from domain.introspection.public_events import (
    BASE_EVENT_FIELD_NAMES,
    generate_service_events,
    public_events_by_domain_event,
)
from domain.introspection.reflection import methods_decorated_with_handles
from domain.messages import Command, CommandAccepted, Event
from persistence.aggregates.identity_map import SavedEvent
from persistence.aggregates.repository import AddedPublication
from persistence.application import (
    MetaData,
    Session,
    is_database_of_application,
    register_service_metadata,
)
from persistence.batches.batch import Batch
from persistence.unit_of_work import UnitOfWork
from worker.definition.entry import (
    Dependencies,
    Entry,
    Schemas,
    command_module_of,
    sorted_command_classes,
)
from worker.runtime.exceptions import SettingsError
from worker.settings import Settings

ONLY_KEY = "all"  # stands for the key of an application service that has none

REQUIRED: Any = object()
_RESERVED_NAMES = frozenset({"commands", "context", "done", "handle", "now", "session"})
# Error texts avoid `key=`, because the log masks the text after it as a secret.
_KEY_ADVICE = (
    'Set `key` to the field whose equal values must keep their order, such as "wallet_id". Or set'
    ' it to None for one order of all commands, or to "command_id" for no order.'
)


class ServiceHandler:
    """The base class of the handler of an application service: SQL, and no aggregate.

    Write one method under `@handles` for each command. It uses `session`, and returns `done()`. To
    reject the command, it raises a `DomainError`. Any exception undoes all its SQL, also what it
    has committed: a commit becomes real when the method has returned. It runs while other commands
    wait, and runs again after a lock or a crash. So put a call to another system into a `Task`.

    A hook of `after_commit` runs after the real commit. It finds `session.info` and the session's
    attributes as they were at its commit, including plain lists, sets and dicts. It finds any other
    object as the handler has left it. If the handler commits twice, collect the hook's work in a
    list. A flag or a set still has its value after the first commit, so the second hook misses a
    value that was set again.

    Its events are the classes under `@message` in its body. Each is published with the field that
    is the key of its `Service`. The constructor takes only what `dependencies` gives.

    Attributes:
        session: An ordinary SQLAlchemy session from the `database` of its `Service`, which each
            command gets anew. The worker commits it after the method. Without a `database`,
            its `close` does nothing. With Django, there is none.
        now: The time at which the command is applied, in UTC and by the database's clock.
        context: The `CommandContext` of the running command.

    Example:
        ```python
        class Wallets(ServiceHandler):
            @message
            class Booked:
                balance: int

            @handles(Book)
            def book(self, command: Book) -> Change:
                wallet = self.session.get_one(Wallet, command.wallet_id, with_for_update=True)
                wallet.balance += command.cents
                return self.done(self.Booked(balance=wallet.balance))
        ```
    """

    if TYPE_CHECKING:
        session: Session
        now: datetime
        context: CommandContext
    else:
        session = FallbackAttribute(lambda handler: _binding_of(handler).batch.session)
        now = FallbackAttribute(lambda handler: _binding_of(handler).batch.command_time())
        context = FallbackAttribute(lambda handler: _binding_of(handler).batch.command_context())
    _methods: ClassVar[dict[type[Command], Callable[[Any, Any], object]]] = {}

    def __init_subclass__(cls, **options: Any) -> None:
        """Collect the methods under `@handles`."""
        super().__init_subclass__(**options)
        methods = methods_decorated_with_handles(cls).values()
        cls._methods = {method.handles: method for method in methods}

    @classmethod
    def commands(cls) -> set[type[Command]]:
        """List the commands that this handler executes.

        Returns:
            The classes that its methods name in `@handles`, including inherited methods.
        """
        return set(cls._methods)

    def done(self, *events: object) -> Change:
        """Build the result of a command that is applied, and whose SQL is kept.

        Args:
            *events: Instances of the classes in the handler's body, in order. The first is the
                command's outcome. Without any, that is `CommandAccepted`.

        Returns:
            The change, to which `then` adds follow-ups and publications. The method must return it.
        """
        return Change(None, None, events)

    def handle(self, command: Command) -> list[Event]:
        """Execute a command.

        Override this method in a base class to put code around your handlers, and return the result
        of `super().handle(command)`.

        Args:
            command: An instance of a class that a method names in `@handles`.

        Returns:
            The public events, or else a `CommandAccepted`.

        Raises:
            DomainError: The method rejects the command.
            TypeError: It has not returned `done()`, or has given that an unknown event.
        """
        service, batch = _binding_of(self)
        method = self._methods[type(command)]
        key = service.key(command)  # first, since the method may change its command
        change = method(self, command)
        if not isinstance(change, Change):
            raise TypeError(
                f"{type(self).__qualname__}.{method.__name__} has returned"
                f" {type(change).__name__}. Return `self.done()`, with the events if there are any."
            )
        events = [service.public_event(each, key, command) for each in change.domain_events]
        segment = batch.segment
        segment.saved_events.extend(SavedEvent(each, service.name, key, None) for each in events)
        segment.follow_ups.extend(change.follow_ups)
        added = [AddedPublication(each, service.name, key) for each in change.publications]
        segment.publications.extend(added)
        if events:
            return events
        command_type = f"{service.name}.{type(command).__name__}"
        return [CommandAccepted(command_id=command.command_id, command_type=command_type)]


class Service(Entry):
    """Registers an application service with the component, as an entry of `SERVICES`.

    It has no versions, views or snapshots. Its events have the headers `aggregate-type` and
    `aggregate-id`, with its name and the command's key. A command with `expected-version` is
    rejected. It needs `SINGLE_ACTIVE_CONSUMER=true`, unless its key is `"command_id"`.

    Args:
        name: Its name in message types, headers and the command line, such as `wallet`. An
            aggregate that takes its place later gets the same name.
        handler: A subclass of `ServiceHandler`.
        key: Required. The name of a field that every command has, as a `UUID`, an `int` or a `str`
            of 1 to 200 characters. Commands with equal keys keep their order. `None` gives one
            order for all commands, under the id `all`. `"command_id"` gives no order. For a key of
            several values, let `__post_init__` or a subscription fill a text field.
        metadata: The SQLAlchemy `MetaData` of the application's tables. Tests create these tables,
            and `forget` searches them. They are never migrated.
        dependencies: A function that takes the unit of work and the settings, and returns keyword
            arguments for the handler's constructor. It is called at the start, and for each
            command.
        schemas: Schema classes for messages whose JSON form you define yourself.
        database: The application's `Engine`, `sessionmaker` or `scoped_session`, or Django's
            `connection`. Each command is one transaction on it, with its driver, role, hooks and
            settings. It must lead to the database of `DATABASE_URL`. By default, that gets a plain
            engine, which the application's own sessions do not share.
        early_calls: With a `database`, allow calls to other systems after the code's commit,
            although these cannot see it yet. Otherwise such a call makes a dead letter.

    Raises:
        DefinitionError: A class has a mistake, or the commands do not all have the key.
        SettingsError: `key` is missing, or an argument has the wrong form.
        CatalogueError: A field of a message has no form in JSON.

    Example:
        ```python
        SERVICES = (
            Service(name="wallet", handler=Wallets, key="wallet_id", metadata=Base.metadata),
        )
        ```
    """

    list_name = "SERVICES"
    leading_parameters = ()

    handler: type[ServiceHandler]
    listeners = ()
    snapshot = False
    publish = True

    def __init__(
        self,
        name: str,
        handler: type[ServiceHandler],
        key: str | None = REQUIRED,
        metadata: MetaData | None = None,
        dependencies: Dependencies | None = None,
        schemas: Schemas = (),
        database: object = None,
        early_calls: bool = False,
    ) -> None:
        _check_arguments(name, handler, key, metadata, schemas)
        if database is not None and not is_database_of_application(database):
            raise SettingsError(
                f"SERVICES: database of {name} must be an `Engine`, a `sessionmaker`, a"
                " `scoped_session` or Django's `connection`, and none of them async."
            )
        self.name = name
        self.database = database
        self.early_calls = early_calls
        self.handler = handler
        self.keys = () if key is None else (key,)
        self.others = {}
        self.dependencies = dependencies
        self.schemas = schemas
        self._check_handler()
        self.commands = self._find_command_module()
        self._events = self._generate_events(key)
        self._check_events()
        self._event_factories = factories_by_domain_event(self._events)
        self.schemas = self._complete_schemas(public_events_by_domain_event(self._events))
        self.metadata = register_service_metadata(metadata)

    def __repr__(self) -> str:
        return f"Service(name={self.name!r}, handler={self.handler.__qualname__})"

    @cached_property
    def id_type(self) -> AggregateIdType:
        if not self.keys:
            return str
        commands = sorted_command_classes(self.handler)
        types = [_type_of_key(command, self.keys[0], self.name) for command in commands]
        if len(set(types)) > 1:
            other = next(cls for cls, each in zip(commands, types, strict=True) if each != types[0])
            raise DefinitionError(
                f"{class_checks.describe_field_type(commands[0], self.keys[0])}, but"
                f" {class_checks.describe_field_type(other, self.keys[0])}. Give the key of"
                f" {self.name} one type in all its commands."
            )
        return types[0] if types else str

    @property
    def events(self) -> list[type[Event]]:
        return self._events

    @property
    def has_order(self) -> bool:
        return self.keys != ("command_id",)

    def key(self, command: Command) -> AggregateId:
        return super().key(command) if self.keys else ONLY_KEY

    def parse_id(self, text: str) -> AggregateId:
        if not self.keys and text != ONLY_KEY:
            raise ValueError(f"{self.name} has no key, so its only id is {ONLY_KEY!r}.")
        return super().parse_id(text)

    def referenced_aggregates(self, command: Command) -> list[tuple[str, AggregateId]]:
        return [(self.name, self.key(command))]

    def call_factory(self, batch: Batch, settings: Settings) -> dict[str, Any]:
        return self.dependencies(UnitOfWork(batch), settings) if self.dependencies else {}

    def create_handler(self, batch: Batch, dependencies: dict[str, Any]) -> ServiceHandler:
        handler = self.handler.__new__(self.handler)
        # Before the constructor, which may use `session`, and need not call that of its base.
        vars(handler)[_BINDING_ATTRIBUTE] = _Binding(self, batch)
        self.handler.__init__(handler, **dependencies)
        return handler

    def public_event(self, domain_event: object, key: AggregateId, command: Command) -> Event:
        factory = self._event_factories.get(type(domain_event))
        if factory is None:
            raise TypeError(
                f"{type(domain_event).__qualname__} is no event of {self.name}. Pass `done` an"
                f" instance of a class under `@message` in the body of {self.handler.__qualname__}."
            )
        return factory.create(domain_event, key, command.command_id)

    def _find_command_module(self) -> ModuleType:
        return command_module_of(self.handler)

    def _generate_events(self, key: str | None) -> list[type[Event]]:
        own_field = None if key == "command_id" else key  # Every event has that field.
        events = generate_service_events(self.handler, own_field, self.id_type)
        if events and own_field in BASE_EVENT_FIELD_NAMES:
            raise DefinitionError(
                f"The key of {self.name} is {key!r}, but in every event that name belongs to the"
                " message itself. Rename the field in the commands."
            )
        return events


def describe_missing_view(name: str) -> str:
    return f"{name} is an application service, so it has no view and no list. Query its tables."


class _Binding(NamedTuple):
    """The entry and the batch that the worker gives to a handler."""

    service: Service
    batch: Batch


_BINDING_ATTRIBUTE = "_service_binding"


def _binding_of(handler: ServiceHandler) -> _Binding:
    binding: _Binding | None = vars(handler).get(_BINDING_ATTRIBUTE)
    if binding is None:
        raise AttributeError(
            f"This {type(handler).__qualname__} was not created by the worker. Test it with the"
            " fixture `world`, or assign its `session`, `now` and `context`, and call a method."
        )
    return binding


def _check_arguments(name: str, handler: Any, key: object, metadata: object, schemas: Any) -> None:
    if not (isinstance(handler, type) and issubclass(handler, ServiceHandler)):
        raise SettingsError(
            f"SERVICES: the handler of {name} must be a class that extends `ServiceHandler`."
        )
    class_checks.check_names_are_not_hidden(handler, ServiceHandler, _RESERVED_NAMES)
    if key is REQUIRED:
        raise SettingsError(f"SERVICES: {name} has no `key`. {_KEY_ADVICE}")
    if not isinstance(key, str | None):
        raise SettingsError(
            f"SERVICES: the key of {name} must be the name of one field. For a key of several"
            " values, add a text field to the commands, and fill it in `__post_init__`."
        )
    if not isinstance(metadata, MetaData | None):
        raise SettingsError(
            f"SERVICES: metadata of {name} must be a `MetaData`, as in metadata=Base.metadata."
        )
    if not isinstance(schemas, tuple | list):
        raise SettingsError(f"SERVICES: schemas of {name} must be a tuple, even for one value.")


def _type_of_key(command: type[Command], key: str, service_name: str) -> AggregateIdType:
    hints = resolve_dataclass_field_types(command)
    if key not in hints:
        raise DefinitionError(
            f"{qualified_class_name(command)} has no field {key!r}, the key of {service_name}."
            f" {_KEY_ADVICE}"
        )
    annotation = parse_annotation(hints[key])
    if annotation.is_optional or annotation.type not in (UUID, int, str):
        raise DefinitionError(
            f"{qualified_class_name(command)}.{key} is the key of {service_name}, so it must be a"
            " UUID, an int or a str, and never None. Add a text field that `__post_init__` fills,"
            " and make that the key."
        )
    id_type: AggregateIdType = annotation.type
    return id_type
