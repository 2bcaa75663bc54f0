"""A task handler: an entry of `TASK_HANDLERS`, its checks, and the schemas of its tasks."""

import inspect
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from functools import cached_property
from typing import TYPE_CHECKING, Any, ClassVar, Generic, TypeVar, overload

from domain.context import CommandContext
from domain.fallback import FallbackAttribute
from domain.follow_ups import FollowUp, follow_ups_from_result
from domain.ids import AggregateId
from domain.introspection import DefinitionError, class_checks
from domain.introspection.annotations import (
    field_type_or_any,
    is_compatible_with_type,
    qualified_class_name,
    signature,
)
from domain.introspection.reflection import (
    generic_type_argument_in_mro,
    methods_decorated_with_handles,
)
from domain.messages import Task
from domain.query_handler import QueryHandler
from persistence.engine.database import Database
from persistence.waiting.task_rates import Pace
from schemas.base import CommandSchema, SchemaClass
from schemas.catalogue import derive_missing_schemas_and_fields
from worker.definition.advice import Advice, never_raising
from worker.definition.async_clients import (
    describe_shared_clients,
    explaining_shared_clients,
    is_coroutine_method,
)
from worker.definition.give_up import check_give_up_methods, give_up_methods
from worker.definition.rate import Rate, check_rate_limit
from worker.definition.retry_later import raise_if_unanimous
from worker.runtime.event_loop import EventLoop
from worker.runtime.exceptions import SettingsError
from worker.settings import Settings
from worker.team import TeamSettings

if TYPE_CHECKING:
    import typing_extensions

    # With a default, a type checker accepts `TaskHandler` without a type argument.
    SettingsT = typing_extensions.TypeVar("SettingsT", bound=TeamSettings, default=TeamSettings)
else:
    SettingsT = TypeVar("SettingsT", bound=TeamSettings)

MAX_CONCURRENCY = 1000
MAX_TIMEOUT = timedelta(days=365)

ViewT = TypeVar("ViewT")
QueryHandlerFactory = Callable[[Any], QueryHandler[Any]]
Owns = Callable[[str | type[Any], AggregateId], bool]


@dataclass(frozen=True)
class TaskQueries:
    """The argument `queries` of a task handler, which also carries `database` and `owns`."""

    create_query_handler: QueryHandlerFactory
    database: Database
    owns: Owns

    def __call__(self, name: str | type[Any]) -> QueryHandler[Any]:
        return self.create_query_handler(name)


def _database_of(handler: "TaskHandler[Any]") -> Database:
    queries = handler._create_query_handler
    if isinstance(queries, TaskQueries):
        return queries.database
    raise AttributeError(
        f"{type(handler).__qualname__} has no database, because it was given `queries` of your own."
        " Run its task with `world.run_task`, or assign `database`."
    )


def _owns_of(handler: "TaskHandler[Any]") -> Owns:
    queries = handler._create_query_handler
    if isinstance(queries, TaskQueries):
        return queries.owns
    return lambda _name, _id: True  # A test has created the handler, which is then no shard's.


