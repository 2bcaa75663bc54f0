"""The parts that a project lists in its `component.py`, and the checks that span them."""

import sys
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from functools import cached_property
from types import ModuleType
from typing import Any

from domain.introspection import DefinitionError
from domain.introspection.annotations import qualified_class_name
from domain.introspection.functions import called_function, check_is_synchronous
from domain.messages import Command, Task
from domain.publication import checked_name
from persistence.application import MetaData
from persistence.mapping import Mapping
from persistence.outbox.publications import WORK_QUEUES
from schemas.errors import CatalogueError
from worker.amqp.bindings import Binding
from worker.amqp.declarations import (
    ForeignSources,
    dead_letter_queue_name,
    subscription_queue_declaration,
)
from worker.definition.aggregate import Aggregate, rekey_events_of_other_aggregates
from worker.definition.callback import Callback
from worker.definition.entry import Entry
from worker.definition.misnamed_lists import check_names_of_lists
from worker.definition.reaction import Reaction
from worker.definition.schedule import Schedule
from worker.definition.service import Service, ServiceHandler
from worker.definition.subscription import Subscription
from worker.definition.task_checks import check_task_handler
from worker.definition.task_handler import (
    TaskHandlerClass,
    derive_task_schemas,
    sorted_task_classes,
)
from worker.runtime.exceptions import SettingsError
from worker.settings import MAX_LANES, Settings


@dataclass(frozen=True)
class ComponentDefinition:
    """The parts of a component, as its project has listed them.

    Attributes:
        aggregates: The entries of `AGGREGATES`.
        services: The entries of `SERVICES`.
        task_handlers: The classes in `TASK_HANDLERS`.
        schedules: The entries of `SCHEDULES`.
        subscriptions: The entries of `SUBSCRIPTIONS`, and one for each `Callback`.
        reactions: The functions in `REACTIONS`.
        on_start: The functions in `ON_START`.
        harmless_triggers: The names in `HARMLESS_TRIGGERS`.
        publication_exchanges: The names in `PUBLICATION_EXCHANGES`, each once.
        lanes: `LANES`, the number of transactions that may run at once.
    """

    aggregates: tuple[Aggregate, ...]
    task_handlers: tuple[TaskHandlerClass, ...] = ()
    schedules: tuple[Schedule, ...] = ()
    subscriptions: tuple[Subscription, ...] = ()
    reactions: tuple[Reaction, ...] = ()
    on_start: tuple[Callable[[], object], ...] = ()
    harmless_triggers: tuple[str, ...] = ()
    services: tuple[Service, ...] = ()
    publication_exchanges: tuple[str, ...] = ()
    lanes: int = 1

    def __post_init__(self) -> None:
        for entry in self.aggregates:
            if isinstance(entry, Service):
                raise SettingsError(
                    f"AGGREGATES lists the application service {entry.name}. Move it to SERVICES."
                )
        object.__setattr__(self, "aggregates", rekey_events_of_other_aggregates(self.aggregates))
        subscriptions = [*self.subscriptions]
        subscriptions += [
            each.subscription for each in self.callbacks if each.subscription not in subscriptions
        ]
        object.__setattr__(self, "subscriptions", tuple(subscriptions))

    @property
    def callbacks(self) -> list[Callback]:
        return [each for each in self.services if isinstance(each, Callback)]

    @property
    def callback_queues(self) -> set[str]:
        return {each.queue for each in self.callbacks}

    @property
    def relayed_exchanges(self) -> tuple[str, ...]:
        """The names under which publications are stored, each with a publisher in the relay."""
        feeds_queues = self.callbacks and "" in self.publication_exchanges
        further = [WORK_QUEUES] if feeds_queues else []
        return tuple(dict.fromkeys([*self.publication_exchanges, *further]))

    @property
    def declares_again(self) -> bool:
        """Whether `ON_START` may declare something that the component needs on the broker."""
        return bool(self.on_start and (self.foreign_queues or self.publication_exchanges))

    @property
    def entries(self) -> tuple[Entry, ...]:
        """The entries of `AGGREGATES`, and then those of `SERVICES`."""
        return (*self.aggregates, *self.services)

    @property
    def aggregate_by_command(self) -> dict[type[Command], Entry]:
        """The entry that handles each command class."""
        return {command: entry for entry in self.entries for command in entry.handler.commands()}

    @cached_property
    def service_commands(self) -> frozenset[type[object]]:
        """The command classes of the application services."""
        return frozenset(each for entry in self.services for each in entry.handler.commands())

    @property
    def service_metadata(self) -> list[MetaData]:
        """The tables that others migrate for the application services."""
        return list(dict.fromkeys(entry.metadata for entry in self.services))

    @cached_property
    def private_kinds(self) -> frozenset[str]:
        """The names of the aggregates whose events stay inside the component."""
        return frozenset(entry.name for entry in self.aggregates if not entry.publish)

    @property
    def mappings(self) -> list[Mapping]:
        """The mapping of each aggregate to its table."""
        return [entry.mapping for entry in self.aggregates]

    @property
    def code_module_names(self) -> list[str]:
        """The names of the modules that define its handlers and functions."""
        code: list[Any] = [entry.handler for entry in self.entries]
        code += self.task_handlers
        code += [called_function(each.function) for each in self.callbacks]
        code += [called_function(each.function) for each in self.schedules]
        code += [called_function(each.function) for each in self.subscriptions]
        code += [called_function(each.function) for each in self.reactions]
        return [getattr(each, "__module__", None) or "" for each in code]

    @property
    def foreign_queues(self) -> list[str]:
        """The names of the foreign queues that subscriptions read."""
        return [each.queue for each in self.subscriptions if each.queue]

    @property
    def foreign_sources(self) -> ForeignSources:
        exchanges = [name for name in self.publication_exchanges if name]
        return ForeignSources(self.bindings, self.foreign_queues, exchanges)

    def reads_queue(self, settings: Settings, queue: str) -> bool:
        """Tell whether the component consumes a queue, so that no answer may go there."""
        if queue in (settings.command_queue, dead_letter_queue_name(settings)):
            return True
        if not self.subscriptions:
            return False
        if queue in self.foreign_queues:
            return True
        return queue == subscription_queue_declaration(settings.component_name).name

    @property
    def bindings(self) -> list[Binding]:
        """The bindings that the queue of subscriptions needs, sorted."""
        return sorted({binding for each in self.subscriptions for binding in each.bindings})


