"""Describes the status of the processes, and the incidents in their reports."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from typing import Any, NamedTuple
from uuid import UUID

from persistence.processes.releases import UNKNOWN_VERSION, has_unknown_version
from persistence.processes.reports import STATUS_OVERDUE_SECONDS, ProcessStatus
from persistence.processes.states import ProcessState, StatePeriod
from worker.runtime.units import format_count_with_noun, format_duration

_STATES_WITHOUT_REPORTS = (ProcessState.STOPPED, ProcessState.GONE, ProcessState.NOT_REPORTING)

_PROCESSES_PAGE = "/processes"
# Processes notice the same event up to this far apart.
_TOLERANCE = timedelta(seconds=STATUS_OVERDUE_SECONDS)

# States that are left out while a cause that explains them lasts.
_SYMPTOMS = (
    ProcessState.BLOCKED,
    ProcessState.NO_PROGRESS,
    ProcessState.RELAY_STALLED,
    ProcessState.WAITING_FOR_TAKEOVER,
    ProcessState.STUCK_IN_COMMAND,
)
_SYMPTOMS_BY_CAUSE = {
    ProcessState.NO_DATABASE: (
        *_SYMPTOMS,
        ProcessState.CANNOT_WRITE,
        ProcessState.TABLE_LOCKED,
        ProcessState.LOCK_WAITS,
    ),
    ProcessState.CANNOT_WRITE: _SYMPTOMS,
    ProcessState.FROZEN: _SYMPTOMS,
    ProcessState.NO_BROKER: _SYMPTOMS,
    ProcessState.TABLE_LOCKED: _SYMPTOMS,
    ProcessState.LOCK_WAITS: (
        *_SYMPTOMS,
        ProcessState.TABLE_LOCKED,
    ),
}
# A process cannot report during these, so anything else that it saw then is only an effect.
_REPORTING_GAPS = (ProcessState.NO_DATABASE, ProcessState.FROZEN)


def describe_process(process: ProcessStatus) -> dict[str, Any]:
    """Return a worker process's status as a dict for display, with its activity and duration.

    JSON keys:
        id (string): A new id for each start of a process.
        name (string): The name under which it is shown.
        role (string): `consumer`, `relay` or `tasks`.
        state (string): `active`, `standby`, `stopped`, or `gone` if it has exited abnormally or has
            stopped reporting.
        held (integer): The number of a consumer's unacknowledged messages, or of the tasks that a
            task process is running.
        command (string or null): The id of the command in whose handler it is stuck.
        command_type (string or null): The type of that command.
        host (string): The host name.
        pid (integer): The operating system's process id.
        release (string): The version of ddd-component.
        project_release (string or null): The package name and version of the project.
        release_label (string): The project's release for display, or else that of ddd-component.
        began_at (time): The time of its first report.
        doing (string): What keeps it from working, such as `without the broker`, or else its state.
        activity (string): The same in words for people, or `timed out` after a handler has hung.
        seconds (number or null): For how long that has been so, if it is known.
        busy (number): The share of its time or its threads that is in use, from 0 to 1.
        is_reporting (boolean): Whether it still reports. If not, `held` and `busy` are out of date.
    """
    period = _current_period(process)
    current = period or StatePeriod(process.state, 0.0)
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
        "doing": current.what,
        "seconds": period.began if period else None,
        "activity": "timed out" if process.hung_command else current.label,
        "busy": round(process.busy, 2),
        "is_reporting": current.state not in _STATES_WITHOUT_REPORTS,
        "command_type": process.command_type,
    }


def describe_release(process: ProcessStatus) -> str:
    """Return the project's name and version or, without a project, those of ddd-component."""
    name = process.project_release or f"ddd-component {process.release}"
    if has_unknown_version(name):
        return f"{name.removesuffix(UNKNOWN_VERSION)}(version unknown)"
    return name


def _current_period(process: ProcessStatus) -> StatePeriod | None:
    """Return a process's problem or else its state, counted back from now; None if undated."""
    if process.state in (ProcessState.STOPPED, ProcessState.GONE):
        return StatePeriod(process.state, process.silent)
    if trouble := process.trouble:
        return trouble
    if process.is_active:
        for span in process.spans:
            if span.state is ProcessState.ACTIVE and span.ended is None:
                return StatePeriod(process.state, span.began + process.silent)
    return None


