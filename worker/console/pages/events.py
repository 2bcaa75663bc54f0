"""The page of live events, and the stream of server-sent events that feeds it."""

import json
from asyncio import sleep
from collections.abc import AsyncIterator, Callable
from contextlib import suppress
from typing import Any

import click
from sse_starlette import EventSourceResponse
from starlette.responses import Response

from domain.ids import AggregateId
from persistence.engine.errors import PersistenceError
from persistence.inbox.encoding import Subject
from persistence.inbox.history import HistoryReader
from persistence.inbox.reader import CommandReader, HistoryRow
from persistence.stored_messages import OutgoingMessage
from worker.console.errors import RequestError
from worker.console.live_events import LiveEventFeed, LiveEventPageBuffer
from worker.console.pages.filters import parse_aggregate_filter
from worker.console.redaction import redact_event
from worker.console.request import ConsoleRequest
from worker.console.state import ConsoleState
from worker.console.tokens import ROLE_READ, ROLE_VIEW_MESSAGE_BODIES, ConsoleAccessToken
from worker.operations import events as events_module
from worker.runtime.showing import json_text

# Each update sends at most one full buffer, so a page shows about a hundred events a second.
STREAM_UPDATE_INTERVAL_SECONDS = 0.5
# A new stream begins with the outcomes of this many recent commands.
RECENT_OUTCOMES_TO_PRELOAD = 100
FILTER_FIELDS = ("type", "aggregate", "aggregate_type", "correlation")


def show_live_events(request: ConsoleRequest) -> Response:
    """Show the page of live events. Its script fetches the events from `stream_events`."""
    parse_aggregate_filter(request, request.parse_filter_field)  # Only to report an invalid id.
    filters = {name: request.field(name) or "" for name in FILTER_FIELDS}
    return request.render("events.html", {"given": filters})


def stream_events(request: ConsoleRequest) -> Response:
    """Stream the published events that match the request's filter, as server-sent events."""
    state = request.app_state
    listener = LiveEventPageBuffer(
        types=tuple(request.parse_field_list("type", click.STRING)),
        aggregate=_parse_aggregate_id(request),
        aggregate_type=request.field("aggregate_type"),
        correlation=request.field("correlation"),
        inbox=HistoryReader(state.read_database, state.component_name),
    )
    _preload_recent_outcomes(state, listener)
    if not state.event_feed.add_listener(listener):
        raise RequestError(503, "Too many event streams are open. Close one and try again.")
    watched_aggregate = "all" if listener.aggregate is None else listener.aggregate
    request.audit_body_access(events=[*listener.types, watched_aggregate])
    updates = _generate_server_sent_events(state.event_feed, listener, request.state.reauthenticate)
    return EventSourceResponse(updates)


def _parse_aggregate_id(request: ConsoleRequest) -> AggregateId | None:
    """Return the id of the aggregate whose events are wanted, or None for those of all."""
    id_text = request.field("aggregate")
    ids = [aggregate.id for aggregate in parse_aggregate_filter(request, request.parse_field)]
    # Types may read one text differently, as with a UUID in capitals. The exact spelling wins.
    exact_ids = [aggregate_id for aggregate_id in ids if str(aggregate_id) == id_text]
    return next(iter(exact_ids or ids), None)


def _preload_recent_outcomes(state: ConsoleState, listener: LiveEventPageBuffer) -> None:
    """Buffer the outcomes of the latest commands, so that the page does not start empty."""
    commands = CommandReader(state.read_database, state.component_name)
    with suppress(PersistenceError):  # Live events need only the broker.
        for command in reversed(commands.newest(RECENT_OUTCOMES_TO_PRELOAD)):
            if command.outcome and not _is_unpublished_outcome(state, command.outcome):
                listener.buffer_if_matching(command.outcome, _subject_of_outcome(command))
    listener.dropped_count = 0


def _subject_of_outcome(command: HistoryRow) -> Subject | None:
    """Return a command's aggregate if the outcome does not name it, as with a rejection."""
    return None if command.published_events else command.subject


def _is_unpublished_outcome(state: ConsoleState, outcome: OutgoingMessage) -> bool:
    """Tell whether an outcome only reports how an internal command ended. None is published."""
    internal_types = state.component.codec.internal_command_types
    if not internal_types or "aggregate-id" in outcome.headers:
        return False
    return json.loads(outcome.body).get("command_type") in internal_types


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

    The update is empty if there is no event, and no trouble has begun, lasts or has ended.
    """
    # The feed's thread may append meanwhile, so do not iterate over the buffer.
    buffered_count = len(listener.events)
    events = [
        events_module.describe_message(listener.events.popleft()) for _ in range(buffered_count)
    ]
    dropped_count = listener.dropped_count
    listener.dropped_count = 0
    trouble = listener.broker_error or listener.database_error
    if not (events or trouble or listener.sent_trouble):
        return {}
    listener.sent_trouble = trouble
    if not may_see_bodies:
        events = [redact_event(event) for event in events]
    for event in events:
        event["summary"] = events_module.summarise_event_body(event["body"], event["headers"])
    return {"events": events, "missed": dropped_count, "trouble": trouble}