class TaskHandler(Generic[SettingsT]):
    """The base class of the handlers that run tasks, outside any transaction.

    Write one method under `@handles` for each class of task, and list the handler class in
    `TASK_HANDLERS`. The process `worker tasks` calls the method, which may do any input and output.
    It returns `None`, a command or a list of commands: these are its follow-ups, which are stored
    in one transaction. It may be `async`.

    A task runs at least once, always with the same `command_id`, until it succeeds or becomes a
    dead letter. Its result takes effect once. Attempts of one task may overlap, so pass the
    `command_id` to the other system as an idempotency key.

    An exception causes another attempt. A `DomainError` makes a dead letter at once, and
    `RetryLater` sets the time of the next attempt. `@on_give_up` answers a dead letter. If the
    result is not a command or cannot be stored, the attempt has failed, and the work is repeated.

    Each thread has its own instance, so a `functools.cached_property` can hold a client that is not
    thread-safe. The type argument is the class of the project's settings.

    **What attempts share.** The instance is created in its thread's context (`contextvars`). Each
    attempt runs in a copy of that context, with a copy of the `decimal` context. So all attempts
    see what `__init__` sets there, and none sees what another attempt has set.

    - The attempts of one thread share the handler's attributes, and `threading.local`.
    - All attempts of a process share module and class variables, environment variables, the working
      folder, `sys.stdout` and `sys.stderr`, the locale, the time zone, and the settings of
      `logging`, `warnings`, `random` and `socket`.

    The process keeps its database and its log if a task changes the working folder or replaces a
    stream. Do not change the `PG…` variables, which apply to each new connection. A forked child
    ends when it returns from the method.

    **Timeouts.** An attempt that exceeds `timeout` fails with `TaskTimeout`, whose traceback shows
    where it was. The thread of a plain method is then *overdue*: it goes on, and counts against
    `concurrency` until it returns. Its success still counts unless the task has ended, but its
    exception is ignored. The thread of a coroutine is overdue if that has not ended two seconds
    after its cancellation, because it blocks, ignores the cancellation or has a call in
    `asyncio.to_thread`.

    A class whose threads are all overdue begins no task. If that lasts five minutes, or if no other
    class can go on, the process lets the running attempts end, and exits with 70.

    **Coroutines.** Each thread keeps one event loop, which also runs between attempts.
    `self.queries(…)` is not awaited, and blocks only its own thread. If a method raises while calls
    that it has started are running, as with `asyncio.gather`, they are cancelled. The thread then
    gets a new instance and a new loop, and the connections of the old loop are closed.

    If all failed calls of an `asyncio.TaskGroup` have raised `RetryLater`, the longest time counts.
    If all have raised a `DomainError`, the first counts.

    **Programs that a task starts.** Under `worker run` and `worker dev`, they are killed when the
    task process ends, unless they have left its process group, as with `start_new_session=True`. If
    you start `worker tasks` yourself, that is left to the container or to systemd. Cancelling a
    coroutine does not end its program, so kill that yourself.

    ```python
    async def run(*arguments: str) -> int:
        program = await asyncio.create_subprocess_exec(*arguments)
        try:
            return await program.wait()
        finally:
            if program.returncode is None:
                program.kill()
                await program.wait()
    ```

    **Outages of the database.** Running attempts go on, and their results stay in memory until the
    database takes them. If the process dies meanwhile, or if a lease ends and another process
    claims the task first, the task runs again. An error in `self.queries(…)` is an exception of the
    method, and so a failed attempt.

    Args:
        settings: The project's own settings.
        queries: Creates the query handler for the name or the view class of an aggregate.

    Attributes:
        concurrency: The number of threads for this class in each process. A slow provider
            therefore does not delay the tasks of other classes.
        timeout: How long one attempt may take. A longer attempt counts as failed. A coroutine is
            then cancelled, but a thread cannot be stopped: give blocking calls a shorter timeout.
        rate_limit: How many attempts may begin in a period, over all processes. By default, any.
        retry_for: How long a failing task is retried, from its first attempt on. The pauses are
            those of `RETRY_DELAYS`, and the last one repeats. Then the task becomes a dead letter.
            The last pause is cut short, so that an attempt is due when this time ends. The time
            also passes while no task process runs, but its end never prevents an attempt: after a
            long outage, a task that has failed before gets one more. Crashes are not limited by it.
        schemas: Schemas and upcasters for tasks whose JSON form you define yourself.
        settings: The project's own settings, as `read_team_settings` has returned them.
        context: The `CommandContext` of the running task, which tells who has sent the command
            that caused it. An attribute of your own with this name takes its place.
        database: The database that `queries` reads, for SQL of your own. It refuses to write.
            `self.database.read(query)` returns the rows of an SQLAlchemy query, such as one of a
            projection, and `self.database.engine` is the engine. All threads of a process share
            four connections for this and for `queries`, so do not keep one during a call to another
            system. Each query sees the state of its own moment.
        owns: `self.owns("order", order_id)` tells whether that aggregate belongs to this shard,
            whether or not it exists. Without `SHARD_KEYS`, every one does. It takes the names that
            `queries` takes, and raises `TypeError` for an id of another type.

    Example:
        ```python
        class Payments(TaskHandler[ShopSettings]):
            retry_for = timedelta(minutes=25)

            @handles(Charge)
            def charge(self, task: Charge) -> Pay:
                response = httpx.post(
                    f"{self.settings.payments_url}/charges",
                    json={"order": task.order_id},
                    headers={"Idempotency-Key": str(task.command_id)},
                )
                response.raise_for_status()
                return Pay(order_id=task.order_id)
        ```
    """

    concurrency: ClassVar[int] = 8
    timeout: ClassVar[timedelta] = timedelta(seconds=30)
    rate_limit: ClassVar[Rate | None] = None
    retry_for: ClassVar[timedelta] = timedelta(hours=12)
    schemas: ClassVar[Sequence[type[CommandSchema]]] = ()

    if TYPE_CHECKING:
        context: CommandContext
        database: Database
        owns: Owns
    else:
        context = FallbackAttribute(lambda handler: handler._context_of_task)
        database = FallbackAttribute(_database_of)
        owns = FallbackAttribute(_owns_of)

    _context_of_task = CommandContext()
    _methods: ClassVar[dict[type[Task], Callable[[Any, Any], object]]] = {}
    _give_up_methods: ClassVar[dict[type[Task], Callable[[Any, Any, str], object]]] = {}

    def __init_subclass__(cls, **options: Any) -> None:
        """Collect the methods under `@handles` and `@on_give_up`."""
        super().__init_subclass__(**options)
        methods = methods_decorated_with_handles(cls).values()
        cls._methods = {method.handles: method for method in methods}
        cls._give_up_methods = {task: method for task, _, method in give_up_methods(cls)}

    def __init__(self, settings: SettingsT, queries: QueryHandlerFactory) -> None:
        self.settings = settings
        self._create_query_handler = queries

    @classmethod
    def tasks(cls) -> set[type[Task]]:
        """List the tasks that this handler runs.

        Returns:
            The classes that its methods name in `@handles`, including inherited methods.
        """
        return set(cls._methods)

    @overload
    def queries(self, name: type[ViewT]) -> QueryHandler[ViewT]: ...

    @overload
    def queries(self, name: str) -> QueryHandler[Any]: ...

    def queries(self, name: str | type[Any]) -> QueryHandler[Any]:
        """Create the query handler that reads one kind of aggregate.

        It reads `DATABASE_URL` and never a replica, so it sees the change that caused the task.

        Args:
            name: The name of the aggregate, or the class that its entry has as `view`.

        Returns:
            The query handler, which sees only committed changes.

        Raises:
            KeyError: No aggregate has that name or view.
        """
        return self._create_query_handler(name)

    def handle(self, task: Task) -> list[FollowUp]:
        """Run the method for a task, once and in this thread. A coroutine is run to its end.

        Args:
            task: An instance of a class that a method names in `@handles`.

        Returns:
            The follow-ups that the method has returned.

        Raises:
            TypeError: No method handles the task, or it has returned something else than commands.
        """
        method = self._methods.get(type(task))
        if method is None:
            raise TypeError(f"{type(self).__qualname__} has no method for {type(task).__name__}.")
        return _follow_ups_of_call(self, method, task)

    @cached_property
    def _event_loop_of_tasks(self) -> EventLoop:
        return EventLoop()


