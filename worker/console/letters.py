"""Dead letters and commands that wait: looked at, sent again, ended."""

from asyncio import Semaphore
from collections.abc import AsyncIterator, Callable, Iterator
from dataclasses import replace
from functools import partial
from itertools import chain, islice
from threading import Event, Thread
from typing import Any
from uuid import UUID

import click
from starlette.concurrency import run_in_threadpool
from starlette.responses import Response, StreamingResponse

from domain.messages import CancelCommand
from persistence.engine.errors import PersistenceError
from persistence.messages.dead_letters import DeadLetterView, fill_in
from persistence.operations.commands import Waiting
from persistence.operations.groups import Selection
from worker.console.request import NUMBER, ConsoleRequest, wrong_field
from worker.console.state import Replay
from worker.console.visitors import BODIES, PURGE, REPLAY, SEND, Refusal
from worker.operations.actions import Actions, chosen
from worker.operations.letters import content, corrected, find_letter, hit_by, owner_of, preview
from worker.operations.sending import described, why_left
from worker.runtime.exceptions import NotReplayable, Stopped
from worker.runtime.logs import log
from worker.runtime.showing import AGO, MOMENT

PAGE = 100
SAMPLES = 10  # letters on the page of a cause
MOST = 200  # groups on a page
READ = 2000  # letters that a preview reads at most
BATCH = 10  # lines, each of up to a megabyte, of an export that are read in one turn

# What of a letter needs no role bodies.
OPEN = {"id", "kind", "command_id", "type", "attempts", "body_bytes", "died_at", "group"}

FILTERS: dict[str, click.ParamType[Any]] = {
    **dict.fromkeys(("kind", "type", "group", "text"), click.STRING),
    **{"aggregate": click.UUID, "since": MOMENT, "until": MOMENT},
}


class Filters:
    """Which letters are chosen, and the `fields` that say so."""

    def __init__(self, request: ConsoleRequest, *, of_page: bool = False) -> None:
        """`of_page`: the page shows what is wrong with them, and no letters."""
        parse = request.parse_filter if of_page else request.parse
        options = {name: parse(name, kind) for name, kind in FILTERS.items()}
        ids = tuple(request.parse_all("id", NUMBER))
        self.selection = chosen(request.app_state.reader, ids, **options)
        self.texts = {name: request.field(name) or "" for name in FILTERS}
        self.fields = [(name, text) for name, text in self.texts.items() if text]
        self.fields += [("id", str(letter_id)) for letter_id in ids]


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


def choice(request: ConsoleRequest) -> Response:
    """Show what a replay would send, and what it would leave; nothing is changed."""
    filters, state = Filters(request), request.app_state
    selection, ids = request.actions().replayable(filters.selection, request.number("up_to"))
    outlook = preview(state.component, state.letters, ids[:READ])
    page = {
        "count": len(ids),
        "everything": state.letters.count(selection),
        "up_to": selection.up_to,
        "read": min(len(ids), READ),
        "readable": outlook.readable,
        "reasons": [(request.outline(reason), count) for reason, count in outlook.reasons[:10]],
    }
    return request.answer("chosen.html", page, filters=filters)


def replay(request: ConsoleRequest) -> Response:
    """Replay what is chosen in batches; the page of the operation tells what comes of it."""
    selection, rate = Filters(request).selection, request.parse("rate", click.FLOAT)
    if rate is not None and not 0.1 <= rate <= 1e6:
        raise wrong_field("rate", "Enter a number from 0.1 to 1,000,000.")
    fill_in(request.app_state.component.database, request.app_state.name)
    selection, ids = request.actions().replayable(selection, request.number("up_to"))
    first = request.number("first", least=1)
    _require_letters(request, len(ids), first)
    return _begin_replay(request, selection, ids[:first], rate)


def _begin_replay(
    request: ConsoleRequest, selection: Selection, ids: list[int], rate: float | None
) -> Response:
    """Replay in a thread, with a database of its own."""
    state = request.app_state
    state.replays = {n: replay for n, replay in state.replays.items() if replay.thread.is_alive()}
    if len(state.replays) >= 3:
        raise Refusal(409, "Three replays go on already: wait for one, or stop one.")
    component, stop = state.compose(), Event()

    def watch(*_: object) -> None:
        if stop.is_set():
            raise Stopped

    def run() -> None:
        with component.database:
            try:
                replaying.finish()
            except PersistenceError as error:  # the operation's row says so, too
                log.warning("A replay was broken off", error=str(error))

    try:
        number, replaying = Actions(component, request.actor).replay(selection, ids, watch, rate)
    except PersistenceError:
        component.database.dispose()
        raise
    thread = Thread(target=run, name="replay", daemon=True)
    thread.start()
    state.replays[number] = Replay(thread, stop)
    return request.done(f"/operations/{number}", operation=number, letters=len(ids))


def replay_letter(request: ConsoleRequest) -> Response:
    try:
        command_id = request.actions().replay_letter(request.id())
    except NotReplayable as error:
        raise Refusal(409, request.outline(str(error))) from error
    place = f"/command?id={command_id}" if command_id else "/operations"
    return request.done(place, letters=1, command_id=command_id and str(command_id))


def correct(request: ConsoleRequest) -> Response:
    """Check a corrected body against the schema, or send it as a command of its own."""
    body = dict(request.fields).get("body", "").encode(errors="surrogatepass")
    state = request.app_state
    letter = find_letter(state.letters, request.id())
    if letter.type == CancelCommand.__name__:
        request.require(PURGE)
    if request.field("check"):
        corrected(state.component, letter, body)
        return request.done(f"/letters/{letter.id}", fits=True)
    command_id = str(request.actions().correct(letter, body))
    return request.done(f"/command?id={command_id}", command_id=command_id)


def purge(request: ConsoleRequest) -> Response:
    """Throw away what is chosen, those of groups on hold, too."""
    selection, up_to = Filters(request).selection, request.number("up_to")
    if up_to is None:
        raise Refusal(422, "Say up_to, the last letter that counts: see /letters/chosen.")
    selection = replace(selection, up_to=up_to)
    _require_letters(request, request.app_state.letters.count(selection))
    return request.done("/groups", purged=sum(request.actions().purge(selection)))


def _require_letters(request: ConsoleRequest, count: int, first: int | None = None) -> None:
    request.require_count(count, first)
    if not count:
        raise Refusal(409, "No dead letter fits.")


def _content(request: ConsoleRequest, letter: DeadLetterView) -> dict[str, Any]:
    values = content(letter)
    if not request.may(BODIES):
        values = {name: value if name in OPEN else None for name, value in values.items()}
    reason = request.reason(letter.reason, letter.kind)
    return {**values, "is_whole": letter.is_whole, "reason": reason}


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
