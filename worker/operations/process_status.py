"""Describe a consumer or relay process for the command line and the console."""

from typing import Any

from persistence.operations.processes import (
    PROCESS_STATE_ACTIVE,
    PROCESS_STATE_GONE,
    PROCESS_STATE_STOPPED,
    ProcessStatus,
)


def describe_process(process: ProcessStatus) -> dict[str, Any]:
    """Return a process as a dict for display, with its condition (`doing`) and its `seconds`."""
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
        "began_at": process.began_at,
        "doing": condition,
        "seconds": seconds,
    }


def _process_state_and_duration(process: ProcessStatus) -> tuple[str, float | None]:
    """Return the state or the trouble of a process, and its duration in seconds if known."""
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