def as_definition(parts: ComponentDefinition | Iterable[Aggregate]) -> ComponentDefinition:
    """Return a definition as it is, or create that of a component which has only aggregates."""
    return parts if isinstance(parts, ComponentDefinition) else ComponentDefinition(tuple(parts))


def read_definition(module: ModuleType) -> ComponentDefinition:
    """Read the parts that a module lists.

    Raises:
        DefinitionError: A function in `REACTIONS` or `ON_START` has a mistake.
        SettingsError: The module has neither `AGGREGATES` nor `SERVICES`, or a list is misspelled
            or is not a tuple.
    """
    check_names_of_lists(module)
    if not lists_entries(module):
        raise SettingsError(f"AGGREGATES: the module {module.__name__} has no AGGREGATES.")
    return ComponentDefinition(
        aggregates=_read_entries(module, "AGGREGATES"),
        services=read_services(module),
        task_handlers=_read_entries(module, "TASK_HANDLERS"),
        schedules=_read_entries(module, "SCHEDULES"),
        subscriptions=_read_entries(module, "SUBSCRIPTIONS"),
        reactions=tuple(map(Reaction, _read_entries(module, "REACTIONS"))),
        on_start=tuple(map(_checked_start_function, _read_entries(module, "ON_START"))),
        harmless_triggers=checked_trigger_names(getattr(module, "HARMLESS_TRIGGERS", ())),
        publication_exchanges=_checked_exchanges(getattr(module, "PUBLICATION_EXCHANGES", ())),
        lanes=_checked_lane_count(getattr(module, "LANES", 1)),
    )


def lists_entries(module: ModuleType) -> bool:
    """Tell whether a module has `AGGREGATES` or `SERVICES`."""
    return getattr(module, "AGGREGATES", None) is not None or _has_services(module)


def _has_services(module: ModuleType) -> bool:
    """Tell whether `SERVICES` is meant for us. A project may use that name for something else."""
    value = getattr(module, "SERVICES", None)
    items = value if isinstance(value, tuple | list | set | frozenset) else [value]
    if not items:
        return True
    return any(isinstance(each, Service) or _is_service_handler(each) for each in items)


def _is_service_handler(value: object) -> bool:
    return isinstance(value, type) and issubclass(value, ServiceHandler)


def read_services(module: ModuleType) -> tuple[Service, ...]:
    """Return the entries of `SERVICES`, or raise `SettingsError`."""
    entries = _read_entries(module, "SERVICES") if _has_services(module) else ()
    for entry in entries:
        if not isinstance(entry, Service):
            name = getattr(entry, "__name__", type(entry).__name__)
            raise SettingsError(
                f"SERVICES lists {name}. Each entry must have the form"
                ' `Service("wallet", Wallets, "wallet_id")`.'
            )
    return entries


