"""Startup checks of a project's tasks and task handlers, and the schemas of the tasks."""

import sys
from collections.abc import Iterable, Iterator
from datetime import datetime, timedelta
from types import ModuleType
from typing import Any

from domain.introspection import DefinitionError, class_checks
from domain.introspection.annotations import signature
from domain.introspection.attributes import (
    field_type_or_any,
    is_compatible_with_type,
    qualified_class_name,
)
from domain.introspection.functions import called_function
from domain.introspection.reflection import (
    generic_type_argument_in_mro,
)
from domain.messages import Task
from schemas.base import CommandSchema, SchemaClass
from schemas.catalogue import derive_missing_schemas_and_fields
from schemas.errors import CatalogueError
from worker.definition.parts import ComponentDefinition
from worker.definition.task_handler import TaskHandler, TaskHandlerClass
from worker.runtime.exceptions import SettingsError
from worker.settings import Settings
from worker.team import TeamSettings

MAX_CONCURRENCY = 1000
MAX_TIMEOUT = timedelta(days=365)
_TASK_HANDLER_PUBLIC_NAMES = frozenset(name for name in vars(TaskHandler) if name[0] != "_")


def sorted_task_classes(handler: TaskHandlerClass) -> list[type[Task]]:
    """Return the task classes that a task handler accepts, sorted by qualified name."""
    return sorted(handler.tasks(), key=qualified_class_name)


def derive_task_schemas(handler: TaskHandlerClass) -> tuple[SchemaClass, ...]:
    """Complete a task handler's own schemas, and generate those that are missing.

    Raises:
        CatalogueError: A field has no form in JSON.
    """
    types = {task: f"task.{task.__name__}" for task in sorted_task_classes(handler)}
    return derive_missing_schemas_and_fields(handler.schemas, types, published={})


def check_task_definitions(definition: ComponentDefinition) -> None:
    """Check that the task handlers are valid, and that each task has exactly one.

    Raises:
        CatalogueError: A task has no handler, or two.
        DefinitionError: A task or a handler class has a mistake.
        SettingsError: An entry of `TASK_HANDLERS` is not a task handler class.
    """
    for entry in definition.aggregates:
        for command in entry.handler.commands():
            if issubclass(command, Task):
                raise DefinitionError(
                    f"{qualified_class_name(entry.handler)} handles the task"
                    f" {qualified_class_name(command)}, but a command handler runs in a"
                    " transaction. Move the method to a `TaskHandler`."
                )
    handled: set[type[Task]] = set()
    for handler in definition.task_handlers:
        _check_handler_class(handler)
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


def check_task_handler_settings(handler: TaskHandlerClass, settings: Settings) -> None:
    """Raise `SettingsError` unless the project's settings have the class that a handler names."""
    expected = generic_type_argument_in_mro(handler)
    if expected is None or isinstance(settings.team, expected):
        return
    if issubclass(expected, TeamSettings):
        raise SettingsError(
            f"TASK_HANDLERS: {qualified_class_name(handler)} needs settings of the class"
            f" {expected.__qualname__}, but the project's are a {type(settings.team).__qualname__}."
            f" Return an instance of {expected.__qualname__} from `read_team_settings`."
        )


def _check_handler_class(handler: Any) -> None:
    if not (isinstance(handler, type) and issubclass(handler, TaskHandler)):
        raise SettingsError(
            f"TASK_HANDLERS lists {handler!r}, which is not a subclass of `TaskHandler`. List the"
            " class itself, not an instance."
        )
    name = qualified_class_name(handler)
    class_checks.check_names_are_not_hidden(handler, TaskHandler, _TASK_HANDLER_PUBLIC_NAMES)
    class_checks.check_handler_methods(handler)
    if not handler.tasks():
        raise DefinitionError(f"{name} handles no task. Put `@handles(...)` before its methods.")
    for task in sorted_task_classes(handler):
        if not issubclass(task, Task):
            raise DefinitionError(
                f"{name} handles {qualified_class_name(task)}, which is not a task. Derive it from"
                " `Task`, or move the method to the handler of its aggregate."
            )
        _check_task_class(task)
    _check_handler_attributes(handler)
    _check_handler_schemas(handler)
    try:
        signature(handler).bind("settings", "queries")
    except TypeError as error:
        raise DefinitionError(
            f"{name}.__init__ must take `settings` and `queries`, and pass them to"
            " `super().__init__`. Or create clients in a `functools.cached_property`."
        ) from error


def _check_task_class(task: type[Task]) -> None:
    class_checks.check_command_class(task)
    if not is_compatible_with_type(field_type_or_any(task, "timestamp"), datetime):
        raise DefinitionError(
            f"{class_checks.describe_field_type(task, 'timestamp')}, but in every task that name is"
            " the datetime at which it was created. Rename the field."
        )


def _check_handler_schemas(handler: TaskHandlerClass) -> None:
    schemas: Iterable[Any] = handler.schemas
    for schema in schemas:
        is_schema = isinstance(schema, type) and issubclass(schema, CommandSchema)
        if not is_schema or getattr(schema, "message", None) not in handler.tasks():
            raise DefinitionError(
                f"{qualified_class_name(handler)}.schemas lists {schema!r}. List only subclasses of"
                " `CommandSchema` whose `message` is a task of this handler."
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


def _check_handler_attributes(handler: TaskHandlerClass) -> None:
    name = qualified_class_name(handler)
    if type(handler.concurrency) is not int or not 1 <= handler.concurrency <= MAX_CONCURRENCY:
        raise DefinitionError(f"{name}.concurrency must be an integer from 1 to {MAX_CONCURRENCY}.")
    timeout = handler.timeout
    if not isinstance(timeout, timedelta) or not timedelta(0) < timeout <= MAX_TIMEOUT:
        raise DefinitionError(
            f"{name}.timeout must be a positive timedelta of at most a year, such as"
            " `timedelta(seconds=30)`."
        )
    if not isinstance(handler.retry_for, timedelta) or handler.retry_for < timedelta(0):
        raise DefinitionError(
            f"{name}.retry_for must be a timedelta that is not negative, such as"
            " `timedelta(hours=12)`."
        )
    if not isinstance(handler.schemas, tuple | list):
        raise DefinitionError(f"{name}.schemas must be a tuple. Add a comma after its entry.")


def _modules_that_create_tasks(definition: ComponentDefinition) -> Iterator[ModuleType]:
    """Yield the modules whose code returns follow-ups, and their imports from the same package."""
    modules = [entry.commands for entry in definition.aggregates]
    handlers: list[Any] = [entry.handler for entry in definition.aggregates]
    handlers += definition.task_handlers
    handlers += [called_function(each.function) for each in definition.schedules]
    handlers += [called_function(each.function) for each in definition.subscriptions]
    module_names = [getattr(each, "__module__", "") for each in handlers]
    modules += [sys.modules[name] for name in module_names if name in sys.modules]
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
