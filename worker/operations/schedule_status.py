"""List each schedule with its last and next run, for the command line, `doctor` and the console."""

import json
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum
from itertools import islice
from uuid import UUID

from domain.messages import RunSchedule
from persistence.dead_letters.store import DEAD_LETTER_KIND_CANCELLED
from persistence.engine.database import Database
from persistence.inbox.history import HistoryReader
from persistence.inbox.reader import CommandReader
from persistence.waiting.reports.reader import WaitingCommands
from worker.definition.schedule import Schedule, next_runs, past_runs
from worker.runtime.units import format_utc_time

# The last run is looked for among this many planned times. An outage skips some.
MAX_SEARCHED_RUNS = 100

_TEXT_BY_STATE = {
    "failed": "has failed",
    "retrying": "has failed, and will be retried",
    "waiting": "waits for a consumer",
}


class RunState(StrEnum):
    """The state of the run for a schedule's next planned time."""

    NOT_STORED = "not stored"  # No consumer has stored it yet.
    WAITING = "waiting"
    ENDED = "ended"  # An operator has cancelled it, or has made it run early.


@dataclass(frozen=True)
class LastRun:
    """The latest run of a schedule whose time has come, or that has ended early.

    Attributes:
        planned_at: Its planned time.
        command_id: Its id.
        state: `applied`, `failed`, `cancelled`, `retrying` after a failed attempt, or `waiting`.
    """

    planned_at: datetime
    command_id: UUID
    state: str


@dataclass(frozen=True)
class ScheduleStatus:
    """A schedule and its next run. The field names are keys of the console's JSON API.

    Attributes:
        name: The name of the schedule.
        cron: Its cron expression.
        zone: The time zone of that expression.
        planned_at: The next planned time.
        command_id: The id of the run for that time.
        state: The state of that run.
        command_state: Its state as a command, such as `applied`, if it is stored.
        due_at: When the waiting run is due. An operator may have moved it from `planned_at`.
        last_run: The last run, if the inbox has one.
    """

    name: str
    cron: str
    zone: str
    planned_at: datetime
    command_id: UUID
    state: RunState
    command_state: str | None
    due_at: datetime | None
    last_run: LastRun | None = None


def read_schedule_status(
    database: Database, component_name: str, schedules: Sequence[Schedule]
) -> list[ScheduleStatus]:
    """Look up the next and the last run of each schedule. May raise `PersistenceError`."""
    statuses = []
    now = database.now()
    for schedule, run in next_runs(schedules, now):
        waiting_run = WaitingCommands(database, component_name).find(run.command_id)
        command = CommandReader(database, component_name).find(run.command_id)
        if waiting_run:
            state = RunState.WAITING
        elif command:
            state = RunState.ENDED
        else:
            state = RunState.NOT_STORED
        earlier_runs = list(islice(past_runs(schedule, now), MAX_SEARCHED_RUNS))
        runs = [run, *earlier_runs] if state is RunState.ENDED else earlier_runs
        status = ScheduleStatus(
            name=schedule.name,
            cron=schedule.cron,
            zone=schedule.zone,
            planned_at=run.planned_at,
            command_id=run.command_id,
            state=state,
            command_state=command.state if command else None,
            due_at=waiting_run.due_at if waiting_run else None,
            last_run=_find_last_run(database, component_name, runs),
        )
        statuses.append(status)
    return statuses


def _find_last_run(
    database: Database, component_name: str, runs: Sequence[RunSchedule]
) -> LastRun | None:
    """Return the first of these runs that the inbox has."""
    commands = HistoryReader(database, component_name).find([run.command_id for run in runs])
    command_by_id = {command.id: command for command in commands}
    run = next((run for run in runs if run.command_id in command_by_id), None)
    if run is None:
        return None
    command = command_by_id[run.command_id]
    waiting_run = WaitingCommands(database, component_name).find(run.command_id)
    state = command.state
    if waiting_run and waiting_run.has_failed:
        state = "retrying"
    elif (
        command.outcome
        and json.loads(command.outcome.body).get("code") == DEAD_LETTER_KIND_CANCELLED
    ):
        state = "cancelled"
    return LastRun(run.planned_at, run.command_id, state)


def describe_last_run(name: str, run: LastRun) -> str:
    """Return a sentence with the time and the result of a schedule's last run."""
    result = _TEXT_BY_STATE.get(run.state, f"was {run.state}")
    planned_at = format_utc_time(run.planned_at)
    return f"The last run of the schedule {name}, for {planned_at} UTC, {result}."


def describe_next_run(schedule: ScheduleStatus) -> str:
    """Return a sentence with the time and the state of a schedule's next run."""
    sentence = (
        f"The next run of the schedule {schedule.name} ({schedule.cron}, {schedule.zone})"
        f" is planned for {format_utc_time(schedule.planned_at)} UTC"
    )
    if schedule.state is RunState.NOT_STORED:
        sentence += "; no consumer has stored it yet"
    elif schedule.state is RunState.ENDED:
        sentence += "; it was cancelled, or has run early"
    elif schedule.due_at and schedule.due_at != schedule.planned_at:
        sentence += f"; it was moved to {format_utc_time(schedule.due_at)} UTC"
    return f"{sentence}."
