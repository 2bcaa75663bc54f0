"""The page of waiting commands, and the handlers that reschedule or cancel them."""

from collections.abc import Callable
from dataclasses import replace
from datetime import timedelta
from functools import partial
from typing import Any, NamedTuple
from uuid import UUID

import click
from starlette.responses import Response

from persistence.waiting.reports.counts import total_by_state
from persistence.waiting.reports.groups import WaitingCommandGroup
from persistence.waiting.reports.reader import WaitingCommands, WaitingCommandView
from persistence.waiting.reports.states import WaitState
from persistence.waiting.reports.task_status import read_task_status
from worker.console.errors import RequestError, invalid_field_error
from worker.console.request import ConsoleRequest
from worker.operations.command_json import waiting_json
from worker.operations.command_view import CommandView
from worker.operations.report_items import describe_waiting_command
from worker.operations.schedule_status import read_schedule_status
from worker.operations.task_control import list_task_types
from worker.operations.tasks import cancelled_tasks_notice
from worker.operations.waiting import (
    OMITTED_PLANNED_NOTICE,
    explain_failed_cancel_or_reschedule,
    explain_group_wait,
    planned_commands_notice,
    suggest_command_types,
)
from worker.runtime.units import DURATION_CLICK_TYPE, DURATION_OR_TIME_CLICK_TYPE

COMMANDS_PER_PAGE = 100
MAX_WAIT_CAUSES_LISTED = 200
MAX_PAGE_AGE = timedelta(days=7)
TIME_FIELD = click.DateTime(["%Y-%m-%dT%H:%M:%S.%f%z"])
SORTABLE_COLUMNS = ("type", "error", "aggregate_id", "attempt", "since", "due_at")


class _ActionResult(NamedTuple):
    """The page to show next, the number of changed commands, and further keys for the answer."""

    location: str
    changed: int
    warnings: dict[str, int]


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
        state.waiting_commands, type=command_type, within=since, only_failed=only_failed
    )
    shown_at = state.read_database.now()
    listed = replace(waiting, planned=_parse_planned_field(request))
    rows = listed.due_next(COMMANDS_PER_PAGE, skip=offset)
    # The page shows no bodies, but an error message may quote one.
    request.audit_body_access(commands=[str(row.id) for row in rows if row.error])
    commands = [_describe_for_user(request, row) for row in rows]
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


def _describe_for_user(request: ConsoleRequest, row: WaitingCommandView) -> CommandView:
    redactor = request.redactor
    command = redactor.redact_command(describe_waiting_command(request.app_state.component, row))
    return replace(command, error=redactor.redact_reason(row.error) or None)  # masks secrets


def _describe_cause(request: ConsoleRequest, cause: WaitingCommandGroup) -> dict[str, Any]:
    error = request.redactor.redact_reason(cause.error) or None
    return cause._asdict() | {"error": error, "explanation": explain_group_wait(cause)}


def make_commands_due_now(request: ConsoleRequest) -> Response:
    """Make the selected waiting commands due immediately."""
    result = _change_selected_commands(request, request.audited_actions().reschedule)
    return request.redirect_or_json(result.location, hurried=result.changed, **result.warnings)


def reschedule_commands(request: ConsoleRequest) -> Response:
    """Make the selected waiting commands due at the time in the field `to`."""
    due_at = request.parse_field("to", DURATION_OR_TIME_CLICK_TYPE)
    if not due_at:
        raise invalid_field_error("to", "Enter a time.")
    reschedule = partial(request.audited_actions().reschedule, to=due_at)
    result = _change_selected_commands(request, reschedule)
    return request.redirect_or_json(result.location, moved=result.changed, **result.warnings)


def cancel_commands(request: ConsoleRequest) -> Response:
    """Cancel the selected waiting commands.

    If they include tasks whose work may have been done, the key `notice` of the answer says so.
    """
    waiting = request.app_state.waiting_commands
    notice: dict[str, str] = {}

    def cancel(command_ids: list[UUID], **filters: Any) -> list[UUID]:
        begun_ids = waiting.tasks_that_may_have_run(command_ids)  # Cancelling deletes their rows.
        unchanged_ids = request.audited_actions().cancel(command_ids, **filters)
        begun_ids.difference_update(unchanged_ids)
        if begun_ids:
            notice["notice"] = cancelled_tasks_notice(len(begun_ids))
        return unchanged_ids

    result = _change_selected_commands(request, cancel)
    return request.redirect_or_json(
        result.location, cancelled=result.changed, **result.warnings, **notice
    )


