"""Pages: events."""

from asyncio import sleep
from collections.abc import AsyncIterator, Callable
from contextlib import suppress
from typing import Any

import click
from sse_starlette import EventSourceResponse
from starlette.responses import Response

from persistence.engine.errors import PersistenceError
from persistence.operations.commands import Commands
from worker.console.errors import Refusal
from worker.console.live_events import Listener, Live
from worker.console.redaction import without_body
from worker.console.request import ConsoleRequest
from worker.console.roles import BODIES, READ
from worker.console.tokens import Token
from worker.operations import sending
from worker.runtime.showing import json_text

Ask = Callable[[], Token | None]


def events(request: ConsoleRequest) -> Response:
    request.parse_filter("aggregate", click.UUID)
    texts = {name: request.field(name) or "" for name in ("type", "aggregate", "correlation")}
    return request.answer("events.html", {"given": texts})


def stream(request: ConsoleRequest) -> Response:
    state, types = request.app_state, tuple(request.parse_all("type", click.STRING))
    listener = Listener(types, request.parse("aggregate", click.UUID), request.field("correlation"))
    with suppress(PersistenceError):  # events come from the broker
        for command in reversed(Commands(state.reader, state.name).newest(100)):
            if command.outcome:
                listener.hear(command.outcome)
    listener.missed = 0
    if not state.live.join(listener):
        raise Refusal(503, "Too many pages look at events.")
    request.record_look(events=[*listener.types, listener.aggregate or "all"])
    return EventSourceResponse(_follow(state.live, listener, request.state.ask_again))


async def _follow(live: Live, listener: Listener, ask: Ask) -> AsyncIterator[dict[str, str]]:
    """Give news as long as the user may read them: `ask` tells who that is by now."""
    try:
        while not live.closed.is_set() and (user := ask()) and READ in user.roles:
            if news := _news(listener, bodies=BODIES in user.roles):
                yield {"data": json_text(news)}
            await sleep(0.5)
    finally:
        live.leave(listener)


def _news(listener: Listener, *, bodies: bool) -> dict[str, Any]:
    """Return the latest events and how many there were besides, and what is wrong."""
    events = [sending.content_of(listener.events.popleft()) for _ in range(len(listener.events))]
    missed, listener.missed = listener.missed, 0
    if not (events or listener.trouble):
        return {}
    shown = events if bodies else [without_body(event) for event in events]
    return {"events": shown, "missed": missed, "trouble": listener.trouble}
