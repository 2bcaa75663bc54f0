"""Pages: dead letters."""

from asyncio import Semaphore
from collections.abc import AsyncIterator, Iterator
from functools import partial
from itertools import chain, islice
from typing import Any

from starlette.concurrency import run_in_threadpool
from starlette.responses import Response, StreamingResponse

from persistence.messages.dead_letters import DeadLetterView
from persistence.operations.groups import Selection
from worker.console.pages.letter_filters import Filters
from worker.console.request import ConsoleRequest
from worker.console.roles import BODIES, PURGE, REPLAY, SEND
from worker.operations.letters import content, find_letter, owner_of

PAGE = 100
BATCH = 10  # lines, each of up to a megabyte, of an export that are read in one turn

# What of a letter needs no role bodies.
OPEN = {"id", "kind", "command_id", "type", "attempts", "body_bytes", "died_at", "group"}


def letters(request: ConsoleRequest) -> Response:
    filters, state = Filters(request, of_page=True), request.app_state
    oldest_first = request.field("sort") == "id"
    read = state.letters.oldest if oldest_first else state.letters.newest
    border = "after" if oldest_first else "before"
    rows, more = request.page(partial(read, filters.selection), PAGE, border)
    request.record_look(letters=[letter.id for letter in rows])
    letters = [_content(request, letter) for letter in rows]
    page = {
        "letters": request.in_order(letters, "id", "kind", "type", "reason"),
        "count": state.letters.count(filters.selection),
        "more": more,
    }
    group = state.groups.find(filters.texts["group"]) if filters.texts["group"] else None
    group, kinds = group and request.cause(group), state.groups.kinds()
    return request.answer("letters.html", page, filters=filters, group=group, kinds=kinds)


def letter(request: ConsoleRequest) -> Response:
    state = request.app_state
    letter = find_letter(state.letters, request.id())
    request.record_look(letters=[letter.id])
    # A corrected body is a command of one's own, made of another's body.
    can_correct = all(map(request.may, (REPLAY, BODIES, SEND)))
    may = {role: request.may(role) for role in (REPLAY, PURGE, BODIES)} | {"correct": can_correct}
    page = {"letter": _content(request, letter), "may": may, "error": None}
    owner = owner_of(state.component, letter)
    if not (isinstance(owner, tuple) and request.may(BODIES)):
        owner = None
    neighbours: dict[str, Any] = {}
    if letter.fingerprint:  # the letters of its cause before and after it, as lists have them
        cause = Selection(group=letter.fingerprint)
        neighbours["previous"] = state.letters.oldest(cause, 1, letter.id)
        neighbours["next"] = state.letters.newest(cause, 1, letter.id)
    return request.answer("letter.html", page, owner=owner, **neighbours)


def export(request: ConsoleRequest) -> Response:
    """Give the letters as JSON lines, as `dead export` does."""
    lines = request.actions().export(Filters(request).selection)
    first = next(lines, "")  # what is wrong is told by a status, which is sent before the rest
    request.log_look(letters="those of the export in the audit")
    return StreamingResponse(
        in_batches(chain([first], lines), request.app_state.search_turns),
        media_type="application/jsonl",
        headers={"Content-Disposition": 'attachment; filename="dead-letters.jsonl"'},
    )


async def in_batches(lines: Iterator[str], turns: Semaphore) -> AsyncIterator[str]:
    """Give lines that are found one after the other, with a turn for each batch of them."""
    more = True
    while more:
        async with turns:
            batch = await run_in_threadpool(lambda: list(islice(lines, BATCH)))
        more = len(batch) == BATCH
        yield "".join(batch)


def _content(request: ConsoleRequest, letter: DeadLetterView) -> dict[str, Any]:
    values = content(letter)
    if not request.may(BODIES):
        values = {name: value if name in OPEN else None for name, value in values.items()}
    reason = request.reason(letter.reason, letter.kind)
    return {**values, "is_whole": letter.is_whole, "reason": reason}
