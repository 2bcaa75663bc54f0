"""The state of a test scenario, and the object through which it runs commands and queries."""

from contextlib import suppress
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from functools import cached_property
from typing import Any
from uuid import UUID, uuid4

from domain import CommandHandler, QueryHandler, Repository
from domain.exceptions import DomainError
from domain.ids import AggregateId
from domain.messages import Command, CommandAccepted, Event, RunSchedule, Task
from schemas.errors import Undecodable
from worker.composition import import_aggregate_definitions
from worker.definition.aggregate import Aggregate
from worker.definition.schedule import Schedule
from worker.processing.decoding import DecodedMessage
from worker.team import TeamSettings
from worker.testing.backends import Backend, NothingChanged, read_test_settings
from worker.testing.follow_ups import WaitingFollowUp
from worker.testing.foreign_events import ForeignEventSource, translation_error
from worker.testing.memory import MemoryRepository
from worker.testing.schedules import schedule_named
from worker.testing.tasks import (
    TaskResult,
    call_task_handler,
    due_tasks,
    follow_ups_of_given_result,
    require_due_task,
)
from worker.testing.timeline import ScenarioTimeline


def aggregate_named(name: str) -> Aggregate:
    """Find an entry in the `AGGREGATES` of the project under test.

    Args:
        name: The name of the aggregate.

    Returns:
        The entry.

    Raises:
        KeyError: No aggregate has that name.

    Example:
        ```python
        @pytest.fixture
        def kind() -> Aggregate:
            return aggregate_named("account")
        ```
    """
    return {aggregate.name: aggregate for aggregate in import_aggregate_definitions()}[name]


class Facade:
    """Runs the commands and queries of one kind of aggregate in a test.

    Attributes:
        kind: The entry of the aggregate.
        backend: The storage of the scenario.
        repository: The repository of the current transaction, or of the last one.
        commands: Collects listeners by `register`. They are added to each command's handler.
        queries: The query handler, which sees committed changes.
        timeline: The clock of the scenario, and its waiting follow-ups.
    """

    def __init__(
        self, kind: Aggregate, backend: Backend, timeline: ScenarioTimeline | None = None
    ) -> None:
        self.timeline = timeline or ScenarioTimeline(kind)
        self.kind = kind
        self.backend = backend
        self.repository: Repository[Any] = MemoryRepository(kind.aggregate, kind.name)
        self.commands = CommandHandler[Any](self.repository)
        self.queries = QueryHandler(backend.views(kind))

    def handle(self, command: Command) -> list[Event]:
        """Handle a command of any aggregate in its own transaction, and return its events."""
        own_commands = self.kind.handler.commands()
        for other_kind in import_aggregate_definitions():
            if type(command) in other_kind.handler.commands() - own_commands:
                return Facade(other_kind, self.backend, self.timeline).handle(command)

        with suppress(NothingChanged), self.backend.transaction(self.kind) as repository:
            self.repository = repository
            events = self._create_handler(repository).handle(command)
            follow_ups = self.timeline.encode(self.backend.scheduled_follow_ups(), command)
            if type(events[0]) is CommandAccepted:
                if self.backend.has_saved_events():
                    raise TypeError(
                        "The handler has saved an aggregate, but returned `unchanged()`."
                    )
                raise NothingChanged
        self.timeline.add(follow_ups)
        return events

    def _create_handler(self, repository: Repository[Any]) -> CommandHandler[Any]:
        """Create the command handler for one transaction, with its dependencies and listeners."""
        dependencies = {}
        if self.kind.dependencies:
            settings = read_test_settings()
            dependencies = self.kind.dependencies(self.backend.unit_of_work, settings)
        handler = self.kind.handler(repository, **dependencies)
        # A handler whose entry has no listeners may have given this name to a command's method.
        is_hidden = hasattr(handler.register, "handles")
        register = CommandHandler.register if is_hidden else type(handler).register
        for listener in self.commands._listeners:
            register(handler, listener)
        return handler


def _example_id(id_type: type[Any], number: int) -> AggregateId:
    """Return an id of the given type. Different numbers give different ids."""
    if id_type is int:
        return 1000 + number
    if id_type is str:
        return f"id-{number}"
    return uuid4()


