"""The `Component`, which holds the aggregates, codec, database and settings of a process."""

from collections.abc import Iterable, Sequence
from functools import cached_property, lru_cache
from typing import Any, TypeVar, overload
from uuid import UUID

from domain import QueryHandler
from domain.ids import AggregateId, aggregate_uuid
from domain.messages import CancelCommand, Command
from persistence.application import create_hold
from persistence.batches.batch import Batch
from persistence.batches.service_batch import ServiceBatch
from persistence.engine.attendant import Watch
from persistence.engine.database import Database
from persistence.held.examination import Terms
from schemas.codec import MessageCodec
from schemas.errors import Undecodable
from worker import dispatch
from worker.amqp import permissions
from worker.definition.aggregate import Aggregate
from worker.definition.callback import Callback
from worker.definition.component import ComponentDefinition, as_definition
from worker.definition.entry import Entry
from worker.definition.service import ONLY_KEY, Service, ServiceHandler, describe_missing_view
from worker.definition.task_handler import TaskHandlerClass
from worker.runtime.project import wrong_component_hint
from worker.runtime.tracing import Tracing
from worker.settings import Settings

ViewT = TypeVar("ViewT")

_PERMISSION_CACHE_SIZE = 1000


class Component:
    """The aggregates of a project, with the codec, database and settings that they need.

    Create it with `compose`. A program of your own typically uses it to read aggregates.

    Attributes:
        settings: The settings of the process.
        aggregates: The entries of `AGGREGATES`.
        entries: Those, and then the entries of `SERVICES`.
        database: The database that commands change. It connects when it is first used.

    Example:
        ```python
        component = compose(read_settings())
        with component.read_database() as database:
            account = component.queries("account", database).get(account_id)
        ```
    """

    def __init__(
        self,
        settings: Settings,
        aggregates: ComponentDefinition | Iterable[Aggregate],
        codec: MessageCodec,
    ) -> None:
        definition = as_definition(aggregates)
        self.settings = settings
        self.definition = definition
        self.aggregates = definition.aggregates
        self.entries = definition.entries
        self.handler_by_task = {
            task: handler for handler in definition.task_handlers for task in handler.tasks()
        }
        self.aggregate_by_command = definition.aggregate_by_command
        self.codec = codec
        self.why_not_allowed = lru_cache(_PERMISSION_CACHE_SIZE)(self._why_not_allowed)
        self.tracing = Tracing()
        # The variable may only change the number: `LANES` is a claim about the code.
        lane_count = (settings.lanes or definition.lanes) if definition.lanes > 1 else 1
        self.database = settings.open_database(lane_count=lane_count)
        self.lane_count = self.database.lane_count

    @cached_property
    def handler_by_task_type(self) -> dict[str, TaskHandlerClass]:
        """The task handler class for each type of task, such as `task.Charge`."""
        return {
            task_type: self.handler_by_task[task]
            for task_type, task in self.codec.task_class_by_type.items()
        }

    @cached_property
    def restrictable_command_types(self) -> frozenset[str]:
        """The command types that a rule in `ALLOWED_SENDERS` may name.

        `CancelCommand` is not among them: a user who may send a command may also cancel it.
        """
        return frozenset(self.codec.command_types()) - {CancelCommand.__name__}

    def _why_not_allowed(self, command_type: str, user: str | None) -> str | None:
        if command_type in self.codec.internal_command_types:
            return f"{command_type} is an internal command: senders can neither send nor cancel it."
        rules = self.settings.allowed_senders
        if command_type in self.restrictable_command_types:
            return permissions.why_sender_is_not_allowed(rules, command_type, user)
        # `CancelCommand` and unknown types are open to every user who may send some command.
        for known_type in self.restrictable_command_types:
            if permissions.why_sender_is_not_allowed(rules, known_type, user) is None:
                return None
        return f"Only users in ALLOWED_SENDERS may send commands; your user_id is {user!r}."

    def aggregate_for(self, command: Command | None) -> Entry | None:
        """Return the definition of the aggregate whose handler takes a given command object.

        Args:
            command: The command, or None for a message that could not be decoded.

        Returns:
            The aggregate's entry. None for a built-in command, and if `command` is None.
        """
        return self.aggregate_by_command.get(type(command))  # type: ignore[arg-type]  # NoneType is never a key

    def aggregate_for_type(self, type: str, version: int) -> Entry | None:
        """Find the aggregate that handles a type of command.

        Args:
            type: The type of the message, such as `account.Deposit`.
            version: The schema version of the message.

        Returns:
            The aggregate's entry, or None if no aggregate handles the type.
        """
        return self.aggregate_by_command.get(self.codec.command_class(type, version))

    def aggregate_id(self, command: Command | None) -> AggregateId | None:
        """Return the id of the aggregate that a command is for.

        Args:
            command: The command, or None for a message that could not be decoded.

        Returns:
            The value of the command's key. None for a built-in command, and if `command` is None.
        """
        if not command:
            return None
        aggregate = self.aggregate_by_command.get(type(command))
        return aggregate.key(command) if aggregate else None

    def aggregate_uuid(self, command: Command) -> UUID | None:
        """Return the UUID under which a command's aggregate has its wait list and outbox rows.

        Args:
            command: The command.

        Returns:
            The aggregate's id if that is a UUID, else a hash of it. None for a built-in command.
        """
        aggregate = self.aggregate_by_command.get(type(command))
        if aggregate is None:
            return None
        aggregate_id = aggregate.key(command)
        return None if aggregate_id is None else aggregate_uuid(aggregate.name, aggregate_id)

    def aggregate_id_in_message(
        self, type: str, version: int, content: dict[str, Any]
    ) -> AggregateId | None:
        """Read the aggregate's id from a message, without running the project's command class.

        Args:
            type: The type of the message, such as `account.Deposit`.
            version: The schema version of the message.
            content: The parsed JSON body.

        Returns:
            The id, or None if it cannot be determined.
        """
        aggregate = self.aggregate_for_type(type, version)
        if aggregate is None:
            return None
        if not aggregate.keys:
            return ONLY_KEY
        return self.codec.read_id_field(
            type, version, content, aggregate.keys[0], aggregate.id_type
        )

    def resolve_snapshot_aggregates(self, requested: Sequence[str] | None) -> tuple[str, ...]:
        """Validate the names of the aggregates that a snapshot request asks for.

        Args:
            requested: The names. None or an empty list means all aggregates that offer snapshots.

        Returns:
            The names to include in the snapshot, without duplicates.

        Raises:
            Undecodable: A requested aggregate offers no snapshots, or no aggregate does.
        """
        available = [aggregate.name for aggregate in self.aggregates if aggregate.snapshot]
        names = requested or available
        if not names or any(name not in available for name in names):
            choices = ", ".join(available) or "none"
            reason = f"aggregates: Snapshots are available only for these aggregates: {choices}."
            raise Undecodable("invalid", reason)
        return tuple(dict.fromkeys(names))

    def open_batch(self, heartbeat: dispatch.Heartbeat = dispatch.noop_heartbeat) -> Batch:
        """Create a transaction on the component's database, for use in a `with` block."""
        return Batch(self.database, self.settings.component_name, heartbeat)

    def handlers(
        self, batch: Batch, heartbeat: dispatch.Heartbeat = dispatch.noop_heartbeat
    ) -> dispatch.Dispatcher:
        """Create the aggregates' handlers for a batch, with their dependencies and listeners."""
        return dispatch.Dispatcher(
            self.aggregates, self.aggregate_by_command, self.settings, batch, heartbeat
        )

    def open_service_batch(self, service: Service, watch: Watch | None = None) -> ServiceBatch:
        """Create a transaction on the connection of an application service, likewise."""
        watch = watch or Watch(self.database.lock_wait_seconds)
        terms = self._terms._replace(has_own_session=not isinstance(service, Callback))
        hold = create_hold(service.database, self.database, watch, terms)
        return ServiceBatch(hold, self.settings.component_name)

    @cached_property
    def _terms(self) -> Terms:
        """The same for all application services, which may share their connections."""
        if not self.definition.callbacks:
            return Terms()
        # The watchdog ends a call before that.
        return Terms(writes_dead_letters=True, idle_seconds=2 * self.settings.call_seconds)

    def service_handler(self, service: Service, batch: ServiceBatch) -> ServiceHandler:
        """Create the handler of an application service for one command, with its dependencies."""
        return service.create_handler(batch, service.call_factory(batch, self.settings))

    def check_service_connections(self) -> None:
        """Check that each application service reaches our tables. Raises `PersistenceError`."""
        for service in self.definition.services:
            with self.open_service_batch(service) as batch, batch.hold.running():
                batch.hold.connection.open()

    def read_database(self) -> Database:
        """Create a read-only connection pool for `READ_DATABASE_URL`.

        That may be a replica, whose state can be a little old. To see a command's change right
        after its outcome, use `settings.open_database(read_only=True)` instead.

        Returns:
            A new pool on each call. Keep it, or use it in a `with` block, which closes it.
        """
        return self.settings.open_read_database()

    @overload
    def queries(self, name: type[ViewT], database: Database) -> QueryHandler[ViewT]: ...

    @overload
    def queries(self, name: str, database: Database) -> QueryHandler[Any]: ...

    def queries(self, name: str | type[Any], database: Database) -> QueryHandler[Any]:
        """Create the query handler that reads one kind of aggregate.

        Args:
            name: The name of the aggregate, or the class that its entry has as `view`. With the
                class, a type checker knows the type of the results.
            database: The database to read, usually from `read_database`.

        Returns:
            The query handler, which sees only committed changes.

        Raises:
            KeyError: No aggregate has that name or view.
            ValueError: Several aggregates have that view.

        Example:
            ```python
            orders = component.queries(OrderView, component.read_database())
            order = orders.get(order_id)  # an OrderView
            ```
        """
        # Imported here, because it loads Alembic, which a `Client` does not need.
        from persistence.schema.number_check import install_number_column_check  # noqa: PLC0415

        aggregate = self.aggregate_with_name_or_view(name)
        install_number_column_check(database)
        return QueryHandler(aggregate.views(database))

    def aggregate_with_name_or_view(self, name: str | type[Any]) -> Aggregate:
        """Find the aggregate that `queries` reads.

        Args:
            name: The name of the aggregate, or the class that its entry has as `view`.

        Returns:
            The aggregate's entry.

        Raises:
            KeyError: No aggregate has that name or view.
            ValueError: Several aggregates have that view.
        """
        if isinstance(name, str):
            return self._aggregate_with_name(name)
        return self._aggregate_with_view(name)

    def entry_with_name_or_view(self, name: str | type[Any]) -> Entry:
        """Do as `aggregate_with_name_or_view` does, but also find an application service."""
        services = (entry for entry in self.definition.services if entry.name == name)
        return next(services, None) or self.aggregate_with_name_or_view(name)

    def _aggregate_with_name(self, name: str) -> Aggregate:
        aggregates_by_name = {aggregate.name: aggregate for aggregate in self.aggregates}
        if any(entry.name == name for entry in self.definition.services):
            raise KeyError(describe_missing_view(name))
        if name not in aggregates_by_name:
            names = ", ".join(aggregates_by_name) or "none"
            raise KeyError(
                f"No aggregate has the name {name!r}. The component's aggregates: {names}."
                + wrong_component_hint()
            )
        return aggregates_by_name[name]

    def _aggregate_with_view(self, view: type[Any]) -> Aggregate:
        matches = [aggregate for aggregate in self.aggregates if aggregate.view is view]
        view_name = getattr(view, "__qualname__", repr(view))
        if not matches:
            raise KeyError(
                f"No aggregate has the view {view_name}. Add `view={view_name}` to the"
                " aggregate's entry in AGGREGATES, or pass the name of the aggregate."
                + wrong_component_hint()
            )
        if len(matches) > 1:
            names = ", ".join(aggregate.name for aggregate in matches)
            raise ValueError(
                f"Several aggregates have the view {view_name}: {names}. Pass one of these names."
            )
        return matches[0]
