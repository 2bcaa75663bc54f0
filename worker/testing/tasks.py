"""Finds the task that a test names, and calls its handler in the test's thread."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime

from domain.follow_ups import FollowUp, follow_ups_from_result
from domain.messages import Command, Task
from worker.component import Component
from worker.definition.task_checks import check_task_handler_settings
from worker.definition.task_handler import QueryHandlerFactory
from worker.tasks.attempt import isolated_context
from worker.team import TeamSettings
from worker.testing.backends import read_test_settings
from worker.testing.follow_ups import WaitingFollowUp

TaskResult = Command | FollowUp | Sequence[Command | FollowUp] | None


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
    component: Component,
    task: Task,
    project_settings: TeamSettings | None,
    queries: QueryHandlerFactory,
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
    check_task_handler_settings(handler_class, replace(component.settings, team=project_settings))
    context = isolated_context()
    handler = context.run(handler_class, project_settings, queries)
    return context.run(handler.handle, task)
