"""The page that finds a command, and shows its state and outcome."""

from typing import Any

from starlette.responses import Response

from persistence.inbox.reader import MAX_SEARCHED_ROWS
from persistence.waiting.agendas import MAX_EXAMINED_PLANNED
from schemas.codec import uuid_or_none
from worker.console.redaction import Redactor, redact_event
from worker.console.request import ConsoleRequest
from worker.console.tokens import ROLE_VIEW_MESSAGE_BODIES
from worker.operations import command_status
from worker.operations.aggregate_report import group_unfinished_commands
from worker.operations.report_items import MAX_ITEMS_PER_REPORT_LIST


def show_command_status_page(request: ConsoleRequest) -> Response:
    """Show the command with the given id, or the results of a search for it."""
    search_text = (request.field("id") or "").strip()
    if not search_text:
        return request.render("command.html", {"id": None})
    if request.has_role(ROLE_VIEW_MESSAGE_BODIES):
        report = _search_and_audit(request, search_text)
    else:
        report = _look_up_and_redact(request, search_text)
    return request.render(
        "command.html",
        report,
        other_matches=command_status.unreported_matches(report),
        group_unfinished_commands=group_unfinished_commands,
        unknown_command_hint=command_status.explain_unknown_command_id(request.app_state.settings),
        incoming_explanation=command_status.INCOMING_EXPLANATION,
        max_searched=MAX_SEARCHED_ROWS,
        max_planned=MAX_EXAMINED_PLANNED,
        max_shown=MAX_ITEMS_PER_REPORT_LIST,
    )


def _search_and_audit(request: ConsoleRequest, search_text: str) -> dict[str, Any]:
    state = request.app_state
    report = command_status.build_command_status_report(
        state.component, state.read_database, search_text, request.field("aggregate_type")
    )
    if shown_items := command_status.audit_parameters(report):
        request.audit_body_access(**shown_items)
    return report


def _look_up_and_redact(request: ConsoleRequest, search_text: str) -> dict[str, Any]:
    """Look up a command by its id, for a user who may not search the content of messages."""
    if uuid_or_none(search_text) is None:
        # The text cannot be a command id, so this would search text that senders have written.
        request.require_roles(ROLE_VIEW_MESSAGE_BODIES)
    state = request.app_state
    report = command_status.look_up_command(state.component, state.read_database, search_text)
    redacted = _redact_command_status_report(request.redactor, report)
    return redacted | {"missing_role": ROLE_VIEW_MESSAGE_BODIES}


def _redact_command_status_report(redactor: Redactor, result: dict[str, Any]) -> dict[str, Any]:
    """Redact a command search result for a user who may not see message bodies."""
    redacted = result | {"error": None}
    if result["waiting"]:
        error = redactor.redact_reason(result["waiting"]["error"])
        redacted["waiting"] = {**result["waiting"], "error": error}
    if result["outcome"]:
        redacted["outcome"] = redact_event(result["outcome"])
    redacted["unsent_events"] = [redact_event(event) for event in result["unsent_events"]]
    redacted["dead_letters"] = [
        {**letter, "reason": redactor.redact_reason(letter["reason"], letter["kind"])}
        for letter in result["dead_letters"]
    ]
    return redacted