@dataclass
class World:
    """The state of one test scenario: the commands that it has run, and their outcomes.

    The fixture `world` provides it, for the aggregate that the fixture `kind` returns.

    Attributes:
        facade: Runs the commands and queries. `facade.commands.register` adds a listener.
        id: An id for the aggregate under test, of that aggregate's id type. You may assign another.
        other_id: An id of the same type for a second aggregate.
        commands: All commands that `handle`, `deliver` and `advance` have run, in order.
        outcomes: The first event of each accepted command, in order. After `unchanged()`, that is
            a `CommandAccepted`.
        error: The error of the latest refused command, event, task or scheduled run; else None.

    Example:
        ```python
        def test_a_new_account_is_empty(world: World) -> None:
            world.handle(Create(account_id=world.id))
            assert world.view().balance == 0
        ```
    """

    facade: Facade
    id: Any = None  # `Any`, because the type depends on the aggregate
    other_id: Any = None
    commands: list[Command] = field(default_factory=list)
    outcomes: list[Event] = field(default_factory=list)
    error: Exception | None = None

    def __post_init__(self) -> None:
        self._delivered_command_ids: set[UUID] = set()
        id_type = self.facade.kind.id_type
        if self.id is None:
            self.id = _example_id(id_type, 1)
        if self.other_id is None:
            self.other_id = _example_id(id_type, 2)

    @property
    def now(self) -> datetime:
        """The time of the scenario, in UTC. It starts at the real time; only `advance` moves it."""
        return self.facade.timeline.now

    @property
    def follow_ups(self) -> list[WaitingFollowUp]:
        """The commands and tasks that wait, by due time: the order in which `advance` goes."""
        return self.facade.timeline.waiting

    @property
    def tasks(self) -> list[Any]:
        """The tasks that are due, oldest first. They wait for `complete_task` or `run_task`."""
        return due_tasks(self.follow_ups, self.now)

    def handle(self, command: Command) -> None:
        """Handle a command in its own transaction, and record its outcome.

        A refusal is stored in `error` and not raised. Any other exception propagates. The
        command's follow-ups wait in `follow_ups` until `advance` applies them.

        Args:
            command: A command of any aggregate of the project.

        Raises:
            TypeError: The command is a task.
        """
        if isinstance(command, Task):
            raise TypeError(
                f"{type(command).__name__} is a task. Handle the command that causes it, and pass"
                " the entry of `tasks` to `run_task` or `complete_task`."
            )
        self.commands.append(command)
        try:
            events = self.facade.handle(command)
        except (DomainError, Undecodable) as error:
            self.error = error
        else:
            self.outcomes.append(events[0])

    def deliver(
        self,
        event: object,
        body: object = None,
        *,
        message_id: str | None = None,
        exchange: str | None = None,
        version: int | None = None,
    ) -> None:
        """Translate a foreign event as a consumer does, and handle its command like `handle`.

        An event whose id has been delivered before has no effect. If the event cannot be read,
        `error` holds the reason. An exception of the subscription's function propagates, except
        for a `DomainError`, which goes to `error`.

        Args:
            event: An instance of the dataclass that a subscription takes, or the event's name.
            body: After a name: the JSON as a dict, text or bytes, or an instance of the dataclass.
            message_id: The id of the event, unless the subscription has `id`. By default a new one.
            exchange: Chooses among subscriptions that differ in their exchange.
            version: Chooses among subscriptions that differ in their version.

        Raises:
            LookupError: No subscription matches, or several do.
            TypeError: The arguments are neither an instance, nor a name and a body.

        Example:
            ```python
            world.deliver(Dispatched(order_id=world.id))
            world.deliver("parcel.Dispatched", {"order_id": world.other_id, "weight": 3})
            ```
        """
        self._apply_event(self._event_source.publish(event, body, message_id, exchange, version))

    def deliver_again(self) -> None:
        """Deliver the last foreign event once more, with the same id and body.

        Raises:
            LookupError: No event has been delivered.
        """
        self._apply_event(self._event_source.repeat())

    def advance(self, by: timedelta = timedelta(0)) -> None:
        """Move the clock, and handle each follow-up that is due by then, at its due time.

        Follow-ups of follow-ups are included. As with `handle`, outcomes go to `outcomes` and a
        refusal to `error`. Any other exception propagates, and that follow-up keeps waiting.
        A task is never run: it appears in `tasks` when it is due. A schedule runs only after
        `start_schedule`.

        Args:
            by: The time that passes. By default none, which applies the follow-ups without a date.

        Raises:
            ValueError: `by` is negative.
            AssertionError: The follow-ups keep causing others, and seem never to end.

        Example:
            ```python
            world.handle(Place(order_id=world.id))
            world.advance(timedelta(minutes=30))
            assert world.view().state == "expired"
            ```
        """
        self.facade.timeline.advance(by, self.handle, self._apply_run)

    def complete_task(self, task: Task, result: TaskResult = None) -> None:
        """End a task with a result that the test gives. Its handler is not called.

        The commands of the result wait in `follow_ups` until `advance` applies them.

        Args:
            task: An entry of `tasks`.
            result: The value that its method would return: None, a command, or a list of commands.

        Raises:
            ValueError: The task has ended, or is not due yet.
            TypeError: The result is something else than commands.
            InvalidFollowUp: A command of the result has no handler, or cannot be stored.

        Example:
            ```python
            world.handle(Place(order_id=world.id))
            (charge,) = world.tasks
            world.complete_task(charge, Pay(order_id=world.id))
            world.advance()
            assert world.view().state == "paid"
            ```
        """
        task = require_due_task(task, self.follow_ups, self.now)
        self.facade.timeline.end_task(task, follow_ups_of_given_result(task, result))

    def run_task(self, task: Task, *, settings: TeamSettings | None = None) -> None:
        """Make one attempt of a task, with a new instance of its handler and in this thread.

        The handler's `queries` read the state of the scenario. The commands that it returns wait
        in `follow_ups` until `advance` applies them. A `DomainError` ends the task, and is stored
        in `error`. Any other exception propagates, and the task stays in `tasks`.

        Args:
            task: An entry of `tasks`.
            settings: The handler's `self.settings`. By default, those of the environment.

        Raises:
            ValueError: The task has ended, or is not due yet.
            SettingsError: The handler needs settings of another class.

        Example:
            ```python
            (charge,) = world.tasks
            world.run_task(charge, settings=ShopSettings(payments_url=fake_provider.url))
            ```
        """
        timeline = self.facade.timeline
        task = require_due_task(task, self.follow_ups, self.now)
        try:
            follow_ups = call_task_handler(timeline.component, task, settings, self._queries)
        except DomainError as error:
            self.error = error
            follow_ups = []
        timeline.end_task(task, follow_ups)

    def run_schedule(self, name: str, *, at: datetime | None = None) -> None:
        """Call the function of a schedule for one planned time. The clock does not move.

        Its commands wait in `follow_ups` until `advance` applies them, and its tasks in `tasks`.
        A `DomainError` is stored in `error`. Any other exception propagates.

        Args:
            name: The name of an entry in `SCHEDULES`.
            at: The planned time, with a time zone. By default, the next one that has not run.

        Raises:
            KeyError: No schedule has that name.
            ValueError: `at` is not a planned time, or has had its run.

        Example:
            ```python
            world.run_schedule("nightly", at=datetime(2030, 1, 1, 3, tzinfo=UTC))
            (reconcile,) = world.tasks
            ```
        """
        runs = self.facade.timeline.schedule_runs
        self._apply_run(runs.requested_run(self._schedule_named(name), at, self.now))

    def start_schedule(self, name: str) -> None:
        """Let `advance` run a schedule at each of its planned times from now on.

        Args:
            name: The name of an entry in `SCHEDULES`.

        Raises:
            KeyError: No schedule has that name.
        """
        self.facade.timeline.schedule_runs.start(self._schedule_named(name), self.now)

    def view(self, aggregate_id: AggregateId | None = None, of: str | None = None) -> Any:
        """Read the committed state of an aggregate, as a query returns it.

        Args:
            aggregate_id: The id of the aggregate. By default, `id`.
            of: The name of the kind of aggregate. By default, the kind under test.

        Returns:
            An instance of the aggregate's view.

        Raises:
            NotFound: The aggregate does not exist.
        """
        facade = self.facade
        if of:
            facade = Facade(aggregate_named(of), facade.backend)
        return facade.queries.get(self.id if aggregate_id is None else aggregate_id)

    @cached_property
    def _event_source(self) -> ForeignEventSource:
        return ForeignEventSource(self.facade.timeline.component)

    def _apply_event(self, item: DecodedMessage) -> None:
        if item.command_id in self._delivered_command_ids:
            return
        error = translation_error(item)
        if isinstance(error, DomainError | Undecodable):
            self.error = error
        elif error is not None:
            raise error
        elif isinstance(item.command, Task):
            task = item.command
            self.facade.timeline.add([WaitingFollowUp(task, self.now, task.command_id)])
        elif item.command is not None:
            self.handle(item.command)
        if item.command_id is not None:
            self._delivered_command_ids.add(item.command_id)

    def _queries(self, name: str | type[Any]) -> QueryHandler[Any]:
        kind = self.facade.timeline.component.aggregate_with_name_or_view(name)
        return QueryHandler(self.facade.backend.views(kind))

    def _schedule_named(self, name: str) -> Schedule:
        return schedule_named(self.facade.timeline.component.definition.schedules, name)

    def _apply_run(self, run: RunSchedule) -> None:
        try:
            follow_ups = self._schedule_named(run.schedule).follow_ups(run.planned_at)
        except DomainError as error:
            self.error = error
            follow_ups = []
        self.facade.timeline.end_run(run, follow_ups)
