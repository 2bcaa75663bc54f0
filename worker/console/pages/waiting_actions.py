"""The handlers that reschedule or cancel waiting commands, and the preview of a cancellation."""

from dataclasses import replace
from datetime import timedelta
from typing import Any, NamedTuple
from urllib.parse import urlencode
from uuid import UUID

import click
from starlette.responses import Response

from persistence.waiting.reports.reader import WaitingCommands, WaitingCommandView
from persistence.waiting.reports.states import WaitState
from worker.console.errors import RequestError, invalid_field_error
from worker.console.pages.filters import parse_aggregate_filter
from worker.console.pages.waiting import describe_for_user
from worker.console.request import BULK_SIZE_NEEDING_TYPED_CONFIRMATION, ConsoleRequest
from worker.console.tokens import ROLE_VIEW_MESSAGE_BODIES
from worker.operations.tasks import cancelled_tasks_notice
from worker.operations.unclear_ids import require_commands_of_one_kind
from worker.operations.waiting import planned_commands_notice
from worker.operations.waiting_changes import Change, describe_obstacles, paused_tasks_notice
from worker.runtime.exceptions import InvalidInput
from worker.runtime.units import (
    DURATION_CLICK_TYPE,
    DURATION_OR_TIME_CLICK_TYPE,
    format_count_with_noun,
    format_utc_time,
)

MAX_PAGE_AGE = timedelta(days=7)
TIME_FIELD = click.DateTime(["%Y-%m-%dT%H:%M:%S.%f%z"])
# After an action, the list is shown again with these fields.
LIST_FIELDS = ("planned", "failed", "type", "since", "aggregate", "aggregate_type")


class _Selection(NamedTuple):
    """The commands that a request selects.

    Attributes:
        ids: Their ids. One that the request names may have ended meanwhile.
        filters: The criteria, for the audit log.
        planned_count: How many of them are only planned; 0 if the request names a single one.
    """

    ids: list[UUID]
    filters: dict[str, Any]
    planned_count: int


def make_commands_due_now(request: ConsoleRequest) -> Response:
    """Make the selected waiting commands due immediately."""
    selection = _read_confirmed_selection(request)
    change = request.audited_actions().reschedule(selection.ids, **selection.filters)
    sentences = [f"Due now: {_count(change)}.", *_warn_of_paused_tasks(request, change)]
    return _respond(request, selection, change, sentences, hurried=len(change.changed_ids))


def reschedule_commands(request: ConsoleRequest) -> Response:
    """Make the selected waiting commands due at the time in the field `to`."""
    actions = request.audited_actions()
    to = request.parse_field("to", DURATION_OR_TIME_CLICK_TYPE)
    if not to:
        raise invalid_field_error("to", "Enter a time.")
    try:
        due_at = actions.resolve_due_time(to)
    except InvalidInput as error:
        raise invalid_field_error("to", str(error)) from error
    selection = _read_confirmed_selection(request)
    change = actions.reschedule(selection.ids, to, **selection.filters)
    sentences = [f"Moved {_count(change)} to {format_utc_time(due_at)} UTC."]
    sentences += _warn_of_paused_tasks(request, change)
    return _respond(request, selection, change, sentences, moved=len(change.changed_ids))


def retry_failed_tasks(request: ConsoleRequest) -> Response:
    """Make the failed tasks of one type due now. Their number moves, so none is confirmed."""
    task_type = request.require_field("type", "Name a type of task.")
    shown_at = request.parse_field("shown_at", TIME_FIELD)
    waiting = request.app_state.waiting_commands
    failed = replace(waiting, type=task_type, only_failed=True, shown_at=shown_at)
    ids = list(failed.tasks_that_may_have_run(failed.ids()))
    change = request.audited_actions().reschedule(ids, failed=True, type=task_type)
    sentences = [f"Due now: {_count(change)}.", *_warn_of_paused_tasks(request, change)]
    report = " ".join(sentences + describe_obstacles(change.obstacles))
    result = {"hurried": len(change.changed_ids), **_obstacles_as_json(change)}
    return request.redirect_or_json("/waiting", report, **result)


