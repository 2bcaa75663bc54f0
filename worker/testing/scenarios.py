"""`World`, the state of a test scenario."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from datetime import timedelta
from functools import cached_property
from itertools import count
from typing import Any, TypeVar, overload
from uuid import uuid4

from domain import CommandHandler, QueryHandler
from domain.exceptions import DomainError, NotFound
from domain.ids import AggregateId
from domain.messages import Command, RunSchedule, Task
from persistence.engine.database import Database
from persistence.outbox.reader import read_whole_outbox
from schemas.envelope import Envelope
from worker.amqp.shards import ROUTING_KEYS, parse_shard_keys, routing_key
from worker.client.client import Client
from worker.composition import import_aggregate_definitions
from worker.definition.aggregate import Aggregate
from worker.definition.service import ServiceHandler, describe_missing_view
from worker.operations.decoding import decode_stored_command
from worker.processing.decoding import DecodedMessage
from worker.processing.scheduler import encode_run
from worker.runtime.environment import EnvVariableReader
from worker.settings import TeamSettings
from worker.testing.client import ScenarioClient, ScenarioTransport
from worker.testing.explore.exploring import DEFAULT_SEQUENCE_LIMIT, FullSearch
from worker.testing.explore.sampling import Sample
from worker.testing.explore.sequences import open_runner
from worker.testing.explore.task_results import TaskResults
from worker.testing.facade import Ending, Facade
from worker.testing.recording import Receiver
from worker.testing.tasks import DEFAULT_GIVE_UP_REASON, create_query_handler
from worker.testing.timed_scenario import TimedScenario
from worker.testing.timeline import Timeline
from worker.testing.wire import Published, to_published

ViewT = TypeVar("ViewT")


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


class _ExampleId:
    """An id of the type that `kind` has. It is made at its first use, as `kind` may be missing."""

    def __init__(self, number: int) -> None:
        self._number = number
        self._key = f"_example_id_{number}"

    def __get__(self, world: World | None, owner: object = None) -> Any:
        if world is None:
            return None  # the default of the field
        if vars(world).get(self._key) is None:
            vars(world)[self._key] = self._create(world.facade.id_type)
        return vars(world)[self._key]

    def __set__(self, world: World, value: Any) -> None:
        vars(world)[self._key] = value

    def _create(self, id_type: type[Any]) -> AggregateId:
        keys = EnvVariableReader().optional("SHARD_KEYS", parse_shard_keys) or ROUTING_KEYS
        candidates = (_example_id(id_type, number) for number in count(self._number, step=2))
        return next(each for each in candidates if routing_key(each) in keys)


def _example_id(id_type: type[Any], number: int) -> AggregateId:
    if id_type is int:
        return 1000 + number
    if id_type is str:
        return f"id-{number}"
    return uuid4()


@dataclass(repr=False, eq=False)
class World(TimedScenario):
    """The state of one test scenario: the commands that it has run, and their outcomes.

    The fixture `world` provides it. Each command is written as JSON, and then read, applied and
    stored by the consumer's own code, with the project's listeners and reactions. `ALLOWED_SENDERS`
    does not apply.

    In the run `memory`, a table of yours that needs PostgreSQL has only its columns and its keys.
    The run `postgresql` follows `DATABASE_SCHEMA`.

    For a foreign table or an application service, each run creates all tables of its `MetaData`,
    without the triggers and extensions of their migrations. If SQLite cannot hold one of them, as
    with a `Numeric` column, both runs on SQLite are skipped in all tests, or fail if there is no
    run on PostgreSQL. That run leaves out a table that it cannot create, and the log of a failed
    test says why.

    With the fixture `world_database_url`, the component's tables are emptied before each test.
    These include the tables of your own migrations, also the rows that a migration has added. The
    application's tables are neither created nor emptied. If a table of yours has a foreign key to
    one of them, the application's fixtures need `CASCADE` to truncate or drop that one.

    Attributes:
        facade: Runs the commands. `facade.commands.register` adds a listener.
        id: An id for the aggregate that the fixture `kind` returns. You may assign another.
        other_id: An id of the same type for a second aggregate.
        commands: All commands that `handle`, `client`, `deliver` and `advance` have run, in order.
        outcomes: The first published event of each accepted command, in order. If it has none, as
            after `unchanged()`, that is a `CommandAccepted`.
        error: Why a command, event, task or scheduled run was refused: a `DomainError`, or an
            `Undecodable` if it is invalid. `handle`, `client`, `deliver`, `run_task` and
            `give_up` first set it to None; `advance` never does.

    Example:
        ```python
        def test_a_new_account_is_empty(world: World) -> None:
            world.handle(Create(account_id=world.id))
            assert world.view().balance == 0
        ```
    """

    facade: Facade
    id: Any = _ExampleId(1)
    other_id: Any = _ExampleId(2)
    commands: list[Command] = field(default_factory=list)
    outcomes: list[Any] = field(default_factory=list)
    error: Exception | None = None

    def __repr__(self) -> str:
        """Show the error and the due follow-ups, which often explain a failed assertion."""
        due = [type(each.command).__name__ for each in self.follow_ups if each.due_at <= self.now]
        return f"World(error={self.error!r}, due={due})"

    @property
    def completed_tasks(self) -> list[Any]:
        """A new list of the tasks that have succeeded, in the order of their ends.

        A task that was rejected or given up is not among them.
        """
        return list(self._timeline.completed_tasks)

    @property
    def published(self) -> list[Published]:
        """A new list of all messages so far, as subscribers get them, the oldest first."""
        rows = read_whole_outbox(self.database)
        return [to_published(row.message) for row in rows if row.reply_to is None]

    @cached_property
    def client(self) -> Client:
        """A `Client` without a broker, for a program that sends commands, such as a web API.

        It applies each command at once, like `handle`. One with a future `deliver_at` waits for
        `advance`, so `call` raises `TimeoutError`. With a `connection`, it inserts the same row as
        in production, which the next `advance` or `call` applies if it was committed. They also
        apply the rows of a real `Client`. The connection must lead to the database of the scenario,
        whose address is `database.url`. The client also takes a `RemoteCommand` for this component.
        Inside `record_commands`, the program's own clients act as this one.

        An exception of a handler reaches the caller. If a client raises that class itself, as it
        does `ValueError`, the exception becomes the cause of an `AssertionError`, so that your
        program does not take it for a bad request.
        """
        return ScenarioClient(self._timeline, self._transport)

    @property
    def database(self) -> Database:
        """The database of the scenario, for reading a projection as in `database.read(query)`."""
        return self.facade.backend.reader

    def execute(self, statement: Any) -> None:
        """Commit an SQLAlchemy statement, as another program that shares the database would.

        Args:
            statement: For example `insert(Wallet).values(id=7)`, for a table that others migrate.
        """
        self.facade.backend.database.write(statement)

    def handle(self, command: Command, *, headers: Mapping[str, str | int] | None = None) -> None:
        """Handle a command in its own transaction, and record its outcome.

        A refusal is stored in `error` and not raised. Any other exception propagates, and leaves no
        retry. The command's follow-ups wait in `follow_ups` until `advance` applies them. A repeat
        of a command changes nothing, and has the `error` of the original.

        Given the command of an entry of `follow_ups`, it applies that follow-up ahead of its time.
        The follow-up then no longer waits.

        Args:
            command: A command of any aggregate of the project. It may be internal.
            headers: Those of a sender, such as `{"user-id": "ann"}`, for the handler's `context`.

        Raises:
            TypeError: The command is a task, or has no handler.
        """
        self.error = None
        item = self.facade.encode(command, headers)
        self.commands.append(command)
        self._record(self.facade.apply(item))

    def deliver(
        self,
        event: object,
        body: object = None,
        *,
        message_id: str | None = None,
        exchange: str | None = None,
        version: int | None = None,
        envelope: Envelope | None = None,
    ) -> None:
        """Translate a foreign event as a consumer does, and handle its command like `handle`.

        A repeat has no effect. If the event cannot be read, or reuses a `message_id`, `error` holds
        the reason. An exception of the subscription's function propagates, except for a
        `DomainError`, which goes to `error`. If the function returns a task, that appears in
        `tasks`.

        Args:
            event: An instance of the dataclass that a subscription takes, or the entry's name,
                which may be None, or the name of a foreign queue. An instance is written as JSON,
                and read back.
            body: After a name: the JSON as a dict, list, text or bytes, an instance of the
                dataclass, or a `RawMessage`.
            message_id: The id of the event, unless the subscription has `id`. By default a new one,
                but a `RawMessage` has only its own.
            exchange: Chooses among subscriptions that differ in their exchange.
            version: Chooses among subscriptions that differ in their version.
            envelope: The routing key, properties and headers. By default those in the instance.
                Without a type and a routing key, it gets those of the subscription.

        Raises:
            LookupError: No subscription matches, or several do, or the envelope misses it.
            TypeError: The arguments are neither an instance, nor a name and a body.

        Example:
            ```python
            world.deliver(Dispatched(order_id=world.id))
            world.deliver("parcel.Dispatched", {"order_id": world.other_id, "weight": 3})
            ```
        """
        source = self._timeline.event_source
        self._apply_new(source.publish(event, body, message_id, exchange, version, envelope))

    def deliver_again(self) -> None:
        """Deliver the last foreign event once more, with the same id and body.

        Raises:
            LookupError: No event has been delivered.
        """
        self._apply_new(self._timeline.event_source.repeat())

    def advance(self, by: timedelta = timedelta(0)) -> None:
        """Move the clock, and handle each follow-up that is due by then, at its due time.

        Commands that were sent with a connection, and committed, come first.
        Follow-ups of follow-ups are included. As with `handle`, outcomes go to `outcomes` and a
        refusal to `error`. Any other exception propagates, and that follow-up keeps waiting.
        A task is never run: it appears in `tasks` when it is due. A schedule runs only after
        `start_schedule`.

        In production, a rejected internal command becomes a dead letter. So assert afterwards that
        `error` is None.

        Args:
            by: The time that passes. By default none, which applies the follow-ups without a date.

        Raises:
            ValueError: `by` is negative.
            AssertionError: The follow-ups seem never to end: more than 100,000 commands are due, or
                more than 1,000 follow-ups cause each other without a delay.

        Example:
            ```python
            world.handle(Place(order_id=world.id))
            world.advance(timedelta(minutes=30))
            assert world.view().state == "expired"
            ```
        """
        self._timeline.advance(by, self._apply, self._apply_run)

    def move_clock(self, by: timedelta | None = None) -> None:
        """Move the clock, and apply nothing.

        It is a step of the sequences that `explore` prints. Other tests use `advance`.

        Args:
            by: The time that passes. By default, the clock moves to the next due time.

        Raises:
            LookupError: Without `by`: no follow-up, task or started schedule is due later.
            ValueError: `by` is negative.
        """
        self._timeline.move_clock(by)

    def explore(
        self,
        check: Callable[[], object],
        *,
        commands: Iterable[Command] = (),
        events: Iterable[object] = (),
        results: TaskResults | None = None,
        limit: int = DEFAULT_SEQUENCE_LIMIT,
        within: timedelta | None = None,
        sample: int | None = None,
        seed: int = 0,
        max_steps: int | None = None,
    ) -> int:
        """Try every order of the next steps, or a sample of them, and check the end of each.

        Afterwards, the scenario is as it was before. A sequence consists of these steps, and ends
        when none is left:

        - A message of `commands`, `events` or `Causes` arrives. It waits behind a due follow-up of
            its aggregate, unless that was caused since the clock last moved. While it waits, it
            stays ahead of follow-ups that become due.
        - A due follow-up is applied. Those of one aggregate keep the order of their due times.
        - A due task ends with one of its `results`, at any point. Its method is not called, but
            `GIVE_UP` calls the one under `@on_give_up`.
        - The clock moves to the next due time, as by `move_clock`. It also does so while tasks and
            follow-ups are due, as in an outage.
        - After `start_schedule`, a schedule runs at any point from its planned time on.

        **The full search moves time only from one due time to the next.** If it matters that a
        command comes after 20 of 30 minutes, take a sample too, or call `advance` first. A schedule
        misses a run only if something else moves the clock past it. If a message can come only
        after some step, use `Causes`, or take that step before `explore`.

        **A sample also stops the clock between due times, but proves nothing.** It spreads the
        messages over the whole process, whose length it measures by a few further runs without
        `check`. List the usual result of a task first. `now` starts at the real time. So where
        schedules or the calendar matter, the sample and its printed steps depend on when they run,
        unless the test first advances to a time such as the next New Year.

        **No command is delayed by a lock or a failed attempt.** In production, these can hold a
        command while a deadline becomes due. It still comes before the deadline, but its follow-ups
        come after it, and its handler sees the later time. A command that waits behind a follow-up
        is tried at the later time only if that changes the order.

        **A task is a single step.** Its attempts, and the moment at which it acts on the other
        system, are not tried. Nor is what operators do, such as a replay.

        **A search is one transaction, which is rolled back.** Only the database and `world` are
        reset between sequences. `check` sees the steps through `world`, and through an SQLAlchemy
        engine for `world.database.url`, and should only read. Other connections, such as Django's,
        see the tables as they were before. On PostgreSQL, `now()`, `SET LOCAL` and temporary tables
        last through all steps of a sequence, and serial ids keep counting.

        **The steps of a failure** are for debugging. Do not keep them as a test, because a
        correction can change what waits. Every sequence runs to its end, so some of its steps may
        not matter.

        Args:
            check: Called at the end of each sequence. It reads `world`, and asserts. It also
                fails by returning a false value other than None, such as 0 or an empty list.
            commands: Each arrives once, at any point. A public one may be rejected.
            events: Foreign events, likewise. Each is an instance of a subscription's dataclass, or
                a tuple of a name and a body, such as that of a foreign queue and a `RawMessage`.
            results: For each class of task, a function that takes the task and lists its possible
                results. Each is a value that its method could return, `GIVE_UP`, or a `Causes`.
                None in place of the function stands for a task without a result.
            limit: The full search fails if there are more sequences than this. Each further
                message, task and deadline multiplies them. Pass 100 for a quick answer.
            within: The clock moves at most this far. What is due later keeps waiting. For a process
                that never ends, choose one or two of its periods.
            sample: Try this many random sequences instead of all. Some of them may be equal.
            seed: Another number gives another sample. The full search ignores it.
            max_steps: The test fails if a sequence is longer: by default 2,000 steps in a sample,
                and else 100. Stops between due times do not count.

        Returns:
            The number of sequences.

        Raises:
            AssertionError: `check` has failed, a handler has raised, an internal command was
                rejected, a message is invalid, or a task is not listed. It shows the sequence as
                calls of `world`; the full search shows a shortest one. Or `limit` or `max_steps`
                is exceeded.
            TypeError: `check` is a generator function or `async`.
            ValueError: A command that a client has sent with a date or a connection is waiting.

        Example:
            ```python
            def check() -> None:
                order = world.view(7)
                assert order.is_paid or order.refunded == order.charged

            world.handle(Place(order_id=7))
            world.explore(
                check,
                commands=[Cancel(order_id=7)],
                results={
                    Charge: lambda task: [Pay(order_id=7), Decline(order_id=7), GIVE_UP],
                    Refund: lambda task: [RecordRefund(order_id=7)],
                },
            )
            ```
        """
        __tracebackhide__ = True
        with open_runner(self, check, results or {}, within) as runner:
            start = runner.start(commands, events)
            if sample is None:
                return FullSearch(runner, limit, max_steps).run(start)
            return Sample(runner, start, seed, max_steps).run(sample)

    def run_task(self, task: Task, *, settings: TeamSettings | None = None) -> None:
        """Make one attempt of a task, with a new instance of its handler.

        The handler's `queries` and `database` read the scenario. The commands that it returns wait
        in `follow_ups` until `advance` applies them. A `DomainError` ends the task, and is stored
        in `error`; its method under `@on_give_up` runs at once. After `RetryLater`, the task is due
        again at that time, or is given up if `retry_for` allows no further attempt. Any other
        exception propagates, and the task stays in `tasks` with the same `command_id`.

        A `TaskHandler` runs in this thread. An `AsyncTaskHandler` runs on one event loop that all
        tests of the process share, and its `lifespan` is entered and left for this attempt.
        `timeout` cancels only a coroutine, and `rate_limit` and `concurrency` have no effect.

        Args:
            task: An entry of `tasks`.
            settings: The handler's `self.settings`. By default, those of the environment.
                `read_team_settings` is called in any case, so its required variables must be set.

        Raises:
            ValueError: The task has ended, or is not due yet.
            SettingsError: The handler needs settings of another class.

        Example:
            ```python
            (charge,) = world.tasks
            world.run_task(charge, settings=ShopSettings(payments_url=fake_provider.url))
            ```
        """
        self.error = None
        try:
            self._timeline.run_task(task, settings)
        except DomainError as error:
            self.error = error

    async def run_task_async(self, task: Task, *, settings: TeamSettings | None = None) -> None:
        """Make one attempt of a task like `run_task`, but on the event loop of an async test.

        So an `AsyncTaskHandler` can use the connections and clients of the test's async fixtures.
        Its `lifespan` and its method under `@on_give_up` run there too. A `TaskHandler` runs in
        another thread.

        Args:
            task: An entry of `tasks`.
            settings: The handler's `self.settings`. By default, those of the environment.

        Raises:
            ValueError: The task has ended, or is not due yet.
            SettingsError: The handler needs settings of another class.

        Example:
            ```python
            async def test_the_webhook_is_logged(world: World, session: AsyncSession) -> None:
                world.handle(Subscribe(webhook_id=7))
                await world.run_task_async(world.tasks[0])
                assert await session.get(Delivery, 7)
            ```
        """
        self.error = None
        try:
            await self._timeline.run_task_async(task, settings)
        except DomainError as error:
            self.error = error

    def give_up(
        self,
        task: Task,
        reason: str = DEFAULT_GIVE_UP_REASON,
        *,
        settings: TeamSettings | None = None,
    ) -> None:
        """End a task as a dead letter, as the end of `retry_for` does.

        Its method under `@on_give_up`, if it has one, runs at once, as in `run_task`. If that
        raises, a copy of the task with another id stays in `tasks`, and stands for that method.

        Args:
            task: An entry of `tasks`.
            reason: The reason of the dead letter, which that method gets.
            settings: The handler's `self.settings`. By default, those of the environment.

        Raises:
            ValueError: The task has ended, or is not due yet.

        Example:
            ```python
            (charge,) = world.tasks
            world.give_up(charge)
            world.advance()
            assert world.view().state == "in review"
            ```
        """
        self.error = None
        try:
            self._timeline.give_up(task, reason, settings)
        except DomainError as error:
            self.error = error

    def replace(
        self, handler: type[CommandHandler[Any] | ServiceHandler], /, **dependencies: Any
    ) -> None:
        """Give a command handler other dependencies, for the rest of the scenario.

        The entry's function `dependencies` is still called, and provides the remaining values.

        Args:
            handler: The class of the handler, as an entry of `AGGREGATES` or `SERVICES` names it.
            **dependencies: Values for parameters of its constructor.

        Raises:
            LookupError: No entry has this handler.
            TypeError: Its constructor has no such parameter.

        Example:
            ```python
            world.replace(OrderHandler, prices=FixedPrices(tea=450))
            ```
        """
        self.facade.replace(handler, dependencies)

    @overload
    def queries(self, name: type[ViewT]) -> QueryHandler[ViewT]: ...

    @overload
    def queries(self, name: str) -> QueryHandler[Any]: ...

    def queries(self, name: str | type[Any]) -> QueryHandler[Any]:
        """Create the query handler that reads one kind of aggregate in the scenario's database.

        Args:
            name: The name of the aggregate, or the class that its entry has as `view`.

        Returns:
            The query handler, which also sees later changes.

        Raises:
            KeyError: No aggregate has that name or view.
        """
        return create_query_handler(self._timeline.component, self.database, name)

    def view(self, aggregate_id: AggregateId | None = None, of: str | None = None) -> Any:
        """Read the committed state of an aggregate, as a query returns it.

        Args:
            aggregate_id: The id of the aggregate. By default, `id`.
            of: The name of the kind of aggregate. By default, that of the fixture `kind`, or else
                the one that has this id.

        Returns:
            An instance of the aggregate's view.

        Raises:
            NotFound: The aggregate does not exist.
            LookupError: Aggregates of several kinds have this id, and none is named.
        """
        if aggregate_id is None:
            aggregate_id = self.id
        if of:
            return self.queries(of).get(aggregate_id)
        if self.facade.has_kind:
            return self.facade.queries.get(aggregate_id)
        return self._view_of_any_kind(aggregate_id)

    @property
    def _timeline(self) -> Timeline:
        return self.facade.timeline

    @cached_property
    def _transport(self) -> ScenarioTransport:
        return ScenarioTransport(self._timeline, self._apply_new)

    def _view_of_any_kind(self, aggregate_id: AggregateId) -> Any:
        component = self._timeline.component
        if component.entries and not component.aggregates:
            raise LookupError(describe_missing_view(component.entries[0].name))
        views = {}
        for entry in component.aggregates:
            if isinstance(aggregate_id, entry.id_type):
                view = self.queries(entry.name).views.find(aggregate_id)
                if view is not None:
                    views[entry.name] = view
        if not views:
            raise NotFound("aggregate", aggregate_id)
        first_name, *other_names = views
        if other_names:
            raise LookupError(
                f"Several aggregates have the id {aggregate_id!r}: {', '.join(views)}. Name one, as"
                f" in `view({aggregate_id!r}, {first_name!r})`."
            )
        return views[first_name]

    def _apply_new(self, item: DecodedMessage) -> None:
        self.error = None
        self._apply(item)

    def _apply(self, item: DecodedMessage) -> None:
        if item.command is not None:
            self.commands.append(item.command)  # first, so that it is there after an exception
        ending = self.facade.apply(item)
        if item.command is not None and not ending.has_ended:
            self.commands.pop()
        self._record(ending)

    def _apply_run(self, run: RunSchedule) -> None:
        component = self._timeline.component
        message = encode_run(component, run).message
        self._record(self.facade.apply(decode_stored_command(component, message)))

    def _record(self, ending: Ending) -> None:
        if ending.error is not None:
            self.error = ending.error
        elif ending.events:
            self.outcomes.append(ending.events[0])


def receiver_of(world: World) -> Receiver:
    """Return the receiver by which recorded clients act as `world.client`."""
    return Receiver("world", lambda: world._timeline.component, world._transport)
