"""Pages: letter actions."""

from dataclasses import replace
from threading import Event, Thread

import click
from starlette.responses import Response

from domain.messages import CancelCommand
from persistence.engine.errors import PersistenceError
from persistence.messages.dead_letters import fill_in
from persistence.operations.groups import Selection
from worker.console.errors import Refusal, wrong_field
from worker.console.pages.letter_filters import Filters
from worker.console.request import ConsoleRequest
from worker.console.roles import PURGE
from worker.console.state import Replay
from worker.operations.actions import Actions
from worker.operations.letters import corrected, find_letter, preview
from worker.runtime.exceptions import NotReplayable, Stopped
from worker.runtime.logs import log

READ = 2000  # letters that a preview reads at most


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
