"""Pages: causes."""

from typing import Any

from starlette.responses import Response

from persistence.messages.dead_letters import fill_in
from persistence.operations.groups import Selection
from worker.console.errors import Refusal
from worker.console.pages.dead_letters import PAGE, _content
from worker.console.pages.letter_filters import Filters
from worker.console.request import ConsoleRequest
from worker.console.roles import BODIES
from worker.operations.letters import hit_by
from worker.runtime.showing import MOMENT

SAMPLES = 10  # letters on the page of a cause
MOST = 200  # groups on a page


def groups(request: ConsoleRequest) -> Response:
    filters, state = Filters(request, of_page=True), request.app_state
    fill_in(state.component.database, state.name)
    causes = [request.cause(group) for group in state.groups.largest(MOST, filters.selection)]
    columns = "count", "kind", "type", "reason", "first_at", "last_at"
    page = {"groups": request.in_order(causes, *columns)}
    kinds = state.groups.kinds()
    return request.answer("groups.html", page, filters=filters, kinds=kinds, most=MOST)


def cause(request: ConsoleRequest) -> Response:
    """Show one cause: how it grows, whom it hits, where it comes from, and its latest letters."""
    state, group_id = request.app_state, request.path_params["id"]
    group = state.groups.find(group_id)
    latest = state.letters.newest(Selection(group=group_id), PAGE)
    if group is None or not latest:
        raise Refusal(404, f"There are no letters of the cause {group_id}.")
    request.record_look(letters=[letter.id for letter in latest[:SAMPLES]])
    page = {
        "cause": request.cause(group),
        "letters": [_content(request, letter) for letter in latest[:SAMPLES]],
        "looked_at": len(latest),
        **hit_by(state.component, latest)._asdict(),
    }
    if not request.may(BODIES):
        page |= {"most_hit": [], "senders": []}
    return request.answer("cause.html", page)


def annotate(request: ConsoleRequest) -> Response:
    """Keep a note, an owner, or that the group is on hold, and until when."""
    group_id, fields = request.path_params["id"], dict(request.fields)
    changes: dict[str, Any] = {name: fields[name] for name in ("note", "owner") if name in fields}
    if "on_hold" in fields:
        changes["on_hold"] = fields["on_hold"] == "true"
    if changes.get("on_hold") and (until := request.parse("held_until", MOMENT)):
        changes["held_until"] = until
    request.actions().say_of_group(group_id, changes)
    return request.done(f"/groups/{group_id}", group=group_id, **changes)
