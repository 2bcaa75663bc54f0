"""`TimedScenario`, the members that `World` and `Wire` have in common."""

from abc import ABC, abstractmethod
from datetime import datetime
from typing import Any

from domain.messages import RunSchedule, Task
from domain.publication import Publication
from worker.testing.follow_ups import WaitingFollowUp
from worker.testing.publications import read_publications
from worker.testing.tasks import TaskResult
from worker.testing.timeline import Timeline


class TimedScenario(ABC):
    """Shows a test its clock, and the commands, tasks and schedules that wait for it."""

    @property
    def now(self) -> datetime:
        """The time of the test, in UTC. It starts at the real time; only the test moves it.

        It does not affect `datetime.now()`, or the default `timestamp` of commands and events.
        """
        return self._timeline.now

    @property
    def follow_ups(self) -> list[WaitingFollowUp]:
        """The commands and tasks that wait, by due time: the order in which `advance` goes.

        A command whose attempt has failed has the due time of its retry.
        """
        return self._timeline.waiting

    @property
    def tasks(self) -> list[Any]:
        """The tasks that are due, oldest first. They wait for `complete_task` or `run_task`."""
        return self._timeline.tasks

    @property
    def publications(self) -> list[Publication]:
        """A new list of all publications so far, the oldest first.

        Their `message_id`, `correlation_id` and `content_type` are filled in. Each still equals a
        `Publication` that leaves these out. An answer for a queue that the component reads is not
        among them, because it is never sent.
        """
        return read_publications(self._timeline.component)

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
        self._timeline.complete_task(task, result)

    def run_schedule(self, name: str, *, at: datetime | None = None) -> None:
        """Call the function of a schedule for one planned time. The clock does not move.

        Its commands wait in `follow_ups` until `advance` applies them, and its tasks in `tasks`.
        Their ids are derived as in production, but with the component's name `tests`.

        `World` stores a `DomainError` of the function in `error`, and lets any other exception
        propagate. With `Wire`, `advance` makes the further attempts, as for a command.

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
        self._timeline.run_schedule(name, at, self._apply_run)

    def start_schedule(self, name: str) -> None:
        """Let `advance` run a schedule at each of its planned times from now on.

        Args:
            name: The name of an entry in `SCHEDULES`.

        Raises:
            KeyError: No schedule has that name.
        """
        self._timeline.start_schedule(name)

    @property
    @abstractmethod
    def _timeline(self) -> Timeline: ...

    @abstractmethod
    def _apply_run(self, run: RunSchedule) -> None: ...