def event_loop_of(handler: TaskHandler[Any]) -> EventLoop:
    """Return the loop that runs a handler's coroutines. Its clients are bound to that loop."""
    return handler._event_loop_of_tasks


def set_context(handler: TaskHandler[Any], context: CommandContext) -> None:
    """Give a handler the context of its next attempt. The threads that it starts see that too."""
    object.__setattr__(handler, "_context_of_task", context)  # It may be a frozen dataclass.


def call_give_up_method(handler: TaskHandler[Any], task: Task, reason: str) -> list[FollowUp]:
    """Run the method under `@on_give_up` for a task, as `handle` runs that under `@handles`."""
    return _follow_ups_of_call(handler, handler._give_up_methods[type(task)], task, reason)


def _follow_ups_of_call(
    handler: TaskHandler[Any], method: Callable[..., object], *arguments: object
) -> list[FollowUp]:
    result = method(handler, *arguments)
    if inspect.isawaitable(result):
        try:
            with explaining_shared_clients(type(handler)):
                result = event_loop_of(handler).run(result, type(handler).timeout.total_seconds())
        except ExceptionGroup as group:  # `asyncio.TaskGroup` wraps `RetryLater` and refusals.
            raise_if_unanimous(group)
            raise
    return follow_ups_from_result(result, source=method.__qualname__)


