"""Pages: aggregate."""

import json
from contextlib import suppress
from dataclasses import fields
from typing import Any

import click
from starlette.responses import Response

from domain.exceptions import NotFound
from persistence.operations.commands import Commands
from persistence.operations.groups import Selection
from worker.console.errors import Refusal
from worker.console.request import ConsoleRequest
from worker.operations import sending


def aggregate(request: ConsoleRequest) -> Response:
    state = request.app_state
    types = sorted(kind.name for kind in state.component.aggregates)
    type, aggregate_id = request.field("type") or types[0], request.parse_filter("id", click.UUID)
    page: dict[str, Any] = {"types": types, "type": type, "id": request.field("id"), "view": None}
    if aggregate_id:
        if type not in types:
            raise Refusal(422, f"There is no type of this name, but {', '.join(types)}.")
        request.record_look(aggregate=str(aggregate_id))
        with state.component.read_database() as database, suppress(NotFound):
            view = state.component.queries(type, database).get(aggregate_id)
            page["view"] = {f.name: getattr(view, f.name) for f in fields(view)}
        events = Commands(state.reader, state.name).events_of(aggregate_id, sending.SHOWN)
        letters = state.letters.newest(Selection(aggregate=aggregate_id), sending.SHOWN)
        waiting = state.waiting.soonest(sending.SHOWN, naming=str(aggregate_id))
        page |= {
            "events": [
                {
                    "type": event.type,
                    "version": event.headers.get("aggregate-version"),
                    "body": json.loads(event.body),
                    "caused_by": event.headers.get("causation-id"),
                    "at": at,
                    "is_waiting": at is None,
                }
                for event, at in events
            ],
            "letters": [{n: getattr(one, n) for n in sending.OF_LETTERS} for one in letters],
            "waiting": [sending.described(state.component, row) for row in waiting],
        }
    of_every_event = "event_id", "command_id", "timestamp"  # which say nothing of this one
    return request.answer("aggregate.html", page, quiet=of_every_event)
