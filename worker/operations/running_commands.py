"""Find the commands whose handlers are stuck. No table has such a command until it has ended."""

from typing import Any
from uuid import UUID

from persistence.aggregates.reference import AggregateReference
from persistence.engine.database import Database
from persistence.processes.reports import STATUS_OVERDUE_SECONDS, ProcessStatus, list_processes
from persistence.processes.states import ProcessState
from worker.runtime.units import format_duration


class RunningCommands:
    """The commands that the processes of the last hour have reported as slow or as timed out."""

    def __init__(self, database: Database, component_name: str) -> None:
        processes = list_processes(database, component_name)
        self.processes = sorted(processes, key=lambda process: process.seen_at)

    def find(self, command_id: UUID) -> dict[str, Any] | None:
        """Return the latest report on a command for display, or None if there is none."""
        for process in reversed(self.processes):
            if _reported_command_id(process) == command_id:
                return describe_running_command(process)
        return None

    def of_aggregate(self, aggregate: AggregateReference) -> list[dict[str, Any]]:
        """Return the latest report on each command of an aggregate."""
        latest_by_id = {
            _reported_command_id(process): process
            for process in self.processes
            if process.aggregate_type == aggregate.type
            and process.aggregate_id == str(aggregate.id)
        }
        latest_by_id.pop(None, None)
        return [describe_running_command(process) for process in latest_by_id.values()]

    def has_live_process(self, role: str) -> bool:
        """Return whether a process with this role is running."""
        return any(
            process.role == role and process.state not in (ProcessState.GONE, ProcessState.STOPPED)
            for process in self.processes
        )


def describe_running_command(process: ProcessStatus) -> dict[str, Any]:
    """Return the command that a process has reported, as a dict for display."""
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
    return {
        "id": _reported_command_id(process),
        "type": process.command_type,
        "aggregate_type": process.aggregate_type,
        "aggregate_id": process.aggregate_id,
        "is_running": is_running,
        "explanation": explanation,
    }


def _reported_command_id(process: ProcessStatus) -> UUID | None:
    return process.hung_command or process.command