TaskHandlerClass = type[TaskHandler[Any]]

# The worker can do without these.
_NAMES_THAT_MAY_BE_HIDDEN = {"context", "database", "owns", "rate_limit"}
_PUBLIC_NAMES = {name for name in vars(TaskHandler) if name[0] != "_"} - _NAMES_THAT_MAY_BE_HIDDEN


def rate_limit_of(handler: TaskHandlerClass) -> Rate | None:
    """Return the rate limit of a class, which may use that name for something else."""
    return handler.rate_limit if isinstance(handler.rate_limit, Rate) else None


def pace_of(handler: TaskHandlerClass) -> Pace | None:
    """Return the rate limit of a class in the form in which claims apply it."""
    rate = rate_limit_of(handler)
    if rate is None:
        return None
    return Pace(qualified_class_name(handler), rate.limit, rate.per.total_seconds())


def tasks_with_give_up_method(handler: TaskHandlerClass) -> set[type[Task]]:
    return set(handler._give_up_methods)


def methods_for_task(handler: TaskHandlerClass, task: type[Task]) -> list[Callable[..., object]]:
    """Return the methods under `@handles` and `@on_give_up` for a task class or its subclasses."""
    methods: list[tuple[type[Task], Callable[..., object]]] = [
        *handler._methods.items(),
        *handler._give_up_methods.items(),
    ]
    return [method for handled, method in methods if issubclass(handled, task)]


@never_raising
def shared_client_warnings(handler: TaskHandlerClass) -> list[Advice]:
    """Return a warning for each async client that the threads of a class would share."""
    methods = methods_for_task(handler, Task)
    if handler.concurrency == 1 or not any(map(is_coroutine_method, methods)):
        return []
    return describe_shared_clients(handler, TaskHandler)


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


def check_task_handler(handler: Any) -> None:
    """Check one entry of `TASK_HANDLERS`, with its tasks.

    Raises:
        DefinitionError: The class or one of its tasks has a mistake.
        SettingsError: The entry is not a task handler class.
    """
    if not (isinstance(handler, type) and issubclass(handler, TaskHandler)):
        raise SettingsError(
            f"TASK_HANDLERS lists {handler!r}, which is not a subclass of `TaskHandler`. List the"
            " class itself, not an instance."
        )
    name = qualified_class_name(handler)
    class_checks.check_names_are_not_hidden(handler, TaskHandler, _PUBLIC_NAMES)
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
    _check_methods(handler)
    _check_handler_attributes(handler)
    check_rate_limit(handler, TaskHandler)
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


def _check_methods(handler: TaskHandlerClass) -> None:
    name = qualified_class_name(handler)
    for method_name, method in methods_decorated_with_handles(handler).items():
        if inspect.isasyncgenfunction(method):
            raise DefinitionError(
                f"{name}.{method_name} is `async` with `yield`. Return a list instead."
            )
    check_give_up_methods(handler, handler.tasks())
    for _, method_name, _ in give_up_methods(handler):
        if method_name in _PUBLIC_NAMES:
            raise DefinitionError(
                f"{name}.{method_name} is under `@on_give_up`, but hides"
                f" `TaskHandler.{method_name}`, which this handler needs. Rename the method."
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


def _check_handler_schemas(handler: TaskHandlerClass) -> None:
    schemas: Iterable[Any] = handler.schemas
    for schema in schemas:
        is_schema = isinstance(schema, type) and issubclass(schema, CommandSchema)
        if not is_schema or getattr(schema, "message", None) not in handler.tasks():
            raise DefinitionError(
                f"{qualified_class_name(handler)}.schemas lists {schema!r}. List only subclasses of"
                " `CommandSchema` whose `message` is a task of this handler."
            )
