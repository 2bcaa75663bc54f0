"""The page of one aggregate: its state, events, waiting commands and dead letters."""

import json
from dataclasses import fields
from typing import Any
from uuid import UUID

import click
from starlette.responses import Response

from domain.exceptions import NotFound
from persistence.operations.commands import CommandReader
from persistence.operations.selection import DeadLetterSelection
from worker.console.errors import RequestError
from worker.console.request import ConsoleRequest
from worker.console.state import ConsoleState
from worker.operations import history, waiting

# Every event has these fields, so the page's one-line summaries leave them out.
COMMON_EVENT_FIELDS = ("event_id", "command_id", "timestamp")


def show_aggregate(request: ConsoleRequest) -> Response:
    """Show the search form for aggregates, and the aggregate with the requested type and id."""
    state = request.app_state
    type_names = sorted(aggregate.name for aggregate in state.component.aggregates)
    type_name = request.field("type") or type_names[0]
    aggregate_id = request.parse_filter_field("id", click.UUID)
    data: dict[str, Any] = {
        "types": type_names,
        "type": type_name,
        "id": request.field("id"),
        "view": None,
    }
    if aggregate_id:
        if type_name not in type_names:
            raise RequestError(422, f"There is no type of this name, but {', '.join(type_names)}.")
        request.audit_body_access(aggregate=str(aggregate_id))
        data["view"] = _read_aggregate_view_fields(state, type_name, aggregate_id)
        data["events"] = _read_recent_aggregate_events(state, aggregate_id)
        data["letters"] = _read_dead_letters_of_aggregate(state, aggregate_id)
        data["waiting"] = _read_waiting_commands_of_aggregate(state, aggregate_id)
    return request.render("aggregate.html", data, common_event_fields=COMMON_EVENT_FIELDS)


def _read_aggregate_view_fields(
    state: ConsoleState, type_name: str, aggregate_id: UUID
) -> dict[str, Any] | None:
    """Return an aggregate's current state as a dictionary, or None if it does not exist."""
    with state.component.read_database() as database:
        try:
            view = state.component.queries(type_name, database).get(aggregate_id)
        except NotFound:
            return None
        return {field.name: getattr(view, field.name) for field in fields(view)}


def _read_recent_aggregate_events(state: ConsoleState, aggregate_id: UUID) -> list[dict[str, Any]]:
    """Return the aggregate's recent events, including those that still wait in the outbox."""
    commands = CommandReader(state.read_database, state.component_name)
    return [
        {
            "type": event.type,
            "version": event.headers.get("aggregate-version"),
            "body": json.loads(event.body),
            "caused_by": event.headers.get("causation-id"),
            "at": at,
            "is_waiting": at is None,
        }
        for event, at in commands.events_of(aggregate_id, history.MAX_ITEMS_PER_REPORT_LIST)
    ]


def _read_dead_letters_of_aggregate(
    state: ConsoleState, aggregate_id: UUID
) -> list[dict[str, Any]]:
    letters = state.dead_letters.newest(
        DeadLetterSelection(aggregate=aggregate_id), history.MAX_ITEMS_PER_REPORT_LIST
    )
    return [
        {name: getattr(letter, name) for name in history.LISTED_DEAD_LETTER_FIELDS}
        for letter in letters
    ]


def _read_waiting_commands_of_aggregate(
    state: ConsoleState, aggregate_id: UUID
) -> list[dict[str, Any]]:
    rows = state.waiting_commands.due_next(
        history.MAX_ITEMS_PER_REPORT_LIST, containing=str(aggregate_id)
    )
    return [waiting.describe_waiting_command(state.component, row) for row in rows]