def is_stuck_in_its_command(process: ProcessStatus) -> bool:
    """Return whether a process is now stuck in the handler of the command that it has reported."""
    period = _current_period(process)
    return bool(period and process.command and period.command_id == process.command)


class HandoverIncident(NamedTuple):
    """One incident in the on-call handover report, such as an outage or an operator's action.

    The fields are keys of the JSON. `kind` is one of these:

    - `hold`: A cause of dead letters is on hold.
    - `outage`: Processes could not work for a period.
    - `process`: A process has started or stopped.
    - `death`: A process has exited abnormally, has stopped responding, or had a handler that timed
      out.
    - `new cause`, `known cause`: The period has dead letters of this cause.
    - `action`: An operator has acted.
    - `failing commands`, `failing tasks`: These wait for a retry now, even if they first failed
      before the period.
    - `waiting publications`: Those of one exchange have waited for over a minute, or the relay
      cannot send them, even if that began before the period.
    - `missing exchange`: The active consumer cannot bind to a subscribed exchange now. With
      `DECLARE=false`, only `doctor` reports this.
    - `schedule`: This is the next run of a schedule.

    Attributes:
        at: When the incident began; for a schedule, the time of its next run.
        kind: The category, such as `outage`, `new cause` or `action`.
        what: A description in plain text. It quotes no message body and no error.
        page: The path of the console page that has the details.
        reason: The reason of a dead letter, or an error. It can contain text from senders.
    """

    at: datetime
    kind: str
    what: str
    page: str = _PROCESSES_PAGE
    reason: str = ""


@dataclass(frozen=True)
class _Period:
    """A period in which some processes were in one state.

    Attributes:
        label: The state in words. It tells apart stuck commands, and unknown states.
        command_id: The command in whose handler they were stuck, if any.
        is_open: Whether the state still held at the last report, so that its end is unknown.
    """

    state: ProcessState
    label: str
    command_id: UUID | None
    began_at: datetime
    ended_at: datetime
    names: frozenset[str]
    is_open: bool

    def overlaps(self, other: _Period) -> bool:
        began_in_time = self.began_at <= other.ended_at + _TOLERANCE
        return began_in_time and other.began_at <= self.ended_at + _TOLERANCE

    def contains(self, other: _Period) -> bool:
        began_within = other.began_at >= self.began_at - _TOLERANCE
        return began_within and other.ended_at <= self.ended_at + _TOLERANCE


def list_process_incidents(
    processes: Sequence[ProcessStatus], since: datetime, locked_since: datetime | None = None
) -> list[HandoverIncident]:
    """Return the incidents that the processes have reported since a time, in no special order.

    A report has the last `MAX_PROCESS_STATE_HISTORY` states of its process. So an outage is not
    listed if every process was restarted during it.

    Args:
        processes: The processes that have reported since that time.
        since: The start of the period.
        locked_since: Since when commands have been blocked by a database lock, if any are now.
            The reports do not show whether a lock has ended.
    """
    # All timeouts of one command are one entry.
    hung_by_command: dict[UUID, list[ProcessStatus]] = defaultdict(list)
    for process in processes:
        if process.hung_command:
            hung_by_command[process.hung_command].append(process)
    incidents = [
        _describe_hang(command_id, hung)
        for command_id, hung in hung_by_command.items()
        if any(process.seen_at >= since for process in hung)
    ]

    reported = [period for process in processes for period in _periods_of(process)]
    periods = _merge_overlapping([_attribute_to_lock(period, reported) for period in reported])
    for period in periods:
        if period.ended_at < since or period.command_id in hung_by_command:
            continue
        if not any(_explains(cause, period) for cause in periods if cause is not period):
            if period.state is ProcessState.LOCK_WAITS:
                incidents.append(_describe_lock(period, locked_since))
            else:
                incidents.append(_describe_period(period))

    for process in processes:
        incidents += [each for each in _describe_start_and_end(process) if each.at >= since]
    return incidents


