"""Describes each type of task for operators, and checks a request to pause one."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime

from persistence.engine.database import Database
from persistence.processes.reports import (
    list_processes,
    recent_attempts,
)
from persistence.processes.task_reports import AttemptReport, read_last_successes
from persistence.waiting.reports.task_status import TaskTypeStatus, read_task_status
from worker.component import Component
from worker.definition.give_up import is_give_up_type
from worker.runtime.exceptions import InvalidInput


@dataclass(frozen=True)
class TaskTypeOverview:
    """One type of task, whether or not any waits. The field names are keys of the JSON API.

    Attributes:
        type: The public name, such as `task.Charge`.
        status: Its unfinished tasks.
        handler: The name of its handler class; None if this release has none.
        rate_limit: The limit of that class in words, if it applies to this type.
        attempts: Its attempts of the last minute.
        last_success: The time of its latest success, as far as the table of processes knows.
        can_pause: False for a give-up task.
    """

    type: str
    status: TaskTypeStatus
    handler: str | None
    rate_limit: str | None
    attempts: AttemptReport
    last_success: datetime | None
    can_pause: bool


def list_task_types(
    component: Component, database: Database, statuses: Sequence[TaskTypeStatus]
) -> list[TaskTypeOverview]:
    """Describe the types that this release runs, and those that have a status, sorted by name."""
    types = _pausable_types(component) | {status.type for status in statuses}
    if not types:
        return []
    component_name = component.settings.component_name
    processes = list_processes(database, component_name)
    last_successes = read_last_successes(database, component_name)
    status_by_type = {status.type: status for status in statuses}
    overviews = []
    for task_type in sorted(types):
        handler = component.handler_by_task_type.get(task_type)
        is_give_up = is_give_up_type(task_type)
        rate = handler.rate_limit if handler and not is_give_up else None
        overview = TaskTypeOverview(
            type=task_type,
            status=status_by_type.get(task_type, TaskTypeStatus(task_type)),
            handler=handler.__qualname__ if handler else None,
            rate_limit=str(rate) if rate else None,
            attempts=recent_attempts(processes, [task_type]),
            last_success=last_successes.get(task_type),
            can_pause=not is_give_up,
        )
        overviews.append(overview)
    return overviews


def require_pausable_type(component: Component, database: Database, task_type: str) -> None:
    """Raise `InvalidInput` unless this release runs a type, or it has stored tasks or a pause."""
    if is_give_up_type(task_type):
        raise InvalidInput(
            f"{task_type} calls a method under `@on_give_up`, which cannot be paused."
        )
    types = _pausable_types(component)
    if task_type in types:
        return
    statuses = read_task_status(database, component.settings.component_name)
    types |= {status.type for status in statuses if not is_give_up_type(status.type)}
    if task_type not in types:
        names = ", ".join(sorted(types)) or "none"
        raise InvalidInput(f"There is no type of task {task_type!r}. The types: {names}.")


def _pausable_types(component: Component) -> set[str]:
    return {name for name in component.handler_by_task_type if not is_give_up_type(name)}
