"""What has happened: to a command or an aggregate, and to the component since some time."""

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from datetime import datetime, timedelta
from typing import Any, NamedTuple
from uuid import UUID

from persistence.engine.database import Database
from persistence.messages.dead_letters import DeadLetterView
from persistence.messages.outbox import FAILED
from persistence.operations import processes
from persistence.operations.audit import READ, AuditEntries
from persistence.operations.commands import CAUSE, SEARCHED, Commands, KnownCommand, Waiting
from persistence.operations.groups import Group, Groups, Selection
from persistence.operations.letters import DeadLetterViews
from persistence.operations.processes import ACTIVE, FROZEN, GONE, LATE, NO_DATABASE, Process
from persistence.operations.texts import Sought
from worker.component import Component
from worker.operations.sending import OF_LETTERS, SHOWN, content_of, described
from worker.runtime.showing import counted, length
from worker.settings import NOT_ALLOWED, Settings

SHIFT = timedelta(hours=12)  # how far a handover looks back, unless somebody says
MOST = 200  # causes, and entries of the audit, in a handover
_PARAMETERS = "group", "letters", "commands", "type", "queue"  # those without words of senders
_IDS = re.compile(rb"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}", re.IGNORECASE)


def what_became(component: Component, database: Database, sought: str) -> dict[str, Any]:
    """Return the `state` of the command with this id, and all that is known of it.

    Where there is none, `commands` and `dead_letters` are those of the aggregate, correlation id or
    other text that is meant. `database`: to read.
    """
    scope = database, component.settings.component_name
    commands, queue, views = Commands(*scope), Waiting(*scope), DeadLetterViews(*scope)
    known, row, events, letters, others = None, None, [], [], list[KnownCommand]()
    id = None
    with suppress(ValueError):
        id = UUID(sought)
    if id:
        sought = str(id)
        letters = views.newest(Selection(command=id), SHOWN)
        if known := commands.find(id):
            row = queue.find(id)
            events = commands.unsent_events(CAUSE, id, SHOWN)
        elif letters and letters[0].kind == NOT_ALLOWED:  # the inbox does not know those
            known = KnownCommand(id, FAILED, letters[0].died_at, 1)
    if not (known or letters):
        letters = views.newest(Selection(text=sought, after=views.last() - SEARCHED), SHOWN)
        letters = [one for one in letters if id or _says(sought, one.reason, one.body)]
        others = [*_waiting(component, queue, sought, id), *_ended(commands, letters, sought, id)]
    return {
        **_content(known or KnownCommand(sought)),
        "waiting": row and described(component, row),
        "unsent_events": list(map(content_of, events)),
        "dead_letters": [{n: getattr(letter, n) for n in OF_LETTERS} for letter in letters],
        "commands": list(map(_content, others)),
    }


def _says(text: str, *values: str | bytes) -> bool:
    """Tell whether the text stands there, and not by chance as a part of an id."""
    encoded = (v if isinstance(v, bytes) else v.encode(errors="surrogatepass") for v in values)
    return Sought(text).is_in(*(_IDS.sub(b" ", value) for value in encoded))


def _waiting(
    component: Component, queue: Waiting, text: str, id: UUID | None
) -> Iterator[KnownCommand]:
    for row in queue.soonest(SHOWN, naming=text):
        is_named = text == row.command.properties.get("correlation_id")
        # Each body may have a megabyte: one is read at a time. Other ids in it mean others.
        if not is_named and (whole := queue.find(row.id)):
            is_its = id and id == described(component, whole)["aggregate_id"]
            is_named = is_its or (not id and _says(text, whole.command.body))
        if is_named:
            yield KnownCommand(row.id, "waiting", row.since, row.attempt)


def _ended(
    commands: Commands, letters: Sequence[DeadLetterView], text: str, id: UUID | None
) -> list[KnownCommand]:
    """Return those whose outcome names the text, or that left these letters; the newest first."""
    ended = {}
    for one in commands.naming(SHOWN, text, is_id=bool(id)):
        outcome = one.outcome
        if id or (outcome and (text == outcome.correlation_id or _says(text, outcome.body))):
            ended[one.id] = one
    for command_id in {letter.command_id for letter in letters} - ended.keys():
        if command_id and (known := commands.find(command_id)) and known.state == FAILED:
            ended[command_id] = known
    return sorted(ended.values(), key=lambda one: one.at or 0, reverse=True)