def _periods_of(process: ProcessStatus) -> Iterator[_Period]:
    for span in process.spans:
        if span.state is not ProcessState.ACTIVE:
            yield _Period(
                state=span.state,
                label=span.label,
                command_id=span.command_id,
                began_at=process.seen_at - timedelta(seconds=span.began),
                ended_at=process.seen_at - timedelta(seconds=span.ended or 0),
                names=frozenset([process.name]),
                is_open=span.ended is None,
            )


def _attribute_to_lock(period: _Period, reported: Sequence[_Period]) -> _Period:
    """Count the wait that precedes a consumer's retries at a lock as a part of that lock."""
    if period.state is not ProcessState.BLOCKED:
        return period
    for other in reported:
        is_lock = other.state is ProcessState.LOCK_WAITS
        if is_lock and other.names == period.names and other.overlaps(period):
            return replace(period, state=other.state, label=other.label)
    return period


def _merge_overlapping(periods: Sequence[_Period]) -> list[_Period]:
    """Join the periods of one state that overlap or follow each other closely."""
    merged: list[_Period] = []
    for period in sorted(periods, key=lambda each: (each.label, each.began_at)):
        if merged and merged[-1].label == period.label and merged[-1].overlaps(period):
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
    if period.state in _SYMPTOMS_BY_CAUSE.get(cause.state, ()):
        # A short cause does not explain a symptom that lasted much longer.
        cause_length = cause.ended_at - cause.began_at
        return period.ended_at - period.began_at <= 2 * (cause_length + _TOLERANCE)
    if cause.state not in _REPORTING_GAPS:
        return False
    if period.state is ProcessState.NO_DATABASE:
        return False
    return period.names <= cause.names and cause.contains(period)


def _describe_period(period: _Period) -> HandoverIncident:
    names = ", ".join(sorted(period.names))
    duration = format_duration((period.ended_at - period.began_at).total_seconds())
    # After a few seconds at a lock, a consumer goes on with other commands while the lock lasts.
    if period.is_open or period.state is ProcessState.BLOCKED:
        duration = f"at least {duration}"
    else:
        duration += f"; ended at {_format_time(period.ended_at)}"
    return HandoverIncident(period.began_at, "outage", f"{names}: {period.label} for {duration}")


def _describe_lock(period: _Period, locked_since: datetime | None) -> HandoverIncident:
    """Describe retries at a database lock. The consumer is not the cause, so it is not named."""
    duration = format_duration((period.ended_at - period.began_at).total_seconds())
    has_ended = locked_since is None or period.ended_at < locked_since - _TOLERANCE
    state = f"ended at {_format_time(period.ended_at)}" if has_ended else "still blocked"
    description = f"Commands had to wait for a lock for {duration}; {state}"
    page = "/waiting" if has_ended else "/waiting#locks"
    return HandoverIncident(period.began_at, "outage", description, page)


def _format_time(time: datetime) -> str:
    return f"{time.astimezone(UTC):%H:%M:%S} UTC"


def _describe_hang(command_id: UUID, hung: Sequence[ProcessStatus]) -> HandoverIncident:
    """Describe all timeouts of one command's handler, given the processes that they ended."""
    periods = [each for process in hung for each in _periods_of(process)]
    starts = [period.began_at for period in periods if period.command_id == command_id]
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
    return HandoverIncident(began_at, "death", description, f"/command?id={command_id}")


def _describe_start_and_end(process: ProcessStatus) -> Iterator[HandoverIncident]:
    """Yield the start of a process, and its end unless the entry of a hang covers it."""
    description = f"{process} started with {describe_release(process)}"
    yield HandoverIncident(process.began_at, "process", description)
    if process.has_stopped:
        yield HandoverIncident(process.seen_at, "process", f"{process} stopped")
    elif process.state is ProcessState.GONE and not process.hung_command:
        description = f"{process} exited abnormally"
        if not process.is_replaced:
            silence = format_duration(process.silent)
            description = f"{process} has not responded for {silence}: it is frozen or was killed"
        yield HandoverIncident(process.seen_at, "death", description)
