"""The page of one aggregate: its state, its problems and its timeline."""

from collections.abc import Sequence
from typing import Any

import click
from starlette.responses import Response

from persistence.aggregates.reference import AggregateReference
from worker.console.errors import RequestError
from worker.console.pages.filters import AggregateIdField
from worker.console.request import ConsoleRequest
from worker.console.state import ConsoleState
from worker.console.tokens import ROLE_VIEW_MESSAGE_BODIES
from worker.operations.aggregate_lookup import possible_aggregates
from worker.operations.aggregate_report import (
    AggregateReport,
    build_aggregate_report,
    filter_fields_for,
)
from worker.operations.history import Historian, History
from worker.operations.history_pages import parse_page_name
from worker.operations.report_items import MAX_ITEMS_PER_REPORT_LIST


def show_aggregate(request: ConsoleRequest) -> Response:
    """Show the search form for aggregates, and the aggregate with this id or with this command.

    The JSON has the aggregate's timeline in the key `history`. Below the timeline, the page lists
    the tasks and dead letters that only name the aggregate. Commands that are still in the queue or
    in `incoming_commands` are not shown.

    Without the field `type`, the types are tried in alphabetical order, and the first aggregate
    that has the id is shown. The field `page` takes a page that the timeline has named. Without
    it, a browser gets the page that has the command.
    """
    state = request.app_state
    historian = Historian(state.component, state.read_database)
    type_names = sorted(aggregate.name for aggregate in state.component.entries)
    type_name = request.field("type")
    id_text = request.field("id")
    if id_text and type_name and type_name not in type_names:
        raise RequestError(422, f"Unknown aggregate type. Choose from: {', '.join(type_names)}.")
    candidates = request.parse_filter_field("id", AggregateIdField(state.component, type_name))
    command_id = request.parse_field("command", click.UUID)
    page_name = request.field("page")
    page = parse_page_name(page_name) if page_name else None
    form = {"types": type_names, "type": type_name or type_names[0], "id": id_text, "view": None}
    if candidates:
        aggregate, report = _report_first_known_aggregate(state, candidates)
        history = historian.of_aggregate(aggregate, page)
        return _render_aggregate(request, form, aggregate, report, history)
    if command_id is None:
        return request.render("aggregate.html", form | {"history": None}, timeline=None)
    if page is None and not request.wants_json:
        page = historian.page_of(command_id)
    return _show_history_of_command(request, form, historian.of_command(command_id, page))


def _show_history_of_command(
    request: ConsoleRequest, form: dict[str, Any], history: History | None
) -> Response:
    """Show a command's timeline. Only with the role `bodies`, show its aggregate's state too."""
    if history is None:
        raise RequestError(404, "No command with this id is recorded, or it was forgotten.")
    state = request.app_state
    if history.type is not None:
        form = form | {"type": history.type, "id": str(history.id)}
    if history.type is None or not request.has_role(ROLE_VIEW_MESSAGE_BODIES):
        request.audit_body_access(**history.audit_parameters)
        redacted = request.redactor.redact_history(history)
        data = form | {"history": redacted.to_json()}
        return request.render("aggregate.html", data, timeline=redacted, report=None)
    (aggregate,) = possible_aggregates(state.component, str(history.id), history.type)
    report = build_aggregate_report(state.component, state.read_database, aggregate)
    return _render_aggregate(request, form, aggregate, report, history)


def _render_aggregate(
    request: ConsoleRequest,
    form: dict[str, Any],
    aggregate: AggregateReference,
    report: AggregateReport,
    history: History,
) -> Response:
    request.audit_body_access(**history.audit_parameters)
    # A task or a dead letter may name the aggregate without belonging to it.
    shown_ids = {each for entry in history.entries for each in (entry.id, entry.dead_letter)}
    data = form | report.to_json() | {"id": form["id"]}
    return request.render(
        "aggregate.html",
        data | {"history": history.to_json(), "events": _list_events(history)},
        report=report,
        timeline=history,
        is_at_rest=report.is_at_rest and not history.may_have_work,
        other_tasks=[task for task in report.tasks if task.id not in shown_ids],
        other_letters=[letter for letter in report.letters if letter["id"] not in shown_ids],
        filter_fields=filter_fields_for(request.app_state.component, aggregate),
    )


def _report_first_known_aggregate(
    state: ConsoleState, candidates: Sequence[AggregateReference]
) -> tuple[AggregateReference, AggregateReport]:
    """Report the first aggregate by type name that exists, or else the first that has commands."""
    reports = []
    for candidate in sorted(candidates, key=lambda candidate: candidate.type):
        report = build_aggregate_report(state.component, state.read_database, candidate)
        if report.view is not None:
            return candidate, report
        reports.append((candidate, report))
    known = (pair for pair in reports if pair[1].is_known)
    return next(known, reports[0])


def _list_events(history: History) -> list[dict[str, Any]]:
    """Return the latest events of the page, the newest first, for the key `events` of the JSON."""
    events: list[dict[str, Any]] = [
        {
            "type": event.type,
            "version": event.version,
            "body": event.body,
            "summary": event.summarise(),
            "caused_by": entry.id,
            "at": None if event.is_waiting else entry.at,
            "is_waiting": event.is_waiting,
        }
        for entry in history.entries
        for event in entry.events
        if event.subject == history.subject
    ]
    # Those of an application service have no version, and keep the order of the history.
    events.sort(key=lambda event: event["version"] or 0)
    return events[::-1][:MAX_ITEMS_PER_REPORT_LIST]
