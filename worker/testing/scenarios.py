"""The state of a test scenario, and the object through which it runs commands and queries."""

from dataclasses import dataclass, field
from typing import Any
from uuid import UUID, uuid4

from domain.exceptions import DomainError
from domain.handling import CommandHandler, QueryHandler, Repository
from domain.messages import Command, Event
from schemas.errors import Undecodable
from worker.aggregate_entry import Aggregate
from worker.composition import import_aggregate_definitions
from worker.testing.backends import Backend, read_test_settings
from worker.testing.memory import MemoryRepository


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
    """

    def __init__(self, kind: Aggregate, backend: Backend) -> None:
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
                return Facade(other_kind, self.backend).handle(command)

        with self.backend.transaction(self.kind) as repository:
            self.repository = repository
            dependencies = {}
            if self.kind.dependencies:
                settings = read_test_settings()
                dependencies = self.kind.dependencies(self.backend.unit_of_work, settings)
            handler = self.kind.handler(repository, **dependencies)
            for listener in self.commands._listeners:
                handler.register(listener)
            return handler.handle(command)


@dataclass
class World:
    """The state of one test scenario: the commands that it has run, and their outcomes.

    The fixture `world` provides it, for the aggregate that the fixture `kind` returns.

    Attributes:
        facade: Runs the commands and queries. `facade.commands.register` adds a listener.
        id: A random id for the aggregate under test.
        other_id: A random id for a second aggregate.
        commands: All commands passed to `handle`, in order.
        outcomes: The first event of each accepted command, in order.
        error: The error of the latest refused command, or None if none was refused.

    Example:
        ```python
        def test_a_new_account_is_empty(world: World) -> None:
            world.handle(Create(account_id=world.id))
            assert world.view().balance == 0
        ```
    """

    facade: Facade
    id: UUID = field(default_factory=uuid4)
    other_id: UUID = field(default_factory=uuid4)
    commands: list[Command] = field(default_factory=list)
    outcomes: list[Event] = field(default_factory=list)
    error: Exception | None = None

    def handle(self, command: Command) -> None:
        """Handle a command in its own transaction, and record its outcome.

        A refusal is stored in `error` and not raised. Any other exception propagates.

        Args:
            command: A command of any aggregate of the project.
        """
        self.commands.append(command)
        try:
            events = self.facade.handle(command)
        except (DomainError, Undecodable) as error:
            self.error = error
        else:
            self.outcomes.append(events[0])

    def view(self, aggregate_id: UUID | None = None, of: str | None = None) -> Any:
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
        return facade.queries.get(aggregate_id or self.id)
