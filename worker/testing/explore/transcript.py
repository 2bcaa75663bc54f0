"""Writes the steps of a sequence as calls of `world`, which can be pasted into the test."""

from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime, timedelta
from typing import NamedTuple

from domain.messages import Command, Task
from worker.testing.explore.source import SourceWriter
from worker.testing.follow_ups import WaitingFollowUp
from worker.testing.tasks import due_tasks


class Snapshot(NamedTuple):
    """The attributes of `world` before a step."""

    now: datetime
    follow_ups: Sequence[WaitingFollowUp]
    commands: Sequence[Command]
    completed_tasks: Sequence[Task]

    @property
    def tasks(self) -> list[Task]:
        return due_tasks(self.follow_ups, self.now)

    @property
    def commands_by_expression(self) -> dict[str, object]:
        commands_by_pattern: dict[str, Sequence[Command]] = {
            "world.tasks[{}]": self.tasks,
            "world.commands[{}]": self.commands,
            "world.follow_ups[{}].command": [each.command for each in self.follow_ups],
            "world.completed_tasks[{}]": self.completed_tasks,
        }
        return {
            pattern.format(index): command
            for pattern, commands in commands_by_pattern.items()
            for index, command in enumerate(commands)
        }


class Transcript:
    """Writes one line for each step. Call it in their order, as a line can rely on earlier ones.

    Args:
        ids: The example ids of the scenario, each by the expression that gives it.
    """

    def __init__(self, ids: Mapping[str, object]) -> None:
        self._ids = ids
        self._variables: dict[str, object] = {}
        self._earlier_microseconds: set[int] = set()

    def call(self, state: Snapshot, method: str, arguments: Iterable[object]) -> str:
        return f"world.{method}({self._writer(state).write_all(arguments)})"

    def apply(self, state: Snapshot, follow_up: WaitingFollowUp) -> str:
        index = state.follow_ups.index(follow_up)
        comment = SourceWriter(state.now, self._ids).write(follow_up.command)
        return f"world.handle(world.follow_ups[{index}].command)  # {comment}"

    def complete_task(self, state: Snapshot, index: int, result: object) -> str:
        arguments = f"world.tasks[{index}], {self._writer(state).write(result)}"
        return f"world.complete_task({arguments})  # {type(state.tasks[index]).__name__}"

    def give_up(self, state: Snapshot, index: int, causes: Iterable[object]) -> str:
        task = state.tasks[index]
        argument = f"world.tasks[{index}]"
        # No list of `world` keeps this task, so it needs a variable if an answer has its id.
        name = f"given_up_{len(self._variables) + 1}"
        if name in SourceWriter(state.now, {**self._ids, name: task}).write_all(causes):
            self._variables[name] = task
            argument = f"{name} := {argument}"
        return f"world.give_up({argument})  # {type(task).__name__}"

    def run_schedule(self, name: str) -> str:
        return f"world.run_schedule({name!r})"

    def move_clock(self, state: Snapshot, to: datetime) -> str:
        self._earlier_microseconds.add(state.now.microsecond)
        return f"world.move_clock()  # by {to - state.now}"

    def stop_clock(self, state: Snapshot, by: timedelta) -> str:
        self._earlier_microseconds.add(state.now.microsecond)
        return f"world.move_clock(by={self._writer(state).write(by)})"

    def _writer(self, state: Snapshot) -> SourceWriter:
        known = {**self._ids, **state.commands_by_expression, **self._variables}
        # A time without microseconds is more likely a literal of the test than one of the clock.
        return SourceWriter(state.now, known, self._earlier_microseconds - {0})
