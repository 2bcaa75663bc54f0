"""Part of `worker.testing.fixtures`."""

from dataclasses import dataclass, field
from typing import Any
from uuid import UUID, uuid4

from domain.exceptions import DomainError
from domain.handling import CommandHandler, QueryHandler, Repository
from domain.messages import Command, Event
from schemas.message import Undecodable
from worker.component import Aggregate
from worker.composition import aggregates_of_environment
from worker.testing.backends import Backend, settings
from worker.testing.memory import MemoryRepository


def aggregate_named(name: str) -> Aggregate:
    return {aggregate.name: aggregate for aggregate in aggregates_of_environment()}[name]


class Facade:
    """The facades of one kind; every command has a transaction of its own.

    Commands of the component's other aggregates are handled too: a scenario may need some.
    `repository`: of the transaction that is open, or was the last.
    """

    def __init__(self, kind: Aggregate, backend: Backend) -> None:
        self.kind, self.backend = kind, backend
        self.repository: Repository[Any] = MemoryRepository(kind.aggregate, kind.name)
        self.commands = CommandHandler[Any](self.repository)  # has the listeners of each handler
        self.queries = QueryHandler(backend.views(kind))

    def handle(self, command: Command) -> list[Event]:
        for other in aggregates_of_environment():
            if type(command) in other.handler.commands() - self.kind.handler.commands():
                return Facade(other, self.backend).handle(command)
        with self.backend.transaction(self.kind) as self.repository:
            more = self.kind.dependencies
            dependencies = more(self.backend.unit_of_work, settings()) if more else {}
            handler = self.kind.handler(self.repository, **dependencies)
            for listener in self.commands._listeners:
                handler.register(listener)
            return handler.handle(command)


@dataclass
class World:
    """What one scenario has done so far with the aggregate `id` and its neighbour `other_id`."""

    facade: Facade
    id: UUID = field(default_factory=uuid4)
    other_id: UUID = field(default_factory=uuid4)
    commands: list[Command] = field(default_factory=list)
    outcomes: list[Event] = field(default_factory=list)
    error: Exception | None = None

    def handle(self, command: Command) -> None:
        self.commands.append(command)
        try:
            self.outcomes.append(self.facade.handle(command)[0])
        except (DomainError, Undecodable) as error:
            self.error = error

    def view(self, aggregate_id: UUID | None = None, of: str | None = None) -> Any:
        """Return what readers get. `of`: the name of another kind of aggregate."""
        facade = Facade(aggregate_named(of), self.facade.backend) if of else self.facade
        return facade.queries.get(aggregate_id or self.id)
