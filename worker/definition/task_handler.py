"""A task handler: an entry of `TASK_HANDLERS`, its checks, and the schemas of its tasks."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import TYPE_CHECKING, Any, ClassVar, Generic, TypeVar, overload

from domain.fallback import FallbackAttribute
from domain.follow_ups import FollowUp, follow_ups_from_result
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
from schemas.base import CommandSchema, SchemaClass
from schemas.catalogue import derive_missing_schemas_and_fields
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


@dataclass(frozen=True)
class TaskQueries:
    """The argument `queries` of a task handler, which also carries the database that they read."""

    create_query_handler: QueryHandlerFactory
    database: Database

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


class TaskHandler(Generic[SettingsT]):
    """The base class of the handlers that run tasks, outside any transaction.

    Write one method under `@handles` for each class of task, and list the handler class in
    `TASK_HANDLERS`. The process `worker tasks` calls the method, which may do any input and output.
    It returns `None`, a command or a list of commands: these are its follow-ups.

    A task runs at least once, always with the same `command_id`, until it succeeds or becomes a
    dead letter. Its result takes effect once. Attempts of one task may overlap, so pass the
    `command_id` to the other system as an idempotency key.

    An exception causes another attempt. A `DomainError` makes a dead letter at once.

    Each thread has its own instance, so a `functools.cached_property` can hold a client that is not
    thread-safe. The type argument is the class of the project's settings.

    Args:
        settings: The project's own settings.
        queries: Creates the query handler for the name or the view class of an aggregate.

    Attributes:
        concurrency: The number of threads for this class in each process. A slow provider
            therefore does not delay the tasks of other classes.
        timeout: How long one attempt may take. A longer attempt counts as failed, but its thread
            cannot be stopped: give network calls a shorter timeout of their own.
        retry_for: How long a failing task is retried, from its first attempt on. The pauses are
            those of `RETRY_DELAYS`, and the last one repeats. Then the task becomes a dead letter.
        schemas: Schemas and upcasters for tasks whose JSON form you define yourself.
        settings: The project's own settings, as `read_team_settings` has returned them.
        database: The database that `queries` reads, for SQL of your own. It refuses to write.
            `self.database.read(query)` returns the rows of an SQLAlchemy query, such as one of a
            projection. All threads of a process share four connections.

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
    retry_for: ClassVar[timedelta] = timedelta(hours=12)
    schemas: ClassVar[Sequence[type[CommandSchema]]] = ()

    if TYPE_CHECKING:
        database: Database
    else:
        database = FallbackAttribute(_database_of)

    _methods: ClassVar[dict[type[Task], Callable[[Any, Any], object]]] = {}

    def __init_subclass__(cls, **options: Any) -> None:
        """Collect the methods under `@handles`."""
        super().__init_subclass__(**options)
        methods = methods_decorated_with_handles(cls).values()
        cls._methods = {method.handles: method for method in methods}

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
        """Run the method for a task, once and in this thread.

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
        return follow_ups_from_result(method(self, task), source=method.__qualname__)


TaskHandlerClass = type[TaskHandler[Any]]

# The worker itself does not use `database`, so a handler may hide that.
_PUBLIC_NAMES = frozenset(name for name in vars(TaskHandler) if name[0] != "_") - {"database"}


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
