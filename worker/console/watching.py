"""Pages of what happens and has happened: the first one, live events, commands, replays, audit."""

import json
from asyncio import sleep
from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import suppress
from dataclasses import fields, replace
from datetime import UTC, datetime
from math import floor, log10
from typing import Any

import click
from sse_starlette import EventSourceResponse
from starlette.responses import Response

from domain.exceptions import NotFound
from persistence.engine.errors import PersistenceError
from persistence.operations.audit import AuditEntries
from persistence.operations.commands import SEARCHED, Commands
from persistence.operations.groups import Selection
from persistence.operations.processes import processes as known_processes
from persistence.operations.replays import RUNNING, Operation, Operations, settle_all
from schemas.codec import uuid_or_none
from worker.console.request import ConsoleRequest, wrong_field
from worker.console.state import HOUR, Listener, Live, Sample
from worker.console.visitors import BODIES, READ, REPLAY, Refusal, Token
from worker.doctor import examine
from worker.doctor.report import PROCESSES
from worker.operations import history, sending
from worker.runtime.showing import PAST, json_text, length, time_before

PAGE = 50  # operations, or entries of the audit
SILENT = 60.0  # seconds without a look, after which nothing is known any more
ENDINGS = "applied", "rejected", "failed", "retrying"

Values = Sequence[float | None]
Ask = Callable[[], Token | None]


def _findings(request: ConsoleRequest) -> list[dict[str, Any]]:
    """Return what the doctor says of the latest look, and since when; the worst first."""
    samples = request.app_state.samples
    findings = [request.finding(f) | {"since": samples.since.get(f.key)} for f in samples.findings]
    age = (datetime.now(UTC) - samples.last.at).total_seconds() if samples.last else 0
    if age > SILENT:
        sentence = f"This console has looked at nothing for {length(age)}."
        silence = PROCESSES.unknown(sentence, "Start it again; its log may say why.")
        findings.insert(0, request.finding(silence) | {"since": None})
    return findings


def overview(request: ConsoleRequest) -> Response:
    samples, span = request.app_state.samples, request.field("span") or "hour"
    if span not in ("hour", "day"):
        raise Refusal(422, "The span is hour or day.")
    samples.renew()
    plotted = list(samples.hour if span == "hour" else samples.day)
    page = {
        "now": samples.last and _known(request, samples.last),
        "findings": _findings(request),
        "samples": [_known(request, s) for s in plotted] if request.field("span") else None,
    }
    return request.answer("overview.html", page, plots=_plots(plotted), span=span, places=HOUR)


def processes(request: ConsoleRequest) -> Response:
    rows = known_processes(request.app_state.reader, request.app_state.name)
    return request.answer("processes.html", {"processes": [*map(history.describe_process, rows)]})


def handover(request: ConsoleRequest) -> Response:
    """Show the next one on call what is wrong now, and what has happened since a time."""
    state = request.app_state
    since = time_before(state.reader.now(), request.parse_filter("since", PAST) or history.SHIFT)
    incidents = [
        incident._asdict() | {"reason": request.reason(incident.reason, kind="")}
        for incident in history.handover(state.reader, state.name, since)
    ]
    problems = [finding for finding in _findings(request) if finding["state"] != "ok"]
    page = {"since": since, "problems": problems, "incidents": incidents}
    return request.answer("handover.html", page)


def doctor(request: ConsoleRequest) -> Response:
    report = examine(request.app_state.settings)
    findings = [request.finding(finding) for finding in report.findings]
    return request.answer("doctor.html", {"summary": report.summary, "findings": findings})


def _known(request: ConsoleRequest, sample: Sample) -> Sample:
    """Return what the user may know: causes have the words of senders."""
    if sample.work is None:
        return sample
    causes = [request.cause(group) for group in sample.work.causes]
    failure = request.reason(sample.work.failure) or None
    return replace(sample, work=replace(sample.work, causes=causes, failure=failure))


def _plots(samples: list[Sample]) -> list[dict[str, Any]]:
    """Return each plot with its lines by their kind, and the value at its top."""
    plots: dict[str, dict[str, Values]] = {
        "Commands a second": {
            ending: [None if s.database_error else s.rates.get(ending, 0.0) for s in samples]
            for ending in ENDINGS
        },
        "Messages that wait": {  # of the time before the first look there is no work
            "queued": [None if s.queued is None else s.queued + (s.held or 0) for s in samples],
            "waiting": [s.work.retries if s.work else None for s in samples],
            "outbox": [s.work.outbox if s.work else None for s in samples],
        },
        "Dead letters": {"dead": [s.dead for s in samples]},
    }
    drawn = []
    for title, lines in plots.items():
        most = max((v for values in lines.values() for v in values if v), default=0)
        unit = 10.0 ** floor(log10(max(most, 1)))
        top = next(unit * factor for factor in (1, 2, 5, 10) if unit * factor >= most)
        paths = {kind: path(values, top) for kind, values in lines.items()}
        drawn.append({"title": title, "top": top, "lines": paths})
    return drawn


def path(values: Values, top: float) -> str:
    """Return a line of SVG, 1 high; the latest value is at the right, a missing one is a gap."""
    points, command = [], "M"
    for place, value in enumerate(values, start=HOUR - len(values)):
        if value is not None:
            points.append(f"{command}{place} {1 - value / top:.3f}")
        command = "M" if value is None else "L"
    return "".join(points)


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


def without_body(event: dict[str, Any]) -> dict[str, Any]:
    """Return what is known of an event but for what senders may have written."""
    open_headers = "aggregate-type", "aggregate-id", "aggregate-version", "causation-id"
    headers = {name: value for name, value in event["headers"].items() if name in open_headers}
    return event | {"body": None, "correlation_id": None, "headers": headers}


