"""What has happened: to a command or an aggregate, and to the component since some time."""

from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta
from typing import NamedTuple

from persistence.engine.database import Database
from persistence.operations import processes
from persistence.operations.audit import READ, AuditEntries
from persistence.operations.groups import Group, Groups, Selection
from persistence.operations.processes import ACTIVE, FROZEN, GONE, LATE, NO_DATABASE, Process
from worker.runtime.showing import counted, length

SHIFT = timedelta(hours=12)  # how far a handover looks back, unless somebody says
MOST = 200  # causes, and entries of the audit, in a handover
_PARAMETERS = "group", "letters", "commands", "type", "queue"  # those without words of senders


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
