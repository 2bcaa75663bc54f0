"""A task handler: an entry of `TASK_HANDLERS`, and the schemas of its tasks."""

from collections.abc import AsyncGenerator, Awaitable, Callable, Coroutine, Sequence
from dataclasses import dataclass
from datetime import timedelta
from typing import TYPE_CHECKING, Any, ClassVar, Generic, TypeVar, overload

from domain.context import CommandContext
from domain.fallback import FallbackAttribute
from domain.follow_ups import FollowUp, follow_ups_from_result
from domain.ids import AggregateId
from domain.introspection.annotations import (
    qualified_class_name,
)
from domain.introspection.reflection import (
    generic_type_argument_in_mro,
    methods_decorated_with_handles,
)
from domain.messages import Task
from domain.query_handler import QueryHandler
from persistence.engine.database import Database
from persistence.waiting.tasks.rates import Pace
from schemas.base import CommandSchema, SchemaClass
from schemas.catalogue import derive_missing_schemas_and_fields
from worker.definition.give_up import give_up_methods
from worker.definition.rate import Rate, wrong_rate_limit_error
from worker.runtime.exceptions import SettingsError
from worker.settings import Settings, TeamSettings

# With a default, a type checker accepts `TaskHandler` without a type argument.
SettingsT = TypeVar("SettingsT", bound=TeamSettings, default=TeamSettings)
ViewT = TypeVar("ViewT")
QueryHandlerFactory = Callable[[Any], QueryHandler[Any]]
Owns = Callable[[str | type[Any], AggregateId], bool]

ADVICE_ON_COROUTINES = (
    "Derive the class from `AsyncTaskHandler`, and write `async def` for all its methods under"
    " `@handles` and `@on_give_up`. See docs/reference/tasks.md#coroutines."
)


@dataclass(frozen=True)
class TaskQueries:
    """The argument `queries` of a task handler, which also carries `database` and `owns`."""

    create_query_handler: QueryHandlerFactory
    database: Database
    owns: Owns

    def __call__(self, name: str | type[Any]) -> QueryHandler[Any]:
        return self.create_query_handler(name)


def _database_of(handler: BaseTaskHandler[Any]) -> Database:
    queries = handler._create_query_handler
    if isinstance(queries, TaskQueries):
        return queries.database
    raise AttributeError(
        f"{type(handler).__qualname__} has no database, because it was given `queries` of your own."
        " Run its task with `world.run_task`, or assign `database`."
    )


def _owns_of(handler: BaseTaskHandler[Any]) -> Owns:
    queries = handler._create_query_handler
    if isinstance(queries, TaskQueries):
        return queries.owns
    return lambda _name, _id: True  # A test has created the handler, which is then no shard's.


class BaseTaskHandler(Generic[SettingsT]):
    """The common base of `TaskHandler` and `AsyncTaskHandler`. Do not derive from it directly."""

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

        # A type checker that saw this method would accept the assignment of any attribute.
        def __setattr__(self, name: str, value: object) -> None:
            # Claims read the limit of the class, so that of an instance would limit nothing.
            if name == "rate_limit" and value != type(self).rate_limit:
                raise wrong_rate_limit_error(type(self))
            super().__setattr__(name, value)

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


