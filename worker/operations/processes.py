"""Describes the status of the processes, and the incidents in their reports."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from typing import Any, NamedTuple
from uuid import UUID

from persistence.processes import conditions
from persistence.processes.conditions import PROCESS_CONDITION_NOT_REPORTING, describe_condition
from persistence.processes.releases import UNKNOWN_VERSION, has_unknown_version
from persistence.processes.reports import (
    PROCESS_STATE_ACTIVE,
    PROCESS_STATE_GONE,
    PROCESS_STATE_STOPPED,
    STATUS_OVERDUE_SECONDS,
    ProcessStatus,
)
from worker.runtime.units import format_count_with_noun, format_duration

_CONDITIONS_WITHOUT_REPORTS = (
    PROCESS_STATE_STOPPED,
    PROCESS_STATE_GONE,
    PROCESS_CONDITION_NOT_REPORTING,
)

_PROCESSES_PAGE = "/processes"
# Processes notice the same event up to this far apart.
_TOLERANCE = timedelta(seconds=STATUS_OVERDUE_SECONDS)

# Conditions that are left out while a cause that explains them lasts.
_SYMPTOMS = (
    conditions.PROCESS_CONDITION_BLOCKED,
    conditions.PROCESS_CONDITION_NO_PROGRESS,
    conditions.PROCESS_CONDITION_RELAY_STALLED,
    conditions.WAITING_FOR_QUEUE_TAKEOVER,
    conditions.STUCK_IN_COMMAND_PREFIX,
)
_SYMPTOMS_BY_CAUSE = {
    conditions.PROCESS_CONDITION_NO_DATABASE: (
        *_SYMPTOMS,
        conditions.PROCESS_CONDITION_CANNOT_WRITE,
        conditions.PROCESS_CONDITION_TABLE_LOCKED,
        conditions.PROCESS_CONDITION_LOCK_WAITS,
    ),
    conditions.PROCESS_CONDITION_CANNOT_WRITE: _SYMPTOMS,
    conditions.PROCESS_CONDITION_FROZEN: _SYMPTOMS,
    conditions.PROCESS_CONDITION_NO_BROKER: _SYMPTOMS,
    conditions.PROCESS_CONDITION_TABLE_LOCKED: _SYMPTOMS,
    conditions.PROCESS_CONDITION_LOCK_WAITS: (
        *_SYMPTOMS,
        conditions.PROCESS_CONDITION_TABLE_LOCKED,
    ),
}
# A process cannot report during these, so anything else that it saw then is only an effect.
_REPORTING_GAPS = (conditions.PROCESS_CONDITION_NO_DATABASE, conditions.PROCESS_CONDITION_FROZEN)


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


class ProcessIncident(NamedTuple):
    """An outage, a lock, a hanging handler, or the start or end of a process.

    Attributes:
        at: When the incident began.
        kind: `outage`, `process` or `death`.
        what: A description without text from senders.
        page: The path of the console page that has the details.
    """

    at: datetime
    kind: str
    what: str
    page: str = _PROCESSES_PAGE


@dataclass(frozen=True)
class _Period:
    """A period in which some processes were in one condition.

    Attributes:
        is_open: Whether the condition still held at the last report, so that its end is unknown.
    """

    condition: str
    began_at: datetime
    ended_at: datetime
    names: frozenset[str]
    is_open: bool

    def overlaps(self, other: "_Period") -> bool:
        began_in_time = self.began_at <= other.ended_at + _TOLERANCE
        return began_in_time and other.began_at <= self.ended_at + _TOLERANCE

    def contains(self, other: "_Period") -> bool:
        began_within = other.began_at >= self.began_at - _TOLERANCE
        return began_within and other.ended_at <= self.ended_at + _TOLERANCE


def list_process_incidents(
    processes: Sequence[ProcessStatus], since: datetime, locked_since: datetime | None = None
) -> list[ProcessIncident]:
    """Return the incidents that the processes have reported since a time, in no special order.

    Args:
        processes: The processes that have reported since that time.
        since: The start of the period.
        locked_since: Since when commands have been blocked by a database lock, if any are now.
            The reports do not show whether a lock has ended.
    """
    hung_by_command: dict[UUID, list[ProcessStatus]] = defaultdict(list)
    for process in processes:
        if process.hung_command:
            hung_by_command[process.hung_command].append(process)
    incidents = [
        _describe_hang(command_id, hung)
        for command_id, hung in hung_by_command.items()
        if any(process.seen_at >= since for process in hung)
    ]

    hang_conditions = {f"{conditions.STUCK_IN_COMMAND_PREFIX}{each}" for each in hung_by_command}
    reported = [period for process in processes for period in _periods_of(process)]
    periods = _merge_overlapping([_attribute_to_lock(period, reported) for period in reported])
    for period in periods:
        if period.ended_at < since or period.condition in hang_conditions:
            continue
        if not any(_explains(cause, period) for cause in periods if cause is not period):
            if period.condition == conditions.PROCESS_CONDITION_LOCK_WAITS:
                incidents.append(_describe_lock(period, locked_since))
            else:
                incidents.append(_describe_period(period))

    for process in processes:
        incidents += [each for each in _describe_start_and_end(process) if each.at >= since]
    return incidents


def _periods_of(process: ProcessStatus) -> Iterator[_Period]:
    for span in process.spans:
        if span.what != PROCESS_STATE_ACTIVE:
            yield _Period(
                condition=span.what,
                began_at=process.seen_at - timedelta(seconds=span.began),
                ended_at=process.seen_at - timedelta(seconds=span.ended or 0),
                names=frozenset([process.name]),
                is_open=span.ended is None,
            )


def _attribute_to_lock(period: _Period, reported: Sequence[_Period]) -> _Period:
    """Count the wait that precedes a consumer's retries at a lock as a part of that lock."""
    if period.condition != conditions.PROCESS_CONDITION_BLOCKED:
        return period
    for other in reported:
        is_lock = other.condition == conditions.PROCESS_CONDITION_LOCK_WAITS
        if is_lock and other.names == period.names and other.overlaps(period):
            return replace(period, condition=other.condition)
    return period


