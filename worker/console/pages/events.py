"""The page of live events, and the stream of server-sent events that feeds it."""

from asyncio import sleep
from collections.abc import AsyncIterator, Callable
from contextlib import suppress
from typing import Any

import click
from sse_starlette import EventSourceResponse
from starlette.responses import Response

from persistence.engine.errors import PersistenceError
from persistence.operations.commands import CommandReader
from worker.console.errors import RequestError
from worker.console.live_events import LiveEventFeed, LiveEventPageBuffer
from worker.console.redaction import redact_event
from worker.console.request import ConsoleRequest
from worker.console.roles import ROLE_READ, ROLE_VIEW_MESSAGE_BODIES
from worker.console.state import ConsoleState
from worker.console.tokens import ConsoleAccessToken
from worker.operations import events as events_module
from worker.runtime.showing import json_text

STREAM_UPDATE_INTERVAL_SECONDS = 0.5
# A new stream begins with the outcomes of this many recent commands.
RECENT_OUTCOMES_TO_PRELOAD = 100


def show_live_events(request: ConsoleRequest) -> Response:
    """Show the page of live events. Its script fetches the events from `stream_events`."""
    request.parse_filter_field("aggregate", click.UUID)  # Only to report an invalid id.
    filters = {name: request.field(name) or "" for name in ("type", "aggregate", "correlation")}
    return request.render("events.html", {"given": filters})


def stream_events(request: ConsoleRequest) -> Response:
    """Stream the published events that match the request's filter, as server-sent events."""
    state = request.app_state
    listener = LiveEventPageBuffer(
        types=tuple(request.parse_field_list("type", click.STRING)),
        aggregate=request.parse_field("aggregate", click.UUID),
        correlation=request.field("correlation"),
    )
    _preload_recent_outcomes(state, listener)
    if not state.event_feed.add_listener(listener):
        raise RequestError(503, "Too many pages look at events.")
    request.audit_body_access(events=[*listener.types, listener.aggregate or "all"])
    updates = _generate_server_sent_events(state.event_feed, listener, request.state.reauthenticate)
    return EventSourceResponse(updates)


def _preload_recent_outcomes(state: ConsoleState, listener: LiveEventPageBuffer) -> None:
    """Buffer the outcomes of the latest commands, so that the page does not start empty."""
    commands = CommandReader(state.read_database, state.component_name)
    with suppress(PersistenceError):  # Live events need only the broker.
        for command in reversed(commands.newest(RECENT_OUTCOMES_TO_PRELOAD)):
            if command.outcome:
                listener.buffer_if_matching(command.outcome)
    listener.dropped_count = 0


async def _generate_server_sent_events(
    feed: LiveEventFeed,
    listener: LiveEventPageBuffer,
    reauthenticate: Callable[[], ConsoleAccessToken | None],
) -> AsyncIterator[dict[str, str]]:
    """Yield server-sent events until the console stops, or the user loses the role `read`."""
    try:
        while not feed.closed.is_set():
            user = reauthenticate()
            if user is None or ROLE_READ not in user.roles:
                return
            update = _drain_events_into_browser_update(
                listener, may_see_bodies=ROLE_VIEW_MESSAGE_BODIES in user.roles
            )
            if update:
                yield {"data": json_text(update)}
            await sleep(STREAM_UPDATE_INTERVAL_SECONDS)
    finally:
        feed.remove_listener(listener)


def _drain_events_into_browser_update(
    listener: LiveEventPageBuffer, *, may_see_bodies: bool
) -> dict[str, Any]:
    """Remove a page's buffered live events, and return them as one update for the browser.

    The update is empty if there is neither an event nor a broker error to report.
    """
    # The feed's thread may append meanwhile, so do not iterate over the buffer.
    buffered_count = len(listener.events)
    events = [
        events_module.describe_message(listener.events.popleft()) for _ in range(buffered_count)
    ]
    dropped_count = listener.dropped_count
    listener.dropped_count = 0
    if not events and not listener.broker_error:
        return {}
    if not may_see_bodies:
        events = [redact_event(event) for event in events]
    return {"events": events, "missed": dropped_count, "trouble": listener.broker_error}
