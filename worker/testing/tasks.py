"""Finds the task that a test names, runs it in the test's thread, and records its end."""

from collections.abc import Sequence
from contextlib import closing
from dataclasses import replace
from datetime import datetime
from functools import partial
from typing import Any
from unittest.mock import patch

from domain.follow_ups import FollowUp, follow_ups_from_result
from domain.messages import Command, Task
from domain.query_handler import QueryHandler
from persistence.engine.database import Database
from persistence.waiting.task_claims import ClaimedTask, TaskClaimer
from worker.amqp.wire import message_from_stored_command
from worker.component import Component
from worker.definition.task_handler import (
    TaskQueries,
    check_task_handler_settings,
    event_loop_of,
    shared_client_warnings,
)
from worker.processing import ownership
from worker.processing.follow_ups import FollowUpEncoder
from worker.tasks.attempt import (
    AttemptResult,
    FinishedAttempt,
    Succeeded,
    call_method,
    isolated_context,
)
from worker.tasks.recording import record_attempts
from worker.team import TeamSettings
from worker.testing.backends import open_reader, read_test_settings
from worker.testing.follow_ups import WaitingFollowUp
from worker.testing.summary import show_warnings

TaskResult = Command | FollowUp | Sequence[Command | FollowUp] | None

DEFAULT_GIVE_UP_REASON = "The test has given up the task."


def due_tasks(waiting: Sequence[WaitingFollowUp], now: datetime) -> list[Task]:
    """Return the tasks among waiting follow-ups that a task process would claim by now."""
    due_commands = (follow_up.command for follow_up in waiting if follow_up.due_at <= now)
    return [command for command in due_commands if isinstance(command, Task)]


def require_due_task(task: Task, waiting: Sequence[WaitingFollowUp], now: datetime) -> Task:
    """Return the stored task that has the id of `task`.

    Raises:
        TypeError: `task` is not an instance of `Task`.
        ValueError: The task does not wait, or is not due yet.
    """
    if not isinstance(task, Task):
        raise TypeError(f"Pass one of the entries of `tasks`, not {task!r}.")
    subject = f"The task {type(task).__name__}"
    for follow_up in waiting:
        stored = follow_up.command
        if not isinstance(stored, Task) or stored.command_id != task.command_id:
            continue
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


def call_task_handler(
    component: Component, task: Task, claimed: ClaimedTask, project_settings: TeamSettings | None
) -> list[FollowUp]:
    """Run a task with a new instance of its handler, and return its follow-ups.

    Raises:
        TypeError: `project_settings` is neither None nor an instance of `TeamSettings`.
        SettingsError: The handler needs settings of another class.
    """
    if project_settings is None:
        project_settings = read_test_settings().team
    if not isinstance(project_settings, TeamSettings):
        raise TypeError(
            "`settings` must be an instance of the project's subclass of `TeamSettings`, not"
            f" {type(project_settings).__name__}."
        )
    handler_class = component.handler_by_task[type(task)]
    show_warnings(shared_client_warnings(handler_class))
    check_task_handler_settings(handler_class, replace(component.settings, team=project_settings))
    with (
        open_reader(component.database) as reader,
        patch.object(reader, "now", component.database.now),
    ):
        owns = partial(ownership.owns, component)
        queries = TaskQueries(partial(create_query_handler, component, reader), reader, owns)
        context = isolated_context()
        handler = context.run(handler_class, project_settings, queries)
        message = message_from_stored_command(claimed.message)
        with closing(event_loop_of(handler)):
            return context.run(call_method, handler, task, message, component.settings)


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
