"""The clock of a test, and the commands, tasks and schedules that wait for it."""

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, nullcontext
from datetime import UTC, datetime, timedelta
from functools import cached_property
from threading import RLock
from unittest.mock import patch
from uuid import UUID

from domain.exceptions import DomainError
from domain.follow_ups import FollowUp
from domain.messages import RunSchedule, Task
from persistence.engine.marks import EARLIEST_TIME
from persistence.incoming.taking import IncomingReader
from persistence.waiting.due_commands import DueCommands
from persistence.waiting.kinds import TaskWait
from persistence.waiting.reports.reader import read_all_waiting
from persistence.waiting.tasks.claims import ClaimedTask
from worker.amqp.wire import to_storable_text
from worker.component import Component
from worker.definition.give_up import is_give_up_type
from worker.definition.retry_later import RetryLater
from worker.operations.decoding import decode_stored_command
from worker.processing.decoding import CommandDecoder, DecodedMessage, undecoded_row
from worker.processing.follow_ups import FIRST_ATTEMPT
from worker.processing.incoming import message_from_row, open_reader, with_row
from worker.processing.processor import Processor
from worker.processing.scheduler import Scheduler
from worker.settings import TeamSettings, read_settings
from worker.tasks.attempt import Deferred, FailedForGood, failure_from_rejection
from worker.tasks.giving_up import give_up_task_id
from worker.testing.follow_ups import BlockedTask, EndlessFollowUpGuard, WaitingFollowUp, time_after
from worker.testing.foreign_events import ForeignEventSource
from worker.testing.restoring import restoring
from worker.testing.schedules import ScheduleRunTracker, schedule_named
from worker.testing.tasks import (
    Attempt,
    Ending,
    TaskResult,
    claim_task,
    due_tasks,
    encode_success,
    follow_ups_of_given_result,
    record_result,
    require_due_task,
)

ApplyCommand = Callable[[DecodedMessage], None]
ApplyRun = Callable[[RunSchedule], None]


