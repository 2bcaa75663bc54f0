"""The page that finds a command, and shows its state and outcome."""

from dataclasses import replace
from datetime import UTC, datetime

import click
from starlette.responses import Response

from persistence.inbox.reader import MAX_SEARCHED_ROWS
from persistence.waiting.reports.agendas import MAX_EXAMINED_PLANNED
from schemas.codec import uuid_or_none
from worker.console.errors import RequestError
from worker.console.redaction import redact_event
from worker.console.request import ConsoleRequest
from worker.console.tokens import ROLE_VIEW_MESSAGE_BODIES
from worker.operations import command_status
from worker.operations.aggregate_list import text_filter_names
from worker.operations.command_status import CommandReport
from worker.operations.report_items import MAX_ITEMS_PER_REPORT_LIST


def show_command_status_page(request: ConsoleRequest) -> Response:
    """Show the command with the given id, or the results of a search for it.

    A search, also for an aggregate's id, needs the role `bodies`. The field `aggregate_type` tells
    order 7 from invoice 7. The field `near` names a command around whose time a correlation id is
    searched too. With `correlated=1`, the id is only taken for a correlation id, of any age.
    """
    search_text = (request.field("id") or "").strip()
    if not search_text:
        return request.render("command.html", {"id": None}, report=None)
    if request.has_role(ROLE_VIEW_MESSAGE_BODIES):
        report = _search_and_audit(request, search_text)
        data = report.to_json()
    else:
        report = _look_up_and_redact(request, search_text)
        data = report.to_json() | {"missing_role": ROLE_VIEW_MESSAGE_BODIES}
    return request.render(
        "command.html",
        data,
        report=report,
        waiting_body=_read_waiting_body(request, report),
        text_fields={
            each.name: text_filter_names(each) for each in request.app_state.component.aggregates
        },
        only_correlated=request.parse_field("correlated", click.BOOL),
        now=datetime.now(UTC),
        unknown_command_hint=command_status.explain_unknown_command_id(request.app_state.settings),
        max_searched=MAX_SEARCHED_ROWS,
        max_planned=MAX_EXAMINED_PLANNED,
        max_shown=MAX_ITEMS_PER_REPORT_LIST,
    )


def _read_waiting_body(request: ConsoleRequest, report: CommandReport) -> str:
    """Return the body of a command that waits, unless it is large or the user may not see it."""
    wait = report.command.wait
    if wait is None or not request.has_role(ROLE_VIEW_MESSAGE_BODIES):
        return ""
    rows = request.app_state.waiting_commands.find_many([wait.id])
    return rows[0].command.body.decode(errors="backslashreplace") if rows else ""


def _search_and_audit(request: ConsoleRequest, search_text: str) -> CommandReport:
    state = request.app_state
    scope = state.component, state.read_database
    if request.parse_field("correlated", click.BOOL):
        report = command_status.build_correlation_report(*scope, search_text)
    else:
        near = request.parse_field("near", click.UUID)
        report = command_status.build_command_status_report(
            *scope, search_text, request.field("aggregate_type"), near
        )
    if shown_items := report.audit_parameters:
        request.audit_body_access(**shown_items)
    return report


def _look_up_and_redact(request: ConsoleRequest, search_text: str) -> CommandReport:
    """Look up a command by its id, for a user who may not search the content of messages."""
    if uuid_or_none(search_text) is None:
        # The text cannot be a command id, so this would search text that senders have written.
        raise RequestError(403, "Without the role bodies, you can search only for a command's id.")
    state = request.app_state
    report = command_status.look_up_command(state.component, state.read_database, search_text)
    redactor = request.redactor
    return replace(
        report,
        command=redactor.redact_command(report.command),
        unsent_events=[redact_event(event) for event in report.unsent_events],
        dead_letters=[
            {**letter, "reason": redactor.redact_reason(letter["reason"], letter["kind"])}
            for letter in report.dead_letters
        ],
    )
