"""The base class of task handlers, whose methods may call other systems."""

from collections.abc import Callable, Sequence
from datetime import timedelta
from typing import TYPE_CHECKING, Any, ClassVar, Generic, TypeVar, overload

from domain.follow_ups import FollowUp, follow_ups_from_result
from domain.introspection.reflection import methods_decorated_with_handles
from domain.messages import Task
from domain.query_handler import QueryHandler
from schemas.base import CommandSchema
from worker.team import TeamSettings

if TYPE_CHECKING:
    import typing_extensions

    # With a default, a type checker accepts `TaskHandler` without a type argument.
    SettingsT = typing_extensions.TypeVar("SettingsT", bound=TeamSettings, default=TeamSettings)
else:
    SettingsT = TypeVar("SettingsT", bound=TeamSettings)

ViewT = TypeVar("ViewT")
QueryHandlerFactory = Callable[[Any], QueryHandler[Any]]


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