def _confirmed_ids(
    request: ConsoleRequest,
    matching: WaitingCommands,
    cause: str | None,
    include_planned: bool | None,
) -> list[UUID]:
    """Return the ids of the matching commands, as far as the request has confirmed them.

    The page's buttons tell when it was built, and so need no exact count: that moves during an
    incident. They select the commands that were shown then, which were never only planned.
    These must still match the filter, and `count` is their upper limit. `shown_at` must be a time
    of the last seven days.
    """
    shown_at = request.parse_field("shown_at", TIME_FIELD)
    if shown_at is None:
        if include_planned is False:
            matching = replace(matching, planned=False)
        command_ids = matching.ids(cause)
        if include_planned is None and cause is None:
            _refuse_planned_commands(matching, command_ids)
        request.require_confirmed_count(len(command_ids))
        return command_ids
    count = request.parse_int_field("count", minimum=1)
    if count is None:
        raise invalid_field_error("count", "Give the number of commands that were shown.")
    request.require_confirmed_count(count)
    age = matching.database.now() - shown_at
    if abs(age) > MAX_PAGE_AGE:
        raise invalid_field_error("shown_at", "This page is too old. Load it again.")
    within = matching.within and matching.within + age
    shown = replace(matching, within=within, planned=False, shown_at=shown_at)
    return shown.ids(cause)[:count]


def _parse_include_planned(request: ConsoleRequest) -> bool | None:
    """Return None only if the field is missing: JSON's `false` arrives as an empty field."""
    if "include_planned" not in dict(request.fields):
        return None
    return bool(request.parse_field("include_planned", click.BOOL))


def _refuse_planned_commands(waiting: WaitingCommands, command_ids: list[UUID]) -> None:
    if count := waiting.count_in_state(command_ids, WaitState.PLANNED):
        remedy = "Nothing was changed. Give 1 to include them, or 0 to leave them out."
        raise invalid_field_error("include_planned", f"{planned_commands_notice(count)} {remedy}")


def _change_selected_commands(
    request: ConsoleRequest, change: Callable[..., list[UUID]]
) -> _ActionResult:
    """Apply an action to the waiting commands with the given ids, or to all that match a filter.

    If an action on several commands includes some that are only planned, the key `planned` of the
    answer has their number.

    Args:
        request: Has either the field `id`, or the field `all` with a filter and a confirmed count.
        change: Takes the command ids and the filter. Returns the ids that it could not change.
    """
    only_failed = bool(request.parse_field("failed", click.BOOL))
    waiting = replace(request.app_state.waiting_commands, only_failed=only_failed)
    requested_ids = set(request.parse_field_list("id", click.UUID))
    if bool(requested_ids) == bool(request.field("all")):
        raise RequestError(422, "Select either individual commands or all commands.")
    filters: dict[str, Any] = {"failed": only_failed or None}
    if requested_ids:
        command_ids = waiting.ids_among(list(requested_ids))
    else:
        filters["type"] = request.field("type")
        filters["since"] = request.parse_field("since", DURATION_CLICK_TYPE)
        filters["cause"] = request.field("cause")
        filters["include_planned"] = _parse_include_planned(request)
        matching = replace(waiting, type=filters["type"], within=filters["since"])
        command_ids = _confirmed_ids(
            request, matching, filters["cause"], filters["include_planned"]
        )
    planned_count = 0
    if len(requested_ids) != 1:
        planned_count = waiting.count_in_state(command_ids, WaitState.PLANNED)
    unchanged_ids = change(command_ids, **filters) if command_ids else []
    changed_count = len(command_ids) - len(unchanged_ids)
    # For a single command, the redirect to its own page explains why nothing has changed.
    if requested_ids and len(command_ids) > 1 and not changed_count and not request.wants_json:
        reason = explain_failed_cancel_or_reschedule(waiting.find(unchanged_ids[0]))
        raise RequestError(409, f"Nothing was changed: the first command {reason}.")
    location = f"/command?id={command_ids[0]}" if len(command_ids) == 1 else "/waiting"
    warnings = {"planned": planned_count} if planned_count else {}
    return _ActionResult(location, changed_count, warnings)