def show_cancel_preview(request: ConsoleRequest) -> Response:
    """Show which of the selected commands would be cancelled, without changing any."""
    state = request.app_state
    selection = _read_selection(request)
    plan = request.audited_actions().plan_cancel(selection.ids)
    listed_ids = plan.changed_ids[:BULK_SIZE_NEEDING_TYPED_CONFIRMATION]
    row_by_id = {row.id: row for row in state.waiting_commands.find_many(listed_ids)}
    rows = [row_by_id[each] for each in listed_ids if each in row_by_id]
    request.audit_body_access(commands=[str(row.id) for row in rows])
    with_body = rows if request.has_role(ROLE_VIEW_MESSAGE_BODIES) else []
    warnings = describe_obstacles(plan.obstacles)
    if selection.planned_count:
        warnings.append(planned_commands_notice(selection.planned_count))
    if begun_ids := state.waiting_commands.tasks_that_may_have_run(plan.changed_ids):
        warnings.append(cancelled_tasks_notice(len(begun_ids)))
    return request.render(
        "cancel_preview.html",
        {"count": len(plan.changed_ids), "ids": listed_ids, **_obstacles_as_json(plan)},
        commands=[describe_for_user(request, row) for row in rows],
        body_by_id={row.id: _listed_body(row) for row in with_body},
        warnings=warnings,
        selected_count=len(selection.ids),
        list_fields=_list_fields(request),
    )


def _listed_body(row: WaitingCommandView) -> str:
    return row.command.body.decode(errors="backslashreplace") or "Its body is too large to list."


def cancel_commands(request: ConsoleRequest) -> Response:
    """Cancel the selected waiting commands.

    If they include tasks whose work may have been done, the key `notice` of the answer says so.
    """
    selection = _read_confirmed_selection(request)
    waiting = request.app_state.waiting_commands
    begun_ids = waiting.tasks_that_may_have_run(selection.ids)  # Cancelling deletes their rows.
    change = request.audited_actions().cancel(selection.ids, **selection.filters)
    begun_ids.intersection_update(change.changed_ids)
    notice = {"notice": cancelled_tasks_notice(len(begun_ids))} if begun_ids else {}
    sentences = [f"Cancelled {_count(change)}.", *notice.values()]
    cancelled_count = len(change.changed_ids)
    return _respond(request, selection, change, sentences, cancelled=cancelled_count, **notice)


def _count(change: Change) -> str:
    return format_count_with_noun(len(change.changed_ids), "command")


def _warn_of_paused_tasks(request: ConsoleRequest, change: Change) -> list[str]:
    count = request.app_state.waiting_commands.count_paused_tasks(change.changed_ids)
    return [paused_tasks_notice(count)] if count else []


def _obstacles_as_json(change: Change) -> dict[str, Any]:
    return {"unchanged": change.obstacles} if change.obstacles else {}


def _list_fields(request: ConsoleRequest) -> list[tuple[str, str]]:
    return [(name, text) for name, text in request.fields if name in LIST_FIELDS and text]


def _respond(
    request: ConsoleRequest,
    selection: _Selection,
    change: Change,
    sentences: list[str],
    **result: Any,
) -> Response:
    """Report an action. A browser goes to the page of a single command, or else to the list."""
    if not change.changed_ids:
        sentences = ["Nothing was changed."]
    report = " ".join(sentences + describe_obstacles(change.obstacles))
    if selection.planned_count:
        result["planned"] = selection.planned_count
    if len(selection.ids) == 1:
        location = f"/command?id={selection.ids[0]}"
    else:
        location = f"/waiting?{urlencode(_list_fields(request))}"
    return request.redirect_or_json(location, report, **result, **_obstacles_as_json(change))


