"""Functions that convert the status of a worker process to a dict for display."""

from typing import Any

from persistence.processes.conditions import PROCESS_CONDITION_NOT_REPORTING, describe_condition
from persistence.processes.releases import UNKNOWN_VERSION, has_unknown_version
from persistence.processes.reports import (
    PROCESS_STATE_ACTIVE,
    PROCESS_STATE_GONE,
    PROCESS_STATE_STOPPED,
    ProcessStatus,
)

_CONDITIONS_WITHOUT_REPORTS = (
    PROCESS_STATE_STOPPED,
    PROCESS_STATE_GONE,
    PROCESS_CONDITION_NOT_REPORTING,
)


def describe_process(process: ProcessStatus) -> dict[str, Any]:
    """Return a worker process's status as a dict for display, with its activity and duration."""
    condition, seconds = _process_state_and_duration(process)
    return {
        "id": process.id,
        "name": process.name,
        "role": process.role,
        "state": process.state,
        "held": process.held,
        "command": process.command,
        "host": process.host,
        "pid": process.pid,
        "release": process.release,
        "project_release": process.project_release,
        "release_label": describe_release(process),
        "began_at": process.began_at,
        "doing": condition,
        "seconds": seconds,
        "activity": "timed out" if process.hung_command else describe_condition(condition),
        "busy": round(process.busy, 2),
        "is_reporting": condition not in _CONDITIONS_WITHOUT_REPORTS,
        "command_type": process.command_type,
    }


def describe_release(process: ProcessStatus) -> str:
    """Return the project's name and version or, without a project, those of ddd-component."""
    name = process.project_release or f"ddd-component {process.release}"
    if has_unknown_version(name):
        return f"{name.removesuffix(UNKNOWN_VERSION)}(version unknown)"
    return name


def _process_state_and_duration(process: ProcessStatus) -> tuple[str, float | None]:
    """Return a worker process's current problem or else its state, and for how many seconds."""
    if process.state in (PROCESS_STATE_STOPPED, PROCESS_STATE_GONE):
        return process.state, process.silent
    trouble = process.trouble
    if trouble:
        return trouble.what, trouble.began
    if process.is_active:
        for span in process.spans:
            if span.what == PROCESS_STATE_ACTIVE and span.ended is None:
                return process.state, span.began + process.silent
    return process.state, None