class TaskHandler(BaseTaskHandler[SettingsT]):
    """The base class of the handlers that run tasks, outside any transaction.

    Write one method under `@handles` for each class of task, and list the handler class in
    `TASK_HANDLERS`. The process `worker tasks` calls the method, which may do any input and output.
    It returns `None`, a command or a list of commands: these are its follow-ups, which are stored
    in one transaction. A method that is `async` is refused: use `AsyncTaskHandler` for those.

    A task runs at least once, always with the same `command_id`, until it succeeds or becomes a
    dead letter. Its result takes effect once. Attempts of one task may overlap, so give the other
    system an idempotency key, made of the `command_id`.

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
    where it was. Its thread is then *overdue*: it goes on, and counts against `concurrency` until
    it returns. Its success still counts unless the task has ended, but its exception is ignored.
    For a task with an ordering key, the attempt does not fail: the result of its thread counts.

    A class whose threads are all overdue begins no task. If that lasts five minutes, or if no other
    class can go on, the process lets the running attempts end, and exits with 70.

    **Programs that a task starts.** Under `worker run` and `worker dev`, they are killed when the
    task process ends, unless they have left its process group, as with `start_new_session=True`. If
    you start `worker tasks` yourself, that is left to the container or to systemd.

    **Outages of the database.** Running attempts go on, and their results stay in memory until the
    database takes them. If the process dies meanwhile, or reaches the database 20 seconds later
    than another one, the task runs again. So it may if its lease has ended, and a new process
    starts in the seconds after the outage. An error in `self.queries(…)` is an exception of the
    method, and so a failed attempt.

    Args:
        settings: The project's own settings.
        queries: Creates the query handler for the name or the view class of an aggregate.

    Attributes:
        concurrency: The number of threads for this class in each process. A slow provider
            therefore does not delay the tasks of other classes.
        timeout: How long one attempt may take. A longer attempt counts as failed. A thread cannot
            be stopped, so give blocking calls a shorter timeout.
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
                    headers={"Idempotency-Key": f"shop-charge-{task.command_id}"},
                )
                response.raise_for_status()
                return Pay(order_id=task.order_id)
        ```
    """

    def handle(self, task: Task) -> list[FollowUp]:
        """Run the method for a task, once and in this thread.

        Override this method in a base class to put code around each attempt, and return the result
        of `super().handle(task)`. It also gets the tasks that have no sender, so a header may be
        missing in `context`. It does not surround a method under `@on_give_up`.

        Args:
            task: An instance of a class that a method names in `@handles`.

        Returns:
            The follow-ups that the method has returned.

        Raises:
            TypeError: No method handles the task, or it has returned something else than commands.
        """
        return _follow_ups_of_call(self, method_for(self, task), task)


def method_for(handler: BaseTaskHandler[Any], task: Task) -> Callable[..., Any]:
    """Return the method under `@handles` for a task, or raise `TypeError`."""
    method = handler._methods.get(type(task))
    if method is None:
        raise TypeError(f"{type(handler).__qualname__} has no method for {type(task).__name__}.")
    return method


def set_context(handler: BaseTaskHandler[Any], context: CommandContext) -> None:
    """Give a handler the context of its next attempt. The threads that it starts see that too."""
    object.__setattr__(handler, "_context_of_task", context)  # It may be a frozen dataclass.


def call_give_up_method(handler: TaskHandler[Any], task: Task, reason: str) -> list[FollowUp]:
    """Run the method under `@on_give_up` for a task, as `handle` runs that under `@handles`."""
    return _follow_ups_of_call(handler, handler._give_up_methods[type(task)], task, reason)


def call_handle(handler: TaskHandler[Any], task: Task) -> list[FollowUp]:
    """Call `handle`, which a project may have overridden."""
    follow_ups = handler.handle(task)
    _refuse_awaitables(handler, task, follow_ups)
    return follow_ups


def _follow_ups_of_call(
    handler: TaskHandler[Any], method: Callable[..., object], task: Task, *arguments: object
) -> list[FollowUp]:
    result = method(handler, task, *arguments)
    _refuse_awaitables(handler, task, result)
    return follow_ups_from_result(result, source=method.__qualname__)


def _refuse_awaitables(handler: TaskHandler[Any], task: Task, result: object) -> None:
    """Raise `TypeError` if a plain method has returned work that nothing would await."""
    values = result if isinstance(result, list | tuple) else [result]
    unawaited = [each for each in values if isinstance(each, Awaitable | AsyncGenerator)]
    for each in unawaited:
        if isinstance(each, Coroutine):
            each.close()  # Python would otherwise warn that it was never awaited.
    if unawaited:
        raise TypeError(
            f"The method of {qualified_class_name(type(handler))} for {type(task).__name__} has"
            f" returned a value of the type {type(unawaited[0]).__name__}, but a `TaskHandler`"
            f" awaits nothing. {ADVICE_ON_COROUTINES}"
        )


TaskHandlerClass = type[BaseTaskHandler[Any]]


def pace_of(handler: TaskHandlerClass) -> Pace | None:
    """Return the rate limit of a class in the form in which claims apply it."""
    rate = handler.rate_limit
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
