"""The page of waiting commands."""

from dataclasses import replace
from typing import Any

import click
from starlette.responses import Response

from persistence.waiting.reports.counts import total_by_state
from persistence.waiting.reports.groups import WaitingCommandGroup
from persistence.waiting.reports.reader import WaitingCommandView
from persistence.waiting.reports.states import WaitState
from persistence.waiting.reports.task_status import read_task_status
from worker.console.pages.filters import parse_aggregate_filter
from worker.console.request import ConsoleRequest
from worker.operations.command_json import waiting_json
from worker.operations.command_view import CommandView
from worker.operations.report_items import describe_waiting_command
from worker.operations.schedule_status import read_schedule_status
from worker.operations.task_control import list_task_types
from worker.operations.waiting import (
    OMITTED_PLANNED_NOTICE,
    explain_group_wait,
    suggest_command_types,
)
from worker.runtime.units import DURATION_CLICK_TYPE

COMMANDS_PER_PAGE = 100
MAX_WAIT_CAUSES_LISTED = 200
SORTABLE_COLUMNS = ("type", "error", "aggregate_id", "attempt", "since", "due_at")


def list_waiting_commands(request: ConsoleRequest) -> Response:
    """List one page of the waiting commands, with a summary of their reasons for waiting.

    With `failed=1` or `failed=true`, only the commands that have failed are selected. `planned=1`
    lists only the planned ones, and `planned=0` only the others. Without that field, the JSON lists
    both, and the page lists the others.

    Among the keys of the JSON are these:

    - `count`, `failed`, `planned` and `states` count the selected commands: all of them, those that
      have failed, those that are only planned, and those in each state.
    - `task_states` counts the selected tasks of each type in each state.
    - `is_estimate` says whether the planned commands were too many to count.
    - `tasks` has the counts of all tasks of each type. Of the filters, only `type` applies to it.
    - `task_types` has each type of task with its attempts a second, its rate limit and its last
      success. Task processes report the attempts, so a success is forgotten seven days after its
      process has ended.
    - `schedules` has each schedule with its last run, that run's result, and its next run.
    """
    state = request.app_state
    offset = request.parse_int_field("skip") or 0
    command_type = request.field("type")
    since = request.parse_filter_field("since", DURATION_CLICK_TYPE)
    only_failed = bool(request.parse_filter_field("failed", click.BOOL))
    waiting = replace(
        state.waiting_commands,
        type=command_type,
        within=since,
        aggregates=parse_aggregate_filter(request, request.parse_filter_field) or None,
        only_failed=only_failed,
    )
    shown_at = state.read_database.now()
    listed = replace(waiting, planned=_parse_planned_field(request))
    rows = listed.due_next(COMMANDS_PER_PAGE, skip=offset)
    # The page shows no bodies, but an error message may quote one.
    request.audit_body_access(commands=[str(row.id) for row in rows if row.error])
    commands = [describe_for_user(request, row) for row in rows]
    causes = waiting.causes()
    is_partial = listed.may_omit_planned()
    listed_causes = [each for each in causes if listed.planned in (None, bool(each.planned))]
    # From these, the heading, the states and the table of tasks add up.
    state_counts = waiting.count_by_state()
    counts = total_by_state(state_counts)
    scope = state.read_database, state.component_name
    tasks = [request.redactor.redact_task_status(each) for each in read_task_status(*scope)]
    task_types = list_task_types(state.component, state.read_database, tasks)
    data = {
        "commands": request.sort_rows([*map(waiting_json, commands)], SORTABLE_COLUMNS),
        "causes": [
            _describe_cause(request, cause) for cause in listed_causes[:MAX_WAIT_CAUSES_LISTED]
        ],
        "count": counts.total(),
        "states": {state: counts[state] for state in WaitState},
        "task_states": {
            name: total_by_state(each for each in state_counts if each.task_type == name)
            for name in dict.fromkeys(each.task_type for each in state_counts)
            if name
        },
        "failed": sum(cause.failed for cause in causes),
        "planned": sum(cause.planned for cause in causes),
        "is_estimate": is_partial or any(cause.is_estimate for cause in causes),
        "skip": offset,
        "tasks": [each for each in tasks if command_type in (None, each.type)],
        "task_types": [each for each in task_types if command_type in (None, each.type)],
        "schedules": read_schedule_status(*scope, state.component.definition.schedules),
    }
    next_offset = offset + COMMANDS_PER_PAGE if len(rows) == COMMANDS_PER_PAGE else None
    return request.render(
        "waiting.html",
        data,
        command_by_id={command.id: command for command in commands},
        next=next_offset,
        only_failed=only_failed,
        shows_planned=listed.planned,
        shown_at=shown_at,
        omitted_notice=OMITTED_PLANNED_NOTICE if is_partial else None,
        similar_types=[] if rows else suggest_command_types(waiting),
    )


def _parse_planned_field(request: ConsoleRequest) -> bool | None:
    """Return whether to list planned commands or the others. By default, JSON has them all."""
    planned = request.parse_filter_field("planned", click.BOOL)
    return planned if request.wants_json else bool(planned)


def describe_for_user(request: ConsoleRequest, row: WaitingCommandView) -> CommandView:
    """Return a waiting command without the texts that the user may not see."""
    redactor = request.redactor
    command = redactor.redact_command(describe_waiting_command(request.app_state.component, row))
    return replace(command, error=redactor.redact_reason(row.error) or None)  # masks secrets


def _describe_cause(request: ConsoleRequest, cause: WaitingCommandGroup) -> dict[str, Any]:
    error = request.redactor.redact_reason(cause.error) or None
    return cause._asdict() | {"error": error, "explanation": explain_group_wait(cause)}
