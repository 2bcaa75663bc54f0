"""Lists the steps that production could take next in a scenario, for `World.explore`."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from enum import Enum
from functools import partial
from itertools import pairwise
from math import factorial
from typing import TYPE_CHECKING, Any, Final, NamedTuple
from uuid import UUID

from domain.messages import Command, InternalCommand, Task
from worker.testing.follow_ups import WaitingFollowUp
from worker.testing.source import SourceWriter
from worker.testing.tasks import TaskResult, due_tasks

if TYPE_CHECKING:
    from worker.testing.scenarios import World


class GiveUp(Enum):
    GIVE_UP = "give up"


GIVE_UP: Final = GiveUp.GIVE_UP
"""A result of a task for `World.explore`: the task is given up, as by `World.give_up`."""

TaskResults = Mapping[type[Task], Callable[[Any], Iterable[TaskResult | GiveUp]] | None]


class UnlistedTask(Exception):
    """A task is due, and the test has not said how it can end."""


@dataclass(frozen=True, eq=False)
class Message:
    """A command or a foreign event that arrives once in each sequence.

    Attributes:
        method: The name of the method of `World` that takes it.
        arguments: The arguments of that method.
        command: The command that it is or becomes, if any.
    """

    method: str
    arguments: tuple[object, ...]
    command: Command | None


Messages = tuple[Message, ...]


class Step(NamedTuple):
    """One call of `world`.

    Attributes:
        source: The call as a line of Python.
        take: Makes the call.
        messages: Those that have not arrived after it.
        may_be_rejected: Whether a sender would hear of a rejection.
        min_sequences: At least so many sequences go on with this step.
        has_waited: It applies a message that has arrived before the clock moved.
    """

    source: str
    take: Callable[[], None]
    messages: Messages
    may_be_rejected: bool = False
    min_sequences: int = 1
    has_waited: bool = False


def read_messages(
    world: "World", commands: Iterable[Command], events: Iterable[object]
) -> Messages:
    """Find the command of each message. A wrong argument raises as in `handle` or `deliver`."""
    messages = [Message("handle", (each,), world.facade.encode(each).command) for each in commands]
    for given in events:
        event, body = given if isinstance(given, tuple) else (given, None)
        item = world.facade.timeline.event_source.publish(event, body, None, None, None)
        messages.append(
            Message("deliver", (event,) if body is None else (event, body), item.command)
        )
    return tuple(messages)


class NextSteps:
    """The steps that are possible in one state of a scenario.

    Args:
        world: The scenario.
        messages: Those that have not arrived yet.
        began_at: The time from which they may arrive.
    """

    def __init__(self, world: "World", messages: Messages, began_at: datetime) -> None:
        self._began_at = began_at
        self._world = world
        self._messages = messages
        self._timeline = world.facade.timeline
        self._waiting = world.follow_ups
        self._tasks = due_tasks(self._waiting, world.now)
        self._older_ids = {each.command.command_id for each in self._timeline.older}
        known = _ids_of(world)
        self._comment_writer = SourceWriter(world.now, known)
        self._writer = SourceWriter(world.now, known | self._known_commands())

    @property
    def has_new_follow_ups(self) -> bool:
        """Whether a command, not a task, waits that was caused since the clock last moved."""
        commands = (each.command for each in self._waiting if not isinstance(each.command, Task))
        return any(command.command_id not in self._older_ids for command in commands)

    def find(self, results: TaskResults, until: datetime) -> list[Step]:
        """Return the steps. The clock comes last, and does not move beyond `until`.

        Raises:
            UnlistedTask: `results` lacks the class of a due task.
        """
        heads = self._first_follow_up_of_each_aggregate()
        steps = [*map(self._apply, heads.values()), *self._runs(), *self._arrivals(heads)]
        choice_count = len(steps) + len(self._tasks)
        for index, task in enumerate(self._tasks):
            steps += (self._end(index, result) for result in _results_of(task, results))
        # No step makes another impossible, so the remaining choices can follow in every order.
        min_sequences = factorial(max(choice_count - 1, 0))
        steps = [step._replace(min_sequences=min_sequences) for step in steps]
        return [*steps, *self._waiting_messages(heads), *self._clock_moves(until)]

    def _known_commands(self) -> dict[str, object]:
        commands_by_pattern: dict[str, Sequence[Command]] = {
            "world.tasks[{}]": self._tasks,
            "world.commands[{}]": self._world.commands,
            "world.follow_ups[{}].command": [each.command for each in self._waiting],
        }
        return {
            pattern.format(index): command
            for pattern, commands in commands_by_pattern.items()
            for index, command in enumerate(commands)
        }

    def _first_follow_up_of_each_aggregate(self) -> dict[UUID, WaitingFollowUp]:
        heads: dict[UUID, WaitingFollowUp] = {}
        for each in self._waiting:
            if each.due_at <= self._world.now and not isinstance(each.command, Task):
                heads.setdefault(self._aggregate_of(each.command), each)
        return heads

    def _aggregate_of(self, command: Command) -> UUID:
        """Return the key of a command's wait list. One without an aggregate waits for no other."""
        return self._timeline.component.aggregate_uuid(command) or command.command_id

    def _apply(self, follow_up: WaitingFollowUp) -> Step:
        command = follow_up.command
        index = self._waiting.index(follow_up)
        comment = self._comment_writer.write(command)
        source = f"world.handle(world.follow_ups[{index}].command)  # {comment}"
        return Step(
            source, partial(self._world.handle, command), self._messages, _is_public(command)
        )

    def _runs(self) -> Iterator[Step]:
        for run in self._timeline.next_runs:
            if run.planned_at <= self._world.now:
                take = partial(self._world.run_schedule, run.schedule)
                yield Step(f"world.run_schedule({run.schedule!r})", take, self._messages)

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
            if head and head.due_at > self._began_at and self._follows_earlier_follow_up(head):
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
        source = f"world.{message.method}({self._writer.write_all(message.arguments)})"
        take = partial(getattr(self._world, message.method), *message.arguments)
        others = tuple(each for each in self._messages if each is not message)
        return Step(source, take, others, _is_public(message.command))

    def _end(self, index: int, result: TaskResult | GiveUp) -> Step:
        task = self._tasks[index]
        comment = type(task).__name__
        if result is GIVE_UP:
            source = f"world.give_up(world.tasks[{index}])  # {comment}"
            return Step(source, partial(self._world.give_up, task), self._messages)
        arguments = f"world.tasks[{index}], {self._writer.write(result)}"
        source = f"world.complete_task({arguments})  # {comment}"
        return Step(source, partial(self._world.complete_task, task, result), self._messages)

    def _clock_moves(self, until: datetime) -> Iterator[Step]:
        due_at = self._timeline.next_due_time(self._waiting)
        if due_at and due_at <= until:
            source = f"world.move_clock()  # by {due_at - self._world.now}"
            yield Step(source, self._world.move_clock, self._messages)


def _is_public(command: Command | None) -> bool:
    return command is not None and not isinstance(command, InternalCommand)


def _results_of(task: Task, results: TaskResults) -> list[TaskResult | GiveUp]:
    name = type(task).__name__
    if type(task) not in results:
        raise UnlistedTask(
            f"the task {name} is due, but `results` does not list it. Add `{name}: lambda task:"
            f" [...]` with its possible results, or `{name}: None` if it has no result."
        )
    list_results = results[type(task)]
    if list_results is None:
        return [None]
    returned = list_results(task) if callable(list_results) else None
    listed = list(returned) if isinstance(returned, Iterable) else []
    if not listed:
        raise TypeError(
            f"For {name}, `results` needs a function that returns a list of at least one result,"
            " as in `lambda task: [Pay(order_id=task.order_id), None, GIVE_UP]`."
        )
    return listed


def _ids_of(world: "World") -> dict[str, object]:
    known: dict[str, object] = {}
    for name in ("id", "other_id"):
        with suppress(LookupError):  # There is no fixture `kind`.
            known[f"world.{name}"] = getattr(world, name)
    return known