class Timeline:
    """Runs a component's waiting commands by the clock of a test, for `World` and `Wire`.

    Args:
        create_component: Called at the first need, so that a test can first set its variables.

    Attributes:
        now: The time of the test. Only `advance` and `move_clock` change it.
        older: The follow-ups that were waiting when `move_clock` was last called.
        completed_tasks: The tasks that have succeeded, in order.
    """

    def __init__(self, create_component: Callable[[], Component]) -> None:
        self.now = datetime.now(UTC)
        self.older: tuple[WaitingFollowUp, ...] = ()
        self.completed_tasks: list[Task] = []
        self._create_component = create_component
        self._schedule_runs = ScheduleRunTracker()
        self._lock = RLock()  # A web server under test may send from several threads.

    @cached_property
    def component(self) -> Component:
        return self._create_component()

    def create_processor(self) -> Processor:
        return Processor(self.component)

    @cached_property
    def decoder(self) -> CommandDecoder:
        return CommandDecoder(self.component.codec, self.component.settings.max_message_bytes)

    @cached_property
    def event_source(self) -> ForeignEventSource:
        return ForeignEventSource(self.component)

    @cached_property
    def project_name(self) -> str:
        """The name that the component has outside of tests."""
        return read_settings().component_name

    @property
    def waiting(self) -> list[WaitingFollowUp]:
        """The follow-ups by due time. Commands come before the tasks with the same time."""
        follow_ups = []
        for row, message in read_all_waiting(self.component.database):
            item = decode_stored_command(self.component, message)
            cause_id = item.message.cause_id
            if cause_id is None or item.command is None:
                continue
            # One that only waits behind others of its aggregate is due already.
            due_at = row.wait.due_at or self.now
            is_blocked = isinstance(row.wait, TaskWait) and row.wait.is_blocked
            kind = BlockedTask if is_blocked else WaitingFollowUp
            follow_ups.append(kind(item.command, due_at, cause_id))
        return sorted(follow_ups, key=lambda each: (each.due_at, isinstance(each.command, Task)))

    @property
    def tasks(self) -> list[Task]:
        """The tasks that are due, oldest first."""
        return due_tasks(self.waiting, self.now)

    @property
    def next_runs(self) -> list[RunSchedule]:
        """The next run of each started schedule."""
        return self._schedule_runs.next_runs

    @property
    def has_commands_of_senders(self) -> bool:
        """Whether a command waits that is no follow-up: one with a date, or an incoming one."""
        if len(read_all_waiting(self.component.database)) > len(self.waiting):
            return True
        return any(reader.last_id() is not None for reader in self._incoming_readers())

    def next_due_time(self, waiting: Iterable[WaitingFollowUp]) -> datetime | None:
        """Return the first time after `now` at which a follow-up or a started schedule is due."""
        times = [each.due_at for each in waiting] + [run.planned_at for run in self.next_runs]
        return min((each for each in times if each > self.now), default=None)

    def move_clock(self, by: timedelta | None = None) -> None:
        """Move the clock, by default to the next due time, and apply nothing."""
        waiting = self.waiting
        end = self.next_due_time(waiting) if by is None else time_after(self.now, by, "move_clock")
        if end is None:
            raise LookupError("No follow-up, task or started schedule is due at a later time.")
        self.now = end
        self.older = tuple(waiting)

    @contextmanager
    def restoring(self) -> Iterator[None]:
        """Restore the clock, completed tasks, schedules and last foreign event after a block."""
        with (
            restoring(self, "now", "older", "completed_tasks"),
            self._schedule_runs.restoring(),
            self.event_source.restoring(),
        ):
            yield

    @contextmanager
    def running(self) -> Iterator[None]:
        """Replace the database's clock by `now` for the duration of a block."""
        with self._lock, patch.object(self.component.database, "now", lambda: self.now):
            yield

    def find_waiting(self, command_id: UUID) -> DecodedMessage | None:
        """Return the command with this id, if it waits for its first attempt."""
        with self.component.open_batch() as batch:
            stored = batch.waiting.find(command_id, FIRST_ATTEMPT.number, lock=False)
        return self.decoder.finish_decoding(undecoded_row(*stored)) if stored else None

    def advance(self, by: timedelta, apply_command: ApplyCommand, apply_run: ApplyRun) -> None:
        """Move the clock, and stop at each due command and each run of a started schedule.

        Incoming commands come first, and a command before a run with the same time. Tasks keep
        waiting.
        """
        end = time_after(self.now, by, "advance")
        database = self.component.database
        name = self.component.settings.component_name
        scheduler = Scheduler(database, name, lambda: True)
        due_commands = DueCommands(database, name)
        guard = EndlessFollowUpGuard()
        with self.running():
            self.apply_incoming(apply_command)
            while True:
                due_at = due_commands.next_due_at(EARLIEST_TIME, end)
                run = self._schedule_runs.next_due_run(end)
                if due_at and due_at <= (run.planned_at if run else end):
                    self.now = max(self.now, due_at)
                    self._apply_due_command(scheduler, guard, apply_command)
                elif run:
                    self.now = max(self.now, run.planned_at)
                    guard.count(f"the schedule {run.schedule!r}", run.command_id, None, self.now)
                    apply_run(run)
                    self._schedule_runs.finish(run, self.now)
                else:
                    break
            self.now = end

    def apply_incoming(self, apply_command: ApplyCommand) -> None:
        """Apply the commands that were sent with a connection, and committed."""
        settings = self.component.settings
        max_bytes = settings.max_message_bytes
        for reader in self._incoming_readers():
            last_id = reader.last_id()
            while last_id is not None and (rows := reader.take(1, last_id)):
                (row,) = rows
                item = self.decoder.decode(message_from_row(row, settings.correlation_headers))
                apply_command(with_row(item, row, max_bytes))

    def complete_task(self, task: Task, result: TaskResult) -> None:
        """Replace a due task by a given result. It keeps waiting if that is invalid."""
        task = require_due_task(task, self.waiting, self.now)
        follow_ups = follow_ups_of_given_result(task, result)
        with self.running():
            claimed = claim_task(self.component, task)
            self._record_success(task, claimed, follow_ups)

    def run_task(self, task: Task, settings: TeamSettings | None) -> None:
        """Make one attempt of a due task, and raise its exception, except for `RetryLater`."""
        attempt = self._begin_attempt(task, settings)
        # A coroutine runs in another thread, where a client of the scenario needs the lock.
        with nullcontext() if attempt.is_async else self.running():
            ending = attempt.run()
        if give_up_task := self._end_attempt(attempt, ending):
            self.run_task(give_up_task, settings)
        if isinstance(ending, DomainError):
            raise ending

    async def run_task_async(self, task: Task, settings: TeamSettings | None) -> None:
        """Make one attempt of a due task on the running event loop."""
        attempt = self._begin_attempt(task, settings)
        ending = await attempt.run_async()
        if give_up_task := self._end_attempt(attempt, ending):
            await self.run_task_async(give_up_task, settings)
        if isinstance(ending, DomainError):
            raise ending

    def give_up(self, task: Task, reason: str, settings: TeamSettings | None) -> None:
        """Turn a due task into a dead letter, and call its method under `@on_give_up`."""
        task = require_due_task(task, self.waiting, self.now)
        failure = FailedForGood("failed", to_storable_text(reason))
        with self.running():
            record_result(self.component, claim_task(self.component, task), failure)
        if give_up_task := self._find_give_up_task(task):
            self.run_task(give_up_task, settings)

    def run_schedule(self, name: str, at: datetime | None, apply_run: ApplyRun) -> None:
        """Apply the run of a schedule for a planned time. It stays open if `apply_run` raises."""
        schedule = schedule_named(self.component.definition.schedules, name)
        run = self._schedule_runs.requested_run(schedule, at, self.now)
        with self.running():
            apply_run(run)
        self._schedule_runs.finish(run, self.now)

    def start_schedule(self, name: str) -> None:
        """Let `advance` run a schedule at each of its planned times from now on."""
        schedule = schedule_named(self.component.definition.schedules, name)
        self._schedule_runs.start(schedule, self.now)

    def _incoming_readers(self) -> Iterator[IncomingReader]:
        settings = self.component.settings
        for name in dict.fromkeys([self.project_name, settings.component_name]):
            yield open_reader(self.component.database, name, settings.max_message_bytes)

    def _begin_attempt(self, task: Task, settings: TeamSettings | None) -> Attempt:
        task = require_due_task(task, self.waiting, self.now)
        with self.running():
            claimed = claim_task(self.component, task)
        return Attempt(self.component, task, claimed, settings, lambda: self.now)

    def _end_attempt(self, attempt: Attempt, ending: Ending) -> Task | None:
        """Record an attempt. Return the give-up task, if that has been stored with it."""
        task, claimed = attempt.task, attempt.claimed
        with self.running():
            if isinstance(ending, RetryLater):  # It may have been the last attempt.
                record_result(self.component, claimed, Deferred(ending.after))
            elif isinstance(ending, DomainError):
                record_result(self.component, claimed, failure_from_rejection(ending))
            else:
                self._record_success(task, claimed, ending)
                return None
            return self._find_give_up_task(task)

    def _record_success(self, task: Task, claimed: ClaimedTask, follow_ups: list[FollowUp]) -> None:
        success = encode_success(self.component, task, claimed, follow_ups)
        record_result(self.component, claimed, success)
        if not is_give_up_type(claimed.type):
            self.completed_tasks.append(task)

    def _find_give_up_task(self, task: Task) -> Task | None:
        stored = self.find_waiting(give_up_task_id(task.command_id))
        return stored.command if stored and isinstance(stored.command, Task) else None

    def _apply_due_command(
        self, scheduler: Scheduler, guard: EndlessFollowUpGuard, apply_command: ApplyCommand
    ) -> None:
        batch = scheduler.take_due(limit=1)
        if not batch:  # The scheduler has only put rows into their wait list.
            guard.count("a waiting command", None, None, self.now)
            return
        (item,) = batch
        message = item.message
        guard.count(message.type or "", item.command_id, message.cause_id, self.now)
        apply_command(self.decoder.finish_decoding(item))
