"""The pages of causes: groups of dead letters that failed for the same reason."""

from typing import Any

from starlette.responses import Response

from persistence.dead_letters.selection import DeadLetterSelection
from persistence.dead_letters.store import backfill_dead_letter_cause_hashes
from worker.console.errors import RequestError
from worker.console.pages.letter_filters import parse_dead_letter_filter_form
from worker.console.request import ConsoleRequest
from worker.console.roles import ROLE_VIEW_MESSAGE_BODIES
from worker.operations.letters import measure_dead_letter_impact
from worker.runtime.time_options import DURATION_OR_TIME_CLICK_TYPE

MAX_DEAD_LETTER_CAUSES_LISTED = 200
DEAD_LETTERS_SHOWN_PER_CAUSE = 10
DEAD_LETTERS_SAMPLED_FOR_CAUSE_STATS = 100  # For the most affected aggregates and senders.
SORTABLE_COLUMNS = ("count", "kind", "type", "reason", "first_at", "last_at")


def list_dead_letter_causes(request: ConsoleRequest) -> Response:
    """List the largest groups of dead letters that match the filter."""
    state = request.app_state
    filters = parse_dead_letter_filter_form(request)
    backfill_dead_letter_cause_hashes(state.component.database, state.component_name)
    groups = state.dead_letter_groups.largest(MAX_DEAD_LETTER_CAUSES_LISTED, filters.selection)
    causes = [request.redactor.redact_group(group) for group in groups]
    return request.render(
        "groups.html",
        {"groups": request.sort_rows(causes, SORTABLE_COLUMNS)},
        filters=filters,
        kinds=state.dead_letter_groups.kinds(),
        max_shown=MAX_DEAD_LETTER_CAUSES_LISTED,
    )


def show_dead_letter_cause(request: ConsoleRequest) -> Response:
    """Render the page of dead letters with one cause: trend, aggregates, senders and examples."""
    state = request.app_state
    group_id = request.path_params["id"]
    group = state.dead_letter_groups.find(group_id)
    letters = state.dead_letters.newest(
        DeadLetterSelection(group=group_id), DEAD_LETTERS_SAMPLED_FOR_CAUSE_STATS
    )
    if group is None or not letters:
        raise RequestError(404, f"There are no dead letters with the cause {group_id}.")
    shown_letters = letters[:DEAD_LETTERS_SHOWN_PER_CAUSE]
    request.audit_body_access(letters=[letter.id for letter in shown_letters])
    data = {
        "cause": request.redactor.redact_group(group),
        "letters": [request.redactor.redact_dead_letter(letter) for letter in shown_letters],
        "looked_at": len(letters),
        **measure_dead_letter_impact(state.component, letters)._asdict(),
    }
    if not request.has_role(ROLE_VIEW_MESSAGE_BODIES):
        data |= {"most_hit": [], "senders": []}
    return request.render("cause.html", data)


def set_cause_note_owner_or_hold(request: ConsoleRequest) -> Response:
    """Set the note or the owner of a group of dead letters, put it on hold, or release it."""
    group_id = request.path_params["id"]
    fields = dict(request.fields)
    changes: dict[str, Any] = {name: fields[name] for name in ("note", "owner") if name in fields}
    if "on_hold" in fields:
        changes["on_hold"] = fields["on_hold"] == "true"
    if changes.get("on_hold"):
        held_until = request.parse_field("held_until", DURATION_OR_TIME_CLICK_TYPE)
        if held_until:
            changes["held_until"] = held_until
    request.audited_actions().annotate_group(group_id, changes)
    return request.redirect_or_json(f"/groups/{group_id}", group=group_id, **changes)
