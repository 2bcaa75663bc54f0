"""Finds the task that a test names, makes an attempt of it, and records its end."""

import asyncio
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from datetime import datetime
from functools import partial
from typing import Any
from unittest.mock import patch

from domain.exceptions import DomainError
from domain.follow_ups import FollowUp, follow_ups_from_result
from domain.messages import Command, Task
from domain.query_handler import QueryHandler
from persistence.engine.database import Database
from persistence.waiting.tasks.claims import ClaimedTask, TaskClaimer
from worker.amqp.wire import message_from_stored_command
from worker.component import Component
from worker.definition.async_task_handler import AsyncTaskHandler
from worker.definition.retry_later import RetryLater
from worker.definition.task_handler import TaskQueries, check_task_handler_settings
from worker.processing import ownership
from worker.processing.follow_ups import FollowUpEncoder
from worker.settings import TeamSettings
from worker.tasks.attempt import (
    AttemptResult,
    FinishedAttempt,
    Succeeded,
    await_method,
    call_method,
    isolate_decimals,
    isolated_context,
)
from worker.tasks.recording import record_attempts
from worker.tasks.timeouts import await_in_time
from worker.testing.backends import open_reader, read_test_settings
from worker.testing.follow_ups import BlockedTask, WaitingFollowUp
from worker.testing.lifespans import is_about_another_loop, loop_of_tests, within_lifespan

TaskResult = Command | FollowUp | Sequence[Command | FollowUp] | None
Ending = list[FollowUp] | RetryLater | DomainError  # of an attempt that has not failed

DEFAULT_GIVE_UP_REASON = "The test has given up the task."
_ADVICE_ON_LOOPS = (
    "`run_task` and `give_up` use an event loop of their own. To use the connections of async"
    " fixtures, write `await world.run_task_async(task)`."
)


def due_tasks(waiting: Sequence[WaitingFollowUp], now: datetime) -> list[Task]:
    """Return the tasks among waiting follow-ups that a task process would claim by now."""
    unblocked = (follow_up for follow_up in waiting if not isinstance(follow_up, BlockedTask))
    due_commands = (follow_up.command for follow_up in unblocked if follow_up.due_at <= now)
    return [command for command in due_commands if isinstance(command, Task)]


def require_due_task(task: Task, waiting: Sequence[WaitingFollowUp], now: datetime) -> Task:
    """Return the stored task that has the id of `task`.

    Raises:
        TypeError: `task` is not an instance of `Task`.
        ValueError: The task does not wait, is blocked, or is not due yet.
    """
    if not isinstance(task, Task):
        raise TypeError(f"Pass one of the entries of `tasks`, not {task!r}.")
    subject = f"The task {type(task).__name__}"
    for follow_up in waiting:
        stored = follow_up.command
        if not isinstance(stored, Task) or stored.command_id != task.command_id:
            continue
        if isinstance(follow_up, BlockedTask):
            raise ValueError(  # noqa: TRY004 - the task's state is wrong, not its type
                f"{subject} waits for an earlier task with its ordering key. End that one first."
            )
        if follow_up.due_at > now:
            delay = follow_up.due_at - now
            raise ValueError(f"{subject} is due only in {delay}. Call `advance` first.")
        return stored
    raise ValueError(
        f"{subject} with the id {task.command_id} does not wait: it has ended, or no command has"
        " caused it. Pass one of the entries of `tasks`."
    )


def follow_ups_of_given_result(task: Task, result: TaskResult) -> list[FollowUp]:
    """Convert a result that a test gives for a task, with the check of a real method's result."""
    return follow_ups_from_result(result, source=f"The method for {type(task).__name__}")