def operations(request: ConsoleRequest) -> Response:
    state = request.app_state
    settle_all(state.component.database, state.name)
    rows, more = request.page(state.operations.latest, PAGE)
    columns = "id", "state", "asked", "applied", "failed_again", "actor"
    operations = request.in_order([_without_bodies(request, row) for row in rows], *columns)
    return request.answer("operations.html", {"operations": operations, "more": more})


def operation(request: ConsoleRequest) -> Response:
    state, operation_id = request.app_state, request.id()
    settle_all(state.component.database, state.name)
    rows = state.operations.latest(1, operation_id + 1)
    if not rows or rows[0].id != operation_id:
        raise Refusal(404, f"There is no operation {operation_id}.")
    page = {"operation": _without_bodies(request, rows[0]), "goes_on": rows[0].state == RUNNING}
    return request.answer("operation.html", page | {"may": {"replay": request.may(REPLAY)}})


def snapshot(request: ConsoleRequest) -> Response:
    if not (queue := (request.field("queue") or "").strip()):
        raise wrong_field("queue", "Enter the name of a queue.")
    number = request.actions().snapshot(queue, request.parse_all("aggregate", click.STRING))
    return request.done(f"/operations/{number}", operation=number)


def stop(request: ConsoleRequest) -> Response:
    """Have an operation send no more; what was sent stays sent."""
    state, number = request.app_state, request.id()
    request.actions().record("dead replay stop", operation=number)
    if (replay := state.replays.get(number)) and replay.thread.is_alive():
        replay.stop.set()
    elif not Operations(state.component.database, state.name).stop(number):  # a snapshot
        raise Refusal(409, "It does not go on here; who has begun it elsewhere can stop it.")
    return request.done(f"/operations/{number}", stopped=number)


def audit(request: ConsoleRequest) -> Response:
    state = request.app_state
    since = request.parse_filter("since", PAST)
    since = since and time_before(state.reader.now(), since)
    filters = request.field("by"), request.field("action"), since
    rows, more = request.page(AuditEntries(state.reader, state.name, *filters).newest, PAGE)
    entries = [replace(row, parameters=_shown(request, row.parameters)) for row in rows]
    return request.answer("audit.html", {"entries": entries, "more": more})


def _without_bodies(request: ConsoleRequest, operation: Operation) -> Operation:
    reason = operation.reason and request.outline(operation.reason)
    return replace(operation, selection=_shown(request, operation.selection), reason=reason)


def _shown(request: ConsoleRequest, parameters: dict[str, object]) -> dict[str, object]:
    """Leave out what was searched for in bodies, and bodies that an earlier release kept."""
    hidden = () if request.may(BODIES) else ("text", "old", "new", "cause")
    return {name: value for name, value in parameters.items() if name not in hidden}


def aggregate(request: ConsoleRequest) -> Response:
    state = request.app_state
    types = sorted(kind.name for kind in state.component.aggregates)
    type, aggregate_id = request.field("type") or types[0], request.parse_filter("id", click.UUID)
    page: dict[str, Any] = {"types": types, "type": type, "id": request.field("id"), "view": None}
    if aggregate_id:
        if type not in types:
            raise Refusal(422, f"There is no type of this name, but {', '.join(types)}.")
        request.record_look(aggregate=str(aggregate_id))
        with state.component.read_database() as database, suppress(NotFound):
            view = state.component.queries(type, database).get(aggregate_id)
            page["view"] = {f.name: getattr(view, f.name) for f in fields(view)}
        events = Commands(state.reader, state.name).events_of(aggregate_id, sending.SHOWN)
        letters = state.letters.newest(Selection(aggregate=aggregate_id), sending.SHOWN)
        waiting = state.waiting.soonest(sending.SHOWN, naming=str(aggregate_id))
        page |= {
            "events": [
                {
                    "type": event.type,
                    "version": event.headers.get("aggregate-version"),
                    "body": json.loads(event.body),
                    "caused_by": event.headers.get("causation-id"),
                    "at": at,
                    "is_waiting": at is None,
                }
                for event, at in events
            ],
            "letters": [{n: getattr(one, n) for n in sending.OF_LETTERS} for one in letters],
            "waiting": [sending.described(state.component, row) for row in waiting],
        }
    of_every_event = "event_id", "command_id", "timestamp"  # which say nothing of this one
    return request.answer("aggregate.html", page, quiet=of_every_event)


def command(request: ConsoleRequest) -> Response:
    """Show the command with this id, or those of the aggregate or correlation id that it is."""
    state, text = request.app_state, (request.field("id") or "").strip()
    page: dict[str, Any] = {"id": None}
    if text:
        if uuid_or_none(text) is None:  # it can only be a correlation id
            request.require(BODIES)
        page = history.what_became(state.component, state.reader, text)
        request.record_look(commands=[one["id"] for one in (page, *page["commands"]) if one["at"]])
    if text and not request.may(BODIES):  # then what senders have written is left out
        waiting, outcome = page["waiting"], page["outcome"]
        page |= {
            "waiting": waiting and {**waiting, "error": request.reason(waiting["error"])},
            "outcome": outcome and without_body(outcome),
            "unsent_events": list(map(without_body, page["unsent_events"])),
            "dead_letters": [
                {**letter, "reason": request.reason(letter["reason"], letter["kind"])}
                for letter in page["dead_letters"]
                if page["at"]  # else they were found by what their bodies say
            ],
            "commands": [],
        }
    why = history.why_unknown(state.settings)
    return request.answer("command.html", page, why=why, searched=SEARCHED, most=sending.SHOWN)
