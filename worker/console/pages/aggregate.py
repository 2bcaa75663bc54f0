"""The page of one aggregate: its state, commands, tasks, dead letters and events."""

import json
from collections.abc import Sequence
from typing import Any

from starlette.responses import Response

from persistence.aggregates.reference import AggregateReference
from persistence.inbox.reader import CommandReader
from worker.console.errors import RequestError
from worker.console.pages.events import summarise_event_body
from worker.console.pages.filters import AggregateIdField
from worker.console.request import ConsoleRequest
from worker.console.state import ConsoleState
from worker.operations.aggregate_report import (
    build_aggregate_report,
    group_unfinished_commands,
    is_known_aggregate,
    type_to_filter_by,
)
from worker.operations.report_items import MAX_ITEMS_PER_REPORT_LIST


def show_aggregate(request: ConsoleRequest) -> Response:
    """Show the search form for aggregates, and the aggregate with the requested type and id."""
    state = request.app_state
    type_names = sorted(aggregate.name for aggregate in state.component.aggregates)
    type_name = request.field("type")
    id_text = request.field("id")
    if id_text and type_name and type_name not in type_names:
        raise RequestError(422, f"Unknown aggregate type. Choose from: {', '.join(type_names)}.")
    candidates = request.parse_filter_field("id", AggregateIdField(state.component, type_name))
    data: dict[str, Any] = {
        "types": type_names,
        "type": type_name or type_names[0],
        "id": id_text,
        "view": None,
    }
    if not candidates:
        return request.render("aggregate.html", data)

    aggregate, report = _report_first_known_aggregate(state, candidates)
    request.audit_body_access(aggregate=str(aggregate.id), aggregate_type=aggregate.type)
    data |= {**report, "id": id_text, "events": _read_recent_aggregate_events(state, aggregate)}
    filter_fields = {"aggregate": str(aggregate.id)}
    if type_filter := type_to_filter_by(state.component, aggregate):
        filter_fields["aggregate_type"] = type_filter
    return request.render(
        "aggregate.html",
        data,
        report=report,
        groups=group_unfinished_commands(report),
        filter_fields=filter_fields,
    )


def _report_first_known_aggregate(
    state: ConsoleState, candidates: Sequence[AggregateReference]
) -> tuple[AggregateReference, dict[str, Any]]:
    """Report the first aggregate by type name that exists, or else the first that has commands."""
    reports = []
    for candidate in sorted(candidates, key=lambda candidate: candidate.type):
        report = build_aggregate_report(state.component, state.read_database, candidate)
        if report["view"] is not None:
            return candidate, report
        reports.append((candidate, report))
    known = (pair for pair in reports if is_known_aggregate(pair[1]))
    return next(known, reports[0])


def _read_recent_aggregate_events(
    state: ConsoleState, aggregate: AggregateReference
) -> list[dict[str, Any]]:
    """Return the aggregate's recent events, including those that still wait in the outbox."""
    commands = CommandReader(state.read_database, state.component_name)
    events = commands.events_of(aggregate.id, MAX_ITEMS_PER_REPORT_LIST, aggregate.type)
    descriptions = []
    for event, at in events:
        body = json.loads(event.body)
        description = {
            "type": event.type,
            "version": event.headers.get("aggregate-version"),
            "body": body,
            "summary": summarise_event_body(body, event.headers),
            "caused_by": event.headers.get("causation-id"),
            "at": at,
            "is_waiting": at is None,
        }
        descriptions.append(description)
    return descriptions