@dataclass(frozen=True)
class Attempt:
    """One attempt of a claimed task, which a new instance of its handler makes.

    Attributes:
        component: The component under test.
        task: The task.
        claimed: Its claim.
        settings: The handler's settings. None stands for those of the environment.
        now: The clock of the test.
    """

    component: Component
    task: Task
    claimed: ClaimedTask
    settings: TeamSettings | None
    now: Callable[[], datetime]

    @property
    def is_async(self) -> bool:
        return issubclass(self._handler_class, AsyncTaskHandler)

    @property
    def _handler_class(self) -> Any:
        return self.component.handler_by_task[type(self.task)]

    def run(self) -> Ending:
        """Make the attempt in this thread or, for an `AsyncTaskHandler`, on the shared loop.

        Raises:
            TypeError: `settings` is neither None nor an instance of `TeamSettings`.
            SettingsError: The handler needs settings of another class.
        """
        with self._constructor_arguments() as arguments:
            if self.is_async:
                ending = loop_of_tests().submit(self._await_handler(*arguments)).result()
                if isinstance(ending, Exception) and is_about_another_loop(ending):
                    ending.add_note(_ADVICE_ON_LOOPS)
            else:
                ending = self._call_handler(*arguments)
        return _raise_if_failure(ending)

    async def run_async(self) -> Ending:
        """Make the attempt on the running loop or, for a `TaskHandler`, in another thread."""
        if not self.is_async:
            return await asyncio.to_thread(self.run)
        with self._constructor_arguments() as arguments:
            # An asyncio task has a context of its own.
            ending = await asyncio.create_task(self._await_handler(*arguments))
        return _raise_if_failure(ending)

    @contextmanager
    def _constructor_arguments(self) -> Iterator[tuple[TeamSettings, TaskQueries]]:
        component = self.component
        settings = read_test_settings().team if self.settings is None else self.settings
        if not isinstance(settings, TeamSettings):
            raise TypeError(
                "`settings` must be an instance of the project's subclass of `TeamSettings`, not"
                f" {type(settings).__name__}."
            )
        check_task_handler_settings(self._handler_class, replace(component.settings, team=settings))
        with open_reader(component.database) as reader, patch.object(reader, "now", self.now):
            create = partial(create_query_handler, component, reader)
            yield settings, TaskQueries(create, reader, partial(ownership.owns, component))

    def _call_handler(self, settings: TeamSettings, queries: TaskQueries) -> Ending:
        message = message_from_stored_command(self.claimed.message)
        context = isolated_context()
        try:
            handler = context.run(self._handler_class, settings, queries)
            return context.run(call_method, handler, self.task, message, self.component.settings)
        except (RetryLater, DomainError) as refusal:
            return refusal

    async def _await_handler(
        self, settings: TeamSettings, queries: TaskQueries
    ) -> Ending | BaseException:
        """Return even an exception, because asyncio cannot pass on every one."""
        message = message_from_stored_command(self.claimed.message)
        seconds = self._handler_class.timeout.total_seconds()
        isolate_decimals()
        try:
            async with within_lifespan(self._handler_class, settings):
                handler = self._handler_class(settings, queries)
                call = await_method(handler, self.task, message, self.component.settings)
                return await await_in_time(call, seconds)
        except BaseException as error:  # The caller raises it.
            return error


def _raise_if_failure(ending: Ending | BaseException) -> Ending:
    if isinstance(ending, BaseException) and not isinstance(ending, RetryLater | DomainError):
        raise ending
    return ending


def create_query_handler(
    component: Component, reader: Database, name: str | type[Any]
) -> QueryHandler[Any]:
    """Do what `Component.queries` does, without comparing the columns with the migrations."""
    return QueryHandler(component.aggregate_with_name_or_view(name).views(reader))


def claim_task(component: Component, task: Task) -> ClaimedTask:
    """Begin an attempt. The task stays due until a result is recorded."""
    claimer = TaskClaimer(component.database, component.settings.component_name)
    return claimer.claim_by_id(task.command_id)


def encode_success(
    component: Component, task: Task, claimed: ClaimedTask, follow_ups: Sequence[FollowUp]
) -> Succeeded:
    """Encode the result of an attempt. Raises `InvalidFollowUp` if it cannot be read back."""
    message = message_from_stored_command(claimed.message)
    now = component.database.now()
    return Succeeded(FollowUpEncoder(component).encode(follow_ups, task, message, now))


def record_result(component: Component, claimed: ClaimedTask, result: AttemptResult) -> None:
    """Record an attempt as a task process does."""
    record_attempts(component, [FinishedAttempt(claimed, result)])
