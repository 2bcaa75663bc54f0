"""Find the commands whose handlers are stuck. No table has such a command until it has ended."""

from uuid import UUID

from persistence.aggregates.reference import AggregateReference
from persistence.engine.database import Database
from persistence.processes.reports import STATUS_OVERDUE_SECONDS, ProcessStatus, list_processes
from persistence.processes.states import ProcessState
from persistence.waiting.states import WaitState
from worker.operations.command_view import CommandView
from worker.operations.report_items import subject_of
from worker.runtime.units import format_duration


class RunningCommands:
    """The commands that the processes of the last hour have reported as slow or as timed out."""

    def __init__(self, database: Database, component_name: str) -> None:
        processes = list_processes(database, component_name)
        self.processes = sorted(processes, key=lambda process: process.seen_at)

    def find(self, command_id: UUID) -> CommandView | None:
        """Return the latest report on a command, or None if there is none."""
        for process in reversed(self.processes):
            if _reported_command_id(process) == command_id:
                return _describe(command_id, process)
        return None

    def of_aggregate(self, aggregate: AggregateReference) -> list[CommandView]:
        """Return the latest report on each command of an aggregate."""
        latest_by_id = {
            _reported_command_id(process): process
            for process in self.processes
            if process.aggregate_type == aggregate.type
            and process.aggregate_id == str(aggregate.id)
        }
        return [_describe(id_, process) for id_, process in latest_by_id.items() if id_]

    def has_live_process(self, role: str) -> bool:
        """Return whether a process with this role is running."""
        return any(
            process.role == role and process.state not in (ProcessState.GONE, ProcessState.STOPPED)
            for process in self.processes
        )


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
        subject=subject_of(process.aggregate_type, process.aggregate_id),
    )


def _reported_command_id(process: ProcessStatus) -> UUID | None:
    return process.hung_command or process.command