def _merge_overlapping(periods: Sequence[_Period]) -> list[_Period]:
    """Join the periods of one condition that overlap or follow each other closely."""
    merged: list[_Period] = []
    for period in sorted(periods, key=lambda each: (each.condition, each.began_at)):
        if merged and merged[-1].condition == period.condition and merged[-1].overlaps(period):
            previous = merged.pop()
            last = max(previous, period, key=lambda each: each.ended_at)
            merged.append(
                replace(last, began_at=previous.began_at, names=previous.names | period.names)
            )
        else:
            merged.append(period)
    return merged


def _explains(cause: _Period, period: _Period) -> bool:
    """Return whether a period is only an effect of another one."""
    if not cause.overlaps(period):
        return False
    if period.condition.startswith(_SYMPTOMS_BY_CAUSE.get(cause.condition, ())):
        # A short cause does not explain a symptom that lasted much longer.
        cause_length = cause.ended_at - cause.began_at
        return period.ended_at - period.began_at <= 2 * (cause_length + _TOLERANCE)
    if cause.condition not in _REPORTING_GAPS:
        return False
    if period.condition == conditions.PROCESS_CONDITION_NO_DATABASE:
        return False
    return period.names <= cause.names and cause.contains(period)


def _describe_period(period: _Period) -> ProcessIncident:
    names = ", ".join(sorted(period.names))
    condition = conditions.describe_condition(period.condition)
    duration = format_duration((period.ended_at - period.began_at).total_seconds())
    # After a few seconds at a lock, a consumer goes on with other commands while the lock lasts.
    if period.is_open or period.condition == conditions.PROCESS_CONDITION_BLOCKED:
        duration = f"at least {duration}"
    else:
        duration += f"; ended at {_format_time(period.ended_at)}"
    return ProcessIncident(period.began_at, "outage", f"{names}: {condition} for {duration}")


def _describe_lock(period: _Period, locked_since: datetime | None) -> ProcessIncident:
    """Describe retries at a database lock. The consumer is not the cause, so it is not named."""
    duration = format_duration((period.ended_at - period.began_at).total_seconds())
    has_ended = locked_since is None or period.ended_at < locked_since - _TOLERANCE
    state = f"ended at {_format_time(period.ended_at)}" if has_ended else "still blocked"
    description = f"Commands had to wait for a lock for {duration}; {state}"
    return ProcessIncident(period.began_at, "outage", description, "/waiting#locks")


def _format_time(time: datetime) -> str:
    return f"{time.astimezone(UTC):%H:%M:%S} UTC"


def _describe_hang(command_id: UUID, hung: Sequence[ProcessStatus]) -> ProcessIncident:
    """Describe all timeouts of one command's handler, given the processes that they ended."""
    condition = f"{conditions.STUCK_IN_COMMAND_PREFIX}{command_id}"
    periods = [each for process in hung for each in _periods_of(process)]
    starts = [period.began_at for period in periods if period.condition == condition]
    exits = [process.seen_at for process in hung]
    began_at = min(starts + exits)
    description = (
        f"The handler of command {command_id} timed out {format_count_with_noun(len(hung), 'time')}"
    )
    if starts:
        description += f" in {format_duration((max(exits) - began_at).total_seconds())}"
    description += f"; the last timeout was at {_format_time(max(exits))}"
    command_type = next((process.command_type for process in hung if process.command_type), None)
    if command_type:
        description += f". Type: {command_type}"
    return ProcessIncident(began_at, "death", description, f"/command?id={command_id}")


def _describe_start_and_end(process: ProcessStatus) -> Iterator[ProcessIncident]:
    """Yield the start of a process, and its end unless the entry of a hang covers it."""
    description = f"{process} started with {describe_release(process)}"
    yield ProcessIncident(process.began_at, "process", description)
    if process.has_stopped:
        yield ProcessIncident(process.seen_at, "process", f"{process} stopped")
    elif process.state == PROCESS_STATE_GONE and not process.hung_command:
        description = f"{process} exited abnormally"
        if not process.is_replaced:
            silence = format_duration(process.silent)
            description = f"{process} has not responded for {silence}: it is frozen or was killed"
        yield ProcessIncident(process.seen_at, "death", description)
