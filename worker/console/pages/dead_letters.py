"""The pages of dead letters, and of their causes: groups that failed for the same reason."""

from asyncio import Semaphore
from collections.abc import AsyncIterator, Iterator
from functools import partial
from itertools import chain, islice
from typing import Any

from starlette.concurrency import run_in_threadpool
from starlette.responses import Response, StreamingResponse

from persistence.dead_letters.selection import DeadLetterSelection
from persistence.dead_letters.store import backfill_dead_letter_cause_hashes
from worker.console.errors import RequestError, invalid_field_error
from worker.console.pages.filters import parse_dead_letter_filter, parse_dead_letter_filter_form
from worker.console.request import ConsoleRequest
from worker.console.tokens import ROLE_PURGE, ROLE_REPLAY, ROLE_SEND, ROLE_VIEW_MESSAGE_BODIES
from worker.operations.aggregate_lookup import aggregate_of_dead_letter
from worker.operations.correcting import is_editable
from worker.operations.letters import (
    MAX_LETTERS_SAMPLED_PER_CAUSE,
    find_letter,
    measure_dead_letter_impact,
)
from worker.operations.tasks import (
    CORRECTED_TASK_WARNING,
    REPLAYED_TASK_NOTICE,
    find_subject_of_task,
    is_task_letter,
)
from worker.runtime.units import DURATION_OR_TIME_CLICK_TYPE

DEAD_LETTERS_PER_PAGE = 100
EXPORT_CHUNK_LINES = 10  # A line can be as large as a megabyte.
SORTABLE_COLUMNS = ("id", "kind", "type", "reason")

MAX_DEAD_LETTER_CAUSES_LISTED = 200
DEAD_LETTERS_SHOWN_PER_CAUSE = 10
SORTABLE_CAUSE_COLUMNS = ("count", "kind", "type", "reason", "first_at", "last_at")


def list_dead_letters(request: ConsoleRequest) -> Response:
    """List one page of the dead letters that match the filter.

    `sort=id` sorts all dead letters, and the field `after` then continues the list. Any other
    `sort` orders only the rows of one page.
    """
    state = request.app_state
    filters = parse_dead_letter_filter_form(request).pinned(state.dead_letters)
    if request.field("sort") == "id":
        read_letters = partial(state.dead_letters.oldest, filters.selection)
        cursor_field = "after"
    else:
        read_letters = partial(state.dead_letters.newest, filters.selection)
        cursor_field = "before"
    rows, has_more = request.read_one_page(read_letters, DEAD_LETTERS_PER_PAGE, cursor_field)
    request.audit_body_access(letters=[letter.id for letter in rows])
    letters = [request.redactor.redact_dead_letter(letter) for letter in rows]
    is_only_page = not has_more and request.field(cursor_field) is None
    data = {
        "letters": request.sort_rows(letters, SORTABLE_COLUMNS),
        "count": len(rows) if is_only_page else state.dead_letters.count(filters.selection),
        "more": has_more,
    }
    group_id = filters.texts["group"]
    group = state.dead_letter_groups.find(group_id) if group_id else None
    if group:
        group = request.redactor.redact_group(group)
    kinds = state.dead_letter_groups.kinds()
    return request.render("letters.html", data, filters=filters, group=group, kinds=kinds)


def show_dead_letter(request: ConsoleRequest) -> Response:
    """Show one dead letter, with links to the previous and the next letter of its cause."""
    state = request.app_state
    letter = find_letter(state.dead_letters, request.id_from_path())
    request.audit_body_access(letters=[letter.id])
    permissions = {
        role: request.has_role(role) for role in (ROLE_REPLAY, ROLE_PURGE, ROLE_VIEW_MESSAGE_BODIES)
    }
    # A correction replays the letter, shows its body, and sends a command that the user wrote.
    permissions["correct"] = all(
        map(request.has_role, (ROLE_REPLAY, ROLE_VIEW_MESSAGE_BODIES, ROLE_SEND))
    )
    data = {
        "letter": request.redactor.redact_dead_letter(letter),
        "may": permissions,
        "error": None,
    }
    is_task = is_task_letter(state.component, letter)
    if not request.has_role(ROLE_VIEW_MESSAGE_BODIES):  # The id comes from the body.
        aggregate = None
    elif is_task:
        aggregate = find_subject_of_task(state.component, state.read_database, letter)
    else:
        aggregate = aggregate_of_dead_letter(state.component, letter)
    neighbours: dict[str, Any] = {"previous": [], "next": []}
    if letter.fingerprint:
        # Lists show the newest letter first, so "previous" is the next newer one.
        same_cause = DeadLetterSelection(group=letter.fingerprint)
        neighbours["previous"] = state.dead_letters.oldest(same_cause, 1, letter.id)
        neighbours["next"] = state.dead_letters.newest(same_cause, 1, letter.id)
    task_notices = None
    if is_task:
        task_notices = {"replay": REPLAYED_TASK_NOTICE, "correct": CORRECTED_TASK_WARNING}
    return request.render(
        "letter.html",
        data,
        aggregate=aggregate,
        is_editable=is_editable(state.component, letter),
        task_notices=task_notices,
        **neighbours,
    )


