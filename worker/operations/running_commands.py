"""Find the commands whose handlers are stuck. No table has such a command until it has ended."""

from collections.abc import Iterable
from uuid import UUID

from persistence.processes.reports import STATUS_OVERDUE_SECONDS, ProcessStatus
from persistence.waiting.reports.states import WaitState
from worker.operations.command_view import CommandView
from worker.runtime.units import format_duration


def list_running_commands(processes: Iterable[ProcessStatus]) -> dict[UUID, CommandView]:
    """Return the latest report on each command that these processes call slow or timed out."""
    commands = {}
    for process in sorted(processes, key=lambda process: process.seen_at):
        if command_id := process.hung_command or process.command:
            commands[command_id] = _describe(command_id, process)
    return commands


def _describe(command_id: UUID, process: ProcessStatus) -> CommandView:
    """Return the command that a process has reported."""
    is_reporting = not process.has_stopped and process.silent <= STATUS_OVERDUE_SECONDS
    is_running = is_reporting and process.hung_command is None
    if is_running:
        trouble = process.trouble
        duration = f" It has not returned for {format_duration(trouble.began)}." if trouble else ""
        explanation = f"Its handler is running in {process}.{duration}"
    elif process.hung_command:
        explanation = f"Its handler timed out in {process}. It will be attempted again."
    else:
        explanation = (
            f"Its handler was running in {process},"
            f" which has not responded for {format_duration(process.silent)}."
        )
    return CommandView(
        id=command_id,
        state=WaitState.RUNNING if is_running else "interrupted",
        summary=explanation,
        type=process.command_type,
        aggregate_type=process.aggregate_type,
        aggregate_id=process.aggregate_id,
    )
