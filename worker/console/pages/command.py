"""The page that finds a command, and shows its state and outcome."""

from typing import Any

from starlette.responses import Response

from persistence.operations.commands import MAX_SEARCHED_ROWS
from schemas.codec import uuid_or_none
from worker.console.redaction import Redactor, redact_event
from worker.console.request import ConsoleRequest
from worker.console.roles import ROLE_VIEW_MESSAGE_BODIES
from worker.operations import history


def show_command_status_page(request: ConsoleRequest) -> Response:
    """Show the command with the given id, or the commands of an aggregate or a correlation id."""
    search_text = (request.field("id") or "").strip()
    data = _search_commands_audit_and_redact(request, search_text) if search_text else {"id": None}
    return request.render(
        "command.html",
        data,
        unknown_command_hint=history.explain_unknown_command_id(request.app_state.settings),
        max_searched=MAX_SEARCHED_ROWS,
        max_shown=history.MAX_ITEMS_PER_REPORT_LIST,
    )


def _search_commands_audit_and_redact(request: ConsoleRequest, search_text: str) -> dict[str, Any]:
    """Search for commands, record the access in the audit, and redact the result for the user."""
    state = request.app_state
    if uuid_or_none(search_text) is None:
        # The text cannot be a command id, so this searches text that senders have written.
        request.require_roles(ROLE_VIEW_MESSAGE_BODIES)
    result = history.build_command_status_report(
        state.component, state.read_database, search_text, request.field("aggregate_type")
    )
    found_ids = [command["id"] for command in (result, *result["commands"]) if command["at"]]
    request.audit_body_access(commands=found_ids)
    if request.has_role(ROLE_VIEW_MESSAGE_BODIES):
        return result
    return _redact_command_status_report(request.redactor, result)


def _redact_command_status_report(redactor: Redactor, result: dict[str, Any]) -> dict[str, Any]:
    """Redact a command search result for a user who may not see message bodies."""
    redacted = dict(result)
    if result["waiting"]:
        error = redactor.redact_reason(result["waiting"]["error"])
        redacted["waiting"] = {**result["waiting"], "error": error}
    if result["outcome"]:
        redacted["outcome"] = redact_event(result["outcome"])
    redacted["unsent_events"] = [redact_event(event) for event in result["unsent_events"]]
    # If no command has this id, the dead letters were found by searching their bodies.
    letters = result["dead_letters"] if result["at"] else []
    redacted["dead_letters"] = [
        {**letter, "reason": redactor.redact_reason(letter["reason"], letter["kind"])}
        for letter in letters
    ]
    redacted["commands"] = []
    return redacted
