"""An aggregate named `task`, by which a release without tasks can read the type `task.Charge`.

Tests copy this file into that release, so it imports only what that release has.
"""

from dataclasses import dataclass, field
from uuid import UUID, uuid4

from domain.handling import AggregateRoot, Change, CommandHandler, handles

from domain.messages import Command
from worker.component import Aggregate


@dataclass(frozen=True, kw_only=True)
class Charge(Command):
    """Has the fields of the task in `tests.sample.with_tasks`."""

    task_id: UUID = field(default_factory=uuid4)
    booking_id: int
    amount: int


@dataclass
class TaskDTO:
    id: UUID
    version: int = 0


class Task(AggregateRoot[TaskDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Charged:
        """The task was charged for."""


class Handler(CommandHandler[Task]):
    @handles(Charge)
    def charge(self, command: Charge) -> Change:
        return self.saved(Task(TaskDTO(command.task_id)), Task.Charged())


AGGREGATES = (Aggregate(name="task", handler=Handler),)
