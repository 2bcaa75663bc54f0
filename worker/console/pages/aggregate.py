"""The page of one aggregate: its state, events, waiting commands and dead letters."""

import json
from collections.abc import Sequence
from dataclasses import fields, replace
from typing import Any
from uuid import UUID

from starlette.responses import Response

from domain.exceptions import NotFound
from persistence.operations.aggregates import AggregateReference
from persistence.operations.commands import CommandReader
from persistence.operations.selection import ALL_DEAD_LETTERS
from worker.console.errors import RequestError
from worker.console.event_summary import summarise_event_body
from worker.console.pages.aggregate_field import AggregateIdField
from worker.console.request import ConsoleRequest
from worker.console.state import ConsoleState
from worker.operations import history, waiting
from worker.operations.aggregate_lookup import restrict_to_aggregate
from worker.operations.letters import cause_of_dead_letter


def show_aggregate(request: ConsoleRequest) -> Response:
    """Show the search form for aggregates, and the aggregate with the requested type and id."""
    state = request.app_state
    type_names = sorted(aggregate.name for aggregate in state.component.aggregates)
    type_name = request.field("type")
    id_text = request.field("id")
    if id_text and type_name and type_name not in type_names:
        raise RequestError(422, f"There is no type of this name, but {', '.join(type_names)}.")
    candidates = request.parse_filter_field("id", AggregateIdField(state.component, type_name))
    data: dict[str, Any] = {
        "types": type_names,
        "type": type_name or type_names[0],
        "id": id_text,
        "view": None,
    }
    filter_fields = {}
    if candidates:
        aggregate, view = _find_first_stored_aggregate(state, candidates)
        request.audit_body_access(aggregate=str(aggregate.id), aggregate_type=aggregate.type)
        data["type"] = aggregate.type
        data["view"] = view
        filter_fields = {"aggregate": str(aggregate.id)}
        if type_filter := _type_to_filter_by(aggregate):
            filter_fields["aggregate_type"] = type_filter
        data["events"] = _read_recent_aggregate_events(state, aggregate)
        data["letters"] = _read_dead_letters_of_aggregate(state, aggregate)
        data["waiting"] = _read_waiting_commands_of_aggregate(state, aggregate)
    return request.render("aggregate.html", data, filter_fields=filter_fields)


def _type_to_filter_by(aggregate: AggregateReference) -> str | None:
    """Return the type for a filter. A UUID needs none, and then finds malformed messages too."""
    return None if isinstance(aggregate.id, UUID) else aggregate.type


def _find_first_stored_aggregate(
    state: ConsoleState, candidates: Sequence[AggregateReference]
) -> tuple[AggregateReference, dict[str, Any] | None]:
    """Return the first aggregate by type name that exists, with its state; else the first one."""
    ordered = sorted(candidates, key=lambda candidate: candidate.type)
    for candidate in ordered:
        view = _read_aggregate_view_fields(state, candidate)
        if view is not None:
            return candidate, view
    return ordered[0], None


def _read_aggregate_view_fields(
    state: ConsoleState, aggregate: AggregateReference
) -> dict[str, Any] | None:
    """Return an aggregate's current state as a dictionary, or None if it does not exist."""
    with state.component.read_database() as database:
        try:
            view = state.component.queries(aggregate.type, database).get(aggregate.id)
        except NotFound:
            return None
        return {field.name: getattr(view, field.name) for field in fields(view)}


def _read_recent_aggregate_events(
    state: ConsoleState, aggregate: AggregateReference
) -> list[dict[str, Any]]:
    """Return the aggregate's recent events, including those that still wait in the outbox."""
    commands = CommandReader(state.read_database, state.component_name)
    events = commands.events_of(aggregate.id, history.MAX_ITEMS_PER_REPORT_LIST, aggregate.type)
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


def _read_dead_letters_of_aggregate(
    state: ConsoleState, aggregate: AggregateReference
) -> list[dict[str, Any]]:
    selection = restrict_to_aggregate(
        ALL_DEAD_LETTERS, state.component, str(aggregate.id), _type_to_filter_by(aggregate)
    )
    descriptions = []
    for letter in state.dead_letters.newest(selection, history.MAX_ITEMS_PER_REPORT_LIST):
        description = {name: getattr(letter, name) for name in history.LISTED_DEAD_LETTER_FIELDS}
        description["cause_id"] = cause_of_dead_letter(letter)
        descriptions.append(description)
    return descriptions


def _read_waiting_commands_of_aggregate(
    state: ConsoleState, aggregate: AggregateReference
) -> list[dict[str, Any]]:
    commands = replace(state.waiting_commands, aggregates=[aggregate])
    rows = commands.due_next(history.MAX_ITEMS_PER_REPORT_LIST)
    return [waiting.describe_waiting_command(state.component, row) for row in rows]
