"""The pages of causes: groups of dead letters that failed for the same reason."""

from typing import Any

from starlette.responses import Response

from persistence.messages.dead_letters import fill_missing_fingerprints
from persistence.operations.selection import DeadLetterSelection
from worker.console.errors import RequestError
from worker.console.pages.letter_filters import parse_letter_filter_form
from worker.console.request import ConsoleRequest
from worker.console.roles import BODIES
from worker.operations.letters import measure_impact
from worker.runtime.time_options import DURATION_OR_TIME_TYPE

MAX_CAUSES_LISTED = 200
LETTERS_SHOWN_PER_CAUSE = 10
LETTERS_ANALYSED_PER_CAUSE = 100  # For the most affected aggregates and senders.
SORTABLE_COLUMNS = ("count", "kind", "type", "reason", "first_at", "last_at")


def list_causes(request: ConsoleRequest) -> Response:
    """List the largest groups of dead letters that match the filter."""
    state = request.app_state
    filters = parse_letter_filter_form(request)
    fill_missing_fingerprints(state.component.database, state.component_name)
    groups = state.dead_letter_groups.largest(MAX_CAUSES_LISTED, filters.selection)
    causes = [request.redactor.redact_group(group) for group in groups]
    return request.render(
        "groups.html",
        {"groups": request.sort_rows(causes, SORTABLE_COLUMNS)},
        filters=filters,
        kinds=state.dead_letter_groups.kinds(),
        max_shown=MAX_CAUSES_LISTED,
    )


def show_cause(request: ConsoleRequest) -> Response:
    """Show one group of dead letters: its trend, aggregates, senders and latest letters."""
    state = request.app_state
    group_id = request.path_params["id"]
    group = state.dead_letter_groups.find(group_id)
    letters = state.dead_letters.newest(
        DeadLetterSelection(group=group_id), LETTERS_ANALYSED_PER_CAUSE
    )
    if group is None or not letters:
        raise RequestError(404, f"There are no letters of the cause {group_id}.")
    shown_letters = letters[:LETTERS_SHOWN_PER_CAUSE]
    request.audit_body_access(letters=[letter.id for letter in shown_letters])
    data = {
        "cause": request.redactor.redact_group(group),
        "letters": [request.redactor.redact_dead_letter(letter) for letter in shown_letters],
        "looked_at": len(letters),
        **measure_impact(state.component, letters)._asdict(),
    }
    if not request.has_role(BODIES):
        data |= {"most_hit": [], "senders": []}
    return request.render("cause.html", data)


def annotate_cause(request: ConsoleRequest) -> Response:
    """Set the note or the owner of a group of dead letters, put it on hold, or release it."""
    group_id = request.path_params["id"]
    fields = dict(request.fields)
    changes: dict[str, Any] = {name: fields[name] for name in ("note", "owner") if name in fields}
    if "on_hold" in fields:
        changes["on_hold"] = fields["on_hold"] == "true"
    if changes.get("on_hold"):
        held_until = request.parse_field("held_until", DURATION_OR_TIME_TYPE)
        if held_until:
            changes["held_until"] = held_until
    request.audited_actions().annotate_group(group_id, changes)
    return request.redirect_or_json(f"/groups/{group_id}", group=group_id, **changes)
