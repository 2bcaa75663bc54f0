"""List the recent incidents of a component, for the next person on call."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime, timedelta

from persistence.dead_letters.grouping import DeadLetterGroup, DeadLetterGroups
from persistence.dead_letters.selection import DeadLetterSelection
from persistence.engine.database import Database
from persistence.operations.audit import AUDIT_ACTION_READ, AuditEntry, AuditLogReader
from persistence.operations.status import WorkStatus, read_work_status
from persistence.processes.reports import ProcessStatus, list_processes
from persistence.processes.states import ProcessState
from persistence.waiting.kinds import Reason
from persistence.waiting.reports.reader import WaitingCommands
from worker.definition.schedule import Schedule
from worker.operations.doctor.publications import is_held_up
from worker.operations.failure_summary import (
    describe_failing_commands,
    describe_failing_tasks,
    first_line_of_error,
    page_of_type,
)
from worker.operations.processes import HandoverIncident, list_process_incidents
from worker.operations.schedule_status import describe_next_run, read_schedule_status
from worker.runtime.units import format_count_with_noun

DEFAULT_HANDOVER_REPORT_PERIOD = timedelta(hours=12)
MAX_HANDOVER_ROWS_PER_QUERY = 200  # the limit for dead-letter groups, and for audit entries

# These audit parameters contain no text from senders, so every user may see them.
_AUDIT_PARAMETERS_IN_HANDOVER = ("group", "letters", "commands", "failed", "type", "queue")


def list_incidents(
    database: Database, component_name: str, since: datetime
) -> list[HandoverIncident]:
    """Return the dead-letter groups on hold, then the incidents since a time, the newest first."""
    recent_processes = list_processes(
        database, component_name, (database.now() - since).total_seconds()
    )
    work = read_work_status(database, component_name)
    locked_since = min((wait_list.since for wait_list in work.locked), default=None)
    incidents = list_process_incidents(recent_processes, since, locked_since)

    groups = DeadLetterGroups(database, component_name)
    for recent in groups.largest(MAX_HANDOVER_ROWS_PER_QUERY, DeadLetterSelection(since=since)):
        whole_group = groups.find(recent.id)
        is_new = whole_group is not None and whole_group.first_at >= since
        kind = "new cause" if is_new else "known cause"
        details = f", {recent.kind} {recent.type or ''}".rstrip()
        incidents.append(_dead_letter_group_to_incident(recent, kind, details))

    incidents += _failing_command_incidents(work, WaitingCommands(database, component_name))
    incidents += _failing_task_incidents(work)
    incidents += _waiting_publication_incidents(work)
    incidents += _unbound_exchange_incidents(recent_processes)

    audit_log = AuditLogReader(database, component_name, since=since)
    for entry in audit_log.newest(MAX_HANDOVER_ROWS_PER_QUERY, excluded_action=AUDIT_ACTION_READ):
        incidents.append(_audit_entry_to_incident(entry))

    holds = [
        _dead_letter_group_to_incident(
            group, "hold", f" {group.hold}, owner {group.owner or 'none'}"
        )
        for group in groups.held()
    ]
    return holds + sorted(incidents, key=lambda incident: incident.at, reverse=True)


def list_next_runs(
    database: Database, component_name: str, schedules: Sequence[Schedule]
) -> list[HandoverIncident]:
    """Return an entry for the next run of each schedule, the earliest first."""
    entries = [
        HandoverIncident(
            at=status.due_at or status.planned_at,
            kind="schedule",
            what=describe_next_run(status),
            page="/waiting#schedules",
        )
        for status in read_schedule_status(database, component_name, schedules)
    ]
    return sorted(entries)


def _failing_command_incidents(
    work: WorkStatus, waiting: WaitingCommands
) -> Iterator[HandoverIncident]:
    """Yield one entry if commands are failing now, however long ago that began."""
    if not work.failing:
        return
    causes = replace(waiting, only_failed=True).causes()
    first_attempts = [cause.since for cause in causes if cause.reason == Reason.ATTEMPT]
    yield HandoverIncident(
        at=min(first_attempts, default=work.at),
        kind="failing commands",
        what=describe_failing_commands(work),
        page="/waiting?failed=1",
        reason=first_line_of_error(work.failure or ""),
    )


def _unbound_exchange_incidents(processes: Sequence[ProcessStatus]) -> Iterator[HandoverIncident]:
    """Yield an entry for each exchange that an active consumer cannot bind to, as last reported."""
    reported_at_by_exchange: dict[str, datetime] = {}
    for process in processes:
        if process.state is ProcessState.ACTIVE and process.subscriptions:
            for exchange, _ in process.subscriptions.refused_bindings or ():
                reported_at_by_exchange[exchange] = process.seen_at
    for exchange, reported_at in sorted(reported_at_by_exchange.items()):
        description = (
            f"Cannot subscribe to the exchange '{exchange}'."
            " It does not exist, or the permission to read it is missing."
            " The time is that of the latest report; the start is not recorded."
        )
        yield HandoverIncident(
            reported_at, "missing exchange", description, "/doctor#subscriptions"
        )


def _failing_task_incidents(work: WorkStatus) -> Iterator[HandoverIncident]:
    """Yield an entry for each type of task that is failing now, however long ago that began."""
    for tasks in work.tasks:
        if not tasks.failing:
            continue
        yield HandoverIncident(
            at=tasks.failing_since or work.at,
            kind="failing tasks",
            what=describe_failing_tasks(tasks),
            page=f"{page_of_type(tasks.type)}&failed=1",
            reason=first_line_of_error(tasks.error or ""),
        )


def _waiting_publication_incidents(work: WorkStatus) -> Iterator[HandoverIncident]:
    """Yield an entry for each exchange with late or blocked publications, however old."""
    for backlog in filter(is_held_up, work.publications):
        counted = format_count_with_noun(backlog.count, "publication")
        verb = "is" if backlog.count == 1 else "are"
        description = f"{counted} for the exchange {backlog.exchange!r} {verb} not sent yet."
        began_at = work.at - timedelta(seconds=backlog.age)
        yield HandoverIncident(began_at, "waiting publications", description, "/doctor")


def _dead_letter_group_to_incident(
    group: DeadLetterGroup, kind: str, details: str
) -> HandoverIncident:
    """Convert a group of dead letters to an entry of the on-call handover report."""
    description = format_count_with_noun(group.count, "dead letter") + details
    return HandoverIncident(group.first_at, kind, description, f"/groups/{group.id}", group.reason)


def _audit_entry_to_incident(entry: AuditEntry) -> HandoverIncident:
    """Convert an audit log entry to an entry of the on-call handover report."""
    parts = [f"{entry.actor} ran '{entry.action}'"]
    for name in _AUDIT_PARAMETERS_IN_HANDOVER:
        if name in entry.parameters:
            parts.append(f"{name} {entry.parameters[name]}")
    return HandoverIncident(entry.at, "action", ", ".join(parts), f"/audit?before={entry.id + 1}")