def _content(known: KnownCommand) -> dict[str, Any]:
    return {**known._asdict(), "outcome": known.outcome and content_of(known.outcome)}


def why_unknown(settings: Settings) -> str:
    return (
        f"No command with this id waits, or has ended in the last {settings.inbox_retention_days}"
        " days. It may still be in the queue or with a consumer, or it never arrived. Who may see"
        f" bodies also finds the latest {SEARCHED:,} commands by an aggregate, a correlation id, or"
        " a text in their outcome or dead letter."
    )


def describe_process(one: Process) -> dict[str, Any]:
    """Return a process as people look at it: `doing` says at what it has been, for `seconds`."""
    terms = (span for span in one.spans if span.what == ACTIVE and span.ended is None)
    term = next(terms, None) if one.is_active else None
    doing, seconds = one.state, term.began + one.silent if term else None
    if one.state in (processes.STOPPED, GONE):
        seconds = one.silent
    elif one.trouble:
        doing, seconds, _ = one.trouble
    facts = "id", "name", "role", "state", "held", "command", "host", "pid", "release", "began_at"
    return {name: getattr(one, name) for name in facts} | {"doing": doing, "seconds": seconds}


class Incident(NamedTuple):
    """Something for the next one on call. `page`: of the console. `reason`: words of senders."""

    at: datetime
    kind: str
    what: str
    page: str
    reason: str = ""


def handover(database: Database, component: str, since: datetime) -> list[Incident]:
    """Return the causes that are on hold, and then what has happened since, the newest first."""
    known = processes.processes(database, component, (database.now() - since).total_seconds())
    groups = Groups(database, component)
    incidents = list(_outages(known, since))
    incidents += [incident for one in known for incident in _life(one) if incident.at >= since]
    for recent in groups.largest(MOST, Selection(since=since)):
        is_new = (whole := groups.find(recent.id)) and whole.first_at >= since
        kind = "new cause" if is_new else "known cause"
        incidents.append(_of_cause(recent, kind, f", {recent.kind} {recent.type or ''}".rstrip()))
    for entry in AuditEntries(database, component, since=since).newest(MOST, but=READ):
        counts = (f"{n} {entry.parameters[n]}" for n in _PARAMETERS if n in entry.parameters)
        what = ", ".join([f"{entry.actor} ran `{entry.action}`", *counts])
        incidents.append(Incident(entry.at, "action", what, f"/audit?before={entry.id + 1}"))
    holds = [_of_cause(g, "hold", f" {g.hold}, owner {g.owner or 'nobody'}") for g in groups.held()]
    return holds + sorted(incidents, key=lambda incident: incident.at, reverse=True)


def _of_cause(group: Group, kind: str, details: str) -> Incident:
    what = counted(group.count, "dead letter") + details
    return Incident(group.first_at, kind, what, f"/groups/{group.id}", group.reason)


def _life(one: Process) -> Iterator[Incident]:
    yield Incident(one.began_at, "process", f"{one} started, release {one.release}", "/processes")
    if one.has_stopped:
        yield Incident(one.seen_at, "process", f"{one} stopped", "/processes")
    elif one.state == GONE:
        what = f"{one} died or froze, holding {counted(one.held, 'message')}"
        yield Incident(one.seen_at, "death", what, "/processes")


def _outages(known: Sequence[Process], since: datetime) -> Iterator[Incident]:
    """Give each time in which processes could not work; what overlaps is one."""
    spans: list[tuple[str, datetime, datetime, str]] = []
    for one in known:
        # Work is left out, and so is what only follows from being frozen or without the database.
        gaps = [span for span in one.spans if span.what in (FROZEN, NO_DATABASE)]
        others = [s for s in one.spans if all(abs(s.began - gap.began) > LATE for gap in gaps)]
        for what, *seconds_ago in (span for span in gaps + others if span.what != ACTIVE):
            began, ended = (one.seen_at - timedelta(seconds=ago or 0) for ago in seconds_ago)
            spans.append((what, began, ended, one.name))
    spans.sort()
    while spans:
        what, began, ended, name = spans.pop(0)
        names = {name}
        while spans and spans[0][0] == what and spans[0][1] <= ended:
            _, _, end, name = spans.pop(0)
            ended, names = max(ended, end), names | {name}
        if ended >= since:
            who, duration = ", ".join(sorted(names)), length((ended - began).total_seconds())
            yield Incident(began, "outage", f"{who}: {what} for {duration}", "/processes")
