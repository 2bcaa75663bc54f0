"""The handlers that pause and resume one type of task."""

from starlette.responses import Response

from worker.console.request import ConsoleRequest


def pause_task_type(request: ConsoleRequest) -> Response:
    """Stop the claims of the type in the field `type`.

    The key `changed` of the answer is false if the type was already paused.
    """
    task_type = request.require_field("type", "Name a type of task.")
    has_changed = request.audited_actions().pause(task_type)
    report = f"Paused {task_type}." if has_changed else f"{task_type} was already paused."
    return request.redirect_or_json("/waiting", report, changed=has_changed)


def resume_task_type(request: ConsoleRequest) -> Response:
    """Allow the claims of the type in the field `type` again.

    The key `changed` of the answer is false if the type was not paused.
    """
    task_type = request.require_field("type", "Name a type of task.")
    has_changed = request.audited_actions().resume(task_type)
    report = f"Resumed {task_type}." if has_changed else f"{task_type} was not paused."
    return request.redirect_or_json("/waiting", report, changed=has_changed)
