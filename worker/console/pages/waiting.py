"""Pages: waiting."""

from collections.abc import Callable
from dataclasses import replace
from functools import partial
from uuid import UUID

import click
from starlette.responses import Response

from persistence.operations.commands import Waiting
from worker.console.errors import Refusal, wrong_field
from worker.console.pages.causes import MOST
from worker.console.pages.dead_letters import PAGE
from worker.console.request import ConsoleRequest
from worker.operations.sending import described, why_left
from worker.runtime.showing import AGO, MOMENT


def waiting(request: ConsoleRequest) -> Response:
    state, skip = request.app_state, request.number("skip") or 0
    filters = request.field("type"), request.parse_filter("since", AGO)
    queue = Waiting(state.reader, state.name, *filters)
    rows = queue.soonest(PAGE, skip=skip)
    commands = [described(state.component, row) for row in rows]
    request.record_look(commands=[str(one["id"]) for one in commands if one["error"]])
    commands = [{**one, "error": request.reason(one["error"]) or None} for one in commands]
    columns = "type", "error", "aggregate_id", "attempt", "since", "due_at"
    page = {
        "commands": request.in_order(commands, *columns),
        "causes": [
            {**cause._asdict(), "error": request.reason(cause.error) or None}
            for cause in queue.causes()[:MOST]
        ],
        "count": queue.count(),
        "skip": skip,
    }
    return request.answer("waiting.html", page, next=skip + PAGE if len(rows) == PAGE else None)


def hurry(request: ConsoleRequest) -> Response:
    return _change(request, "hurried", request.actions().hurry)


def move(request: ConsoleRequest) -> Response:
    if to := request.parse("to", MOMENT):
        return _change(request, "moved", partial(request.actions().hurry, to=to))
    raise wrong_field("to", "Enter a time.")


def cancel(request: ConsoleRequest) -> Response:
    return _change(request, "cancelled", request.actions().cancel)


def _change(request: ConsoleRequest, done: str, change: Callable[..., list[UUID]]) -> Response:
    """Change waiting commands: some by their ids, or all that fit, if the user knows how many."""
    queue, named = request.app_state.waiting, set(request.parse_all("id", click.UUID))
    if bool(named) == bool(request.field("all")):
        raise Refusal(422, "Choose some of them, or all.")
    if named:
        filters, ids = {}, [command_id for command_id in queue.ids() if command_id in named]
    else:
        type, since = request.field("type"), request.parse("since", AGO)
        filters = {"type": type, "since": since, "cause": request.field("cause")}
        ids = replace(queue, type=type, within=since).ids(filters["cause"])
        request.require_count(len(ids))
    left = change(ids, **filters) if ids else []
    if named and len(left) == len(ids) > 1 and not request.wants_json:  # one has its own page
        raise Refusal(409, f"Nothing was changed: the first {why_left(queue.find(left[0]))}.")
    place = f"/command?id={ids[0]}" if len(ids) == 1 else "/waiting"
    return request.done(place, **{done: len(ids) - len(left)})