def _read_confirmed_selection(request: ConsoleRequest) -> _Selection:
    """Select commands for an action. The request must confirm the number that a filter matches."""
    selection = _read_selection(request)
    if request.field("all"):
        # The number moves during an incident. So a page's button gives only an upper limit.
        has_limit = request.field("shown_at") is not None
        request.require_confirmed_count(_shown_count(request) if has_limit else len(selection.ids))
    return selection


def _read_selection(request: ConsoleRequest) -> _Selection:
    """Select the commands in the field `id`, or with the field `all` those that match a filter."""
    only_failed = bool(request.parse_field("failed", click.BOOL))
    waiting = replace(request.app_state.waiting_commands, only_failed=only_failed)
    named_ids = list(dict.fromkeys(request.parse_field_list("id", click.UUID)))
    if bool(named_ids) == bool(request.field("all")):
        raise RequestError(422, "Select either individual commands or all commands.")
    filters: dict[str, Any] = {"failed": only_failed or None}
    if named_ids:
        states = waiting.states_of(named_ids)
        ids = waiting.ids_among(named_ids) + [each for each in named_ids if each not in states]
    else:
        filters |= {
            "type": request.field("type"),
            "since": request.parse_field("since", DURATION_CLICK_TYPE),
            "aggregate": request.field("aggregate"),
            "aggregate_type": request.field("aggregate_type"),
            "cause": request.field("cause"),
            "include_planned": _parse_include_planned(request),
        }
        aggregates = parse_aggregate_filter(request, request.parse_field) or None
        matching = replace(
            waiting, type=filters["type"], within=filters["since"], aggregates=aggregates
        )
        ids = _matching_ids(request, matching, filters["cause"], filters["include_planned"])
    planned_count = 0 if len(named_ids) == 1 else waiting.count_in_state(ids, WaitState.PLANNED)
    return _Selection(ids, filters, planned_count)


def _matching_ids(
    request: ConsoleRequest,
    matching: WaitingCommands,
    cause: str | None,
    include_planned: bool | None,
) -> list[UUID]:
    """Return the ids of the matching commands. With `shown_at`, only those that a page showed."""
    if request.field("shown_at"):
        return _shown_ids(request, matching, cause)
    if include_planned is False:
        matching = replace(matching, planned=False)
    require_commands_of_one_kind(matching, cause, "aggregate_type")
    command_ids = matching.ids(cause)
    if include_planned is None and cause is None:
        _refuse_planned_commands(matching, command_ids)
    return command_ids


def _shown_ids(request: ConsoleRequest, matching: WaitingCommands, cause: str | None) -> list[UUID]:
    """Return at most `count` commands that waited at `shown_at`, and were not only planned."""
    count = _shown_count(request)
    (shown_at, *_) = request.parse_field_list("shown_at", TIME_FIELD)
    age = matching.database.now() - shown_at
    if abs(age) > MAX_PAGE_AGE:
        raise invalid_field_error("shown_at", "This page is too old. Load it again.")
    within = matching.within and matching.within + age
    shown = replace(matching, within=within, planned=False, shown_at=shown_at)
    require_commands_of_one_kind(shown, cause, "aggregate_type")
    return shown.ids(cause)[:count]


def _shown_count(request: ConsoleRequest) -> int:
    count = request.parse_int_field("count", minimum=1)
    if count is None:
        raise invalid_field_error("count", "Give the number of commands that were shown.")
    return count


def _parse_include_planned(request: ConsoleRequest) -> bool | None:
    """Return None only if the field is missing: JSON's `false` arrives as an empty field."""
    if "include_planned" not in dict(request.fields):
        return None
    return bool(request.parse_field("include_planned", click.BOOL))


def _refuse_planned_commands(waiting: WaitingCommands, command_ids: list[UUID]) -> None:
    if count := waiting.count_in_state(command_ids, WaitState.PLANNED):
        remedy = "Nothing was changed. Give 1 to include them, or 0 to leave them out."
        raise invalid_field_error("include_planned", f"{planned_commands_notice(count)} {remedy}")
