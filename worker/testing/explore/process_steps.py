"""Lists the steps that production could take next, for the full search and for a sample."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from functools import cached_property, partial
from itertools import pairwise
from math import factorial
from typing import NamedTuple, Protocol
from uuid import UUID

from domain.messages import Command, Event, InternalCommand, Task
from worker.testing.explore.task_results import GIVE_UP, Causes, TaskResults, results_of
from worker.testing.explore.transcript import Snapshot, Transcript
from worker.testing.facade import Facade
from worker.testing.follow_ups import WaitingFollowUp
from worker.testing.tasks import TaskResult, due_tasks


class Scenario(Protocol):
    """The members of `World` that a search uses."""

    facade: Facade
    commands: list[Command]
    outcomes: list[Event]
    error: Exception | None

    def handle(self, command: Command) -> None: ...
    def deliver(self, event: object, body: object = None) -> None: ...
    def complete_task(self, task: Task, result: TaskResult) -> None: ...
    def give_up(self, task: Task) -> None: ...
    def run_schedule(self, name: str) -> None: ...
    def move_clock(self, by: timedelta | None = None) -> None: ...


@dataclass(frozen=True, eq=False)
class Message:
    """A command or a foreign event that arrives once in a sequence.

    Attributes:
        method: The name of the method of `World` that takes it.
        arguments: The arguments of that method.
        command: The command that it is or becomes, if any.
        sent_at: The time from which it may arrive.
    """

    method: str
    arguments: tuple[object, ...]
    command: Command | None
    sent_at: datetime


def read_command(facade: Facade, command: Command) -> Message:
    """Return the message of a command. A wrong argument raises as in `handle`."""
    return Message("handle", (command,), facade.encode(command).command, facade.timeline.now)


def read_event(facade: Facade, given: object) -> Message:
    """Return the message of a foreign event. A wrong argument raises as in `deliver`."""
    event, body = given if isinstance(given, tuple) else (given, None)
    item = facade.timeline.event_source.publish(event, body, None, None, None)
    arguments = (event,) if body is None else (event, body)
    return Message("deliver", arguments, item.command, facade.timeline.now)


Subject = Message | UUID


class Step(NamedTuple):
    """One call of `world`.

    Attributes:
        take: Makes the call.
        write: Returns the call as a line of Python. That is slow, and only a failure needs it.
        subject: The message, or the id of the follow-up, task or run. None stands for the clock.
        task: The task that it ends. A task has one step for each of its results.
        causes: The commands and foreign events that are on their way after it.
        may_be_rejected: Whether a sender would hear of a rejection.
        min_sequences: At least so many sequences go on with this step.
        has_waited: It applies a message that has arrived before the clock moved.
        is_stop: It stops the clock between due times.
    """

    take: Callable[[], None]
    write: Callable[[Transcript], str]
    subject: Subject | None = None
    task: Task | None = None
    causes: tuple[object, ...] = ()
    may_be_rejected: bool = False
    min_sequences: int = 1
    has_waited: bool = False
    is_stop: bool = False


class NextSteps:
    """The steps that are possible in one state of a scenario.

    Args:
        world: The scenario.
        messages: Those that are on their way.
        results: How tasks can end.
        until: The clock does not move beyond this time.

    Attributes:
        now: The time of the scenario.
        waiting: Its follow-ups.
        next_due_at: The next time at which something becomes due, if any.
        clock_move: The step that moves the clock there, if `until` allows it.
        steps: All steps, with `clock_move` last.

    Raises:
        UnlistedTask: `results` lacks the class of a due task.
    """

    def __init__(
        self, world: Scenario, messages: Sequence[Message], results: TaskResults, until: datetime
    ) -> None:
        self._world = world
        self._messages = messages
        self._timeline = world.facade.timeline
        self.now = self._timeline.now
        self.waiting = self._timeline.waiting
        self._tasks = due_tasks(self.waiting, self.now)
        self._older_ids = {each.command.command_id for each in self._timeline.older}
        completed_tasks = tuple(self._timeline.completed_tasks)
        self._state = Snapshot(self.now, self.waiting, tuple(world.commands), completed_tasks)
        self.until = until
        self.next_due_at = due_at = self._timeline.next_due_time(self.waiting)
        self.clock_move = self._move_clock(due_at) if due_at and due_at <= until else None
        self.steps = self._find(results)

    @property
    def has_new_follow_ups(self) -> bool:
        """Whether a command, not a task, waits that was caused since the clock last moved."""
        commands = (each.command for each in self.waiting if not isinstance(each.command, Task))
        return any(command.command_id not in self._older_ids for command in commands)

    @cached_property
    def by_subject(self) -> dict[Subject, list[Step]]:
        """The steps other than the clock's. Only a task has several."""
        groups: dict[Subject, list[Step]] = {}
        for step in self.steps:
            if step.subject:
                groups.setdefault(step.subject, []).append(step)
        return groups

    def stop_clock(self, after: timedelta) -> Step:
        """Return a step that moves the clock only a part of the way to `next_due_at`."""
        take = partial(self._world.move_clock, by=after)
        return Step(take, partial(Transcript.stop_clock, state=self._state, by=after), is_stop=True)

    def _find(self, results: TaskResults) -> list[Step]:
        heads = self._first_follow_up_of_each_aggregate()
        steps = [*map(self._apply, heads.values()), *self._runs(), *self._arrivals(heads)]
        choice_count = len(steps) + len(self._tasks)
        for index, task in enumerate(self._tasks):
            steps += (self._end(index, ending) for ending in results_of(task, results))
        # No step makes another impossible, so the remaining choices can follow in every order.
        min_sequences = factorial(max(choice_count - 1, 0))
        steps = [step._replace(min_sequences=min_sequences) for step in steps]
        steps += self._waiting_messages(heads)
        return [*steps, self.clock_move] if self.clock_move else steps

    def _first_follow_up_of_each_aggregate(self) -> dict[UUID, WaitingFollowUp]:
        heads: dict[UUID, WaitingFollowUp] = {}
        for each in self.waiting:
            if each.due_at <= self.now and not isinstance(each.command, Task):
                heads.setdefault(self._aggregate_of(each.command), each)
        return heads

    def _aggregate_of(self, command: Command) -> UUID:
        """Return the key of a command's wait list. One without an aggregate waits for no other."""
        return self._timeline.component.aggregate_uuid(command) or command.command_id

    def _apply(self, follow_up: WaitingFollowUp) -> Step:
        command = follow_up.command
        take = partial(self._world.handle, command)
        write = partial(Transcript.apply, state=self._state, follow_up=follow_up)
        return Step(take, write, command.command_id, may_be_rejected=_is_public(command))

    def _runs(self) -> Iterator[Step]:
        for run in self._timeline.next_runs:
            if run.planned_at <= self.now:
                take = partial(self._world.run_schedule, run.schedule)
                write = partial(Transcript.run_schedule, name=run.schedule)
                yield Step(take, write, run.command_id)

    def _arrivals(self, heads: Mapping[UUID, WaitingFollowUp]) -> Iterator[Step]:
        # A message waits behind the due follow-ups of its aggregate. But it overtakes one that a
        # command of its own batch has caused, and a batch has one time.
        for message in self._messages:
            if self._older_head(message, heads) is None:
                yield self._arrive(message)

    def _waiting_messages(self, heads: Mapping[UUID, WaitingFollowUp]) -> Iterator[Step]:
        # A message that has waited behind one follow-up is ahead of one that became due later.
        for message in self._messages:
            head = self._older_head(message, heads)
            if head and head.due_at > message.sent_at and self._follows_earlier_follow_up(head):
                yield self._arrive(message)._replace(has_waited=True, min_sequences=0)

    def _older_head(
        self, message: Message, heads: Mapping[UUID, WaitingFollowUp]
    ) -> WaitingFollowUp | None:
        head = heads.get(self._aggregate_of(message.command)) if message.command else None
        return head if head and head.command.command_id in self._older_ids else None

    def _follows_earlier_follow_up(self, head: WaitingFollowUp) -> bool:
        """Tell whether the one before it was applied since the clock moved, and was due earlier."""
        key = self._aggregate_of(head.command)
        commands = (each for each in self._timeline.older if not isinstance(each.command, Task))
        line = (each for each in commands if self._aggregate_of(each.command) == key)
        return any(
            later.command.command_id == head.command.command_id and earlier.due_at < later.due_at
            for earlier, later in pairwise(line)
        )

    def _arrive(self, message: Message) -> Step:
        take = partial(getattr(self._world, message.method), *message.arguments)
        write = partial(
            Transcript.call, state=self._state, method=message.method, arguments=message.arguments
        )
        return Step(take, write, message, may_be_rejected=_is_public(message.command))

    def _end(self, index: int, ending: Causes) -> Step:
        task = self._tasks[index]
        if ending.result is GIVE_UP:
            take = partial(self._world.give_up, task)
            write = partial(
                Transcript.give_up, state=self._state, index=index, causes=ending.messages
            )
        else:
            take = partial(self._world.complete_task, task, ending.result)
            write = partial(
                Transcript.complete_task, state=self._state, index=index, result=ending.result
            )
        return Step(take, write, task.command_id, task, ending.messages)

    def _move_clock(self, to: datetime) -> Step:
        return Step(
            self._world.move_clock, partial(Transcript.move_clock, state=self._state, to=to)
        )


def _is_public(command: Command | None) -> bool:
    return command is not None and not isinstance(command, InternalCommand)