def checked_trigger_names(names: Any) -> tuple[str, ...]:
    """Return the entries of `HARMLESS_TRIGGERS`, or raise `SettingsError`."""
    is_collection = isinstance(names, tuple | list | set | frozenset)
    if is_collection and all(isinstance(name, str) for name in names):
        return tuple(names)
    raise SettingsError(
        'HARMLESS_TRIGGERS must be a tuple of names, even for one: ("set_updated_at",).'
    )


def _checked_exchanges(names: Any) -> tuple[str, ...]:
    if not isinstance(names, tuple | list | set | frozenset):
        raise SettingsError(
            'PUBLICATION_EXCHANGES must be a tuple of names, even for one: ("bank",).'
        )
    try:
        checked = [checked_name(name, "An entry of PUBLICATION_EXCHANGES") for name in names]
    except (TypeError, ValueError) as error:
        raise SettingsError(str(error)) from None
    return tuple(dict.fromkeys(checked))  # Two publishers would send each row twice.


def _checked_lane_count(count: object) -> int:
    if type(count) is int and 1 <= count <= MAX_LANES:
        return count
    raise SettingsError(
        f"LANES in component.py must be a whole number from 1 to {MAX_LANES}: so many transactions"
        " may run at once. If that name has another purpose, rename it."
    )


def _checked_start_function(function: object) -> Callable[[], object]:
    if not callable(function):
        raise SettingsError(
            f"ON_START lists a value of the type {type(function).__name__}. List a function that"
            " takes no argument, without calling it."
        )
    name = getattr(called_function(function), "__qualname__", "A function")
    check_is_synchronous(function, f"{name} in ON_START")
    return function


def _read_entries(module: ModuleType, name: str) -> tuple[Any, ...]:
    entries = getattr(module, name, ())
    if not hasattr(type(entries), "__iter__"):
        raise SettingsError(
            f"{name} of {module.__name__} must be a tuple. Add a comma after its entry."
        )
    return tuple(entries)


def check_task_definitions(definition: ComponentDefinition) -> None:
    """Check that the task handlers are valid, and that each task has exactly one.

    Raises:
        CatalogueError: A task has no handler, or two.
        DefinitionError: A task or a handler class has a mistake.
        SettingsError: An entry of `TASK_HANDLERS` is not a task handler class.
    """
    for entry in definition.entries:
        for command in entry.handler.commands():
            if issubclass(command, Task):
                raise DefinitionError(
                    f"{qualified_class_name(entry.handler)} handles the task"
                    f" {qualified_class_name(command)}, but a command handler runs in a"
                    " transaction. Move the method to a `TaskHandler`."
                )
    handled: set[type[Task]] = set()
    for handler in definition.task_handlers:
        check_task_handler(handler)
        for task in sorted_task_classes(handler):
            if task in handled:
                raise CatalogueError(f"The task {qualified_class_name(task)} has two handlers.")
            handled.add(task)
    _check_task_types_are_unique(definition.task_handlers)

    base_classes = {base for task in handled for base in task.__mro__}
    for task in _find_task_classes(_modules_that_create_tasks(definition)):
        if task not in base_classes:
            raise CatalogueError(
                f"The task {qualified_class_name(task)} has no handler. Add a method under"
                f" `@handles({task.__name__})` to a `TaskHandler`, and list that class in"
                " TASK_HANDLERS."
            )


def _check_task_types_are_unique(handlers: Iterable[TaskHandlerClass]) -> None:
    task_by_type: dict[str, type[Any]] = {}
    for handler in handlers:
        for schema in derive_task_schemas(handler):
            first_task = task_by_type.setdefault(schema.type, schema.message)
            if first_task is not schema.message:
                raise CatalogueError(
                    f"The tasks {qualified_class_name(first_task)} and"
                    f" {qualified_class_name(schema.message)} both have the type {schema.type}."
                    " Rename one of them."
                )


def _modules_that_create_tasks(definition: ComponentDefinition) -> Iterator[ModuleType]:
    """Yield the modules whose code returns follow-ups, and their imports from the same package."""
    modules = [entry.commands for entry in definition.entries]
    modules += [sys.modules[name] for name in definition.code_module_names if name in sys.modules]
    for module in modules:
        yield module
        package = module.__name__.partition(".")[0]
        for value in vars(module).values():
            if isinstance(value, ModuleType) and value.__name__.startswith(f"{package}."):
                yield value


def _find_task_classes(modules: Iterable[ModuleType]) -> list[type[Task]]:
    """Return the task classes that these modules define or import, sorted by name."""
    classes = {value for module in modules for value in vars(module).values() if _is_task(value)}
    return sorted(classes, key=qualified_class_name)


def _is_task(value: object) -> bool:
    return isinstance(value, type) and Task in value.__mro__[1:]
