"""The pages that list, show and export dead letters."""

from asyncio import Semaphore
from collections.abc import AsyncIterator, Iterator
from functools import partial
from itertools import chain, islice
from typing import Any

from starlette.concurrency import run_in_threadpool
from starlette.responses import Response, StreamingResponse

from persistence.dead_letters.selection import DeadLetterSelection
from worker.console.pages.letter_filters import (
    parse_dead_letter_filter,
    parse_dead_letter_filter_form,
)
from worker.console.request import ConsoleRequest
from worker.console.roles import ROLE_PURGE, ROLE_REPLAY, ROLE_SEND, ROLE_VIEW_MESSAGE_BODIES
from worker.operations.aggregate_lookup import aggregate_of_dead_letter
from worker.operations.letters import find_letter
from worker.operations.tasks import CORRECTED_TASK_WARNING, REPLAYED_TASK_NOTICE, is_task_letter

DEAD_LETTERS_PER_PAGE = 100
EXPORT_CHUNK_LINES = 10  # A line can be as large as a megabyte.
SORTABLE_COLUMNS = ("id", "kind", "type", "reason")


def list_dead_letters(request: ConsoleRequest) -> Response:
    """List one page of the dead letters that match the filter."""
    state = request.app_state
    filters = parse_dead_letter_filter_form(request)
    if request.field("sort") == "id":
        read_letters = partial(state.dead_letters.oldest, filters.selection)
        cursor_field = "after"
    else:
        read_letters = partial(state.dead_letters.newest, filters.selection)
        cursor_field = "before"
    rows, has_more = request.read_one_page(read_letters, DEAD_LETTERS_PER_PAGE, cursor_field)
    request.audit_body_access(letters=[letter.id for letter in rows])
    letters = [request.redactor.redact_dead_letter(letter) for letter in rows]
    data = {
        "letters": request.sort_rows(letters, SORTABLE_COLUMNS),
        "count": state.dead_letters.count(filters.selection),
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
    aggregate = None
    if request.has_role(ROLE_VIEW_MESSAGE_BODIES):  # The id comes from the body.
        aggregate = aggregate_of_dead_letter(state.component, letter)
    neighbours: dict[str, Any] = {"previous": [], "next": []}
    if letter.fingerprint:
        # Lists show the newest letter first, so "previous" is the next newer one.
        same_cause = DeadLetterSelection(group=letter.fingerprint)
        neighbours["previous"] = state.dead_letters.oldest(same_cause, 1, letter.id)
        neighbours["next"] = state.dead_letters.newest(same_cause, 1, letter.id)
    task_notices = None
    if is_task_letter(state.component, letter):
        task_notices = {"replay": REPLAYED_TASK_NOTICE, "correct": CORRECTED_TASK_WARNING}
    return request.render(
        "letter.html", data, aggregate=aggregate, task_notices=task_notices, **neighbours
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
