"""The handlers that pause, resume and retry one type of task."""

from dataclasses import replace

from starlette.responses import Response

from worker.console.errors import invalid_field_error
from worker.console.request import ConsoleRequest

_TABLE_OF_TASKS = "/waiting#tasks"


def pause_task_type(request: ConsoleRequest) -> Response:
    """Stop the claims of the type in the field `type`.

    The key `changed` of the answer is false if the type was already paused.
    """
    has_changed = request.audited_actions().pause(_task_type(request))
    return request.redirect_or_json(_TABLE_OF_TASKS, changed=has_changed)


def resume_task_type(request: ConsoleRequest) -> Response:
    """Allow the claims of the type in the field `type` again.

    The key `changed` of the answer is false if the type was not paused.
    """
    has_changed = request.audited_actions().resume(_task_type(request))
    return request.redirect_or_json(_TABLE_OF_TASKS, changed=has_changed)


def retry_failed_tasks(request: ConsoleRequest) -> Response:
    """Make the failed tasks of one type due now. Their number moves, so none is confirmed.

    Unlike the other buttons of the page, this takes all that have failed by now, and not only
    those that were shown.
    """
    task_type = _task_type(request)
    failed = replace(request.app_state.waiting_commands, type=task_type, only_failed=True)
    ids = list(failed.tasks_that_may_have_run(failed.ids()))
    unchanged_ids = request.audited_actions().reschedule(ids, failed=True, type=task_type)
    return request.redirect_or_json(_TABLE_OF_TASKS, hurried=len(ids) - len(unchanged_ids))


def _task_type(request: ConsoleRequest) -> str:
    task_type = request.field("type")
    if not task_type:
        raise invalid_field_error("type", "Name a type of task.")
    return task_type
