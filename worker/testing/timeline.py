"""The clock of a scenario, and the commands, tasks and schedules that wait for it."""

from bisect import insort
from collections.abc import Callable, Sequence
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from functools import cached_property

from domain.follow_ups import FollowUp
from domain.messages import Command, RunSchedule, Task
from persistence.stored_messages import StoredCommand
from worker.amqp.wire import message_from_stored_command
from worker.component import Component
from worker.composition import build_message_codec, import_definition
from worker.definition.aggregate import Aggregate
from worker.processing.follow_ups import FollowUpEncoder
from worker.testing.backends import read_test_settings
from worker.testing.follow_ups import EndlessFollowUpGuard, WaitingFollowUp, time_after_advance
from worker.testing.schedules import ScheduleRunTracker

_MESSAGE_WITHOUT_HEADERS = message_from_stored_command(StoredCommand(b"", {}))


class ScenarioTimeline:
    """Holds the clock of a scenario, and the follow-ups that wait for it.

    Attributes:
        now: The time of the scenario. Only `advance` changes it.
        schedule_runs: The runs of schedules that have happened, and those that come next.
    """

    def __init__(self, kind: Aggregate) -> None:
        self._kind = kind
        self.now = datetime.now(UTC)
        self.schedule_runs = ScheduleRunTracker()
        # Both lists are ordered by due time, and then by creation.
        self._commands: list[WaitingFollowUp] = []
        self._tasks: list[WaitingFollowUp] = []

    @property
    def waiting(self) -> list[WaitingFollowUp]:
        """The follow-ups by due time. Commands come before the tasks with the same time."""
        return sorted([*self._commands, *self._tasks], key=lambda each: each.due_at)

    @cached_property
    def component(self) -> Component:
        """The project's parts, in which the entry under test replaces its namesake."""
        project = import_definition()
        own_commands = self._kind.handler.commands()
        other_kinds = [
            other
            for other in project.aggregates
            if other.name != self._kind.name and own_commands.isdisjoint(other.handler.commands())
        ]
        definition = replace(project, aggregates=(self._kind, *other_kinds))
        return Component(read_test_settings(), definition, build_message_codec(definition))

    def encode(self, follow_ups: Sequence[FollowUp], cause: Command) -> list[WaitingFollowUp]:
        """Encode the follow-ups of a command and read them back, as a consumer does.

        Raises:
            InvalidFollowUp: There are too many, or one cannot be encoded and read back.
        """
        if not follow_ups:
            return []
        encoder = FollowUpEncoder(self.component)
        encoded = encoder.encode(follow_ups, cause, _MESSAGE_WITHOUT_HEADERS, self.now)
        return [WaitingFollowUp(each.command, each.due_at, cause.command_id) for each in encoded]

    def add(self, follow_ups: Sequence[WaitingFollowUp]) -> None:
        """Let the follow-ups of a committed command wait for their time."""
        for follow_up in follow_ups:
            waiting = self._tasks if isinstance(follow_up.command, Task) else self._commands
            insort(waiting, follow_up, key=lambda each: each.due_at)

    def end_task(self, task: Task, follow_ups: Sequence[FollowUp]) -> None:
        """Replace a waiting task by its follow-ups. It keeps waiting if one of them is invalid."""
        encoded = self.encode(follow_ups, task)
        self._tasks = [each for each in self._tasks if each.command is not task]
        self.add(encoded)

    def end_run(self, run: RunSchedule, follow_ups: Sequence[FollowUp]) -> None:
        """Let the follow-ups of a schedule's run wait. The run stays open if one is invalid."""
        self.add(self.encode(follow_ups, run))
        self.schedule_runs.finish(run)

    def advance(
        self,
        by: timedelta,
        apply_command: Callable[[Command], None],
        apply_run: Callable[[RunSchedule], None],
    ) -> None:
        """Move the clock, and stop at each due command and each run of a started schedule.

        A command comes before a run with the same time. Tasks keep waiting.
        """
        end = time_after_advance(self.now, by)
        guard = EndlessFollowUpGuard()
        while True:
            run = self.schedule_runs.next_due_run(end)
            if self._commands and self._commands[0].due_at <= (run.planned_at if run else end):
                self._apply_first_command(apply_command, guard)
            elif run:
                self.now = run.planned_at
                guard.count(f"the schedule {run.schedule!r}", run.command_id, None, self.now)
                apply_run(run)
            else:
                break
        self.now = end

    def _apply_first_command(
        self, apply: Callable[[Command], None], guard: EndlessFollowUpGuard
    ) -> None:
        follow_up = self._commands[0]
        command = follow_up.command
        self.now = follow_up.due_at
        guard.count(type(command).__name__, command.command_id, follow_up.cause_id, self.now)
        apply(command)
        # It is still the first: its own follow-ups are not due before it.
        del self._commands[0]
