"""Checks an entry of `TASK_HANDLERS` at the start."""

import inspect
from collections.abc import Callable, Iterable
from datetime import datetime, timedelta
from typing import Any

from domain.introspection import DefinitionError, class_checks
from domain.introspection.annotations import (
    field_type_or_any,
    is_compatible_with_type,
    qualified_class_name,
    signature,
)
from domain.introspection.functions import has_async_layer
from domain.introspection.reflection import methods_decorated_with_handles
from domain.messages import Task
from schemas.base import CommandSchema
from worker.definition.async_task_handler import AsyncTaskHandler
from worker.definition.give_up import check_give_up_methods, give_up_methods
from worker.definition.rate import Rate, wrong_rate_limit_error
from worker.definition.task_handler import (
    ADVICE_ON_COROUTINES,
    TaskHandler,
    TaskHandlerClass,
    sorted_task_classes,
)
from worker.runtime.exceptions import SettingsError

MAX_CONCURRENCY = 1000
MAX_TIMEOUT = timedelta(days=365)


def check_task_handler(handler: Any) -> None:
    """Check one entry of `TASK_HANDLERS`, with its tasks.

    Raises:
        DefinitionError: The class or one of its tasks has a mistake.
        SettingsError: The entry is not a task handler class.
    """
    if not (isinstance(handler, type) and issubclass(handler, TaskHandler | AsyncTaskHandler)):
        raise SettingsError(
            f"TASK_HANDLERS lists {handler!r}, which is not a subclass of `TaskHandler` or"
            " `AsyncTaskHandler`. List the class itself, not an instance."
        )
    name = qualified_class_name(handler)
    base = AsyncTaskHandler if issubclass(handler, AsyncTaskHandler) else TaskHandler
    class_checks.check_names_are_not_hidden(handler, base, _needed_names(base))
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
    _check_give_up_methods(handler, base)
    if issubclass(handler, AsyncTaskHandler):
        _check_async_handler(handler)
    else:
        _check_plain_handler(handler)
    _check_handler_attributes(handler)
    _check_handler_schemas(handler)
    try:
        signature(handler).bind("settings", "queries")
    except TypeError as error:
        raise DefinitionError(
            f"{name}.__init__ must take `settings` and `queries`, and pass them to"
            " `super().__init__`. Or create clients in a `functools.cached_property`."
        ) from error


def _needed_names(base: TaskHandlerClass) -> set[str]:
    # A project's own `context` takes the place of ours.
    return {name for name in dir(base) if name[0] != "_"} - {"context"}


def _check_task_class(task: type[Task]) -> None:
    class_checks.check_command_class(task)
    if "ordering_key" in task.__dataclass_fields__ or not callable(task.ordering_key):
        raise DefinitionError(
            f"{qualified_class_name(task)}.ordering_key must be a method that returns a text or"
            " None. If it means something else, rename it."
        )
    if not is_compatible_with_type(field_type_or_any(task, "timestamp"), datetime):
        raise DefinitionError(
            f"{class_checks.describe_field_type(task, 'timestamp')}, but in every task that name is"
            " the datetime at which it was created. Rename the field."
        )


def _check_give_up_methods(handler: TaskHandlerClass, base: TaskHandlerClass) -> None:
    name = qualified_class_name(handler)
    check_give_up_methods(handler, handler.tasks())
    for _, method_name, _ in give_up_methods(handler):
        if method_name in _needed_names(base):
            raise DefinitionError(
                f"{name}.{method_name} is under `@on_give_up`, but hides"
                f" `{base.__name__}.{method_name}`, which this handler needs. Rename the method."
            )


def _called_methods(
    handler: type[TaskHandler[Any] | AsyncTaskHandler[Any]],
) -> dict[str, Callable[..., object]]:
    return {
        "handle": handler.handle,
        **methods_decorated_with_handles(handler),
        **{name: method for _, name, method in give_up_methods(handler)},
    }


def _check_plain_handler(handler: type[TaskHandler[Any]]) -> None:
    for name, method in _called_methods(handler).items():
        if has_async_layer(method):
            raise DefinitionError(
                f"{qualified_class_name(handler)}.{name} is `async`, but a `TaskHandler` awaits"
                f" nothing. {ADVICE_ON_COROUTINES}"
            )


def _check_async_handler(handler: type[AsyncTaskHandler[Any]]) -> None:
    name = qualified_class_name(handler)
    if issubclass(handler, TaskHandler):
        raise DefinitionError(
            f"{name} derives from both `TaskHandler` and `AsyncTaskHandler`. Keep only one of them"
            " among its bases."
        )
    for method_name, method in _called_methods(handler).items():
        if inspect.isasyncgenfunction(method):
            raise DefinitionError(
                f"{name}.{method_name} is `async` with `yield`. Return a list instead."
            )
        if not any(map(inspect.iscoroutinefunction, (method, inspect.unwrap(method)))):
            raise DefinitionError(
                f"{name}.{method_name} is no coroutine, but its class is an `AsyncTaskHandler`."
                " Write `async def`, and put blocking calls under `asyncio.to_thread`. Or move the"
                " method to a `TaskHandler`."
            )
    _check_lifespan(handler)


def _check_lifespan(handler: type[AsyncTaskHandler[Any]]) -> None:
    lifespan = handler.lifespan
    is_bound = isinstance(inspect.getattr_static(handler, "lifespan"), classmethod | staticmethod)
    is_undecorated = inspect.isasyncgenfunction(lifespan) or inspect.iscoroutinefunction(lifespan)
    if not is_bound or is_undecorated:
        raise DefinitionError(
            f"{qualified_class_name(handler)}.lifespan must be a class method that returns an async"
            " context manager. Write `@classmethod`, below it `@asynccontextmanager`, and then"
            " `async def lifespan(cls)` or `async def lifespan(cls, settings)` with one `yield`."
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
    if not isinstance(inspect.getattr_static(handler, "rate_limit"), Rate | None):
        raise wrong_rate_limit_error(handler)
    if not isinstance(handler.schemas, tuple | list):
        raise DefinitionError(f"{name}.schemas must be a tuple. Add a comma after its entry.")


def _check_handler_schemas(handler: TaskHandlerClass) -> None:
    schemas: Iterable[Any] = handler.schemas
    for schema in schemas:
        is_schema = isinstance(schema, type) and issubclass(schema, CommandSchema)
        if not is_schema or getattr(schema, "message", None) not in handler.tasks():
            raise DefinitionError(
                f"{qualified_class_name(handler)}.schemas lists {schema!r}. List only subclasses of"
                " `CommandSchema` whose `message` is a task of this handler."
            )