def export_dead_letters(request: ConsoleRequest) -> Response:
    """Stream the selected dead letters as JSON Lines, in the format of `worker dead export`."""
    lines = request.audited_actions().export(parse_dead_letter_filter(request).selection)
    # Read the first line before the response starts, while an error can still set the status.
    first_line = next(lines, "")
    request.log_body_access(letters="those of the export in the audit")
    return StreamingResponse(
        stream_in_chunks(chain([first_line], lines), request.app_state.search_slots),
        media_type="application/jsonl",
        headers={"Content-Disposition": 'attachment; filename="dead-letters.jsonl"'},
    )


async def stream_in_chunks(lines: Iterator[str], search_slots: Semaphore) -> AsyncIterator[str]:
    """Yield a blocking iterator's lines in chunks, each read in a thread under a semaphore."""

    def read_chunk() -> list[str]:
        return list(islice(lines, EXPORT_CHUNK_LINES))

    while True:
        async with search_slots:
            chunk = await run_in_threadpool(read_chunk)
        yield "".join(chunk)
        if len(chunk) < EXPORT_CHUNK_LINES:
            return


def list_dead_letter_causes(request: ConsoleRequest) -> Response:
    """List the largest groups of dead letters that match the filter."""
    state = request.app_state
    filters = parse_dead_letter_filter_form(request)
    backfill_dead_letter_cause_hashes(state.component.database, state.component_name)
    groups = state.dead_letter_groups.largest(MAX_DEAD_LETTER_CAUSES_LISTED, filters.selection)
    causes = [request.redactor.redact_group(group) for group in groups]
    return request.render(
        "groups.html",
        {"groups": request.sort_rows(causes, SORTABLE_CAUSE_COLUMNS)},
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
        DeadLetterSelection(group=group_id), MAX_LETTERS_SAMPLED_PER_CAUSE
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
    return request.render("cause.html", data, is_editable=is_editable(state.component, letters[0]))


def set_cause_note_owner_or_hold(request: ConsoleRequest) -> Response:
    """Set the note or the owner of a group of dead letters, put it on hold, or release it.

    A form sends the texts that it began with as `old_note` and `old_owner`. A text is then saved
    only if the user has changed it, and only if nobody else has.
    """
    group_id = request.path_params["id"]
    location = f"/groups/{group_id}"
    fields = dict(request.fields)
    changes: dict[str, Any] = {
        name: fields[name]
        for name in ("note", "owner")
        if name in fields and fields[name] != fields.get(f"old_{name}")
    }
    expected = _require_unchanged_texts(request, group_id, changes)
    if "on_hold" in fields:
        changes["on_hold"] = fields["on_hold"] == "true"
    if changes.get("on_hold"):
        held_until = request.parse_field("held_until", DURATION_OR_TIME_CLICK_TYPE)
        if held_until:
            changes["held_until"] = held_until
    if not changes and "old_note" in fields:
        return request.redirect_or_json(location, "Nothing was changed.", group=group_id)
    request.audited_actions().annotate_group(group_id, changes, expected)
    return request.redirect_or_json(location, _describe_changes(changes), group=group_id, **changes)


def _require_unchanged_texts(
    request: ConsoleRequest, group_id: str, changes: dict[str, Any]
) -> dict[str, str | None]:
    """Return the stored texts that a form replaces, or raise if they are not those that it saw."""
    fields = dict(request.fields)
    names = [name for name in changes if f"old_{name}" in fields]
    group = request.app_state.dead_letter_groups.find(group_id) if names else None
    stored = {name: getattr(group, name) for name in names} if group else {}
    for name, text in stored.items():
        # The field of a form has no line breaks.
        if (text or "").split() not in (fields[f"old_{name}"].split(), changes[name].split()):
            message = (
                f'Somebody else has changed the {name} to "{text or ""}", so nothing was saved.'
                " Reload the page, and add your text to it."
            )
            raise invalid_field_error(name, message, 409)
    return stored


def _describe_changes(changes: dict[str, Any]) -> str:
    sentences = [f"Saved the {name}." for name in ("owner", "note") if name in changes]
    if "on_hold" in changes:
        sentences.append("The cause is on hold." if changes["on_hold"] else "Released the cause.")
    return " ".join(sentences)
